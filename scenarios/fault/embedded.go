package fault

import (
	"reflect"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Schedules and Workflows contain the specs of other faults, in a field that is named like the kind: podChaos for PodChaos.

// fieldOf returns the name of the field for a kind, such as ioChaos for IOChaos.
func fieldOf(kind string) string {
	capitals := strings.IndexFunc(kind, unicode.IsLower)
	if capitals < 0 {
		return strings.ToLower(kind)
	}
	first := max(capitals-1, 1)
	return strings.ToLower(kind[:first]) + kind[first:]
}

// without returns a mapping without one of its fields, and that field's value, which is nil if there is none.
func without(n *yaml.Node, name string) (rest, value *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		return n, nil
	}
	c := *n
	c.Content = nil
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			if value = n.Content[i+1]; value.Kind == yaml.AliasNode {
				value = value.Alias
			}
			continue
		}
		c.Content = append(c.Content, n.Content[i], n.Content[i+1])
	}
	return &c, value
}

// withoutOthers removes the specs of all kinds of Chaos Mesh from the mapping at a path, after that of its own kind has been taken out.
// Chaos Mesh ignores them.
func (d *document) withoutOthers(n *yaml.Node, at, kind string) *yaml.Node {
	for _, k := range Kinds() {
		if k.APIVersion != chaosMesh || k.Name == "Schedule" || k.Name == "Workflow" {
			continue
		}
		var spec *yaml.Node
		if n, spec = without(n, fieldOf(k.Name)); !isEmpty(spec) {
			field := at + "." + fieldOf(k.Name)
			d.notes.add(codeIgnored, field, "%s: ignored with the type %s, as in Chaos Mesh", field, kind)
		}
	}
	return n
}

// embedded parses the spec of another fault in a field of this document. at is the path of the mapping that has the field, and
// typeField the name of the field that says which kind it is.
func (d *document) embedded(at, typeField, kind string, spec *yaml.Node, line int) (*Fault, error) {
	child := &document{
		file: d.file, kindField: at + "." + typeField, specField: at + "." + fieldOf(kind), named: d.named, notes: d.notes,
		chaos: &format.Chaos{Kind: kind, Spec: format.Raw{Node: spec}, Line: line},
	}
	return child.parse()
}

// nodeOf returns the YAML of a spec, with the specs that it contains.
func nodeOf(spec Spec) *yaml.Node {
	n := format.NodeOf(spec)
	switch s := spec.(type) {
	case *Schedule:
		embed(n, s.Chaos)
	case *Workflow:
		_, templates := without(n, "templates")
		for i := range s.Templates {
			embed(templates.Content[i], s.Templates[i].Chaos)
		}
	}
	return n
}

func embed(n *yaml.Node, spec Spec) {
	if spec == nil {
		return
	}
	kind := reflect.TypeOf(spec).Elem().Name()
	n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: fieldOf(kind)}, nodeOf(spec))
}
