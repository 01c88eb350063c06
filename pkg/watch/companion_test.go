package watch

import "testing"

func TestCompanionIsReadOnlyByTheEvaluator(t *testing.T) {
	run(t, exact(), func(b *bench) {
		policy := policyOf("keda/jobs")
		policy.Companion = true
		c := b.watch("worker", policy)
		b.at(10)
		b.set(func() { b.awake = true })
		b.Poke("shop", "worker")
		b.at(14)
		b.want("read", &b.reads)
		b.want("announced", &c.heard, 10, 11, 13)
		if b.request(0).Poked || !b.request(1).Poked || b.request(2).Poked {
			t.Error("want only the second evaluation marked as an activation request")
		}
	})
}
