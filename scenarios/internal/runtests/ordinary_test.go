package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

const (
	anyPod          = "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: c}]}}"
	claimOnEachNode = `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: files}, spec: {accessModes: [ReadWriteMany], storageClassName: files, resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: cms}, spec: {selector: {matchLabels: {app: cms}}, template: {metadata: {labels: {app: cms}},
  spec: {containers: [{name: c, image: cms, volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v, persistentVolumeClaim: {claimName: files}}]}}}}`
)

func filesClass(provisioner string) string {
	return "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: files}, allowVolumeExpansion: true, provisioner: " + provisioner + "}"
}

func filesVolume(driver string) string {
	return "{apiVersion: v1, kind: PersistentVolume, metadata: {name: v}, spec: {accessModes: [ReadWriteMany], storageClassName: files, " +
		"capacity: {storage: 1Gi}, csi: {volumeHandle: h, driver: " + driver + "}}}"
}

func wantFindingOrHeld(t *testing.T, name string, r *reports.Report, finding string) {
	t.Helper()
	if r.Held() != (finding == "") || finding != "" && !foundIn(messages(r), finding) {
		t.Errorf("%s: found %q, want %q", name, messages(r), finding)
	}
}

func TestVolumesForSeveralNodes(t *testing.T) {
	const ownDriver = "{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: cephfs.csi.ceph.com}, spec: {attachRequired: false}}\n---\n"
	for _, c := range [][2]string{
		{filesClass("nfs.csi.k8s.io"), ""}, {filesClass("rook-ceph.cephfs.csi.ceph.com"), ""}, {filesClass("kubernetes.io/azure-file"), ""},
		{filesClass("cluster.local/nfs-subdir-external-provisioner"), ""}, {ownDriver + filesClass("cephfs.csi.ceph.com"), ""},
		{filesVolume("efs.csi.aws.com"), ""}, {filesVolume("driver.longhorn.io"), ""},
		{filesClass("ebs.csi.aws.com"), "access mode ReadWriteMany is not supported"},
		{filesVolume("ebs.csi.aws.com"), "is attached to node"},
		{filesClass("disk.csi.fauxkube"), "Fauxkube assumes that this StorageClass"},
		{filesClass("nsf.csi.k8s.io"), "no CSI driver nsf.csi.k8s.io"},
		{anyPod, "Fauxkube assumes only the class standard"},
	} {
		wantFindingOrHeld(t, c[0], runManifests(t, manifests.Options{}, c[0], claimOnEachNode), c[1])
	}
}

func TestSharedVolumesInScenarios(t *testing.T) {
	nfs := strings.Replace(anyPod, "spec: {", "spec: {volumes: [{name: v, nfs: {server: s, path: /}}], ", 1)
	for _, storage := range []string{filesClass("efs.csi.aws.com"), filesVolume("efs.csi.aws.com") + "\n---\n" + filesClass("efs.csi.aws.com")} {
		r := run(t, fmt.Sprintf(`  cluster: {csiDrivers: [efs.csi.aws.com], nodePools: [{name: w, count: 2}], images: {cms: {writes: {/v/log: x}}}}
  steps:
  - {kubectl: apply -f -, manifest: %q}
  - wait: ready(get('DaemonSet', 'default/cms'))
  - wait: file('default/files', 'log') == 'x\nx\n'
  - kubectl: patch pvc files -p '{"spec":{"resources":{"requests":{"storage":"2Gi"}}}}'
`, strings.Join([]string{"", storage, claimOnEachNode, nfs}, "\n---\n")), scenarios.Options{})
		wantFindingOrHeld(t, storage, r, "")
	}
}

func TestLocalPathsAreNotAttached(t *testing.T) {
	class := filesClass("rancher.io/local-path, volumeBindingMode: WaitForFirstConsumer")
	r := run(t, fmt.Sprintf(`  cluster: {csiDrivers: [local-path.rancher.io], nodePools: [{name: w, count: 1}]}
  steps:
  - {kubectl: apply -f -, manifest: %q}
  - wait: ready(get('DaemonSet', 'default/cms')) && size(list('VolumeAttachment')) == 0
`, "---\n"+class+"\n---\n"+strings.ReplaceAll(claimOnEachNode, "ReadWriteMany", "ReadWriteOnce")), scenarios.Options{})
	wantFindingOrHeld(t, class, r, "")
}

func TestServicesForPodsThatAreNotSimulated(t *testing.T) {
	objects := []string{anyPod, "{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {name: main}}"}
	cases := []struct {
		namespace, selector, port string
		fails                     bool
	}{
		{"kube-system", "k8s-app: kube-dns", "metrics", false}, {"kube-system", "k8s-app: kube-proxy", "10249", false},
		{"kube-system", "component: etcd", "2381", false}, {"default", "prometheus: main", "web", false},
		{"kube-system", "k8s-app: kube-dns", "metrix", true}, {"kube-system", "k8s-app: coredns", "9153", true},
		{"default", "k8s-app: kube-dns", "9153", true}, {"default", "prometheus: other", "web", true},
	}
	for i, c := range cases {
		objects = append(objects, fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: s%d, namespace: %s}, spec: {selector: {%s}, ports: [{port: 1, targetPort: %s}]}}",
			i, c.namespace, c.selector, c.port))
	}
	r := runManifests(t, manifests.Options{}, objects...)
	for i, c := range cases {
		if got := outcomeOf(r, "Service", fmt.Sprint("s", i)); (got != "") != c.fails {
			t.Errorf("%v: found %q", c, got)
		}
	}
}

func objectOfKind(version, kind string) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}}", version, kind, strings.ToLower(kind))
}

func TestAddOnsShareOneWarning(t *testing.T) {
	r := runManifests(t, manifests.Options{}, anyPod,
		objectOfKind("networking.istio.io/v1", "VirtualService"), objectOfKind("networking.istio.io/v1alpha3", "Gateway"),
		objectOfKind("autoscaling.k8s.io/v1", "VerticalPodAutoscaler"), objectOfKind("projectcalico.org/v3", "NetworkPolicy"),
		objectOfKind("constraints.gatekeeper.sh/v1beta1", "K8sRequiredLabels"), objectOfKind("monitoring.coreos.com/v1", "Prometheus"))
	if all := r.Findings(); r.Verdict() != reports.NotSeen || !strings.Contains(all[0].Message, "VerticalPodAutoscaler,K8sRequiredLabels") {
		t.Errorf("found %q, want the kinds that could change the pod", messages(r))
	}
	notes := slices.DeleteFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code != "add-on-not-simulated" })
	if len(notes) != 1 || len(notes[0].Objects) != 6 || !strings.Contains(notes[0].Message, "Prometheus Operator would start pods") {
		t.Errorf("the notes are %v", notes)
	}
}

func TestInputsThatWouldTestNothingAreRefused(t *testing.T) {
	const nothing = "no workload is left to test"
	for _, c := range []struct {
		text string
		skip bool
		want string
	}{
		{objectOfKind("helm.toolkit.fluxcd.io/v2", "HelmRelease"), true, nothing},
		{objectOfKind("kafka.strimzi.io/v1", "Kafka"), true, nothing},
		{objectOfKind("monitoring.coreos.com/v1", "Prometheus"), false, nothing},
		{objectOfKind("networking.istio.io/v1", "VirtualServce"), false, "did you mean VirtualService"},
		{objectOfKind("constraints.gatekeeper.sh/v1", "K8sLabls") + "\n---\n{apiVersion: templates.gatekeeper.sh/v1, kind: ConstraintTemplate, metadata: {name: k8slabels}}", false, "did you mean"},
	} {
		read := func(string) ([]byte, error) { return []byte(objectOfKind("v1", "Namespace") + "\n---\n" + c.text), nil }
		_, err := scenarios.FromManifests([]string{"a.yaml"}, manifests.Options{SkipUnknownKinds: c.skip, Read: read})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.text, err, c.want)
		}
	}
	s := decode(t, fmt.Sprintf("  steps: [{kubectl: apply -f -, manifest: %q}]", objectOfKind("v1", "Namespace")+"\n---\n"+objectOfKind("helm.cattle.io/v1", "HelmChart")))
	s.SkipUnknownKinds = true
	if err := planning.Check(s); err == nil || !strings.Contains(err.Error(), nothing) {
		t.Errorf("a scenario: got %v", err)
	}
}
