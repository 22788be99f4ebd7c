package format

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"
)

// ImportedPool changes node pools of the cluster in spec.cluster.from. Zero fields change nothing.
type ImportedPool struct {
	Name         string            `json:"name" jsonschema_description:"The name of a pool in the dump, or a pattern such as *. Later entries take precedence."`
	Count        *int              `json:"count,omitempty" jsonschema:"minimum=0,maximum=200000" jsonschema_description:"The new number of nodes. Nodes are added or removed evenly over the zones, and the pods of removed nodes are scheduled again."`
	InstanceType string            `json:"instanceType,omitempty" jsonschema_description:"Replace the nodes with nodes of this type. An unknown type also requires capacity."`
	Capacity     map[string]string `json:"capacity,omitempty" jsonschema_description:"Replace the nodes with nodes that have these resources. The amount that is reserved for the system stays the same."`
	Price        float64           `json:"price,omitempty" jsonschema:"minimum=0,maximum=100000" jsonschema_description:"The price of one node, in dollars per hour."`
	Autoscaling  *Autoscaling      `json:"autoscaling,omitempty" jsonschema_description:"Let the autoscaler add and remove nodes."`

	KubeletConfiguration   Configuration `json:"kubeletConfiguration,omitempty" jsonschema_description:"Fields of a KubeletConfiguration (kubelet.config.k8s.io/v1beta1), or the name of a file with one."`
	KubeProxyConfiguration Configuration `json:"kubeProxyConfiguration,omitempty" jsonschema_description:"Fields of a KubeProxyConfiguration (kubeproxy.config.k8s.io/v1alpha1), or the name of a file with one."`

	Line int `json:"-"`
}

const requiresFrom = "requires a dump of a cluster in spec.cluster.from or --cluster"

func (d *decoder) validateImported(c *ClusterSpec, n *yaml.Node) {
	if c.From == "" && c.PlaceAfresh {
		d.fail(orNode(child(n, "placeAfresh"), n), "spec.cluster.placeAfresh", requiresFrom)
	}
	if c.From == "" && len(c.ImportedPools) > 0 {
		d.fail(orNode(child(n, "importedPools"), n), "spec.cluster.importedPools", requiresFrom)
	}
	for i := range c.ImportedPools {
		p := &c.ImportedPools[i]
		at, field := &yaml.Node{Line: p.Line}, fmt.Sprintf("spec.cluster.importedPools[%d]", i)
		if _, err := path.Match(p.Name, ""); err != nil || p.Name == "" {
			d.fail(at, field+".name", "want the name of a pool, or a pattern such as *")
		}
		d.validateResources(p.Capacity, at, field+".capacity")
		if a := p.Autoscaling; a != nil {
			d.validateScaling(a, at, field+".autoscaling")
		}
	}
}

// DecodeCluster reads the description of a cluster: that of the one scenario in data, or that in a file with only the field cluster.
// It returns nil and no error if data is neither.
func DecodeCluster(file string, data []byte, kinds []Action) (*ClusterSpec, error) {
	var first yaml.Node
	if yaml.Unmarshal(Text(data), &first) != nil || len(first.Content) == 0 {
		return nil, nil
	}
	n := first.Content[0]
	if version := child(n, "apiVersion"); version != nil && strings.HasPrefix(version.Value, "fauxkube.dev/") && child(n, "spec") != nil {
		all, err := Decode(file, data, kinds)
		if err != nil {
			return nil, err
		}
		if len(all) > 1 {
			return nil, &Error{File: file, What: fmt.Sprintf("the file has %d scenarios: want one, whose cluster is taken", len(all))}
		}
		return &all[0].Spec.Cluster, nil
	}
	if spec := child(n, "spec"); spec != nil && len(n.Content) == 2 {
		n = spec
	}
	if child(n, "apiVersion") != nil || child(n, "cluster") == nil && child(n, "nodePools") == nil {
		return nil, nil
	}
	d := &decoder{file: file}
	var only struct {
		Cluster ClusterSpec `json:"cluster"`
	}
	if section := child(n, "cluster"); section != nil {
		d.decode(n, "", &only)
		n = section
	} else {
		d.decode(n, "cluster", &only.Cluster)
	}
	if len(d.errors) == 0 {
		d.validateCluster(&only.Cluster, n)
	}
	return &only.Cluster, errors.Join(d.errors...)
}

// importedPool returns the last entry of importedPools if it has the name, and otherwise a new one. Changing it does not affect
// shallow copies of the scenario.
func (c *ClusterSpec) importedPool(name string) *ImportedPool {
	c.ImportedPools = slices.Clone(c.ImportedPools)
	if n := len(c.ImportedPools); n == 0 || c.ImportedPools[n-1].Name != name {
		c.ImportedPools = append(c.ImportedPools, ImportedPool{Name: name})
	}
	return &c.ImportedPools[len(c.ImportedPools)-1]
}

// setPool applies --set pool.NAME.FIELD=VALUE. The name of a pool may contain dots.
func (c *ClusterSpec) setPool(s Setting) error {
	const fields = "want pool.NAME.FIELD with one of the fields count, autoscaling, instanceType and price"
	dot := strings.LastIndex(s.Name, ".")
	switch {
	case c.From == "":
		return s.Errorf(requiresFrom)
	case dot < 1:
		return s.Errorf(fields)
	}
	p := c.importedPool(s.Name[:dot])
	switch s.Name[dot+1:] {
	case "count":
		count, err := strconv.Atoi(s.Value)
		if err != nil || count < 0 || count > MaxNodes {
			return s.Errorf("want a number of nodes from 0 to %d", MaxNodes)
		}
		p.Count = &count
	case "autoscaling":
		low, high, _ := strings.Cut(s.Value, ":")
		least, errLow := strconv.Atoi(low)
		most, errHigh := strconv.Atoi(high)
		if errLow != nil || errHigh != nil || least < 0 || most < max(least, 1) || most > MaxNodes {
			return s.Errorf("want MIN:MAX, such as 2:10")
		}
		p.Autoscaling = &Autoscaling{Min: least, Max: most}
	case "instanceType":
		if p.InstanceType = s.Value; s.Value == "" {
			return s.Errorf("want an instance type, such as m6i.xlarge")
		}
	case "price":
		price, err := strconv.ParseFloat(s.Value, 64)
		if err != nil || !(price > 0 && price <= 100000) {
			return s.Errorf("want dollars an hour, above 0 and at most 100000")
		}
		p.Price = price
	default:
		return s.Errorf(fields)
	}
	return nil
}

// SetImportedNodes tells ExpandSteps of the nodes of spec.cluster.from, by the name of their pool. Package scenarios calls it.
func (s *Scenario) SetImportedNodes(pools map[string][]*corev1.Node) {
	s.importedNodes = []plannedNode{}
	for _, pool := range slices.Sorted(maps.Keys(pools)) {
		for _, n := range pools[pool] {
			s.importedNodes = append(s.importedNodes, plannedNode{name: n.Name, pool: pool, labels: n.Labels})
		}
	}
}
