package runtests_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// dumpedNode has 2 CPUs. Its zone is the last letter of its name.
func dumpedNode(name, labels string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Node, metadata: {name: %s, creationTimestamp: "2026-03-01T00:00:00Z",
  labels: {kubernetes.io/hostname: %[1]s, kubernetes.io/os: linux, kubernetes.io/arch: amd64, topology.kubernetes.io/zone: %s, %s}},
  status: {capacity: {cpu: "2", memory: 8Gi, pods: "20"}, conditions: [{type: Ready, status: "True"}]}}`, name, name[len(name)-1:], labels)
}

const inGroup = "eks.amazonaws.com/nodegroup: main, node.kubernetes.io/instance-type: m6i.large"

func setOf(name string, replicas int, podSpec string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s, namespace: default}, spec: {replicas: %d, selector: {matchLabels: {app: %[1]s}},
  strategy: {type: Recreate}, template: {metadata: {labels: {app: %[1]s}}, spec: {%[3]s}}}}`, name, replicas, podSpec)
}

func needing(cpu string) string {
	return "containers: [{name: c, image: 'app:1', resources: {requests: {cpu: " + cpu + "}}}]"
}

// dumpedPod is ready on a node, or pending if that is empty.
func dumpedPod(name, app, owner, node, podSpec string) string {
	status := `{phase: Running, conditions: [{type: Ready, status: "True"}]}`
	if node == "" {
		status = `{phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]}`
	}
	return fmt.Sprintf("{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default, labels: {app: %s, pod-template-hash: abc}, ownerReferences: [%s]},\n  spec: {nodeName: %q, %s}, status: %s}",
		name, app, owner, node, podSpec, status)
}

// dumpedApp is a Deployment with a pod for each of the nodes.
func dumpedApp(name, podSpec string, nodes ...string) string {
	objects := []string{setOf(name, len(nodes), podSpec)}
	for i, node := range nodes {
		owner := fmt.Sprintf("{apiVersion: apps/v1, kind: ReplicaSet, name: %s-abc, uid: uid-%[1]s, controller: true}", name)
		objects = append(objects, dumpedPod(fmt.Sprintf("%s-abc-%d", name, i), name, owner, node, podSpec))
	}
	return strings.Join(objects, "\n---\n")
}

// filesReader counts how often the file dump.yaml is read.
func filesReader(files map[string]string, reads *int) func(string) ([]byte, error) {
	return func(path string) ([]byte, error) {
		text, ok := files[path]
		if !ok {
			return nil, errors.New("no such file")
		}
		if path == "dump.yaml" && reads != nil {
			*reads++
		}
		return []byte(text), nil
	}
}

func dumpFile(objects ...string) map[string]string {
	return map[string]string{"dump.yaml": "---\n" + strings.Join(objects, "\n---\n")}
}

func onDump(t *testing.T, cluster, rest string, objects ...string) *scenarios.Scenario {
	t.Helper()
	s := decode(t, "  cluster: {from: dump.yaml, "+cluster+"}\n"+rest)
	s.Read = filesReader(dumpFile(objects...), nil)
	return s
}

func twoNodesAnd(objects ...string) []string {
	return append([]string{dumpedNode("node-a", inGroup), dumpedNode("node-b", inGroup)}, objects...)
}

// checkImported wants a finding about an object, or none if that is empty, and a note with a code, unless that is empty.
func checkImported(t *testing.T, r *reports.Report, object string, note reports.Code) {
	t.Helper()
	found := slices.ContainsFunc(r.Findings(), func(f reports.Finding) bool { return strings.HasPrefix(f.Object, object) })
	if r.Held() != (object == "") || object != "" && !found {
		t.Errorf("want a finding about %q:\n%s", object, reportText(t, r))
	}
	if slices.ContainsFunc(r.Findings(), func(f reports.Finding) bool { return f.Message == "" }) {
		t.Errorf("a finding has no message:\n%s", reportText(t, r))
	}
	if _, ok := noteOf(r, note); note != "" && !ok {
		t.Errorf("no note %s:\n%s", note, reportText(t, r))
	}
}

const (
	evictA = "  steps: [{kubectl: drain node-a --force}]\n"

	importedNodePool = `{apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: main}, spec: {limits: {cpu: %d}, disruption: {consolidateAfter: 0s},
  template: {spec: {requirements: [], nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: default}}}}}`
	ofKarpenter = "karpenter.sh/nodepool: main, karpenter.sh/capacity-type: on-demand, node.kubernetes.io/instance-type: m6i.large"

	autoscalerStatus = `{apiVersion: v1, kind: ConfigMap, metadata: {name: cluster-autoscaler-status, namespace: kube-system}, data: {status: %q}}`
)

func withNodes(n int) string {
	return fmt.Sprintf("  expect: [{finally: \"list('Node', '').size() == %d\"}]\n", n)
}

func TestARunOfADumpIsJudgedByWhatItMakesWorse(t *testing.T) {
	short, full := dumpedApp("web", needing("1500m"), "node-a", "node-b", ""), dumpedApp("web", needing("1500m"), "node-a", "node-b")
	light := dumpedApp("web", needing("100m"), "node-a", "node-b")
	operated := dumpedPod("db-0", "db", "{apiVersion: example.com/v1, kind: Database, name: db, uid: uid-db, controller: true}", "node-a", needing("100m"))
	unselecting := "{apiVersion: v1, kind: Service, metadata: {name: old, namespace: default}, spec: {selector: {app: gone}, ports: [{port: 80}]}}"
	planes := []string{dumpedNode("m-a", "node-role.kubernetes.io/control-plane: ''"), dumpedNode("node-b", inGroup)}
	karpenter := func(limit int, app string) []string {
		return []string{dumpedNode("node-a", ofKarpenter), dumpedNode("node-b", ofKarpenter), fmt.Sprintf(importedNodePool, limit), app}
	}
	const noBudgets = "  acceptInactive: [twin-without-budgets]\n"
	const grow = "  steps: [{kubectl: scale deployment web --replicas 3}]\n"
	for name, c := range map[string]struct {
		cluster, rest string
		objects       []string
		finding       string
		note          reports.Code
	}{
		"short at import, and stays so": {objects: twoNodesAnd(short, unselecting)},
		"short at import, and worse":    {rest: evictA, objects: twoNodesAnd(short), finding: "deployment default/web"},
		"afresh":                        {cluster: "placeAfresh: true", objects: twoNodesAnd(short)},
		"fewer nodes":                   {cluster: "importedPools: [{name: main, count: 1}]", objects: twoNodesAnd(full), finding: "deployment default/web"},
		"fewer, larger nodes": {
			cluster: "importedPools: [{name: main, count: 1, instanceType: m6i.xlarge}]", objects: twoNodesAnd(full),
			rest: `  expect: [{finally: "list('Pod', 'default').all(p, p.spec.nodeName == 'main-0')"}]` + "\n",
		},
		"each node in turn": {
			objects: twoNodesAnd(), rest: "  steps: [{forEach: {pool: main}, steps: [{kubectl: cordon $node}]}]\n" + `  expect: [{finally: "list('Node', '').all(n, n.spec.unschedulable)"}]` + "\n",
		},
		"an operator's pod is lost":  {rest: noBudgets + evictA, objects: twoNodesAnd(operated), note: "unmanaged-pod-lost"},
		"the control plane is lost":  {rest: "  steps: [{nodes: {crash: [m-a]}}]\n", objects: planes, finding: "etcd"},
		"an external one is not":     {rest: "  steps: [{chaos: {kind: NodeChaos, spec: {action: zone-outage, zone: a, duration: 1m}}}]\n", objects: twoNodesAnd()},
		"Karpenter leaves it alone":  {rest: withNodes(2), objects: karpenter(100, light), note: "imported-autoscaler"},
		"Karpenter, if asked":        {cluster: "autoscaler: karpenter", rest: noBudgets + withNodes(1), objects: karpenter(100, light)},
		"Karpenter adds a node":      {rest: grow + withNodes(3), objects: karpenter(6, full), note: "instance-types-seen"},
		"imported nodes use a limit": {rest: grow, objects: karpenter(4, full), finding: "deployment default/web"},
		"bounds in the status": {rest: grow + withNodes(3), objects: twoNodesAnd(full,
			fmt.Sprintf(autoscalerStatus, "nodeGroups: [{name: eks-main-0ac8, health: {minSize: 1, maxSize: 3}}]"))},
		"no bounds": {rest: withNodes(2), objects: twoNodesAnd(light, fmt.Sprintf(autoscalerStatus, "hashed")), note: "autoscaler-bounds-unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkImported(t, runScenario(t, onDump(t, c.cluster, c.rest, c.objects...), scenarios.Options{Seed: 1}), c.finding, c.note)
		})
	}
}

func TestManifestsAreAppliedOverTheObjectsOfADump(t *testing.T) {
	service := "{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: default}, spec: {selector: {%s}, ports: [{port: 80}]}}"
	pinned := "nodeSelector: {topology.kubernetes.io/zone: a}, " + needing("1500m")
	tiered := strings.ReplaceAll(dumpedApp("web", needing("100m"), "node-a"), " labels: {app: web", " labels: {tier: front, app: web")
	tiered = strings.Replace(tiered, "{labels: {app: web", "{labels: {tier: front, app: web", 1)
	for name, c := range map[string]struct {
		objects           []string
		manifest, finding string
		note              reports.Code
	}{
		"a field is removed": {objects: twoNodesAnd(dumpedApp("web", pinned, "node-a")), manifest: setOf("web", 2, needing("1500m"))},
		"broken before":      {objects: twoNodesAnd(dumpedApp("web", pinned, "node-a", "")), manifest: setOf("web", 2, pinned)},
		"broken, and worse":  {objects: twoNodesAnd(dumpedApp("web", pinned, "node-a", "")), manifest: setOf("web", 2, needing("3")), finding: "deployment default/web"},
		"too large":          {objects: twoNodesAnd(dumpedApp("web", pinned, "node-a")), manifest: setOf("web", 1, needing("3")), finding: "deployment default/web"},
		"another namespace": {
			objects: twoNodesAnd(dumpedApp("web", needing("100m"), "node-a")), note: "name-in-other-namespace",
			manifest: strings.Replace(setOf("web", 1, needing("100m")), "namespace: default", "namespace: kube-public", 1),
		},
		"preemption": {
			objects: twoNodesAnd(dumpedApp("web", needing("1500m"), "node-a")), note: "imported-pods-preempted",
			manifest: setOf("urgent", 1, "priorityClassName: system-cluster-critical, "+pinned),
		},
		"a new Service": {objects: twoNodesAnd(), manifest: fmt.Sprintf(service, "new", "app: none"), finding: "service default/new"},
		"a Service loses its pods": {
			objects: twoNodesAnd(tiered, fmt.Sprintf(service, "front", "tier: front")), manifest: setOf("web", 1, needing("100m")), finding: "service default/front",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := dumpFile(c.objects...)
			files["app.yaml"] = "---\n" + c.manifest
			cluster, err := compose.FromCluster("dump.yaml", compose.ClusterOptions{Read: filesReader(files, nil)})
			if err != nil {
				t.Fatal(err)
			}
			s, err := scenarios.FromManifests([]string{"app.yaml"},
				manifests.Options{Cluster: cluster, Read: filesReader(files, nil), Within: time.Minute})
			if err != nil {
				t.Fatal(err)
			}
			checkImported(t, runScenario(t, s, scenarios.Options{Seed: 1}), c.finding, c.note)
		})
	}
}

func TestObjectsThatRanGetWhatTheyReferTo(t *testing.T) {
	spec := `serviceAccountName: gate, priorityClassName: high, volumes: [{name: d, persistentVolumeClaim: {claimName: shared}}, {name: c, configMap: {name: conf}}],
  containers: [{name: c, image: 'gate:1', env: [{name: KEY, valueFrom: {secretKeyRef: {name: keys, key: api}}}]}]`
	ran := strings.TrimSuffix(setOf("gate", 2, spec), "}") + ", status: {replicas: 2, readyReplicas: 2, availableReplicas: %d}}"
	checkImported(t, runManifests(t, manifests.Options{}, "---\n"+fmt.Sprintf(ran, 2)), "", "assumed-references")
	s, err := fromText(t, "app.yaml", "---\n"+fmt.Sprintf(ran, 0))
	if err != nil || slices.ContainsFunc(s.AllNotes(), func(n reports.Note) bool { return n.Code == "assumed-references" }) {
		t.Errorf("something is assumed for a workload that did not run: %v", err)
	}
}

func TestADumpIsReadOnceAndIsAnInput(t *testing.T) {
	const password = "correct-horse-battery"
	secret := "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: default}, stringData: {password: " + password + "}}"
	var digests []string
	for _, objects := range [][]string{twoNodesAnd(secret), twoNodesAnd()} {
		reads, files := 0, map[string][]byte{}
		s := onDump(t, "", "")
		s.Read = filesReader(dumpFile(objects...), &reads)
		afresh := *s
		afresh.Spec.Cluster.PlaceAfresh = true
		if err := errors.Join(planning.Check(s), planning.Check(&afresh), planning.Check(planning.Remember(s, files))); err != nil {
			t.Fatal(err)
		}
		_, data, err := planning.ClusterFile(s)
		if reads != 1 || err != nil || bytes.Contains(files["dump.yaml"], []byte(password)) {
			t.Errorf("read %d times, remembered as %q: %v", reads, files["dump.yaml"], err)
		}
		if _, err := compose.FromCluster("copy", compose.ClusterOptions{Stdin: bytes.NewReader(data)}); err != nil {
			t.Errorf("the copy cannot be read: %v", err)
		}
		digests = append(digests, string(files["dump.yaml"]))
	}
	if digests[0] == digests[1] {
		t.Error("two dumps are remembered alike")
	}
}

func TestTheSecretsOfADumpAreRedactedWhereObjectsRepeatThem(t *testing.T) {
	const password = "Tr0ub4dor-and-3"
	run, err := scenarios.Start(onDump(t, "", "", twoNodesAnd("{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: default}, stringData: {password: "+password+"}}")...), scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if text := run.Redactor()("postgres://app:" + password + "@db"); strings.Contains(text, password) {
		t.Errorf("not redacted: %s", text)
	}
	if err := run.Close(); err != nil {
		t.Error(err)
	}
}

func TestTheClusterOfAnotherFileIsTaken(t *testing.T) {
	files := map[string]string{
		"dir/scenario.yaml": "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: s}\nspec: {cluster: {nodePools: [{name: big, count: 5}]}}\n",
		"dir/section.yaml":  "cluster: {nodePools: [{name: big, count: 5}]}\n",
		"dir/chain.yaml":    "cluster: {from: section.yaml}\n",
	}
	for _, path := range []string{"dir/scenario.yaml", "dir/section.yaml", "dir/chain.yaml"} {
		cluster, err := compose.FromCluster(path, compose.ClusterOptions{Read: filesReader(files, nil)})
		if err != nil {
			t.Fatal(err)
		}
		s := decode(t, small)
		compose.UseCluster(s, cluster)
		if c := &s.Spec.Cluster; len(c.NodePools) != 1 || c.NodePools[0].Name != "big" || c.ControlPlane.Etcd != 1 {
			t.Errorf("%s: %+v", path, c)
		}
	}
}

func TestChangesOfImportedPoolsAreChecked(t *testing.T) {
	for cluster, want := range map[string]string{
		"importedPools: [{name: mian}]":                                "its pools are main",
		"importedPools: [{name: main, instanceType: z9.huge}]":         "neither in the dump nor in the table",
		"importedPools: [{name: main, autoscaling: {min: 3, max: 5}}]": "starts with 2 nodes",
		"nodePools: [{name: main, count: 1}]":                          "the dump has a pool main",
		"autoscaler: cluster-autoscaler":                               "pool.NAME.autoscaling=MIN:MAX",
	} {
		err := planning.Check(onDump(t, cluster, "", twoNodesAnd()...))
		if problem := new(format.Error); !errors.As(err, &problem) || !strings.Contains(problem.What, want) {
			t.Errorf("%s: got %v, want %q", cluster, err, want)
		}
	}
}

func TestPoolsAreRecognised(t *testing.T) {
	for labels, want := range map[string]string{
		inGroup: "main on demand 0.096",
		inGroup + ", eks.amazonaws.com/capacityType: SPOT":                                       "main spot ?",
		"alpha.eksctl.io/nodegroup-name: My_Group, fauxkube.dev/cost-per-hour: '0.5'":            "my-group on demand 0.5",
		"cloud.google.com/gke-nodepool: batch, cloud.google.com/gke-spot: 'true'":                "batch spot ?",
		"kubernetes.azure.com/agentpool: user, kubernetes.azure.com/scalesetpriority: spot":      "user spot ?",
		"kubernetes.azure.com/agentpool: '', " + ofKarpenter:                                     "main on demand 0.096",
		"kops.k8s.io/instancegroup: nodes-a":                                                     "nodes-a on demand ?",
		"kops.k8s.io/instancegroup: master-a, node-role.kubernetes.io/control-plane: ''":         "control-plane on demand ?",
		"eks.amazonaws.com/compute-type: fargate":                                                "fargate on demand ?",
		"node-role.kubernetes.io/worker: '', node-role.kubernetes.io/infra: ''":                  "infra on demand ?",
		"node.kubernetes.io/instance-type: k3s, machine.openshift.io/interruptible-instance: ''": "worker spot ?",
	} {
		twin, err := planning.TwinOf(onDump(t, "", "", dumpedNode("node-b", labels), dumpedNode("other-b", labels),
			dumpedNode("third-a", labels)))
		if err != nil {
			t.Fatal(err)
		}
		p := twin.Pools[0]
		got := fmt.Sprint(p.Name, map[bool]string{true: " spot ", false: " on demand "}[p.Spot], map[bool]string{true: fmt.Sprint(p.Price), false: "?"}[p.PriceKnown])
		if got != want || len(twin.Pools) != 1 || !slices.Equal(p.KeepOrder, []string{"third-a", "node-b", "other-b"}) {
			t.Errorf("%s: got %s, %v in %d pools, want %s", labels, got, p.KeepOrder, len(twin.Pools), want)
		}
	}
}

func TestOnlyTheNewPodsOfADumpNeedTokens(t *testing.T) {
	const withToken = `containers: [{name: c, image: 'app:1', volumeMounts: [{name: kube-api-access-a, mountPath: /token}]}],
    volumes: [{name: kube-api-access-a, projected: {sources: [{serviceAccountToken: {path: token, expirationSeconds: 3607}}]}}]`
	const steps = "  steps: [{at: 5m, kubectl: scale deployment web --replicas=3}]\n"
	r := runScenario(t, onDump(t, "", steps, twoNodesAnd(dumpedApp("web", withToken, "node-a", "node-b"))...), scenarios.Options{Seed: 1})
	var tokens int64
	for _, q := range r.Requests {
		if q.Resource == "serviceaccounts/token" {
			tokens += q.Count
		}
	}
	if !r.Held() || tokens != 1 {
		t.Errorf("%d tokens were requested:\n%s", tokens, reportText(t, r))
	}
}
