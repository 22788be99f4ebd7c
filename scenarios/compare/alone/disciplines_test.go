package alone_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
)

// underDiscipline runs jobs with a built-in discipline, or with own if that is not nil.
func underDiscipline(t rapid.TB, name string, own jobqueue.Discipline, table []jobs.Job, nodes []*corev1.Node) []jobs.Record {
	var o config.Options
	if own != nil {
		o.OutOfTree = map[string]config.Factory{jobqueue.Name: func(_ *runtime.Unknown, h *framework.Handle) (framework.Plugin, error) {
			return jobqueue.New(h, own), nil
		}}
	}
	c, err := config.Load(name, []byte(`apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {multiPoint: {enabled: [{name: GPUShare}, {name: JobQueue}]}}
  pluginConfig: [{name: JobQueue, args: {discipline: `+name+`}}]`), o)
	if err != nil {
		t.Fatal(err)
	}
	result, err := alone.Run(context.Background(), alone.Config{Jobs: table, Nodes: nodes, Scheduler: c, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return result.Records
}

// plainQueue is the reference for the disciplines. It keeps no accounts, and computes everything from the list of running members.
type plainQueue struct {
	sizes   []jobs.Resources
	now     time.Duration
	waiting []*jobs.Record
	running []plainMember
}

type plainMember struct {
	*jobs.Record
	node     int
	gpus     []int
	expected time.Duration
}

func plainPod(r *jobs.Record) *policies.Pod {
	return &policies.Pod{CPUMilli: r.Job.Each.MilliCPU, GPUs: int(r.Job.Each.GPUs), GPUMilli: int64(r.Job.Each.GPUMilli)}
}

// with returns the members and one more on a node, or nil if that has no room.
func (q *plainQueue) with(members []plainMember, r *jobs.Record, node int) []plainMember {
	n := policies.Node{CPULeft: q.sizes[node].MilliCPU, GPULeft: slices.Repeat([]int64{gpu.Whole}, int(q.sizes[node].GPUs))}
	for _, m := range members {
		if m.node == node {
			n.Place(plainPod(m.Record), m.gpus)
		}
	}
	if !n.Fits(plainPod(r)) {
		return nil
	}
	return append(slices.Clone(members), plainMember{r, node, gpu.Choose(n.GPULeft, r.Job.Each.GPURequest()), q.now + r.Job.Estimate})
}

func (q *plainQueue) fits(members []plainMember, r *jobs.Record, allow func([]plainMember) bool) bool {
	want := len(members) + int(r.Job.Members)
	for node := 0; node < len(q.sizes) && len(members) < want; {
		if more := q.with(members, r, node); more != nil && (allow == nil || allow(more)) {
			members = more
		} else {
			node++
		}
	}
	return len(members) == want
}

// earliest returns when a job fits, going by the estimates.
func (q *plainQueue) earliest(members []plainMember, r *jobs.Record) time.Duration {
	at := q.now
	for !q.fits(slices.DeleteFunc(slices.Clone(members), func(m plainMember) bool { return m.expected <= at }), r, nil) {
		at += time.Minute
	}
	return at
}

func (q *plainQueue) share(queue string) float64 {
	var cpu, gpus, allCPU, allGPUs int64
	for _, s := range q.sizes {
		allCPU, allGPUs = allCPU+s.MilliCPU, allGPUs+int64(s.GPUs)*gpu.Whole
	}
	for _, m := range q.running {
		if m.Job.Queue == queue {
			cpu, gpus = cpu+m.Job.Each.MilliCPU, gpus+plainPod(m.Record).TotalGPUMilli()
		}
	}
	return max(float64(cpu)/float64(allCPU), float64(gpus)/float64(max(allGPUs, 1)))
}

// next returns the job that starts now, or nil.
func (q *plainQueue) next(discipline string) *jobs.Record {
	order := slices.Clone(q.waiting)
	if strings.HasPrefix(discipline, "sjf") {
		slices.SortStableFunc(order, func(a, b *jobs.Record) int { return cmp.Compare(a.Job.Estimate, b.Job.Estimate) })
	} else if discipline == "drf" {
		slices.SortStableFunc(order, func(a, b *jobs.Record) int { return cmp.Compare(q.share(a.Job.Queue), q.share(b.Job.Queue)) })
	}
	harmless := func(with []plainMember) bool { return q.earliest(with, order[0]) == q.earliest(q.running, order[0]) }
	for i, r := range order {
		oldest := !slices.ContainsFunc(order[:i], func(o *jobs.Record) bool { return o.Job.Queue == r.Job.Queue })
		if (i == 0 || strings.HasSuffix(discipline, "greedy") || discipline == "drf" && oldest) && q.fits(q.running, r, nil) ||
			i > 0 && strings.HasSuffix(discipline, "easy") && q.fits(q.running, r, harmless) {
			return r
		}
	}
	return nil
}

// check replays a run minute by minute. It takes only the nodes from the records, because scores choose those.
func (q *plainQueue) check(t *rapid.T, discipline string, records []jobs.Record) {
	for ; len(records)+len(q.waiting) > 0; q.now += time.Minute {
		ran, waited := len(q.running), len(q.waiting)
		q.running = slices.DeleteFunc(q.running, func(m plainMember) bool { return m.Start+m.Job.Duration <= q.now })
		for ; len(records) > 0 && records[0].Job.Submit == q.now; records = records[1:] {
			if q.fits(nil, &records[0], nil) {
				q.waiting = append(q.waiting, &records[0])
			}
		}
		if ran == len(q.running) && waited == len(q.waiting) {
			continue // An estimate that runs out is no occasion to decide.
		}
		for r := q.next(discipline); r != nil; r = q.next(discipline) {
			if r.State != jobs.Finished || r.Start != q.now {
				t.Fatalf("job %s is %s and started at %v, want %v", r.Job.Name, r.State, r.Start, q.now)
			}
			first, reserved := q.waiting[0], q.earliest(q.running, q.waiting[0])
			for _, node := range r.Nodes {
				if q.running = q.with(q.running, r, int(node)); q.running == nil {
					t.Fatalf("job %s has no room on node %d", r.Job.Name, node)
				}
			}
			if discipline == "easy" && r != first && q.earliest(q.running, first) > reserved {
				t.Fatalf("job %s delays job %s", r.Job.Name, first.Job.Name)
			}
			q.waiting = slices.DeleteFunc(q.waiting, func(o *jobs.Record) bool { return o == r })
		}
	}
}

func TestDisciplinesStartJobsWhenThePlainQueueDoes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string, least, most int32) int32 { return rapid.Int32Range(least, most).Draw(t, name) }
		minutes := func(name string, least, most int32) time.Duration {
			return time.Duration(draw(name, least, most)) * time.Minute
		}
		var q plainQueue
		var nodes []*corev1.Node
		for i := range draw("nodes", 1, 4) {
			q.sizes = append(q.sizes, jobs.Resources{MilliCPU: 1000 * int64(draw("cores", 4, 8)), MemoryBytes: 1 << 30, GPUs: draw("GPUs", 1, 4)})
			nodes = append(nodes, traces.Node(fmt.Sprint("node-", i), q.sizes[i]))
		}
		var table []jobs.Job
		var at time.Duration
		for i := range 20 {
			each := jobs.Resources{MilliCPU: 1000 * int64(draw("cores", 1, 5)), GPUs: draw("GPUs", 0, 3), GPUMilli: gpu.Whole}
			if each.GPUs == 1 {
				each.GPUMilli = 250 * draw("quarters", 1, 4)
			}
			table = append(table, jobs.Job{
				Name: fmt.Sprint(i), Queue: fmt.Sprint(draw("queue", 0, 2)), Submit: at, Duration: minutes("duration", 1, 12),
				Estimate: minutes("estimate", 1, 15), Members: draw("members", 1, 3), Each: each,
			})
			at += minutes("gap", 0, 2)
		}
		name := rapid.SampledFrom([]string{"easy", "drf", "sjf-easy", "fcfs", "sjf", "fcfs-greedy", "sjf-greedy"}).Draw(t, "discipline")
		records := underDiscipline(t, name, nil, table, nodes)
		for _, r := range records {
			t.Log(*r.Job, "started at", r.Start, "on", r.Nodes)
		}
		q.check(t, name, records)
	})
}
