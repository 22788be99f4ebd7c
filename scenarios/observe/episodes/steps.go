package episodes

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// steps is what a recorder knows of who writes.
type steps struct {
	byID map[string]*Step
	// sharing has the steps that write with the administrator's own client, in the order of their beginnings.
	sharing []*Step
}

// Step records the changes of one step. The recorder itself sees the writes of users that have its ID as api.User.Step.
type Step struct {
	recorder *Recorder
	id       string
	// current is the change to which its writes belong.
	current *convergence.Change
	// arrives is true if each of its writes is a change of its own.
	arrives bool
}

// Step returns the step with an ID. The empty ID stands for all clients that are no step.
func (r *Recorder) Step(id string) *Step {
	if r.byID[id] == nil {
		r.byID[id] = &Step{recorder: r, id: id, arrives: id == ""}
	}
	return r.byID[id]
}

// Begin records that the step makes its first change. Further calls do nothing.
func (s *Step) Begin(kind convergence.ChangeKind) {
	if s.current == nil {
		s.next(kind)
	}
}

func (s *Step) next(kind convergence.ChangeKind) *convergence.Change {
	r := s.recorder
	s.current = &convergence.Change{Step: s.id, Kind: kind, Start: r.Now()}
	r.log.Changes = append(r.log.Changes, s.current)
	return s.current
}

// Arrives makes each write of the step a change of its own.
func (s *Step) Arrives() { s.arrives = true }

// SharesClient gives the step the writes of the administrator that name no step, until End is called or another step does the same.
func (s *Step) SharesClient() { s.recorder.sharing = append(s.recorder.sharing, s) }

// End records that the step is over. Arrivals can go on after that.
func (s *Step) End() {
	if r := s.recorder; !s.arrives {
		r.sharing = slices.DeleteFunc(r.sharing, func(other *Step) bool { return other == s })
	}
}

// ChangesMachines must be called before the step stops, starts or removes machines, or just after it has added them.
func (s *Step) ChangesMachines(names ...string) {
	if s.arrives || s.current == nil {
		s.next(convergence.Fault)
	}
	r, c := s.recorder, s.current
	c.Acts, c.Delay = append(c.Acts, r.Now()), convergence.NodeReaction
	for _, name := range names {
		r.touch(c.Acts[len(c.Acts)-1], c, nodeRef(name))
	}
}

// Loads records a change of the kind Load or Traffic. varied returns when it last changed.
func (s *Step) Loads(kind convergence.ChangeKind, reaches func(workload api.Object) bool, varied func() sim.Time) {
	s.recorder.addLoad(s.next(kind), reaches, varied)
}

// Firing is a fault that acts once.
type Firing struct {
	step    *Step
	change  *convergence.Change
	targets []reports.Ref
	// stressed is nil unless the fault changes what pods use.
	stressed func(workload api.Object) bool
}

// Fires must be called just before a fault acts. The fault counts only if Acted follows.
func (s *Step) Fires() *Firing {
	s.current = &convergence.Change{Step: s.id, Kind: convergence.Fault, Start: s.recorder.Now()}
	return &Firing{step: s, change: s.current}
}

// Acted records that a fault has hit some pods or nodes, or without any, the whole cluster. delay is as in Change.
func (f *Firing) Acted(targets []reports.Ref, delay time.Duration, lasts bool) {
	r, c := f.step.recorder, f.change
	if c.Acts, c.Delay = append(c.Acts, r.Now()), delay; lasts {
		c.Lifted = convergence.Never
	}
	if f.targets = targets; len(targets) == 0 {
		f.targets = []reports.Ref{{}}
	}
	r.log.Changes = append(r.log.Changes, c)
	r.touch(c.Start, c, f.targets...)
}

// Stresses records that a fault which has acted changes the CPU time or the memory that the pods of its targets use.
func (f *Firing) Stresses() {
	r, workloads := f.step.recorder, map[reports.Ref]bool{}
	for _, target := range f.targets {
		if pod, exists := r.cluster.Store().Get(api.Pods, api.Key(target.Namespace, target.Name)); exists && target.Kind == api.Pods.Kind {
			workloads[r.workloadOf(pod)] = true
		}
		for _, p := range r.health.ReplicasOn(target.Name) {
			workloads[p.Workload.Ref] = true
		}
	}
	f.stressed = func(workload api.Object) bool { return workloads[refs.Of(workload)] }
	r.addLoad(f.change, f.stressed, nil)
}

// Lifts must be called just before the fault is repaired.
func (f *Firing) Lifts() {
	repair := f.step.next(convergence.Repair)
	f.change.Lifted, repair.Delay = repair.Start, f.change.Delay
	if f.step.recorder.touch(repair.Start, repair, f.targets...); f.stressed != nil {
		f.step.recorder.addLoad(repair, f.stressed, nil)
	}
}

// touch records the targets of a change. What happens to a host of the control plane concerns the whole cluster.
func (r *Recorder) touch(at convergence.Moment, c *convergence.Change, targets ...reports.Ref) {
	for _, target := range targets {
		if r.log.Touches = append(r.log.Touches, convergence.Touch{Moment: at, Change: c, Target: target}); target.Kind != api.Nodes.Kind {
			continue
		}
		if c.Kind != convergence.Write {
			r.stopped[target.Name] = at
		}
		if slices.ContainsFunc(r.cluster.ControlPlane(), func(m *host.Machine) bool { return m.Name() == target.Name }) {
			r.log.Touches = append(r.log.Touches, convergence.Touch{Moment: at, Change: c})
		}
	}
}

// writerOf records a commit of a step or a client, and returns its change. It returns nil for the commits of the cluster's own programs.
func (r *Recorder) writerOf(c *cluster.Commit) *convergence.Change {
	var s *Step
	switch {
	case c.Author != nil && c.Author.User != nil && c.Author.User.Step != "":
		s = r.Step(c.Author.User.Step)
	case len(r.sharing) > 0 && (c.IsByAdministrator() || c.Author == nil && !r.sharing[len(r.sharing)-1].arrives && len(c.Changes) > 1):
		s = r.sharing[len(r.sharing)-1] // A restore has no author.
	case c.IsByAdministrator():
		s = r.Step("")
	}
	if s == nil || len(c.Changes) == 0 || c.Changes[0].Old != nil && r.expiring[c.Changes[0].Old.GetUID()] && s.arrives {
		return nil
	}
	var at convergence.Moment
	if s.arrives || s.current == nil {
		at = s.next(convergence.Write).Start
	} else {
		at = r.Now()
		s.current.Acts = append(s.current.Acts, at)
	}
	if change := &c.Changes[0]; change.Resource == api.Nodes || change.Resource.Custom {
		if r.touch(at, s.current, refs.To(change.Resource, change.Key)); s.current.Kind == convergence.Write {
			s.current.Delay = convergence.NodeReaction
		}
	}
	return s.current
}
