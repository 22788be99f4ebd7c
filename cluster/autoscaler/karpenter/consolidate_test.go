package karpenter

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
)

func priced(name string, price int64, isSpot bool) *offering {
	return &offering{Group: &fleet.Group{Pool: &fleet.Pool{Price: price}}, market: market{instanceType: name, spot: isSpot}}
}

func TestCandidatesAreOrderedBySavingsForTheirCost(t *testing.T) {
	node := func(name string, price int64, pods ...string) *candidate {
		n := &autoscaler.Node{Node: fromYAML[corev1.Node](t, "metadata: {name: "+name+"}")}
		for _, text := range pods {
			pod := fromYAML[corev1.Pod](t, text)
			pod.Spec.NodeName = name
			n.Pods = append(n.Pods, &autoscaler.Pod{Pod: pod})
		}
		return newCandidate(n, priced(name, price, false), nil)
	}
	const deletionCost = "metadata: {annotations: {controller.kubernetes.io/pod-deletion-cost: "
	nodes := []*candidate{
		node("important", 100, "spec: {priority: 1000000000}"),
		node("costly", 100, deletionCost+"'300000000'}}"),
		node("two", 100, "{}", "{}"),
		node("one", 100, "{}"),
		node("free", 100, deletionCost+"'-2147483647'}}"),
		node("dear", 400, "{}", "{}"),
	}
	slices.SortStableFunc(nodes, bySavings)
	var got []string
	for _, n := range nodes {
		if got = append(got, n.Name); n.isEmpty() != (n.Name == "free") {
			t.Errorf("%s: empty is %v", n.Name, n.isEmpty())
		}
	}
	if want := "dear free one two costly important"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestNodePoolsTakeTurns(t *testing.T) {
	a, b := &nodePool{}, &nodePool{}
	nodes := []*candidate{{pool: a}, {pool: a}, {pool: b}}
	if got := interleave(nodes); !slices.Equal(got, []*candidate{nodes[0], nodes[2], nodes[1]}) {
		t.Errorf("got %v of %v", got, nodes)
	}
}

func TestWhatMayReplaceNodes(t *testing.T) {
	small, medium, large := priced("small", 10, false), priced("medium", 20, false), priced("large", 40, false)
	smallSpot, largeSpot := priced("small", 4, true), priced("large", 15, true)
	for _, c := range []struct {
		name                 string
		nodes, options, want []*offering
		soldOut              *offering
	}{
		{"cheaper types", []*offering{large}, []*offering{small, medium, large}, []*offering{small, medium}, nil},
		{"only spot if it may be spot", []*offering{large}, []*offering{smallSpot, small}, []*offering{smallSpot}, nil},
		{"nothing while spot is sold out", []*offering{large}, []*offering{small, smallSpot}, nil, smallSpot},
		{"the same type as spot", []*offering{large}, []*offering{largeSpot, large}, []*offering{largeSpot}, nil},
		{"not spot for spot", []*offering{largeSpot}, []*offering{smallSpot, small}, nil, nil},
		{"one for several", []*offering{medium, medium, medium}, []*offering{large}, []*offering{large}, nil},
		{"not the type of one of several", []*offering{medium, large}, []*offering{medium, large}, nil, nil},
	} {
		replacement := &claim{pool: &nodePool{}}
		for _, o := range c.options {
			replacement.options = append(replacement.options, option{offering: o, available: o != c.soldOut})
		}
		var nodes []*candidate
		for _, o := range c.nodes {
			nodes = append(nodes, &candidate{offering: o})
		}
		var got []*offering
		if replacement.undercut(nodes) == "" {
			for _, o := range replacement.options {
				got = append(got, o.offering)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

// The NodePool has two equal nodes, so removing one causes half of all disruption, and must save a quarter of the price of both.
func TestBalancedConsolidationWeighsSavingsAgainstDisruption(t *testing.T) {
	for _, c := range []struct {
		replacement    int64
		balanced, want bool
	}{{50, true, true}, {51, true, false}, {99, false, true}} {
		p := &nodePool{balanced: c.balanced}
		all := []*candidate{{offering: priced("a", 100, false), pool: p, cost: 3}, {offering: priced("a", 100, false), pool: p, cost: 3}}
		todo := command{nodes: all[:1], replacements: []*claim{{options: []option{{offering: priced("b", c.replacement, false)}}}}}
		if got := todo.isBalanced(all); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
