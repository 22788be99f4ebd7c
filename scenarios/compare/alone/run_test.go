package alone

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// gpuNodes returns nodes with 8 GPUs, each of a model of its own.
func gpuNodes(count int) (all []*corev1.Node) {
	for i := range count {
		n := &corev1.Node{}
		n.Name, n.Labels = fmt.Sprintf("n%03d", i), map[string]string{gpu.LabelModel: fmt.Sprint("m", i)}
		n.Status.Allocatable = api.Quantities("cpu", "64", "memory", "512Gi", "pods", "110", "nvidia.com/gpu", "8")
		all = append(all, n)
	}
	return all
}

func job(submit, seconds int, members, gpus, priority int32) jobs.Job {
	return jobs.Job{
		Submit: time.Duration(submit) * time.Second, Duration: time.Duration(seconds) * time.Second, Members: members, Priority: priority,
		Each: jobs.Resources{MilliCPU: 1000, GPUs: gpus},
	}
}

func share(members, milli int32, models string) jobs.Job {
	j := job(0, 10, members, 1, 0)
	j.Each.GPUMilli, j.Each.GPUModels = milli, models
	return j
}

// drawn returns jobs that ask for a percentage of the GPUs. With mixed, there are gangs and priorities.
func drawn(seed uint64, count, nodes, percent int, mixed bool) []jobs.Job {
	r := rand.New(rand.NewPCG(seed, 0))
	all := make([]jobs.Job, count)
	for i := range all {
		all[i] = job(i*60+r.IntN(60), 1+r.IntN(nodes*256*percent/100), 1, 1<<r.IntN(4), 0)
		if mixed {
			all[i].Members, all[i].Priority = 1+r.Int32N(3), r.Int32N(3)
			all[i].Duration /= 2
		}
	}
	return all
}

func mustRun(t testing.TB, c Config) *Result {
	t.Helper()
	r, err := Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func describe(r *Result) string {
	var all []string
	for _, record := range r.Records {
		text := string(record.State)
		if record.State == jobs.Finished {
			text = fmt.Sprintf("%.0f-%.0f", record.Start.Seconds(), record.End.Seconds())
		}
		if record.Preemptions > 0 {
			text += fmt.Sprintf("(%d preemption, lost %v, waited %v)", record.Preemptions, record.Lost, record.Waited)
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func TestWhenJobsRunOnTwoNodes(t *testing.T) {
	for _, c := range []struct {
		name, want string
		jobs       []jobs.Job
	}{
		{"no jobs", "", nil},
		{"in order of arrival", "0-10 0-900 10-20 20-20", []jobs.Job{job(0, 10, 1, 8, 0), job(0, 900, 1, 8, 0), job(1, 10, 1, 8, 0), job(10, 0, 1, 8, 0)}},
		{"a waiting gang holds nothing", "0-10 10-20 20-30 3-5", []jobs.Job{job(0, 10, 1, 8, 0), job(1, 10, 2, 8, 0), job(1, 10, 4, 4, 0), job(3, 2, 1, 8, 0)}},
		{"too large", "never-fits never-fits never-fits 0-1", []jobs.Job{job(0, 1, 1, 9, 0), job(0, 1, 3, 5, 0), share(1, 1000, "x"), job(0, 1, 16, 1, 0)}},
		{"a gang is preempted as a whole", "9-19(1 preemption, lost 4s, waited 5s) 4-9", []jobs.Job{job(0, 10, 4, 4, 0), job(4, 5, 1, 8, 1)}},
		{"a gang preempts", "9-19(1 preemption, lost 4s, waited 5s) 4-9", []jobs.Job{job(0, 10, 4, 4, 0), job(4, 5, 2, 8, 1)}},
		{"its room is kept for it", "10-20(1 preemption, lost 4s, waited 6s) 9-10 4-9", []jobs.Job{job(0, 10, 4, 4, 0), job(1, 1, 1, 8, 0), job(4, 5, 2, 8, 1)}},
		{"but not in vain", "0-10 0-10 10-15", []jobs.Job{job(0, 10, 1, 8, 0), job(0, 10, 1, 8, 2), job(4, 5, 2, 8, 1)}},
		{"shares", "0-10 10-20 0-10", []jobs.Job{share(16, 600, ""), share(1, 500, ""), share(1, 400, "")}},
		{"models", "0-10 10-20 0-10", []jobs.Job{share(8, 1000, "m1"), share(1, 1000, "m1"), share(1, 1000, "m1|m0")}},
	} {
		for _, policy := range []string{"", "fgd", "random"} {
			s, err := config.Default(config.Options{Policy: policy})
			if err != nil {
				t.Fatal(err)
			}
			if got := describe(mustRun(t, Config{Jobs: c.jobs, Nodes: gpuNodes(2), Scheduler: s})); got != c.want {
				t.Errorf("%s, policy %q: got %s, want %s", c.name, policy, got, c.want)
			}
		}
	}
}

func TestGPUsOfAnotherVendor(t *testing.T) {
	nodes := gpuNodes(1)
	nodes[0].Status.Allocatable = api.Quantities("cpu", "4", "pods", "9", "amd.com/gpu", "1")
	if got := describe(mustRun(t, Config{Jobs: []jobs.Job{job(0, 5, 1, 1, 0), job(0, 5, 1, 1, 0)}, Nodes: nodes})); got != "0-5 5-10" {
		t.Error(got)
	}
}

// closed rejects all nodes until a time.
type closed struct {
	h      *framework.Handle
	until  time.Duration
	status framework.Code
}

func (closed) Name() string { return "Test" }

func (c closed) Filter(*framework.Cycle, *framework.NodeInfo) *framework.Status {
	if c.h.Monotonic() < c.until {
		return framework.NewStatus(c.status, "closed")
	}
	return nil
}

// idlePostFilter does nothing, but makes the queue retry every pod.
type idlePostFilter struct{}

func (idlePostFilter) Name() string { return "Test" }

func (idlePostFilter) PostFilter(*framework.Cycle, *framework.NodeStatuses) (*framework.PostFilterResult, *framework.Status) {
	return nil, framework.NewStatus(framework.Unschedulable)
}

func configured(t *testing.T, multiPoint string, plugin func(*framework.Handle) framework.Plugin) *config.Configuration {
	t.Helper()
	file := "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles: [{plugins: {multiPoint: {" + multiPoint + "}}}]"
	c, err := config.Load("test", []byte(file), config.Options{OutOfTree: map[string]config.Factory{
		"Test": func(_ *runtime.Unknown, h *framework.Handle) (framework.Plugin, error) { return plugin(h), nil },
	}})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAStallEndsTheRunButADelayDoesNot(t *testing.T) {
	for _, status := range []framework.Code{framework.Unschedulable, framework.Error} {
		for until, want := range map[time.Duration]jobs.State{8 * time.Hour: jobs.Finished, 1000 * time.Hour: jobs.Unfinished} {
			s := configured(t, "enabled: [{name: Test}]", func(h *framework.Handle) framework.Plugin { return closed{h, until, status} })
			r := mustRun(t, Config{Jobs: []jobs.Job{job(0, 5, 1, 1, 0), job(9, 5, 2, 1, 0)}, Nodes: gpuNodes(1), Scheduler: s})
			if r.Records[0].State != want || r.Records[1].State != want || strings.Contains(r.LastRejection, "closed") != (want == jobs.Unfinished) {
				t.Errorf("%v for %v: %s, %q", status, until, describe(r), r.LastRejection)
			}
		}
	}
}

func TestAnImpossiblePlacementIsAnError(t *testing.T) {
	s := configured(t, "disabled: [{name: NodeResourcesFit}]", nil)
	_, err := Run(t.Context(), Config{Jobs: []jobs.Job{job(0, 5, 1, 8, 0), job(1, 5, 1, 1, 0)}, Nodes: gpuNodes(1), Scheduler: s})
	if err == nil || !strings.Contains(err.Error(), "no room") {
		t.Error(err)
	}
}

func TestACancelledRunEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Run(ctx, Config{Jobs: drawn(1, 10, 1, 90, false), Nodes: gpuNodes(1)}); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestSkippedAttemptsChangeNothing(t *testing.T) {
	const noPreemption = "disabled: [{name: DefaultPreemption}]" // Each of its attempts draws a random number.
	for seed := range uint64(4) {
		c := Config{Jobs: drawn(seed, 60, 4, 200, true), Nodes: gpuNodes(4), Scheduler: configured(t, noPreemption, nil)}
		for i := range c.Jobs {
			c.Jobs[i].Members = 1 + int32(seed%2)*c.Jobs[i].Members
			c.Jobs[i].Duration += time.Duration(i+1) * time.Millisecond
		}
		few := mustRun(t, c)
		c.Scheduler = configured(t, noPreemption+", enabled: [{name: Test}]", func(*framework.Handle) framework.Plugin { return idlePostFilter{} })
		if all := mustRun(t, c); !reflect.DeepEqual(few.Records, all.Records) || few.Attempts >= all.Attempts {
			t.Errorf("seed %d:\n%d attempts: %s\n%d attempts: %s", seed, few.Attempts, describe(few), all.Attempts, describe(all))
		}
	}
}

func TestOverloadNeedsFewAttemptsForEachPod(t *testing.T) {
	for _, mixed := range []bool{false, true} {
		r := mustRun(t, Config{Jobs: drawn(1, 1000, 4, 400, mixed), Nodes: gpuNodes(4)})
		if strings.Contains(describe(r), string(jobs.Unfinished)) || r.Attempts > 3*r.Placed {
			t.Errorf("mixed %v: %d attempts for %d pods; %s", mixed, r.Attempts, r.Placed, r.LastRejection)
		}
	}
}

func TestAllWorkIsDoneDespitePreemption(t *testing.T) {
	for seed := uint64(60); seed < 70; seed++ { // With 60, 66 and 69, gangs that do not fit find victims.
		c := Config{Jobs: drawn(seed, 40, 3, 300, true), Nodes: gpuNodes(3), Seed: seed}
		for i := range c.Jobs {
			j := &c.Jobs[i]
			if j.Submit = j.Submit.Truncate(3 * time.Minute); seed%2 == 0 && j.Each.GPUs == 1 {
				j.Each.GPUMilli = 400
			}
		}
		if seed%3 == 0 {
			c.Scheduler = configured(t, "enabled: [{name: Test}]", func(*framework.Handle) framework.Plugin { return idlePostFilter{} })
		}
		for i, r := range mustRun(t, c).Records {
			if r.State != jobs.Finished || r.End-r.Start != r.Job.Duration || r.Waited < 0 {
				t.Fatalf("seed %d, job %d: %+v", seed, i, r)
			}
		}
	}
}

func TestPreemptedAttemptsOccupyTheirNodes(t *testing.T) {
	r := mustRun(t, Config{Jobs: []jobs.Job{job(0, 100, 1, 8, 0), job(30, 10, 1, 8, 5)}, Nodes: gpuNodes(1)})
	if len(r.Stays) != 1 || r.Stays[0].To-r.Stays[0].From != 30*time.Second || r.Stays[0].Useful {
		t.Errorf("want one lost stay of 30 s: %+v", r.Stays)
	}
}

func TestGaugesCoverOnlyTheirWindow(t *testing.T) {
	r := mustRun(t, Config{
		Jobs: []jobs.Job{job(0, 60, 1, 4, 0), job(30, 100, 1, 8, 0), job(90, 5, 1, 1, 0)}, Nodes: gpuNodes(1),
		Gauges: &Window{WarmUp: 20 * time.Second, Until: 100 * time.Second},
	})
	g := r.Gauges
	got := fmt.Sprintf("%s; %d %d %d; %.1f %v %v", describe(r), g.Arrived, g.Placed, g.Unschedulable, g.Mean.Allocated, g.Pending.Mean, g.Curves[45].Waiting)
	if want := "0-60 60-160 160-165; 3 2 1; 75.0 20 1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func BenchmarkJobsOn40Nodes(b *testing.B) {
	for _, c := range []struct {
		name           string
		count, percent int
		mixed          bool
	}{
		{"week", 10_000, 75, false}, {"tenfold", 100_000, 75, false}, {"million", 1_000_000, 75, false},
		{"overload", 10_000, 300, false}, {"overload-tenfold", 100_000, 300, false}, {"gangs-and-priorities", 10_000, 300, true},
	} {
		b.Run(c.name, func(b *testing.B) {
			config := Config{Jobs: drawn(1, c.count, 40, c.percent, c.mixed), Nodes: gpuNodes(40)}
			b.ReportAllocs()
			for b.Loop() {
				b.ReportMetric(float64(mustRun(b, config).Attempts)/float64(c.count), "attempts/job")
			}
		})
	}
}
