package values

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// Reader reads the field of an input from the versions of one object.
type Reader struct {
	In decision.Input
	// Prefix is the path of the pods' template with a dot if the input is about its pods, and otherwise "".
	Prefix string
}

// TemplatePrefix returns the path of a workload's pod template, with a dot.
func TemplatePrefix(o api.Object) string {
	if api.ResourceOf(o) == api.CronJobs {
		return "spec.jobTemplate.spec.template."
	}
	return "spec.template."
}

// Leaf is a value in a tree that is neither a map nor a list.
type Leaf struct{ Path, Value string }

// descend returns the values at a path. A list stands for its elements.
func descend(values []any, path string) []any {
	for name := range strings.SplitSeq(path, ".") {
		values = entries(values, name)
	}
	return values
}

func entries(values []any, key string) (found []any) {
	for _, v := range values {
		parent, _ := v.(Tree)
		if list, isList := parent[key].([]any); isList {
			found = append(found, list...)
		} else if parent[key] != nil {
			found = append(found, parent[key])
		}
	}
	return found
}

// LeavesOf returns the leaves of the field that an input names. prefix is the path of the pods' template with a dot, or "".
func LeavesOf(o Tree, prefix string, in decision.Input) (all []Leaf) {
	values := descend([]any{o}, prefix+in.Field)
	if in.Container != "" {
		containers := append(descend([]any{o}, prefix+"spec.containers"), descend([]any{o}, prefix+"spec.initContainers")...)
		containers = slices.DeleteFunc(containers, func(c any) bool {
			fields, _ := c.(Tree)
			return in.Container != decision.AllContainers && fields["name"] != in.Container
		})
		values = descend(containers, in.Field)
	}
	path := in.Field
	if in.Key != "" {
		values, path = entries(values, in.Key), path+"."+in.Key
	}
	for _, v := range values {
		all = appendLeaves(all, path, v)
	}
	return all
}

func appendLeaves(all []Leaf, path string, value any) []Leaf {
	switch value := value.(type) {
	case Tree:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			all = appendLeaves(all, path+"."+key, value[key])
		}
	case []any:
		for _, element := range value {
			all = appendLeaves(all, path, element)
		}
	case nil:
	default:
		all = append(all, Leaf{path, fmt.Sprint(value)})
	}
	return all
}

// Difference returns the leaves that only the new list has, and those that only the old one has.
func Difference(old, now []Leaf) (added, removed []Leaf) {
	only := func(a, b []Leaf) []Leaf {
		return slices.DeleteFunc(slices.Clone(a), func(l Leaf) bool { return slices.Contains(b, l) })
	}
	return only(now, old), only(old, now)
}

// CommonPath returns the longest path that all leaves are below.
func CommonPath(all []Leaf) string {
	common := strings.Split(all[0].Path, ".")
	for _, l := range all[1:] {
		parts, n := strings.Split(l.Path, "."), 0
		for n < len(common) && n < len(parts) && common[n] == parts[n] {
			n++
		}
		common = common[:n]
	}
	return strings.Join(common, ".")
}

// Leaves returns those of the field in one version.
func (r Reader) Leaves(o Tree) []Leaf {
	all := LeavesOf(o, r.Prefix, r.In)
	if r.In.Value != "" {
		all = slices.DeleteFunc(all, func(l Leaf) bool { return l.Value != r.In.Value })
	}
	return all
}
