package format

import (
	"errors"
	"fmt"

	"go.yaml.in/yaml/v3"
)

// InstanceTypes are the machines that Karpenter's NodePools can launch.
type InstanceTypes struct {
	File  string         `json:"file,omitempty" jsonschema_description:"a file that has the other fields"`
	Zones []string       `json:"zones,omitempty" jsonschema_description:"where machines can be launched; unless given, in the zones that a NodePool lists, or else in those of the cluster"`
	Types []InstanceType `json:"types,omitempty" jsonschema_description:"replaces the built-in table, which has common types of Amazon EC2"`

	// Source is the file that the table was read from, if that is not the scenario's.
	Source string `json:"-"`
	Line   int    `json:"-"`
}

// InstanceType is a type of machine.
type InstanceType struct {
	Name      string            `json:"name" jsonschema_description:"the value of the label node.kubernetes.io/instance-type"`
	Capacity  map[string]string `json:"capacity" jsonschema_description:"resources of the Node: cpu and memory, and optionally pods, ephemeral-storage and extended ones"`
	Reserved  map[string]string `json:"reserved,omitempty" jsonschema_description:"cpu, memory and ephemeral-storage that the kubelet keeps back from pods"`
	Labels    map[string]string `json:"labels,omitempty" jsonschema_description:"labels that NodePools and pods can select; kubernetes.io/arch is amd64 unless given"`
	Price     float64           `json:"price,omitempty" jsonschema:"minimum=0,maximum=100000" jsonschema_description:"dollars an hour on demand; without it, the type is not offered on demand"`
	SpotPrice float64           `json:"spotPrice,omitempty" jsonschema:"minimum=0,maximum=100000" jsonschema_description:"dollars an hour as a spot instance; without it, the type is not offered as one"`

	Line int `json:"-"`
}

// DecodeInstanceTypes reads a file that has one table of instance types.
func DecodeInstanceTypes(file string, data []byte) (*InstanceTypes, error) {
	var table *InstanceTypes
	err := eachDocument(file, Text(data), func(n *yaml.Node) error {
		d := &decoder{file: file}
		if table != nil {
			d.fail(n, "", "want one document with all instance types")
		} else {
			table = &InstanceTypes{Source: file}
			d.decode(n, "", table)
		}
		if len(d.errors) == 0 && table.File != "" {
			d.fail(n, "file", "a file of instance types names no other file")
		}
		if len(d.errors) == 0 {
			d.validateInstanceTypes(table, n, "")
		}
		return errors.Join(d.errors...)
	})
	if err == nil && table == nil {
		err = &Error{File: file, What: "the file is empty: want types, a list of instance types"}
	}
	return table, err
}

func (d *decoder) validateInstanceTypes(t *InstanceTypes, n *yaml.Node, path string) {
	switch given := len(t.Zones)+len(t.Types) > 0; {
	case given && t.File != "":
		d.fail(n, path, "want either a file, or zones and types")
	case !given && t.File == "", child(n, "types") != nil && len(t.Types) == 0:
		d.fail(n, join(path, "types"), "want at least one instance type")
	}
	for i, row := range t.Types {
		at, field := &yaml.Node{Line: row.Line}, join(path, fmt.Sprintf("types[%d]", i))
		d.validateResources(row.Capacity, at, field+".capacity")
		d.validateResources(row.Reserved, at, field+".reserved")
	}
}

// UseInstanceTypes replaces the scenario's table of instance types with that in a file.
func (s *Scenario) UseInstanceTypes(file string) error {
	data, err := ReadFile(file)
	if err != nil {
		return err
	}
	s.Source = fmt.Appendf(s.Source[:len(s.Source):len(s.Source)], "\n# --instance-types\n%s", data)
	s.Spec.Cluster.InstanceTypes, err = DecodeInstanceTypes(file, data)
	return err
}
