package controllercheck

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Reference is what the end states of runs without faults have in common. It can be sent to another process.
//
// The parts of names that are not the same in all of these runs are generated, and are replaced by *, as is the number of a node
// that has joined. Objects whose names are then equal, such as pod/default/web-*, are compared as a group: by their number, and by all
// values of each path.
type Reference struct {
	// Words are the parts of names that all runs have.
	Words  map[string]bool   `json:"words"`
	Groups map[string]*Group `json:"groups"`
	// Paths are the kinds and fields that controllers are responsible for.
	Paths map[string]bool `json:"paths"`
	// Varying are the fields whose values differ between the runs.
	Varying Exemptions `json:"varying,omitempty"`
	// Open are the kinds whose objects differ between the runs, and the fields whose keys do. Further ones are no difference.
	Open map[string]bool `json:"open,omitempty"`
	// Unique are the open kinds of which controllers create one object after another, and never the same twice.
	Unique map[string]bool `json:"unique,omitempty"`
	// Duplicated describes the exceptions in the open kinds of which most objects are created only once.
	Duplicated []string `json:"duplicated,omitempty"`
	// Accepted is what the user has exempted.
	Accepted Exemptions `json:"accepted,omitempty"`
	// WithoutMetadata leaves out labels and annotations, in which controllers note when and how often they have seen changes.
	WithoutMetadata bool `json:"withoutMetadata,omitempty"`
	// LostPods is the highest State.LostPods of the runs.
	LostPods int `json:"lostPods,omitempty"`
	// FailedAttempts is the lowest State.FailedAttempts of the runs.
	FailedAttempts int `json:"failedAttempts,omitempty"`
}

// Group describes the objects with one name.
type Group struct {
	Count int `json:"count,omitempty"`
	// Varies says that the count differs between the runs, and Written that a controller has written such an object.
	Varies  bool `json:"varies,omitempty"`
	Written bool `json:"written,omitempty"`
	// Fields is set for the groups that a written group's name matches.
	Fields fields `json:"fields,omitempty"`
}

var word = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[^-/.]+`) })

// serial is the number in the name of a node that has joined. It counts the launches of its pool, of which a fault can cause more.
var serial = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`-\d+$`) })

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// NewReference returns what states have in common. There must be at least two, of different seeds.
func NewReference(states []*State, accepted Exemptions) *Reference {
	r := &Reference{Words: commonWords(states), Groups: map[string]*Group{}, Paths: map[string]bool{}, Open: map[string]bool{}, Accepted: accepted}
	r.FailedAttempts = states[0].FailedAttempts
	grouped := make([]map[string][]stored, len(states))
	var written []*regexp.Regexp
	for i, s := range states {
		var wrote map[string]bool
		grouped[i], wrote = r.group(s)
		for _, name := range sortedKeys(grouped[i]) {
			if r.Groups[name] == nil {
				r.Groups[name] = &Group{Count: len(grouped[i][name])}
			}
			if g := r.Groups[name]; wrote[name] && !g.Written {
				g.Written, written = true, append(written, matcher(name))
			}
		}
		maps.Copy(r.Paths, s.paths)
		r.LostPods, r.FailedAttempts = max(r.LostPods, s.LostPods), min(r.FailedAttempts, s.FailedAttempts)
	}
	for _, name := range sortedKeys(r.Groups) {
		g := r.Groups[name]
		g.Varies = slices.ContainsFunc(grouped, func(run map[string][]stored) bool { return len(run[name]) != g.Count })
		if g.Varies {
			r.Open[kindOf(name)] = true
		} else if slices.ContainsFunc(written, func(m *regexp.Regexp) bool { return m.MatchString(name) }) {
			runs := make([]fields, len(states))
			for i, s := range states {
				runs[i] = s.fieldsOf(grouped[i][name])
			}
			g.Fields = runs[0]
			r.learnVarying(kindOf(name), runs)
		}
	}
	r.learnUnique(states)
	slices.Sort(r.Varying)
	r.Varying = slices.Compact(r.Varying)
	return r
}

func commonWords(states []*State) map[string]bool {
	var common map[string]bool
	for _, s := range states {
		names := sortedKeys(s.objects)
		for i := range s.stored {
			names = append(names, s.stored[i].name)
		}
		for i := range s.deleted {
			names = append(names, s.deleted[i].ref.String())
		}
		own := map[string]bool{}
		for _, w := range word().FindAllString(strings.Join(names, "/"), -1) {
			if common == nil || common[w] {
				own[w] = true
			}
		}
		common = own
	}
	return common
}

// general replaces the generated parts of a name.
func (r *Reference) general(s *State, name string) string {
	kind, key, _ := strings.Cut(name, "/")
	if s.joined[key[strings.LastIndexByte(key, '/')+1:]] {
		key = serial().ReplaceAllString(key, "-*")
	}
	return kind + "/" + word().ReplaceAllStringFunc(key, func(w string) string {
		if r.Words[w] {
			return w
		}
		return "*"
	})
}

// group sorts the objects of a state into groups, and says which of these controllers have written. Those may be empty.
func (r *Reference) group(s *State) (groups map[string][]stored, written map[string]bool) {
	groups, written = map[string][]stored{}, map[string]bool{}
	for _, name := range sortedKeys(s.objects) {
		name = r.general(s, name)
		groups[name], written[name] = nil, true
	}
	for _, o := range s.stored {
		name := r.general(s, o.name)
		groups[name] = append(groups[name], o)
	}
	return groups, written
}

// learnVarying notes the fields of a group that differ between runs.
func (r *Reference) learnVarying(kind string, runs []fields) {
	for _, other := range runs[1:] {
		for _, path := range changed(runs[0], other) {
			isMissing := func(f fields) bool { return !f.has(path) }
			if slices.ContainsFunc(runs, isMissing) { // Its key, or one above it, may be generated.
				inner := path
				for path = parent(path); path != "" && slices.ContainsFunc(runs, isMissing); path = parent(path) {
					inner = path
				}
				r.Open[subject(kind, path)+"."], path = true, inner
			}
			r.Varying = append(r.Varying, subject(kind, path))
		}
	}
}

// has reports whether there is a value at a path or below it.
func (f fields) has(outer string) bool {
	for path := range f { //sim:unordered any will do
		if isWithin(path, outer) {
			return true
		}
	}
	return false
}

// Differences implements Judge. Missing and surplus objects come first.
func (r *Reference) Differences(s *State) []Difference {
	var ofCounts, ofFields []Difference
	groups, written := r.group(s)
	for name, g := range r.Groups { //sim:unordered fills a map
		if g.Written {
			written[name] = true
		}
	}
	for _, name := range sortedKeys(written) {
		kind, want := kindOf(name), r.Groups[name]
		if want == nil {
			want = &Group{Varies: r.Open[kind]}
		}
		switch {
		case want.Varies || r.Accepted.cover(kind, ""):
		case want.Count != len(groups[name]):
			ofCounts = append(ofCounts, r.difference(format.ObjectState{Object: name, Count: want.Count}, groups[name], nil))
		case want.Written:
			got := s.fieldsOf(groups[name])
			for _, path := range changed(want.Fields, got) {
				if (isResponsible(s.paths, kind, path) || isResponsible(r.Paths, kind, path)) && r.compares(kind, path, want.Fields) {
					ofFields = append(ofFields, r.difference(format.ObjectState{Object: name, Field: path, Values: want.Fields[path]}, groups[name], got[path]))
				}
			}
		}
	}
	return slices.Concat(r.duplicates(s), ofCounts, ofFields)
}

func isResponsible(paths map[string]bool, kind, path string) bool {
	return paths[kind] || paths[subject(kind, path)] || path == deletionPath
}

// compares reports whether a field is neither exempt, nor varies, nor has a key that may be generated.
func (r *Reference) compares(kind, path string, known fields) bool {
	isNote := isWithin(path, "metadata.annotations") || isWithin(path, "metadata.labels")
	if r.Accepted.cover(kind, path) || r.Varying.cover(kind, path) || r.WithoutMetadata && isNote {
		return false
	}
	if known[path] != nil {
		return true
	}
	for path = parent(path); path != "" && !known.has(path); {
		path = parent(path)
	}
	return !r.Open[subject(kind, path)+"."]
}

// difference adds how a scenario file would state the expectation. There, * also matches the parts of names that are not generated.
func (r *Reference) difference(want format.ObjectState, objects []stored, got []string) Difference {
	d := newDifference(want, objects, got)
	d.Stated = format.ObjectState{Object: want.Object, Field: want.Field}
	m := matcher(want.Object)
	for _, name := range sortedKeys(r.Groups) {
		switch g := r.Groups[name]; {
		case !m.MatchString(name):
		case want.Field == "":
			d.Stated.Count += g.Count
		default:
			d.Stated.Values = append(d.Stated.Values, g.Fields[want.Field]...)
		}
	}
	return d
}

// Extent returns the number of objects that are compared, and what is not because it differs between the runs without faults.
func (r *Reference) Extent() (objects int, varying []string) {
	for _, name := range sortedKeys(r.Groups) {
		switch g := r.Groups[name]; {
		case !g.Written || r.Accepted.cover(kindOf(name), ""):
		case g.Varies:
			varying = append(varying, name)
		default:
			objects += g.Count
		}
	}
	for _, field := range r.Varying {
		kind, path, _ := strings.Cut(field, ".")
		if r.Paths[kind] || slices.ContainsFunc(sortedKeys(r.Paths), func(p string) bool { return isWithin(p, subject(kind, path)) }) {
			varying = append(varying, field)
		}
	}
	return objects, varying
}
