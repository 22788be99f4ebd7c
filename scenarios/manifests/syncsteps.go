package manifests

import (
	"cmp"
	"errors"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// syncer turns a plan into steps. Each unit gets a lane of tasks, and syncorder.go connects the lanes.
type syncer struct {
	// Installer adds the steps that come before and after all lanes.
	*Installer
	plan   *syncPlan
	within time.Duration
	// current has the objects as they are applied, which on a twin differs from how they were read.
	current map[reports.Ref]kubectl.Manifest
	claims  map[string]bool
	// early are the objects that exist before the lanes begin.
	early  map[reports.Ref]bool
	lanes  []*lane
	laneOf map[*gitops.Unit]*lane
}

// installSynced adds the steps of the plan. The one after which all objects exist has the role Apply.
func (in *Version) installSynced(s *format.Scenario, o Options, run Runner) error {
	if o.Inline {
		s.FromCluster, s.Read = false, nil
	}
	run.mayHaveDefinitions = true
	y := in.newSyncer(s, o, run)
	y.addGiven(in, o)
	for _, u := range y.plan.Units {
		y.addUnit(u)
	}
	y.link()
	breakCycles(y.lanes, in.Flaws)
	tasks, err := inOrder(y.lanes)
	if err != nil {
		return errors.Join(y.err, err)
	}
	y.addWaits(tasks)
	y.orderByNeeds(tasks)
	tasks, _ = inOrder(y.lanes) // orderByNeeds closes no cycle.
	last := lastWriting(tasks)
	if last == nil && o.MayBeEmpty() {
		return in.installNothing(s, o, run)
	}
	if last == nil {
		return errors.New("the manifests have no object to apply")
	}
	y.addSkipped(&last.Step, in.Skipped, o)
	s.Spec.Timeout += y.longestWait(tasks)
	if len(y.plan.Units) == 0 {
		y.addInSequence(tasks, last)
	} else {
		in.writers = y.addSideBySide(tasks)
	}
	y.removeLast(in, y.plan.unassigned(in.removed))
	return in.Flaws.Remaining(y.err)
}

func (in *Version) newSyncer(s *format.Scenario, o Options, run Runner) *syncer {
	y := &syncer{
		Installer: &Installer{Scenario: s, Run: run, created: map[string]bool{}}, plan: in.Sync, within: cmp.Or(o.Within, 10*time.Minute),
		current: map[reports.Ref]kubectl.Manifest{}, claims: usedClaims(in.All()), laneOf: map[*gitops.Unit]*lane{},
		early: RefSet(slices.Concat(in.platformNamespaces(), in.platformDefinitions(), in.Platform.Objects)),
	}
	for _, m := range slices.Concat(in.Sync.namespaces, in.Plain) {
		y.current[RefOf(m.Object())] = m
	}
	for _, name := range in.CreatedFirst {
		y.early[Refs(api.Namespaces, "", name)[0]] = true
	}
	definitions, _ := splitDefinitions(in.Plain)
	known := run.Cluster.definitions()
	// A twin does not serve the definitions of its dump. A dump without any does not show which ones exist.
	definitions = slices.DeleteFunc(definitions, func(m kubectl.Manifest) bool {
		isSame := func(d *apiextensionsv1.CustomResourceDefinition) bool { return d.Name == m.Object().GetName() }
		return run.Cluster == nil || len(known) > 0 && !slices.ContainsFunc(known, isSame)
	})
	y.define(definitions)
	for _, m := range definitions {
		y.early[RefOf(m.Object())] = true
	}
	return y
}

func (y *syncer) existsAtFirst(ref reports.Ref) bool {
	return y.early[ref] || y.Run.exists(ref)
}

// resolve returns the objects as they are applied. Jobs lose ttlSecondsAfterFinished: their result must be there when a step looks.
func (y *syncer) resolve(objects []kubectl.Manifest) (all []kubectl.Manifest) {
	for _, m := range objects {
		if now, ok := y.current[RefOf(m.Object())]; ok {
			all = append(all, now)
		}
	}
	return y.withoutTTL(all)
}

func (y *syncer) withoutTTL(objects []kubectl.Manifest) (all []kubectl.Manifest) {
	for _, m := range objects {
		if job, ok := m.Object().(*batchv1.Job); ok && job.Spec.TTLSecondsAfterFinished != nil {
			kept, err := m.Edited(func(document map[string]any) {
				unstructured.RemoveNestedField(document, "spec", "ttlSecondsAfterFinished")
			})
			y.err = errors.Join(y.err, err)
			if err == nil {
				m = kept
			}
		}
		all = append(all, m)
	}
	return all
}

// inLane calls add with an installer for a new lane.
func (y *syncer) inLane(u *gitops.Unit, name string, add func(*Installer)) {
	i := &Installer{Scenario: y.Scenario, Run: y.Run, created: map[string]bool{}, lane: newLane(u, name)}
	y.lanes, y.laneOf[u] = append(y.lanes, i.lane), i.lane
	add(i)
	y.err = errors.Join(y.err, i.err)
}

// addGiven adds the lane of the user's files and chart.
func (y *syncer) addGiven(in *Version, o Options) {
	if o.Chart == "" {
		y.inLane(nil, "the manifests", func(i *Installer) { y.sync(i, nil) })
		return
	}
	y.inLane(nil, "the chart", func(i *Installer) {
		plain := y.resolve(y.plan.given)
		definitions, _ := splitDefinitions(slices.Concat(plain, in.Chart.Objects))
		i.lane.requireKinds(in.Chart.Objects, definitions)
		i.writeGiven(plain, &in.Chart, o)
		i.Remove(y.plan.prunedBy(nil))
		i.runHooks(in.Chart.postEvent(), in.Chart.after)
	})
}

func (y *syncer) addUnit(u *gitops.Unit) {
	y.inLane(u, u.String(), func(i *Installer) {
		if parent := u.Parent; parent != nil && parent.GetKind() != gitops.Kustomization {
			isOther := func(name string) bool { return name != u.GetNamespace() }
			y.requireNamespaces(i, "finds its namespace", slices.DeleteFunc(y.plan.toolNamespaces(parent), isOther))
		}
		switch u.GetKind() {
		case gitops.HelmRelease:
			y.deployRelease(i, u)
		case gitops.Kustomization:
			y.reconcile(i, u)
		default:
			y.sync(i, u)
		}
	})
}

// lastWriting returns the last task that writes objects other than hooks, or else hooks, or nil.
func lastWriting(tasks []*Task) (last *Task) {
	isHook := func(m kubectl.Manifest) bool { return hasAnnotation(m, ArgoHook) || hasAnnotation(m, HelmHook) }
	for _, t := range tasks {
		if len(t.writes) > 0 && (last == nil || slices.ContainsFunc(t.writes, func(m kubectl.Manifest) bool { return !isHook(m) })) {
			last = t
		}
	}
	return last
}

// stepOf returns the step of a task that has an action. The tools retry what they write.
func (y *syncer) stepOf(t *Task) format.Step {
	step := t.Step
	if step.Manifest != "" {
		step.Retry, step.Within = true, format.Duration(y.within)
	}
	if step.Role != format.RoleRemove {
		step.Role = format.RoleNone
	}
	return step
}

// longestWait returns the time that the tasks take if each uses up its limit. They are in order.
func (y *syncer) longestWait(tasks []*Task) (longest format.Duration) {
	ends := map[*Task]format.Duration{}
	for _, t := range tasks {
		for _, before := range t.after {
			ends[t] = max(ends[t], ends[before])
		}
		if t.Step.Do != nil {
			ends[t] += y.stepOf(t).Within
		}
		longest = max(longest, ends[t])
	}
	return longest
}

// addInSequence adds the steps of the only lane.
func (y *syncer) addInSequence(tasks []*Task, last *Task) {
	for _, t := range tasks {
		if t.Step.Do == nil {
			continue
		}
		step := y.stepOf(t)
		if t == last {
			step.Name, step.Role = format.RoleApply.Name(), format.RoleApply
		}
		y.Scenario.Spec.Steps = append(y.Scenario.Spec.Steps, step)
	}
}

// addSideBySide adds the steps of all lanes, and one that waits for them.
func (y *syncer) addSideBySide(tasks []*Task) writers {
	spec := &y.Scenario.Spec
	start := ""
	if n := len(spec.Steps); n > 0 {
		start = spec.Steps[n-1].Name
	}
	// ends has the names of the steps that have ended when a task has.
	ends, written := map[*Task][]string{}, writers{}
	for _, t := range tasks {
		ends[t] = endsOf(ends, t.after...)
		if t.Step.Do == nil {
			continue
		}
		step := y.stepOf(t)
		step.Name, step.Unit = t.Lane.name+": "+step.Name, t.Lane.name
		follow(&step, ends[t], start)
		ends[t] = []string{step.Name}
		spec.Steps = append(spec.Steps, step)
	}
	var lasts []*Task
	for _, l := range y.lanes {
		lasts = append(lasts, l.last())
	}
	for index, t := range tasks {
		for _, m := range t.writes {
			if _, known := written[RefOf(m.Object())]; !known {
				written[RefOf(m.Object())] = writer{step: ends[t][0], last: ends[t.Lane.last()][0], unit: t.Lane.name, index: index}
			}
		}
	}
	join := stepFor(format.RoleApply, y.Run.Wait("true"))
	follow(&join, endsOf(ends, lasts...), start)
	spec.Steps = append(spec.Steps, join)
	return written
}

func endsOf(ends map[*Task][]string, tasks ...*Task) (names []string) {
	for _, t := range tasks {
		for _, name := range ends[t] {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// follow makes a step wait for others. Without any, it follows start, or begins at once if that is empty.
func follow(step *format.Step, others []string, start string) {
	if len(others) == 0 {
		step.After.Step, step.HasAt = start, start == ""
		return
	}
	step.After.Step = others[0]
	if len(others) > 1 {
		step.Needs = others[1:]
	}
}
