package convergence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
)

// Diagnose lists what is not as desired, each with the reason that Kubernetes gives: the scheduler's message for a pod
// without a node, the kubelet's for a container that waits, the last warning otherwise. Causes come before what follows from
// them: pods, workloads, other objects, and then nodes, which are often down on purpose. Equal reasons of several pods are
// one finding. Left out are what is tolerated, and the static pods of the control plane unless they keep ending.
//
// early says that the run ended before the cluster could act on the last change: what nobody has looked at yet is then no
// finding, and pods that have only begun to start are undecided, as are their workloads.
func (t *Tracker) Diagnose(tolerated *Tolerated, early bool) []reports.Finding {
	d := &diagnosis{tracker: t, store: t.cluster.Store(), warnings: map[string]*corev1.Event{}, grouped: map[string]*group{}, owners: map[types.UID]bool{}, pods: map[types.UID]int32{}}
	for _, o := range d.store.List(api.Events, "", nil) {
		d.noteWarning(o.(*corev1.Event))
	}
	d.failures(tolerated)
	for _, o := range d.store.List(api.Pods, "", nil) {
		d.count(o.(*corev1.Pod))
		d.filled(o.(*corev1.Pod), tolerated)
		if pod := o.(*corev1.Pod); d.isBroken(pod) && !tolerated.excuses(pod) {
			d.undecided = early && t.isStarting(pod)
			d.pod(pod)
			for owner := controller(d.store, pod); owner != nil; owner = controller(d.store, owner) {
				onlyStarting, known := d.owners[owner.GetUID()]
				d.owners[owner.GetUID()] = d.undecided && (onlyStarting || !known)
			}
		}
	}
	for _, r := range workloadsFirst() {
		for _, o := range d.store.List(r, "", nil) {
			if !t.Desired(o) && !(early && isUnobserved(o)) && !tolerated.excuses(o) {
				d.undecided = d.owners[o.GetUID()]
				d.object(r, o)
			} else if reason := d.missingPods(o); reason != "" && !early && !tolerated.excuses(o) {
				d.undecided = false
				d.add(objectName(r, o), reason)
			}
		}
	}
	d.undecided = false
	for _, o := range d.store.List(api.Nodes, "", nil) {
		if !t.Desired(o) && !tolerated.excuses(o) {
			d.add("node "+o.GetName(), nodeReason(o.(*corev1.Node), t.up(o.GetName())))
		}
	}
	for _, r := range d.store.Resources() {
		if r.ReadyWhen != "" {
			continue // These have been looked at.
		}
		for _, o := range d.store.List(r, "", nil) {
			if o.GetDeletionTimestamp() != nil && !tolerated.excuses(o) {
				d.object(r, o)
			}
		}
	}
	return d.findings()
}

// workloadsFirst lists the kinds that have a state, except pods and nodes.
func workloadsFirst() []*api.Resource {
	all := []*api.Resource{api.ReplicaSets, api.Deployments, api.StatefulSets, api.DaemonSets, api.Jobs}
	for _, r := range api.Resources() {
		if r.ReadyWhen != "" && r != api.Pods && r != api.Nodes && !slices.Contains(all, r) {
			all = append(all, r)
		}
	}
	return all
}

// isStatic reports whether a kubelet runs the pod from a file. The cluster's own components run like that.
func isStatic(pod *corev1.Pod) bool {
	owner := api.ControllerOf(&pod.ObjectMeta)
	return owner != nil && owner.Kind == api.Nodes.Kind
}

// isBroken reports whether something is wrong with a pod. A pod that has failed is history once its workload has replaced it.
func (d *diagnosis) isBroken(pod *corev1.Pod) bool {
	switch {
	case d.tracker.keepsEnding(pod) != "":
		return true
	case isStatic(pod):
		return false
	case !d.tracker.Desired(pod):
		return true
	case pod.Status.Phase != corev1.PodFailed:
		return false
	}
	owner := controller(d.store, pod)
	return owner == nil || !d.tracker.Desired(owner)
}

type diagnosis struct {
	tracker *Tracker
	store   *cluster.Store
	// warnings holds the latest warning by object: kind, namespace and name.
	warnings map[string]*corev1.Event
	order    []string
	grouped  map[string]*group
	// undecided says that the findings that follow are about objects that have not had enough time.
	undecided bool
	// owners are the controllers of pods that are not ready. The value is true if all of these pods have only begun to start.
	owners map[types.UID]bool
	// pods counts the pods that exist, by the workloads that control them.
	pods map[types.UID]int32
}

// group is one reason that several objects share.
type group struct {
	first     string
	reason    string
	more      int
	undecided bool
}

func (d *diagnosis) add(object, reason string) { d.addGrouped(object, reason, object) }

// addGrouped adds a finding, or counts it with an earlier one of the same family and reason.
func (d *diagnosis) addGrouped(object, reason, family string) {
	key := fmt.Sprintf("%s\x00%s\x00%t", family, reason, d.undecided)
	if g := d.grouped[key]; g != nil {
		g.more++
		return
	}
	d.grouped[key] = &group{first: object, reason: reason, undecided: d.undecided}
	d.order = append(d.order, key)
}

func (d *diagnosis) findings() []reports.Finding {
	var all []reports.Finding
	for _, key := range d.order {
		g := d.grouped[key]
		object := g.first
		if g.more > 0 {
			object += fmt.Sprintf(" and %d more", g.more)
		}
		all = append(all, reports.Finding{Object: object, Message: g.reason, Undecided: g.undecided})
	}
	return all
}

func warningKey(kind, namespace, name string) string { return kind + " " + api.Key(namespace, name) }

// backOff is the reason of the kubelet's event that it waits before it starts a container again. Why the container has to be
// started again says more.
const backOff = "BackOff"

func (d *diagnosis) noteWarning(e *corev1.Event) {
	// What a claim waits for is not worth a warning to Kubernetes.
	if e.Type != corev1.EventTypeWarning && e.InvolvedObject.Kind != api.PersistentVolumeClaims.Kind {
		return
	}
	key := warningKey(e.InvolvedObject.Kind, e.InvolvedObject.Namespace, e.InvolvedObject.Name)
	last := d.warnings[key]
	switch {
	case last != nil && last.Type != e.Type:
		if e.Type == corev1.EventTypeWarning {
			d.warnings[key] = e
		}
	case last != nil && e.InvolvedObject.FieldPath == last.InvolvedObject.FieldPath && (e.Reason == backOff) != (last.Reason == backOff):
		if last.Reason == backOff {
			d.warnings[key] = e
		}
	case last == nil || !eventTime(e).Before(eventTime(last)):
		d.warnings[key] = e
	}
}

// lastWarning is the latest warning about an object: reason and message.
func (d *diagnosis) lastWarning(kind string, o api.Object) string {
	if e := d.warnings[warningKey(kind, o.GetNamespace(), o.GetName())]; e != nil {
		return e.Reason + ": " + e.Message
	}
	return ""
}

// object explains an object that is neither a pod nor a node.
func (d *diagnosis) object(r *api.Resource, o api.Object) {
	name := objectName(r, o)
	if r == api.ReplicaSets && api.ControllerOf(api.Meta(o)) != nil {
		// Its Deployment is reported; what the ReplicaSet knows of why is worth having.
		if reason := replicaFailure(o.(*appsv1.ReplicaSet)); reason != "" {
			d.add(name, reason)
		}
		return
	}
	if o.GetDeletionTimestamp() != nil {
		d.add(name, "is being deleted and does not go"+waitingFor(o))
		return
	}
	d.add(name, stateText(r, o)+d.because(r, o))
}

// waitingFor says what keeps an object that is being deleted.
func waitingFor(o api.Object) string {
	if n, ok := o.(*corev1.Namespace); ok {
		for _, c := range n.Status.Conditions {
			if c.Status == corev1.ConditionTrue {
				return ": " + c.Message
			}
		}
	}
	if all := o.GetFinalizers(); len(all) > 0 {
		return ": it has finalizers: " + strings.Join(all, ", ")
	}
	return ""
}

func (d *diagnosis) because(r *api.Resource, o api.Object) string {
	if job, ok := o.(*batchv1.Job); ok && jobFailure(job) != nil {
		return "" // The condition says the same.
	}
	if claim, ok := o.(*corev1.PersistentVolumeClaim); ok && claim.Spec.VolumeName != "" {
		if _, exists := d.store.Get(api.PersistentVolumes, claim.Spec.VolumeName); !exists {
			return fmt.Sprintf("; there is no persistentvolume %s, which spec.volumeName names", claim.Spec.VolumeName)
		}
	}
	if driver := d.missingDriver(o); driver != "" {
		return "; " + driver
	}
	return withWarning(d.lastWarning(r.Kind, o))
}

func replicaFailure(rs *appsv1.ReplicaSet) string {
	for _, c := range rs.Status.Conditions {
		if c.Type == appsv1.ReplicaSetReplicaFailure && c.Status == corev1.ConditionTrue {
			return c.Reason + ": " + c.Message
		}
	}
	return ""
}

// isUnobserved reports whether the controller of a workload has not seen its last change yet.
func isUnobserved(o api.Object) bool {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return o.Status.ObservedGeneration < o.Generation
	case *appsv1.ReplicaSet:
		return o.Status.ObservedGeneration < o.Generation
	case *appsv1.StatefulSet:
		return o.Status.ObservedGeneration < o.Generation
	case *appsv1.DaemonSet:
		return o.Status.ObservedGeneration < o.Generation
	}
	return false
}

// stateText says how far an object is.
func stateText(r *api.Resource, o api.Object) string {
	if isUnobserved(o) {
		return "its controller has not acted on the last change yet"
	}
	switch o := o.(type) {
	case *appsv1.Deployment:
		return deploymentText(o)
	case *appsv1.ReplicaSet:
		text := replicasText(o.Status.AvailableReplicas, o.Status.Replicas, api.Deref(o.Spec.Replicas, 1))
		if reason := replicaFailure(o); reason != "" {
			text += "; " + reason
		}
		return text
	case *appsv1.StatefulSet:
		return fmt.Sprintf("%d of %d replicas are ready", o.Status.ReadyReplicas, api.Deref(o.Spec.Replicas, 1)) +
			outdatedText(o.Status.Replicas-o.Status.UpdatedReplicas)
	case *appsv1.DaemonSet:
		return fmt.Sprintf("available on %d of %d nodes", o.Status.NumberAvailable, o.Status.DesiredNumberScheduled) +
			outdatedText(o.Status.CurrentNumberScheduled-o.Status.UpdatedNumberScheduled)
	case *batchv1.Job:
		if c := jobFailure(o); c != nil {
			return fmt.Sprintf("has failed: %s: %s", c.Reason, c.Message)
		}
		if api.Deref(o.Spec.Suspend, false) {
			return "has not completed: spec.suspend is true, so that it starts no pods"
		}
		return "has not completed"
	case *corev1.PersistentVolumeClaim:
		if isSmaller(o) {
			return sizeText(o)
		}
	}
	return "is not ready, which it is when " + r.ReadyWhen
}

func deploymentText(d *appsv1.Deployment) string {
	want, s := api.Deref(d.Spec.Replicas, 1), &d.Status
	text := replicasText(s.AvailableReplicas, s.Replicas, want)
	if s.UpdatedReplicas != want {
		text += fmt.Sprintf(", %d are updated", s.UpdatedReplicas)
	}
	if d.Spec.Paused {
		text += "; spec.paused is true, so that its template is not rolled out"
	}
	for _, c := range s.Conditions {
		if c.Type == appsv1.DeploymentProgressing && c.Status == corev1.ConditionFalse {
			text += "; " + c.Reason + ": " + c.Message
		}
	}
	return text
}

// outdatedText counts the pods that a roll-out has not replaced yet.
func outdatedText(old int32) string {
	if old <= 0 {
		return ""
	}
	return fmt.Sprintf(", %d with an earlier template", old)
}

// replicasText counts replicas. Those that are too many explain why a workload with all replicas is not ready.
func replicasText(available, exist, want int32) string {
	text := fmt.Sprintf("%d of %d replicas are available", available, want)
	if exist > want {
		text += fmt.Sprintf(", and %d too many exist", exist-want)
	}
	return text
}

func nodeReason(n *corev1.Node, up bool) string {
	if !up {
		return "its machine is down, and it still counts as ready"
	}
	if c := api.NodeCondition(n, corev1.NodeReady); c != nil {
		return fmt.Sprintf("is not ready: %s: %s", c.Reason, c.Message)
	}
	return "is not ready: its kubelet has not reported"
}

// pod explains a pod that is neither ready nor ended.
func (d *diagnosis) pod(pod *corev1.Pod) {
	d.addGrouped("pod "+api.KeyOf(pod), d.podReason(pod), "pod")
}

func (d *diagnosis) podReason(pod *corev1.Pod) string {
	warning := d.lastWarning("Pod", pod)
	scheduled := api.PodCondition(pod, corev1.PodScheduled)
	switch {
	case pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != "":
		return "has failed: " + pod.Status.Reason + ": " + pod.Status.Message
	case pod.Status.Phase != corev1.PodFailed && d.tracker.Desired(pod):
		return d.tracker.keepsEnding(pod)
	case pod.DeletionTimestamp != nil:
		return "is being deleted and does not go" + withWarning(warning)
	case pod.Spec.NodeName == "":
		return d.pendingReason(pod, scheduled, warning)
	case api.IsPodReady(pod) && unfinishedResize(pod) != nil:
		return resizeReason(unfinishedResize(pod))
	}
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			if reason := containerReason(&statuses[i]); reason != "" {
				return reason + withWarning(warning)
			}
		}
	}
	if c := api.PodCondition(pod, corev1.PodReady); c != nil && c.Message != "" && warning == "" {
		return "is not ready: " + c.Message
	}
	return "is not ready" + withWarning(warning)
}

// pendingReason explains a pod without a node.
func (d *diagnosis) pendingReason(pod *corev1.Pod, scheduled *corev1.PodCondition, warning string) string {
	claim := d.unboundClaim(pod)
	cause := ""
	if claim != nil {
		cause = cmp.Or(d.missingDriver(claim), d.lastWarning(api.PersistentVolumeClaims.Kind, claim))
	}
	switch {
	case cause != "" && !strings.HasPrefix(cause, "WaitFor"): // WaitForFirstConsumer and WaitForPodScheduled: the claim waits for the pod.
		return "waits for claim " + api.KeyOf(claim) + " to be bound; " + cause
	case !slices.Contains(d.tracker.cluster.SchedulerNames(), pod.Spec.SchedulerName):
		return fmt.Sprintf("is not scheduled: no scheduler called %s runs here, which its spec.schedulerName names", pod.Spec.SchedulerName)
	case scheduled != nil && scheduled.Message != "":
		return "cannot be scheduled: " + scheduled.Message
	case claim != nil:
		return "waits for claim " + api.KeyOf(claim) + " to be bound"
	}
	return "is not scheduled" + withWarning(warning)
}

// unboundClaim returns the first claim of a pod that has no volume yet, or nil.
func (d *diagnosis) unboundClaim(pod *corev1.Pod) api.Object {
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		if o, ok := d.store.Get(api.PersistentVolumeClaims, api.Key(pod.Namespace, name)); ok && !api.PersistentVolumeClaims.IsReady(o) {
			return o
		}
	}
	return nil
}

// missingDriver says that nobody simulates the CSI driver from which a claim wants its volume, and how to change that, or "".
func (d *diagnosis) missingDriver(o api.Object) string {
	claim, ok := o.(*corev1.PersistentVolumeClaim)
	if !ok || claim.Status.Phase == corev1.ClaimBound {
		return ""
	}
	driver := claim.Annotations[claims.Provisioner]
	// Provisioners with a slash in their names are no CSI drivers.
	if driver == "" || strings.Contains(driver, "/") || driver == volume.DefaultDriver || slices.Contains(d.tracker.cluster.Topology().CSIDrivers, driver) {
		return ""
	}
	return fmt.Sprintf("the cluster has no CSI driver %s: name it in spec.cluster.csiDrivers, or with --csi-drivers", driver)
}

func withWarning(warning string) string {
	if warning == "" {
		return ""
	}
	return "; " + warning
}

// containerReason explains a container that does not run.
func containerReason(c *corev1.ContainerStatus) string {
	switch {
	case c.State.Waiting != nil && c.State.Waiting.Reason != "" && c.State.Waiting.Reason != "PodInitializing" && c.State.Waiting.Reason != "ContainerCreating":
		text := fmt.Sprintf("container %s waits: %s", c.Name, c.State.Waiting.Reason)
		if c.State.Waiting.Message != "" {
			text += ": " + c.State.Waiting.Message
		}
		return text
	case c.State.Terminated != nil && c.State.Terminated.ExitCode != 0:
		return fmt.Sprintf("container %s ended with exit code %d: %s", c.Name, c.State.Terminated.ExitCode, c.State.Terminated.Reason)
	}
	return ""
}

// eventTime is when an event was seen last, whichever of the two event machines wrote it.
func eventTime(e *corev1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case !e.LastTimestamp.IsZero():
		return e.LastTimestamp.Time
	case !e.EventTime.IsZero():
		return e.EventTime.Time
	}
	return e.CreationTimestamp.Time
}
