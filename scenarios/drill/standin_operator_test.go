package drill_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/standin"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps/upgrade"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	postgres = "apiVersion: postgresql.cnpg.io/v1, kind: Cluster, controller: true"
	strimzi  = "apiVersion: core.strimzi.io/v1beta2, kind: StrimziPodSet, controller: true"
	cloneSet = "apiVersion: apps.kruise.io/v1alpha1, kind: CloneSet, controller: true"
	longhorn = "apiVersion: longhorn.io/v1beta2, kind: InstanceManager, controller: true"
	catalog  = "apiVersion: operators.coreos.com/v1alpha1, kind: CatalogSource"
	stateful = "apiVersion: apps/v1, kind: StatefulSet, controller: true"
	primary  = "cnpg.io/instanceRole: primary"
	replica  = "cnpg.io/instanceRole: replica"
	spilo    = `---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: a, namespace: default, uid: a}
spec:
  replicas: %d
  selector: {matchLabels: {application: spilo}}
  template: {metadata: {labels: {application: spilo}}, spec: {containers: [{name: c, image: "app:1"}]}}
`
	master = "application: spilo, spilo-role: master"
)

var builtIn *standin.Table

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// pods returns the pods a-0, a-1 and so on. Each place is a node, followed by labels.
func pods(owner string, places ...string) (text string) {
	for i, place := range places {
		node, labels, _ := strings.Cut(place, " ")
		text += fmt.Sprintf(`---
apiVersion: v1
kind: Pod
metadata: {name: a-%d, namespace: default, labels: {%s}, ownerReferences: [{name: a, uid: a, %s}]}
spec: {nodeName: %s, containers: [{name: c, image: "app:1"}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
`, i, labels, owner, node)
	}
	return text
}

func withSpec(pods, fields string) string {
	return strings.ReplaceAll(pods, "spec: {", "spec: {"+fields+", ")
}

func budget(name, limit, labels string) string {
	return fmt.Sprintf(`---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: %s, namespace: default}
spec: {%s, selector: {matchLabels: {%s}}}
`, name, limit, labels)
}

type standInWorld struct {
	*scenarios.Execution
	t *testing.T
}

func startStandIn(t *testing.T, dump string) standInWorld {
	t.Helper()
	for i := range 3 {
		dump += fmt.Sprintf(`---
apiVersion: v1
kind: Node
metadata: {name: n%[1]d, labels: {kubernetes.io/hostname: n%[1]d, eks.amazonaws.com/nodegroup: main}}
status: {capacity: &size {cpu: "2", memory: 8Gi, pods: "110"}, allocatable: *size, conditions: [{type: Ready, status: "True"}]}
`, i+1)
	}
	s, err := compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader(dump)})
	must(t, err)
	run, err := scenarios.Start(s, scenarios.Options{Seed: 1, Duration: 24 * time.Hour})
	must(t, err)
	t.Cleanup(func() { run.Close() })
	w := standInWorld{run, t}
	w.pass(time.Minute)
	builtIn.Start(run.Cluster())
	return w
}

func (w standInWorld) pass(d time.Duration) {
	must(w.t, w.RunUntil(w.t.Context(), scenarios.At(w.Now()+d)))
}

func (w standInWorld) kubectl(command string) {
	_, err := w.Kubectl(w.t.Context(), command)
	must(w.t, err)
	w.pass(2 * time.Minute)
}

// ready lists the pods that serve. A primary has a star.
func (w standInWorld) ready() (names []string) {
	for _, pod := range api.Items[*corev1.Pod](w.Cluster().Store().List(api.Pods, "default", nil)) {
		if api.IsPodActive(pod) && api.IsPodReady(pod) {
			names = append(names, pod.Name)
			if pod.Labels["cnpg.io/instanceRole"] == "primary" || pod.Labels["spilo-role"] == "master" {
				names[len(names)-1] += "*"
			}
		}
	}
	return names
}

func (w standInWorld) expect(when, want string) {
	w.t.Helper()
	equal(w.t, when, strings.Join(w.ready(), " "), want)
}

func TestUpgradesAreBlockedOnlyWhereTheOperatorWouldBlock(t *testing.T) {
	const one = "minAvailable: 1"
	roles, masters, brokers := budget("primary", one, primary)+budget("replicas", one, replica), budget("b", one, master), pods(strimzi, "n1", "n1", "n2")
	for _, c := range []struct {
		name, dump, blocks       string
		ready, primaries, lowest int
	}{
		{"switchover", pods(postgres, "n1 "+primary, "n2 "+replica, "n3 "+replica) + roles, "", 3, 1, 2},
		{"primary beside a replica", pods(postgres, "n1 "+primary, "n1 "+replica, "n2 "+replica) + roles, "", 3, 1, 2},
		{"one instance", pods(postgres, "n1 "+primary) + roles, "primary", 1, 1, 0},
		{"Zalando", fmt.Sprintf(spilo, 2) + pods(stateful, "n1 "+master, "n2 application: spilo") + masters, "", 2, 1, 1},
		{"one instance of Zalando", fmt.Sprintf(spilo, 1) + pods(stateful, "n1 "+master) + masters, "", 1, 1, 0},
		{"budget of the second pod", pods(cloneSet, "n1", "n2 role: pinned") + budget("b", one, "role: pinned"), "b", 2, 0, 1},
		{"number", brokers + budget("b", "minAvailable: 2", ""), "", 3, 0, 2},
		{"maxUnavailable", brokers + budget("b", "maxUnavailable: 1", ""), "", 3, 0, 2},
		{"percentage", brokers + budget("b", "minAvailable: 60%", ""), "", 3, 0, 2},
		{"short of its scale", pods(strimzi, "n1") + budget("b", "maxUnavailable: 1", "") + "status: {expectedPods: 2}\n", "b", 1, 0, 0},
		{"per node", pods(longhorn, "n1") + budget("b", one, ""), "", 0, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := startStandIn(t, c.dump)
			u, done, lowest := &upgrade.Upgrade{Cluster: w.Cluster(), Pool: "main"}, false, len(w.ready())
			var err error
			w.Cluster().Operator().Go("upgrade", func(task *sim.Task) { err, done = u.Run(task), true })
			for ; !done; w.pass(time.Second) {
				lowest = min(lowest, len(w.ready()))
			}
			must(t, err)
			w.pass(time.Minute)
			blocks := map[string]bool{}
			for _, b := range u.Blocks {
				blocks[b.Budgets[0].Name] = true
			}
			equal(t, "replaced nodes", len(u.Replaced), 3)
			equal(t, "blocking budgets", strings.Join(api.SortedKeys(blocks), " "), c.blocks)
			equal(t, "fewest ready pods", lowest, c.lowest)
			equal(t, "ready pods afterwards", len(w.ready()), c.ready)
			equal(t, "primaries afterwards", strings.Count(fmt.Sprint(w.ready()), "*"), c.primaries)
		})
	}
}

func TestPodsOfACrashedNodeComeBack(t *testing.T) {
	for _, c := range []struct{ name, dump, evicted, deleted string }{
		{"same name", pods(strimzi, "n1", "n1", "n2"), "a-2", "a-0 a-1 a-2"},
		{"failover", pods(postgres, "n1 "+primary, "n2 "+replica), "a-1*", "a-0 a-1*"},
		{"owner is no controller", pods(catalog, "n1"), "a-0-r1", "a-0-r1"},
		{"not simulated", withSpec(pods(strimzi, "n1"), "schedulerName: other, priority: 5, readinessGates: [{conditionType: a.b/c}]"), "", "a-0"},
		{"by force", withSpec(pods("apiVersion: longhorn.io/v1beta2, kind: ShareManager", "n1"), "restartPolicy: Never"), "a-0", "a-0"},
		{"finite", withSpec(pods(strimzi, "n1"), "restartPolicy: Never"), "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := startStandIn(t, c.dump)
			pod, _ := w.Cluster().Store().Get(api.Pods, "default/a-0")
			equal(t, "owner", health.OwnerOf(w.Cluster().Store(), pod).Ref.Name, "a")
			machine, _ := fault.Machine(w.Cluster(), "n1")
			w.Cluster().Operator().Go("crash", func(*sim.Task) { machine.Crash() })
			w.pass(7 * time.Minute)
			w.expect("after the eviction", c.evicted)
			w.kubectl("delete node n1")
			w.expect("without the Node", c.deleted)
		})
	}
}

func TestAnUnhealthyPodStaysUnhealthy(t *testing.T) {
	w := startStandIn(t, strings.Replace(pods(strimzi, "n1", "n2"), "True", "False", 1))
	w.kubectl("delete pod a-0 a-1")
	w.expect("afterwards", "a-1")
	equal(t, "pods", len(w.Cluster().Store().List(api.Pods, "default", nil)), 2)
}

func TestARefusedPodIsTriedAgain(t *testing.T) {
	w := startStandIn(t, pods(strimzi, "n1")+
		"---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: default}, spec: {hard: {pods: '0'}}}\n")
	w.kubectl("delete pod a-0")
	w.expect("with the quota", "")
	w.kubectl("delete resourcequota q")
	w.expect("without it", "a-0")
}

func TestAPodOfANodeReturnsAfterTheCordon(t *testing.T) {
	w := startStandIn(t, pods(longhorn, "n1"))
	w.kubectl("cordon n1")
	w.expect("cordoned", "")
	w.kubectl("uncordon n1")
	w.expect("uncordoned", "a-0")
}
