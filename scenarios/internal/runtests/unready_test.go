package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// foundIn reports whether a part is in one of several texts, such as notes.
func foundIn(texts []string, part string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, part) })
}

func messages(r *reports.Report) (all []string) {
	for _, f := range r.Findings() {
		all = append(all, f.String())
	}
	return all
}

// What is not ready when the run ends fails it, whatever was expected, unless the scenario accepts it.
func TestNothingIsLeftUnready(t *testing.T) {
	const cluster = `
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: n, count: 2, zones: [a, b]}]
    images:
      "shop/web:v2": {pullError: no such image}
      "shop/web:crashes": {runFor: 5m, exitCode: 1}
      "shop/web:leaks": {runFor: 20m, exitCode: 1}
`
	const up = `  steps:
  - {name: up, kubectl: create deployment web --image=shop/web:v1 --replicas=2}
  - {name: ready, wait: "get('Deployment', 'default/web').status.availableReplicas == 2", within: 2m}
`
	const expect = "  expect:\n  - {name: one serves, always: \"get('Deployment', 'default/web').status.availableReplicas >= 1\", from: ready}\n"
	const rollout = up + "  - {name: rollout, kubectl: set image deployment/web web=shop/web:v2}\n" + expect
	const blocked = up + "  - {kubectl: apply -f -, manifest: '{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}}'}\n  - {kubectl: drain n-0 n-1}\n"
	const tainted = `  steps:
  - name: up
    kubectl: ["taint nodes n-0 n-1 gpu=yes:NoSchedule", apply -f -]
    manifest: '{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: "a:1"}]}}}}'
`
	// One pod with a claim.
	const disk = `  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: d}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: p}
      spec: {containers: [{name: c, image: "a:1", resources: {requests: {cpu: 1}}}], volumes: [{name: d, persistentVolumeClaim: {claimName: d}}]}
  - {name: ready, wait: "ready(get('Pod', 'default/p'))", within: 2m}
`
	const agents = `  - name: agents
    kubectl: apply -f -
    manifest: '{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: "a:1", resources: {requests: {cpu: 1}}}]}}}}'
  - {name: agents run, wait: "ready(get('DaemonSet', 'default/agent'))", within: 2m}
`
	grow := func(object, spec string) string {
		return "  - {name: grow, kubectl: \"patch " + object + " -p '{\\\"spec\\\":" + strings.ReplaceAll(spec, `"`, `\"`) + "}'\"}\n"
	}
	cron := func(schedule, pod string) string {
		return cluster + "  steps:\n  - {name: up, kubectl: apply -f -, manifest: '{apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: \"" + schedule +
			"\", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, " + pod + "containers: [{name: c, image: \"r:1\"}]}}}}}}'}\n" +
			"  - {name: later, at: 7m, wait: \"exists('CronJob', 'default/report')\"}\n"
	}
	for _, c := range []struct {
		name, spec string
		finding    string // "" if the run holds
		note       string
	}{
		{"a roll-out that cannot end", cluster + rollout, "ImagePullBackOff", ""},
		{"a roll-out that is not meant to end", cluster + "  acceptUnready: [deployment/default/web, pod/default/other]\n" + rollout, "",
			"not ready at the end, which was accepted: deployment default/web"},
		{"nothing to accept", cluster + "  acceptUnready: ['deployment/*/w*']\n" + up + expect, "", "nothing of that name was unready at the end: deployment/*/w*"},
		{"too many replicas", cluster + up + "  - {name: scale, kubectl: scale deployment/web --replicas=500}\n" + expect, "cannot be scheduled", ""},
		{"in kube-system", cluster + "  steps: [{name: up, kubectl: create deployment metrics -n kube-system --image=shop/web:v2}]\n", "pod kube-system/metrics", ""},
		{"a crash loop whose crashes are far apart", cluster + "  steps: [{name: up, kubectl: create deployment web --image=shop/web:crashes}]\n",
			"ends with exit code 1 after 5m0s, again and again", ""},
		{"a crash now and then", cluster + "  steps: [{name: up, kubectl: create deployment web --image=shop/web:leaks}]\n  timeout: 1h\n", "again and again", ""},
		{"a crash after the run's end",
			cluster + "  steps: [{name: up, kubectl: create deployment web --image=shop/web:leaks}]\n  timeout: 10m\n",
			"container web crashes", ""},
		{"a resize that the node has no room for", cluster + disk + agents + grow("pod p --subresource resize", `{"containers":[{"name":"c","resources":{"requests":{"cpu":"3500m"}}}]}`),
			"pod default/p: its containers don't have the resources of its spec yet: PodResizePending: ", ""},
		{"a claim that grows", cluster + disk + grow("pvc d", `{"resources":{"requests":{"storage":"2Gi"}}}`), "", ""},
		{"a claim whose node cannot let it grow", cluster + disk + "  - {name: crash, nodes: {crash: ['n-*']}}\n" + grow("pvc d", `{"resources":{"requests":{"storage":"2Gi"}}}`),
			"persistentvolumeclaim default/d: has 1Gi, and not yet the 2Gi that it asks for: ", ""},
		{"a Job that waits for Kueue", cluster + "  steps: [{name: up, kubectl: apply -f -, manifest: '{apiVersion: batch/v1, kind: Job, " +
			"metadata: {name: j, labels: {kueue.x-k8s.io/queue-name: q}}, " +
			"spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: c, image: a}]}}}}'}]\n",
			"job default/j: has not completed: spec.suspend is true", ""},
		{"a paused Deployment", cluster + "  steps: [{name: up, kubectl: apply -f -, manifest: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {paused: true, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: a}]}}}}'}]\n",
			"spec.paused is true", ""},
		{"a CronJob that works", cron("*/5 * * * *", ""), "", ""},
		{"a CronJob whose time does not come", cron("0 0 1 7 *", ""), "cronjob default/report: it is first due", ""},
		{"a CronJob whose Jobs get no pod", cron("*/5 * * * *", "serviceAccountName: robot, "), "FailedCreate", ""},
		{"an unnamed drain that a budget blocks", cluster + "  timeout: 5m\n" + blocked, "step kubectl drain n-0 n-1: was still running when the scenario's timeout of 5m0s was reached; node n-0 is not drained: pod default/web-", ""},
		{"the budget that blocks a drain", cluster + "  timeout: 5m\n" + blocked, "The disruption budget web needs 2 healthy pods", ""},
		{"a DaemonSet that taints keep away", cluster + tainted, "daemonset default/agent: it runs on no node: it does not tolerate the taint gpu=yes:NoSchedule of node n-0", ""},
		{"an expectation that fails at once", cluster + up + "  - {name: rollout, kubectl: set image deployment/web web=shop/web:v3}\n" +
			"  expect: [{name: many, always: \"get('Deployment', 'default/web').status.availableReplicas >= 99\", from: ready, until: rollout}]\n", "availableReplicas was 2 at worst", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := run(t, c.spec, scenarios.Options{})
			if r.Held() != (c.finding == "") || !r.Held() && !foundIn(messages(r), c.finding) {
				t.Errorf("found %q, want %q", messages(r), c.finding)
			}
			if strings.Contains(c.name, "at once") && len(r.Findings()) != 1 {
				t.Errorf("found %q, want one finding", messages(r))
			}
			if c.note != "" && !foundIn(r.Notes, c.note) {
				t.Errorf("the notes lack %q: %q", c.note, r.Notes)
			}
		})
	}
}

// Where an expectation ends the run, pods that have only begun to start are no findings.
func TestPodsThatStartOnlyLackTime(t *testing.T) {
	r := run(t, `
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 2}], images: {"w:1": {startup: 40s}}}
  steps: [{name: up, kubectl: "create deployment web --image=w:1 --replicas=2"}]
  expect: [{name: soon, eventually: "get('Deployment', 'default/web').status.availableReplicas == 2", within: 20s}]
`, scenarios.Options{})
	found := r.Findings()
	if len(found) != 1 || found[0].Object != "soon" || found[0].Undecided {
		t.Errorf("found %q, want only the expectation", messages(r))
	}
}

// A new template does not reach the pods that an update strategy leaves alone. That is as it should be, but the run has not tried it.
func TestPodsMayKeepAnEarlierTemplate(t *testing.T) {
	for _, c := range []struct{ name, kind, strategy, image, finding, note string }{
		{"StatefulSet, OnDelete", "StatefulSet", "type: OnDelete", "w:2", "", "2 of its pods still have an earlier template, since spec.updateStrategy is OnDelete"},
		{"StatefulSet, partition", "StatefulSet", "rollingUpdate: {partition: 1}", "w:2", "", "1 of its pods still have an earlier template, since spec.updateStrategy.rollingUpdate.partition excludes them"},
		{"StatefulSet, partition, broken image", "StatefulSet", "rollingUpdate: {partition: 1}", "w:broken", "1 of 2 replicas are ready, 1 with an earlier template", ""},
		{"DaemonSet, OnDelete", "DaemonSet", "type: OnDelete", "w:2", "", "2 of its pods still have an earlier template, since spec.updateStrategy is OnDelete"},
	} {
		t.Run(c.name, func(t *testing.T) {
			replicas := ""
			if c.kind == "StatefulSet" {
				replicas = "replicas: 2, "
			}
			r := run(t, `
  cluster: {controlPlane: {apiservers: 1, etcd: 1, external: true}, nodePools: [{name: n, count: 2}], images: {"w:broken": {pullError: no such image}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: '{apiVersion: apps/v1, kind: `+c.kind+`, metadata: {name: web}, spec: {`+replicas+`updateStrategy: {`+c.strategy+`}, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: "w:1"}]}}}}'
  - {name: ready, wait: "ready(get('`+c.kind+`', 'default/web'))", within: 2m}
  - {name: update, kubectl: "set image `+strings.ToLower(c.kind)+`/web c=`+c.image+`"}
`, scenarios.Options{})
			if r.Held() != (c.finding == "") || !r.Held() && !foundIn(messages(r), c.finding) {
				t.Errorf("found %q, want %q", messages(r), c.finding)
			}
			if c.note != "" && !foundIn(r.Notes, c.note) {
				t.Errorf("the notes lack %q: %q", c.note, r.Notes)
			}
		})
	}
}

// A crash that the scenario describes happens before the run ends, so that expectations see it.
func TestForeseenFailuresHappen(t *testing.T) {
	for _, c := range []struct{ image, container string }{
		{"runFor: 5m, exitCode: 1", ""},
		{"failProbes: [liveness]", "livenessProbe: {httpGet: {port: 80}, initialDelaySeconds: 120}"},
		{"readyAfter: 60s", "livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 5}"},
	} {
		r := run(t, `
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 1}], images: {"shop/web:v1": {`+c.image+`}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: '{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: "shop/web:v1", `+c.container+`}]}}'
  expect:
  - {name: no restart, never: "list('Pod', 'default').exists(p, p.status.containerStatuses.exists(c, c.restartCount > 0))"}
`, scenarios.Options{})
		if r.Held() || !foundIn(messages(r), "no restart: was true at") {
			t.Errorf("%s: found %q", c.image, messages(r))
		}
	}
}

// Services and budgets are judged as they are at the end, not as they once were.
func TestWhatHasWorkedMayBreak(t *testing.T) {
	up := small + `
  steps:
  - {name: up, kubectl: [create deployment web --image=w:1 --replicas=2, create service clusterip web --tcp=80]}
  - {name: served, wait: "list('EndpointSlice', 'default', 'kubernetes.io/service-name=web').exists(s, s.endpoints.size() == 2 && s.endpoints.all(e, e.conditions.ready))", within: 1m}
`
	r := run(t, up+"  - {name: typo, kubectl: \"patch service web -p '{\\\"spec\\\":{\\\"selector\\\":{\\\"app\\\":\\\"wbe\\\"}}}'\"}\n", scenarios.Options{})
	if want := "service default/web: it can have no endpoint: no pod and no pod template in its namespace has the labels app=wbe"; !foundIn(messages(r), want) {
		t.Errorf("found %q, want %q", messages(r), want)
	}
}

// Objects of one run, each with something that the API accepts: what is a mistake fails the run, what is only doubtful is noted.
func TestMistakesAndDoubts(t *testing.T) {
	deployment := func(name, spec, container string) string {
		return "\n---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: " + name + "}\nspec:\n  replicas: 2\n  selector: {matchLabels: {app: " + name +
			"}}\n  template: {metadata: {labels: {app: " + name + "}}, spec: {" + spec + "containers: [{name: c, image: 'w:1'" + container + "}]}}"
	}
	budget := func(name, app string, min string) string {
		return "\n---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: " + name + "}\nspec: {minAvailable: " + min + ", selector: {matchLabels: {app: " + app + "}}}"
	}
	spread := func(key, when string) string {
		return "topologySpreadConstraints: [{maxSkew: 1, topologyKey: " + key + ", whenUnsatisfiable: " + when + ", labelSelector: {matchLabels: {}}}], "
	}
	r := tried(t, 3, deployment("plain", "", ", ports: [{containerPort: 80}]")+
		deployment("typo", spread("topology.kubernetes.io/zoen", "ScheduleAnyway"), "")+
		deployment("rack", spread("example.com/rack", "ScheduleAnyway"), "")+
		deployment("apart", "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostnam, labelSelector: {matchLabels: {app: apart}}}]}}, ", "")+
		deployment("probe", "", ", ports: [{containerPort: 80}], readinessProbe: {httpGet: {port: 8080}}")+
		deployment("private", "imagePullSecrets: [{name: regcred}], ", "")+
		deployment("user", "securityContext: {runAsNonRoot: true}, ", "")+
		deployment("medium", "volumes: [{name: v, emptyDir: {medium: memory}}], ", "")+
		deployment("field", "", ", env: [{name: L, valueFrom: {resourceFieldRef: {containerName: nope, resource: limits.cpu}}}]")+
		budget("strict", "plain", "2")+budget("twice", "plain", "1")+
		"\n---\napiVersion: v1\nkind: Service\nmetadata: {name: plain}\nspec: {selector: {app: plain}, ports: [{port: 80, targetPort: 8080}]}"+
		"\n---\napiVersion: v1\nkind: ResourceQuota\nmetadata: {name: services}\nspec: {hard: {services: 0}}")
	for _, want := range []string{
		"deployment default/typo: its topologySpreadConstraints have no effect: no node has the label topology.kubernetes.io/zoen; did you mean topology.kubernetes.io/zone?",
		"deployment default/apart: its required podAntiAffinity has no effect: no node has the label kubernetes.io/hostnam; did you mean kubernetes.io/hostname?",
		`unknown storage medium "memory"`,
		"CreateContainerConfigError: container nope not found",
		"resourcequota default/services: it is exceeded, so that nothing that is deleted can be replaced: used are 2 of 0 services",
	} {
		if !foundIn(messages(r), want) {
			t.Errorf("not found: %s", want)
		}
	}
	for _, want := range []string{
		"deployment default/rack: its topologySpreadConstraints have no effect: no node has the label example.com/rack",
		"deployment default/probe: port 8080, used by its readinessProbe, is assumed to be open, although container c declares only 80",
		"deployment default/private: its images are assumed to be public, since its pull secret regcred does not exist",
		"the image w:1 is assumed to name a user",
		"poddisruptionbudget default/strict: it allows no eviction even while all pods are healthy, so it blocks drains: it requires 2 of 2 pods to be healthy",
		"poddisruptionbudget default/strict: the budget twice covers the pods of deployment default/plain as well",
		"service default/plain: its targetPort 8080 (TCP) refuses all requests here, since deployment default/plain declares only 80 (TCP)",
	} {
		if !foundIn(r.Notes, want) {
			t.Errorf("not noted: %s", want)
		}
	}
	if t.Failed() {
		t.Logf("found:\n%s\nnoted:\n%s", strings.Join(messages(r), "\n"), strings.Join(r.Notes, "\n"))
	}
}

// Accepting a kind does not accept mistakes in its objects.
func TestAcceptInactiveAcceptsNoMistakes(t *testing.T) {
	steps := "  steps: [{name: up, kubectl: [create deployment web --image=w:1, create service clusterip api --tcp=80]}]\n"
	for accept, held := range map[string]bool{"acceptInactive: [Service]": false, "acceptUnready: [service/default/api]": true} {
		if r := run(t, small+"  "+accept+"\n"+steps, scenarios.Options{}); r.Held() != held {
			t.Errorf("%s: found %q", accept, messages(r))
		}
	}
}

// A Deployment whose pods would have a deadline is refused.
func TestDeadlinesOfWorkloads(t *testing.T) {
	r := run(t, small+`
  steps:
  - name: up
    kubectl: apply -f -
    manifest: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {activeDeadlineSeconds: 60, containers: [{name: c, image: w}]}}}}'
`, scenarios.Options{})
	if want := "spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in ReplicaSet is not Supported"; !strings.Contains(stepOf(t, r, "up").Error, want) {
		t.Errorf("%q, want %q", stepOf(t, r, "up").Error, want)
	}
}

// Steps and lookups that had nothing to do, or nothing to find, are noted.
func TestNothingToDoIsNoted(t *testing.T) {
	r := run(t, small+`
  steps:
  - {name: up, kubectl: create deployment web --image=w:1}
  - {name: ready, wait: "get('Deployment', 'default/web').status.availableReplicas == 1", within: 1m}
  - {name: image, kubectl: set image deployment/web w=w:1}
  - {name: scale, kubectl: scale deployment/web --replicas=1}
  - {name: wait, wait: "list('Pod', 'default', 'app=wbe').all(p, ready(p))"}
  - {name: gone, wait: "!exists('Pod', 'default/nothing')"}
`, scenarios.Options{})
	if !r.Held() {
		t.Fatalf("found %q", messages(r))
	}
	for _, want := range []string{
		"step image: deployment.apps/web image updated (no change)", "step scale: deployment.apps/web scaled (no change)",
		"step wait: while it waited, nothing matched list('Pod', 'default', 'app=wbe') (did you mean app=web?)",
		"step gone: while it waited, nothing matched exists('Pod', 'default/nothing')",
	} {
		if !foundIn(r.Notes, want) {
			t.Errorf("the notes lack %q: %q", want, r.Notes)
		}
	}
}

// What a real node would refuse is found although no program runs here: ports that are taken, files that are not there, full volumes.
func TestWhatProgramsWouldMeetOnANode(t *testing.T) {
	pod := func(spec, containers string) string {
		return `
  cluster: {nodePools: [{name: n, count: 1}], images: {"big:1": {usage: {volumes: {/data: {0s: 0, 3m: 30Gi}}}}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: ConfigMap, metadata: {name: conf}, data: {nginx.conf: a}}
      ---
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: d}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: p}
      spec:
        ` + spec + `
        containers: [` + containers + `]
        volumes: [{name: conf, configMap: {name: conf}}, {name: d, persistentVolumeClaim: {claimName: d}}]
`
	}
	for _, c := range []struct{ name, spec, containers, finding string }{
		{"a port for two containers", "", `{name: a, image: "a:1", ports: [{containerPort: 80}]}, {name: b, image: "b:1", ports: [{containerPort: 80}]}`,
			"pod default/p: containers a and b both declare port 80 (TCP)"},
		{"a port for two protocols", "", `{name: a, image: "a:1", ports: [{containerPort: 80}, {containerPort: 80, protocol: UDP, name: u}]}`, ""},
		{"a port of an init container", `initContainers: [{name: i, image: "i:1", ports: [{containerPort: 80}]}]`, `{name: a, image: "a:1", ports: [{containerPort: 80}]}`, ""},
		{"a port of a sidecar", `initContainers: [{name: i, image: "i:1", restartPolicy: Always, ports: [{containerPort: 80}]}]`, `{name: a, image: "a:1", ports: [{containerPort: 80}]}`,
			"containers i and a both declare port 80"},
		{"the kubelet's port", "hostNetwork: true", `{name: a, image: "a:1", ports: [{containerPort: 10250}]}`, "with hostNetwork it is the node's, where the kubelet has it"},
		{"the same port in a network of its own", "", `{name: a, image: "a:1", ports: [{containerPort: 10250}]}`, ""},
		{"a file that is not there", "", `{name: a, image: "a:1", volumeMounts: [{name: conf, mountPath: /etc/nginx.conf, subPath: nginx.cnf}]}`,
			"container a gets an empty directory at /etc/nginx.conf: configmap default/conf has no file nginx.cnf; did you mean nginx.conf?"},
		{"a file that is there", "", `{name: a, image: "a:1", volumeMounts: [{name: conf, mountPath: /etc/nginx.conf, subPath: nginx.conf}]}`, ""},
		{"a full volume", "", `{name: a, image: "big:1", volumeMounts: [{name: d, mountPath: /data}]}`, "persistentvolumeclaim default/d: it has 1Gi, which container a of pod default/p fills 6s after its start"},
		{"a volume for reading", "", `{name: a, image: "big:1", volumeMounts: [{name: d, mountPath: /data, readOnly: true}]}`, ""},
	} {
		r := run(t, pod(c.spec, c.containers), scenarios.Options{Seed: 1})
		if r.Held() != (c.finding == "") || c.finding != "" && !foundIn(messages(r), c.finding) {
			t.Errorf("%s: found %q, want %q", c.name, messages(r), c.finding)
		}
	}
}

// Nobody knows what is on the disks of nodes, and on volumes.
func TestPathsOnVolumesAreAssumed(t *testing.T) {
	r := run(t, small+`
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: disk}
      spec:
        capacity: {storage: 1Gi}
        accessModes: [ReadWriteOnce]
        storageClassName: local
        local: {path: /mnt/disk}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n-0]}]}]}}
      ---
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: d}, spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: p}
      spec:
        containers: [{name: c, image: "c:1", volumeMounts: [{name: d, mountPath: /d, subPath: sub}]}]
        volumes: [{name: d, persistentVolumeClaim: {claimName: d, readOnly: true}}]
`, scenarios.Options{})
	for _, want := range []string{"the nodes of persistentvolume disk are assumed to have the directory or disk /mnt/disk", "the volume of claim d is assumed to have sub, "} {
		if !r.Held() || !foundIn(r.Notes, want) {
			t.Errorf("found %q, notes %q, want %q", messages(r), r.Notes, want)
		}
	}
}

func TestAServiceIsReadyWithAnEndpoint(t *testing.T) {
	const web = "ready(get('Service', 'default/web'))"
	for expression, want := range map[string]string{
		web:                                "service default/web had no ready endpoint",
		"ready(list('Node')[0]) && " + web: "service default/web had no ready endpoint",
		"['web'].all(name, ready(get('Service', 'default/' + name)))":                             "1 element was not ready",
		"list('Service').all(s, ready(s))":                                                        "1 service was not ready",
		"list('Service', 'default', 'app=web').all(s, ready(s))":                                  "1 service was not ready",
		"list('Service', 'default').all(s, ready(dyn(s)) && size(list('EndpointSlice')) > 0)":     "1 service did not meet the condition",
		"ready(get('Service', 'default/kubernetes')) && ready(get('Service', 'default/outside'))": "",
	} {
		spec := small + fmt.Sprintf(`  steps:
  - kubectl: [create deployment web --image=web:1 --port=80, expose deployment web --port=80]
  - kubectl: create service externalname outside --external-name=example.com
  - {name: up, wait: %q}
  - {after: up+10s, kubectl: [scale deployment web --replicas=0, wait pod -l app=web --for=delete, scale deployment web --replicas=1]}
  expect: [{from: up, always: %q}]
`, web, expression)
		r, err := scenarios.Run(t.Context(), decode(t, spec), scenarios.Options{Seed: 1, NoExperiments: true})
		if err != nil {
			t.Fatal(err)
		}
		e := r.Expectations[0]
		if want == "" && e.Verdict != reports.Held || want != "" && (e.Verdict != reports.Failed || *e.At < 10 || e.Reading.Seen != want) {
			t.Errorf("%s: %s: %s: %+v", expression, e.Verdict, e.Message, e.Reading)
		}
	}
}
