package alone_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
)

// queueWith returns a scheduler with the plugin JobQueue, or the default one if args is empty.
func queueWith(t rapid.TB, args string) *config.Configuration {
	if args == "" {
		return nil
	}
	c, err := config.Load("test", []byte(`apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {multiPoint: {enabled: [{name: GPUShare}, {name: JobQueue}]}}
  pluginConfig: [{name: JobQueue, args: {discipline: `+args+`}}]`), config.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// drawRun returns a small overloaded cluster. All times are whole minutes, unless nodes fail.
func drawRun(t *rapid.T) alone.Config {
	draw := func(name string, least, most int32) int32 { return rapid.Int32Range(least, most).Draw(t, name) }
	minutes := func(name string, least, most int32) time.Duration {
		return time.Duration(draw(name, least, most)) * time.Minute
	}
	c := alone.Config{Seed: 1}
	for i := range draw("nodes", 1, 4) {
		size := jobs.Resources{MilliCPU: 1000 * int64(draw("cores", 4, 9)), MemoryBytes: int64(draw("GiB", 4, 9)) << 30}
		size.GPUs = draw("GPUs", 0, 4)
		node := traces.Node(fmt.Sprint("node-", i), size)
		node.Status.Allocatable[corev1.ResourcePods] = *resource.NewQuantity(int64(draw("pods", 2, 6)), resource.DecimalSI)
		c.Nodes = append(c.Nodes, node)
	}
	var at time.Duration
	for i := range 25 {
		each := jobs.Resources{MilliCPU: 500 * int64(draw("cores", 1, 8)), MemoryBytes: int64(draw("GiB", 0, 4)) << 30}
		each.GPUs = draw("GPUs", 0, 2)
		if each.GPUs == 1 {
			each.GPUMilli = 250 * draw("quarters", 1, 4)
		}
		c.Jobs = append(c.Jobs, jobs.Job{
			Name: fmt.Sprint(i), Queue: fmt.Sprint(draw("queue", 0, 2)), Submit: at, Duration: minutes("duration", 1, 12),
			Estimate: minutes("estimate", 1, 15), Members: draw("members", 1, 3), Priority: draw("priority", 0, 2), Each: each,
			Recovery: jobs.Recovery{Interval: minutes("interval", 0, 3), Restart: minutes("restart", 0, 1)},
		})
		at += minutes("gap", 0, 2)
	}
	return c
}

var allQueues = []string{
	"", "fcfs", "easy", "sjf-greedy", "drf", "fair-share, halfLife: 5m", "priority", "priority-easy", "quota", "quota-reclaim",
	"quota-reclaim, queues: {'0': {quota: {cpu: 12}}, '1': {quota: {cpu: 12}, borrowingLimit: {cpu: 2}}}",
}

func TestThePartsOfWaitingAddUpToTheWhole(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawRun(t)
		c.Scheduler = queueWith(t, rapid.SampledFrom(allQueues).Draw(t, "queue"))
		if rapid.Bool().Draw(t, "nodes fail") {
			c.Failures = jobs.Failures{Every: 40 * time.Minute, Repair: 5 * time.Minute}
		}
		result, err := alone.Run(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		for i, split := range jobs.Explain(&result.Outcome) {
			r := &result.Records[i]
			if r.State == jobs.NeverFits {
				continue
			}
			want := r.End - r.Job.Submit - (r.End - r.Start)
			for _, a := range r.Earlier {
				want -= a.End - a.Start
			}
			var sum time.Duration
			for _, part := range split {
				sum += part
			}
			if r.State != jobs.Finished || sum != want || r.Waited != want || slices.Min(split[:]) < 0 {
				t.Fatalf("job %d is %s, and has waited %v: want %v, got the parts %v", i, r.State, r.Waited, want, split)
			}
		}
	})
}

// plainNode is what a node has free at one moment.
type plainNode struct {
	pods, cpu, memory int64
	wholeGPUs         int64
	shared            map[int]int64
	hasGPUs           bool
}

func plainNodesAt(o *jobs.Outcome, at time.Duration) (nodes []*plainNode) {
	for _, n := range o.Nodes {
		size := traces.SizeOf(n)
		nodes = append(nodes, &plainNode{
			pods: n.Status.Allocatable.Pods().Value(), cpu: size.MilliCPU, memory: size.MemoryBytes, wholeGPUs: int64(size.GPUs),
			shared: map[int]int64{}, hasGPUs: size.GPUs > 0,
		})
	}
	for i := range o.Records {
		r := &o.Records[i]
		for _, a := range append(slices.Clone(r.Earlier), jobs.Earlier{Start: r.Start, End: r.End, Nodes: r.Nodes}) {
			for k := 0; a.Start <= at && at < a.End && k < len(a.Nodes); k++ {
				n, each := nodes[a.Nodes[k]], r.Job.Each
				n.pods, n.cpu, n.memory = n.pods-1, n.cpu-each.MilliCPU, n.memory-each.MemoryBytes
				if each.GPURequest().Milli == gpu.Whole {
					n.wholeGPUs -= int64(each.GPUs)
				}
			}
		}
	}
	for _, s := range o.Stays {
		if s.From <= at && at < s.To && s.Shares != nil {
			nodes[s.Node].shared[s.Shares[0]] += s.Holds.GPU
		}
	}
	return nodes
}

// plainCause is the reference for jobs.Explain. It counts each node again for each job.
func plainCause(nodes []*plainNode, j *jobs.Job, withRoom jobs.Cause) jobs.Cause {
	var gpus, cpu, memory, room, roomWithPods int64
	members, wanted := int64(j.Members), j.Each.GPURequest()
	for _, n := range nodes {
		if j.Each.GPUs > 0 && !n.hasGPUs {
			continue
		}
		left := slices.Repeat([]int64{gpu.Whole}, int(n.wholeGPUs)-len(n.shared))
		for _, held := range n.shared { //sim:unordered only sums follow
			left = append(left, gpu.Whole-held)
		}
		fit, parts := n.cpu/j.Each.MilliCPU, int64(0)
		for _, milli := range left {
			gpus += milli
			parts += milli / max(wanted.Milli, 1)
		}
		if j.Each.GPUs > 0 {
			fit = min(fit, parts/int64(j.Each.GPUs))
		}
		if j.Each.MemoryBytes > 0 {
			fit = min(fit, n.memory/j.Each.MemoryBytes)
		}
		cpu, memory, room, roomWithPods = cpu+n.cpu, memory+n.memory, room+fit, roomWithPods+min(fit, n.pods)
	}
	switch {
	case gpus < members*j.Each.Amounts().GPU:
		return jobs.TooFewGPUs
	case cpu < members*j.Each.MilliCPU:
		return jobs.TooFewCPUs
	case memory < members*j.Each.MemoryBytes:
		return jobs.TooLittleMemory
	case room < members:
		return jobs.Fragmented
	case roomWithPods < members:
		return jobs.TooManyPods
	}
	return withRoom
}

func TestCausesAgreeWithCountingEachMinute(t *testing.T) {
	var seen jobs.Split
	rapid.Check(t, func(t *rapid.T) {
		c, queue := drawRun(t), rapid.SampledFrom(allQueues[1:]).Draw(t, "queue")
		c.Scheduler = queueWith(t, queue)
		result, err := alone.Run(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		withRoom := jobs.QueueOrder
		if queue[0] == 'q' {
			withRoom = jobs.Quota
		}
		for i, got := range jobs.Explain(&result.Outcome) {
			var want jobs.Split
			r := &result.Records[i]
			for at := r.Job.Submit; at < r.Start; at += time.Minute {
				switch {
				case slices.ContainsFunc(r.Earlier, func(a jobs.Earlier) bool { return a.Start <= at && at < a.End }):
				case len(r.Earlier) > 0 && r.Earlier[0].End <= at:
					want[jobs.Preempted] += time.Minute
				default:
					want[plainCause(plainNodesAt(&result.Outcome, at), r.Job, withRoom)] += time.Minute
				}
			}
			if got != want {
				t.Fatalf("job %d: got %v, want %v", i, got, want)
			}
			for cause, part := range got {
				seen[cause] += part
			}
		}
	})
	usual := []jobs.Cause{jobs.TooFewGPUs, jobs.TooFewCPUs, jobs.Fragmented, jobs.TooManyPods, jobs.QueueOrder, jobs.Preempted}
	for _, cause := range usual {
		if seen[cause] == 0 {
			t.Errorf("no job has waited for the cause %d", cause)
		}
	}
}
