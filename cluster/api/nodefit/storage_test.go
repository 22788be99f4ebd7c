package nodefit_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
)

// oneOfEach has one object of each resource.
type oneOfEach map[*api.Resource]api.Object

func (all oneOfEach) Get(r *api.Resource, key string) (api.Object, bool) {
	if api.KeyOf(all[r]) != key {
		return nil, false
	}
	return all[r], true
}

func (all oneOfEach) List(r *api.Resource, _ string, _ labels.Selector) []api.Object {
	return []api.Object{all[r]}
}

func decode[T any](t *testing.T, name, fields string) *T {
	t.Helper()
	o := new(T)
	if err := yaml.UnmarshalStrict([]byte("{metadata: {name: "+name+"}, "+fields+"}"), o); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestClaimsLimitTheNodes(t *testing.T) {
	const (
		waits  = "volumeBindingMode: WaitForFirstConsumer"
		zonal  = waits + ", allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a]}]}]"
		static = waits + ", provisioner: kubernetes.io/no-provisioner"
		volume = "status: {phase: Available}, spec: {storageClassName: disks, capacity: {storage: 1Gi}, " +
			"nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]}}}"
	)
	for _, c := range []struct {
		name, used, claim, class string
		inA, inB                 nodefit.Rule
	}{
		{"bound", "data", "volumeName: disk", waits, nodefit.None, nodefit.Volume},
		{"missing", "other", "", waits, nodefit.Claim, nodefit.Claim},
		{"immediate", "data", "", "", nodefit.Claim, nodefit.Claim},
		{"provisioned anywhere", "data", "", waits, nodefit.None, nodefit.None},
		{"provisioned in one zone", "data", "", zonal, nodefit.None, nodefit.NewVolume},
		{"available", "data", "", static, nodefit.None, nodefit.NewVolume},
		{"too large", "data", "resources: {requests: {storage: 2Gi}}", static, nodefit.Claim, nodefit.Claim},
	} {
		objects := oneOfEach{
			api.PersistentVolumeClaims: decode[corev1.PersistentVolumeClaim](t, "data", "spec: {storageClassName: disks, "+c.claim+"}"),
			api.PersistentVolumes:      decode[corev1.PersistentVolume](t, "disk", volume),
			api.StorageClasses:         decode[storagev1.StorageClass](t, "disks", c.class),
		}
		pod := decode[corev1.Pod](t, "db", "spec: {volumes: [{persistentVolumeClaim: {claimName: "+c.used+"}}]}")
		nodes := nodefit.NewNodes(objects, []*corev1.Node{nodeIn(t, "a"), nodeIn(t, "b")}, nil)
		fit := nodes.Fit(nodefit.NewPod(objects, pod))
		if a, b := fit.First(nodes[0]), fit.First(nodes[1]); a.Rule != c.inA || b.Rule != c.inB {
			t.Errorf("%s: got %v and %v, want the rules %v and %v", c.name, a, b, c.inA, c.inB)
		}
	}
}

func nodeIn(t *testing.T, zone string) *corev1.Node {
	n := decode[corev1.Node](t, zone, "status: {allocatable: {pods: 1}}")
	n.Labels = map[string]string{"zone": zone}
	return n
}
