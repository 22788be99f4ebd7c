package diagnosis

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
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Diagnose lists what is not as desired, each with the reason that Kubernetes gives: the scheduler's message for a pod
// without a node, the kubelet's for a container that waits, the last warning otherwise. Causes come before what follows from
// them: pods, workloads, other objects, and then nodes, which are often down on purpose. Equal reasons of several pods are
// one finding. Left out are what is tolerated, what transientNote names, and the static pods of the control plane unless they keep ending.
//
// early says that the run ended before the cluster could act on the last change: what nobody has looked at yet is then no
// finding, and what has only begun to start, to change or to go is undecided.
func Diagnose(t *desired.Tracker, tolerated *judges.Tolerated, early bool) []reports.Finding {
	d := &diagnosis{
		tracker: t, store: t.Cluster.Store(), warnings: map[string]*corev1.Event{}, grouped: map[groupKey]int{},
		owners: map[types.UID]bool{}, pods: map[types.UID]int32{}, crashing: map[types.UID]bool{},
	}
	for _, o := range d.store.List(api.Events, "", nil) {
		d.noteWarning(o.(*corev1.Event))
	}
	for _, o := range d.store.List(api.Pods, "", nil) {
		d.count(o.(*corev1.Pod))
		d.filled(o.(*corev1.Pod), tolerated)
		if pod := o.(*corev1.Pod); d.isBroken(pod) && !tolerated.Excuses(pod) {
			d.undecided = early && lacksOnlyTime(t, pod)
			why := d.podReason(pod)
			d.add(pod, why)
			d.crashing[pod.UID] = isCrash(why)
			for owner := health.ControllerOf(d.store, pod); owner != nil; owner = health.ControllerOf(d.store, owner) {
				onlyStarting, known := d.owners[owner.GetUID()]
				d.owners[owner.GetUID()] = d.undecided && (onlyStarting || !known)
			}
		}
	}
	for _, r := range workloadsFirst(t) {
		for _, o := range d.store.List(r, "", nil) {
			if !t.Desired(o) && !t.IsTransient(o) && !(early && judges.IsUnobserved(o)) && !tolerated.Excuses(o) {
				onlyStarting, hasBrokenPods := d.owners[o.GetUID()]
				d.undecided = onlyStarting || early && !hasBrokenPods && d.isUnderWay(r, o)
				d.object(r, o)
			} else if text := d.missingPods(o); text != "" && !early && !tolerated.Excuses(o) {
				d.undecided = false
				d.add(o, judges.NewCause("PodsMissing", text))
			}
		}
	}
	d.undecided = false
	for _, o := range d.store.List(api.Nodes, "", nil) {
		if !t.Desired(o) && !tolerated.Excuses(o) {
			d.add(o, nodeReason(o.(*corev1.Node), t.IsUp(o.GetName())))
		}
	}
	for _, r := range d.store.Resources() {
		if r.ReadyWhen != "" || t.IsSimulatedRollout(r) {
			continue // These have been looked at.
		}
		for _, o := range d.store.List(r, "", nil) {
			if o.GetDeletionTimestamp() != nil && !t.IsTransient(o) && !tolerated.Excuses(o) {
				d.undecided = early && isLeaving(t, o)
				d.object(r, o)
				d.undecided = false
			} else if why := t.CustomReason(o); why.Found() && !tolerated.Excuses(o) {
				d.undecided = early
				d.add(o, judges.NewCause(why.Reason, why.Text+withWarning(d.lastWarning(r.Kind, o))))
				d.undecided = false
			}
		}
	}
	earlier, _ := d.history(tolerated)
	earlier = slices.DeleteFunc(earlier, d.absorb)
	return append(earlier, judges.Counted(d.found)...)
}

// absorb adds the pods of a finding from the record of health to one that says the same about the present state, and reports whether
// there is one. In a crash loop, some pods run at any moment while others wait.
func (d *diagnosis) absorb(f reports.Finding) bool {
	_, o, exists := refs.Get(d.store, f.Objects[0])
	if !exists {
		return false
	}
	for _, undecided := range []bool{false, true} {
		if i, known := d.grouped[d.keyOf(o, judges.NewCause(f.Reason, f.Message), undecided)]; known {
			d.found[i].Objects, d.found[i].Undecided = refs.Distinct(append(d.found[i].Objects, f.Objects...)), undecided && f.Undecided
			return true
		}
	}
	return false
}

// workloadsFirst lists the kinds that have a state, except pods and nodes.
func workloadsFirst(t *desired.Tracker) []*api.Resource {
	all := []*api.Resource{api.ReplicaSets, api.Deployments, api.StatefulSets, api.DaemonSets, api.Jobs}
	for _, r := range t.Cluster.Store().Resources() {
		if t.IsSimulatedRollout(r) || r.ReadyWhen != "" && r != api.Pods && r != api.Nodes && !slices.Contains(all, r) {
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
	case isStatic(pod), d.tracker.IsTransient(pod) && !d.tracker.Desired(pod):
		return false
	case !d.tracker.Desired(pod) || explainsWorkload(d.tracker, pod):
		return true
	case pod.Status.Phase != corev1.PodFailed || endedBeforeImport(d.tracker, pod):
		return false
	}
	owner := health.ControllerOf(d.store, pod)
	return owner == nil || !d.tracker.Desired(owner)
}

type diagnosis struct {
	tracker *desired.Tracker
	store   *cluster.Store
	// warnings holds the latest warning by object: kind, namespace and name.
	warnings map[string]*corev1.Event
	found    []reports.Finding
	// grouped contains indexes of found.
	grouped map[groupKey]int
	// undecided says that the findings that follow are about objects that have not had enough time.
	undecided bool
	// owners are the controllers of pods that are not ready. The value is true if all of these pods have only begun to start.
	owners map[types.UID]bool
	// crashing are the pods that are reported because a container has ended.
	crashing map[types.UID]bool
	// pods counts the pods that exist, by the workloads that control them.
	pods map[types.UID]int32
}

// groupKey is equal for objects that one finding describes: pods with the same cause.
type groupKey struct {
	object    reports.Ref // for pods: their workload if they crash, and otherwise only the kind
	cause     judges.Cause
	undecided bool
}

// keyOf keeps the crashes of different workloads apart: that they end alike does not show that they have one cause.
func (d *diagnosis) keyOf(o api.Object, c judges.Cause, undecided bool) groupKey {
	key := groupKey{refs.Of(o), c, undecided}
	if pod, isPod := o.(*corev1.Pod); isPod {
		key.object = reports.Ref{Kind: api.Pods.Kind}
		if isCrash(c) && api.ControllerOf(&pod.ObjectMeta) != nil {
			key.object = health.OwnerOf(d.store, pod).Ref
		}
	}
	return key
}

// add adds a finding about an object that is not ready.
// A webhook that refuses to change the object comes before its state.
func (d *diagnosis) add(o api.Object, c judges.Cause) {
	refusal := d.tracker.Cluster.WebhookRefusal(o)
	if refusal == nil {
		d.addAs(reports.CodeNotReady, o, c)
		return
	}
	known := len(d.found)
	if d.addAs(reports.CodeNotReady, o, refusedBy(refusal)); len(d.found) > known {
		d.found[known].Subject = refusal.Webhook
	}
}

// addAs adds a finding, or adds the object to an earlier one with the same cause.
func (d *diagnosis) addAs(code reports.Code, o api.Object, c judges.Cause) {
	ref, key := refs.Of(o), d.keyOf(o, c, d.undecided)
	if i, known := d.grouped[key]; known {
		d.found[i].Objects = append(d.found[i].Objects, ref)
		return
	}
	d.grouped[key] = len(d.found)
	f := judges.FindingOf(code, o, c)
	f.Undecided = d.undecided
	d.found = append(d.found, f)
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
		if e.Type == corev1.EventTypeWarning && !isOutdated(e, last) || last.Type == corev1.EventTypeWarning && isOutdated(last, e) {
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

// isOutdated reports whether the component that gave a warning has since said what the object waits for.
func isOutdated(warning, normal *corev1.Event) bool {
	waits := normal.Reason == "ExternalProvisioning" || normal.Reason == "WaitForFirstConsumer" || normal.Reason == "WaitForPodScheduled"
	return waits && warning.Source == normal.Source && eventTime(warning).Before(eventTime(normal))
}

// lastWarning is the latest warning about an object: reason and message.
func (d *diagnosis) lastWarning(kind string, o api.Object) judges.Cause {
	if e := d.warnings[warningKey(kind, o.GetNamespace(), o.GetName())]; e != nil {
		return judges.NewCause(cmp.Or(reports.Reason(e.Reason), reports.ReasonUnknown), e.Reason+": "+e.Message)
	}
	return judges.Cause{}
}

// object explains an object that is neither a pod nor a node.
func (d *diagnosis) object(r *api.Resource, o api.Object) {
	if r == api.ReplicaSets && api.ControllerOf(api.Meta(o)) != nil {
		// Its Deployment is reported; what the ReplicaSet knows of why is worth having.
		if c := replicaFailure(o.(*appsv1.ReplicaSet)); c.Found() || d.tracker.Cluster.WebhookRefusal(o) != nil {
			d.add(o, c)
		}
		return
	}
	if o.GetDeletionTimestamp() != nil {
		d.add(o, desired.Terminating(o))
		return
	}
	state, more := stateText(r, o), d.commandsOf(o)+atImport(d.tracker, o)+d.because(r, o)
	c := judges.NewCause(d.stateReason(r, o), state+more)
	if state == "" {
		c.Text = "is not ready, which it is when " + r.ReadyWhen + more
		c.Warning = strings.TrimPrefix(more, "; ")
	}
	d.add(o, c)
}

func (d *diagnosis) because(r *api.Resource, o api.Object) string {
	if job, ok := o.(*batchv1.Job); ok && health.JobFailure(job) != nil {
		return "" // The condition says the same.
	}
	return withWarning(cmp.Or(d.missingVolume(o), d.missingDriver(o), d.missingTopology(o), d.lastWarning(r.Kind, o)))
}

// missingVolume finds a claim that names a volume that does not exist.
func (d *diagnosis) missingVolume(o api.Object) judges.Cause {
	if claim, ok := o.(*corev1.PersistentVolumeClaim); ok && claim.Spec.VolumeName != "" {
		if _, exists := d.store.Get(api.PersistentVolumes, claim.Spec.VolumeName); !exists {
			return judges.NewCausef("MissingVolume", "there is no persistentvolume %s, which spec.volumeName names", claim.Spec.VolumeName)
		}
	}
	return judges.Cause{}
}

func replicaFailure(rs *appsv1.ReplicaSet) judges.Cause {
	for _, c := range rs.Status.Conditions {
		if c.Type == appsv1.ReplicaSetReplicaFailure && c.Status == corev1.ConditionTrue {
			return judges.NewCause(cmp.Or(reports.Reason(c.Reason), reports.ReasonUnknown), c.Reason+": "+c.Message)
		}
	}
	return judges.Cause{}
}

// stateText says how far an object is. It returns "" if only the rule of its kind is known.
func stateText(r *api.Resource, o api.Object) string {
	if judges.IsUnobserved(o) {
		return "its controller has not acted on the last change yet"
	}
	switch o := o.(type) {
	case *appsv1.Deployment:
		return deploymentText(o)
	case *api.Custom:
		if api.IsRollout(r) {
			return rollouts.State(o)
		}
	case *appsv1.ReplicaSet:
		text := replicasText(o.Status.AvailableReplicas, o.Status.Replicas, api.Deref(o.Spec.Replicas, 1))
		return text + withWarning(replicaFailure(o))
	case *appsv1.StatefulSet:
		return fmt.Sprintf("%d of %d replicas are ready", o.Status.ReadyReplicas, api.Deref(o.Spec.Replicas, 1)) + outdatedText(outdatedPods(o))
	case *appsv1.DaemonSet:
		return fmt.Sprintf("available on %d of %d nodes", o.Status.NumberAvailable, o.Status.DesiredNumberScheduled) +
			outdatedText(o.Status.CurrentNumberScheduled-o.Status.UpdatedNumberScheduled)
	case *batchv1.Job:
		if c := health.JobFailure(o); c != nil {
			return fmt.Sprintf("has failed: %s: %s", c.Reason, c.Message)
		}
		if api.Deref(o.Spec.Suspend, false) {
			return "has not completed: spec.suspend is true, so that it starts no pods"
		}
		return "has not completed"
	case *corev1.PersistentVolumeClaim:
		if judges.IsSmaller(o) {
			return judges.SizeText(o)
		}
	}
	return ""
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

// outdatedPods counts the pods of a StatefulSet with an earlier template. Its status leaves terminating pods out of updatedReplicas.
func outdatedPods(s *appsv1.StatefulSet) int32 {
	if s.Status.CurrentRevision == s.Status.UpdateRevision {
		return 0
	}
	return s.Status.Replicas - s.Status.UpdatedReplicas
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

func nodeReason(n *corev1.Node, up bool) judges.Cause {
	if !up {
		return judges.NewCause("MachineDown", "its machine is down, and it still counts as ready")
	}
	if c := api.NodeCondition(n, corev1.NodeReady); c != nil {
		return judges.NewCausef(cmp.Or(reports.Reason(c.Reason), judges.NotReady), "is not ready: %s: %s", c.Reason, c.Message)
	}
	return judges.NewCause("NodeStatusNeverUpdated", "is not ready: its kubelet has not reported")
}

// missingDriver says that nobody simulates the CSI driver or the class from which a claim wants its volume, and how to change that.
func (d *diagnosis) missingDriver(o api.Object) judges.Cause {
	claim, ok := o.(*corev1.PersistentVolumeClaim)
	if !ok || claim.Status.Phase == corev1.ClaimBound {
		return judges.Cause{}
	}
	if driver := volume.DriverFor(claim.Annotations[claims.Provisioner]); d.lacksDriver(driver) {
		return noDriver(driver)
	}
	if _, exists := d.store.Get(api.StorageClasses, claims.Class(claim)); !exists && d.tracker.Cluster.Topology().Existing == nil {
		if warning := d.lastWarning(api.PersistentVolumeClaims.Kind, claim); warning.Reason == "ProvisioningFailed" {
			return judges.NewCausef(warning.Reason,
				"%s; Fauxkube assumes only the class %s: if your cluster has this one, add its manifest",
				warning.Text, volume.DefaultClass)
		}
	}
	return judges.Cause{}
}

// lacksDriver reports whether a provisioner is a CSI driver that the cluster does not have. Those with a slash in their names are none.
func (d *diagnosis) lacksDriver(driver string) bool {
	return driver != "" && !strings.Contains(driver, "/") && driver != volume.DefaultDriver &&
		!slices.Contains(d.tracker.Cluster.Topology().CSIDrivers, driver)
}

func noDriver(driver string) judges.Cause {
	return judges.NewCausef("MissingDriver",
		"the simulated cluster has no CSI driver %s: name it in spec.cluster.csiDrivers, or with --csi-drivers", driver)
}

func withWarning(warning judges.Cause) string {
	if !warning.Found() {
		return ""
	}
	return "; " + warning.Text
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
