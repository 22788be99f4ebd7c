package alone_test

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
)

func TestOnlyResourcesThatAreShortAreReclaimed(t *testing.T) {
	const args = "quota-reclaim, queues: {a: {quota: {nvidia.com/gpu: %d, cpu: 20}}, b: {quota: {nvidia.com/gpu: 2, cpu: 10}}, " +
		"c: {quota: {nvidia.com/gpu: 2, cpu: 10}}}"
	for _, c := range []struct {
		name    string
		gpusOfA int
		jobs    string
		cpus    []int64
		want    string
	}{
		{"GPUs are short", 4, "c:0+100:6:0 b:1+100:2:0 a:10+20:2:0", []int64{4, 12, 4}, "0,30 1 10"},
		{"only the node lacks GPUs", 8, "c:0+100:6:0 b:1+100:2:0 a:10+20:2:0", []int64{4, 12, 4}, "0,30 1 10"},
		{"CPUs are short", 4, "b:0+100:1:0 c:1+100:4:0 a:10+20:2:0", []int64{30, 10, 4}, "0,30 1 10"},
		{"both are short", 4, "c:0+100:6:0 b:1+100:2:0 a:10+20:2:0", []int64{4, 36, 4}, "0 1,30 10"},
		{"a queue ceases to borrow GPUs", 4, "c:0+100:4:0 b:1+100:2:0 b:2+100:2:0 a:10+20:4:0", []int64{1, 12, 1, 1}, "0,30 1 2 10"},
		{"the owner borrows another resource", 4, "a:0+100:6:0 b:1+100:0:0 a:10+20:0:0", []int64{4, 36, 4}, "0 1,30 10"},
	} {
		table := tableOf(t, c.jobs)
		for i, cpus := range c.cpus {
			table[i].Each.MilliCPU = 1000 * cpus
		}
		nodes := []*corev1.Node{traces.Node("n", jobs.Resources{MilliCPU: 96000, GPUs: 8})}
		queues := queueWith(t, fmt.Sprintf(args, c.gpusOfA))
		result, err := alone.Run(t.Context(), alone.Config{Jobs: table, Nodes: nodes, Scheduler: queues})
		if err != nil {
			t.Fatal(err)
		}
		if got := startsOf(result.Records); got != c.want {
			t.Errorf("%s: jobs start at %s, want %s", c.name, got, c.want)
		}
	}
}
