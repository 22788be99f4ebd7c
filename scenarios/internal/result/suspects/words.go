package suspects

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/variation"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/freetext"
)

// The widths of a command and of a value in a sentence.
const (
	longestCommand = 90
	longestValue   = 60
)

func (s *Scene) short(text string) string {
	return layout.Shorten(layout.OneLine(s.Redact(text)), longestCommand)
}

// shownField is a field in words. The value is empty if it is long, or if it is free text, which reports hide.
type shownField struct{ name, value string }

func (f shownField) String() string {
	if f.value == "" {
		return "the field " + f.name
	}
	return f.name + ": " + f.value
}

// show puts a field of a manifest into words.
func (d *document) show(f variation.Field) shownField {
	isHidden := func(leaf variation.Field) bool {
		return d.Resource() == api.Secrets || freetext.IsFree(d.ref.Group, d.ref.Kind, withBrackets(leaf.Path), scalar(leaf.Value))
	}
	return shownField{name: d.nameOf(f.Path), value: inline(f, isHidden)}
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

// withBrackets returns a path in the form spec.containers[].image.
func withBrackets(p variation.Path) string {
	var text strings.Builder
	for _, s := range p {
		if s.IsItem {
			text.WriteString("[]")
		} else {
			text.WriteString("." + s.Name)
		}
	}
	return strings.TrimPrefix(text.String(), ".")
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
