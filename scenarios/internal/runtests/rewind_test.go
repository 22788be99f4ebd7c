package runtests

import (
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/rewind"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history/audit"
)

// The tests rewind from 11:00 to 10:00. Their objects are YAML, in which OLD is a day before that time and NEW is shortly after it.
var (
	rewoundTo   = time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)
	rewindTimes = strings.NewReplacer("OLD", `"2026-03-01T10:00:00Z"`, "NEW", `"2026-03-02T10:00:40Z"`)
)

func rewindJSON(text string) []byte {
	if text == "" {
		return nil
	}
	data, err := yaml.YAMLToJSON([]byte(rewindTimes.Replace(text)))
	if err != nil {
		panic(text + ": " + err.Error())
	}
	return data
}

// rewindObject returns the YAML of an old object. owner is empty or such as ReplicaSet/web-a. An object's UID is its name.
func rewindObject(kind, name, owner, metadata, rest string) string {
	r := api.ForName(kind)
	fields := []string{"name: " + name, "uid: " + name}
	if r.Namespaced {
		fields = append(fields, "namespace: shop")
	}
	if !strings.Contains(metadata, "creationTimestamp") {
		fields = append(fields, "creationTimestamp: OLD")
	}
	if ownerKind, ownerName, isOwned := strings.Cut(owner, "/"); isOwned {
		fields = append(fields, fmt.Sprintf("ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %[3]s, controller: true}]",
			api.ForName(ownerKind).APIVersion(), ownerKind, ownerName))
	}
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {%s, %s}, %s}",
		r.APIVersion(), kind, strings.Join(fields, ", "), metadata, rest)
}

// rewindEntry is a write some seconds after the time. target is such as Pod/a/status.
func rewindEntry(second int, verb, target, request, response string) audit.Write {
	parts := append(strings.Split(target, "/"), "")
	w := audit.Write{
		At: rewoundTo.Add(time.Duration(second) * time.Second), Verb: verb, User: "admin", Resource: api.ForName(parts[0]),
		Name: parts[1], Subresource: parts[2], Request: rewindJSON(request), Response: rewindJSON(response),
	}
	if w.Resource.Namespaced {
		w.Namespace = "shop"
	}
	return w
}

func rewindWrites(writes ...audit.Write) iter.Seq2[audit.Write, error] {
	return func(yield func(audit.Write, error) bool) {
		for _, w := range writes {
			if !yield(w, nil) {
				return
			}
		}
	}
}

func rewindDump(t *testing.T, objects ...string) *dump.Dump {
	d := &dump.Dump{Source: "today", Time: rewoundTo.Add(time.Hour), Hashed: true}
	for _, r := range api.Resources() {
		d.Listed = append(d.Listed, r.GroupKind())
	}
	for _, text := range objects {
		o, _, err := api.Decode(rewindJSON(text))
		if err != nil {
			t.Fatal(text, err)
		}
		d.Objects = append(d.Objects, o)
	}
	return d
}

// describeRewound has a line for each object and each guess.
func describeRewound(d *dump.Dump) (lines []string) {
	for _, o := range d.Objects {
		words := []any{api.ResourceOf(o).Kind, o.GetName()}
		if r, has := api.ReplicasOf(o); has && api.ResourceOf(o).HasScale() {
			words = append(words, r.Desired)
		}
		if template := api.PodTemplate(o); template != nil {
			c := template.Spec.Containers[0]
			if words = append(words, c.Image); len(c.Args) > 0 {
				words = append(words, c.Args[0])
			}
		}
		switch o := o.(type) {
		case *corev1.Pod:
			words = append(words, "on="+o.Spec.NodeName, o.Status.Phase, api.IsPodReady(o))
			if api.PodCondition(o, corev1.DisruptionTarget) != nil {
				words = append(words, "disrupted")
			}
		case *corev1.Node:
			words = append(words, fmt.Sprint("ready=", api.IsNodeReady(o)), fmt.Sprint("cordoned=", o.Spec.Unschedulable))
			for _, taint := range o.Spec.Taints {
				words = append(words, taint.Key)
			}
		case *appsv1.Deployment:
			words = append(words, fmt.Sprintf("generation=%d/%d", o.Status.ObservedGeneration, o.Generation))
		case *batchv1.Job:
			words = append(words, o.Status.Succeeded, "indexes="+o.Status.CompletedIndexes, api.Deref(o.Spec.Suspend, false))
		}
		if o.GetDeletionTimestamp() != nil {
			words = append(words, "terminating")
		}
		lines = append(lines, strings.TrimSpace(fmt.Sprintln(words...)))
	}
	for _, g := range d.Guesses {
		lines = append(lines, fmt.Sprintf("guess %s: %s", strings.Join(g.Objects, " "), g.What[strings.LastIndex(g.What, ",")+2:]))
	}
	return slices.Sorted(slices.Values(lines))
}

type rewindCase struct {
	name  string
	today []string
	log   []audit.Write
	want  []string
}

func checkRewinding(t *testing.T, cases []rewindCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			today := rewindDump(t, c.today...)
			unchanged, _ := json.Marshal(today.Objects)
			log := append(slices.Clone(c.log), rewindEntry(0, "update", "Lease/a", "", ""), rewindEntry(3600, "update", "Lease/a", "", ""))
			slices.SortStableFunc(log, func(a, b audit.Write) int { return a.At.Compare(b.At) })
			d, err := rewind.To(t.Context(), today, rewindWrites(log...), rewoundTo)
			if err != nil {
				t.Fatal(err)
			}
			if diff := gocmp.Diff(slices.Sorted(slices.Values(c.want)), describeRewound(d)); diff != "" || !d.Time.Equal(rewoundTo) {
				t.Errorf("at %v (-want +got):\n%s", d.Time, diff)
			}
			if after, _ := json.Marshal(today.Objects); string(after) != string(unchanged) {
				t.Error("the later dump has changed")
			}
		})
	}
}

const (
	rewindRunning = `phase: Running, conditions: [{type: Ready, status: "True", lastTransitionTime: OLD}],
  containerStatuses: [{name: c, state: {running: {startedAt: OLD}}}]`
	rewindEnded = `phase: Succeeded, conditions: [{type: Ready, status: "False", lastTransitionTime: NEW},
  {type: DisruptionTarget, status: "True", lastTransitionTime: NEW}],
  containerStatuses: [{name: c, state: {terminated: {startedAt: OLD, finishedAt: NEW}}}]`
	rewindGone    = "deletionTimestamp: NEW, deletionGracePeriodSeconds: 0"
	rewindSuccess = "{kind: Status, apiVersion: v1, status: Success}"
)

func rewindPod(name, owner, metadata, status string) string {
	return rewindObject("Pod", name, owner, metadata, "spec: {nodeName: n1, containers: [{name: c, image: 'web:1'}]}, status: {"+status+"}")
}

func TestRewindingUndoesWhatHappenedToPods(t *testing.T) {
	started := strings.ReplaceAll(rewindRunning, "OLD", "NEW")
	confirmation := rewindEntry(42, "delete", "Pod/a", "", rewindPod("a", "", rewindGone, rewindEnded))
	confirmation.User = "system:node:n1"
	checkRewinding(t, []rewindCase{
		{
			name:  "later objects go",
			today: []string{rewindPod("a", "", "", rewindRunning), rewindPod("b", "", "creationTimestamp: NEW", started)},
			log:   []audit.Write{rewindEntry(50, "delete", "Pod/c", "", rewindPod("c", "", "creationTimestamp: NEW", started))},
			want:  []string{"Pod a on=n1 Running true"},
		}, {
			name: "an evicted pod runs again",
			log: []audit.Write{
				rewindEntry(40, "create", "Pod/a/eviction", "{kind: Eviction}", rewindSuccess),
				confirmation,
			},
			want: []string{"Pod a on=n1 Running true"},
		}, {
			name: "a pod that was terminating stays so",
			log:  []audit.Write{confirmation},
			want: []string{"Pod a on=n1 Running true terminating"},
		}, {
			name:  "a pod that was bound later is pending",
			today: []string{rewindPod("a", "", "", started)},
			log:   []audit.Write{rewindEntry(30, "create", "Pod/a/binding", "{target: {name: n1}}", rewindSuccess)},
			want:  []string{"Pod a on= Pending false"},
		}, {
			name:  "a pod that started later keeps its node",
			today: []string{rewindPod("a", "", "", started)},
			want:  []string{"Pod a on=n1 Pending false"},
		}, {
			name:  "a kubelet's patch shows that a pod was not ready",
			today: []string{rewindPod("a", "", "", strings.Replace(rewindRunning, "OLD", "NEW", 1))},
			log: []audit.Write{
				rewindEntry(40, "patch", "Pod/a/status",
					`status: {conditions: [{type: Ready, status: "True", lastTransitionTime: NEW}]}`, ""),
			},
			want: []string{"Pod a on=n1 Running false"},
		}, {
			name:  "without that patch, readiness is a guess",
			today: []string{rewindPod("a", "", "", strings.Replace(rewindRunning, "OLD", "NEW", 1))},
			want:  []string{"Pod a on=n1 Running true", "guess pod/shop/a: and the log does not show whether they were ready"},
		}, {
			name:  "a pod replaces its later namesake",
			today: []string{strings.Replace(rewindPod("a", "", "creationTimestamp: NEW", started), "n1", "n2", 1)},
			log: []audit.Write{
				rewindEntry(39, "delete", "Pod/a", "", rewindPod("a", "", rewindGone, rewindRunning)),
				rewindEntry(40, "create", "Pod/a", "{}",
					strings.Replace(rewindPod("a", "", "creationTimestamp: NEW", ""), "uid: a", "uid: b", 1)),
				rewindEntry(41, "create", "Pod/a/binding", "{target: {name: n2}}", rewindSuccess),
			},
			want: []string{"Pod a on=n1 Running true"},
		},
	})
}

func rewindNode(metadata, spec, ready string) string {
	return rewindObject("Node", "n1", "", metadata, "spec: {"+spec+"}, status: {conditions: [{type: Ready, "+ready+"}]}")
}

const rewindHealthy = `status: "True", lastTransitionTime: OLD`

func TestRewindingUndoesWhatHappenedToNodes(t *testing.T) {
	patched := func(patch, spec string) []audit.Write {
		return []audit.Write{rewindEntry(40, "patch", "Node/n1", "spec: {"+patch+"}", rewindNode("", spec, rewindHealthy))}
	}
	const (
		pool      = "{key: pool, effect: PreferNoSchedule}"
		candidate = "taints: [" + pool + ", {key: ToBeDeletedByClusterAutoscaler, value: '1772445640', effect: NoSchedule}]"
		repair    = "taints: [{key: repair, effect: NoSchedule}, " + pool + "]"
	)
	checkRewinding(t, []rewindCase{
		{name: "a cordon", log: patched("unschedulable: true", "unschedulable: true"), want: []string{"Node n1 ready=true cordoned=false"}},
		{
			name: "an uncordon",
			log:  patched("unschedulable: null", "taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule, timeAdded: OLD}]"),
			want: []string{"Node n1 ready=true cordoned=true node.kubernetes.io/unschedulable"},
		},
		{name: "an autoscaler's taint", log: patched(candidate, candidate), want: []string{"Node n1 ready=true cordoned=false pool"}},
		{
			name: "a taint without a time", today: []string{rewindPod("a", "", "", rewindRunning)}, log: patched(repair, repair),
			want: []string{
				"Node n1 ready=true cordoned=false pool", "Pod a on=n1 Running true",
				"guess node/n1: and those that their pods do not tolerate are assumed to be new",
			},
		}, {
			name: "a failure",
			log: []audit.Write{
				rewindEntry(40, "update", "Node/n1/status", "{}", rewindNode("", "", "status: Unknown, lastTransitionTime: NEW")),
				rewindEntry(90, "delete", "Node/n1", "", rewindSuccess),
			},
			want: []string{"Node n1 ready=true cordoned=false"},
		}, {
			name: "an earlier body is exact",
			log: append(patched(repair, repair),
				rewindEntry(-9, "patch", "Node/n1", "{}", rewindNode("", "taints: [{key: other, effect: NoSchedule}]", rewindHealthy))),
			want: []string{"Node n1 ready=true cordoned=false other"},
		}, {
			name:  "a write after the dump",
			today: []string{rewindNode("resourceVersion: '5'", "taints: [{key: other, effect: NoSchedule}]", rewindHealthy)},
			log: []audit.Write{
				rewindEntry(3700, "patch", "Node/n1", "spec: {"+repair+"}", rewindNode("resourceVersion: '6'", repair, rewindHealthy)),
				rewindEntry(3710, "delete", "ConfigMap/settings", "", ""),
			},
			want: []string{"Node n1 ready=true cordoned=false other"},
		},
	})
}

// rewindSpec is that of a workload. container is such as "image: 'web:1'".
func rewindSpec(more, labels, container string) string {
	return fmt.Sprintf("spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web, %s}}, "+
		"spec: {containers: [{name: c, %s}]}}, %s}", labels, container, more)
}

func TestRewindingRestoresWorkloads(t *testing.T) {
	const hashed, plain, next = "image: 'web:1', args: [hash-1]", "image: 'web:1', args: [plain]", "image: 'web:2', args: [plain]"
	deployment := func(generation, observed, revision, replicas int, container string) string {
		return rewindObject("Deployment", "web", "",
			fmt.Sprintf("generation: %d, resourceVersion: '%d', annotations: {deployment.kubernetes.io/revision: '%d'}",
				generation, generation+observed, revision),
			rewindSpec(fmt.Sprint("replicas: ", replicas), "", container)+fmt.Sprintf(", status: {observedGeneration: %d}", observed))
	}
	set := func(generation, replicas int, container string) string {
		return rewindObject("ReplicaSet", "web-a", "Deployment/web",
			fmt.Sprintf("generation: %d, annotations: {deployment.kubernetes.io/revision: '1'}", generation),
			rewindSpec(fmt.Sprint("replicas: ", replicas), "pod-template-hash: a", container)+", status: {observedGeneration: 1}")
	}
	pod := rewindPod("a", "ReplicaSet/web-a", "labels: {app: web, pod-template-hash: a}", rewindRunning)
	running := "Pod a on=n1 Running true"
	restored := []string{"Deployment web 1 web:1 plain generation=1/1", "ReplicaSet web-a 1 web:1 plain", running}
	revision := func(name string) string {
		return rewindObject("ControllerRevision", name, "", "", "revision: 1, data: {"+rewindSpec("", "", hashed)+"}")
	}
	stateful := func(status string) string {
		return rewindObject("StatefulSet", "web", "", "generation: 2", rewindSpec("replicas: 3", "", next)+", status: {"+status+"}")
	}
	statefulLog := []audit.Write{
		rewindEntry(40, "update", "StatefulSet/web", "{}", stateful("observedGeneration: 1, updateRevision: web-a")),
		rewindEntry(41, "update", "StatefulSet/web/status", "{}", stateful("observedGeneration: 2, updateRevision: web-b")),
	}
	ofSet := rewindPod("a", "StatefulSet/web", "labels: {controller-revision-hash: web-a}", rewindRunning)
	checkRewinding(t, []rewindCase{
		{
			name: "a scaling", today: []string{deployment(2, 2, 1, 5, hashed), set(2, 5, hashed), pod},
			log: []audit.Write{
				rewindEntry(40, "patch", "Deployment/web/scale", "spec: {replicas: 5}", "{kind: Scale, spec: {replicas: 5}}"),
				rewindEntry(41, "update", "ReplicaSet/web-a", "{}", set(2, 5, plain)),
				rewindEntry(42, "update", "Deployment/web/status", "{}", deployment(2, 2, 1, 5, plain)),
			},
			want: restored,
		}, {
			name:  "a roll-out with a scaling, whose entry is overtaken",
			today: []string{deployment(2, 2, 2, 5, next), set(2, 0, hashed), pod},
			log: []audit.Write{
				rewindEntry(40, "update", "Deployment/web/status", "{}", deployment(2, 2, 2, 5, next)),
				rewindEntry(41, "update", "Deployment/web", "{}", deployment(2, 1, 1, 5, next)),
				rewindEntry(42, "update", "ReplicaSet/web-a", "{}", set(2, 0, plain)),
			},
			want: restored,
		}, {
			name:  "a roll-out with a scaling, which the controller does first",
			today: []string{deployment(2, 2, 2, 5, next), set(2, 0, hashed), pod},
			log: []audit.Write{
				rewindEntry(40, "update", "Deployment/web", "{}", deployment(2, 1, 1, 5, next)),
				rewindEntry(41, "update", "ReplicaSet/web-a", "{}", set(2, 5, plain)),
				rewindEntry(42, "update", "Deployment/web/status", "{}",
					strings.Replace(deployment(2, 2, 1, 5, next), "status: {", "status: {replicas: 1, ", 1)),
			},
			want: restored,
		}, {
			name:  "an edit that keeps the template leaves no hash in it",
			today: []string{deployment(2, 2, 1, 1, hashed), set(1, 1, hashed), pod},
			log: []audit.Write{
				rewindEntry(40, "update", "Deployment/web", "{}", deployment(2, 1, 1, 1, plain)),
				rewindEntry(41, "update", "Deployment/web/status", "{}", deployment(2, 2, 1, 1, plain)),
			},
			want: append(restored, "guess deployment/shop/web: so it may be in effect from the start"),
		}, {
			name: "a deletion without a body", today: []string{rewindNode("", "", rewindHealthy)},
			log: []audit.Write{
				rewindEntry(40, "delete", "Deployment/web", "", rewindSuccess),
				rewindEntry(40, "delete", "ReplicaSet/web-a", "", rewindSuccess),
				rewindEntry(40, "delete", "Pod/a", "", pod), rewindEntry(50, "delete", "CronJob/report", "", rewindSuccess),
				rewindEntry(50, "delete", "ConfigMap/settings", "", ""),
			},
			want: []string{
				"Deployment web 1 web:1 generation=0/0", "ReplicaSet web-a 1 web:1", running, "Node n1 ready=true cordoned=false",
				"guess deployment/shop/web replicaset/shop/web-a: and they are rebuilt from their pods",
				"guess cronjob/shop/report: and they are missing", "guess configmap/shop/settings: and are as in the later dump",
			},
		}, {
			name: "the deletion of a namespace's objects",
			log: []audit.Write{
				rewindEntry(40, "deletecollection", "Deployment/", "",
					"{kind: DeploymentList, items: ["+deployment(1, 1, 1, 2, plain)+"]}"),
			},
			want: []string{"Deployment web 2 web:1 plain generation=1/1"},
		}, {
			name: "a StatefulSet", today: []string{revision("web-a"), ofSet}, log: statefulLog,
			want: []string{"StatefulSet web 1 web:1 hash-1", "ControllerRevision web-a", running},
		}, {
			name: "a StatefulSet whose revision is gone", today: []string{ofSet}, log: statefulLog,
			want: []string{
				"StatefulSet web 1 web:1 plain", running,
				"guess statefulset/shop/web: so only the images and resources of its pods are restored",
			},
		}, {
			name: "a DaemonSet",
			today: []string{
				revision("web-a"),
				rewindPod("a", "DaemonSet/web", "labels: {controller-revision-hash: a, pod-template-generation: '1'}", rewindRunning),
			},
			log: []audit.Write{rewindEntry(40, "patch", "DaemonSet/web", "spec: {template: {}}", rewindObject("DaemonSet", "web", "",
				"generation: 2, annotations: {deprecated.daemonset.template.generation: '2'}",
				rewindSpec("", "", next)+", status: {observedGeneration: 1, updatedNumberScheduled: 1}"))},
			want: []string{"DaemonSet web web:1 hash-1", "ControllerRevision web-a", running},
		}, {
			name:  "an index of a Job",
			today: []string{rewindPod("a", "Job/web", "annotations: {batch.kubernetes.io/job-completion-index: '1'}", rewindEnded)},
			log: []audit.Write{rewindEntry(40, "update", "Job/web/status", "{}",
				rewindObject("Job", "web", "", "", rewindSpec("", "", plain)+", status: {succeeded: 5, completedIndexes: '0-3,7'}"))},
			want: []string{"Job web web:1 plain 4 indexes=0,2-3,7 false", running},
		}, {
			name: "a Job that was suspended",
			log: []audit.Write{rewindEntry(40, "patch", "Job/web", "spec: {suspend: false}", rewindObject("Job", "web", "", "generation: 2",
				rewindSpec("", "", plain)+`, status: {conditions: [{type: Suspended, status: "True", lastTransitionTime: OLD}]}`))},
			want: []string{"Job web web:1 plain 0 indexes= true"},
		},
	})
}

func TestRewindingNamesTheTimesThatTheLogLacks(t *testing.T) {
	for second, want := range map[int][]string{
		1800: {"begins at 2026-03-02T10:30:00Z", "rewound to 2026-03-02T10:00:00Z"},
		-60:  {"ends at 2026-03-02T09:59:00Z", "before 2026-03-02T10:00:00Z"},
		120:  {"begins only at 2026-03-02T10:02:00Z", "ends at 2026-03-02T10:02:00Z and the dump is of 2026-03-02T11:00:00Z"},
	} {
		d, err := rewind.To(t.Context(), rewindDump(t), rewindWrites(rewindEntry(second, "update", "Lease/a", "", "")), rewoundTo)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(d.Notes())
		}
		if (err == nil) != (second == 120) || !strings.Contains(got, want[0]) || !strings.Contains(got, want[1]) {
			t.Errorf("a log at %d s: want %q, got %s", second, want, got)
		}
	}
}

func TestRewindingRestoresWhatADeletionWithoutAListHasRemoved(t *testing.T) {
	checkRewinding(t, []rewindCase{{
		name: "a Service with an earlier body",
		log: []audit.Write{
			rewindEntry(-10, "update", "Service/a", "", rewindObject("Service", "a", "", "", "spec: {}")),
			rewindEntry(40, "deletecollection", "Service/", "", ""),
		},
		want: []string{"Service a", "guess namespace/shop: and some may be missing"},
	}})
}
