package process

import (
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/internal/httpapi"
	"github.com/dashpot-project/dashpot/pkg/cluster"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// HistoryOptions configure the decision history.
type HistoryOptions struct {
	Retention time.Duration
	MaxMiB    int
}

func (f *Flags) addHistory(o *HistoryOptions) {
	f.DurationVar(&o.Retention, "history", history.DefaultRetention, "how long to keep decisions for dashpot explain and the web page (10m to 720h); 0 keeps none")
	f.IntVar(&o.MaxMiB, "history-max-mib", history.DefaultBudget>>20, "memory in MiB that the history of all workloads may use, in Redis or else in this pod")
}

func (f *Flags) checkHistory(o HistoryOptions) {
	if o.Retention != 0 && (o.Retention < 10*time.Minute || o.Retention > 30*24*time.Hour) {
		f.Problem("--history is %v; it must be 0, or from 10m to 720h", o.Retention)
	}
	f.CheckCount("history-max-mib", o.MaxMiB)
}

// NewHistory returns the recorder of a process. The observer may be nil.
func (b Base) NewHistory(o HistoryOptions, records Records, instance string, observer *cluster.Observer) *history.Recorder {
	options := history.Options{Store: history.NewMemory(), Retention: o.Retention, Budget: o.MaxMiB << 20, Log: b.Log}
	if records.Redis != nil {
		options.Store = history.NewRedis(records.Redis.Pipeline, instance)
	}
	if observer != nil {
		options.Cluster = observer.Describe
	}
	return history.NewRecorder(options)
}

// ServeDecisions adds the HTTP API and the web page. poke may be nil.
func (b Base) ServeDecisions(audience httpapi.Audience, evaluator *scaling.Evaluator, recorder *history.Recorder, poke httpapi.Poke) {
	recorder.Local = evaluator.Decisions
	b.Mux.Handle("/v1/", httpapi.New(audience, evaluator, poke, b.Log))
	httpapi.MountWorkloads(b.Mux, audience, explain.New(recorder), b.Log)
}
