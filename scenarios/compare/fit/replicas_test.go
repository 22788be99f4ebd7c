package fit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/known"
)

const (
	apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"
	claim = `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s, namespace: default},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`
)

func manifest(kind string, replicas int, spec, fields string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: web}, spec: {replicas: %d, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {%s}}, %s}}`, kind, replicas, spec, fields)
}

func hasNote(notes []reports.Note, code reports.Code) bool {
	return slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Code == code })
}

// Nodes have 4 CPUs.
func TestReplicasThatFit(t *testing.T) {
	nodes := func() *dumpOf { return new(dumpOf).pool("w", 2, "", "") }
	web := func(fields string) *dumpOf { return nodes().replicaSet("web", podSpec("1", fields), "", "w-0") }
	withClaims := func(class string) string {
		return manifest("StatefulSet", 0, podSpec("1", ""), "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, "+class+"}}]")
	}
	rollout := strings.Replace(manifest("Rollout", 3, podSpec("1", ""), "strategy: {canary: {}}"), "apps/v1", "argoproj.io/v1alpha1", 1)
	quota := func(hard string) string {
		return "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: default}, spec: {hard: {" + hard + "}}}"
	}
	for _, c := range []struct {
		name      string
		dump      *dumpOf
		manifests string
		limit     int
		more      int
		cause     StopCause
		reasons   []Reason
		note      reports.Code
	}{
		{name: "until the nodes are full", dump: web("").pool("x", 1, "", "taints: [{key: k, effect: NoSchedule}]"), more: 7, cause: StopScheduler,
			reasons: []Reason{{"Insufficient cpu", 2}, {"node(s) had untolerated taint(s)", 1}}},
		{name: "replicas repel each other", dump: web(apart), more: 1, cause: StopScheduler, reasons: []Reason{{"node(s) didn't match pod anti-affinity rules", 2}}},
		{name: "a quota", dump: web("").add("%s", quota("requests.cpu: 5")), more: 4, cause: StopAdmission},
		{name: "a quota that only the excess of a batch reaches", dump: web("").add("%s", quota("pods: 9")), more: 7, cause: StopScheduler},
		{name: "preemption is no room", more: 3, cause: StopScheduler, note: codeNoPreemption,
			dump: web("priorityClassName: high, priority: 9").add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}").
				replicaSet("low", podSpec("4", ""), "", "w-1")},
		{name: "a pending pod comes first", dump: web("").replicaSet("late", podSpec("4", ""), "", ""), more: 3, cause: StopScheduler},
		{name: "a pod that fits nowhere takes no room", dump: web("").replicaSet("huge", podSpec("9", ""), "", ""), more: 7, cause: StopScheduler, note: codeOthersPending},
		{name: "a missing replica is not a further one", dump: nodes().replicaSet("web", podSpec("1", ""), "", "w-0", ""), more: 6, cause: StopScheduler},
		{name: "an injected sidecar", more: 3, cause: StopScheduler, dump: nodes().replicaSet("web", podSpec("1", ""),
			podSpec("1", "initContainers: [{name: proxy, image: proxy, restartPolicy: Always, resources: {requests: {cpu: 1}}}]"), "w-0")},
		{name: "one pod was resized", more: 4, cause: StopScheduler, dump: nodes().replicaSet("web", podSpec("1", ""), "", "w-0", "w-0").
			resized(podSpec("1", ""), podSpec("3", ""))},
		{name: "no requests", dump: nodes().replicaSet("web", "containers: [{name: main, image: app}]", "", "w-0"), more: 115, cause: StopScheduler,
			reasons: []Reason{{"Too many pods", 2}}, note: codeNoRequests},
		{name: "the limit", dump: web(""), limit: 5, more: 5, cause: StopLimit},
		{name: "a new workload counts from 0", dump: nodes(), manifests: manifest("Deployment", 3, podSpec("1", ""), ""), more: 8, cause: StopScheduler},
		{name: "a new workload that is too large", dump: nodes(), manifests: manifest("Deployment", 9, podSpec("1", ""), ""), more: 8, cause: StopScheduler, note: codeLacksReplicas},
		{name: "a Rollout", dump: nodes(), manifests: rollout, more: 8, cause: StopScheduler},
		{name: "a pod", dump: web(""), manifests: "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {" + podSpec("2", "") + "}}", more: 3, cause: StopScheduler},
		{name: "claims of a StatefulSet", dump: nodes(), manifests: withClaims(""), more: 8, cause: StopScheduler},
		{name: "a quota of claims", dump: nodes().add("%s", quota("persistentvolumeclaims: 2")), manifests: withClaims(""), more: 2, cause: StopAdmission},
		{name: "claims without a class", dump: nodes(), manifests: withClaims(`storageClassName: ""`), cause: StopVolume},
		{name: "a shared claim for one node", dump: new(dumpOf).pool("w", 6, "", ""), more: 1, cause: StopVolume,
			manifests: fmt.Sprintf(claim, "data") + "\n---\n" + manifest("Deployment", 1, podSpec("1", "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]"), "")},
	} {
		t.Run(c.name, func(t *testing.T) {
			workload := "replicaset/web"
			if c.manifests != "" {
				workload = ""
			}
			room, err := Replicas(t.Context(), c.dump.scenario(t, c.manifests), workload, Options{Limit: c.limit})
			if err != nil {
				t.Fatal(err)
			}
			if room.More != c.more || room.Stop.Cause != c.cause || c.reasons != nil && !slices.Equal(room.Stop.Reasons, c.reasons) {
				t.Errorf("got %d more and %+v, want %d, %s, %v", room.More, room.Stop, c.more, c.cause, c.reasons)
			}
			if c.note != "" && !hasNote(room.Notes, c.note) {
				t.Errorf("got the notes %v, want %s", room.Notes, c.note)
			}
			onNodes := 0
			for _, n := range room.Nodes {
				onNodes += n.More
			}
			if onNodes != room.More || room.Pools[0].More != room.More {
				t.Errorf("got %v and %v, want %d replicas in the first pool", room.Nodes, room.Pools, room.More)
			}
		})
	}
}

func TestWorkloadsThatCannotBeCounted(t *testing.T) {
	s := new(dumpOf).pool("w", 1, "", "").replicaSet("web", podSpec("1", ""), "", "w-0").replicaSet("pinned", podSpec("1", "nodeName: w-0"), "").scenario(t, "")
	for workload, want := range map[string]string{
		"web":                    "want KIND/NAMESPACE/NAME",
		"replicaset/default/wbe": "did you mean replicaset/default/web?",
		"deployment/web":         "no other deployment",
		"daemonset/web":          "no number of replicas",
		"rollout/web":            "no other rollout",
		"service/web":            "want a deployment",
		"rs/pinned":              "sets spec.nodeName",
	} {
		if _, err := Replicas(t.Context(), s, workload, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", workload, err, want)
		}
	}
}

func TestReplicasWithDevicesAreNotDecided(t *testing.T) {
	spec := podSpec("1", "resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]")
	s := new(dumpOf).pool("w", 2, "", "").replicaSet("web", spec, "", "w-0").
		replicaSet("plain", podSpec("1", ""), "", "w-1").scenario(t, "")
	for workload, want := range map[string]known.Answer{"replicaset/web": known.Undecided, "replicaset/plain": known.Yes} {
		room, err := Replicas(t.Context(), s, workload, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if room.Fits(6) != want || room.Fits(7) != known.No {
			t.Errorf("%s: got %v for 6 and %v for 7 replicas, want %v and no", workload, room.Fits(6), room.Fits(7), want)
		}
	}
}

func TestReplicasThatAPolicyMayRefuseAreNotDecided(t *testing.T) {
	const policy = `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p}, spec: {
  matchConstraints: {resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [%s], resources: [pods]}]},
  validations: [{expression: 'false'}]}}`
	for operation, want := range map[string]known.Answer{"CREATE": known.Undecided, "DELETE": known.Yes} {
		d := new(dumpOf).pool("w", 2, "", "").replicaSet("web", podSpec("1", ""), "", "w-0")
		d.documents = append(d.documents, fmt.Sprintf(policy, operation))
		room, err := Replicas(t.Context(), d.scenario(t, ""), "replicaset/web", Options{})
		if err != nil {
			t.Fatal(err)
		}
		if room.Fits(7) != want || room.Fits(8) != known.No {
			t.Errorf("%s: got %v for 7 and %v for 8 replicas, want %v and no", operation, room.Fits(7), room.Fits(8), want)
		}
	}
}
