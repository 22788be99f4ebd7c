package jobs

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func nodesWith(count int, name corev1.ResourceName, amount string) []*corev1.Node {
	node := &corev1.Node{}
	node.Status.Allocatable = corev1.ResourceList{"pods": resource.MustParse("110")}
	node.Status.Allocatable[name] = resource.MustParse(amount)
	return slices.Repeat([]*corev1.Node{node}, count)
}

func requireError(t *testing.T, name string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%s: got %v, want %q", name, err, want)
	}
}

func TestLimitsOfNodes(t *testing.T) {
	for _, c := range []struct {
		count        int
		name         corev1.ResourceName
		amount, want string
	}{
		{count: 100, name: wholeGPUs, amount: "100000"},
		{count: 101, name: wholeGPUs, amount: "100000", want: "together"},
		{count: 1, name: wholeGPUs, amount: "3000000000", want: "nvidia.com/gpu: 3G is too large"},
		{count: 1, name: "cpu", amount: "1e30", want: "too large"},
		{count: 10_000, name: "memory", amount: "1Pi", want: "memory: the nodes have"},
	} {
		requireError(t, c.amount, CheckNodes(nodesWith(c.count, c.name, c.amount)), c.want)
	}
}

func TestLimitOfWork(t *testing.T) {
	for _, c := range []struct {
		name        string
		jobs, nodes int
		gpus        []int32
		every       time.Duration
		want        string
	}{
		{name: "one at a time", jobs: 300, nodes: 1, gpus: []int32{8}, want: "line 202: duration:"},
		{name: "at the limit", jobs: 200, nodes: 1, gpus: []int32{8}},
		{name: "side by side", jobs: 300, nodes: 2, gpus: []int32{8}},
		{name: "with idle GPUs", jobs: 300, nodes: 1, gpus: []int32{5}, want: "line 202:"},
		{name: "of two sizes", jobs: 300, nodes: 1, gpus: []int32{8, 4}, want: "200 years"},
		{name: "that never fit", jobs: 300, nodes: 1, gpus: []int32{9}},
		{name: "that come slowly", jobs: 3, nodes: 1, gpus: []int32{1}, every: 100 * year, want: "line 4:"},
	} {
		var all []Job
		for i := range c.jobs {
			each := Resources{GPUs: c.gpus[i%len(c.gpus)]}
			all = append(all, Job{Submit: time.Duration(i) * c.every, Duration: year, Members: 1, Each: each, Line: i + 2})
		}
		requireError(t, c.name, CheckWork(all, nodesWith(c.nodes, wholeGPUs, "8"), 1), c.want)
	}
}

func TestALaterTableMustComeInTime(t *testing.T) {
	all := []Job{{}, {Name: "last", Submit: 120 * year}}
	requireError(t, "early", CheckBegin(all, 80*year), "")
	requireError(t, "late", CheckBegin(all, 190*year), `job "last"`)
}

func TestSharesOfManyQueuesDoNotOverflow(t *testing.T) {
	if isEnough(math.MaxInt64, 1<<22, 1<<42) || !isEnough(6, 2, 3) || isEnough(5, 2, 3) {
		t.Error("the product is wrong")
	}
}
