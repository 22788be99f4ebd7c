package gitops

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// generator follows applicationset/generators of Argo CD.
type generator struct {
	List *struct {
		Elements     []fields
		ElementsYaml string
	}
	Git           *gitGenerator
	Clusters      *clusterGenerator
	Matrix, Merge *struct {
		Generators []fields
		MergeKeys  []string
	}
	Selector metav1.LabelSelector

	SCMProvider, PullRequest, Plugin, ClusterDecisionResource json.RawMessage
}

type gitGenerator struct {
	RepoURL, Revision, PathParamPrefix string
	Directories, Files                 []pathPattern
}

type pathPattern struct {
	Path    string
	Exclude bool
}

type clusterGenerator struct {
	Selector metav1.LabelSelector
	FlatList bool
}

// generation computes the parameters of an ApplicationSet. Without goTemplate, each set of them is a flat map of strings.
type generation struct {
	*follower
	unit *Unit
	spec *setSpec
}

// parameters runs a generator. outer are the parameters of the generator that precedes it in a matrix.
func (n generation) parameters(written, outer fields) ([]fields, error) {
	written, values := withoutValues(written)
	var err error
	if len(outer) > 0 {
		written, err = n.spec.fill(written, outer)
	}
	var g generator
	if err = errors.Join(err, decode(written, &g)); err != nil {
		return nil, err
	}
	sets, err := n.run(g)
	if err != nil {
		return nil, err
	}
	for i, set := range sets {
		if len(values) > 0 {
			filled, err := n.spec.fill(values, merge(outer, n.spec.shaped(set)))
			if err != nil {
				return nil, err
			}
			set = merge(set, fields{"values": filled})
		}
		sets[i] = n.spec.shaped(set)
	}
	sets = slices.DeleteFunc(sets, func(set fields) bool { return !selects(g.Selector, flatten(set)) })
	if g.Clusters != nil && g.Clusters.FlatList {
		sets = []fields{{"clusters": sets}}
	}
	return sets, nil
}

// withoutValues takes out the values and the template of a generator, which are expanded later.
func withoutValues(written fields) (rest, values fields) {
	rest = merge(nil, written)
	for _, name := range slices.Sorted(maps.Keys(written)) {
		if options, ok := written[name].(fields); ok {
			rest[name] = merge(options, fields{"values": nil, "template": nil})
			if own, ok := options["values"].(fields); ok {
				values = own
			}
		}
	}
	return rest, values
}

func (n generation) run(g generator) (sets []fields, err error) {
	switch {
	case g.List != nil && !n.spec.GoTemplate && slices.ContainsFunc(g.List.Elements, hasNonString):
		return nil, errors.New("without goTemplate, Argo CD accepts only strings in the elements of a list: quote numbers and booleans")
	case g.List != nil:
		err = yaml.Unmarshal([]byte(g.List.ElementsYaml), &sets)
		return append(g.List.Elements, sets...), err
	case g.Git != nil:
		return n.git(g.Git)
	case g.Clusters != nil:
		return n.clusters(g.Clusters)
	case g.Matrix != nil:
		return n.matrix(g.Matrix.Generators)
	case g.Merge != nil:
		return n.merge(g.Merge.Generators, g.Merge.MergeKeys)
	case g.SCMProvider != nil, g.PullRequest != nil, g.Plugin != nil, g.ClusterDecisionResource != nil:
		return nil, n.leaveOut(n.unit, "generators that ask a server", false)
	}
	return nil, errors.New("want one of list, git, clusters, matrix, merge, scmProvider, pullRequest, plugin and clusterDecisionResource")
}

func hasNonString(element fields) bool {
	rest := maps.Clone(element)
	delete(rest, "values")
	return decode([]any{rest, element["values"]}, new([]map[string]string)) != nil
}

func (n generation) matrix(generators []fields) (all []fields, err error) {
	if len(generators) != 2 {
		return nil, errors.New("a matrix must have two generators")
	}
	firsts, err := n.parameters(generators[0], nil)
	for _, first := range firsts {
		seconds, err := n.parameters(generators[1], first)
		if err != nil {
			return nil, err
		}
		for _, second := range seconds {
			for _, key := range slices.Sorted(maps.Keys(second)) {
				if value, ok := first[key]; ok && !n.spec.GoTemplate && value != second[key] {
					return nil, fmt.Errorf("the generators of a matrix have different values for %s", key)
				}
			}
			all = append(all, merge(second, first))
		}
		if len(all) > maxUnits {
			return nil, fmt.Errorf("more than %d applications, which is Fauxkube's limit", maxUnits)
		}
	}
	return all, err
}

func (n generation) merge(generators []fields, keys []string) (base []fields, err error) {
	if len(generators) < 2 || len(keys) == 0 {
		return nil, errors.New("a merge must have mergeKeys and at least two generators")
	}
	for i, g := range generators {
		sets, err := n.parameters(g, nil)
		if err != nil {
			return nil, err
		}
		byKey := map[string]fields{}
		for _, set := range sets {
			if byKey[mergeKey(set, keys)] != nil {
				return nil, fmt.Errorf("a generator of a merge gives %s twice", mergeKey(set, keys))
			}
			byKey[mergeKey(set, keys)] = set
		}
		if i == 0 {
			base = sets
		}
		for j, set := range base {
			base[j] = merge(set, byKey[mergeKey(set, keys)])
		}
	}
	return base, nil
}

func mergeKey(set fields, keys []string) string {
	values := fields{}
	for _, key := range keys {
		values[key] = set[key]
	}
	return string(encode(values))
}

// clusters knows the Secrets in the manifests, and Argo CD's own cluster, which has no labels unless it has a Secret.
func (n generation) clusters(g *clusterGenerator) (sets []fields, err error) {
	if n.stage < assumeSecrets {
		return nil, errWaiting
	}
	hasLocal := false
	for _, o := range n.known.clusterSecrets() {
		data := o.data()
		hasLocal = hasLocal || data["server"] == localServer
		if selects(g.Selector, o.GetLabels()) {
			sets = append(sets, fields{
				"name": data["name"], "nameNormalized": normalize(data["name"]), "server": data["server"], "project": data["project"],
				"metadata": merge(o.Object["metadata"].(fields), fields{"name": nil, "namespace": nil}),
			})
		}
	}
	text := string(encode(n.unit.Object.Object["spec"]))
	needsSecret := strings.Contains(text, "metadata.labels") || strings.Contains(text, "metadata.annotations")
	if !hasLocal && !needsSecret && len(g.Selector.MatchLabels)+len(g.Selector.MatchExpressions) == 0 {
		n.unit.assumesLocal = true
		sets = append(sets, fields{"name": localName, "nameNormalized": localName, "server": localServer, "project": ""})
	}
	if len(sets) == 0 {
		return nil, n.leaveOut(n.unit, "clusters that are registered outside of the manifests", false)
	}
	return sets, nil
}

func (n generation) git(g *gitGenerator) (sets []fields, err error) {
	patterns, isAboutFolders := g.Directories, true
	if len(patterns) == 0 {
		patterns, isAboutFolders = g.Files, false
	}
	if len(patterns) == 0 || g.RepoURL == "" {
		return nil, errors.New("a git generator must have a repoURL, and directories or files")
	}
	remote := argoSource{RepoURL: g.RepoURL, TargetRevision: g.Revision}.remote()
	t, err := n.open(n.unit, source{url: g.RepoURL, revision: g.Revision, path: patterns[0].folder(), remote: remote})
	if err != nil {
		return nil, err
	}
	err = t.walk(t.root, "", func(name string, isFolder bool) (bool, error) {
		if isAboutFolders && strings.HasPrefix(path.Base(name), ".") {
			return false, nil
		}
		enter := slices.ContainsFunc(patterns, func(p pathPattern) bool { return p.mayMatchBelow(name, isAboutFolders) })
		switch {
		case isFolder != isAboutFolders || !isSelected(patterns, name, isFolder):
		case isFolder:
			sets = append(sets, n.pathParameters(g, name, ""))
		default:
			contents, err := readParameters(t, name)
			for _, content := range contents {
				sets = append(sets, merge(n.spec.shaped(content), n.pathParameters(g, path.Dir(name), path.Base(name))))
			}
			return false, err
		}
		return enter, nil
	})
	return sets, err
}

// folder returns the folders that precede the first wildcard.
func (p pathPattern) folder() string {
	return path.Dir(p.Path[:strings.IndexAny(p.Path+"*", "*?[{")])
}

func (p pathPattern) mayMatchBelow(folder string, isAboutFolders bool) bool {
	if isAboutFolders {
		return strings.Count(p.Path, "/") > strings.Count(folder, "/")
	}
	return p.folder() == "." || strings.HasPrefix(folder+"/", p.folder()+"/") || strings.HasPrefix(p.folder(), folder+"/")
}

// isSelected matches files as git ls-files does, where * also matches a slash. That is Argo CD's default.
func isSelected(patterns []pathPattern, name string, isFolder bool) (selected bool) {
	for _, p := range patterns {
		match, _ := path.Match(p.Path, name) // Argo CD passes over a malformed pattern.
		if !isFolder {
			match = matches(path.Clean(p.Path), name) || strings.HasPrefix(name, path.Clean(p.Path)+"/")
		}
		if match && p.Exclude {
			return false
		}
		selected = selected || match
	}
	return selected
}

// readParameters reads a file that has a map, or a list of maps.
func readParameters(t *tree, name string) (sets []fields, err error) {
	if _, isFolder := folders.List(t.read, t.path(name)); isFolder { // It is a link.
		return nil, nil
	}
	data, err := t.read(t.path(name))
	if err != nil {
		return nil, err
	}
	var single fields
	if yaml.Unmarshal(data, &single) == nil {
		return []fields{single}, nil
	}
	if err := yaml.Unmarshal(data, &sets); err != nil {
		return nil, &format.Error{File: t.path(name), What: err.Error(), Cause: err}
	}
	return sets, nil
}

func (n generation) pathParameters(g *gitGenerator, folder, file string) fields {
	parts := fields{"basename": path.Base(folder), "basenameNormalized": normalize(path.Base(folder))}
	if file != "" {
		parts["filename"], parts["filenameNormalized"] = file, normalize(file)
	}
	set := fields{"path": parts}
	if n.spec.GoTemplate {
		parts["path"], parts["segments"] = folder, strings.Split(folder, "/")
	} else {
		set = n.spec.shaped(set)
		set["path"] = folder
		for i, segment := range strings.Split(folder, "/") {
			set[fmt.Sprintf("path[%d]", i)] = segment
		}
	}
	if g.PathParamPrefix != "" {
		set = fields{g.PathParamPrefix: set}
	}
	return n.spec.shaped(set)
}

// shaped flattens a set of parameters, unless they are for Go templates.
func (s *setSpec) shaped(set fields) fields {
	if s.GoTemplate {
		return set
	}
	flat := fields{}
	for key, value := range flatten(set) { //sim:unordered each by itself
		flat[key] = value
	}
	return flat
}

// flatten joins the keys of nested maps, and the indices of lists, with dots.
func flatten(set fields) map[string]string {
	flat := map[string]string{}
	var add func(name string, value any)
	add = func(name string, value any) {
		switch value := value.(type) {
		case fields:
			for _, key := range slices.Sorted(maps.Keys(value)) {
				add(name+"."+key, value[key])
			}
		case []any:
			for i, item := range value {
				add(name+"."+strconv.Itoa(i), item)
			}
		default:
			flat[name[1:]] = fmt.Sprint(value)
		}
	}
	add("", set)
	return flat
}

// selects differs from the selectors of Kubernetes in that it allows any text as a value.
func selects(s metav1.LabelSelector, values map[string]string) bool {
	for key, want := range s.MatchLabels { //sim:unordered any mismatch gives the same result
		if value, ok := values[key]; !ok || value != want {
			return false
		}
	}
	return !slices.ContainsFunc(s.MatchExpressions, func(r metav1.LabelSelectorRequirement) bool {
		value, found := values[r.Key]
		if r.Operator == metav1.LabelSelectorOpIn || r.Operator == metav1.LabelSelectorOpNotIn {
			found = found && slices.Contains(r.Values, value)
		}
		return found != (r.Operator == metav1.LabelSelectorOpIn || r.Operator == metav1.LabelSelectorOpExists)
	})
}

// merge returns a copy of a map with a JSON merge patch applied.
func merge(base, patch fields) fields {
	merged := fields{}
	maps.Copy(merged, base)
	for key, value := range patch { //sim:unordered each by itself
		merged[key] = value
		if inner, isMap := value.(fields); isMap {
			old, _ := base[key].(fields)
			merged[key] = merge(old, inner)
		} else if value == nil {
			delete(merged, key)
		}
	}
	return merged
}
