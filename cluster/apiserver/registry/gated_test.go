package registry

import (
	"cmp"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	psa "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func contextOfVersion(minor int) *Context {
	ctx := demo().context()
	ctx.Minor, ctx.Gates = minor, api.GatesOf(minor, nil)
	return ctx
}

func createFromText(t *testing.T, ctx *Context, text string) (api.Object, error) {
	t.Helper()
	o, r, err := api.Decode([]byte("{" + text + "}"))
	if err != nil {
		t.Fatal(err)
	}
	o.SetName(cmp.Or(o.GetName(), "x"))
	out, err := For(r).Create(ctx, "demo", o)
	return out.Object, err
}

func podText(container, spec string) string {
	return "apiVersion: v1, kind: Pod, spec: {containers: [{name: c, image: i, " + container + "}], " + spec + "}"
}

const (
	serviceText = "apiVersion: v1, kind: Service, spec: {ports: [{port: 80}], "
	setText     = "apiVersion: apps/v1, kind: StatefulSet, spec: {selector: {matchLabels: {a: b}}, " +
		"template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}, updateStrategy: "
	scalerText = "apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}, "
	jobText    = "apiVersion: batch/v1, kind: Job, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]"
	sliceText  = "apiVersion: resource.k8s.io/v1, kind: ResourceSlice, " +
		"spec: {driver: a.b, pool: {name: p, resourceSliceCount: 1}, allNodes: true, "
	rangeText = "apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {ingress: [{from: [{ipBlock: {cidr: 192.0.2.10/24}}]}]}"
)

func TestValidationByVersion(t *testing.T) {
	// want has a letter for each of v1.32 to v1.38: the text mark is kept (k) or dropped (d), or the object is refused (-).
	for _, c := range []struct{ want, mark, text string }{
		{"----kkk", "3d", serviceText + "}, metadata: {name: 3d}"},
		{"----kkk", "3d", "apiVersion: networking.k8s.io/v1, kind: Ingress, spec: {defaultBackend: {service: {name: 3d, port: {number: 80}}}}"},
		{"--kkkkk", "SameNode", serviceText + "trafficDistribution: PreferSameNode}"},
		{"kkkk---", "10/24", rangeText},
		{"-------", "", strings.Replace(rangeText, "/24", "/33", 1)},
		{"kkkk---", "002", serviceText + "externalIPs: [192.0.002.1]}"},
		{"-------", "", serviceText + "externalIPs: [127.0.00.1]}"},
		{"kkkk---", "002", podText("", "hostAliases: [{ip: 192.0.002.1}]")},
		{"-------", "", podText("", "hostAliases: [{ip: nowhere}]")},
		{"-----kk", `"minReplicas":0`, scalerText + "minReplicas: 0, metrics: [{type: External, external: {metric: {name: q}, target: {type: Value, value: 1}}}]}"},
		{"-------", "", scalerText + "minReplicas: 0}"},
		{"dddkkkk", "tolerance", scalerText + "behavior: {scaleUp: {tolerance: 0.2}}}"},
		{"dddddkk", "maxUnavailable", setText + "{rollingUpdate: {maxUnavailable: 2}}}"},
		{"------k", "Recreate", setText + "{type: Recreate}}"},
		{"-------", "", setText + "{type: Recreate, rollingUpdate: {partition: 1}}}"},
		{"-------", "", setText + "{type: Other}}"},
		{"---kkkk", "fileKeyRef", podText("env: [{name: A, valueFrom: {fileKeyRef: {volumeName: v, path: p, key: A}}}]", "volumes: [{name: v}]")},
		{"--dkkkk", "Never", podText("restartPolicy: Never", "")},
		{"kkkkkkk", `"restartPolicy":"Always"`, podText("", "restartPolicy: Never, initContainers: [{name: s, image: 'i:1', restartPolicy: Always}]")},
		{"--d-kkk", "RestartAll", podText("restartPolicy: Never, restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [1]}}]", "")},
		{"--dkkkk", "hostnameOverride", podText("", "hostnameOverride: h")},
		{"dddkkkk", "model", podText("volumeMounts: [{name: model, mountPath: /m}]", "volumes: [{name: model, image: {reference: r}}]")},
		{"ddkkkkk", "Burstable", podText("", "resources: {requests: {cpu: 1}}")},
		{"dkkkkkk", "hostUsers", podText("", "hostUsers: false")},
		{"dkkkkkk", "Unmasked", podText("securityContext: {procMount: Unmasked}", "hostUsers: false")},
		{"dkkkkkk", "Strict", podText("", "securityContext: {supplementalGroupsPolicy: Strict}")},
		{"dkkkkkk", "Recursive", podText("", "securityContext: {seLinuxChangePolicy: Recursive}")},
		{"-kkkkkk", "sleep", podText("lifecycle: {preStop: {sleep: {seconds: 0}}}", "")},
		{"-kkkkkk", "_a", podText("", "dnsConfig: {searches: [_a.test]}")},
		{"d----kk", "MountOption", podText("", "securityContext: {seLinuxChangePolicy: MountOption}")},
		{"dddddkk", "roots", podText("", "volumes: [{name: v, projected: {sources: [{clusterTrustBundle: {name: roots, path: p}}]}}]")},
		{"ddddddk", "SIGQUIT", podText("lifecycle: {stopSignal: SIGQUIT}", "os: {name: linux}")},
		{"dddddd-", "SIGQUIT", podText("lifecycle: {stopSignal: SIGQUIT}", "")},
		{"-----dk", "HTTP2", podText("livenessProbe: {httpGet: {port: 1, protocol: HTTP2}}", "")},
		{"ddddddk", "HTTP1", podText("livenessProbe: {httpGet: {port: 1}}", "")},
		{"-----dk", "TLS", podText("livenessProbe: {grpc: {port: 1, mode: TLS}}", "")},
		{"-----dk", "1023", podText("", "volumes: [{name: v, emptyDir: {mode: 1023}}]")},
		{"-----d-", "1024", podText("", "volumes: [{name: v, emptyDir: {mode: 1024}}]")},
		{"-----dk", "7777", podText("", "volumes: [{name: v, secret: {secretName: s, items: [{key: a, path: a, user: 7777}]}}]")},
		{"-----dd", "noexec", podText("volumeMounts: [{name: v, mountPath: /v, bindMountOptions: [noexec]}]", "volumes: [{name: v}]")},
		{"-----dd", "evictionResponders", podText("", "evictionResponders: [{name: a.b/c, priority: 1}]")},
		{"-----dd", "basic", jobText + "}}, scheduling: {schedulingPolicy: {basic: {}}}}"},
		{"-----dk", "a.b/c", "apiVersion: v1, kind: Node, spec: {podPreemptionPolicy: {disableResizePreemption: [a.b/c]}}"},
		{"-----dk", "skipNode", sliceText + "skipNodeOperations: ['*']}"},
		{"-----dk", "perPod", sliceText + "devices: [{name: d, nodeAllocatableResources: {cpu: {overhead: {perPod: 1}}}}]}"},
		{"dddkk--", "model", jobText + ", volumes: [{name: model, image: {}}]}}}"},
		{"kkdddkk", "Guaranteed", podText("resources: {limits: {cpu: 1, memory: 1}}", "resources: {}")},
		{"kkdddkk", "Guaranteed", podText("resources: {limits: {cpu: 1, memory: 1}}", "resources: {requests: {cpu: 2}}")},
		{"kkkkkk-", "Burstable", podText("", "resources: {limits: {cpu: 2}}, "+
			"initContainers: [{name: s, image: i, resources: {requests: {cpu: 1}, limits: {cpu: 3}}}]")},
		{"dddddkk", `"generation":1`, scalerText + "}"},
		{"kkkkk--", "static", "apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, " +
			"metadata: {name: a.static.k8s.io}"},
	} {
		got := ""
		for minor := 32; minor <= 38; minor++ {
			o, err := createFromText(t, contextOfVersion(minor), c.text)
			if err != nil {
				got += "-"
				continue
			}
			data, _ := api.Encode(o)
			got += map[bool]string{true: "k", false: "d"}[strings.Contains(string(data), c.mark)]
			if problems := For(api.ResourceOf(o)).Problems(o); len(problems) > 0 {
				t.Errorf("what v1.%d has stored is unusable: %v", minor, problems)
			}
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.text, got, c.want)
		}
	}
}

func TestAnExplicitGateOverridesTheVersion(t *testing.T) {
	ctx := contextOfVersion(34)
	ctx.WantsWarnings = true
	if _, err := createFromText(t, ctx, rangeText); err != nil || len(ctx.Warnings) != 1 {
		t.Errorf("error %v, warnings %q", err, ctx.Warnings)
	}
	ctx.Gates = api.GatesOf(34, map[string]bool{"StrictIPCIDRValidation": true})
	if _, err := createFromText(t, ctx, rangeText); err == nil {
		t.Error("the range was accepted")
	}
}

func TestUpdatesKeepWhatAnotherVersionStored(t *testing.T) {
	for _, text := range []string{setText + "{type: Recreate}}", serviceText + "}, metadata: {name: 3d}", podText("", "hostnameOverride: h")} {
		old, err := createFromText(t, contextOfVersion(38), text)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := For(api.ResourceOf(old)).Update(contextOfVersion(34), "", old, old); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestChangesOfSuspendedJobsByVersion(t *testing.T) {
	for _, c := range []struct {
		started, resized bool
		from             int
	}{{false, false, 32}, {true, false, 36}, {false, true, 36}} {
		for _, minor := range []int{35, 36} {
			ctx := contextOfVersion(minor)
			o, err := createFromText(t, ctx, "apiVersion: batch/v1, kind: Job, spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}")
			if err != nil {
				t.Fatal(err)
			}
			old := o.(*batchv1.Job)
			if c.started {
				old.Status = batchv1.JobStatus{StartTime: new(ctx.time()), Conditions: []batchv1.JobCondition{{Type: batchv1.JobSuspended, Status: "True"}}}
			}
			next := old.DeepCopy()
			if next.Spec.Template.Spec.NodeSelector = map[string]string{"a": "b"}; c.resized {
				next.Spec.Template.Spec.Containers[0].Resources.Requests = api.Quantities("cpu", "1")
			}
			if _, err := For(api.Jobs).Update(ctx, "", old, next); (err == nil) != (minor >= c.from) {
				t.Errorf("v1.%d, %+v: %v", minor, c, err)
			}
		}
	}
}

func TestARefusalNamesTheFieldAndItsVersion(t *testing.T) {
	_, err := createFromText(t, contextOfVersion(36), podText("", "volumes: [{name: v, emptyDir: {mode: 1}}]"))
	if err == nil || !strings.Contains(err.Error(), "Kubernetes v1.36 does not accept emptyDir.mode, which needs v1.37") {
		t.Errorf("got %v", err)
	}
}

func TestAStatefulSetsFixedFieldsByVersion(t *testing.T) {
	for minor, want := range map[int]string{36: "spec: Forbidden: updates to statefulset spec", 37: `"other": field is immutable`} {
		ctx := contextOfVersion(minor)
		old, err := createFromText(t, ctx, setText+"{}}")
		if err != nil {
			t.Fatal(err)
		}
		next := old.(*appsv1.StatefulSet).DeepCopy()
		next.Spec.ServiceName = "other"
		if _, err := For(api.StatefulSets).Update(ctx, "", old, next); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("v1.%d: got %v", minor, err)
		}
	}
}

func TestAQuotaWantsWhatPodResourcesLeaveOutFrom38(t *testing.T) {
	for _, c := range []struct {
		minor   int
		limited corev1.ResourceName
		refused bool
	}{{37, "requests.memory", false}, {38, "requests.memory", true}, {38, "limits.cpu", true}, {38, "requests.cpu", false}} {
		ctx := contextOfVersion(c.minor)
		pod, err := createFromText(t, ctx, podText("", "resources: {requests: {cpu: 1}}"))
		if err != nil {
			t.Fatal(err)
		}
		err = specifiesAll(ctx, &corev1.ResourceQuota{}, []corev1.ResourceName{c.limited}, &attributes{entry: For(api.Pods), obj: pod})
		if (err != nil) != c.refused {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestPodSecurityFollowsTheVersion(t *testing.T) {
	pod := corev1.Pod{Spec: corev1.PodSpec{SecurityContext: &corev1.PodSecurityContext{
		Sysctls: []corev1.Sysctl{{Name: "net.ipv4.tcp_notsent_lowat"}},
	}}}
	baseline := psa.LevelVersion{Level: psa.LevelBaseline, Version: psa.LatestVersion()}
	for minor := 32; minor <= 38; minor++ {
		results := podChecks(contextOfVersion(minor)).EvaluatePod(baseline, &pod.ObjectMeta, &pod.Spec)
		if got := policy.AggregateCheckResults(results); got.Allowed != (minor >= 37) {
			t.Errorf("v1.%d: got %+v", minor, got)
		}
	}
}

func TestALimitRangeSparesAnUnchangedClaimFrom38(t *testing.T) {
	claim, limit := &corev1.PersistentVolumeClaim{}, &corev1.LimitRange{}
	claim.Spec.Resources.Requests = api.Quantities("storage", "2")
	limit.Spec.Limits = []corev1.LimitRangeItem{{Type: corev1.LimitTypePersistentVolumeClaim, Max: api.Quantities("storage", "1")}}
	req := &attributes{entry: For(api.PersistentVolumeClaims), obj: claim, old: claim, limitRanges: []*corev1.LimitRange{limit}}
	for _, minor := range []int{37, 38} {
		if err := withinLimits(contextOfVersion(minor), req); (err == nil) != (minor == 38) {
			t.Errorf("v1.%d: got %v", minor, err)
		}
	}
}
