package kubectl

import (
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// target is an object that the arguments name.
type target struct {
	resource        *api.Resource
	namespace, name string
	// listed is the object if a selector has found it. It is then not read again.
	listed api.Object
}

func (t target) title() string { return title(t.resource, t.name) }

// splitArguments separates types and names from the edits that follow them, such as labels to set.
func (c *Command) splitArguments() (names, edits []string) {
	for i, arg := range c.args {
		if c.verb.isEdit != nil && c.verb.isEdit(arg) {
			return c.args[:i], c.args[i:]
		}
	}
	return c.args, nil
}

// checkEdits refuses a command that lacks its edits, or has a name after them.
func (c *Command) checkEdits() error {
	_, edits := c.splitArguments()
	if c.verb.isEdit != nil && len(edits) == 0 {
		return fmt.Errorf("at least one change is required: want kubectl %s %s", c.verb.name, c.verb.usage)
	}
	for _, arg := range edits {
		if !c.verb.isEdit(arg) {
			return fmt.Errorf("all resources must be specified before the changes: %s", arg)
		}
	}
	return nil
}

// targets reads TYPE/NAME..., or TYPE NAME..., or TYPE with a selector or --all. If the API server refuses to list some types, it returns
// the objects of the others beside the errors.
func (e *execution) targets(args []string) (found []target, problems []error) {
	if len(args) == 0 {
		return nil, []error{fmt.Errorf("names no object: want kubectl %s %s", e.verb.name, e.verb.usage)}
	}
	if e.verb.name == "taint" && (e.options.all || e.options.hasSelector()) {
		args = args[:1] // kubectl ignores the names.
	}
	wants, err := e.wanted(args)
	if err != nil {
		return nil, []error{err}
	}
	for _, w := range wants {
		for _, name := range w.names {
			found = append(found, e.target(w.resource, name))
		}
		if len(w.names) > 0 {
			continue
		}
		switch selected, err := e.selected(w.resource); {
		case err == nil:
			found = append(found, selected...)
		case apierrors.IsBadRequest(err), apierrors.IsForbidden(err):
			problems = append(problems, e.options.listError(w.resource, err))
		default:
			return nil, []error{err}
		}
	}
	return found, problems
}

// errNoSuchType is the error for a type that is not served. A type that was known when the command was parsed may not be served when
// it runs: its definition may have been deleted, or not be established yet.
func errNoSuchType(name string) error {
	return fmt.Errorf("the server doesn't have a resource type %q", name)
}

func (e *execution) target(r *api.Resource, name string) target {
	return target{resource: r, namespace: e.options.namespaceOf(r), name: name}
}

// selected lists what a selector or --all names.
func (e *execution) selected(r *api.Resource) ([]target, error) {
	if !e.options.hasSelector() && !e.options.all {
		want := "a name"
		if e.options.takesAll {
			want += ", -l SELECTOR or --all"
		}
		return nil, errors.New("resource(s) were provided, but no name was specified: want " + want)
	}
	objects, err := e.list(r)
	if err != nil {
		return nil, err
	}
	var found []target
	for _, o := range objects {
		found = append(found, target{resource: r, namespace: o.GetNamespace(), name: o.GetName(), listed: o})
	}
	return found, nil
}

// list returns the objects that match the selectors.
func (e *execution) list(r *api.Resource) ([]api.Object, error) {
	selector, field, err := e.options.selectors()
	if err != nil {
		return nil, err
	}
	request := &api.Request{Verb: api.VerbList, Resource: r, Namespace: e.options.namespaceOf(r), LabelSelector: selector}
	if !field.Empty() {
		request.FieldSelector = field
	}
	response, err := e.client.Do(e.task, request)
	if err != nil {
		return nil, err
	}
	return response.List.Items, nil
}

// get reads a target.
func (e *execution) get(t target) (api.Object, error) {
	if t.listed != nil {
		return t.listed, nil
	}
	return client.Get[api.Object](e.task, e.client, t.resource, t.namespace, t.name)
}

// getSubresource reads a subresource of a target, or the target itself if it is "".
func (e *execution) getSubresource(t target, subresource string) (api.Object, error) {
	response, err := e.client.Do(e.task, &api.Request{Verb: api.VerbGet, Resource: t.resource, Subresource: subresource, Namespace: t.namespace, Name: t.name})
	if err != nil {
		return nil, err
	}
	return response.Object, nil
}

// change reads a target, lets fn change a copy, and sends the difference as a strategic patch; again where somebody
// else was faster.
func (e *execution) change(t target, fn func(api.Object) error) error {
	for {
		before, err := e.get(t)
		if err != nil {
			return err
		}
		after := before.DeepCopyObject().(api.Object)
		if err := fn(after); err != nil {
			return err
		}
		if err = e.twoWay(t.resource, before, after); !apierrors.IsConflict(err) {
			return err
		}
		t.listed = nil
	}
}

// each runs fn over the targets of the arguments and joins the errors.
func (e *execution) each(fn func(t target, rest []string) error) error {
	names, rest := e.splitArguments()
	found, problems := e.targets(names)
	switch {
	case len(found) > 0:
	case len(problems) == 0:
		return e.nothingFound()
	case len(problems) == 1:
		return problems[0]
	}
	for _, t := range found {
		e.touch(t.resource, t.namespace, t.name)
		if err := fn(t, rest); err != nil {
			problems, e.failed = append(problems, err), append(e.failed, t.ref())
		}
	}
	return errors.Join(problems...)
}

// NothingFound is the output of a command whose selector matches nothing, if that is not an error.
const NothingFound = "No resources found"

// nothingFound is a mistake, but not for those who want objects to be gone.
func (e *execution) nothingFound() error {
	if e.verb.name == "delete" || slices.Contains(e.options.conditions, "delete") {
		e.printUnmatched("")
		return nil
	}
	return errNoMatch
}

// errTimedOut is what kubectl says when a wait takes too long.
var errTimedOut = errors.New("timed out waiting for the condition")

// await watches an object until done says so, for at most timeout (0 is for ever). done sees nil while it is absent. state
// describes an object that is there and not yet as it should be, for the error of a wait that takes too long.
func (e *execution) await(t target, timeout time.Duration, state func(api.Object) string, done func(api.Object) (bool, error)) error {
	informers := client.NewInformers(e.client)
	defer informers.Stop()
	informer := informers.For(t.resource, client.Options{Namespace: t.namespace, FieldSelector: api.ByField("metadata.name", t.name)})
	var changed sim.Signal
	note := func(api.Object) { changed.Set() }
	informer.OnEvent(client.Handler{Add: note, Update: func(_, o api.Object) { note(o) }, Delete: note})
	informers.Start()
	late := func() *waitError {
		text := fmt.Sprintf("%v on %s/%s: %s", errTimedOut, t.resource.Name, t.name, lastSeen(informer, t, state))
		return &waitError{reports.ReasonTimedOut, []reports.Ref{t.ref()}, text}
	}
	e.pending = late
	e.unmet = append(e.unmet, Awaited{Resource: t.resource.Stored(), Key: api.Key(t.namespace, t.name), done: done})
	if timeout == 0 {
		timeout = sim.Forever
	}
	process := e.task.Process()
	deadline := process.Monotonic().Add(timeout)
	left := func() time.Duration {
		if timeout < 0 {
			return timeout
		}
		return max(deadline.Sub(process.Monotonic()), 0)
	}
	if e.task.Wait(left(), informer.HasSynced()) < 0 {
		return late()
	}
	for {
		changed.Clear()
		o, ok := informer.Get(t.namespace, t.name)
		if !ok {
			o = nil
		}
		if finished, err := done(o); finished || err != nil {
			if e.pending = nil; !errors.Is(err, ErrProgressDeadline) {
				e.unmet = e.unmet[:len(e.unmet)-1]
			}
			return err
		}
		if e.task.Wait(left(), &changed) < 0 {
			return late()
		}
	}
}

// lastSeen describes what a wait saw last.
func lastSeen(informer *client.Informer, t target, state func(api.Object) string) string {
	if !informer.Synced() {
		return "the API server has not answered"
	}
	o, ok := informer.Get(t.namespace, t.name)
	if !ok {
		return "there is no such object"
	}
	return state(o)
}
