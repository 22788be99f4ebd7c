package cluster_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// changesIn checks that observe reports true in a minor version, and false in the one before it.
func changesIn(t *testing.T, minor int, observe func(w *world) bool) {
	t.Helper()
	for _, m := range []int{minor - 1, minor} {
		if w := bootVersion(t, 1, one, nil, m); observe(w) != (m == minor) {
			t.Errorf("v1.%d: got %v\n%s", m, m != minor, w.events())
		}
	}
}

func (w *world) holdWatchOf(r *api.Resource) (lift func()) {
	return w.c.HoldWatches(w.c.ControllerManagerProcesses()[0], &client.WatchFault{Resources: []*api.Resource{r}})
}

func TestAJobReleasesAnEndedPodDuringItsBackoff(t *testing.T) {
	changesIn(t, 34, func(w *world) bool {
		j := job("train", "train:1", batchv1.JobSpec{Parallelism: new(int32(2))})
		j.Spec.Template.Spec.Containers[0].Command = []string{"sleep", "600"}
		j.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(2))
		w.create(j)
		w.run(time.Minute)
		name := w.pods("default")[0]
		w.delete(api.Pods, "default", name, metav1.DeletePropagationBackground)
		w.run(7 * time.Second)
		return !slices.Contains(w.pods("default"), name)
	})
}

func TestAJobDoesNotExpectThePodsOfItsPredecessor(t *testing.T) {
	changesIn(t, 35, func(w *world) bool {
		lift := w.holdWatchOf(api.Pods)
		w.create(job("train", "train:1", batchv1.JobSpec{}))
		w.run(5 * time.Second)
		// No sync falls between the deletion and the creation.
		gap := &client.WatchFault{Resources: []*api.Resource{api.Jobs}, Coalesce: true, Delay: 2 * time.Second}
		liftJobs := w.c.HoldWatches(w.c.ControllerManagerProcesses()[0], gap)
		w.delete(api.Jobs, "default", "train", metav1.DeletePropagationBackground)
		w.create(job("train", "train:2", batchv1.JobSpec{}))
		w.run(5 * time.Second)
		liftJobs()
		lift()
		w.run(time.Minute)
		s := get[*batchv1.Job](w, api.Jobs, "default/train").Status
		return s.Active+s.Succeeded == 1
	})
}

func TestACronJobIgnoresTheJobsOfItsPredecessor(t *testing.T) {
	changesIn(t, 37, func(w *world) bool {
		cronJob := w.decode(`{apiVersion: batch/v1, kind: CronJob, metadata: {name: backup, namespace: default},
  spec: {schedule: "* * * * *", jobTemplate: {spec: {suspend: true,
    template: {spec: {restartPolicy: Never, containers: [{name: c, image: backup}]}}}}}}`)
		w.create(cronJob.DeepCopyObject().(api.Object))
		w.within(2*time.Minute, "a Job", func() bool { return len(list[*batchv1.Job](w, api.Jobs, "default")) > 0 })
		w.run(time.Second)
		w.holdWatchOf(api.Jobs) // The controller goes on seeing the Job.
		w.delete(api.CronJobs, "default", "backup", metav1.DeletePropagationBackground)
		w.create(cronJob)
		w.run(5 * time.Second)
		return !w.sees("cronjob-controller", "UnexpectedJob", "")
	})
}

func TestABudgetNoticesThatAPodHasLeftIt(t *testing.T) {
	changesIn(t, 38, func(w *world) bool {
		w.create(w.decode(`{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default, labels: {app: web}},
  spec: {containers: [{name: c, image: web}]}}`))
		w.create(w.decode(`{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: default},
  spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}}`))
		healthy := func() int32 {
			return get[*policyv1.PodDisruptionBudget](w, api.PodDisruptionBudgets, "default/web").Status.CurrentHealthy
		}
		w.within(time.Minute, "the pod is counted", func() bool { return healthy() == 1 })
		w.run(time.Second)
		patch(w, api.Pods, "default", "p", func(p *corev1.Pod) { p.Labels = nil })
		w.run(time.Minute)
		return healthy() == 0
	})
}

func TestAParallelSetDeletesItsSurplusFirst(t *testing.T) {
	changesIn(t, 38, func(w *world) bool {
		w.create(w.decode(`{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: default}, spec: {hard: {pods: "1"}}}`))
		w.create(statefulSet(appsv1.ParallelPodManagement, 1, "Retain"))
		w.run(time.Minute)
		patch(w, api.StatefulSets, "default", "db", func(s *appsv1.StatefulSet) { s.Spec.Ordinals = &appsv1.StatefulSetOrdinals{Start: 1} })
		w.run(2 * time.Minute)
		return slices.Equal(w.pods("default"), []string{"db-1"})
	})
}

func TestAFailedScaleDownIsRepeated(t *testing.T) {
	changesIn(t, 38, func(w *world) bool {
		const head = "{apiVersion: admissionregistration.k8s.io/v1, metadata: {name: keep}, kind: "
		w.create(w.decode(head + `ValidatingAdmissionPolicy, spec: {validations: [{expression: "object.spec.replicas > 0"}],
  matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [replicasets]}]}}}`))
		w.create(w.decode(head + "ValidatingAdmissionPolicyBinding, spec: {policyName: keep, validationActions: [Deny]}}"))
		w.create(deploymentOf("web", 1))
		w.available("web")
		patch(w, api.Deployments, "default", "web", func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Image = "web:2" })
		w.run(time.Minute)
		w.delete(api.ValidatingAdmissionPolicyBindings, "", "keep", metav1.DeletePropagationBackground)
		w.run(3 * time.Minute)
		return len(w.pods("default")) == 1
	})
}

func TestADeletedNodeGivesItsVolumeUpWithItsPod(t *testing.T) {
	changesIn(t, 38, func(w *world) bool {
		_, pod := databaseOf(w)
		w.c.Node(pod.Spec.NodeName).Crash()
		w.delete(api.Nodes, "", pod.Spec.NodeName, metav1.DeletePropagationBackground)
		w.run(3 * time.Minute)
		return !slices.Contains(w.attachedTo(), pod.Spec.NodeName)
	})
}

func TestAClaimSaysWhetherItIsUnused(t *testing.T) {
	changesIn(t, 37, func(w *world) bool {
		conditions := func() (text string) {
			for _, c := range get[*corev1.PersistentVolumeClaim](w, api.PersistentVolumeClaims, "default/data").Status.Conditions {
				text += fmt.Sprintf("%s=%s", c.Type, c.Status)
			}
			return text
		}
		databaseOf(w)
		before := conditions()
		w.delete(api.Deployments, "default", "db", metav1.DeletePropagationBackground)
		w.run(time.Minute)
		return before == "Unused=False" && conditions() == "Unused=True"
	})
}

const autoscalerOfWeb = `{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: default},
  spec: {minReplicas: 2, maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}`

func TestAnAutoscalerReportsItsGeneration(t *testing.T) {
	changesIn(t, 37, func(w *world) bool {
		w.create(deploymentOf("web", 1))
		w.create(w.decode(autoscalerOfWeb))
		w.run(time.Minute)
		a := get[*autoscalingv2.HorizontalPodAutoscaler](w, api.HorizontalPodAutoscalers, "default/web")
		return api.Deref(a.Status.ObservedGeneration, 0) == 1
	})
}

func TestAnAutoscalerWaitsToSeeItsOwnStatus(t *testing.T) {
	changesIn(t, 37, func(w *world) bool {
		w.create(deploymentOf("web", 2))
		w.create(w.decode(autoscalerOfWeb))
		w.run(time.Minute)
		w.holdWatchOf(api.HorizontalPodAutoscalers)
		for range 2 { // The first correction writes a status, which the controller does not get to see.
			patch(w, api.Deployments, "default", "web", func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(9)) })
			w.run(time.Minute)
		}
		return *get[*appsv1.Deployment](w, api.Deployments, "default/web").Spec.Replicas == 9
	})
}
