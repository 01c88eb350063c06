package cli

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/dashpot-project/dashpot/internal/chart"
	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/internal/tune"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

type tuneReport struct {
	loadReport
	MaxWait simulate.Seconds `json:"maxWaitSeconds"`
	Split   simulate.Seconds `json:"splitSeconds"`
	Tried   int              `json:"settingsTried"`
	Reached bool             `json:"reached"`
	// Candidates start with the manifest as it is.
	Candidates []candidateReport `json:"candidates"`
	Manifest   string            `json:"manifest,omitempty"`

	result *tune.Result
	limits simulate.Range
}

type candidateReport struct {
	Best       bool             `json:"best"`
	Setting    *settingReport   `json:"setting,omitempty"`
	Tuning     simulate.Summary `json:"tuning"`
	Validation simulate.Summary `json:"validation"`
}

type settingReport struct {
	Target   float64          `json:"target"`
	Window   simulate.Seconds `json:"windowSeconds"`
	Policy   string           `json:"policy"`
	Cooldown simulate.Seconds `json:"cooldownSeconds,omitempty"`
}

func newTuneReport(load loadReport, o tune.Options, result *tune.Result, limits simulate.Range) *tuneReport {
	r := &tuneReport{
		loadReport: load, MaxWait: simulate.Seconds(o.MaxWait), Split: simulate.Seconds(o.Split),
		Tried: result.Tried, Reached: result.Reached, result: result, limits: limits,
	}
	others := slices.DeleteFunc(slices.Clone(result.TradeOff), func(c *tune.Candidate) bool { return c == result.Current })
	for _, c := range append([]*tune.Candidate{result.Current}, others...) {
		row := candidateReport{Best: c == result.Best, Tuning: c.Tuning, Validation: c.Validation}
		if s := c.Setting; s != nil {
			row.Setting = &settingReport{s.Target, simulate.Seconds(s.Window), policyText(s.Policy), simulate.Seconds(s.Cooldown)}
		}
		r.Candidates = append(r.Candidates, row)
	}
	return r
}

func policyText(p algorithm.RatePolicy) string {
	switch {
	case p.Value == 0:
		return "none"
	case p.Type == algorithm.PercentPolicy:
		return fmt.Sprintf("%d%%/%v", p.Value, simulate.Seconds(p.Period))
	}
	return fmt.Sprintf("%s/%v", count(int(p.Value), "pod"), simulate.Seconds(p.Period))
}

func (r *tuneReport) table() chart.Table {
	t := chart.Table{Header: []string{"", "TARGET", "WINDOW", "POLICY", "COOLDOWN", "REPLICA-HOURS", "P95 WAIT", "P99", "EVENTS"}}
	for _, c := range r.Candidates {
		row := []string{"now", "-", "-", "-", "-"}
		if s := c.Setting; s != nil {
			row = []string{"", strconv.FormatFloat(s.Target, 'f', -1, 64), fmt.Sprintf("%.0fs", time.Duration(s.Window).Seconds()), s.Policy, "-"}
			if s.Cooldown > 0 {
				row[4] = fmt.Sprintf("%.0fs", time.Duration(s.Cooldown).Seconds())
			}
			if c.Best {
				row[0] = "best"
			}
		}
		v := c.Validation
		t.Rows = append(t.Rows, append(row, formatHours(v.ReplicaHours), v.Jobs.WaitP95.String(), v.Jobs.WaitP99.String(), strconv.Itoa(v.ScaleEvents)))
	}
	return t
}

func (r *tuneReport) print(w io.Writer) error {
	r.printHeading(w)
	printWrapped(w, "", fmt.Sprintf("Tried %d settings on the first %v. Results on the remaining %v:", r.Tried, r.Split, r.Length-r.Split))
	if err := printResultTable(w, r.table()); err != nil || !r.Reached {
		return err
	}
	best, now := r.result.Best, r.result.Current.Validation
	if best.Setting == nil {
		printWrapped(w, "", "No setting is better than the current one.")
	} else {
		printWrapped(w, "", fmt.Sprintf("The best setting takes %s replica-hours instead of %s, and the p95 wait is %v instead of %v.",
			formatHours(best.Validation.ReplicaHours), formatHours(now.ReplicaHours), best.Validation.Jobs.WaitP95, now.Jobs.WaitP95))
	}
	if best.Validation.Jobs.WaitP95 > r.MaxWait {
		printWrapped(w, "warning: ", fmt.Sprintf("it meets the goal of %v only on the part that it was tuned on; use a longer trace or a lower --max-wait", r.MaxWait))
	}
	if r.limits.TargetAssumed && best.Setting != nil {
		printWrapped(w, "warning: ", fmt.Sprintf("the key of the trigger's target is unknown; set it to %v yourself", best.Setting.Target))
	}
	return nil
}

func (r *tuneReport) outOfReach() error {
	advice := "raise --max-wait or the minimum or maximum replicas, or start pods faster"
	if r.limits.Counts == simulate.Waiting {
		advice += ". The trigger counts only waiting jobs, so it adds pods only after jobs have waited; try one that counts running jobs too"
	}
	return fmt.Errorf("a p95 wait of %v is out of reach: the shortest on the part used for tuning is %v; %s", r.MaxWait, r.result.Best.Tuning.Jobs.WaitP95, advice)
}
