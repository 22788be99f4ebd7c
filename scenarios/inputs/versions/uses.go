package versions

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Input is what a user gives to a run.
type Input struct {
	Objects []api.Object
	// Steps has a line for each command, fault, expression and setting of kubelets, and the line "measure" if the scenario has measures.
	Steps []string
}

// use is something in an input that depends on a gate. It is written as step:PATTERN, or as ROOT:PATH with an optional =PATTERN for
// the whole value. ROOT is a kind, or one of pod (any pod spec), container, claim (any spec of a ResourceClaim) and webhook. PATH passes
// through lists, and * is any field. In gates.txt, USE&USE means that the input has both.
type use struct {
	pattern *regexp.Regexp
	// places is empty for steps.
	places []place
}

// place is a field in the objects of a kind, or in pod specs if the kind is empty.
type place struct {
	kind string
	// routes has the ways to reach the field. There are several if its path has a *.
	routes []route
}

// route has the indexes of fields. If key is set, they lead to a list of resources.
type route struct {
	fields []int
	key    corev1.ResourceName
}

// roots has the roots that are no kinds, as KIND:PATH.
var roots = map[string][]string{
	"pod":       {":"},
	"container": {":containers", ":initContainers"},
	"claim":     {"ResourceClaim:spec", "ResourceClaimTemplate:spec.spec"},
	"webhook":   {"MutatingWebhookConfiguration:webhooks", "ValidatingWebhookConfiguration:webhooks"},
}

func parseUse(text string) (u use) {
	root, rest, _ := strings.Cut(text, ":")
	if root == "step" {
		return use{pattern: regexp.MustCompile("(?i)" + rest)}
	}
	path, value, hasValue := strings.Cut(rest, "=")
	if hasValue {
		u.pattern = regexp.MustCompile("^(" + value + ")$")
	}
	starts := roots[root]
	if starts == nil {
		starts = []string{root}
	}
	for _, start := range starts {
		kind, prefix, _ := strings.Cut(start, ":")
		t := reflect.TypeFor[corev1.PodSpec]()
		if all := api.Resources(); kind != "" {
			t = reflect.TypeOf(all[slices.IndexFunc(all, func(r *api.Resource) bool { return r.Kind == kind })].New())
		}
		routes := routesTo(t, strings.FieldsFunc(prefix+"."+path, func(r rune) bool { return r == '.' }), nil)
		if len(routes) == 0 {
			panic("gates.txt: no field matches " + text)
		}
		u.places = append(u.places, place{kind, routes})
	}
	return u
}

// routesTo resolves a path in a type once, because a dump has many objects.
func routesTo(t reflect.Type, path []string, before []int) (all []route) {
	switch t = element(t); {
	case len(path) == 0:
		return []route{{fields: before}}
	case t == reflect.TypeFor[corev1.ResourceList]():
		return []route{{before, corev1.ResourceName(path[0])}}
	case t.Kind() != reflect.Struct:
		return nil
	}
	for i := range t.NumField() {
		f, here := t.Field(i), append(slices.Clip(before), i)
		if name := jsonName(f); name == "" && f.Anonymous {
			all = append(all, routesTo(f.Type, path, here)...)
		} else if name == path[0] || path[0] == "*" {
			all = append(all, routesTo(f.Type, path[1:], here)...)
		}
	}
	return all
}

// element returns the type behind pointers and lists.
func element(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t
}

func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

// isSet reports whether a route from v leads to a value that counts as the use.
func (u use) isSet(v reflect.Value, r route) bool {
	switch {
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			if u.isSet(v.Index(i), r) {
				return true
			}
		}
		return false
	case v.Kind() == reflect.Pointer:
		return !v.IsNil() && u.isSet(v.Elem(), r)
	case len(r.fields) > 0:
		return u.isSet(v.Field(r.fields[0]), route{r.fields[1:], r.key})
	case r.key != "":
		return v.MapIndex(reflect.ValueOf(r.key)).IsValid()
	case u.pattern != nil:
		return u.pattern.MatchString(fmt.Sprint(v))
	}
	return !v.IsZero()
}

func (u use) isIn(o api.Object) bool {
	return slices.ContainsFunc(u.places, func(p place) bool {
		v := reflect.ValueOf(o)
		if r := api.ResourceOf(o); r == nil || r.Custom || p.kind != "" && p.kind != r.Kind {
			return false
		} else if p.kind == "" {
			v = reflect.ValueOf(api.PodSpecOf(o))
		}
		return slices.ContainsFunc(p.routes, func(r route) bool { return u.isSet(v, r) })
	})
}

// find returns the objects that have a use, and whether they or the steps have it.
func (in Input) find(u use) (objects []reports.Ref, found bool) {
	if len(u.places) == 0 {
		return nil, slices.ContainsFunc(in.Steps, u.pattern.MatchString)
	}
	for _, o := range in.Objects {
		if u.isIn(o) {
			objects = append(objects, refs.Of(o))
		}
	}
	return objects, len(objects) > 0
}

// users returns the objects that have the first part of an alternative whose other parts the input has too. example names the first of
// them, or else the scenario, and is empty if the input has no alternative.
func (in Input) users(alternatives [][]use) (objects []reports.Ref, example string) {
	lacks := func(u use) bool {
		_, found := in.find(u)
		return !found
	}
	for _, parts := range alternatives {
		if users, found := in.find(parts[0]); found && !slices.ContainsFunc(parts[1:], lacks) {
			objects, example = append(objects, users...), "the scenario"
		}
	}
	if len(objects) > 0 {
		example = refs.Title(objects[0])
	}
	return refs.Distinct(objects), example
}
