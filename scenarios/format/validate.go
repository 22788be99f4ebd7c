package format

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/sim"
)

// validate checks everything that involves more than one field, and sets the IDs of expectations and measures.
func (d *decoder) validate(s *Scenario, n *yaml.Node) {
	if problems := validation.IsDNS1123Label(s.Metadata.Name); len(problems) > 0 {
		d.fail(orNode(child(n, "metadata"), n), "metadata.name", "invalid name %q: %s", s.Metadata.Name, problems[0])
	}
	spec := orNode(child(n, "spec"), n)
	if v := s.Spec.Kubernetes; v != "" {
		if err := CheckKubernetes(v); err != nil {
			d.fail(orNode(child(spec, "kubernetes"), spec), "spec.kubernetes", "%v", err)
		}
	}
	d.validateCluster(&s.Spec.Cluster, orNode(child(spec, "cluster"), spec))
	if d.nodes > MaxNodes {
		return
	}
	if s.Spec.Store != nil {
		d.validateStore(s, orNode(child(spec, "store"), spec))
	}
	d.validateVary(s.Spec.Vary, orNode(child(spec, "vary"), spec))
	if !hasIncludes(s.Spec.Steps) {
		d.validateRun(s)
	}
}

// validateRun validates the steps, and what refers to them.
func (d *decoder) validateRun(s *Scenario) {
	before := len(d.errors)
	if d.expand(s); len(d.errors) > before {
		return
	}
	d.validateExpectations(s)
	d.validateMeasures(s)
	s.Spec.setIDs()
}

func (d *decoder) validateCluster(c *ClusterSpec, n *yaml.Node) {
	if members := c.ControlPlane.Etcd; members%2 == 0 && members != 0 {
		d.fail(n, "spec.cluster.controlPlane.etcd", "%d members: want 1, 3 or 5", members)
	}
	d.validateAutoscaling(c, n)
	d.validateImported(c, n)
	if c.CostTable != nil {
		d.validateCostTable(c.CostTable, orNode(child(n, "costTable"), n), "spec.cluster.costTable")
	}
	names := map[string]bool{}
	for i, pool := range c.NodePools {
		d.nodes += pool.Count
		field := fmt.Sprintf("spec.cluster.nodePools[%d]", i)
		d.validatePool(&pool, n, field)
		if names[pool.Name] {
			d.fail(n, field+".name", "duplicate pool name %q", pool.Name)
		}
		names[pool.Name] = true
	}
	if d.nodes > MaxNodes {
		d.fail(n, "spec.cluster.nodePools", "%d nodes: want at most %d in all", d.nodes, MaxNodes)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Costs)) {
		if row := c.Costs[name]; row.P99 < row.P50 {
			d.fail(n, "spec.cluster.costs."+name, "p99 %v is below p50 %v", row.P99, row.P50)
		}
	}
}

// alone is the error for fields that cannot be used with spec.store.
const alone = "cannot be used with spec.store, which runs etcd without the rest of Kubernetes"

// validateStore rejects what needs more than the store.
func (d *decoder) validateStore(s *Scenario, n *yaml.Node) {
	c := &s.Spec.Cluster
	for _, given := range []struct {
		field string
		is    bool
	}{
		{"spec.cluster.nodePools", len(c.NodePools) > 0}, {"spec.cluster.controlPlane.apiservers", c.ControlPlane.APIServers > 0},
		{"spec.cluster.apiServer", len(c.APIServer.ExtraArgs) > 0}, {"spec.cluster.controllerManager", len(c.ControllerManager.ExtraArgs) > 0},
		{"spec.cluster.scheduler", len(c.Scheduler.ExtraArgs) > 0},
		{"spec.cluster.controlPlane.kubeletConfiguration", c.ControlPlane.KubeletConfiguration.Given()},
		{"spec.cluster.images", len(c.Images) > 0}, {"spec.expect", len(s.Spec.Expect) > 0}, {"spec.cluster.from", c.From != ""},
		{"spec.cluster.webhooks", len(c.Webhooks) > 0},
	} {
		if given.is {
			d.fail(n, given.field, alone)
		}
	}
	if size := s.Spec.Store.ValueSize; size > maxValueBytes {
		d.fail(orNode(child(n, "valueSize"), n), "spec.store.valueSize", "%d bytes is too large: want at most %d, since etcd refuses requests of more than 1.5 MiB", size, maxValueBytes)
	}
}

// controlPlanePool is the prefix of the names of control-plane hosts: cp-0, cp-1, and so on.
const controlPlanePool = "cp"

func (d *decoder) validatePool(p *NodePool, n *yaml.Node, field string) {
	if problems := validation.IsDNS1123Label(p.Name); len(problems) > 0 {
		d.fail(n, field+".name", "invalid name %q: %s", p.Name, problems[0])
	}
	for i, name := range p.Names {
		if problems := validation.IsDNS1123Subdomain(name); len(problems) > 0 {
			d.fail(n, fmt.Sprintf("%s.names[%d]", field, i), "%q is not the name of a node: %s", name, problems[0])
		}
	}
	if p.Name == controlPlanePool {
		d.fail(n, field+".name", "the name %s is reserved for control-plane hosts", p.Name)
	}
	d.validateResources(p.Capacity, n, field+".capacity")
}

func (d *decoder) validateResources(amounts map[string]string, n *yaml.Node, field string) {
	for _, name := range slices.Sorted(maps.Keys(amounts)) {
		most := int64(maxAmount)
		if name == "cpu" {
			most = maxCores
		}
		if quantity, err := resource.ParseQuantity(amounts[name]); err != nil || quantity.Sign() < 0 {
			d.fail(n, field+"."+name, "%q is not a quantity", amounts[name])
		} else if quantity.CmpInt64(most) > 0 {
			d.fail(n, field+"."+name, "%s is too large: want at most %d", amounts[name], most)
		}
	}
}

// validateSteps validates the unrolled steps and sets their IDs.
func (d *decoder) validateSteps(s *Scenario, steps []Step) {
	ids := idGiver{}
	known := map[string]bool{}
	d.steps = known
	for i := range steps {
		if d.hopeless() {
			return
		}
		step := &steps[i]
		field := step.Field
		at := &yaml.Node{Line: step.Line}
		if step.HasAt && step.After.Step != "" {
			d.fail(at, field, "has both at and after: want one")
		}
		if name := step.After.Step; name != "" && !known[name] {
			d.fail(at, field+".after", "no earlier step is called %q%s", name, suggestStep(name, known))
		}
		for _, name := range step.Needs {
			if !known[name] {
				d.fail(at, field+".needs", "no earlier step is called %q%s", name, suggestStep(name, known))
			}
		}
		if step.Name != "" && known[step.Name] {
			d.fail(at, field+".name", "duplicate step name %q", step.Name)
		}
		//wording:allow This is a rule for names, and gives them no meaning.
		if strings.ContainsAny(step.Name, "+") {
			d.fail(at, field+".name", "%q must not contain +, which separates a name from a pause", step.Name)
		}
		d.validateAction(s, step, at)
		if step.ID = step.Name; step.ID == "" {
			step.ID = ids.give("", "step", step.content())
		}
		known[step.ID] = true
		if name := step.EndsGroup; name != "" {
			if known[name] {
				d.fail(at, field, "duplicate step name %q", name)
			}
			known[name] = true
		}
	}
}

// validateAction validates what a step does.
func (d *decoder) validateAction(s *Scenario, step *Step, at *yaml.Node) {
	if step.Include != "" {
		d.fail(at, step.Field+".include", "only valid in the file of a scenario, which scenarios.Load or scenarios.Decode reads")
		return
	}
	if step.Do == nil || step.actions > 1 {
		d.fail(at, step.Field, "has %d of %s: want exactly one", step.actions, strings.Join(kindNames(d.kinds), ", "))
		return
	}
	field := step.Field + "." + step.Do.Field()
	if _, acts := step.Do.(StoreAction); s.Spec.Store != nil && !acts {
		d.fail(at, field, "%s", alone)
	}
	step.Do.Validate(func(part, format string, args ...any) {
		if part != "" {
			part = "." + part
		}
		d.fail(at, field+part, format, args...)
	})
	if adder, ok := step.Do.(NodeAdder); ok && adder.AddedNodes() != nil {
		d.validateAdded(adder.AddedNodes(), at, field+".add")
	}
}

// validateAdded validates a node pool that a step adds.
func (d *decoder) validateAdded(p *NodePool, at *yaml.Node, field string) {
	d.validatePool(p, at, field)
	if p.Count == 0 {
		d.fail(at, field+".count", "want at least 1 node")
	}
	if d.nodes += p.Count; d.nodes > MaxNodes {
		d.fail(at, field, "%d nodes in all: want at most %d", d.nodes, MaxNodes)
	}
}

func suggestStep(name string, known map[string]bool) string {
	if len(known) == 0 {
		return ""
	}
	return suggest(name, slices.Sorted(maps.Keys(known)))
}

// content returns the text from which the ID of a step without a name is derived. It does not depend on layout and
// comments.
func (s *Step) content() string {
	unnamed := *s
	unnamed.Name = ""
	return string(text(nodeOf(reflect.ValueOf(unnamed))))
}

// idGiver derives IDs from content. Equal contents are numbered, so that removing something else does not change an ID.
type idGiver map[string]int

func (g idGiver) give(name, prefix, content string) string {
	if name != "" {
		return name
	}
	id := fmt.Sprintf("%s-%08x", prefix, uint32(sim.HashString(content)))
	g[id]++
	if g[id] > 1 {
		id = fmt.Sprintf("%s-%d", id, g[id])
	}
	return id
}
