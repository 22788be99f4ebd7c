package diff

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// mapping is a JSON object.
type mapping = map[string]any

// Document is an object as one version has it.
type Document struct {
	Ref     reports.Ref
	Place   reports.Place
	Content mapping
}

// Compare returns the rows of the documents that differ. Those that only the old version has are Dropped.
func Compare(old, present []Document) (rows []*Object) {
	before, after := contentsOf(old), contentsOf(present)
	secrets := secretsIn(slices.Concat(old, present))
	for _, d := range present {
		was, existed := before[d.Ref]
		c := comparison{ref: d.Ref, secrets: secrets}
		if !existed {
			c.compareGenerated(old, d)
			rows = append(rows, &Object{Ref: d.Ref, Action: Added, Place: d.Place, Fields: c.fields, isWorkload: hasPods(d)})
			continue
		}
		c.compare(path{}, was, d.Content)
		if len(c.fields) > 0 {
			rows = append(rows, &Object{Ref: d.Ref, Action: Changed, Place: d.Place, Fields: c.fields})
		}
	}
	for _, d := range old {
		if _, remains := after[d.Ref]; !remains {
			rows = append(rows, &Object{Ref: d.Ref, Action: Dropped, Place: d.Place})
		}
	}
	return rows
}

func hasPods(d Document) bool {
	return slices.ContainsFunc([]string{"spec", "spec.template.spec", "spec.jobTemplate.spec.template.spec"}, func(path string) bool {
		_, found, _ := unstructured.NestedFieldNoCopy(d.Content, append(strings.Split(path, "."), "containers")...)
		return found
	})
}

// Fields returns the fields in which two documents differ.
func Fields(a, b Document) []Field {
	b.Ref = a.Ref
	c := comparison{ref: a.Ref, secrets: secretsIn([]Document{a, b})}
	c.compare(path{}, a.Content, b.Content)
	return c.fields
}

func contentsOf(all []Document) map[reports.Ref]mapping {
	contents := map[reports.Ref]mapping{}
	for _, d := range all {
		contents[d.Ref] = d.Content
	}
	return contents
}

// secretsIn returns the values of Secrets. Charts and variables can put them into any field.
func secretsIn(all []Document) *freetext.Secrets {
	secrets := &freetext.Secrets{}
	for _, d := range all {
		secrets.AddName(d.Ref.Name)
		if d.Ref.Kind != api.Secrets.Kind {
			continue
		}
		plain, _, _ := unstructured.NestedStringMap(d.Content, "stringData")
		for _, key := range api.SortedKeys(plain) {
			secrets.Add(key, plain[key])
		}
		encoded, _, _ := unstructured.NestedStringMap(d.Content, "data")
		for _, key := range api.SortedKeys(encoded) {
			value, _ := base64.StdEncoding.DecodeString(encoded[key]) // Nothing can use a value that is not base64.
			secrets.Add(key, string(value))
		}
	}
	return secrets
}

// comparison collects the fields in which two versions of an object differ.
type comparison struct {
	ref     reports.Ref
	secrets *freetext.Secrets
	fields  []Field
}

// hashSuffix matches what kustomize appends to the name of a generated object.
var hashSuffix = regexp.MustCompile(`-[245-9bcdfghkmt]{10}$`)

// WithoutHash returns the same reference for all objects of one generator.
func WithoutHash(ref reports.Ref) reports.Ref {
	ref.Name = hashSuffix.ReplaceAllString(ref.Name, "-")
	return ref
}

// compareGenerated compares the data of a new ConfigMap or Secret with that of the old one from the same generator, if there is one.
func (c *comparison) compareGenerated(old []Document, d Document) {
	if WithoutHash(d.Ref) == d.Ref {
		return
	}
	if i := slices.IndexFunc(old, func(other Document) bool { return WithoutHash(other.Ref) == WithoutHash(d.Ref) }); i >= 0 {
		for _, key := range []string{"data", "binaryData"} {
			c.compare(path{}.key(key), old[i].Content[key], d.Content[key])
		}
	}
}

// compare takes values of JSON. A nil one is absent.
func (c *comparison) compare(at path, old, present any) {
	if reflect.DeepEqual(old, present) {
		return
	}
	found := len(c.fields)
	oldMap, wasMap := old.(mapping)
	presentMap, isMap := present.(mapping)
	oldList, wasList := mappingsIn(old)
	presentList, isList := mappingsIn(present)
	switch {
	case (wasMap || old == nil) && (isMap || present == nil):
		for _, key := range keysOf(oldMap, presentMap) {
			c.compare(at.key(key), oldMap[key], presentMap[key])
		}
	case (wasList || old == nil) && (isList || present == nil):
		c.compareLists(at, oldList, presentList)
	}
	if len(c.fields) == found && encode(old) != encode(present) {
		c.add(at, old, present)
	}
}

// compareLists pairs elements by their names, if all have one, and otherwise by their positions.
func (c *comparison) compareLists(at path, old, present []mapping) {
	before, after := byName(old, at.last == "env"), byName(present, at.last == "env")
	if len(before) < len(old) || len(after) < len(present) {
		before, after = byPosition(old), byPosition(present)
	} else if at.last == "containers" || at.last == "initContainers" {
		pairRenamed(before, after)
	}
	for _, key := range keysOf(before, after) {
		c.compare(at.element(key), before[key], after[key])
	}
}

// pairRenamed gives an element its new name, if it is the only one that is gone, and only one is new.
func pairRenamed(before, after mapping) {
	gone := slices.DeleteFunc(api.SortedKeys(before), func(name string) bool { return after[name] != nil })
	added := slices.DeleteFunc(api.SortedKeys(after), func(name string) bool { return before[name] != nil })
	if len(gone) == 1 && len(added) == 1 {
		before[added[0]] = before[gone[0]]
		delete(before, gone[0])
	}
}

func mappingsIn(value any) (all []mapping, ok bool) {
	list, isList := value.([]any)
	for _, element := range list {
		if m, isMap := element.(mapping); isMap {
			all = append(all, m)
		}
	}
	return all, isList && len(all) == len(list)
}

func byName(list []mapping, isVariables bool) mapping {
	elements := mapping{}
	for _, m := range list {
		name, _ := m["name"].(string)
		if elements[name] != nil && isVariables { // The last one counts, but each may be edited.
			name += " (again)"
		}
		if name != "" {
			elements[name] = m
		}
	}
	return elements
}

func byPosition(list []mapping) mapping {
	elements := mapping{}
	for i, m := range list {
		elements[strconv.Itoa(i)] = m
	}
	return elements
}

func keysOf(a, b mapping) []string {
	both := mapping{}
	maps.Copy(both, a)
	maps.Copy(both, b)
	return api.SortedKeys(both)
}

func encode(value any) string {
	data, _ := json.Marshal(value) // It was decoded from JSON.
	return string(data)
}

// path leads to a field.
type path struct {
	// shown is like spec.containers[web].image, and general like spec.containers[].image.
	shown, general string
	// last is the last key, and within the name of the last element of a list.
	last, within string
}

func (p path) key(name string) path {
	step := "." + name
	if strings.ContainsAny(name, "./") {
		step = "[" + name + "]"
	} else if p.shown == "" {
		step = name
	}
	return path{shown: p.shown + step, general: p.general + step, last: name, within: p.within}
}

func (p path) element(name string) path {
	return path{shown: fmt.Sprintf("%s[%s]", p.shown, name), general: p.general + "[]", last: p.last, within: name}
}
