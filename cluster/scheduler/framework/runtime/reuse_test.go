package runtime_test

import (
	"math"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/testcluster"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
)

// counter is a local plugin that counts the nodes for which it is called.
type counter struct{ filtered, scored, normalized int }

func (*counter) Name() string                                                 { return "Counter" }
func (*counter) AppendLocalFilterClass(key []byte, _ *framework.Cycle) []byte { return key }
func (*counter) AppendLocalScoreClass(key []byte, _ *framework.Cycle) []byte  { return key }

func (p *counter) Filter(*framework.Cycle, *framework.NodeInfo) *framework.Status {
	p.filtered++
	return nil
}

func (p *counter) Score(*framework.Cycle, *framework.NodeInfo) (int64, *framework.Status) {
	p.scored++
	return 0, nil
}

func (p *counter) NormalizeScore(_ *framework.Cycle, slots []int32, _ []int64) *framework.Status {
	p.normalized += len(slots)
	return nil
}

func TestPluginsRunOnlyForNodesThatChanged(t *testing.T) {
	const nodes, first, pods = 600, 20, 40
	for _, kind := range kinds {
		symbols, counted := framework.NewSymbols(), &counter{}
		h := testcluster.NewFakes().Handle(symbols)
		plugins, err := scheduler.DefaultPlugins(h)
		if err != nil {
			t.Fatal(err)
		}
		fw, err := runtime.New(runtime.Config{Plugins: append(plugins, runtime.Enabled{Plugin: counted})}, framework.NewPluginNames(), h)
		if err != nil {
			t.Fatal(err)
		}
		c, snapshot := equalNodes(symbols, nodes), framework.NewSnapshot()
		algorithm := runtime.Algorithm{PercentageOfNodesToScore: 100}
		for i := range first + pods {
			if i == first {
				*counted = counter{}
			}
			info := symbols.NewPodInfo(kind.pod(i))
			c.UpdateSnapshot(snapshot)
			attempt := algorithm.Schedule(fw, framework.NewCycle(info, snapshot))
			if attempt.Result.EvaluatedNodes != nodes || attempt.Work.Filtered != nodes {
				t.Fatalf("%s: %+v", kind.name, attempt)
			}
			bound := api.Shallow(info.Pod)
			bound.Spec.NodeName = attempt.Result.Node
			if err := c.AssumePod(symbols.With(info, bound)); err != nil {
				t.Fatal(err)
			}
		}
		// Each pod changes one node. A node that is not feasible at the moment is scored later.
		if counted.filtered != pods || counted.scored > first+pods || counted.normalized > 12*pods {
			t.Errorf("%s: calls for %d pods: %+v", kind.name, pods, *counted)
		}
	}
}

func TestAPartitionNoticesThatItsDigitsDoNotFit(t *testing.T) {
	var p framework.Partition
	p.Reset(1)
	if a, b := p.Digit(3), p.Digit(math.MaxUint64/3); a != 1 || b != 3 || p.Overflowed() {
		t.Errorf("steps %d and %d, overflowed: %v", a, b, p.Overflowed())
	}
	p.Digit(2)
	if p.Digit(5); !p.Overflowed() {
		t.Error("no overflow")
	}
}
