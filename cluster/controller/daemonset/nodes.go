package daemonset

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// fit says what a node is to a DaemonSet.
type fit struct {
	// run: it should have a pod. stay: a pod that it has may stay, which is less where a taint keeps only new pods off.
	run, stay bool
}

// rule decides which nodes suit one generation of a DaemonSet.
type rule struct {
	generation  int64
	nodeName    string
	affinity    nodeaffinity.RequiredNodeAffinity
	tolerations []corev1.Toleration
	known       map[string]fit // by node, until its labels or taints change
	// nodes are all nodes in order of name, or nil after any of them has come, gone, or changed in these fields.
	nodes []fittedNode
	// placed is nil until the pods have been claimed.
	placed *placement
}

// fittedNode is a node as it was when its labels or taints changed last.
type fittedNode struct {
	fit
	name string
	node *corev1.Node
}

func (r *rule) fitAll(nodes *client.Informer) []fittedNode {
	if r.nodes == nil {
		for _, node := range api.Items[*corev1.Node](nodes.List("", nil)) {
			r.nodes = append(r.nodes, fittedNode{fit: r.fit(node), name: node.Name, node: node})
		}
	}
	return r.nodes
}

func newRule(ds *appsv1.DaemonSet) *rule {
	spec := &ds.Spec.Template.Spec
	return &rule{
		generation: ds.Generation, nodeName: spec.NodeName, affinity: nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *spec}),
		tolerations: Tolerations(spec), known: make(map[string]fit),
	}
}

func (r *rule) fit(node *corev1.Node) fit {
	f, ok := r.known[node.Name]
	if !ok {
		f = r.decide(node)
		r.known[node.Name] = f
	}
	return f
}

func (r *rule) decide(node *corev1.Node) fit {
	if r.nodeName != "" && r.nodeName != node.Name {
		return fit{}
	}
	if matches, _ := r.affinity.Match(node); !matches { // A term that cannot be parsed matches nothing.
		return fit{}
	}
	return fit{
		run:  r.tolerates(node, corev1.TaintEffectNoExecute) && r.tolerates(node, corev1.TaintEffectNoSchedule),
		stay: r.tolerates(node, corev1.TaintEffectNoExecute),
	}
}

func (r *rule) tolerates(node *corev1.Node, effect corev1.TaintEffect) bool {
	ofEffect := func(t *corev1.Taint) bool { return t.Effect == effect }
	_, untolerated := corev1helpers.FindMatchingUntoleratedTaint(klog.Logger{}, node.Spec.Taints, r.tolerations, ofEffect, false)
	return !untolerated
}

// rules are those of all DaemonSets, by uid.
type rules map[types.UID]*rule

func (all rules) of(ds *appsv1.DaemonSet) *rule {
	r := all[ds.UID]
	if r == nil || r.generation != ds.Generation {
		r = newRule(ds)
		all[ds.UID] = r
	}
	return r
}

// forget drops what is known of a node.
func (all rules) forget(node string) {
	for _, r := range all { //sim:unordered each forgets by itself
		delete(r.known, node)
		r.nodes = nil
	}
}
