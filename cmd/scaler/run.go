package main

import (
	"context"
	"errors"
	"log/slog"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/credentials"

	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/internal/process"
	"github.com/dashpot-project/dashpot/pkg/cluster"
	"github.com/dashpot-project/dashpot/pkg/externalscaler"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/pkg/watch"
)

// run serves until the context ends, and returns nil when all calls under way then
// have been answered.
func run(ctx context.Context, o options, log *slog.Logger) error {
	delegates, err := o.ConnectDelegates()
	if err != nil {
		return err
	}
	view, err := observe(o, log)
	if err != nil {
		return err
	}
	sources := o.SourceOptions()
	sources.Delegates = delegates
	if view.clients != nil {
		sources.Pods, sources.Endpoints = view.pods, view.clients.ServiceEndpoints
		sources.ScaledObjects = cluster.ScaledObjects{Clients: *view.clients, Observer: view.observer}
	}
	triggers := source.New(sources)
	defer triggers.Close()
	if view, err = view.follow(policy.Parser{Sources: triggers}); err != nil {
		return err
	}
	return process.Serve(ctx, o.Options, log, func(ctx context.Context, base process.Base) error {
		return parts{base, o, view, triggers}.run(ctx)
	})
}

// parts are what the scaler is made of before it knows its instance.
type parts struct {
	process.Base
	options  options
	view     kubernetes
	triggers *source.Table
}

// run puts the rest together and serves KEDA until the context ends.
func (p parts) run(ctx context.Context) (err error) {
	instance, err := process.Instance(ctx, p.options.Options, p.view.identity(), p.Probes, p.Log)
	if err != nil {
		return nil // only the end of the context ends the search
	}
	records, err := process.OpenRecords(p.options.RedisURL, p.options.StoreOptions(instance, p.Log))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, records.Close()) }()
	p.Log.Info("state store configured", "shared", records.Redis != nil, "instance", instance)
	p.Probes.Replace(p.view.check(), records.Check())

	measured := p.Metrics.Source(p.triggers)
	recorder := p.NewHistory(p.options.History, records, instance, p.view.observer)
	evaluator := scaling.NewEvaluator(scaling.Options{
		Source: measured, Store: p.Metrics.Store(records), Observer: p.view.view(), OnDecision: p.onDecision(recorder),
		MaxPolicies: p.options.MaxPolicies, MaxPerNamespace: p.options.MaxPerNamespace, ForgetAfter: p.options.ForgetAfter,
	})
	defer process.Flush(ctx, evaluator, p.Log)
	watching := watch.Options{MaxStreams: p.options.maxStreams, MaxPerNamespace: p.options.MaxPerNamespace}
	if !p.options.noTracking {
		watching.Tracker = p.triggers
	}
	watcher := watch.New(evaluator, measured, watching)
	pokes := pokes{records.Redis, watcher}
	p.Metrics.ShowPolicies(evaluator.Current)
	p.ServeDecisions(p.options.Decisions, evaluator, recorder, pokes.send)
	parser := externalscaler.Cached(policy.Parser{Sources: p.triggers}, p.options.MaxPolicies)
	service := externalscaler.New(evaluator, parser, watcher, p.view.metrics())
	if p.view.clients != nil {
		service = service.WithTriggers(cluster.NewTriggers(*p.view.clients, p.view.observer, policy.Parser{Sources: p.triggers},
			cluster.TriggersOptions{KEDANamespace: p.options.kedaNamespace}))
	}
	kedaDoor := p.door(service)

	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return p.view.run(ctx) })
	group.Go(func() error { return p.view.tell(ctx) })
	group.Go(func() error { return recorder.Run(ctx) })
	group.Go(func() error { return pokes.listen(ctx) })
	group.Go(func() error { return watcher.Run(ctx) })
	group.Go(func() error { return kedaDoor.run(ctx) })
	return group.Wait()
}

// onDecision tells a decision to all who want to know.
func (p parts) onDecision(recorder *history.Recorder) func(before, d *scaling.Decision) {
	return func(before, d *scaling.Decision) {
		p.Metrics.Decided(d)
		process.LogDecision(p.Log, before, d)
		p.view.decided(d)
		recorder.OnDecision(before, d)
	}
}

func (p parts) door(service *externalscaler.Service) door {
	health := externalscaler.NewHealth()
	o := externalscaler.Options{Observe: p.Metrics.RPC, Health: health, Reflection: p.options.reflection, Logger: p.Log}
	if p.Certificates != nil {
		o.Credentials = credentials.NewTLS(p.Certificates.Config())
	}
	return door{
		address: p.options.grpcAddress, server: externalscaler.NewServer(service, o),
		probes: p.Probes, health: health, log: p.Log,
	}
}
