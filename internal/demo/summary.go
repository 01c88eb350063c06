package demo

import (
	"fmt"
	"strings"
	"time"
)

// summary compares what happened with KEDA alone, up to the same time.
func (d *show) summary() string {
	dashpot, alone := d.world.history(), until(d.alone, d.at)
	if len(dashpot) == 0 {
		return "The replica count did not change."
	}
	var b strings.Builder
	row := func(name string, of func([]change) string) {
		other := "none"
		if len(alone) > 0 {
			other = of(alone)
		}
		fmt.Fprintf(&b, "  %-32s %-12s %s\n", name, of(dashpot), other)
	}
	fmt.Fprintf(&b, "\n%-34s %-12s %s\n", "Summary", "Dashpot", "KEDA alone (simulated)")
	row("activation after the first job", func(c []change) string {
		return fmt.Sprintf("%d ms", (c[0].at - burstAt*d.script.unit).Milliseconds())
	})
	row("last step", func(c []change) string { return fmt.Sprintf("%d → %d", c[len(c)-1].from, c[len(c)-1].to) })
	row("time of the last step", func(c []change) string { return fmt.Sprintf("%.1f s", c[len(c)-1].at.Seconds()) })
	row("replica-seconds", func(c []change) string { return fmt.Sprintf("%.0f", replicaSeconds(c, d.at)) })
	fmt.Fprintf(&b, "\n  Dashpot     %s\n  KEDA alone  %s", path(dashpot), path(alone))
	return b.String()
}

func replicaSeconds(changes []change, end time.Duration) (sum float64) {
	for _, c := range changes {
		sum += float64(c.to-c.from) * (end - c.at).Seconds()
	}
	return sum
}

func path(changes []change) string {
	counts := []string{"0"}
	for _, c := range changes {
		counts = append(counts, fmt.Sprint(c.to))
	}
	return strings.Join(counts, " → ")
}
