package fault

import (
	"cmp"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// ChangedNothing is the end of the description of a fault or an action that had no effect. To find out whether a fault had
// one, call Injected.ChangedNothing.
const ChangedNothing = "changed nothing"

// World is the simulated cluster that faults are injected into.
type World struct {
	Simulation *sim.Simulation
	Cluster    *cluster.Cluster
	// Run is the run that the fault is part of; nil in a simulation without one.
	Run Run
	// Observer may be nil.
	Observer Observer
	// Kubectl, if not nil, replaces the cluster's client for the writes of faults.
	Kubectl *client.Client
}

func (w *World) kubectl() *client.Client { return cmp.Or(w.Kubectl, w.Cluster.Kubectl()) }

// Observer learns when faults act. For a Schedule, a Workflow or a fault with afterWrites, that is later than Inject.
type Observer interface {
	// Acts is called just before a fault acts. The function that it returns is called if the fault could be injected.
	Acts() (acted func(*Injected))
	// Lifts is called just before a fault that lasts is lifted. If other faults keep all its targets broken, it is called just before
	// the first of these is repaired.
	Lifts(*Injected)
}

func (w *World) acts() (acted func(*Injected)) {
	if w.Observer == nil {
		return func(*Injected) {}
	}
	return w.Observer.Acts()
}

// Run is what faults with a course of their own, such as a Schedule, need to know and to tell.
type Run interface {
	// Hold keeps the run from ending until release is called.
	Hold() (release func())
	// StepsDone reports whether all steps have ended, and so have the requests, loads and workloads that they began.
	StepsDone() bool
	// Note adds what happened later to the output of the step, and Fail lets the step fail.
	Note(text string)
	Fail(err error)
}

// noRun is for simulations without a run.
type noRun struct{}

func (noRun) Hold() func()    { return func() {} }
func (noRun) StepsDone() bool { return false }
func (noRun) Note(string)     {}
func (noRun) Fail(error)      {}

func (w *World) run() Run {
	if w.Run == nil {
		return noRun{}
	}
	return w.Run
}

// Injected is a fault that has been injected.
type Injected struct {
	// Victims describes what was affected, one line each.
	Victims []string
	// Objects are the pods or nodes that were selected.
	Objects []reports.Ref
	// parts are the faults that a Workflow has injected. firings and repetitions are set for a Schedule.
	parts, firings []*Injected
	repetitions    *Repetitions
	// onEnd, if set, is called when a Workflow or a fault with a Trigger has come to its end.
	onEnd func()
	notes notes
	// armed is set for a FailpointChaos.
	armed       *armedSite
	impairments []*podnetwork.Impairment
	// direction says which traffic a one-way NetworkChaos affects. For a Schedule, it is that of the last firing.
	direction string

	harm Harm
	// now is nil unless Inject has made the value.
	now func() sim.Time
	// observer may be nil.
	observer Observer

	lifts    []func()
	holds    []*hold
	evidence []evidence
	// counts are the counters behind the evidence.
	counts []func() int64
	// actedInFront, if set, reports whether an equal fault that was in place before has acted since this one began.
	actedInFront func() bool
	// idle is what Idle returned when the fault was lifted.
	idle   []string
	lifted bool
}

// Directions describes the traffic that a one-way NetworkChaos affects, or that of each one in a Workflow.
func (i *Injected) Directions() (all []string) {
	if i.direction != "" {
		all = append(all, i.direction)
	}
	for _, part := range i.parts {
		all = append(all, part.Directions()...)
	}
	return all
}

// Lasts reports whether the fault goes on until it is lifted, and has not been.
func (i *Injected) Lasts() bool { return len(i.lifts) > 0 }

// Lift ends the fault and undoes the effects that no other fault keeps up. Further calls do nothing.
func (i *Injected) Lift() {
	if !i.lifted {
		i.idle, i.lifted = i.Idle(), true
	}
	if i.Lasts() && i.now != nil {
		i.harm.Lifted = i.now()
	}
	if i.Lasts() && i.observer != nil {
		i.tellRepair()
	}
	for _, lift := range i.lifts {
		lift()
	}
	i.lifts = nil
}

// Inject injects the fault. The choice of victims depends on id, the ID of the step. namespace is the default namespace of
// selectors. Inject may block the task, for example until the store has elected a leader. It returns an error if there is
// nothing to inject the fault into.
func (f *Fault) Inject(t *sim.Task, w *World, id, namespace string) (*Injected, error) {
	if namespace == "" {
		namespace = "default"
	}
	i := &injection{World: w, task: t, id: id, namespace: namespace, draws: newDraws(w.Simulation.Seed(), id), fault: f}
	i.done.harm, i.done.now = Harm{Name: f.name(), Aspects: f.aspects(), Delay: f.delay()}, w.Simulation.Now
	i.done.observer = w.Observer
	if f.inert != "" {
		i.hit(f.name()+" does nothing", idle(f.inert), nil)
		return &i.done, nil
	}
	acted := w.acts()
	if err := f.spec.inject(i); err != nil {
		i.done.Lift()
		return nil, fmt.Errorf("%s: %w", f.name(), err)
	}
	i.joinEquals()
	if !i.actsLater {
		acted(&i.done)
	}
	return &i.done, nil
}

// injection is the state of one call of Inject.
type injection struct {
	*World
	task      *sim.Task
	fault     *Fault
	id        string
	namespace string
	draws     draws
	done      Injected
	// actsLater is true if the fault tells the Observer itself when it acts.
	actsLater bool
	// endsItself is true if the fault has an end although its Duration is 0.
	endsItself bool
}

// hit records a part of the fault: what was affected, how to tell whether that has changed anything, and how to undo it, if that is possible.
func (i *injection) hit(victim string, e evidence, lift func()) {
	i.done.Victims = append(i.done.Victims, victim)
	i.done.evidence = append(i.done.evidence, e)
	if lift != nil {
		i.done.lifts = append(i.done.lifts, lift)
	}
}

// choose picks the victims among names. It returns an error if there are no candidates, or if the mode picks none of them.
func (i *injection) choose(c choice, what string, s *Selector, names []string) ([]string, error) {
	if len(names) == 0 {
		return nil, fmt.Errorf("no %s matches %v", what, s)
	}
	chosen := c.of(names, i.draws)
	if len(chosen) == 0 {
		return nil, fmt.Errorf("mode %v selects none of the %d matches for %v", c, len(names), s)
	}
	return chosen, nil
}

// choosePods picks the victims among pods, and sorts them by name. A generated name may contain the hash of a template, which any
// change alters, so such a pod is ranked by its UID.
func (i *injection) choosePods(c choice, what string, s *Selector, pods []*corev1.Pod) ([]*corev1.Pod, error) {
	names := make([]string, len(pods))
	for n, pod := range pods {
		if names[n] = api.KeyOf(pod); pod.GenerateName != "" && pod.Labels[appsv1.StatefulSetPodNameLabel] == "" {
			names[n] = string(pod.UID)
		}
	}
	chosen, err := i.choose(c, what, s, names)
	var victims []*corev1.Pod
	for n, pod := range pods {
		if _, isChosen := slices.BinarySearch(chosen, names[n]); isChosen {
			victims = append(victims, pod)
		}
	}
	slices.SortFunc(victims, func(a, b *corev1.Pod) int { return cmp.Compare(api.KeyOf(a), api.KeyOf(b)) })
	return victims, err
}

// pods returns the pods that a selector and a mode pick.
func (i *injection) pods(s *Selector, c choice) ([]*corev1.Pod, error) {
	if err := s.checkNodes(i.World); err != nil {
		return nil, err
	}
	pods, err := i.choosePods(c, "running pod", s, s.pods(i.World, i.namespace))
	if err != nil {
		return nil, err
	}
	for _, pod := range pods {
		key := api.KeyOf(pod)
		i.done.Objects = append(i.done.Objects, refs.To(api.Pods, key))
		if !api.IsPodActive(pod) {
			i.done.notes.add(codeWeakened, "ended-pod", "pod %s was selected although it has ended or is terminating, as in Chaos Mesh", key)
		}
	}
	return pods, nil
}

// machines returns the names of the machines that a selector and a mode pick. If the selector is about pods, these are the
// nodes of the picked pods. Control-plane hosts are candidates only if the selector is not empty.
func (i *injection) machines(s *Selector, c choice) ([]string, error) {
	before := len(i.done.Objects)
	names, err := i.chooseMachines(s, c)
	i.done.Objects = i.done.Objects[:before] // Pods only served to select the machines.
	for _, name := range names {
		i.done.Objects = append(i.done.Objects, refs.To(api.Nodes, name))
	}
	i.markMachines(names)
	return names, err
}

// markMachines makes the fault the cause of what happens to machines from now on, for the run's log.
func (i *injection) markMachines(names []string) {
	if log := i.Simulation.Log(); log != nil {
		for _, name := range names {
			log.Mark(host.MachineMark(name), i.Simulation.World().Cause())
		}
	}
}

func (i *injection) chooseMachines(s *Selector, c choice) ([]string, error) {
	if !s.namesPods() {
		return i.choose(c, "node", s, i.nodesMatching(s))
	}
	pods, err := i.pods(s, c)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, pod := range pods {
		if name := pod.Spec.NodeName; name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("none of the pods that match %v has a node yet", s)
	}
	slices.Sort(names)
	return names, nil
}

func (i *injection) nodesMatching(s *Selector) []string {
	var names []string
	for _, n := range i.Cluster.Nodes() {
		if s.matchesNode(i.World, n.Name) {
			names = append(names, n.Name)
		}
	}
	if s.empty() {
		return names
	}
	for _, m := range i.Cluster.ControlPlane() {
		if s.matchesNode(i.World, m.Name()) {
			names = append(names, m.Name())
		}
	}
	return names
}

// Machine finds a node or control-plane host by name. It returns the control of its power, and its simulated hardware, which is
// nil if the node is simulated by KWOK. Both are nil if there is no such machine.
func Machine(c *cluster.Cluster, name string) (Power, *host.Machine) {
	if n := c.Node(name); n != nil {
		return n, n.Machine()
	}
	for _, m := range c.ControlPlane() {
		if m.Name() == name {
			return m, m
		}
	}
	return nil, nil
}

func (i *injection) machine(name string) *host.Machine {
	_, machine := Machine(i.Cluster, name)
	return machine
}

// realMachine is like machine, but returns an error in place of nil.
func (i *injection) realMachine(name string) (*host.Machine, error) {
	if m := i.machine(name); m != nil {
		return m, nil
	}
	return nil, fmt.Errorf("node %s is simulated by KWOK and has no machine", name)
}

// kubelet returns the kubelet of a node or control-plane host.
func (i *injection) kubelet(name string) (*kubelet.Node, error) {
	if k := i.Cluster.Kubelet(name); k != nil {
		return k, nil
	}
	return nil, fmt.Errorf("node %s has no kubelet", name)
}
