package values

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
)

// longestValues is the length of the longest paths and values that a link shows.
const longestValues = 100

// Verbs describe changes of single fields that have a name of their own.
var Verbs = map[string]string{
	"unschedulable": "cordoned",
	"annotations.kubectl.kubernetes.io/restartedAt": "restarted",
}

// DescribeEdit is Edit for some of the leaves that have changed. shown are those whose values are no free text.
func DescribeEdit(v *past.Version, added, removed, shown []Leaf) string {
	switch {
	case len(added) == 0 && len(removed) == 0:
		return "changed " + v.Of.String()
	case len(added) == 0:
		return fmt.Sprintf("removed %s from %s", ShortPath(CommonPath(removed)), v.Of)
	case len(added) == 1 && Verbs[ShortPath(added[0].Path)] != "":
		return Verbs[ShortPath(added[0].Path)] + " " + v.Of.String()
	case len(added) == 1 && added[0].Path == "spec.taints.key":
		return "tainted " + v.Of.String() + " with " + added[0].Value
	case len(added) == 1 && isShown(added[0], shown):
		return fmt.Sprintf("set %s of %s to %s", ShortPath(added[0].Path), v.Of, added[0].Value)
	}
	return fmt.Sprintf("changed %s of %s", ShortPath(CommonPath(added)), v.Of)
}

// ShortPath leaves out the beginning of a path that says nothing.
func ShortPath(path string) string {
	for _, prefix := range []string{"spec.", "jobTemplate.spec.", "template.", "spec.", "containers.", "metadata."} {
		path = strings.TrimPrefix(path, prefix)
	}
	return path
}

// longestValue is the length of the longest value that a link shows.
const longestValue = 60

// isShown reports whether a link may show the value of a leaf. shown are the leaves without free text.
func isShown(l Leaf, shown []Leaf) bool {
	return len(l.Value) <= longestValue && slices.Contains(shown, l)
}

// Describe describes the value of a field, in a way that continues "with" or "has".
func (t *Trees) Describe(r Reader, o api.Object, field string) string {
	const most = 2
	all, shown := r.Leaves(t.Of(o)), r.Leaves(t.Shown(o))
	if len(all) == 0 {
		return "no " + field
	}
	var parts []string
	for _, l := range all {
		if len(all) > most || !isShown(l, shown) {
			return "its " + field
		}
		parts = append(parts, ShortPath(l.Path)+": "+l.Value)
	}
	if text := strings.Join(parts, " and "); len(text) <= longestValues {
		return text
	}
	return "its " + field
}

// Edit describes what a version has changed in a field, in a way that continues the name of its author.
func (t *Trees) Edit(v *past.Version, r Reader) string {
	added, removed := t.Diff(v, r)
	return DescribeEdit(v, added, removed, r.Leaves(t.Shown(v.Object)))
}
