package synthetic

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// addWorkload adds a workload with its pods and the objects that go with it.
func (g *generator) addWorkload(w *workload) error {
	g.addNamespace(w.namespace)
	template := g.template(w)
	meta := g.meta(w.namespace, w.name, g.between(60*day, 180*day), template.Labels)
	meta.Generation = 1
	g.addConfiguration(w)
	var pods []*corev1.Pod
	var err error
	switch w.controller {
	case deployment:
		pods, err = g.addDeployment(w, meta, template)
	case statefulSet:
		pods, err = g.addStatefulSet(w, meta, template)
	case daemonSet:
		pods = g.addDaemonSet(w, meta, template)
	case cronJob:
		pods, err = g.addCronJob(w, meta, template)
	case operator:
		pods, err = g.addReplicas(w, g.addCustomResource(w, meta), &template)
	}
	if err != nil {
		return err
	}
	fields := managedFields("kube-controller-manager", pods[0])
	for _, pod := range pods {
		pod.ManagedFields = fields
	}
	if w.controller != daemonSet && w.controller != cronJob {
		g.addService(w, pods)
	}
	if w.budget != noBudget {
		g.addBudget(w)
	}
	if w.autoscaled {
		g.addAutoscaler(w)
	}
	return nil
}

func (g *generator) addReplicas(w *workload, owner Object, template *corev1.PodTemplateSpec) ([]*corev1.Pod, error) {
	var pods []*corev1.Pod
	var placed []*node
	for i := range w.replicas {
		n := g.place(w, placed)
		if n == nil && w.defect != tooLarge {
			return nil, fmt.Errorf("%d pods do not fit on %d nodes: there is no room for %s/%s", g.options.Pods, g.options.Nodes, w.namespace, w.name)
		}
		name := ""
		if w.controller == statefulSet || w.controller == operator {
			name = fmt.Sprint(w.name, "-", i)
		}
		pod := g.addPod(w, owner, template, name, n)
		if w.controller == statefulSet {
			pod.Labels = with(pod.Labels, appsv1.StatefulSetPodNameLabel, name, appsv1.PodIndexLabel, fmt.Sprint(i))
			pod.Spec.Hostname, pod.Spec.Subdomain = name, w.name
			g.addVolume(w, pod, n)
		}
		pods, placed = append(pods, pod), append(placed, n)
	}
	return pods, nil
}

// addDeployment adds a Deployment at its second revision, with the ReplicaSets of both.
func (g *generator) addDeployment(w *workload, meta metav1.ObjectMeta, template corev1.PodTemplateSpec) ([]*corev1.Pod, error) {
	replicas, rolledOut := int32(w.replicas), g.between(time.Hour, 20*day)
	ready := replicas
	available := appsv1.DeploymentCondition{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue, Reason: "MinimumReplicasAvailable", Message: "Deployment has minimum availability."}
	if w.defect != noDefect {
		ready, available.Status, available.Reason, available.Message = 0, corev1.ConditionFalse, "MinimumReplicasUnavailable", "Deployment does not have minimum availability."
	}
	quarter := intstr.FromString("25%")
	d := &appsv1.Deployment{TypeMeta: typeOf("apps/v1", "Deployment"), ObjectMeta: meta, Spec: appsv1.DeploymentSpec{
		Replicas: &replicas, Selector: w.selector(), Template: template, RevisionHistoryLimit: new(int32(10)), ProgressDeadlineSeconds: new(int32(600)),
		Strategy: appsv1.DeploymentStrategy{Type: appsv1.RollingUpdateDeploymentStrategyType, RollingUpdate: &appsv1.RollingUpdateDeployment{MaxSurge: &quarter, MaxUnavailable: &quarter}},
	}}
	d.Generation, d.Annotations = 2, with(nil, revisionAnnotation, "2")
	earlier := *template.DeepCopy()
	earlier.Annotations["checksum/config"] = g.hex(64)
	old, current := g.replicaSet(d, earlier, 1, g.Time.Sub(meta.CreationTimestamp.Time)), g.replicaSet(d, template, 2, rolledOut)
	current.Spec.Replicas = &replicas
	current.Status = appsv1.ReplicaSetStatus{ObservedGeneration: 1, Replicas: replicas, FullyLabeledReplicas: replicas, ReadyReplicas: ready, AvailableReplicas: ready}
	since := g.ago(rolledOut - time.Minute)
	available.LastUpdateTime, available.LastTransitionTime = since, since
	d.Status = appsv1.DeploymentStatus{
		ObservedGeneration: 2, Replicas: replicas, UpdatedReplicas: replicas, ReadyReplicas: ready, AvailableReplicas: ready, UnavailableReplicas: replicas - ready,
		Conditions: []appsv1.DeploymentCondition{available, {
			Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable", LastUpdateTime: since, LastTransitionTime: since,
			Message: fmt.Sprintf("ReplicaSet %q has successfully progressed.", current.Name),
		}},
	}
	d.ManagedFields, current.ManagedFields = managedFields("helm", d), managedFields("kube-controller-manager", current)
	old.ManagedFields = current.ManagedFields
	g.add(d, old, current)
	return g.addReplicas(w, current, &current.Spec.Template)
}

const revisionAnnotation = "deployment.kubernetes.io/revision"

// replicaSet returns a ReplicaSet without replicas.
func (g *generator) replicaSet(d *appsv1.Deployment, template corev1.PodTemplateSpec, revision int, age time.Duration) *appsv1.ReplicaSet {
	hash, replicas := g.suffix(10), *d.Spec.Replicas
	template.Labels = with(template.Labels, appsv1.DefaultDeploymentUniqueLabelKey, hash)
	set := &appsv1.ReplicaSet{TypeMeta: typeOf("apps/v1", "ReplicaSet"), ObjectMeta: g.meta(d.Namespace, d.Name+"-"+hash, age, template.Labels)}
	set.Generation, set.Status.ObservedGeneration, set.OwnerReferences = 1, 1, ownedBy(d)
	set.Annotations = with(nil, revisionAnnotation, fmt.Sprint(revision),
		"deployment.kubernetes.io/desired-replicas", fmt.Sprint(replicas), "deployment.kubernetes.io/max-replicas", fmt.Sprint(replicas+(replicas+3)/4))
	set.Spec = appsv1.ReplicaSetSpec{
		Replicas: new(int32(0)), Template: template,
		Selector: &metav1.LabelSelector{MatchLabels: with(d.Spec.Selector.MatchLabels, appsv1.DefaultDeploymentUniqueLabelKey, hash)},
	}
	return set
}

// addRevision adds the first ControllerRevision of a StatefulSet or DaemonSet, which has its hash in a label.
func (g *generator) addRevision(owner Object, template corev1.PodTemplateSpec, hashLabel string) *appsv1.ControllerRevision {
	hash := g.suffix(10)
	revision := &appsv1.ControllerRevision{
		TypeMeta:   typeOf("apps/v1", "ControllerRevision"),
		ObjectMeta: g.meta(owner.GetNamespace(), owner.GetName()+"-"+hash, g.Time.Sub(owner.GetCreationTimestamp().Time), with(template.Labels, hashLabel, hash)),
		Revision:   1, Data: runtime.RawExtension{Raw: templatePatch(template)},
	}
	revision.OwnerReferences = ownedBy(owner)
	g.add(revision)
	return revision
}

func (g *generator) addStatefulSet(w *workload, meta metav1.ObjectMeta, template corev1.PodTemplateSpec) ([]*corev1.Pod, error) {
	replicas, retain := int32(w.replicas), appsv1.RetainPersistentVolumeClaimRetentionPolicyType
	set := &appsv1.StatefulSet{TypeMeta: typeOf("apps/v1", "StatefulSet"), ObjectMeta: meta, Spec: appsv1.StatefulSetSpec{
		Replicas: &replicas, Selector: w.selector(), Template: template, ServiceName: w.name, RevisionHistoryLimit: new(int32(10)),
		PodManagementPolicy: appsv1.OrderedReadyPodManagement,
		UpdateStrategy: appsv1.StatefulSetUpdateStrategy{
			Type: appsv1.RollingUpdateStatefulSetStrategyType, RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(0))},
		},
		PersistentVolumeClaimRetentionPolicy: &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{WhenDeleted: retain, WhenScaled: retain},
		VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{
			TypeMeta: typeOf("v1", "PersistentVolumeClaim"), ObjectMeta: metav1.ObjectMeta{Name: "data"}, Spec: claimSpec(),
			Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending},
		}},
	}}
	revision := g.addRevision(set, template, "controller.kubernetes.io/hash").Name
	set.Status = appsv1.StatefulSetStatus{
		ObservedGeneration: 1, Replicas: replicas, ReadyReplicas: replicas, AvailableReplicas: replicas, CurrentReplicas: replicas, UpdatedReplicas: replicas,
		CurrentRevision: revision, UpdateRevision: revision, CollisionCount: new(int32(0)),
	}
	g.add(set)
	template.Labels = with(template.Labels, appsv1.ControllerRevisionHashLabelKey, revision)
	return g.addReplicas(w, set, &template)
}

func (g *generator) addDaemonSet(w *workload, meta metav1.ObjectMeta, template corev1.PodTemplateSpec) []*corev1.Pod {
	const hashLabel = appsv1.ControllerRevisionHashLabelKey
	count := int32(len(g.nodes))
	set := &appsv1.DaemonSet{TypeMeta: typeOf("apps/v1", "DaemonSet"), ObjectMeta: meta, Spec: appsv1.DaemonSetSpec{
		Selector: w.selector(), Template: template, RevisionHistoryLimit: new(int32(10)),
		UpdateStrategy: appsv1.DaemonSetUpdateStrategy{Type: appsv1.RollingUpdateDaemonSetStrategyType, RollingUpdate: &appsv1.RollingUpdateDaemonSet{
			MaxUnavailable: new(intstr.FromString("10%")), MaxSurge: new(intstr.FromInt32(0)),
		}},
	}}
	set.Annotations = with(nil, "deprecated.daemonset.template.generation", "1")
	set.Status = appsv1.DaemonSetStatus{
		ObservedGeneration: 1, DesiredNumberScheduled: count, CurrentNumberScheduled: count, UpdatedNumberScheduled: count, NumberReady: count, NumberAvailable: count,
	}
	g.add(set)
	template.Labels = with(template.Labels, hashLabel, g.addRevision(set, template, hashLabel).Labels[hashLabel], "pod-template-generation", "1")
	var pods []*corev1.Pod
	for _, n := range g.nodes {
		pod := g.addPod(w, set, &template, "", n)
		pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchFields: []corev1.NodeSelectorRequirement{{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{n.Name}}},
			}},
		}}}
		pods = append(pods, pod)
	}
	return pods
}

// addCronJob adds a CronJob that runs at 3:00, with the Job that it completed today.
func (g *generator) addCronJob(w *workload, meta metav1.ObjectMeta, template corev1.PodTemplateSpec) ([]*corev1.Pod, error) {
	start := metav1.NewTime(g.Time.Truncate(day).Add(3 * time.Hour))
	end := metav1.NewTime(start.Add(18 * time.Second))
	cron := &batchv1.CronJob{TypeMeta: typeOf("batch/v1", "CronJob"), ObjectMeta: meta, Spec: batchv1.CronJobSpec{
		Schedule: "0 3 * * *", ConcurrencyPolicy: batchv1.ForbidConcurrent, Suspend: new(false),
		SuccessfulJobsHistoryLimit: new(int32(1)), FailedJobsHistoryLimit: new(int32(1)),
		JobTemplate: batchv1.JobTemplateSpec{Spec: batchv1.JobSpec{Template: template}},
	}, Status: batchv1.CronJobStatus{LastScheduleTime: &start, LastSuccessfulTime: &end}}
	job := &batchv1.Job{TypeMeta: typeOf("batch/v1", "Job"), ObjectMeta: g.meta(w.namespace, fmt.Sprint(w.name, "-", start.Unix()/60), g.Time.Sub(start.Time), nil)}
	uid := string(job.UID)
	template.Labels = with(template.Labels, batchv1.ControllerUidLabel, uid, "controller-uid", uid, batchv1.JobNameLabel, job.Name, "job-name", job.Name)
	job.Generation, job.Labels, job.OwnerReferences = 1, template.Labels, ownedBy(cron)
	job.Spec = batchv1.JobSpec{
		Parallelism: new(int32(1)), Completions: new(int32(1)), BackoffLimit: new(int32(6)), CompletionMode: new(batchv1.NonIndexedCompletion),
		Suspend: new(false), ManualSelector: new(false), PodReplacementPolicy: new(batchv1.TerminatingOrFailed),
		Selector: &metav1.LabelSelector{MatchLabels: with(nil, batchv1.ControllerUidLabel, uid)}, Template: template,
	}
	job.Status = batchv1.JobStatus{
		StartTime: &start, CompletionTime: &end, Succeeded: 1, Ready: new(int32(0)), Terminating: new(int32(0)), UncountedTerminatedPods: &batchv1.UncountedTerminatedPods{},
	}
	for _, kind := range []batchv1.JobConditionType{batchv1.JobSuccessCriteriaMet, batchv1.JobComplete} {
		job.Status.Conditions = append(job.Status.Conditions, batchv1.JobCondition{
			Type: kind, Status: corev1.ConditionTrue, Reason: batchv1.JobReasonCompletionsReached, LastProbeTime: end, LastTransitionTime: end,
		})
	}
	g.add(cron, job)
	return g.addReplicas(w, job, &template)
}
