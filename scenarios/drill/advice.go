package drill

import (
	"cmp"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Advice is a field to change, and why. The first sentence of Reason says what to do, with any condition for doing it safely.
type Advice struct {
	Field  string `json:"field"`
	Reason string `json:"reason"`
}

// lostNodeField is the field of the advice for a StatefulSet that waits for a lost node. That advice is the same for all workloads.
const lostNodeField = "Node"

// advise says what to change about a workload after all trials: first what explains the trials that went badly, then what no trial
// shows.
func (w *Workload) advise() {
	add := func(field, reason string, args ...any) {
		w.Advice = append(w.Advice, Advice{field, fmt.Sprintf(reason, args...)})
	}
	if _, alone := w.object.(*corev1.Pod); alone {
		add("kind", "Make it a Deployment. Nothing replaces a Pod that stands alone when its node is lost or drained.")
	} else if w.Replicas > 1 {
		w.adviseOnPlaces(add)
	}
	w.adviseOnBudgets(add)
	w.adviseOnWebhooks(add)
	if _, ok := w.object.(*appsv1.StatefulSet); ok && !w.recovered(nodeLoss) {
		if w.reach[corev1.LabelHostname] == 1 && w.pinnedBy() != "" {
			add(w.podField(w.pinnedBy()), "Add a node that satisfies this rule, or loosen the rule. Only one node can run its pods, so a replacement would stay Pending.")
		}
		add(lostNodeField, "Once its machine is off, taint the Node with node.kubernetes.io/out-of-service. A StatefulSet does not replace a pod on a lost node, which might still run. If the Node is deleted instead, the new pod waits 6 more minutes for its volumes.")
	}
	w.adviseOnRest(add)
	w.adviseOnRollOut(add)
	w.adviseOnSpec(add)
	w.adviseOnClients(add)
}

// adviseOnCluster is advise for an imported cluster. It leaves out the outcomes that no change of the workload can help.
func (w *Workload) adviseOnCluster(blockers []Blocker) {
	if !w.NotSimulated && !w.isPassive() {
		avoidable := *w
		avoidable.Outcomes = slices.DeleteFunc(slices.Clone(w.Outcomes), func(o Outcome) bool { return o.Unavoidable || o.Blocked && o.Recovered })
		avoidable.advise()
		if i := slices.IndexFunc(avoidable.Outcomes, func(o Outcome) bool { return o.cause.ControlPlane }); i >= 0 {
			avoidable.Advice = slices.Insert(avoidable.Advice, 0, Advice{"control plane", fmt.Sprintf(
				"Run the control plane on three nodes in different zones. It stops with the %s (%s), so nothing replaces the lost pods.", avoidable.Outcomes[i].Trial, avoidable.Outcomes[i].Target)})
		}
		w.Advice = avoidable.Advice
		w.adviseOnDependencies()
		if o := avoidable.outcomeOf(poolLoss); o != nil && o.Lowest == 0 && w.Replicas > 1 {
			w.Advice = slices.Insert(w.Advice, 0, Advice{w.podField(cmp.Or(w.pinnedBy(), "topologySpreadConstraints")),
				fmt.Sprintf("Let some replicas run in another pool. All were in one pool, %s, and are lost with it.", o.Target)})
		}
	}
	i := slices.IndexFunc(blockers, func(b Blocker) bool { return b.Workload == w.Name && b.Permanent })
	if i < 0 || len(w.budgets) == 0 {
		return
	}
	remedy := "Set spec.maxUnavailable to 1"
	if len(w.budgets) > 1 {
		remedy = "Delete one of the budgets"
	} else if w.budgets[0].Spec.MinAvailable != nil {
		remedy = "Replace minAvailable by maxUnavailable: 1, or run more replicas"
	}
	w.Advice = slices.Insert(w.Advice, 0, Advice{"PodDisruptionBudget " + w.budgets[0].Name, fmt.Sprintf("%s. The budget blocks upgrades: %s.", remedy, blockers[i].Reason)})
}

// adviseOnBudgets is about disruption budgets that block a drain although all pods are healthy.
func (w *Workload) adviseOnBudgets(add func(field, reason string, args ...any)) {
	o := w.outcomeOf(drain)
	if o == nil || !o.Blocked || o.Lowest < w.Replicas || len(w.budgets) == 0 {
		return
	}
	first := w.budgets[0]
	switch {
	case len(w.budgets) > 1:
		add("PodDisruptionBudget "+first.Name, "Delete one of the budgets. The budget %s selects the same pods, and pods with more than one budget cannot be evicted, so that the drain of %s did not finish.",
			w.budgets[1].Name, o.Target)
	case first.Spec.MinAvailable != nil:
		add("PodDisruptionBudget "+first.Name, "Replace minAvailable by maxUnavailable: 1. The budget allows no eviction, so that the drain of %s did not finish.", o.Target)
	default:
		add("PodDisruptionBudget "+first.Name, "Set spec.maxUnavailable to 1. The budget allows no eviction, so that the drain of %s did not finish.", o.Target)
	}
}

// adviseOnClients is about requests that are lost although enough pods are ready: see the scenario lost-requests of the library.
func (w *Workload) adviseOnClients(add func(field, reason string, args ...any)) {
	containers := api.PodSpecOf(w.object).Containers
	_, alone := w.object.(*corev1.Pod)
	replaced := w.outcomeOf(rollOut)
	if alone || w.service == "" || replaced != nil && replaced.Lowest == 0 { // Then nothing serves during a roll-out anyway.
		return
	}
	if slices.ContainsFunc(containers, func(c corev1.Container) bool { return c.Lifecycle != nil && c.Lifecycle.PreStop != nil }) {
		return
	}
	serving := max(slices.IndexFunc(containers, func(c corev1.Container) bool { return len(c.Ports) > 0 }), 0)
	add(w.podField(fmt.Sprintf("containers[%d].lifecycle.preStop", serving)),
		"Add sleep: {seconds: 5}, unless the program itself goes on serving after SIGTERM. Roll-outs and drains refuse connections of clients although enough pods are ready: the Service %s still leads to a pod for up to a second after its SIGTERM.", w.service)
}

// adviseOnRollOut is about roll-outs that never finish, or may not.
func (w *Workload) adviseOnRollOut(add func(field, reason string, args ...any)) {
	o := w.outcomeOf(rollOut)
	d, ok := w.object.(*appsv1.Deployment)
	switch {
	case !ok || o == nil || d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType:
	case w.singleNode != "":
		add("spec.strategy", "Use type: Recreate, or a StatefulSet. Only one node at a time can use the volume %s, so a roll-out never finishes if the new pod is on another node than the old one.", w.singleNode)
	case !o.Recovered && o.Lowest == w.Replicas && o.podsFail:
		add("spec.strategy.rollingUpdate.maxUnavailable", "Set maxUnavailable to 1. A roll-out never finishes, because it removes no old pod before a new one is ready, and none can start (%s).", o.Reason)
	}
}

// adviseOnSpec is about fields that matter although every trial may have ended well.
func (w *Workload) adviseOnSpec(add func(field, reason string, args ...any)) {
	_, alone := w.object.(*corev1.Pod)
	if w.Replicas == 1 && !alone && !w.accepted && !w.isDaemonSet() && w.singleNode == "" {
		if w.scaledObject != "" {
			add("ScaledObject "+w.scaledObject, "Set spec.minReplicaCount to 2 or more. It leaves one replica or none when there is little to do, and nothing serves while that is being replaced.")
		} else if w.autoscaler != "" {
			add("HorizontalPodAutoscaler "+w.autoscaler, "Set spec.minReplicas to 2 or more. It leaves one replica when there is little to do, and nothing serves while that is being replaced.")
		} else if _, stateful := w.object.(*appsv1.StatefulSet); stateful {
			accept := "add --accept-unready statefulset/" + api.KeyOf(w.object)
			if w.isImported() {
				accept = "name it in a file for --accept"
			}
			add("spec.replicas", "If the program replicates its data, run more replicas. With one, nothing serves while it is being replaced. If you accept that, %s.", accept)
		} else {
			add("spec.replicas", "Run at least 2 replicas. With one, nothing serves while it is being replaced.")
		}
	}
	if unprotected := w.Replicas > 1 && len(w.budgets) == 0 && !w.isDaemonSet(); unprotected && w.budgetsUnknown {
		if o := w.outcomeOf(poolUpgrade); o != nil && o.Lowest == 0 {
			add("PodDisruptionBudget", "Dump the budgets too, or add one with spec.maxUnavailable: 1. The dump lacks budgets, and without one an upgrade evicts all these pods at once.")
		}
	} else if unprotected {
		add("PodDisruptionBudget", "Add a budget with spec.maxUnavailable: 1. None selects these pods, so that drains of several nodes may evict all of them at once.")
	}
	if o := w.outcomeOf(rollOut); o != nil && o.Lowest == 0 && w.Replicas > 1 {
		field := "spec.strategy"
		if _, ok := w.object.(*appsv1.Deployment); !ok {
			field = "spec.updateStrategy"
		}
		add(field, "Use RollingUpdate with a maxUnavailable below %d. A roll-out takes all replicas away before new ones serve.", w.Replicas)
	}
	if !slices.ContainsFunc(api.PodSpecOf(w.object).Containers, func(c corev1.Container) bool { return c.ReadinessProbe != nil }) {
		add(w.podField("containers[0].readinessProbe"), "Add a probe. Without one a pod counts as ready as soon as its containers run, so that a roll-out may replace working pods by some that cannot answer yet.")
	}
}

// adviseOnPlaces is about replicas that are lost together.
func (w *Workload) adviseOnPlaces(add func(field, reason string, args ...any)) {
	for _, place := range []struct{ kind, what, key string }{
		{nodeLoss, "node", corev1.LabelHostname}, {zoneLoss, "zone", corev1.LabelTopologyZone},
	} {
		o := w.outcomeOf(place.kind)
		if o == nil || o.Lowest > 0 {
			continue
		}
		spec := api.PodSpecOf(w.object)
		// A NodePool can launch more nodes that match a selector, unless that names the place itself.
		canSpread := w.hasNodePools && spec.NodeName == "" && spec.Affinity == nil && spec.NodeSelector[place.key] == "" && spec.NodeSelector[corev1.LabelHostname] == ""
		canSpread = canSpread || w.reach[place.key] > 1 && spec.NodeName == "" && api.Deref(spec.Affinity, corev1.Affinity{}).PodAffinity == nil
		if pin := w.pinnedBy(); pin != "" && !canSpread {
			add(w.podField(pin), "Loosen this rule, and spread the replicas over %s with topologySpreadConstraints. The rule keeps all replicas in one %s, %s, and they are lost with it.", place.key, place.what, o.Target)
		} else {
			add(w.podField("topologySpreadConstraints"), "Spread the replicas over %s. All replicas were in one %s, %s, and are lost with it.", place.key, place.what, o.Target)
		}
		return
	}
}

// pinnedBy is the field that limits the nodes to which pods can go, if there is one.
func (w *Workload) pinnedBy() string {
	switch spec := api.PodSpecOf(w.object); {
	case spec.NodeName != "":
		return "nodeName"
	case len(spec.NodeSelector) > 0 && !w.anywhere:
		return "nodeSelector"
	case spec.Affinity != nil && (spec.Affinity.NodeAffinity != nil && !w.anywhere || spec.Affinity.PodAffinity != nil):
		return "affinity"
	}
	return ""
}

// adviseOnRest gives the simulated cluster's own reason for the first trial that the workload did not recover from. If there is advice
// already, it explains lost nodes and blocked drains, but not why evicted pods are not replaced.
func (w *Workload) adviseOnRest(add func(field, reason string, args ...any)) {
	_, alone := w.object.(*corev1.Pod)
	explained := len(w.Advice) > 0
	i := slices.IndexFunc(w.Outcomes, func(o Outcome) bool {
		if w.isImported() && o.cause.ControlPlane || o.cause.Webhook != "" {
			return false
		}
		if explained && !(w.isImported() && o.podsFail && o.cause != cause{} && o.Trial != rollOut) {
			return (o.Trial == drain || o.Trial == poolUpgrade) && !o.Recovered && !o.Blocked && !alone
		}
		return !o.Recovered || o.Blocked
	})
	if i < 0 || w.accepted { // The run gives no reason for an accepted workload.
		return
	}
	o := w.Outcomes[i]
	if o.cause.Quota != "" {
		add("ResourceQuota "+o.cause.Quota, "Raise the quota. It leaves no room for another pod while it counts the lost one, so that the workload does not recover from %s (%s) in time (%s).", o.Trial, o.Target, o.Reason)
		return
	}
	field := cmp.Or(o.cause.Field, w.pinnedBy(), "containers")
	if slices.ContainsFunc(w.Advice, func(a Advice) bool { return a.Field == w.podField(field) }) {
		return
	}
	remedy := "Check this field."
	if w.isImported() && field == requestsField {
		remedy = "Add room on the nodes where it can run, or request less."
	} else if slices.Contains([]string{"affinity", "nodeSelector", "topologySpreadConstraints"}, o.cause.Field) {
		remedy = "Add a node that satisfies this rule, or loosen the rule."
	}
	add(w.podField(field), "%s It does not recover from %s (%s): %s.", remedy, o.Trial, o.Target, cmp.Or(o.Reason, "not all replicas are ready again"))
}

func (w *Workload) recovered(kind string) bool {
	o := w.outcomeOf(kind)
	return o == nil || o.Recovered
}

// podField is where a field of the pods' spec stands in the workload's manifest.
func (w *Workload) podField(name string) string {
	switch o := w.object.(type) {
	case *corev1.Pod:
		return "spec." + name
	case *appsv1.StatefulSet:
		if name == "volumes" && len(o.Spec.VolumeClaimTemplates) > 0 {
			return "spec.volumeClaimTemplates"
		}
	}
	return "spec.template.spec." + name
}
