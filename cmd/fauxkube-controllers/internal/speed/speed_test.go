//go:build long && unix

package speed

import (
	"context"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cmd/fauxkube-controllers/internal/kueue"
	"github.com/fauxkube/fauxkube/cmd/fauxkube-controllers/internal/manifests"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/operatortest/inpod"
)

func TestMain(m *testing.M) {
	foreign.Register(kueue.Controller(), foreign.Controller{Image: "idle-manager", Run: idleManager})
	os.Exit(m.Run())
}

// idleManager has controller-runtime's defaults: it renews its Lease every 2 s.
func idleManager(ctx context.Context, c *foreign.Container) error {
	m, err := inpod.NewManager(c, ctrl.Options{
		LeaderElection: true, LeaderElectionID: "idle", Cache: cache.Options{DefaultNamespaces: map[string]cache.Config{c.Namespace: {}}},
	})
	if err != nil {
		return err
	}
	nothing := reconcile.Func(func(context.Context, ctrl.Request) (ctrl.Result, error) { return ctrl.Result{}, nil })
	if err := ctrl.NewControllerManagedBy(m).For(&corev1.ConfigMap{}).Complete(nothing); err != nil {
		return err
	}
	return m.Start(ctx)
}

func BenchmarkIdleManagerForADay(b *testing.B) {
	measure(b, "testdata/idle-manager.yaml", func(cluster.Commit) {}, func(run *scenarios.Execution) {
		o, _ := run.Cluster().Store().Get(api.Leases, "default/idle")
		now := run.Simulation().Now()
		lease, ok := o.(*coordinationv1.Lease)
		if !ok || min(run.Simulation().Start().Add(now.Duration()).Sub(lease.Spec.RenewTime.Time), now.Sub(run.Cluster().SkippedRenewal("default/idle"))) > 3*time.Second {
			b.Fatalf("the manager does not renew its Lease: %v", o)
		}
	})
}

func BenchmarkKueueWithoutWebhooks(b *testing.B) {
	measureKueue(b, "testdata/kueue-without-webhooks.yaml")
}

func BenchmarkKueueAsReleased(b *testing.B) { measureKueue(b, "../../examples/kueue-200-jobs.yaml") }

// measureKueue is measure for a scenario that installs Kueue. It also reports how often Workloads were admitted and preempted.
func measureKueue(b *testing.B, file string) {
	folder := b.TempDir()
	text, err := os.ReadFile(file)
	must(b, err)
	file = filepath.Join(folder, filepath.Base(file))
	must(b, os.WriteFile(file, text, 0o666))
	must(b, manifests.Write(filepath.Join(folder, "install")))
	var admissions, preemptions float64
	count := func(commit cluster.Commit) {
		for _, c := range commit.Changes {
			if c.Resource.Kind != "Workload" {
				continue
			}
			if isTrue(c.New, "Admitted") && !isTrue(c.Old, "Admitted") {
				admissions++
			}
			if isTrue(c.New, "Preempted") && !isTrue(c.Old, "Preempted") {
				preemptions++
			}
		}
	}
	measure(b, file, count, func(*scenarios.Execution) {})
	b.ReportMetric(admissions/float64(b.N), "admissions/op")
	b.ReportMetric(preemptions/float64(b.N), "preemptions/op")
}

// isTrue reports whether a custom object, which may be nil, has a condition with the status True.
func isTrue(o api.Object, condition string) bool {
	if o == nil {
		return false
	}
	all, _ := o.(*api.Custom).FieldOf(".status.conditions").([]any)
	return slices.ContainsFunc(all, func(c any) bool {
		fields := c.(map[string]any)
		return fields["type"] == condition && fields["status"] == "True"
	})
}

// measure reports the processor time of the simulation's process and of the controller's, from reading the scenario to the report. The run
// must hold, with one start of the controller.
func measure(b *testing.B, file string, committed func(cluster.Commit), check func(*scenarios.Execution)) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // The program does so for a heap of this size.
	own, children := used(b, syscall.RUSAGE_SELF), used(b, syscall.RUSAGE_CHILDREN)
	var requests, writes, hours float64
	for b.Loop() {
		all, err := scenarios.Load(file)
		must(b, err)
		run, err := scenarios.Start(all[0], scenarios.Options{Seed: 1})
		must(b, err)
		run.Cluster().Store().OnCommit(committed)
		report, err := run.Finish(b.Context())
		must(b, err)
		if starts := len(run.Cluster().ControllerStarts()); len(report.Findings()) > 0 || starts != 1 {
			b.Fatalf("the controller has started %d times, and the run has these findings: %v", starts, report.Findings())
		}
		check(run)
		requests += float64(report.Controllers[0].Requests)
		writes += float64(report.Controllers[0].Writes)
		hours += run.Simulation().Now().Duration().Hours()
		run.Close() // A child's time counts once it has ended.
	}
	runs := float64(b.N)
	b.ReportMetric((used(b, syscall.RUSAGE_SELF)-own).Seconds()/runs, "simulation_cpu_s/op")
	b.ReportMetric((used(b, syscall.RUSAGE_CHILDREN)-children).Seconds()/runs, "controller_cpu_s/op")
	b.ReportMetric(requests/runs, "requests/op")
	b.ReportMetric(writes/runs, "writes/op")
	b.ReportMetric(hours/runs, "virtual_h/op")
}

func used(b *testing.B, who int) time.Duration {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(who, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
