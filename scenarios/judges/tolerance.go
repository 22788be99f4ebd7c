package judges

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Pattern names objects of one kind, such as deployment/default/web or pod/default/job-*.
type Pattern struct {
	text     string
	resource *api.Resource
	key      string
	// silent keeps it out of the notes.
	silent bool
}

// Silent returns a pattern that the user has not written, and about which another note says enough.
func Silent(p Pattern) Pattern {
	p.silent = true
	return p
}

// isSilenced reports whether a result of Silent among the patterns names an object.
func isSilenced(patterns []Pattern, o api.Object) bool {
	return slices.ContainsFunc(patterns, func(p Pattern) bool { return p.silent && p.Matches(o) })
}

// ParsePattern parses KIND/NAMESPACE/NAME, or KIND/NAME for cluster-scoped kinds. The namespace and the name may contain
// the wildcards of path.Match.
// kinds, which may be nil, has the custom kinds that are allowed.
func ParsePattern(text string, kinds *api.Table) (Pattern, error) {
	forName := api.ForName
	if kinds != nil {
		forName = kinds.ForName
	}
	kind, key, _ := strings.Cut(text, "/")
	p := Pattern{text: text, resource: forName(kind), key: key}
	_, err := path.Match(key, "")
	switch {
	case p.resource == nil:
		return p, fmt.Errorf("%q begins with no kind that is served here: want KIND/NAMESPACE/NAME, such as deployment/default/web", text)
	case p.resource.Namespaced && strings.Count(key, "/") != 1:
		return p, fmt.Errorf("%q: want %s/NAMESPACE/NAME, such as %s/default/web", text, kind, kind)
	case !p.resource.Namespaced && (key == "" || strings.Contains(key, "/")):
		return p, fmt.Errorf("%q: want %s/NAME, since a %s is in no namespace", text, kind, p.resource.Kind)
	case err != nil:
		return p, fmt.Errorf("%q: %w", text, err)
	}
	return p, nil
}

// Matches reports whether the pattern names an object.
func (p *Pattern) Matches(o api.Object) bool {
	matched, _ := path.Match(p.key, api.KeyOf(o)) // ParsePattern has checked the pattern.
	r := api.ResourceOf(o)
	return matched && (r == p.resource || r.Custom && p.resource != nil && r.GroupResource() == p.resource.GroupResource())
}

// PatternNames reports whether a pattern of built-in kinds names the object of a reference.
func PatternNames(p Pattern, ref reports.Ref) bool {
	matched, _ := path.Match(p.key, api.Key(ref.Namespace, ref.Name)) // ParsePattern has checked the pattern.
	return matched && p.resource != nil && p.resource.Group == ref.Group && p.resource.Kind == ref.Kind
}

// Tolerated are the objects that may be unready, or without effect, when a run ends. They include what they control: whoever
// tolerates a Deployment tolerates its pods.
type Tolerated struct {
	store    *cluster.Store
	patterns []Pattern
	// found are the objects that each pattern has excused.
	found [][]reports.Ref
	// MayBeUnfinished, if not nil, reports whether a history excuses an object. recorded are those that were excused so.
	MayBeUnfinished func(api.Object) bool
	recorded        []reports.Ref
}

// NewTolerated returns the objects in a store that match one of the patterns.
func NewTolerated(store *cluster.Store, patterns []Pattern) *Tolerated {
	return &Tolerated{store: store, patterns: patterns, found: make([][]reports.Ref, len(patterns))}
}

// deepestOwner ends the search where owners form a cycle.
const deepestOwner = 100

// Excuses is Names, and also true for the objects of a history. Its recording has ended at some moment, whatever was under way.
func (t *Tolerated) Excuses(o api.Object) bool {
	if named := t.Names(o); named || o == nil || t.MayBeUnfinished == nil {
		return named
	}
	top := health.TopOf(t.store, o)
	if !t.MayBeUnfinished(top) {
		return false
	}
	t.recorded = append(t.recorded, refs.Of(top))
	return true
}

// Names reports whether an object, or one that controls it, is tolerated, and remembers it for Notes. Stubs always are.
func (t *Tolerated) Names(o api.Object) bool {
	for depth := 0; o != nil && depth < deepestOwner; o, depth = t.owner(o), depth+1 {
		if refs.IsStub(o) || isSilenced(t.patterns, o) {
			return true
		}
		for i := range t.patterns {
			if !t.patterns[i].Matches(o) {
				continue
			}
			if ref := refs.Of(o); !slices.Contains(t.found[i], ref) {
				t.found[i] = append(t.found[i], ref)
			}
			return true
		}
	}
	return false
}

// owner is like controller, and also finds a custom object of a kind that a pattern names.
func (t *Tolerated) owner(o api.Object) api.Object {
	ref := api.ControllerOf(api.Meta(o))
	for _, p := range t.patterns {
		if ref == nil || p.resource == nil || !p.resource.Custom || p.resource.Kind != ref.Kind {
			continue
		}
		if _, owner, ok := refs.Get(t.store, reports.Ref{Group: p.resource.Group, Kind: ref.Kind, Namespace: namespaceFor(p.resource, o), Name: ref.Name}); ok {
			return owner
		}
	}
	return health.ControllerOf(t.store, o)
}

// namespaceFor returns the namespace of an object's owner.
func namespaceFor(owner *api.Resource, o api.Object) string {
	if owner.Namespaced {
		return o.GetNamespace()
	}
	return ""
}

// shownTolerated is how many objects a note names.
const shownTolerated = 5

// Notes returns the messages of Report.
func (t *Tolerated) Notes() []string { return CauseMessages(t.Report()) }

// Report says what was tolerated, and which patterns had nothing to excuse.
func (t *Tolerated) Report() (notes []reports.Note) {
	var names, unused []string
	for i := range t.patterns {
		if len(t.found[i]) == 0 && !t.patterns[i].silent {
			unused = append(unused, t.patterns[i].text)
		}
	}
	objects := slices.Concat(t.found...)
	for _, ref := range objects[:min(len(objects), shownTolerated)] {
		names = append(names, strings.ToLower(ref.Kind)+" "+api.Key(ref.Namespace, ref.Name))
	}
	if more := len(objects) - shownTolerated; more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	if len(names) > 0 {
		notes = append(notes, reports.Note{
			Kind: reports.Accepted, Code: reports.CodeNotReady, Objects: objects, Message: "not ready at the end, which was accepted: " + strings.Join(names, ", "),
		})
	}
	if recorded := refs.Distinct(t.recorded); len(recorded) > 0 {
		names = nil
		for _, ref := range recorded {
			names = append(names, ref.String())
		}
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: "history-unfinished", Objects: recorded,
			Message: "unfinished or failed when the replay ended, which is not judged: " + format.Abridge(names)})
	}
	if len(unused) > 0 {
		const introduction = "accepted as unready, but nothing of that name was unready at the end: "
		notes = append(notes, listNote(reports.Remark, "accepted-in-vain", introduction, unused))
	}
	return notes
}
