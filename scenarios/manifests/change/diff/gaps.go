package diff

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// An object can be judged although some of its new values are not tested. A result names every such object.

// gap is a kind of such values.
type gap struct {
	label string
	// nameOf returns "" for a field of another kind.
	nameOf func(Field) string
}

var gaps = []gap{
	{"values that only the application reads", func(f Field) string { return settingIf(f, !isPermission(f.Path)) }},
	{"security settings whose effect on the application is not tested", func(f Field) string { return settingIf(f, isPermission(f.Path)) }},
	{"not tested with your programs and clients", nameOfUntested},
}

func settingIf(f Field, counts bool) string {
	if !counts {
		return ""
	}
	return f.Setting
}

// namesIn returns none for an object that is not judged for another reason.
func (g gap) namesIn(o *Object) (names []string) {
	for _, f := range o.Fields {
		if name := g.nameOf(f); name != "" && (isJudged(o) || o.NotJudged == ForApplication && f.Setting != "") {
			names = appendNew(names, name)
		}
	}
	return names
}

// untestedOf returns the value for Object.Untested.
func untestedOf(o *Object) (names []string) {
	if !isJudged(o) {
		return nil
	}
	if hasNewImage(o) {
		names = append(names, "image")
	}
	for _, g := range gaps {
		names = append(names, g.namesIn(o)...)
	}
	return names
}

// gapRemarks returns a remark for each kind of value that some object has.
func gapRemarks(d *Diff) (all []Remark) {
	for _, g := range gaps {
		if text := g.describe(d); text != "" {
			all = append(all, Remark{Label: g.label, Text: text, IsGap: true})
		}
	}
	return all
}

const (
	// mostInDetail is the number of objects that are listed each with its values. mostByName limits a list of names alone.
	mostInDetail = 3
	mostByName   = 60
)

func (g gap) describe(d *Diff) string {
	var details, values, objects []string
	for _, o := range d.Objects {
		names := g.namesIn(o)
		if len(names) == 0 {
			continue
		}
		details = appendNew(details, fmt.Sprintf("%s (%s)", o.Ref, format.Abridge(names)))
		objects = appendNew(objects, o.Ref.Name)
		for _, name := range names {
			values = appendNew(values, name)
		}
	}
	if len(details) <= mostInDetail {
		return strings.Join(details, ", ")
	}
	if rest := len(objects) - mostByName; rest > 0 {
		objects = append(slices.Clip(objects[:mostByName]), fmt.Sprintf("and %d more", rest))
	}
	return format.Abridge(values) + "; in " + strings.Join(objects, ", ")
}
