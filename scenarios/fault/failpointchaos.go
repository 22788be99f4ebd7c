package fault

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/host"
)

const failpointChaosExample = `
apiVersion: fauxkube.dev/v1alpha1
kind: FailpointChaos
metadata: {name: third-binding}
spec: {failpoint: scheduler/before-bind, terms: '2*off->1*return("crash")', duration: 1m}
`

// notedFirings is how many firings the output of a step names. The run's log has all.
const notedFirings = 3

// FailpointChaos arms a site of package failpoints, also in processes that start later.
type FailpointChaos struct {
	Failpoint string `json:"failpoint"`
	// Terms are those of pingcap/failpoint. The selected processes share their counts.
	Terms string `json:"terms"`
	// Selector names machines. Without one, only the kubelets of the control plane are spared.
	Selector Selector        `json:"selector,omitempty"`
	Duration format.Duration `json:"duration,omitempty"`
}

func parseFailpointChaos(d *document) (Spec, error) {
	c := &FailpointChaos{}
	if err := d.decode(c); err != nil {
		return nil, err
	}
	site := failpoints.Find(c.Failpoint)
	switch {
	case c.Failpoint == "":
		return nil, d.fail("spec.failpoint", "is missing: see fauxkube list failpoints")
	case site == nil:
		return nil, d.fail("spec.failpoint", "unknown failpoint %q: %s", c.Failpoint, suggestFailpoint(c.Failpoint))
	case c.Terms == "":
		return nil, d.fail("spec.terms", `is missing: want terms such as 2*off->1*return("crash")`)
	case c.Selector.namesPods():
		return nil, d.fail("spec.selector", "selects pods: components are selected by nodes and nodeSelectors of their hosts")
	}
	if _, err := site.Parse(c.Terms); err != nil {
		return nil, d.fail("spec.terms", "%v", err)
	}
	return c, c.Selector.check(d, "spec.selector")
}

func suggestFailpoint(name string) string {
	var names []string
	for _, s := range failpoints.Sites() {
		names = append(names, s.Name)
	}
	if near := format.Nearest(name, names); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return "see fauxkube list failpoints"
}

func (c *FailpointChaos) inject(i *injection) error {
	a, err := cluster.ArmFailpoint(i.Cluster, c.Failpoint, c.Terms)
	if err != nil {
		return err
	}
	i.actsLater, i.done.armed = true, &armedSite{c.Failpoint, a}
	a.Only = func(p *host.Process) bool {
		if c.Selector.empty() {
			return p.Program() != "kubelet" || !slices.Contains(i.Cluster.ControlPlane(), p.Machine())
		}
		return c.Selector.matchesNode(i.World, p.Machine().Name())
	}
	a.OnFire = func(e failpoints.Effect, what string) {
		if a.Fired() == 1 || e == failpoints.Crash { // Like a slow network, many delays are one fault.
			i.acts()(&i.done)
		}
		if a.Fired() <= notedFirings {
			i.run().Note(what)
		}
	}
	firedInFront := i.joinArmings(c.Terms, a.Fired)
	fired := func() string {
		if firedInFront() {
			return ""
		}
		if a.Reached() == 0 {
			return idle("no selected process reached failpoint " + c.Failpoint)()
		}
		return waitsFor(func() bool { return a.Fired() > 0 }, "failpoint %s never fired (times reached: %d)", c.Failpoint, a.Reached())()
	}
	i.hit(fmt.Sprintf("failpoint %s armed with %s", c.Failpoint, c.Terms), fired, a.Disarm)
	return nil
}

type armedSite struct {
	name string
	*failpoints.Arming
}

// countFirings adds how often each site has fired, also in a Workflow or a Schedule.
func (i *Injected) countFirings(bySite map[string]int) {
	if a := i.armed; a != nil && a.Fired() > 0 {
		bySite[a.name] += a.Fired()
	}
	for _, part := range slices.Concat(i.parts, i.firings) {
		part.countFirings(bySite)
	}
}

func (i *Injected) failpointNotes() (all []reports.Note) {
	bySite := map[string]int{}
	i.countFirings(bySite)
	for _, name := range slices.Sorted(maps.Keys(bySite)) {
		all = append(all, reports.Note{Kind: reports.Remark, Code: reports.CodeFailpointFired, Subject: name,
			Message: name + " fired " + units.Count(bySite[name], "time")})
	}
	return all
}
