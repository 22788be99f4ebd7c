package steps

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// Nodes is a step that adds nodes, or does something to existing machines. Exactly one field is given.
type Nodes struct {
	Add       *format.NodePool `json:"add,omitempty" jsonschema_description:"Add a pool of new nodes."`
	Delete    []string         `json:"delete,omitempty" jsonschema_description:"Remove these machines and their Node objects. All lists of nodes in this step take glob patterns."`
	Terminate []string         `json:"terminate,omitempty" jsonschema_description:"The cloud removes these machines, and its controllers then delete their Node objects."`
	Crash     []string         `json:"crash,omitempty" jsonschema_description:"Cut the power of these machines. Only patterns that begin with cp- match control-plane hosts."`
	Boot      []string         `json:"boot,omitempty" jsonschema_description:"Start these machines again after a crash."`
	Reboot    []string         `json:"reboot,omitempty" jsonschema_description:"Cut the power of these machines, and start them 30s later. The step ends when their kubelets have reported the new boot and the nodes are Ready."`
	Pause     []string         `json:"pause,omitempty" jsonschema_description:"Freeze these machines, like suspended virtual machines."`
	Resume    []string         `json:"resume,omitempty" jsonschema_description:"Let these paused machines continue."`
	Interrupt []string         `json:"interrupt,omitempty" jsonschema_description:"Give notice to these spot instances. The cloud reclaims them two minutes later."`
	StockOut  []string         `json:"stockOut,omitempty" jsonschema_description:"Make launches fail in these autoscaled pools. Each entry is POOL or POOL/ZONE, and can be a glob pattern."`
	Restock   []string         `json:"restock,omitempty" jsonschema_description:"Let launches succeed again in these pools."`
	Upgrade   *PoolUpgrade     `json:"upgrade,omitempty" jsonschema_description:"Replace the nodes of a pool one by one: add a new node, drain an old one, and remove it."`
}

// Field implements format.Action.
func (Nodes) Field() string { return "nodes" }

// Description implements format.Action.
func (Nodes) Description() string { return "Add, remove, stop or start machines." }

// AddedNodes implements format.NodeAdder.
func (n Nodes) AddedNodes() *format.NodePool { return n.Add }

// Validate implements format.Action.
func (n Nodes) Validate(report func(field, format string, args ...any)) {
	given := n.actions()
	for _, a := range given {
		for _, pattern := range a.globs {
			if _, err := path.Match(pattern, ""); err != nil {
				report(a.verb, "%q is not a pattern: %v", pattern, err)
			}
		}
	}
	count := len(given)
	if n.Add != nil {
		count++
	}
	if n.Upgrade != nil {
		count++
	}
	if count != 1 {
		report("", "has %d actions: want exactly one", count)
	}
}

func (n Nodes) prepare(p *Preparation, s *Planned) (Operation, error) {
	if len(n.Terminate) > 0 && !p.Cluster.InCloud() {
		return nil, p.Problem(s.Line, s.Field+".nodes.terminate",
			errors.New("the cluster runs in no cloud: want cloud-provider: external in spec.cluster.controllerManager.extraArgs"))
	}
	if len(n.Interrupt) > 0 && !p.HasKarpenterObjects() && !p.Cluster.Autoscaler.IsExternal() &&
		!slices.ContainsFunc(p.Cluster.NodePools, func(n cluster.NodePool) bool { return n.Scaling != nil && n.Scaling.Spot }) {
		return nil, p.Problem(s.Line, s.Field+".nodes.interrupt",
			errors.New("the cluster has no spot instances: want a pool with autoscaling.spot"))
	}
	if n.Upgrade != nil {
		return poolUpgrade(*n.Upgrade), poolUpgrade(*n.Upgrade).check(p, s)
	}
	if n.Add == nil {
		action := n.actions()[0]
		if len(n.StockOut)+len(n.Restock) > 0 {
			return stockChange(action), stockChange(action).check(p, s)
		}
		return action, p.checkNodes(s, action)
	}
	if n.Add.Autoscaling != nil || p.isAutoscaled(n.Add.Name) {
		return nil, p.Problem(s.Line, s.Field+".nodes.add",
			errors.New("only the autoscaler adds nodes to pools with autoscaling, which belong in spec.cluster.nodePools"))
	}
	pool, err := p.Builder.AddedPool(&p.Cluster, n.Add)
	if at := new(format.Error); errors.As(err, &at) && at.Line > 0 {
		return nil, err
	}
	if err != nil {
		return nil, p.Problem(s.Line, s.Field+".nodes.add", err)
	}
	return addition{pool}, nil
}

// kindMachines returns the names of the machines of a cluster that a configuration of kind describes.
func kindMachines(t *cluster.Topology) (names []string) {
	for _, pool := range t.NodePools {
		for i := range pool.Count {
			names = append(names, fmt.Sprint(cmp.Or(pool.NamePrefix, pool.Name+"-"), i))
		}
	}
	return append(names, ownHosts(&t.ControlPlane)...)
}

// ownHosts returns the names of the control plane's hosts that are not imported.
func ownHosts(plane *cluster.ControlPlane) (names []string) {
	for i := len(plane.Hosts); i < max(cmp.Or(plane.APIServers, DefaultAPIServers), cmp.Or(plane.EtcdMembers, 3)); i++ {
		names = append(names, fmt.Sprint("cp-", i))
	}
	return names
}

// checkNodes refuses patterns that match no machine.
func (p *Preparation) checkNodes(s *Planned, action nodeAction) error {
	names := p.Scenario.Spec.NodeNames()
	if p.Dump != nil {
		names = p.importedMachines()
	} else if names != nil && p.Cluster.FromKind {
		names = kindMachines(&p.Cluster)
	}
	for _, glob := range action.globs {
		matches := func(name string) bool { ok, err := path.Match(glob, name); return ok && err == nil }
		if len(names) > 0 && !p.upgrades() && !slices.ContainsFunc(names, matches) {
			return p.Problem(s.Line, s.Field+".nodes."+action.verb,
				fmt.Errorf("no node matches %q; there are %s", glob, format.Abridge(names)))
		}
	}
	return nil
}

// nodeAction does something to existing machines.
type nodeAction struct {
	verb  string
	globs []string
}

// actions lists the actions that are given, except add and upgrade.
func (n Nodes) actions() []nodeAction {
	var given []nodeAction
	for _, p := range []nodeAction{
		{"delete", n.Delete}, {"terminate", n.Terminate}, {"crash", n.Crash}, {"boot", n.Boot}, {"reboot", n.Reboot}, {"pause", n.Pause}, {"resume", n.Resume},
		{"interrupt", n.Interrupt}, {"stockOut", n.StockOut}, {"restock", n.Restock},
	} {
		if len(p.globs) > 0 {
			given = append(given, p)
		}
	}
	return given
}

// addition adds nodes.
type addition struct{ cluster.NodePool }

func (a addition) String() string { return fmt.Sprintf("add %d nodes to %s", a.Count, a.Name) }

func (addition) Disturbs() bool { return true }

func (a addition) Perform(r Run, _ *sim.Task, _ *Step) (string, error) {
	before := r.Cluster().Nodes()
	if err := r.Cluster().AddPool(a.NodePool); err != nil {
		return "", err
	}
	var added []string
	for _, n := range r.Cluster().Nodes() { // Both lists are sorted.
		if len(before) > 0 && before[0] == n {
			before = before[1:]
		} else {
			added = append(added, n.Name)
		}
	}
	r.Changes().ChangesMachines(added...)
	r.Tracker().WatchMachines()
	return "", nil
}

func (p nodeAction) String() string {
	return fmt.Sprintf("%s nodes %s", p.verb, strings.Join(p.globs, ", "))
}

func (nodeAction) Disturbs() bool { return true }

func (p nodeAction) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	names, err := matching(r, p)
	if err != nil {
		return "", err
	}
	for _, name := range names {
		if _, m := fault.Machine(r.Cluster(), name); m != nil || r.Cluster().Node(name) != nil {
			s.Touched = append(s.Touched, refs.To(api.Nodes, name))
		}
	}
	if slices.Contains([]string{"delete", "terminate", "crash", "reboot", "pause"}, p.verb) {
		r.Judge().FaultActed(s.Touched, r.Tracker().Quiet())
	}
	r.Changes().ChangesMachines(names...)
	if p.verb == "reboot" {
		return p.verb + " " + strings.Join(names, ", "), reboot(r, t, s, names)
	}
	s.ChangedNothing = alreadyDone(r.Cluster(), p.verb, names) // Not an error: the step that this one undoes may have been removed.
	for _, name := range names {
		if err := actOnNode(r, t, p.verb, name); err != nil {
			return "", err
		}
	}
	if s.ChangedNothing {
		return fmt.Sprintf("%s %s: %s", p.verb, strings.Join(names, ", "), fault.ChangedNothing), nil
	}
	return p.verb + " " + strings.Join(names, ", "), nil
}

// alreadyDone reports whether all machines are already in the state that an action leads to.
func alreadyDone(in *cluster.Cluster, action string, names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		_, m := fault.Machine(in, name)
		if m == nil {
			return true // simulated by KWOK
		}
		wouldReturn := fault.SwitchOf(in, name).HasFaultWithEnd()
		switch action {
		case "crash":
			return m.Up() || wouldReturn
		case "boot":
			return !m.Up()
		case "pause":
			return m.Up() && !m.Paused() || wouldReturn
		case "resume":
			return m.Paused()
		}
		return true
	})
}

func actOnNode(r Run, t *sim.Task, action, name string) error {
	m := fault.SwitchOf(r.Cluster(), name)
	switch action {
	case "delete":
		r.Cluster().DeleteNode(name)
		if err := client.Delete(t, r.Kubectl(), api.Nodes, "", name, nil); err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	case "interrupt":
		return interruptSpot(r, name)
	case "terminate":
		r.Cluster().DeleteNode(name)
	case "crash":
		m.Crash()
	case "boot":
		m.Boot()
	case "pause":
		m.Pause()
	case "resume":
		m.Resume()
	}
	return nil
}

// matching lists the nodes that a pattern matches, sorted. Control-plane hosts match only patterns that begin like their
// names, so that * does not mean them; they cannot be deleted.
func matching(r Run, p nodeAction) ([]string, error) {
	var all []string
	for _, n := range r.Cluster().Nodes() {
		all = append(all, n.Name)
	}
	var names []string
	for _, glob := range p.globs {
		candidates := all
		if strings.HasPrefix(glob, "cp-") && p.verb != "delete" && p.verb != "terminate" {
			if candidates = nil; r.Work().plan.Dump != nil { // Its nodes may have any names.
				candidates = slices.Clone(all)
			}
			for _, m := range r.Cluster().ControlPlane() {
				candidates = append(candidates, m.Name())
			}
		}
		found := false
		for _, name := range candidates {
			if ok, err := path.Match(glob, name); ok && err == nil {
				found = true
				if !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
		if !found {
			return nil, fmt.Errorf("no node matches %q; there are %s", glob, format.Abridge(candidates))
		}
	}
	slices.Sort(names)
	return names, nil
}

// importedMachines returns the names of all machines that a run of a dump ever has, or nil if it can get others than those of the dump.
func (p *Preparation) importedMachines() (names []string) {
	c := &p.Scenario.Spec.Cluster
	adds := func(step format.Step) bool {
		adder, ok := step.Do.(format.NodeAdder)
		return ok && adder.AddedNodes() != nil || step.ForEach != nil
	}
	if c.Autoscaler != "" || len(c.NodePools) > 0 || p.Dump.Replay != nil || slices.ContainsFunc(p.Scenario.Spec.Steps, adds) {
		return nil
	}
	for i := range p.Cluster.NodePools {
		names = append(names, p.Cluster.NodePools[i].Names...)
	}
	if len(names) == 0 {
		return nil
	}
	return append(names, ownHosts(&p.Cluster.ControlPlane)...)
}

// isAutoscaled reports whether the cluster has an autoscaled pool of that name.
func (p *Preparation) isAutoscaled(pool string) bool {
	return slices.ContainsFunc(p.Cluster.NodePools, func(n cluster.NodePool) bool { return n.Name == pool && n.Scaling != nil })
}

func interruptSpot(r Run, node string) error {
	i := r.Cluster().Fleet().Instance(node)
	if i == nil || !i.Group.Pool.Spot {
		return fmt.Errorf("node %s is not a spot instance", node)
	}
	r.Cluster().Fleet().Interrupt(i)
	return nil
}

// DefaultAPIServers is the cluster's default.
const DefaultAPIServers = 2
