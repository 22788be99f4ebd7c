package suspects

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// The widths of a command and of a value in a sentence.
const (
	longestCommand = 90
	longestValue   = 60
)

func (s *Scene) short(text string) string {
	return layout.Shorten(layout.OneLine(s.Redact(text)), longestCommand)
}

// actionsInWords says what a step has done.
func actionsInWords(q *Inquiry, s *Step) string {
	actions, writing := mainActions(s), slices.DeleteFunc(slices.Clone(s.Commands), (*kubectl.Command).OnlyLooks)
	isOffChain := func(d origins.Action) bool { return q.rankOf(d.Object, d.Field, Ordinary) > Likely }
	refused := slices.DeleteFunc(slices.Clone(actions), isOffChain)
	if q.Cause.Basis == reports.ByRefusal && len(refused) == 1 && hasOneObject(actions) { // The refusal has read only this field.
		actions = refused
	}
	switch {
	case len(actions) == 1 && actions[0].Field != "taints", len(actions) > 0 && actions[0].Kind == origins.Disturbed:
		return actions[0].Text
	case len(writing) == 1:
		return commandInWords(q, s, writing[0])
	case len(writing) > 1 && len(actions) > 0:
		return joinActions(s, actions)
	case len(writing) > 1:
		return s.Title + " ran " + units.Count(len(writing), "command")
	}
	return fmt.Sprintf("%s ran “%s”", s.Title, q.short(s.What))
}

func hasOneObject(all []origins.Action) bool {
	return !slices.ContainsFunc(all, func(d origins.Action) bool { return d.Object != all[0].Object || d.Kind != origins.Changed })
}

// plainVerbs are those whose arguments are no free text.
var plainVerbs = []string{
	"cordon", "uncordon", "drain", "evict", "taint", "label", "scale", "autoscale", "delete", "set image", "set resources",
	"rollout restart", "rollout pause", "rollout resume", "rollout undo",
}

// commandInWords quotes a command, or says what it has done if it may contain a password.
func commandInWords(q *Inquiry, s *Step, c *kubectl.Command) string {
	line := kubectl.Scan(c.Line)
	if slices.Contains(plainVerbs, line.Verb) {
		return fmt.Sprintf("%s ran “kubectl %s”", s.Title, q.short(strings.TrimPrefix(c.Line, "kubectl "))) //wording:allow only for display
	}
	actions := actionsOf(s, c)
	if len(actions) == 0 {
		return fmt.Sprintf("%s ran kubectl %s", s.Title, line.Verb)
	}
	return joinActions(s, actions)
}

// joinActions names the first two actions of a step, and counts the others.
func joinActions(s *Step, all []origins.Action) string {
	text := all[0].Text
	if len(all) > 1 {
		text += ", and" + strings.TrimPrefix(all[1].Text, s.Title) //wording:allow It only avoids saying the same twice.
	}
	if len(all) > 2 {
		text += ", and made " + units.Count(len(all)-2, "more change")
	}
	return text
}

// shownField is a field in words. The value is empty if it is long, or if it is free text, which reports hide.
type shownField struct{ name, value string }

func (f shownField) String() string {
	if f.value == "" {
		return f.name
	}
	return f.name + ": " + f.value
}

// show puts a field of a manifest into words.
func (d *document) show(f variation.Field) shownField {
	plain, masked := variation.TreeOf(d.Object()), variation.TreeOf(freetext.Masked(d.Object()))
	isHidden := func(leaf variation.Field) bool {
		return d.Resource() == api.Secrets || !reflect.DeepEqual(variation.Get(plain, leaf.Path), variation.Get(masked, leaf.Path))
	}
	shown := shownField{name: d.nameOf(f.Path), value: inline(f, isHidden)}
	if only := f.Children(); shown.value == "" && len(only) == 1 && f.Path.Last().Name == "affinity" {
		shown.name = d.nameOf(only[0].Path)
	}
	return shown
}

// nameOf returns the short name of a field. It names a container if there are several.
func (d *document) nameOf(p variation.Path) string {
	name := shortKeys(p)
	i := slices.IndexFunc(p, func(s variation.Segment) bool { return s.IsItem })
	if i < 0 || p[i].Name == "" {
		return name
	}
	if items, _ := variation.Get(d.root().Value, p[:i]).([]variation.Value); len(items) > 1 {
		return fmt.Sprintf("%s (%s)", name, p[i].Name)
	}
	return name
}

// shortKeys leaves out the beginning of a path that says nothing.
func shortKeys(p variation.Path) string {
	keys := p.Keys()
	for _, prefix := range []string{"spec.", "jobTemplate.spec.", "template.", "spec.", "containers.", "metadata."} {
		keys = strings.TrimPrefix(keys, prefix)
	}
	return keys
}

// inline returns a value in YAML's flow style, or "" if it is long or has a hidden part.
func inline(f variation.Field, isHidden func(leaf variation.Field) bool) string {
	var parts []string
	for _, child := range f.Children() {
		part := inline(child, isHidden)
		if part == "" {
			return ""
		}
		if !f.IsList() {
			part = child.Path.Last().Name + ": " + part
		}
		parts = append(parts, part)
	}
	text := strings.Join(parts, ", ")
	switch _, isMapping := f.Value.(variation.Tree); {
	case isMapping:
		text = "{" + text + "}"
	case f.IsList():
		text = "[" + text + "]"
	case f.Value != nil && !isHidden(f):
		text = scalar(f.Value)
	}
	if len(text) > longestValue {
		return ""
	}
	return text
}

func scalar(value variation.Value) string {
	if number, is := value.(float64); is {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}
