package driver

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// MaxTarget is the largest metric value that Kubernetes can represent.
const MaxTarget = float64(algorithm.MaxMilli / 1000)

// TargetKey describes a per-replica target with KEDA's default of 5.
func TargetKey(name, meaning string) metadata.Key {
	return metadata.Key{Name: name, Kind: metadata.Number, Range: metadata.Range{Min: 0.001, Max: MaxTarget}, Default: "5", Meaning: meaning}
}

// RequiredTargetKey describes a per-replica target without a default.
func RequiredTargetKey(name, of string) metadata.Key {
	return metadata.Key{
		Name: name, Kind: metadata.Number, Range: metadata.Range{Min: 0.001, Max: MaxTarget}, Required: true,
		Meaning: "Target " + of + " per replica.",
	}
}

// ActivationKey describes an activation threshold.
func ActivationKey(name string) metadata.Key {
	return metadata.Key{
		Name: name, Kind: metadata.Number, Range: metadata.AtLeast(math.Inf(-1)), Format: "a number", Default: "0",
		Meaning: "The trigger is active when the value is strictly greater than this.",
	}
}

// Target reads a per-replica target, rounded as KEDA rounds it.
func Target(m *metadata.Map, k metadata.Key) algorithm.Milli {
	milli, err := algorithm.NearestMilli(Number(m, k))
	if err != nil {
		m.Problem(k, err.Error())
	}
	return milli
}

// Number reads a plain number. Like KEDA it rejects quantities; the error gives the
// equivalent.
func Number(m *metadata.Map, k metadata.Key) float64 {
	if m.Has(k) {
		if n, ok := fromQuantity(m.Text(k)); ok {
			m.Problem(k, "unit suffixes are not supported; write "+strconv.FormatFloat(n, 'f', -1, 64))
			return 0
		}
	}
	return m.Number(k)
}

// longExponent matches inputs such as 1e-99999999, on which resource.ParseQuantity takes
// minutes.
var longExponent = regexp.MustCompile(`[eE][+-]?[0-9]{3,}$`)

// ParseQuantity parses a Kubernetes quantity. Its error does not quote the input.
func ParseQuantity(text string) (resource.Quantity, error) {
	if len(text) > 64 || longExponent.MatchString(text) {
		return resource.Quantity{}, resource.ErrFormatWrong
	}
	return resource.ParseQuantity(text)
}

// units are the suffixes of Kubernetes' quantities, the longer ones first.
var units = []struct {
	suffix string
	factor float64
}{
	{"Ki", 1 << 10}, {"Mi", 1 << 20}, {"Gi", 1 << 30}, {"Ti", 1 << 40}, {"Pi", 1 << 50}, {"Ei", 1 << 60},
	{"n", 1e-9}, {"u", 1e-6}, {"m", 1e-3}, {"k", 1e3}, {"M", 1e6}, {"G", 1e9}, {"T", 1e12}, {"P", 1e15}, {"E", 1e18},
}

// fromQuantity reads a number with a unit, and nothing else.
func fromQuantity(text string) (float64, bool) {
	for _, unit := range units {
		if digits, ok := strings.CutSuffix(text, unit.suffix); ok {
			n, err := strconv.ParseFloat(digits, 64)
			return n * unit.factor, err == nil
		}
	}
	return 0, false
}

// ValidPort reports whether text is a port from 1 to 65535.
func ValidPort(text string) bool {
	port, err := strconv.ParseUint(text, 10, 16)
	return err == nil && port > 0
}

// SplitList splits a comma-separated list and drops empty entries.
func SplitList(text string) []string {
	var fields []string
	for field := range strings.SplitSeq(text, ",") {
		if field = strings.TrimSpace(field); field != "" {
			fields = append(fields, field)
		}
	}
	return fields
}

// WarnUnused warns about each of the keys that is set.
func WarnUnused(m *metadata.Map, why string, keys ...metadata.Key) {
	for _, k := range keys {
		if m.Has(k) {
			m.Warn("%s: not used: %s", k.Name, why)
		}
	}
}

// NonNegative turns a negative value into 0, as KEDA's metrics server does.
func NonNegative(value float64) scaling.Outcome {
	if value < 0 {
		return scaling.Outcome{Note: fmt.Sprintf("%v counts as 0, as in KEDA", value)}
	}
	return scaling.Outcome{Value: math.Abs(value)} // and not -0
}
