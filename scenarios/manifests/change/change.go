package change

import (
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// Change is a scenario in which one version is deployed over another, with lists of what that does to the objects. The deployment
// under test begins after the last step with the role Rest, or at the start if there is no such step.
type Change struct {
	Scenario *format.Scenario
	// Changed are the objects that are new or differ from the old version, and Removed those that the change deletes.
	Changed, Removed []reports.Ref
	// Moved are the objects that the change moves from or to another target of a project. They are not among Removed.
	Moved []reports.Ref
	// Recreated are the objects that the user deletes first. See Versions.Recreating.
	Recreated []reports.Ref
	// Endangered has, for objects that move to another unit, the deleted unit that may delete them first.
	Endangered map[reports.Ref]reports.Ref
	// Unready are the objects that do not work here in the old version, and therefore need not work in the new one.
	Unready []reports.Ref
	// OfSkipped are the objects that a skipped source is assumed to create.
	OfSkipped []reports.Ref
	// KeepReplicas are the workloads whose tool does not write their number of replicas, although the steps do.
	KeepReplicas []reports.Ref
	// WithoutReplicas are the workloads whose manifests have no such number.
	WithoutReplicas []reports.Ref
	// Back returns the change that follows this one and undoes it, or nil if that cannot be tried. For rest, see Versions.Change.
	Back func(rest time.Duration) (*Change, error)

	// deployed is the present version as an upgrade has it. doubts has the doubts about both versions.
	deployed *manifests.Version
	doubts   []manifests.Doubt
	// versions is nil unless this is a result of Versions.Change.
	versions *Versions
}

// Written returns the objects of the present version. c must be a result of Versions.Change.
func (c *Change) Written() []api.Object { return manifests.ObjectsIn(c.deployed.All()) }

// sequence is a scenario with one deployment after another.
type sequence struct {
	versions *Versions
	// settings is the scenario of the Versions.
	settings *format.Scenario
	last     deployment
	// before is what existed before the last deployment.
	before *manifests.Previous
}

// Change returns the change from the old version to the present one. rest is the longest time to wait for the old version to become
// stable before the present one is deployed.
func (v *Versions) Change(s *format.Scenario, rest time.Duration) (*Change, error) {
	forward, old, err := v.overOld(s, rest, v.assumed.addTo(v.source))
	if err != nil {
		return nil, err
	}
	c := forward.change()
	c.versions = v
	c.Moved = v.options.Variant.Moved
	for _, o := range v.recreatedOf(old.in) {
		c.Recreated = append(c.Recreated, manifests.RefOf(o))
	}
	c.Changed, c.Removed = changedObjects(old.in, v.present.in), removedRefs(forward.last.in)
	c.Unready, c.deployed = v.assumed.unready, forward.last.in
	c.Endangered = endangeredBy(old.in, forward.last.in)
	c.doubts = slices.Concat(v.assumed.doubts, forward.last.in.Doubts, old.in.Doubts,
		v.doubtsAboutReplaced(c.Removed), v.doubtsAboutCreators(), v.doubtsAboutPrograms(old))
	rows := v.Rows(c)
	c.Scenario.Places = placesOfChange(c.Scenario.Places, rows)
	c.Scenario.ChangedFields = rows.fields
	c.Scenario.Changed = slices.Concat(c.Changed, c.Removed)
	c.Scenario.AddNote(repairedNotes(old.in, forward.last.in)...)
	c.Scenario.AddNote(lossesBy(old.in, forward.last.in)...)
	past := v.assumed.addTo(*v.old)
	past.options.Variant.RollsBack = isSameRelease(old.in.Chart.Release, forward.last.in.Chart.Release)
	past.options.Variant.WasPartial = old.in.Given.IsPartial
	c.Back = func(rest time.Duration) (*Change, error) {
		if len(replacedStubs(old.in, forward.last.in)) > 0 || slices.ContainsFunc(c.Removed, v.assumed.hasVolumeFor) {
			// The change has used up something that was assumed for the old version.
			return nil, nil
		}
		if slices.ContainsFunc(v.assumed.refused, func(r manifests.Refusal) bool { return !r.Lasts }) { // That version has never run.
			return nil, nil
		}
		back, err := forward.then("new version", rest, past)
		if err != nil {
			return nil, err
		}
		return back.change(), nil
	}
	return c, nil
}

func isSameRelease(a, b *manifests.Release) bool {
	return a != nil && b != nil && a.Name == b.Name && a.Namespace == b.Namespace
}

// Alone returns the installation of the present version without the old one, under the assumptions made for the change.
func (v *Versions) Alone(s *format.Scenario) (*Change, error) {
	l := learner{assumptions: v.assumed.clipped()}
	creators := v.creators()
	isKnown := func(n *needs.Need) bool {
		_, mayBeCreated := creators.of(manifests.RefOf(n.Object))
		return !mayBeCreated && !v.present.in.MayEncrypt(manifests.RefOf(n.Object), v.earlier.in)
	}
	l.addNeeds(slices.DeleteFunc((&targetVersion{deployment: v.present}).lacking(), isKnown))
	d, err := l.addTo(v.source).buildAccepting()
	if err != nil {
		return nil, err
	}
	return sequence{versions: v, settings: s, last: d}.change(), nil
}

// overOld returns a sequence that installs the old version and then deploys from. It also returns the old deployment.
func (v *Versions) overOld(s *format.Scenario, rest time.Duration, from source) (q sequence, old deployment, err error) {
	old, err = v.assumed.addTo(*v.old).buildAccepting()
	if err == nil {
		from.options.Variant.Recreated = v.recreatedOf(old.in)
		q, err = sequence{versions: v, settings: s, last: old}.then("old version", rest, from)
	}
	return q, old, err
}

// then appends the deployment of a source. name becomes a prefix of the names of the earlier steps.
func (q sequence) then(name string, rest time.Duration, from source) (sequence, error) {
	earlier := q.versions.withSettings(q.settings, q.last.scenario)
	lookup := sync.OnceValues(func() ([]api.Object, error) { return from.run.ObjectsAfter(context.Background(), earlier) })
	q.before = stateAfter(q.before, q.last, func(context.Context) ([]api.Object, error) { return lookup() })
	from.options.Variant.Previous, from.options.Variant.Inline = q.before, true
	next, err := from.buildAccepting()
	if err != nil {
		return q, err
	}
	clearing, err := clearingSteps(q.last.in, next.in, from.run)
	clearing = append(from.recreatingSteps(), clearing...)
	next.follow(q.last, name, append([]format.Step{restStep(name, rest, from.run)}, clearing...))
	q.last = next
	return q, err
}

func restStep(name string, limit time.Duration, run manifests.Runner) format.Step {
	return format.Step{Name: name + " is at rest", Role: format.RoleRest, Do: run.Wait("true"), Within: format.Duration(limit)}
}

// follow puts the steps of an earlier deployment, and some between the two, before those of d.
func (d deployment) follow(earlier deployment, name string, between []format.Step) {
	s, first := d.scenario, earlier.scenario
	steps := renamed(earlier.deployingSteps(), name+": ")
	for _, step := range steps {
		between[0].Needs = append(between[0].Needs, step.Name)
	}
	for _, step := range s.Spec.Steps {
		if step.HasAt {
			step.After, step.HasAt, step.At = format.After{Step: between[len(between)-1].Name, Pause: step.At}, false, 0
		}
		between = append(between, step)
	}
	s.Spec.Steps = append(steps, between...)
	s.Spec.Timeout += first.Spec.Timeout + between[0].Within
	for _, kind := range first.Spec.AcceptInactive {
		s.Spec.AcceptInactive = manifests.AppendNew(s.Spec.AcceptInactive, kind)
	}
	addNodes(&s.Spec.Cluster, &first.Spec.Cluster)
	s.AddPlaces(first.Places)
	s.Source = slices.Concat(first.Source, []byte("\n# then\n"), s.Source)
}

// deployingSteps returns the steps of a deployment without those that only try its CronJobs.
func (d deployment) deployingSteps() []format.Step {
	return slices.DeleteFunc(slices.Clone(d.scenario.Spec.Steps), func(step format.Step) bool { return step.Role == format.RoleTryCronJob })
}

// madeBySteps returns the objects that steps create although no manifest has them.
func (d deployment) madeBySteps() []reports.Ref {
	all := manifests.Refs(api.Namespaces, "", d.in.CreatedFirst...)
	for _, n := range d.scenario.AllNotes() {
		if n.Code == manifests.CodeAssumedSecrets {
			all = append(all, n.Objects...)
		}
	}
	return all
}

// renamed puts a prefix before the names of steps. It gives them the role Earlier, unless their own role still matters afterwards.
func renamed(steps []format.Step, prefix string) []format.Step {
	for i := range steps {
		step := &steps[i]
		step.Name, step.Needs = prefix+step.Name, slices.Clone(step.Needs)
		if step.After.Step != "" {
			step.After.Step = prefix + step.After.Step
		}
		for n := range step.Needs {
			step.Needs[n] = prefix + step.Needs[n]
		}
		if !slices.Contains([]format.Role{format.RoleRest, format.RoleRecreate, format.RoleRemove, format.RoleAdopt}, step.Role) {
			step.Role = format.RoleEarlier
		}
	}
	return steps
}

// change returns the sequence as a Change, with the settings of the caller and a note about the assumptions.
func (q sequence) change() *Change {
	c := &Change{Scenario: q.versions.withSettings(q.settings, q.last.scenario)}
	isOfRemoval := func(n reports.Note) bool { return n.Code == manifests.CodeObjectsRemoved } // Change.Removed has these objects.
	notes := slices.DeleteFunc(c.Scenario.AllNotes(), isOfRemoval)
	c.Scenario.Notes = nil
	c.Scenario.AddNote(notes...)
	c.Scenario.AddNote(q.versions.assumed.note(q.versions.From)...)
	c.KeepReplicas, c.WithoutReplicas = keepingReplicas(q.last.in), withoutReplicas(q.last.in)
	for _, n := range q.last.in.OfSkipped {
		c.OfSkipped = append(c.OfSkipped, manifests.RefOf(n.Object))
	}
	return c
}

// withSettings returns a scenario with the steps and notes of built, and the cluster and the settings that the caller has given to s.
func (v *Versions) withSettings(s, built *format.Scenario) *format.Scenario {
	result := *built
	result.Metadata, result.Read, result.Folders, result.Cache, result.Versions = s.Metadata, s.Read, s.Folders, s.Cache, nil
	result.Spec, result.DefaultNodes = s.Spec, s.DefaultNodes
	spec := &result.Spec
	spec.Steps, spec.Expect, spec.Timeout = built.Spec.Steps, built.Spec.Expect, max(built.Spec.Timeout, s.Spec.Timeout)
	spec.AcceptInactive, spec.AcceptUnready = built.Spec.AcceptInactive, built.Spec.AcceptUnready
	addNodes(&spec.Cluster, &built.Spec.Cluster)
	if built != s {
		result.AddNote(s.AllNotes()[min(v.notes, len(s.Notes)):]...)
	}
	return &result
}

// addNodes gives a cluster the nodes, drivers and sysctls that another version needs beyond the first pool.
func addNodes(c, other *format.ClusterSpec) {
	c.NodePools, c.CSIDrivers = slices.Clip(c.NodePools), slices.Clip(c.CSIDrivers)
	for i, pool := range other.NodePools {
		if i == 0 && len(pool.Names) == 0 && len(c.NodePools) > 0 {
			continue
		}
		if pool = withoutKnownNodes(pool, c.NodePools); pool.Count == 0 {
			continue
		}
		for slices.ContainsFunc(c.NodePools, func(p format.NodePool) bool { return p.Name == pool.Name }) {
			pool.Name += "-old"
		}
		c.NodePools = append(c.NodePools, pool)
	}
	if len(other.AllowedSysctls) > 0 {
		c.AllowedSysctls = other.AllowedSysctls
	}
	for _, name := range other.CSIDrivers {
		c.CSIDrivers = manifests.AppendNew(c.CSIDrivers, name)
	}
}

// withoutKnownNodes returns the part of a pool that other pools lack.
func withoutKnownNodes(pool format.NodePool, known []format.NodePool) format.NodePool {
	if len(pool.Names) == 0 {
		isSame := func(p format.NodePool) bool {
			return maps.Equal(p.Labels, pool.Labels) && slices.Equal(p.Zones, pool.Zones)
		}
		if slices.ContainsFunc(known, isSame) {
			pool.Count = 0
		}
		return pool
	}
	rest := pool
	rest.Count, rest.Names, rest.Zones = 0, nil, nil
	for i, name := range pool.Names {
		if slices.ContainsFunc(known, func(p format.NodePool) bool { return slices.Contains(p.Names, name) }) {
			continue
		}
		rest.Count, rest.Names = rest.Count+1, append(rest.Names, name)
		if len(pool.Zones) > 0 {
			rest.Zones = append(rest.Zones, pool.Zones[i%len(pool.Zones)])
		}
	}
	return rest
}

// changedObjects returns the objects that are new in a version or differ, also those that are left out.
func changedObjects(old, present *manifests.Version) (all []reports.Ref) {
	before, after := textsOf(old), textsOf(present)
	for _, m := range present.All() {
		if ref := manifests.RefOf(m.Object()); before[ref] != after[ref] && !slices.Contains(all, ref) {
			all = append(all, ref)
		}
	}
	for _, s := range present.Skipped {
		if !slices.ContainsFunc(old.Skipped, func(other manifests.SkippedObject) bool { return reflect.DeepEqual(other.Raw, s.Raw) }) {
			meta := manifests.Fields(s.Raw).At("metadata")
			all = append(all, reports.Ref{Kind: s.Kind.Kind, Namespace: meta.Text("namespace"), Name: meta.Text("name")})
		}
	}
	for _, u := range present.Units() {
		spec, _ := json.Marshal(u.UnstructuredContent()["spec"]) // It was decoded from JSON.
		if !slices.ContainsFunc(old.Units(), func(other *gitops.Unit) bool {
			was, _ := json.Marshal(other.UnstructuredContent()["spec"])
			return other.Reference() == u.Reference() && slices.Equal(was, spec)
		}) {
			all = append(all, manifests.UnitRef(u))
		}
	}
	return all
}

// textsOf returns the text of each object.
func textsOf(in *manifests.Version) map[reports.Ref]string {
	texts := map[reports.Ref]string{}
	for _, m := range in.All() {
		texts[manifests.RefOf(m.Object())], _ = kubectl.Encode([]kubectl.Manifest{m}) // Its step has been encoded.
	}
	return texts
}

// DoubtAbout returns the reason why the change of an object is not judged, or "" if there is no doubt about it.
func (c *Change) DoubtAbout(ref reports.Ref) string {
	if i := slices.IndexFunc(c.doubts, func(d manifests.Doubt) bool { return d.Ref == ref }); i >= 0 {
		return c.doubts[i].Reason
	}
	return ""
}
