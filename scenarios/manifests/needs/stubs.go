package needs

import (
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// String describes what is needed, such as "secret default/db with the key password".
func (n *Need) String() string {
	text := refs.Title(refs.Of(n.Object))
	if keys := n.Keys(); len(keys) > 0 {
		text += " with " + the("key", keys)
	}
	return text
}

// Users names the first users, and counts the others.
func Users(users []reports.Ref) string {
	const shown = 3
	if len(users) == 0 { // Their own objects are not applied.
		return "Argo CD or Flux"
	}
	var names []string
	for _, user := range users {
		names = append(names, refs.Title(user))
	}
	if len(names) > shown+1 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}

// Stubs returns YAML documents that meet the need, each with the annotation of a stub and a comment that names its users.
func (n *Need) Stubs() string {
	text := stubsOf(n.Objects(), n.Users)
	if grant := n.Grant(); grant != "" {
		text += "---\n" + commentOn(n.Users) + grant
	}
	return text
}

// Stubs is like that of Need.
func (n *Nodes) Stubs() string { return stubsOf(n.Objects(), n.Users) }

func stubsOf(objects []api.Object, users []reports.Ref) string {
	var documents []string
	for _, o := range objects {
		o = o.DeepCopyObject().(api.Object)
		o.SetAnnotations(map[string]string{refs.StubAnnotation: "true"})
		documents = append(documents, commentOn(users)+encode(o))
	}
	return strings.Join(documents, "---\n")
}

func commentOn(users []reports.Ref) string {
	return "# Needed by " + layout.OneLine(Users(users)) + ".\n"
}

// encode returns an object as YAML, without an empty spec or status.
func encode(o api.Object) string {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	if err != nil {
		panic(fmt.Sprintf("needs: %s cannot be converted: %v", refs.Of(o), err))
	}
	fields["apiVersion"], fields["kind"] = api.ResourceOf(o).APIVersion(), api.ResourceOf(o).Kind
	delete(fields, "status")
	if spec, ok := fields["spec"].(map[string]any); ok && len(spec) == 0 {
		delete(fields, "spec")
	}
	if n, ok := o.(*corev1.Node); ok && len(n.Status.Capacity) > 0 {
		fields["status"] = map[string]corev1.ResourceList{"capacity": n.Status.Capacity}
	}
	text, err := yaml.Marshal(fields)
	if err != nil {
		panic(fmt.Sprintf("needs: %s cannot be written: %v", refs.Of(o), err))
	}
	return string(text)
}

// Objects returns the Nodes. Their names only depend on what they are needed for.
func (n *Nodes) Objects() (all []api.Object) {
	for i := range n.Count() {
		node := &corev1.Node{ObjectMeta: named(n.Name), Status: corev1.NodeStatus{Capacity: n.capacity()}}
		if n.Name == "" {
			node.Name = fmt.Sprintf("%s-%d", n.prefix(), i)
		}
		node.Labels = api.With(n.Labels, corev1.LabelTopologyZone, n.Zones[i%len(n.Zones)])
		if n.Labels[LargeKey] != "" {
			node.Spec.Taints = []corev1.Taint{{Key: LargeKey, Effect: corev1.TaintEffectNoSchedule}}
		}
		all = append(all, node)
	}
	return all
}

var separators = regexp.MustCompile(`[^a-z0-9]+`)

// prefix returns the start of the nodes' names. It has a word for people, and a hash that tells it from those of other nodes.
func (n *Nodes) prefix() string {
	word := "zone"
	if keys := api.SortedKeys(n.Labels); len(keys) > 0 {
		word = keys[0]
	}
	if extended := n.extended(); len(extended) > 0 {
		word = string(extended[0])
	}
	word = word[strings.LastIndex(word, "/")+1:]
	return fmt.Sprintf("stub-%.30s-%04x", separators.ReplaceAllString(strings.ToLower(word), "-"), sim.HashString(n.String())%(1<<16))
}

// usualCapacity is that of the default cluster's nodes.
var usualCapacity = api.Quantities("cpu", "4", "memory", "16Gi", "ephemeral-storage", "100Gi")

// capacity returns enough for all pods twice, as the roll-out on a last node may need. It leaves out what a usual node has plenty of.
func (n *Nodes) capacity() corev1.ResourceList {
	all, needed := corev1.ResourceList{}, n.requests.DeepCopy()
	for _, name := range n.extended() {
		if isHugePages(name) { // They are taken from the node's memory.
			needed[corev1.ResourceMemory] = sum(needed[corev1.ResourceMemory], needed[name])
		}
	}
	for _, name := range api.SortedKeys(needed) {
		twice, usual := sum(needed[name], needed[name]), usualCapacity[name]
		if withOthers := sum(twice, twice); withOthers.Cmp(usual) > 0 {
			all[name] = sum(twice, usual)
		}
	}
	return all
}

func sum(a, b resource.Quantity) resource.Quantity {
	a = a.DeepCopy()
	a.Add(b)
	return a
}
