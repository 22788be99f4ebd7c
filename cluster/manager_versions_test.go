package cluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

func (w *world) decode(text string) api.Object {
	w.Helper()
	o, _, err := api.Decode([]byte(text))
	if err != nil {
		w.Fatal(err)
	}
	return o
}

func TestEachVersionRunsPodsAndHasItsKinds(t *testing.T) {
	for minor := 32; minor <= 38; minor++ {
		w := bootVersion(t, 1, one, nil, minor)
		w.create(deploymentOf("web", 1))
		w.available("web")
		if got := get[*corev1.Node](w, api.Nodes, "n-0").Status.NodeInfo.KubeletVersion; !strings.HasPrefix(got, fmt.Sprintf("v1.%d.", minor)) {
			t.Errorf("v1.%d: the kubelet reports %s", minor, got)
		}
		for r, from := range map[*api.Resource]int{api.ServiceCIDRs: 33, api.DeviceClasses: 34, api.VolumeAttributesClasses: 34, api.MutatingAdmissionPolicies: 36} {
			w.operate(func(task *sim.Task, kubectl *client.Client) error {
				if _, err := client.Create(task, kubectl, r, r.New()); apierrors.IsNotFound(err) != (minor < from) {
					t.Errorf("v1.%d: %s: %v", minor, r.Kind, err)
				}
				return nil
			})
		}
	}
}

func TestStatefulSetsRollOutByVersion(t *testing.T) {
	three := appsv1.StatefulSetUpdateStrategy{RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{MaxUnavailable: new(intstr.FromInt32(3))}}
	for _, c := range []struct {
		minor    int
		strategy appsv1.StatefulSetUpdateStrategy
		fewest   int32
	}{
		{36, three, 2}, {37, three, 0}, {38, appsv1.StatefulSetUpdateStrategy{}, 2},
		{38, appsv1.StatefulSetUpdateStrategy{Type: appsv1.RecreateStatefulSetStrategyType}, 0},
	} {
		w, set := bootVersion(t, 1, one, nil, c.minor), statefulSet(appsv1.OrderedReadyPodManagement, 3, "Retain")
		set.Spec.UpdateStrategy = c.strategy
		w.create(set)
		w.run(3 * time.Minute)
		patch(w, api.StatefulSets, "default", "db", func(s *appsv1.StatefulSet) { s.Spec.Template.Spec.Containers[0].Image = "db:2" })
		fewest, s := int32(3), appsv1.StatefulSetStatus{}
		w.within(10*time.Minute, "the roll-out", func() bool {
			s = get[*appsv1.StatefulSet](w, api.StatefulSets, "default/db").Status
			fewest = min(fewest, s.ReadyReplicas)
			return s.ObservedGeneration == 2 && s.CurrentRevision == s.UpdateRevision
		})
		recreated := len(s.Conditions) == 1 && s.Conditions[0].Reason == "RecreateCompleted"
		if fewest != c.fewest || recreated != (c.strategy.Type == appsv1.RecreateStatefulSetStrategyType) {
			t.Errorf("%+v: %d pods stayed ready, conditions %v", c, fewest, s.Conditions)
		}
	}
}

func TestAParallelSetReplacesBrokenPodsByVersion(t *testing.T) {
	w, set := bootVersion(t, 1, one, nil, 37), statefulSet(appsv1.ParallelPodManagement, 3, "Retain")
	set.Spec.Template.Spec.NodeSelector = map[string]string{"no": "node"}
	w.create(set)
	w.run(time.Minute)
	patch(w, api.StatefulSets, "default", "db", func(s *appsv1.StatefulSet) { s.Spec.Template.Spec.NodeSelector = nil })
	w.within(5*time.Minute, "the repair", func() bool {
		return get[*appsv1.StatefulSet](w, api.StatefulSets, "default/db").Status.ReadyReplicas == 3
	})
}

func TestStaleLeasesMakeNodesUnreadyByVersion(t *testing.T) {
	for minor, want := range map[int]bool{36: true, 37: false} {
		w := bootVersion(t, 1, one, nil, minor)
		lift := w.c.HoldWatches(w.c.ControllerManagerProcesses()[0], &client.WatchFault{Resources: []*api.Resource{api.Leases}})
		w.run(2 * time.Minute)
		if got := w.sees("node-controller", "NodeNotReady", ""); got != want {
			t.Errorf("v1.%d: nodes were marked: %v", minor, got)
		}
		w.c.Node("n-0").Crash()
		w.run(6 * time.Minute)
		lift()
		w.within(2*time.Minute, "a dead node is tainted", func() bool { return len(get[*corev1.Node](w, api.Nodes, "n-0").Spec.Taints) == 2 })
	}
}

func TestAutoscalersScaleToZeroByVersion(t *testing.T) {
	for _, target := range []string{"Value, value", "AverageValue, averageValue"} {
		w := bootVersion(t, 1, one, nil, 37)
		replicas := func() int32 { return *get[*appsv1.Deployment](w, api.Deployments, "default/web").Spec.Replicas }
		w.create(deploymentOf("web", 1))
		w.c.SetMetric(load.Value{Namespace: "default", Metric: "queue", Amount: runtime.Constant(0)})
		w.create(w.decode(`{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: default}, spec: {minReplicas: 0, maxReplicas: 5,
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, metrics: [{type: External, external: {metric: {name: queue}, target: {type: ` + target + `: 1}}}]}}`))
		w.within(7*time.Minute, "no replicas", func() bool { return replicas() == 0 })
		w.run(time.Minute)
		w.c.SetMetric(load.Value{Namespace: "default", Metric: "queue", Amount: runtime.Constant(2000)})
		w.within(time.Minute, "two replicas", func() bool { return replicas() == 2 })
		patch(w, api.Deployments, "default", "web", func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(0)) })
		if w.run(time.Minute); replicas() != 0 {
			t.Errorf("it has undone a user's zero: %v", get[*autoscalingv2.HorizontalPodAutoscaler](w, api.HorizontalPodAutoscalers, "default/web").Status)
		}
	}
}

// The pod makes n-0 more even, but leaves n-1 the most even. Both have the same sum of requests.
func TestBalancedAllocationByVersion(t *testing.T) {
	for minor, want := range map[int]string{35: "n-1", 36: "n-0"} {
		w := bootVersion(t, 1, one, nil, minor)
		for i, p := range [][3]string{{"n-0", "100m", "9830Mi"}, {"n-1", "1250m", "5Gi"}, {"n-2", "3600m", "1Gi"}, {"", "1", "1Mi"}} {
			w.create(w.decode(fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: p%d, namespace: default},
  spec: {nodeName: %q, containers: [{name: c, image: i%[1]d, resources: {requests: {cpu: %[3]s, memory: %s}}}]}}`, i, p[0], p[1], p[2])))
			w.run(time.Second)
		}
		if got := get[*corev1.Pod](w, api.Pods, "default/p3").Spec.NodeName; got != want {
			t.Errorf("v1.%d: the pod is on %q, want %s", minor, got, want)
		}
	}
}
