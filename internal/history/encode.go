package history

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// An encoded entry is a sequence of unsigned varints, in the order of encode. A reader ignores
// what follows, so that a later release can append fields.

// reasons are stored as their index, so only append to them.
var reasons = []algorithm.Reason{
	"", algorithm.ReadyForNewScale, algorithm.ScaleUpStabilized, algorithm.ScaleDownStabilized, algorithm.DesiredWithinRange,
	algorithm.ScaleUpLimit, algorithm.ScaleDownLimit, algorithm.TooFewReplicas, algorithm.TooManyReplicas,
}

// The low bits of an encoded reading. A whole value is in the bits above them, and any other
// in the next varint.
const (
	readingKnown = 1 << iota
	readingActive
	readingFraction
	readingBits = iota
)

func (e *Entry) encode() []byte {
	reason := func(r algorithm.Reason) uint64 { return uint64(max(0, slices.Index(reasons, r))) }
	count := func(n int32) uint64 { return uint64(max(0, int64(n)-Unknown)) }
	until := func(t time.Time) uint64 { // past times count as now
		if t.IsZero() {
			return 0
		}
		return 1 + uint64(max(0, t.Unix()-e.At.Unix()))
	}
	numbers := []uint64{
		uint64(max(0, e.At.UnixMilli())), uint64(e.Policy)<<16 | uint64(e.DetailsID), uint64(e.Flags),
		reason(e.Restraint)<<8 | reason(e.Limited.Reason)<<4 | reason(e.Stabilized.Reason),
		count(e.Current), count(e.Basis), count(e.Desired), count(e.Decided),
		count(e.Stabilized.Replicas), count(e.Limited.Replicas), count(e.Ready), count(e.OtherReplicas),
		until(e.Stabilized.Until), until(e.Limited.Until), until(e.CooldownEnd), until(e.KEDACooldownEnd),
		uint64(max(0, e.Decider+1)), uint64(len(e.Readings)),
	}
	for _, r := range e.Readings {
		numbers = r.appendTo(numbers)
	}
	data := make([]byte, 0, 48)
	for _, n := range numbers {
		data = binary.AppendUvarint(data, n)
	}
	return data
}

func (r Reading) appendTo(numbers []uint64) []uint64 {
	var tag uint64
	if r.Known {
		tag |= readingKnown
	}
	if r.Active {
		tag |= readingActive
	}
	if r.Value >= 0 && r.Value < 1<<53 && r.Value == math.Trunc(r.Value) {
		return append(numbers, uint64(r.Value)<<readingBits|tag)
	}
	return append(numbers, tag|readingFraction, math.Float64bits(r.Value))
}

var errCorrupt = errors.New("corrupt history entry")

// decoder reads varints. After the first error it returns 0.
type decoder struct {
	data []byte
	err  error
}

func (d *decoder) upTo(limit uint64) uint64 {
	n, size := binary.Uvarint(d.data)
	if size <= 0 || n > limit || d.err != nil {
		d.err = errCorrupt
		return 0
	}
	d.data = d.data[size:]
	return n
}

func (d *decoder) reading() Reading {
	n := d.upTo(1<<(53+readingBits) - 1)
	r := Reading{Value: float64(n >> readingBits), Known: n&readingKnown != 0, Active: n&readingActive != 0}
	if n&readingFraction != 0 {
		r.Value = math.Float64frombits(d.upTo(math.MaxUint64))
	}
	if math.IsNaN(r.Value) || math.IsInf(r.Value, 0) {
		d.err = errCorrupt
	}
	return r
}

//nolint:gosec // upTo limits each number to its type
func decode(data []byte) (Entry, error) {
	d := decoder{data: data}
	e := Entry{At: time.UnixMilli(int64(d.upTo(1 << 46))).UTC()}
	ids := d.upTo(math.MaxUint32)
	e.Policy, e.DetailsID, e.Flags = uint16(ids>>16), uint16(ids), Flags(d.upTo(math.MaxUint32))
	packed := d.upTo(math.MaxUint16)
	for i, reason := range []*algorithm.Reason{&e.Stabilized.Reason, &e.Limited.Reason, &e.Restraint} {
		if index := int(packed >> (4 * i) & 15); index < len(reasons) {
			*reason = reasons[index]
		}
	}
	for _, count := range []*int32{&e.Current, &e.Basis, &e.Desired, &e.Decided, &e.Stabilized.Replicas, &e.Limited.Replicas, &e.Ready, &e.OtherReplicas} {
		*count = int32(int64(d.upTo(math.MaxInt32+1)) + Unknown)
	}
	for _, t := range []*time.Time{&e.Stabilized.Until, &e.Limited.Until, &e.CooldownEnd, &e.KEDACooldownEnd} {
		if seconds := int64(d.upTo(1 << 36)); seconds > 0 {
			*t = time.Unix(e.At.Unix()+seconds-1, 0).UTC()
		}
	}
	e.Decider = int(d.upTo(math.MaxUint16)) - 1
	for range d.upTo(uint64(len(d.data))) {
		e.Readings = append(e.Readings, d.reading())
	}
	if e.Decider >= len(e.Readings) {
		return Entry{}, errCorrupt
	}
	return e, d.err
}

// noCheck is a step of the algorithm that did not run.
var noCheck = decision.Checked{Replicas: Unknown}
