package surveys

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
)

// Controllers is what the run without faults shows of the real controllers. Their faults are aimed with it.
type Controllers struct {
	Images  []string
	Writes  []ControllerWrite
	Watched []*Watched
	// ListsAnyVersion says that a controller lists with resourceVersion=0, which a stale cache may answer.
	ListsAnyVersion bool
	// LacksServer says that it does, but that there is no second API server to be stale.
	LacksServer bool
	// Plain says that all are built programs that do not work on the API.
	Plain bool
	EndStates
}

// ControllerResource is a resource, such as widgets.example.com, of one controller.
type ControllerResource struct{ Image, Resource string }

// ControllerWrite is a successful write, other than of a lock or an Event.
type ControllerWrite struct {
	ControllerResource
	// At is when it was answered.
	Sent, At time.Duration
	// Number counts the controller's writes of the resource from 1.
	Number int
	Sort   SortOfWrite
}

func (w ControllerWrite) Deletes() bool {
	return w.Sort.Verb == api.VerbDelete || w.Sort.Verb == api.VerbDeleteCollection
}

// SortOfWrite is what writes have in common that probably come from one line of code.
type SortOfWrite struct {
	ControllerResource
	Verb                   api.Verb
	subresource, namespace string
}

// Watched is a resource that a controller watches, with the times at which its objects change.
type Watched struct {
	ControllerResource
	Bursts  []Burst
	Changes []Change
	Custom  bool
}

// Burst is a time in which objects of a resource change. Deletes says that one of them is deleted.
type Burst struct {
	timeline.Span
	Deletes bool
}

const (
	// BurstGap is the longest pause within a burst of changes, and longestBurst the time after which another one begins all the same.
	BurstGap, longestBurst = 3 * time.Second, 30 * time.Second
)

// followControllers returns where the run's controllers will be described.
func followControllers(run *scenarios.Execution) *Controllers {
	c := &Controllers{}
	numbers, sent := map[ControllerResource]int{}, map[*api.Request]time.Duration{}
	run.Cluster().Containers().OnControllerEvent(func(e *proxy.Event) {
		r := e.Request
		if len(c.Images) == 0 {
			run.Cluster().Store().OnCommit(func(commit cluster.Commit) { c.addChanges(&commit, run.Now()) })
		}
		if !slices.Contains(c.Images, e.Image) {
			c.Images = append(c.Images, e.Image)
		}
		if r == nil || e.IsRoutine() {
			return
		}
		of := ControllerResource{e.Image, r.Resource.GroupResource().String()}
		switch {
		case e.What == proxy.Answered && e.Status < 300:
			numbers[of]++
			c.Writes = append(c.Writes, ControllerWrite{
				of, sent[r], run.Now(), numbers[of], SortOfWrite{of, r.Verb, r.Subresource, r.Namespace},
			})
			delete(sent, r)
		case e.What != proxy.Sent:
		case r.Verb.Writes():
			sent[r] = run.Now()
		case proxy.AcceptsAnyVersion(r):
			c.ListsAnyVersion = true
		case r.Verb == api.VerbWatch && !slices.ContainsFunc(c.Watched, func(w *Watched) bool { return w.ControllerResource == of }):
			c.Watched = append(c.Watched, &Watched{ControllerResource: of, Custom: r.Resource.Custom})
		}
	})
	return c
}

func (c *Controllers) addChanges(commit *cluster.Commit, at time.Duration) {
	for i := range commit.Changes {
		x := &commit.Changes[i]
		if x.IsRoutine() {
			continue
		}
		deletes := x.New == nil || x.New.GetDeletionTimestamp() != nil
		edits := !deletes && x.Old != nil && x.Old.GetGeneration() != x.New.GetGeneration()
		resource := x.Resource.GroupResource().String()
		for _, w := range c.Watched {
			switch last := len(w.Bursts) - 1; {
			case w.Resource != resource:
				continue
			case last >= 0 && at-w.Bursts[last].To <= BurstGap && at-w.Bursts[last].From <= longestBurst:
				w.Bursts[last].To = at
			default:
				w.Bursts = append(w.Bursts, Burst{Span: timeline.Span{From: at, To: at}})
			}
			w.Changes = append(w.Changes, Change{at, x.Key, edits, deletes})
			if x.New == nil {
				w.Bursts[len(w.Bursts)-1].Deletes = true
			}
		}
	}
}

// findControllers keeps what a run has shown of its real controllers, if it had any.
func (g *Facts) findControllers(c *Controllers, run *scenarios.Execution, report *reports.Report) {
	if len(run.Cluster().Containers().ControllerStarts()) == 0 {
		return
	}
	c.Watched = slices.DeleteFunc(c.Watched, func(w *Watched) bool { return len(w.Bursts) == 0 })
	c.LacksServer = c.ListsAnyVersion && g.ApiServers <= 1
	c.ListsAnyVersion = c.ListsAnyVersion && g.ApiServers > 1
	c.Plain = !slices.ContainsFunc(run.Cluster().Containers().ControllerActivities(), (*containers.ControllerActivity).IsController)
	g.Controllers = c
	for i := range g.Workloads {
		w := &g.Workloads[i]
		o, _ := run.Cluster().Store().Get(w.Resource, api.Key(w.Namespace, w.Name))
		for _, container := range api.PodSpecOf(o).Containers {
			w.IsController = w.IsController || run.Cluster().Containers().ControllerOf(container.Image) != ""
		}
		for _, container := range slices.Concat(api.PodSpecOf(o).InitContainers, api.PodSpecOf(o).Containers) {
			w.HasRealData = w.HasRealData || run.Cluster().Containers().HasProgram(container.Image)
		}
	}
	g.findBuiltServices(run, report)
	g.ExcuseKills()
	if len(c.Writes) > 0 { // Faults are to cover the controller's work, which can go on long after the last step.
		g.Steps = max(g.Steps, c.Writes[len(c.Writes)-1].At)
	}
	g.Commands = CommandsOf(g.Scenario, report, nil)
}

// RestartTime is how long a killed controller may take to be ready again. A kubelet's back-off takes up to five minutes.
const RestartTime = 6 * time.Minute

// ExcuseKills gives outsideFaults to the expectations that a controller's own workload stays available, since the hunt kills all its
// replicas.
func (g *Facts) ExcuseKills() {
	s := *g.Scenario
	s.Source, s.Spec.Expect = nil, slices.Clone(s.Spec.Expect)
	for i := range s.Spec.Expect {
		e := &s.Spec.Expect[i]
		counted, ok := syntax.Parse(e.Always + e.Never).ComparedReplicas()
		if ok && e.OutsideFaults == nil && slices.ContainsFunc(g.Workloads, func(w Workload) bool {
			return w.IsController && counted.Is(w.Resource, api.Key(w.Namespace, w.Name))
		}) {
			e.OutsideFaults, g.Scenario = &format.OutsideFaults{Recovery: new(format.Duration(RestartTime))}, &s
		}
	}
}

// EndStates is what the runs without faults have shown.
type EndStates struct {
	// Reference is nil if end states cannot be compared. NoReference then says why.
	Reference   *controllercheck.Reference
	NoReference string
	Deletions   controllercheck.History
}

// This file aims faults at single states of the objects that a controller watches. Such a state may last for milliseconds.

// Change is one of a watched object.
type Change struct {
	At  time.Duration
	Key string
	// Edits says that the object has got another spec, and Deletes that it is terminating or gone.
	Edits, Deletes bool
}

// WritesIn reports whether the controller writes a resource in a burst. The answer comes a little after the change.
func (c *Controllers) WritesIn(of ControllerResource, b Burst) bool {
	return slices.ContainsFunc(c.Writes, func(w ControllerWrite) bool {
		return w.ControllerResource == of && w.At >= b.From && w.At <= b.To+time.Second
	})
}

// ExpectedEnd returns the end states of the real controllers, or else those of the real programs. It may be nil.
func (g *Facts) ExpectedEnd() *EndStates {
	if g.Controllers != nil {
		return &g.Controllers.EndStates
	}
	return g.OfPrograms
}

// IsPeriodic reports whether controllers keep replacing objects without faults. Their work then cannot be told from a recovery.
func (c *Controllers) IsPeriodic() bool {
	return c != nil && c.Reference != nil && len(c.Reference.VaryingKinds()) > 0
}
