package manifests

import (
	"maps"
	"reflect"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file says how each unit writes the objects of an earlier deployment.

// asWritten returns the objects as they are after a unit has written them.
func (r *reader) asWritten(u *gitops.Unit, objects []kubectl.Manifest) []kubectl.Manifest {
	for i, m := range objects {
		switch live, exists := r.variant.Previous.live(RefOf(m.Object())); {
		case !exists:
		case u.UpdateOf(live.Object(), m.Object()) == gitops.Keep:
			r.doubtAbout(RefOf(m.Object()), createdOnce)
			objects[i] = live
		default:
			for _, field := range u.IgnoredFields(RefOf(m.Object())) {
				objects[i] = r.withLiveValue(field, live, objects[i])
			}
		}
	}
	return objects
}

func (r *reader) withLiveValue(field gitops.IgnoredField, live, wanted kubectl.Manifest) kubectl.Manifest {
	document := wanted.Document()
	restored := field.Restore(live.Document(), document)
	if reflect.DeepEqual(restored, document) {
		return wanted
	}
	if field.Partly {
		r.doubtAbout(RefOf(wanted.Object()), "ignoreDifferences with RespectIgnoreDifferences may keep Argo CD from writing the change")
		return wanted
	}
	r.doubtAbout(RefOf(wanted.Object()), "ignoreDifferences with RespectIgnoreDifferences keeps Argo CD from writing a changed field")
	written, err := wanted.Edited(func(document map[string]any) {
		clear(document)
		maps.Copy(document, restored)
	})
	if err != nil {
		r.problems = append(r.problems, wanted.Problem("", err))
		return wanted
	}
	return written
}

// planReplacements finds the objects that Argo CD replaces or creates again. It syncs only an Application in which something differs.
func (p *syncPlan) planReplacements(before *Previous) {
	p.Replacements = map[reports.Ref]gitops.Update{}
	for _, u := range p.Units {
		objects := p.waves[u].all(p.waves[u].objects)
		writesAll := p.isArgo(u) && u.WritesUnchanged() && (len(p.prunings[u]) > 0 || slices.ContainsFunc(objects, before.differs))
		for _, m := range objects {
			if update := before.replacementOf(u, m); update != gitops.Apply && (writesAll || before.differs(m)) {
				p.Replacements[RefOf(m.Object())] = update
			}
		}
	}
}

// replacementOf returns Replace, Recreate or else Apply. An object with ignored fields is applied instead of replaced, so that those
// which the cluster has set stay.
func (p *Previous) replacementOf(u *gitops.Unit, m kubectl.Manifest) gitops.Update {
	live, exists := p.live(RefOf(m.Object()))
	if !exists || holdsOthers(m.Object()) {
		return gitops.Apply
	}
	update := u.UpdateOf(live.Object(), m.Object())
	if update == gitops.Recreate || update == gitops.Replace && len(u.IgnoredFields(RefOf(m.Object()))) == 0 {
		return update
	}
	return gitops.Apply
}

// differs reports whether an object is new or is not the live one.
func (p *Previous) differs(m kubectl.Manifest) bool {
	live, exists := p.live(RefOf(m.Object()))
	return !exists || !slices.Equal(JsonOf(live.Object()), JsonOf(m.Object()))
}

// splitBy separates the objects that are written in one way.
func (p *syncPlan) splitBy(update gitops.Update, objects []kubectl.Manifest) (chosen, others []kubectl.Manifest) {
	for _, m := range objects {
		if p.Replacements[RefOf(m.Object())] == update {
			chosen = append(chosen, m)
		} else {
			others = append(others, m)
		}
	}
	return chosen, others
}
