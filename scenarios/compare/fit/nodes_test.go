package fit

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/planning"
)

const m5 = "node.kubernetes.io/instance-type: m5.xlarge"

func modelOfDump(t *testing.T, d *dumpOf) *model {
	t.Helper()
	s := d.scenario(t, "")
	twin, err := planning.TwinOf(s)
	if err != nil {
		t.Fatal(err)
	}
	m, err := modelOf(t.Context(), s, twin, Options{})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func counts(l sizing) (all []int) {
	for _, c := range l {
		all = append(all, c.count)
	}
	return all
}

// Nodes have 4 CPUs, and the zones a, b and c in turn.
func TestBoundsGiveTheFewestNodes(t *testing.T) {
	nine := func() *dumpOf { return new(dumpOf).pool("w", 9, "", "") }
	on := func(pods int) []string { return slices.Repeat(nine().nodes, 4)[:pods] }
	const taint, toleration = "taints: [{key: k, effect: NoSchedule}]", "tolerations: [{key: k}], nodeSelector: {eks.amazonaws.com/nodegroup: t}"
	for _, c := range []struct {
		name string
		dump *dumpOf
		want []int
	}{
		{"a second zone", nine().replicaSet("web", podSpec("1", ""), "", on(2)...), []int{2}},
		{"12 CPUs after the loss of a zone", nine().replicaSet("web", podSpec("1", ""), "", on(12)...), []int{5}},
		{"three nodes for pods that repel each other", nine().replicaSet("web", podSpec("10m", apart), "", on(3)...), []int{5}},
		{"large pods leave rests", nine().replicaSet("web", podSpec("2100m", ""), "", on(4)...), []int{6}},
		{"too little room today", nine().replicaSet("web", podSpec("1", ""), "", on(30)...), []int{9}},
		{"two nodes in the zone of a selector", nine().replicaSet("web", podSpec("1", "nodeSelector: {topology.kubernetes.io/zone: b}"), "", "w-1"), []int{4}},
		{"a tainted pool", nine().pool("t", 3, "", taint).replicaSet("web", podSpec("1", toleration), "", "t-0"), []int{2, 0}},
		{"spot nodes replace no others", nine().pool("s", 3, "eks.amazonaws.com/capacityType: SPOT", "").replicaSet("web", podSpec("1", ""), "", on(5)...), []int{2, 2}},
		{"an assumed node stays", nine().replicaSet("web", podSpec("1", ""), "", "w-0", "unknown"), []int{2, 1}},
		{"the control plane stays", nine().pool("c", 3, `node-role.kubernetes.io/control-plane: ""`, taint).replicaSet("web", podSpec("1", ""), "", on(2)...), []int{3, 2}},
	} {
		s := &search{model: modelOfDump(t, c.dump)}
		// These cases are about capacity. TestWhatLimitsTheNodes has the other bounds.
		s.bounds = slices.DeleteFunc(s.bounds, func(b bound) bool { return b.lacking != "" })
		if got := counts(s.cheapest(0, false)); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestTypesThatAreOffered(t *testing.T) {
	for _, c := range []struct {
		name, labels, spec string
		with, without      []string
	}{
		{"EC2", m5, podSpec("1", ""), []string{"c6a.large", "m5.2xlarge"}, []string{"m5.xlarge", "m6g.xlarge", "t3.xlarge", "g5.xlarge"}},
		{"a large pod", m5, podSpec("3", ""), []string{"c6a.xlarge"}, []string{"c6a.large"}},
		{"a selector", m5, podSpec("1", "nodeSelector: {"+m5+"}"), nil, []string{"c6a.xlarge"}},
		{"another cloud", "node.kubernetes.io/instance-type: n2-standard-4", podSpec("1", ""), nil, []string{"c6a.xlarge"}},
	} {
		var names []string
		for _, o := range modelOfDump(t, new(dumpOf).pool("w", 2, c.labels, "").replicaSet("web", c.spec, "", "w-0")).pools[0].offers {
			names = append(names, o.name)
		}
		offered := func(name string) bool { return slices.Contains(names, name) }
		if slices.ContainsFunc(c.with, func(name string) bool { return !offered(name) }) || slices.ContainsFunc(c.without, offered) {
			t.Errorf("%s: got %v, want %v and not %v", c.name, names, c.with, c.without)
		}
	}
}

// The bounds allow two nodes in each pool, and the simulation is replaced by a rule that wants more.
func TestSearchFindsWhatOnlyTheSimulationKnows(t *testing.T) {
	d := new(dumpOf).pool("m", 20, "", "").pool("w", 20, "", "")
	for _, pool := range []string{"m", "w"} {
		d.replicaSet(pool, podSpec("1", "nodeSelector: {eks.amazonaws.com/nodegroup: "+pool+"}"), "", pool+"-0")
	}
	m := modelOfDump(t, d)
	s := &search{model: m, best: m.today(), passes: func(l sizing) bool { return l[0].count >= 7 && l[1].count >= 3 }}
	if s.run(); !slices.Equal(counts(s.best), []int{7, 3}) {
		t.Errorf("got %v, want 7 and 3", counts(s.best))
	}
}

func TestFewerNodesAreConfirmedByADrill(t *testing.T) {
	// The bounds know nothing of anti-affinity between workloads, and propose two nodes.
	d := new(dumpOf).pool("w", 4, m5, "").replicaSet("web", podSpec("1", ""), "", "w-0").replicaSet("other", podSpec("1", apart), "", "w-1")
	plan, err := Nodes(t.Context(), d.scenario(t, ""), Options{KeepTypes: true})
	if err != nil {
		t.Fatal(err)
	}
	const perMonth = 140.16 // $0.192 for 730 hours
	if !plan.Smaller || plan.Found.Nodes != 3 || plan.SavedPerMonth == nil || *plan.SavedPerMonth != perMonth || !slices.Equal(plan.Pools[0].Removed, []string{"w-3"}) {
		t.Errorf("got %+v, want 3 nodes", plan)
	}
	if c := plan.Candidates; len(c) != 2 || c[0].Result != Failed || c[1].Result != Passed || plan.Trials.Zones < 2 || plan.Trials.Nodes < 2 {
		t.Errorf("got the candidates %+v and the trials %+v, want one that has failed and one that has passed", c, plan.Trials)
	}
	var file strings.Builder
	if err := plan.WriteCluster(&file, "out"); err != nil || !strings.Contains(file.String(), "from: ../dump.yaml") || !strings.Contains(file.String(), "count: 3") {
		t.Errorf("got the file %s, %v", &file, err)
	}
}

func TestSmallestClusterWithoutPrices(t *testing.T) {
	plan, err := Nodes(t.Context(), new(dumpOf).pool("w", 2, "", "").replicaSet("web", podSpec("1", ""), "", "w-0", "w-1").scenario(t, ""), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if plan.Smaller || plan.Found != plan.Today || plan.SavedPerMonth != nil || plan.Today.PerMonth != nil || !hasNote(plan.Notes, codeNoPrices) || plan.Pools[0].Limit == "" {
		t.Errorf("got %+v, want today's nodes without a price", plan)
	}
}
