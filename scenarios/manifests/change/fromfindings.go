package change

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// learner adds assumptions that explain the findings of a run, usually a run of the old version. Each add method handles one cause of
// failure, and reports whether it has added anything.
type learner struct {
	*assumptions
	findings     []reports.Finding
	old, present *manifests.Version
	steps        []format.Step
	// given has the objects of the old version.
	given map[reports.Ref]api.Object
}

// Assuming returns versions with further assumptions that explain why a run of the old version has failed. That version works in the
// user's cluster, so its findings show what the simulated cluster lacks. old is a result of Old. The result is nil if no further
// assumption helps.
func (v *Versions) Assuming(old *format.Scenario, findings []reports.Finding) (*Versions, error) {
	l := &learner{
		assumptions: v.assumed.clipped(), findings: findings, old: VersionsOf(old).present.in, present: v.present.in,
		steps: old.Spec.Steps, given: map[reports.Ref]api.Object{},
	}
	for _, o := range manifests.ObjectsIn(l.old.All()) {
		l.given[manifests.RefOf(o)] = o
	}
	if !l.learn() {
		return nil, nil
	}
	return v.withAssumptions(*l.assumptions)
}

// Excusing is like Assuming for the findings of a run of the change. It only adds assumptions for failures that are due to a flaw of
// the old version, to an object that is only assumed, or to an operator that is not simulated.
func (v *Versions) Excusing(old *format.Scenario, findings []reports.Finding) (*Versions, error) {
	a, before := v.assumed.clipped(), VersionsOf(old).present.in
	var refused []manifests.Refusal
	for _, f := range findings {
		refused = append(refused, refusalsOfStep(f)...)
	}
	addedObjects := anyOf(a.addParts(before, v.present.in, v.target), v.excuseMissing(a, before, findings))
	if !anyOf(addedObjects, a.confirmRefusals(refused), a.addMadeUp(refused), a.excuseImages(before, findings)) {
		return nil, nil
	}
	return v.withAssumptions(*a)
}

// Tolerating returns versions in which some objects need not become ready, and are not judged for the given reason. It returns nil if
// all of them are tolerated already.
func (v *Versions) Tolerating(objects []reports.Ref, reason string) *Versions {
	next := *v
	next.assumed = *v.assumed.clipped()
	for _, ref := range objects {
		if !slices.Contains(v.assumed.unready, ref) {
			next.assumed.unready = append(next.assumed.unready, ref)
			next.assumed.doubts = append(next.assumed.doubts, manifests.Doubt{Ref: ref, Reason: reason})
		}
	}
	if len(next.assumed.unready) == len(v.assumed.unready) {
		return nil
	}
	return &next
}

// MayBeOfUpgrade reports whether a finding might occur in any upgrade, with or without the change: it is about a missing object, or
// about a hook that an installation does not run.
func (v *Versions) MayBeOfUpgrade(f reports.Finding) bool {
	isOfStep := f.Code == reports.CodeStepFailed && len(f.Objects) == 1
	return len(f.Missing) > 0 || isOfStep && !manifests.RefSet(v.present.in.All())[f.Objects[0]]
}

// AssumingUpgrade is like Assuming for the findings of an upgrade of the old version to itself. Only those of MayBeOfUpgrade count.
func (v *Versions) AssumingUpgrade(findings []reports.Finding) (*Versions, error) {
	l := &learner{assumptions: v.assumed.clipped(), findings: findings, present: v.present.in}
	if l.addMissing() {
		return v.withAssumptions(*l.assumptions)
	}
	for _, f := range findings {
		if v.MayBeOfUpgrade(f) && f.Reason == reports.ReasonTimedOut {
			l.tolerate(f.Objects...)
		} else if v.MayBeOfUpgrade(f) {
			l.addRefusals(refusalsOfStep(f)...)
		}
	}
	if len(l.unready)+len(l.refused) == len(v.assumed.unready)+len(v.assumed.refused) {
		return nil, nil
	}
	return v.withAssumptions(*l.assumptions)
}

// withAssumptions returns a copy with other assumptions. It reads both versions again if the assumptions set more objects or units
// aside.
func (v *Versions) withAssumptions(a assumptions) (*Versions, error) {
	next := *v
	next.assumed = a
	if slices.Equal(a.refused, v.assumed.refused) && slices.Equal(a.Stuck, v.assumed.Stuck) {
		return &next, nil
	}
	a.Flaws = flaws.Any() // What is set aside may leave references to it, such as health checks.
	old, err := a.addTo(*v.old).buildAccepting()
	if err != nil {
		return nil, err
	}
	next.assumed.Flaws = flaws.SetOf(slices.Concat(v.earlier.in.Flaws.Found(), old.in.Flaws.Found()))
	present, err := next.assumed.addTo(v.source).buildAccepting()
	next.present, next.earlier = present, new(*v.earlier)
	next.earlier.deployment = old
	return &next, err
}

// anyOf is || for operands that must all be evaluated.
func anyOf(values ...bool) bool { return slices.Contains(values, true) }

// learn adds the first kind of assumption that applies, and prefers those that leave the most to be judged. Missing objects come
// first, because they may be the only cause of the other findings.
func (l *learner) learn() bool {
	isAboutState := func(f reports.Finding) bool { return f.Source == reports.SourceObject }
	isAboutWait := func(f reports.Finding) bool {
		return f.Source == reports.SourceExpectation || f.Reason == reports.ReasonTimedOut
	}
	addedKinds := l.addKinds()
	return anyOf(l.addMissing(), l.addNamespaces()) || l.addWebhooks() || l.addRefused() || l.addVolumes() || l.addNodes() ||
		l.addUnready(isAboutState) || addedKinds || l.addUnready(isAboutWait) || l.addCreated() || l.addStuckUnits()
}

// addKinds assumes that the user's cluster handles the kinds that no simulated component does.
func (l *learner) addKinds() (added bool) {
	for _, f := range l.findings {
		if f.Code == reports.CodeInactive && len(f.Objects) > 0 && !slices.Contains(l.inactive, manifests.KindOf(f.Objects[0])) {
			l.inactive, added = append(l.inactive, manifests.KindOf(f.Objects[0])), true
		}
	}
	return added
}

// addMissing assumes that the objects exist which the findings report as missing.
func (l *learner) addMissing() bool {
	var all []reports.Missing
	for _, f := range l.findings {
		all = append(all, f.Missing...)
	}
	return l.addExisting(l.withAdopted(all)...)
}

// addNamespaces assumes that the namespaces exist which a step has not found. One that the manifests create too late is created first
// instead.
func (l *learner) addNamespaces() bool {
	lacking := needs.List{Has: func(ref reports.Ref) bool {
		return slices.ContainsFunc(l.existing, func(m reports.Missing) bool { return m.Object == ref })
	}}
	early := len(l.EarlyNamespaces)
	for _, f := range l.findings {
		for _, name := range l.lackedNamespaces(f) {
			if l.given[manifests.Refs(api.Namespaces, "", name)[0]] != nil {
				l.EarlyNamespaces = manifests.AppendNew(slices.Clip(l.EarlyNamespaces), name)
			} else {
				lacking.AddNamespace(nil, name)
			}
		}
	}
	return l.addNeeds(lacking.All) || len(l.EarlyNamespaces) > early
}

// lackedNamespaces returns the namespaces whose absence has failed a step. It leaves out one that exists and whose policy refuses an
// object.
func (l *learner) lackedNamespaces(f reports.Finding) (names []string) {
	if f.Code != reports.CodeStepFailed {
		return nil
	}
	missing := manifests.MissingNamespaces(l.old.WithPlatform())
	c := f.Cause
	if c != nil && c.Object.Kind == api.Namespaces.Kind && (f.Reason == "NotFound" || slices.Contains(missing, c.Object.Name)) {
		names = []string{c.Object.Name}
	}
	for _, ref := range f.Objects {
		isGiven := l.given[manifests.Refs(api.Namespaces, "", ref.Namespace)[0]] != nil
		if isGiven && (f.Reason == "NotFound" || slices.Contains(missing, ref.Namespace)) {
			names = append(names, ref.Namespace)
		}
	}
	return names
}

func (l *learner) addNeeds(all []*needs.Need) bool { return l.addExisting(missingOf(all)...) }

func missingOf(all []*needs.Need) (missing []reports.Missing) {
	for _, n := range all {
		missing = append(missing, reports.Missing{Object: manifests.RefOf(n.Object), NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())})
	}
	return missing
}

// addWebhooks sets aside the configuration of a webhook that causes a finding, instead of all the objects that it checks.
func (l *learner) addWebhooks() bool {
	var all []manifests.Refusal
	for _, o := range manifests.ObjectsIn(l.old.All()) {
		if !strings.HasSuffix(manifests.RefOf(o).Kind, "WebhookConfiguration") {
			continue
		}
		var configuration struct{ Webhooks []struct{ Name string } }
		_ = json.Unmarshal(manifests.JsonOf(o), &configuration) // Both kinds have these fields.
		if slices.ContainsFunc(l.findings, func(f reports.Finding) bool {
			cause := api.Deref(f.Cause, reports.RootCause{})
			return cause.Kind == reports.CauseWebhook && slices.Contains(configuration.Webhooks, struct{ Name string }{cause.Subject})
		}) {
			all = append(all, manifests.Refusal{Ref: manifests.RefOf(o), Lasts: true})
		}
	}
	return l.addRefusals(all...)
}

// addRefused sets aside what steps could not write. The objects in a namespace that is refused get another try.
func (l *learner) addRefused() bool {
	var all []manifests.Refusal
	for _, f := range l.findings {
		all = append(all, slices.DeleteFunc(refusalsOfStep(f), func(r manifests.Refusal) bool {
			return l.given[r.Ref] == nil || slices.Contains(f.Objects, manifests.Refs(api.Namespaces, "", r.Ref.Namespace)[0])
		})...)
	}
	if len(all) == 0 {
		return false
	}
	before, after := textsOf(l.old), textsOf(l.present)
	for i, r := range all {
		all[i].Ref, all[i].Lasts = manifests.StableRef(l.given[r.Ref]), before[r.Ref] == after[r.Ref]
	}
	return l.addRefusals(all...)
}

// addVolumes adds a volume for each claim of the old version that a finding names, and for the new claims of the same sort.
func (l *learner) addVolumes() bool {
	var unbound []*corev1.PersistentVolumeClaim
	existing := manifests.RefSet(l.old.All())
	for _, group := range provisionedClaims(l.old) {
		if slices.ContainsFunc(group, l.isNamed) {
			unbound = append(unbound, group...)
		}
		for _, c := range group {
			existing[manifests.RefOf(c)] = true
		}
	}
	for _, c := range slices.Concat(provisionedClaims(l.present)...) {
		isAlike := func(other *corev1.PersistentVolumeClaim) bool {
			return claims.Class(other) == claims.Class(c) && slices.Equal(other.Spec.AccessModes, c.Spec.AccessModes)
		}
		if !existing[manifests.RefOf(c)] && slices.ContainsFunc(unbound, isAlike) {
			unbound = append(unbound, c)
		}
	}
	var volumes []*needs.Need
	for _, c := range unbound {
		volumes = append(volumes, needs.VolumeOf(c))
	}
	return l.addNeeds(volumes)
}

// isNamed reports whether a decided finding is about a claim, or has it as its cause.
func (l *learner) isNamed(c *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(l.findings, func(f reports.Finding) bool {
		return !f.Undecided && (slices.Contains(f.Objects, manifests.RefOf(c)) || f.Cause != nil && f.Cause.Object == manifests.RefOf(c))
	})
}

// provisionedClaims returns the claims that name no volume. The claims of one StatefulSet template form a group, and each other claim
// is a group of its own.
func provisionedClaims(in *manifests.Version) (groups [][]*corev1.PersistentVolumeClaim) {
	for _, o := range manifests.ObjectsIn(in.All()) {
		switch o := o.(type) {
		case *corev1.PersistentVolumeClaim:
			groups = append(groups, []*corev1.PersistentVolumeClaim{o})
		case *appsv1.StatefulSet:
			for i := range o.Spec.VolumeClaimTemplates {
				groups = append(groups, claimsOfTemplate(o, &o.Spec.VolumeClaimTemplates[i]))
			}
		}
	}
	return slices.DeleteFunc(groups, func(g []*corev1.PersistentVolumeClaim) bool { return len(g) == 0 || g[0].Spec.VolumeName != "" })
}

func claimsOfTemplate(set *appsv1.StatefulSet, template *corev1.PersistentVolumeClaim) (all []*corev1.PersistentVolumeClaim) {
	first := api.Deref(set.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start
	for i := range api.Deref(set.Spec.Replicas, 1) {
		c := *template
		c.Namespace, c.Name = set.Namespace, fmt.Sprintf("%s-%s-%d", template.Name, set.Name, first+i)
		all = append(all, &c)
	}
	return all
}

// addNodes adds nodes for the pods that fit on none, although an autoscaler seemed to be able to launch some.
func (l *learner) addNodes() bool {
	var all []reports.Missing
	for _, n := range (&targetVersion{deployment: deployment{in: l.old}}).specialNodes() {
		first := manifests.RefOf(n.Objects()[0])
		isKnown := slices.ContainsFunc(l.existing, func(m reports.Missing) bool { return m.Object == first })
		if !isKnown && slices.ContainsFunc(n.Users, l.fitsNowhere) {
			all = append(all, reports.Missing{Object: first, NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())})
		}
	}
	return l.addExisting(all...)
}

func (l *learner) fitsNowhere(workload reports.Ref) bool {
	return slices.ContainsFunc(l.findings, func(f reports.Finding) bool {
		isUnscheduled := f.Cause != nil && f.Cause.Kind == reports.CauseScheduling
		return (isUnscheduled || isBound(l.given[workload])) && slices.Contains(f.Objects, workload)
	})
}

// isBound reports whether the pods of an object have a node without the scheduler. o may be nil.
func isBound(o api.Object) bool {
	return o != nil && api.PodSpecOf(o) != nil && api.PodSpecOf(o).NodeName != ""
}

// addUnready tolerates the first object of the manifests in each finding that counts selects. If the finding is about the state of
// objects, it also tolerates its other objects of that kind.
func (l *learner) addUnready(counts func(reports.Finding) bool) bool {
	before := len(l.unready)
	for _, f := range l.findings {
		if !counts(f) || f.Undecided || f.Code == reports.CodeInactive || f.Missing != nil {
			continue
		}
		objects := l.givenAmong(f.Objects)
		for i, o := range objects {
			if i == 0 || f.Source == reports.SourceObject && manifests.RefOf(o).Kind == f.Objects[0].Kind {
				l.tolerate(manifests.RefOf(o), manifests.StableRef(o))
				l.causes = append(l.causes, manifests.Doubt{Ref: manifests.RefOf(o), Reason: withCause(reasonUnready, f)})
			}
		}
	}
	return len(l.unready) > before
}

// givenAmong returns those of some objects that the old manifests have. The Job that tries a CronJob stands for that CronJob.
func (l *learner) givenAmong(objects []reports.Ref) (all []api.Object) {
	for _, ref := range objects {
		name, isTrial := strings.CutSuffix(ref.Name, manifests.TrialSuffix)
		if isTrial && l.given[ref] == nil && ref.Kind == api.Jobs.Kind {
			ref.Kind, ref.Name = api.CronJobs.Kind, name
		}
		if o := l.given[ref]; o != nil {
			all = append(all, o)
		}
	}
	return all
}

func (l *learner) tolerate(objects ...reports.Ref) {
	for _, ref := range objects {
		if !slices.Contains(l.unready, ref) {
			l.unready = append(l.unready, ref)
		}
	}
}

// addCreated is like addUnready for findings about objects that controllers create. It tolerates the object of the manifests that is
// the cause, and also claims, because their names are the same in each run.
func (l *learner) addCreated() bool {
	before := len(l.unready)
	for _, f := range l.findings {
		if f.Undecided || f.Source != reports.SourceObject || f.Missing != nil {
			continue
		}
		if f.Cause != nil && l.given[f.Cause.Object] != nil {
			l.tolerate(f.Cause.Object)
			l.causes = append(l.causes, manifests.Doubt{Ref: f.Cause.Object, Reason: withCause(reasonUnready, f)})
		}
		isOther := func(ref reports.Ref) bool { return ref.Kind != api.PersistentVolumeClaims.Kind }
		l.tolerate(slices.DeleteFunc(slices.Clone(f.Objects), isOther)...)
	}
	return len(l.unready) > before
}

// addStuckUnits sets aside the units that have a failed step. It is the last resort, for failures that no single object explains.
func (l *learner) addStuckUnits() (added bool) {
	failed := map[string]bool{}
	for _, step := range l.steps {
		isAbout := func(f reports.Finding) bool {
			return f.Source == reports.SourceStep && !f.Undecided && f.Subject == step.Name
		}
		failed[step.Unit] = failed[step.Unit] || slices.ContainsFunc(l.findings, isAbout)
	}
	for _, u := range l.old.Units() {
		if failed[u.String()] && !slices.Contains(l.Stuck, manifests.UnitRef(u)) {
			l.Stuck, added = append(l.Stuck, manifests.UnitRef(u)), true
		}
	}
	return added
}
