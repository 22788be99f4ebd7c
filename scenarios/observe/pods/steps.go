package pods

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// steps decides which step has led to a pod. That is the step that created the pod, or else the step that last wrote its workload,
// as long as the workload has not been ready since. Any other pod, such as the replacement for a lost one, belongs to the step that
// began last.
type steps struct {
	latest string
	// running are the steps that have begun and not ended, in the order of their beginnings.
	running []string
	// writers has the step that last wrote each workload that has not been ready since.
	writers map[reports.Ref]string
}

// StepBegan must be called when a step begins that changes the cluster.
func (t *Table) StepBegan(id string) {
	t.steps.latest, t.steps.running = id, append(t.steps.running, id)
}

// StepEnded must be called when a step has ended.
func (t *Table) StepEnded(id string) {
	t.steps.running = slices.DeleteFunc(t.steps.running, func(other string) bool { return other == id })
}

// writer returns the step that has made a commit, or false if the cluster's own programs have.
func (s *steps) writer(c *cluster.Commit) (string, bool) {
	switch {
	case c.Author != nil && c.Author.User != nil && c.Author.User.Step != "":
		return c.Author.User.Step, true
	case len(s.running) > 0:
		return s.running[len(s.running)-1], c.IsByAdministrator()
	}
	return s.latest, c.IsByAdministrator()
}

func (s *steps) workloadChanged(change *cluster.Change, c *cluster.Commit, ownerOf func(api.Object) reports.Ref) {
	step, isOfStep := s.writer(c)
	switch o := change.New; {
	case o != nil && isOfStep:
		s.writers[ownerOf(o)] = step
	case len(s.writers) == 0:
	case o == nil && api.ControllerOf(api.Meta(change.Old)) == nil:
		delete(s.writers, ownerOf(change.Old))
	case o != nil && api.ControllerOf(api.Meta(o)) == nil && change.Resource.HasReplicas() && change.Resource.IsReady(o):
		delete(s.writers, ownerOf(o))
	}
}

func (s *steps) causeOf(workload reports.Ref, c *cluster.Commit) string {
	if step, isOfStep := s.writer(c); isOfStep {
		return step
	}
	if step, found := s.writers[workload]; found {
		return step
	}
	return s.latest
}
