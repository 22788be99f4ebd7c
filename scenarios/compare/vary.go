package compare

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// The names that Options.Vary takes, besides those of poolField.
const (
	variesNodes = "nodes"
	variesLoad  = "load"
)

// point is the place of a timeline on the curves of a comparison.
type point struct {
	varied, curve string
	value         float64
}

// tableAxes returns the axes of the nodes and of the loads. An axis that is not varied has no name.
func tableAxes(o *Options) (sizes, loads sweep.Axis, err error) {
	plan, err := sweep.Parse(o.Vary...)
	if err != nil {
		return sizes, loads, err
	}
	loads.Values = o.Loads
	for i, a := range plan {
		switch _, _, isPool := poolField(a.Name); {
		case a.Name != variesLoad && a.Name != variesNodes && !isPool:
			err = errors.New("want nodes=4,8, pool.NAME.count=4,8, pool.NAME.capacity.cpu=32,64 or load=x1,x1.5")
		case a.Name == variesLoad && !slices.Equal(loads.Values, []string{""}):
			err = errors.New("the loads are given twice")
		case a.Name == variesLoad:
			loads = a
		case sizes.Name != "":
			err = errors.New("only one setting of the nodes can vary")
		case o.Cluster == nil:
			err = errors.New("a trace's own nodes cannot be changed: " + smallestCluster)
		default:
			sizes = a
		}
		if err != nil {
			return sizes, loads, fmt.Errorf("--vary %s: %w", o.Vary[i], err)
		}
	}
	return sizes, loads, nil
}

// The fields of a pool that can vary. The second is followed by the name of a resource.
const countField, capacityField = "count", "capacity."

// jobResources are those that the jobs of a table can use.
var jobResources = append([]corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourcePods}, gpu.Resources...)

// poolField reads pool.NAME.count and pool.NAME.capacity.RESOURCE.
func poolField(name string) (pool, field string, ok bool) {
	rest, isPool := strings.CutPrefix(name, "pool.")
	if pool, what, found := strings.Cut(rest, "."+capacityField); found {
		return pool, capacityField + what, isPool && slices.Contains(jobResources, corev1.ResourceName(what))
	}
	pool, isCount := strings.CutSuffix(rest, "."+countField)
	return pool, countField, isPool && isCount
}

// variedTimelines returns a timeline for each number of nodes and load. The first of Options.Vary is the axis of the curves.
func variedTimelines(w *workload, o *Options) (all []*timeline, err error) {
	sizes, loads, err := tableAxes(o)
	if err != nil {
		return nil, err
	}
	workloads, err := w.along(sizes)
	if err != nil {
		return nil, err
	}
	alongLoads := strings.HasPrefix(o.Vary[0], variesLoad+"=")
	for i, sized := range workloads {
		for _, load := range loads.Values {
			t, err := newTimeline(sized, load, o)
			if err != nil {
				return nil, err
			}
			var size point
			if sizes.Name != "" {
				var suffix string
				size, suffix = sizePoint(sizes.Name, sizes.Values[i])
				t.name += suffix
				t.vary = append(t.vary, comparison.Setting{Name: sizes.Name, Value: sizes.Values[i]})
			}
			if loads.Name != "" {
				t.vary = append(t.vary, comparison.Setting{Name: loads.Name, Value: load})
			}
			t.place(size, t.loadPoint(load), alongLoads, len(loads.Values) > 1)
			all = append(all, t)
		}
	}
	if slices.ContainsFunc(all, func(t *timeline) bool { return t.point.varied != all[0].point.varied }) {
		return nil, errors.New("--vary load: want only percentages, or only factors such as x1.5")
	}
	return all, nil
}

// along returns the workload with each value of an axis of the nodes.
func (w *workload) along(sizes sweep.Axis) (all []*workload, err error) {
	if sizes.Name == "" {
		return []*workload{w}, nil
	}
	for _, value := range sizes.Values {
		sized, err := w.resized(sizes.Name, value)
		if err != nil {
			return nil, fmt.Errorf("--vary %s=%s: %w", sizes.Name, value, err)
		}
		all = append(all, sized)
	}
	return all, nil
}

// sizePoint returns the point of a value that the workload has accepted, and what it adds to the timeline's name.
func sizePoint(name, value string) (_ point, suffix string) {
	amount, _ := resource.ParseQuantity(value)
	p := point{varied: variesNodes, value: amount.AsApproximateFloat64(), curve: name + "=" + value}
	pool, field, isPool := poolField(name)
	what, isCapacity := strings.CutPrefix(field, capacityField)
	switch {
	case isCapacity && what == string(corev1.ResourceMemory):
		p.varied, p.value = "GiB of a node", p.value/(1<<30)
	case isCapacity:
		p.varied = what + " of a node"
	default:
		what = variesNodes
	}
	if isPool {
		p.varied += " in the pool " + pool
	}
	return p, "-" + value + path.Base(what)
}

func (t *timeline) loadPoint(text string) point {
	p := point{varied: "load, times the recorded one", value: t.speed, curve: "load " + text}
	if t.load > 0 {
		p.varied, p.value = "load, % of the given nodes", t.load
	}
	return p
}

// place puts the timeline on one axis. The other one names its curve, if it has several values.
func (t *timeline) place(size, load point, alongLoads, severalLoads bool) {
	switch {
	case alongLoads:
		t.point = point{varied: load.varied, value: load.value, curve: size.curve}
	case severalLoads:
		t.point = point{varied: size.varied, value: size.value, curve: load.curve}
	default:
		t.point = point{varied: size.varied, value: size.value}
	}
}

// resized returns the same jobs on other nodes. name is nodes, pool.NAME.count or pool.NAME.capacity.RESOURCE.
func (w *workload) resized(name, value string) (*workload, error) {
	sized, cluster := *w, *w.cluster
	sized.given, sized.cluster = cmp.Or(w.given, w), &cluster
	cluster.Spec.Cluster.ImportedPools = slices.Clone(cluster.Spec.Cluster.ImportedPools)
	if err := setNodes(&cluster, name+"="+value); err != nil {
		return nil, err
	}
	nodes, _, err := sized.clusterNodes()
	if err != nil {
		return nil, err
	}
	table := *w.table
	sized.table = &table
	if !maps.Equal(sizesOf(nodes), sizesOf(w.table.Nodes)) {
		if sized.table, err = w.read(nodes); err != nil {
			return nil, err
		}
	}
	sized.table.Nodes = nodes
	sized.inputs += " " + name + "=" + value
	return &sized, nil
}

func sizesOf(nodes []*corev1.Node) map[jobs.Resources]bool {
	sizes := map[jobs.Resources]bool{}
	for _, n := range nodes {
		sizes[traces.SizeOf(n)] = true
	}
	return sizes
}

// ofDescribedPool returns a setting in the form that compose.Set takes. That knows pool.NAME only for imported pools.
func ofDescribedPool(s *scenarios.Scenario, text string) string {
	name, value, _ := strings.Cut(text, "=")
	pool, field, ok := poolField(name)
	if !ok || s.Spec.Cluster.From != "" {
		return text
	}
	if what, isCapacity := strings.CutPrefix(field, capacityField); isCapacity {
		field = "capacity[" + what + "]"
	}
	return "spec.cluster.nodePools." + pool + "." + field + "=" + value
}

func setNodes(s *scenarios.Scenario, text string) error {
	err := compose.Set(s, ofDescribedPool(s, text))
	if wrong, ok := errors.AsType[*format.Error](err); ok && wrong.Cause != nil {
		return wrong.Cause // The caller names the flag.
	}
	return err
}
