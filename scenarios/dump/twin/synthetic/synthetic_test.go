package synthetic

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

func generate(t *testing.T, options Options) *Cluster {
	t.Helper()
	cluster, err := Generate(options)
	if err != nil {
		t.Fatal(err)
	}
	return cluster
}

func TestTheSeedDecidesTheCluster(t *testing.T) {
	first, again := generate(t, Options{Seed: 1, Nodes: 9, Pods: 80}), generate(t, Options{Seed: 1, Nodes: 9, Pods: 80})
	if !reflect.DeepEqual(first, again) {
		t.Error("one seed gave two clusters")
	}
	if reflect.DeepEqual(first, generate(t, Options{Seed: 2, Nodes: 9, Pods: 80})) {
		t.Error("two seeds gave one cluster")
	}
}

func TestPodsHaveOwnersAndFitTheirNodes(t *testing.T) {
	for _, options := range []Options{{Seed: 1, Nodes: 9, Pods: 90}, {Seed: 2, Nodes: 12, Pods: 120, Healthy: true}, {Seed: 3, Nodes: 20, Pods: 600}, {Seed: 4, Nodes: 9, Pods: 90, Sound: true}} {
		nodes, uids := map[string]*corev1.Node{}, map[types.UID]bool{}
		var pods []*corev1.Pod
		for _, object := range generate(t, options).Objects {
			uids[object.GetUID()] = true
			switch object := object.(type) {
			case *corev1.Node:
				nodes[object.Name] = object.DeepCopy()
			case *corev1.Pod:
				pods = append(pods, object)
			}
		}
		if len(nodes) != options.Nodes || len(pods) != options.Pods {
			t.Errorf("%+v: %d nodes and %d pods", options, len(nodes), len(pods))
		}
		for _, pod := range pods {
			if !uids[pod.OwnerReferences[0].UID] {
				t.Errorf("%+v: the owner of %s is missing", options, pod.Name)
			}
			node := nodes[pod.Spec.NodeName]
			if node == nil || pod.Status.Phase == corev1.PodSucceeded {
				continue
			}
			if !labels.SelectorFromSet(pod.Spec.NodeSelector).Matches(labels.Set(node.Labels)) {
				t.Errorf("%+v: %s does not select its node", options, pod.Name)
			}
			for _, c := range pod.Spec.Containers {
				for name, request := range c.Resources.Requests {
					left := node.Status.Allocatable[name]
					left.Sub(request)
					if node.Status.Allocatable[name] = left; left.Sign() < 0 {
						t.Errorf("%+v: %s has too little %s", options, node.Name, name)
					}
				}
			}
		}
	}
}

func TestEachWorkloadOfASoundClusterIsInSeveralZones(t *testing.T) {
	zoneOf, zonesOf := map[string]string{}, map[string]sets.Set[string]{}
	for _, object := range generate(t, Options{Seed: 1, Nodes: 9, Pods: 200, Sound: true}).Objects {
		switch object := object.(type) {
		case *corev1.Node:
			zoneOf[object.Name] = object.Labels[corev1.LabelTopologyZone]
		case *corev1.Pod:
			owner := object.OwnerReferences[0].Name
			zonesOf[owner] = sets.New(zoneOf[object.Spec.NodeName]).Union(zonesOf[owner])
		}
	}
	for owner, used := range zonesOf {
		if used.Len() < 2 {
			t.Errorf("%s is only in %v", owner, sets.List(used))
		}
	}
}

func TestTooManyPodsAreAnError(t *testing.T) {
	if _, err := Generate(Options{Nodes: 9, Pods: 600}); err == nil {
		t.Error("600 pods fit on 9 nodes")
	}
}
