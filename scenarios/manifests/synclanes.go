package manifests

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// lane is the sequence of tasks that deploys one unit. Different lanes run concurrently.
type lane struct {
	// Unit is nil for the user's files and chart.
	Unit *gitops.Unit
	// name is format.Step.Unit. It is empty if this is the only lane.
	name  string
	tasks []*Task
	// begun has the task after which the units of each wave exist.
	begun map[wave]*Task
	// healthy waits for the objects of a unit of Flux.
	healthy *Task
	// triesOnce says that the tool gives up after one failure.
	triesOnce bool
	// ownsOnly says that a release does not take over the objects of others.
	ownsOnly bool
}

// Task is one step of a lane. A task whose step has no action only marks a point that other tasks can wait for.
type Task struct {
	Lane *lane
	Step format.Step
	// writes are the objects in the step's manifest. awaits and hooks are those whose health it waits for.
	writes, awaits, hooks []kubectl.Manifest
	// limited says that the wait fails the unit even if nothing follows it.
	limited bool
	// kinds are objects whose definitions must exist now, and namespaces must exist too.
	kinds      []kubectl.Manifest
	namespaces []string
	after      []*Task
}

// newLane returns a lane with a first task that does nothing.
func newLane(u *gitops.Unit, name string) *lane {
	l := &lane{Unit: u, name: name, begun: map[wave]*Task{}}
	l.tasks = []*Task{{Lane: l}}
	l.begun[wave{}] = l.first()
	return l
}

func (l *lane) first() *Task { return l.tasks[0] }
func (l *lane) last() *Task  { return l.tasks[len(l.tasks)-1] }

// add appends a task.
func (l *lane) add(t *Task) *Task {
	if t.Step.Role == format.RoleApply { // Helm goes on after an object that it cannot create.
		l.begun[wave{}] = l.last()
	}
	t.Lane, t.after = l, []*Task{l.last()}
	l.tasks = append(l.tasks, t)
	return t
}

// requireKinds adds the point at which a tool looks up the kinds of objects, except those of its own definitions.
func (l *lane) requireKinds(objects, definitions []kubectl.Manifest) {
	l.add(&Task{Step: format.Step{Name: "looks up kinds"}, kinds: slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool {
		isOwn := func(d kubectl.Manifest) bool { return d.Object().GetName() == definitionName(m) }
		return !m.Resource().Custom || slices.ContainsFunc(definitions, isOwn)
	})})
}

// earlier returns the task and all that it waits for.
func (t *Task) earlier() map[*Task]bool {
	seen := map[*Task]bool{t: true}
	for todo := []*Task{t}; len(todo) > 0; todo = todo[1:] {
		for _, before := range todo[0].after {
			if !seen[before] {
				seen[before] = true
				todo = append(todo, before)
			}
		}
	}
	return seen
}

// inOrder returns the tasks so that each comes after those that it waits for. It refuses a cycle.
func inOrder(lanes []*lane) (all []*Task, err error) {
	done := map[*Task]bool{}
	var visit func(t *Task, path []*Task) error
	visit = func(t *Task, path []*Task) error {
		if i := slices.Index(path, t); i >= 0 {
			return NewCycle(path[i:])
		}
		for _, before := range t.after {
			if done[before] {
				continue
			}
			if err := visit(before, append(path, t)); err != nil {
				return err
			}
		}
		done[t] = true
		all = append(all, t)
		return nil
	}
	for _, l := range lanes {
		for _, t := range l.tasks {
			if err == nil && !done[t] {
				err = visit(t, nil)
			}
		}
	}
	return all, err
}

func cycleError(cycle []*Task) error {
	var names []string
	for _, t := range cycle {
		names = append(names, t.Lane.name)
	}
	names = slices.Compact(append(names, names[0]))
	return cycle[0].Lane.Unit.Problem("spec.dependsOn", "a cycle: %s", strings.Join(names, " waits for "))
}

// writer names the steps that write an object, so that later steps and expectations about the object can wait for them.
type writer struct {
	// step writes the object, and last ends its unit. index is that of step among all.
	step, last, unit string
	index            int
}

// writers has no entries unless units run side by side.
type writers map[reports.Ref]writer

// after returns the end of the step that writes the last of some objects.
func (w writers) after(objects ...api.Object) format.After {
	last := writer{step: format.RoleApply.Name(), index: -1}
	for _, o := range objects {
		if known, ok := w[RefOf(o)]; ok && known.index > last.index {
			last = known
		}
	}
	return format.After{Step: last.step}
}

// CycleOfTasks is the error for tasks of which each waits for the next, and the last for the first.
type CycleOfTasks struct {
	error
	Tasks []*Task
}

// NewCycle returns the error for tasks that form a cycle.
func NewCycle(tasks []*Task) CycleOfTasks { return CycleOfTasks{cycleError(tasks), tasks} }

// Unwrap returns the error that names the units in the cycle.
func (c CycleOfTasks) Unwrap() error { return c.error }
