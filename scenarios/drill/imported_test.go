package drill

import (
	"bytes"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// dumped builds the text of a dump.
type dumped struct{ strings.Builder }

// node adds a node with 2 cores.
func (d *dumped) node(name, zone, pool, labels string) *dumped {
	fmt.Fprintf(d, `---
apiVersion: v1
kind: Node
metadata: {name: %[1]s, labels: {kubernetes.io/hostname: %[1]s, topology.kubernetes.io/zone: %s, eks.amazonaws.com/nodegroup: %s, %s}}
status: {capacity: &size {cpu: "2", memory: 8Gi, pods: "110"}, allocatable: *size, conditions: [{type: Ready, status: "True"}]}
`, name, zone, pool, labels)
	return d
}

func podSpec(cpu, more string) string {
	return fmt.Sprintf(`containers: [{name: c, image: "app:1", resources: {requests: {cpu: %s}}}], %s`, cpu, more)
}

func deploymentOf(name string, replicas int, spec string) string {
	return fmt.Sprintf(`---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: default, uid: %[1]s}
spec: {replicas: %[2]d, selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s}}, spec: {%[3]s}}}
`, name, replicas, spec)
}

// deployment adds a Deployment with a pod on each of the nodes. The pod is not ready if its node is followed by "!".
func (d *dumped) deployment(name, spec string, nodes ...string) *dumped {
	fmt.Fprintf(d, `%[4]s---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  {name: %[1]s-1, namespace: default, uid: %[1]s-1, labels: &labels {app: %[1]s, pod-template-hash: "1"},
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: %[1]s, uid: %[1]s, controller: true}]}
spec: {replicas: %[2]d, selector: {matchLabels: *labels}, template: {metadata: {labels: *labels}, spec: {%[3]s}}}
`, name, len(nodes), spec, deploymentOf(name, len(nodes), spec))
	return d.pods(name, "apps/v1", "ReplicaSet", name+"-1", spec, nodes...)
}

func (d *dumped) pods(app, apiVersion, kind, owner, spec string, nodes ...string) *dumped {
	for i, text := range nodes {
		node, unready := strings.CutSuffix(text, "!")
		fmt.Fprintf(d, `---
apiVersion: v1
kind: Pod
metadata:
  {name: %[4]s-%[5]d, namespace: default, labels: {app: %[1]s, pod-template-hash: "1"},
  ownerReferences: [{apiVersion: %[2]s, kind: %[3]s, name: %[4]s, uid: %[4]s, controller: true}]}
spec: {nodeName: %[6]s, %[7]s}
status: {phase: Running, conditions: [{type: Ready, status: %[8]q}]}
`, app, apiVersion, kind, owner, i, node, spec, map[bool]string{true: "False", false: "True"}[unready])
	}
	return d
}

func budgetOf(app, limit string) string {
	return fmt.Sprintf(`---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: %[1]s, namespace: default}
spec: {%[2]s, selector: {matchLabels: {app: %[1]s}}}
`, app, limit)
}

func (d *dumped) budget(app, limit string) *dumped {
	d.WriteString(budgetOf(app, limit))
	return d
}

func twoZones() *dumped {
	return new(dumped).node("a", "north", "main", "").node("b", "south", "main", "")
}

func threeZones() *dumped { return twoZones().node("c", "east", "main", "") }

func (d *dumped) statefulSet(name string, nodes ...string) *dumped {
	spec := podSpec("100m", "")
	d.WriteString(asStatefulSet(deploymentOf(name, len(nodes), spec)))
	return d.pods(name, "apps/v1", "StatefulSet", name, spec, nodes...)
}

// replace takes pairs of an old and a new text.
func (d *dumped) replace(pairs ...string) *dumped {
	changed := new(dumped)
	changed.WriteString(strings.NewReplacer(pairs...).Replace(d.String()))
	return changed
}

func (d *dumped) scenario(t *testing.T) *scenarios.Scenario {
	t.Helper()
	s, err := compose.FromCluster("dump.yaml", compose.ClusterOptions{Read: func(path string) ([]byte, error) {
		if path != "dump.yaml" {
			return nil, fs.ErrNotExist
		}
		return []byte(d.String()), nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// drill runs the given kinds of trials, or all, after a change unless that is empty.
func (d *dumped) drill(t *testing.T, change string, o Options, kinds ...TrialKind) *Result {
	t.Helper()
	s := d.scenario(t)
	var err error
	if change != "" {
		o.Before = s
		s, err = scenarios.FromManifests([]string{"change.yaml"},
			manifests.Options{Cluster: s, Read: func(string) ([]byte, error) { return []byte(change), nil }})
		if err != nil {
			t.Fatal(err)
		}
	}
	o.Seed, o.Skip = 1, func(k TrialKind) bool { return len(kinds) > 0 && !slices.Contains(kinds, k) }
	r, err := Run(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// checkShown checks the terminal output, with single spaces between words. A text that begins with "!" must be absent.
func checkShown(t *testing.T, r *Result, texts ...string) {
	t.Helper()
	var b bytes.Buffer
	if err := r.Sheet().WriteTerminal(&b, sheet.Screen{Width: 120, Verbose: true}); err != nil {
		t.Fatal(err)
	}
	words := strings.Join(strings.Fields(b.String()), " ")
	for _, text := range texts {
		if wanted, absent := strings.CutPrefix(text, "!"); strings.Contains(words, wanted) == absent {
			t.Errorf("want %q in\n%s", text, &b)
		}
	}
}

// checkFindings checks the findings that are not excused, as "OBJECT CODE TRIAL".
func checkFindings(t *testing.T, r *Result, want ...string) {
	t.Helper()
	var got []string
	for _, f := range r.Findings {
		if f.Excuse == "" {
			got = append(got, fmt.Sprint(f.Object, " ", f.Code, " ", f.Reason))
		}
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) || r.Failed() != (len(want) > 0) {
		t.Errorf("findings: got %q, want %q", got, want)
	}
}

// checkCauses checks the causes, as "KIND[ warns][ fixed], ...", and that only they fail the drill.
func checkCauses(t *testing.T, r *Result, want string) {
	t.Helper()
	var got []string
	failing := 0
	for _, c := range r.Causes {
		text := string(c.Kind)
		if c.Warning {
			text += " warns"
		} else {
			failing++
		}
		if len(c.Fixes) > 0 {
			text += " fixed"
		}
		got = append(got, text)
	}
	if strings.Join(got, ", ") != want || len(r.Findings) != failing {
		t.Errorf("causes: got %q, want %q; findings: %+v", got, want, r.Sheet().Findings)
	}
}

func TestFullClusterInOneZone(t *testing.T) {
	r := new(dumped).node("a", "north", "main", "").node("b", "north", "main", "").deployment("till", podSpec("1500m", ""), "a", "b").drill(t, "", Options{NoRepair: true})
	checkShown(t, r, "5 trials on 2 nodes (6 with their equivalents)", "loss of a node (1 for 2) 1 of 2 never", "loss of a zone 0 of 2 never", "loss of a pool 0 of 2 never",
		"upgrade of a pool 1 of 2 after", "roll-out 2 of 2 never finishes", "the loss of the zone north takes every workload down",
		"the upgrade of the pool main (2 nodes, surge 1) takes 2m", "Insufficient cpu", "lost nodes stay down",
		`- {workload: "deployment/till", trial: NodeLoss, harm: degraded, lowest: 1, reason: WHY}`)
	checkFindings(t, r, "deployment/till not-recovered NodeLoss", "deployment/till not-recovered RollOut", "zone north single-zone ZoneLoss")
}

func TestLossRanksWorkloadsAndNamesSinglePoints(t *testing.T) {
	small := podSpec("100m", "")
	r := twoZones().deployment("spread", small, "a", "b").deployment("together", podSpec("100m", "nodeSelector: {eks.amazonaws.com/nodegroup: main}"), "a", "a").deployment("single", small, "b").
		deployment("pinned", podSpec("100m", "nodeSelector: {kubernetes.io/hostname: b}"), "b").deployment("limping", small, "a", "b", "b!").
		pods("db", "example.com/v1", "Database", "db", small, "a", "b").drill(t, "", Options{NoRepair: true}, NodeLoss)
	var ranking []string
	for _, w := range r.Workloads {
		ranking = append(ranking, w.Name+" "+string(w.Harm))
	}
	if want := []string{
		"deployment/pinned down", "deployment/together outage", "deployment/single outage", "database/db unknown", "deployment/limping interrupted", "deployment/spread interrupted",
	}; !slices.Equal(ranking, want) {
		t.Errorf("ranking: got %q, want %q", ranking, want)
	}
	checkFindings(t, r, "deployment/pinned not-recovered NodeLoss", "deployment/together all-replicas-lost NodeLoss")
	checkShown(t, r, "all replicas of deployment/together run on the node a", "database/db loss of a node (2) 1 of 2 not simulated", "deployment/limping loss of a node (2) 1 of 2 after",
		"the loss of the node b takes all replicas of deployment/pinned, deployment/single, and those of deployment/pinned for good", "0 of 1 never (fails)",
		"1. only the lost machines satisfy the nodeSelector of deployment/pinned", "2. all replicas of deployment/together", "!None selects these pods", "the loss of the node a takes all replicas of deployment/together")
	if v := r.Cluster.Trials[0].Victims[0]; len(v.Moves) != 2 || v.Moves[0].From != "a" || v.Moves[0].To != "b" {
		t.Errorf("the pods of %s moved like this: %+v", v.Workload, v.Moves)
	}
}

func TestUpgradeFindsAllBudgetsThatBlock(t *testing.T) {
	small := podSpec("100m", "")
	r := twoZones().deployment("first", small, "a").budget("first", "minAvailable: 1").deployment("last", small, "b", "b").budget("last", "maxUnavailable: 0").
		deployment("fine", small, "a", "a").budget("fine", "maxUnavailable: 1").deployment("sick", small, "a", "b!").budget("sick", "minAvailable: 1").
		pods("db", "example.com/v1", "Database", "db", small, "a", "b").budget("db", "minAvailable: 1").drill(t, "", Options{TryFixes: true}, PoolUpgrade)
	checkFindings(t, r, "deployment/first drain-blocked PoolUpgrade", "deployment/last drain-blocked PoolUpgrade")
	checkShown(t, r, "the budget default/first of deployment/first blocks the upgrade of the pool main at a", "the budget default/last of deployment/last blocks the upgrade of the pool main at b",
		"the budget default/sick of deployment/sick blocks", "deployment/fine upgrade of a pool 1 of 2 after", "database/db upgrade of a pool 1 of 2 after",
		"!budget default/db", "Not counted: an upgrade is blocked while pods of deployment/sick are unhealthy", "is blocked at 2 nodes; it would otherwise take 2m", "maxUnavailable: 1", "the budget protects the only replica")
}

// A roll-out that never finishes must not take the room that the next one needs.
func TestRollOutsDoNotInfluenceEachOther(t *testing.T) {
	r := new(dumped).node("a", "north", "main", "").deployment("big", podSpec("1200m", ""), "a").deployment("small", podSpec("300m", ""), "a").drill(t, "", Options{}, RollOut)
	checkFindings(t, r, "deployment/big not-recovered RollOut")
	checkShown(t, r, "deployment/small roll-out 1 of 1 not affected")
}

func TestOnlyEquivalentNodesShareATrial(t *testing.T) {
	spec := podSpec("100m", "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: disk, operator: Exists}]}}]}}")
	d := twoZones().node("a2", "north", "main", "unused: x").node("c", "north", "other", "").node("d", "north", "main", "disk: ssd").node("e", "north", "main", "")
	d.WriteString(strings.Replace(new(dumped).node("f", "north", "main", "").String(), "8Gi", "4Gi", 1))
	d.node("g", "north", "main", "").WriteString("spec: {taints: [{key: old, effect: PreferNoSchedule}]}\n")
	survey := surveyed(t, d.deployment("web", spec, "a", "a2", "b", "c", "d", "e", "e", "f", "g").scenario(t), Options{Skip: allBut(NodeLoss)})
	var got []string
	for _, trial := range survey.plan {
		got = append(got, strings.Join(append([]string{trial.Target}, trial.Equivalent...), "="))
	}
	if want := []string{"a=a2", "b", "c", "d", "e", "f", "g"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAcceptedWeaknessesAreShownAndExcused(t *testing.T) {
	accepted, err := ParseAccepted("known.yaml", []byte(`accept:
- {workload: deployment/default/together, reason: a cache}
- {workload: deployment/pin*, harm: outage, reason: can wait}
- {workload: deployment/gone, reason: old}
`))
	if err != nil {
		t.Fatal(err)
	}
	r := twoZones().deployment("together", podSpec("100m", ""), "a", "a").deployment("pinned", podSpec("100m", "nodeSelector: {kubernetes.io/hostname: a}"), "a").
		drill(t, "", Options{Accept: accepted}, NodeLoss)
	checkFindings(t, r, "deployment/pinned not-recovered NodeLoss")
	checkShown(t, r, "(accepted)", "a cache (known.yaml:2)", "this is worse than what known.yaml:3 accepts", "known.yaml:4 accepts nothing", "!known.yaml:3 accepts nothing")
}

func TestWebhooksAndHostFoldersAreNotOverlooked(t *testing.T) {
	const hostPath = `containers: [{name: c, image: "app:1", volumeMounts: [{name: d, mountPath: /d}]}], volumes: [{name: d, hostPath: {path: /data}}]`
	d := twoZones().deployment("policy", podSpec("100m", ""), "a").deployment("mesh", podSpec("100m", ""), "b").deployment("files", hostPath, "b")
	for name, more := range map[string]string{"policy": "", "mesh": "objectSelector: {matchLabels: {inject: always}}"} {
		fmt.Fprintf(d, `---
{apiVersion: v1, kind: Service, metadata: {name: %[1]s, namespace: default}, spec: {selector: {app: %[1]s}, ports: [{port: 443}]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: %[1]s}
webhooks:
- {name: %[1]s.example.com, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {name: %[1]s, namespace: default}},
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}], %[2]s}
`, name, more)
	}
	r := d.drill(t, "", Options{}, NodeLoss)
	checkFindings(t, r, "deployment/policy not-recovered NodeLoss", "deployment/policy dependency-down NodeLoss")
	checkShown(t, r, "stops the creation of the pods that the webhook mesh.example.com checks")
	checkShown(t, r, "the webhook policy.example.com can lock the cluster out", "deployment/files may keep data in the hostPath /data")
}

func TestHarmWhileAChangeIsAppliedFails(t *testing.T) {
	spec := podSpec("1500m", "")
	change := `{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}
---
apiVersion: batch/v1
kind: Job
metadata: {name: urgent}
spec: {template: {spec: {restartPolicy: Never, ` + podSpec("1500m", "priorityClassName: high, nodeSelector: {kubernetes.io/hostname: a}") + "}}}\n" +
		strings.Replace(deploymentOf("idle", 0, spec), ", uid: idle", "", 1)
	r := twoZones().deployment("web", spec, "a").deployment("idle", spec, "b").drill(t, change, Options{}, RollOut)
	checkFindings(t, r, "deployment/web harmed-by-change ", "deployment/idle harmed-by-change ")
	checkShown(t, r, "found 2 causes", "deployment/web: applying the change preempts 1 pod, and 0 of 1 serve",
		"deployment/idle: the change leaves it without a ready pod",
		`- {workload: "deployment/idle", trial: Change, harm: down, reason: WHY}`)
}

func TestAShardKnowsTheTrialsOfAllShards(t *testing.T) {
	o := Options{Batch: batch.Options{Shard: batch.Shard{Number: 1, Of: 2}}}
	if r := twoZones().deployment("web", podSpec("100m", ""), "a", "b").drill(t, "", o, ZoneLoss); r.Trials != 1 || r.Cluster.OfAllShards != 2 {
		t.Errorf("got %d of %d trials, want 1 of 2", r.Trials, r.Cluster.OfAllShards)
	}
}

// A roll-out loses no node, so another node would not help.
func TestARollOutIsNotPutDownToTheOnlyNode(t *testing.T) {
	const slow = "containers: [{name: app, image: 'app:1', readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 10}}]"
	d := new(dumped).node("a", "north", "main", "").deployment("web", slow, "a")
	r := d.replace("replicas: 1, selector: {matchLabels: {app: web}}", "replicas: 1, strategy: {rollingUpdate: {maxUnavailable: 1}}, "+
		"selector: {matchLabels: {app: web}}").drill(t, "", Options{}, NodeLoss, RollOut)
	i := slices.IndexFunc(r.Causes, func(c *Cause) bool { return slices.Contains(c.Trials, RollOut) })
	if i < 0 || r.Causes[i].Kind == CauseSingleNode {
		t.Errorf("the roll-out has no cause of its own: %+v", r.Sheet().Findings)
	}
}
