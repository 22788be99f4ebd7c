package drill

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

func TestWorkloadsOfOneNodeAreOneFinding(t *testing.T) {
	d := twoZones()
	for i := range 12 {
		d = d.deployment(fmt.Sprint("web", i), podSpec("10m", ""), "a", "a")
	}
	r := d.deployment("pinned", podSpec("10m", "nodeSelector: {kubernetes.io/hostname: b}"), "b").drill(t, "", Options{TryFixes: true}, NodeLoss, ZoneLoss)
	var b strings.Builder
	if err := r.Sheet().WriteTerminal(&b, sheet.Screen{Width: 100}); err != nil {
		t.Fatal(err)
	}
	found := r.Sheet().Findings
	if len(found) != 2 || !strings.Contains(found[0].Text, "nodeSelector") || len(found[1].Affects) != 12 ||
		!strings.Contains(found[1].Facts[0].Text, "spread its pods") || strings.Count(b.String(), "\n") > sheet.Height {
		t.Errorf("want the lasting harm first, and then one finding for node a, on one screen:\n%s", &b)
	}
}

func TestSingleReplicasAreOneWarningWithTheLongestOutage(t *testing.T) {
	d := twoZones().deployment("w7", slowPodSpec(100), "b")
	for i := range 7 {
		d.deployment(fmt.Sprint("w", i), podSpec("10m", "volumes: [{name: data, emptyDir: {}}]"), "a")
	}
	r := d.drill(t, "", Options{TryFixes: true}, NodeLoss, ZoneLoss)
	checkCauses(t, r, "single-replica warns")
	checkShown(t, r, "deployment/w7 and 7 more", "takes deployment/w7 down for 7m")
	var b strings.Builder
	if err := r.Sheet().WriteTerminal(&b, sheet.Screen{Width: 100}); err != nil {
		t.Fatal(err)
	}
	if row := newOverview(r).tables()[0].Table[1]; row[0].Text != "deployment/w7" || r.Causes[0].Advice != "" || strings.Count(b.String(), "\n") > sheet.Height {
		t.Errorf("want w7 first, no advice to add replicas, and one screen:\n%s", &b)
	}
}

func TestStatefulSetsThatWaitForLostNodesAreOneCause(t *testing.T) {
	d := twoZones().statefulSet("db", "a", "b").statefulSet("queue", "a", "b")
	checkCauses(t, d.drill(t, "", Options{NoRepair: true}, NodeLoss), "stuck")
	checkCauses(t, d.drill(t, "", Options{}, NodeLoss), "")
}

func TestCausesInDumps(t *testing.T) {
	small := podSpec("100m", "")
	secondPod := threeZones().pods("feed", "example.com/v1", "Feed", "feed", small, "a", "b", "c").budget("kept", "minAvailable: 1").
		replace("feed-1, namespace: default, labels: {app: feed", "feed-1, namespace: default, labels: {app: kept")
	postgres := threeZones().pods("db", "postgresql.cnpg.io/v1", "Cluster", "db", small, "a", "b", "c").budget("primary", "minAvailable: 1").budget("replica", "minAvailable: 1").
		replace("db-0, namespace: default, labels: {app: db", "db-0, namespace: default, labels: {cnpg.io/instanceRole: primary", "app: db", "cnpg.io/instanceRole: replica", "app: ", "cnpg.io/instanceRole: ")
	azure := new(dumped).node("a", `"0"`, "main", "").node("b", `"1"`, "main", "").deployment("web", small, "a", "b").
		replace("eks.amazonaws.com/nodegroup", "kubernetes.azure.com/agentpool", "kind: Node\n", "kind: Node\nspec: {providerID: 'azure:///subscriptions/0'}\n")
	servers := new(dumped).node("a", "north", "servers", "node-role.kubernetes.io/control-plane: 'true'").node("b", "north", "agents", "").deployment("web", small, "a").deployment("cron", small, "b")
	for name, c := range map[string]struct {
		dump        *dumped
		kind        TrialKind
		want, shown string
	}{
		"a budget for an operator's second pod": {secondPod, PoolUpgrade, "budget", "default/kept"},
		"a primary that is switched over":       {postgres, PoolUpgrade, "", "upgrade of a pool"},
		"fault domains":                         {azure, ZoneLoss, "", "is a fault domain"},
		"servers without a taint":               {servers, PoolLoss, "", "the loss of the pool agents takes all replicas of deployment/cron"},
		"an owner that is no controller": {
			twoZones().pods("c", "operators.coreos.com/v1alpha1", "CatalogSource", "c", small, "a").replace("controller: true", "controller: false"),
			PoolUpgrade, "single-replica warns", "upgrade of a pool 0 of 1 after",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := c.dump.drill(t, "", Options{}, c.kind, RollOut)
			checkCauses(t, r, c.want)
			checkShown(t, r, c.shown, "!loss of a zone (")
		})
	}
}

func TestWorkersOfKindAreDrilled(t *testing.T) {
	folder := t.TempDir()
	for name, text := range map[string]string{
		"cluster.yaml": "cluster: {clusterConfiguration: kind.yaml}",
		"kind.yaml":    "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{role: control-plane}, {role: worker}, {role: worker}]",
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	kind, err := compose.FromCluster(filepath.Join(folder, "cluster.yaml"), compose.ClusterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(t.Context(), fromManifest(t, deployment("replicas: 2", "", probe), manifests.Options{Cluster: kind}),
		Options{Seed: 1, Skip: allBut(NodeLoss, Drain)})
	if err != nil {
		t.Fatal(err)
	}
	if o := r.Workloads[0].outcomeOf(nodeLoss); r.Failed() || o.Lowest != 1 || !strings.Contains(o.Target, "worker") {
		t.Errorf("failed %v: %+v", r.Failed(), o)
	}
}

func TestParsedResultShowsTheSameFindings(t *testing.T) {
	r := twoZones().deployment("web", podSpec("100m", ""), "a", "a").deployment("pinned", podSpec("100m", "nodeSelector: {kubernetes.io/hostname: b}"), "b").
		drill(t, "", Options{TryFixes: true, Accept: accepting(t, "workload: deployment/pinned, harm: outage")}, NodeLoss)
	var b bytes.Buffer
	if err := r.WriteJSON(&b); err != nil {
		t.Fatal(err)
	}
	parsed, err := Parse(b.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	if got, want := parsed.Sheet(), r.Sheet(); len(want.Findings) != 2 || got.Reason != want.Reason || !reflect.DeepEqual(got.Findings, want.Findings) {
		t.Errorf("got %s: %+v\nwant %s: %+v", got.Reason, got.Findings, want.Reason, want.Findings)
	}
}
