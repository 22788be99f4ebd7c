package manifests

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/needs"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/roles"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// syncer turns a plan into steps that follow each other. The real tools work on all units at once, and retry. To get the same result,
// it applies all that it can before it waits, and puts off a task that needs an object of another one.
type syncer struct {
	*installer
	plan   *syncPlan
	within time.Duration
	// current has the objects as they are applied, which on a twin differs from how they were read.
	current map[reports.Ref]kubectl.Manifest
	claims  map[string]bool
	// pending are the objects that a task has yet to create.
	pending map[reports.Ref]bool
	needs   map[*task][]reports.Ref
	holding map[*task]bool
	// lastApply is the index of the last step that applies more than hooks, or -1.
	lastApply int
}

// installSynced adds the steps of the plan. The one after which all objects exist has the role Apply.
func (in *inputs) installSynced(s *format.Scenario, o Options, run Runner) error {
	y := &syncer{
		installer: &installer{scenario: s, run: run, created: map[string]bool{}}, plan: in.sync, within: cmp.Or(o.Within, 10*time.Minute), lastApply: -1,
		current: map[reports.Ref]kubectl.Manifest{}, claims: usedClaims(in.all()), pending: map[reports.Ref]bool{}, needs: map[*task][]reports.Ref{},
		holding: map[*task]bool{},
	}
	for _, m := range in.plain {
		y.current[refOf(m.Object())] = m
	}
	if first := *in; o.Chart != "" {
		first.sync, first.plain, first.skipped, first.removed = nil, y.resolve(in.sync.given), nil, nil
		if len(first.all()) > 0 {
			y.err = first.install(s, o, run)
		}
		for _, m := range first.all() {
			y.created[identity(m)] = true
		}
		y.lastApply = indexOf(s.Spec.Steps, roles.Apply)
		if y.lastApply >= 0 {
			step := &s.Spec.Steps[y.lastApply]
			step.Name, step.Role = "chart", roles.None
		}
	}
	if o.Inline {
		s.FromCluster, s.Read = false, nil
	}
	definitions, _ := splitDefinitions(in.plain)
	y.add("definitions of sources", definitions, applyForced, "wait --for=condition=Established crd --all --timeout=60s")
	for _, t := range y.plan.tasks {
		_, t.objects = splitDefinitions(y.resolve(t.objects))
		y.needs[t] = t.needs()
		y.setPending(t, true)
	}
	for range y.plan.tasks {
		y.do(y.next())
	}
	if y.lastApply < 0 {
		y.lastApply = slices.IndexFunc(s.Spec.Steps, func(step format.Step) bool { return step.Manifest != "" })
	}
	if y.lastApply < 0 {
		return errors.New("the manifests have no object to apply")
	}
	steps := s.Spec.Steps
	steps[y.lastApply].Name, steps[y.lastApply].Role = roles.Apply.Name(), roles.Apply
	s.Spec.Steps = steps[:y.lastApply+1]
	y.addSkipped(in.skipped, o) // It adds to the last step.
	s.Spec.Steps = steps
	y.remove("", in.removed)
	return y.err
}

func (y *syncer) resolve(objects []kubectl.Manifest) (all []kubectl.Manifest) {
	for _, m := range objects {
		if now, ok := y.current[refOf(m.Object())]; ok {
			all = append(all, now)
		}
	}
	return all
}

// needs returns the objects without which the task cannot succeed.
func (t *task) needs() (all []reports.Ref) {
	objects := slices.Concat(t.objects, t.hooks)
	given := refSet(objects)
	list := needs.List{Has: func(ref reports.Ref) bool { return given[ref] }}
	for _, m := range objects {
		list.AddNamespace(m.Object(), m.Object().GetNamespace())
		if t.verb == awaitHealth || m.Resource() == api.Pods {
			list.Add(m.Object())
		}
	}
	for _, n := range list.All {
		all = append(all, refOf(n.Object))
	}
	return all
}

func (y *syncer) setPending(t *task, pending bool) {
	objects := slices.Concat(t.objects, t.hooks)
	for _, m := range objects {
		y.pending[refOf(m.Object())] = pending && y.run.Cluster.object(refOf(m.Object())) == nil
	}
	for _, secret := range NamedSecrets(objects) {
		y.pending[refs(api.Secrets, secret.Source.GetNamespace(), secret.Name)[0]] = pending
	}
}

// next returns the task to do now. There is one, because the plan has no cycle.
func (y *syncer) next() *task {
	possible := slices.DeleteFunc(slices.Clone(y.plan.tasks), func(t *task) bool {
		return t.done || slices.ContainsFunc(t.after, func(before *task) bool { return !before.done })
	})
	rank := func(t *task) int {
		switch {
		case slices.ContainsFunc(y.needs[t], func(ref reports.Ref) bool { return y.pending[ref] }) && (t.verb != awaitHealth || y.health(t) != ""):
			return 2
		case t.verb == awaitHealth && y.health(t) != "":
			return 1
		}
		return 0
	}
	best, least := possible[0], 2
	for _, t := range possible {
		if r := rank(t); r < least {
			if best, least = t, r; r == 0 {
				break
			}
		}
	}
	return best
}

func (y *syncer) do(t *task) {
	t.done = true
	y.setPending(t, false)
	switch t.verb {
	case ensureNamespace:
		y.applyNamespaces(t, slices.DeleteFunc(slices.Clone(t.hooks), y.exists))
	case applyObjects:
		y.apply(t)
		y.remove(t.name+": ", t.removed)
	case deleteHooks:
		y.command(t.name, t.hooks, "delete --ignore-not-found -f -")
	case awaitHealth:
		y.waitFor(t, t.name, y.health(t))
	}
}

func (y *syncer) exists(m kubectl.Manifest) bool {
	return y.created[identity(m)] || y.run.Cluster.object(refOf(m.Object())) != nil
}

func (y *syncer) apply(t *task) {
	y.command(t.name+" deletes old hooks", slices.DeleteFunc(slices.Clone(t.hooks), func(m kubectl.Manifest) bool { return !y.exists(m) }), "delete --ignore-not-found -f -")
	var namespaces, others []kubectl.Manifest
	for _, m := range inKindOrder(slices.Concat(t.objects, t.hooks)) {
		if job, ok := m.Object().(*batchv1.Job); ok && job.Spec.TTLSecondsAfterFinished != nil { // Its result must still be there when a step looks.
			kept, err := m.Edited(func(document map[string]any) {
				unstructured.RemoveNestedField(document, "spec", "ttlSecondsAfterFinished")
			})
			if y.err = errors.Join(y.err, err); err == nil {
				m = kept
			}
		}
		if m.Resource() == api.Namespaces {
			namespaces = append(namespaces, m)
		} else {
			others = append(others, m)
		}
	}
	y.applyNamespaces(t, namespaces)
	if policies := policiesAmong(others); len(policies) > 0 {
		y.command(t.name+" policies", policies, "apply -f -")
		y.after = format.After{Step: t.name + " policies", Pause: format.Duration(time.Second)} // As in addPolicies.
	}
	line, checked := "apply -f -", y.plan.serverSideAmong(t.unit, others)
	imported := slices.ContainsFunc(others, func(m kubectl.Manifest) bool { return y.run.Cluster.object(refOf(m.Object())) != nil })
	if !imported && len(checked) == len(others) {
		line, checked = applyForced, nil
	} else {
		var large []kubectl.Manifest
		large, others = splitLarge(others)
		y.command(t.name+" large objects", large, applyForced)
	}
	if y.command(t.name, others, line); len(t.objects) > len(namespaces) {
		y.lastApply = len(y.scenario.Spec.Steps) - 1
	}
	y.command(t.name+" server-side", checked, checkServerSide)
}

func (y *syncer) applyNamespaces(t *task, namespaces []kubectl.Manifest) {
	var names []string
	for _, m := range namespaces {
		names, y.lastApply = append(names, m.Object().GetName()), len(y.scenario.Spec.Steps)
	}
	y.command(t.name+" namespaces", namespaces, "apply -f -")
	y.waitFor(t, t.name+" accounts", accounts(names))
}

// command adds a step that is retried.
func (y *syncer) command(name string, objects []kubectl.Manifest, line string) {
	if y.add(name, objects, line); len(objects) > 0 {
		spec := &y.scenario.Spec
		step := &spec.Steps[len(spec.Steps)-1]
		step.Retry, step.Within = true, format.Duration(y.within)
		spec.Timeout += step.Within
	}
}

func (y *syncer) waitFor(t *task, name, condition string) {
	if condition == "" {
		return
	}
	within := y.within
	if u := t.unit; u != nil {
		within = max(within, u.Timeout, u.Install.Timeout.Duration, u.Upgrade.Timeout.Duration)
	}
	spec := &y.scenario.Spec
	spec.Steps = append(spec.Steps, format.Step{Name: name, Do: y.run.Wait(condition), Within: format.Duration(within)})
	spec.Timeout += format.Duration(within)
}

// holdsUp reports whether a task that changes something follows this one.
func (y *syncer) holdsUp(t *task) bool {
	if known, ok := y.holding[t]; ok {
		return known
	}
	y.holding[t] = slices.ContainsFunc(y.plan.tasks, func(later *task) bool {
		return slices.Contains(later.after, t) && (later.verb != awaitHealth && len(later.objects)+len(later.hooks) > 0 || y.holdsUp(later))
	})
	return y.holding[t]
}

// health returns the condition for which a task waits, or "". Objects that hold up nothing are left to the run's expectations.
func (y *syncer) health(t *task) string {
	objects := t.hooks
	if len(t.objects) > 0 && y.holdsUp(t) {
		objects = slices.Concat(t.hooks, t.objects)
	}
	var all []string
	for i, m := range objects {
		o, r, isHook := m.Object(), m.Resource(), i < len(t.hooks)
		object := fmt.Sprintf("get('%s', '%s')", r.Kind, api.KeyOf(o))
		switch {
		case !api.IsRollout(r) && (r.ReadyWhen == "" || r == api.CronJobs || !acted(o)):
		case tolerates(y.scenario.Spec.AcceptUnready, o) || !isHook && y.run.Cluster.wasBroken(o):
		case isHook && r == api.Pods:
			all = append(all, object+".status.phase == 'Succeeded'")
		case isHook && r != api.Jobs && t.unit != nil && t.unit.GetKind() == gitops.HelmRelease: // Helm waits only for Jobs and pods.
		case api.PodSpecOf(o) != nil, r == api.PersistentVolumeClaims && y.claims[api.KeyOf(o)]:
			all = append(all, "ready("+object+")")
		}
	}
	return strings.Join(all, " && ")
}
