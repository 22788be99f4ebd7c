package twin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// topic is one note about any number of objects. Its text is followed by some of their names.
type topic struct {
	kind reports.NoteKind
	code reports.Code
	text string
}

// Codes of the notes that have no topic.
const (
	codeBroken    reports.Code = "twin-broken"
	codeNoBudgets reports.Code = "twin-without-budgets"
	codeCustom    reports.Code = "twin-custom-objects"
	codeRefused   reports.Code = "twin-pods-refused"
	codeImages    reports.Code = "twin-images"
)

var (
	assumedObjects     = &topic{reports.Assumed, "twin-assumed", "assumed, because the dump lacks them"}
	assumedNodes       = &topic{reports.Assumed, "twin-nodes-assumed", "pods name nodes that the dump lacks, which are assumed to be ready, in no zone, and without room for more pods"}
	assumedCapacity    = &topic{reports.Assumed, "twin-capacity-assumed", "nodes without a capacity are assumed to have 4 CPUs and 16Gi"}
	assumedVolumes     = &topic{reports.Assumed, "twin-volumes-assumed", "volumes that the dump lacks are assumed to be disks for one node at a time (ReadWriteOnce) unless the claim or its pods show otherwise, in the zone of their pod, or on its node if the class is a local one; failures to attach them rest on that"}
	podsNotDumped      = &topic{reports.Assumed, "twin-pods-missing", "the dump lacks pods of these workloads, so the twin creates and places them itself"}
	reallyMissing      = &topic{reports.Remark, "twin-references-missing", "new pods of these workloads cannot start, because the cluster lacks a ServiceAccount, ConfigMap, Secret or class that they name"}
	unmanagedPods      = &topic{reports.Skipped, "twin-unmanaged-pods", "these controllers are not simulated; their pods keep running, but only drills replace them"}
	webhookAnswers     = &topic{reports.Assumed, "twin-webhook-answers", "the programs of these webhooks do not run, so they refuse and change only what a scenario describes"}
	hashedConditions   = &topic{reports.Assumed, reports.CodeHashedCondition, "match conditions may read text that the dump has as hashes, so these webhooks may get other requests than in the cluster"}
	webhooksLeftOut    = &topic{reports.Skipped, "twin-webhooks", "webhook configurations that are empty or invalid are left out, so the loss of their pods blocks nothing"}
	policiesLeftOut    = &topic{reports.Skipped, "twin-admission-policies", "admission policies are left out, so pods and other objects that they would refuse are admitted"}
	carriedContainers  = &topic{reports.Assumed, "twin-injected-containers", "new pods get the containers that admission added to the running ones"}
	carriedResources   = &topic{reports.Assumed, "twin-injected-resources", "new pods get the requests and limits of running ones"}
	carriedPlacement   = &topic{reports.Assumed, "twin-injected-placement", "new pods get the tolerations, selectors, affinities, classes or labels that admission added to the running ones"}
	otherScheduler     = &topic{reports.Assumed, "twin-other-scheduler", "the default scheduler places new pods in place of the one that they name"}
	readinessGates     = &topic{reports.Assumed, "twin-readiness-gates", "readiness gates of new pods are assumed to be met at once"}
	schedulingGates    = &topic{reports.Assumed, "twin-scheduling-gates", "scheduling gates of new pods are assumed to be removed at once"}
	devicesLeftOut     = &topic{reports.Skipped, "twin-devices", "claims for devices are left out, so new pods may be placed where no device is free"}
	inlineVolumes      = &topic{reports.Assumed, "twin-inline-volumes", "inline volumes such as csi and nfs are assumed to be available on every node"}
	finalizersRemoved  = &topic{reports.Assumed, "twin-finalizers", "finalizers of components that are not simulated are assumed to delay no deletion"}
	withoutIPv6        = &topic{reports.Skipped, "twin-ipv6", "IPv6 is not simulated, so these Services have only an IPv4 address"}
	autoscalersHeld    = &topic{reports.Assumed, "twin-autoscalers-held", "load is assumed to stay as it was, so these autoscalers do not scale down, and scale up only under load that a scenario adds"}
	autoscalersOff     = &topic{kind: reports.Remark, code: "twin-autoscalers-off", text: "left out, since their scalings are replayed"}
	autoscalersLeftOut = &topic{reports.Skipped, "twin-autoscalers-left-out", "autoscalers whose targets are missing or not simulated are left out"}
)

var deadlinesRemoved = &topic{reports.Assumed, "twin-deadlines", "these keep running, although activeDeadlineSeconds may end them"}

// writeNotes puts the notes in the order of their importance.
func (b *builder) writeNotes() {
	refused := b.Notes
	b.Notes = b.dump.Notes()
	b.noteBroken()
	if !b.dump.Covers(api.PodDisruptionBudgets.GroupKind()) {
		message := "PodDisruptionBudgets were not dumped, so drains are judged without them"
		if len(b.objects[api.PodDisruptionBudgets]) > 0 {
			message = "not all PodDisruptionBudgets were dumped, so drains are judged without the others"
		}
		b.Notes = append(b.Notes, reports.Note{Kind: reports.Skipped, Code: codeNoBudgets, Message: message})
	}
	for _, r := range []*api.Resource{api.ClusterRoles, api.ClusterRoleBindings, api.Roles, api.RoleBindings} {
		if !b.dump.Covers(r.GroupKind()) {
			b.RolesNotDumped = append(b.RolesNotDumped, r.Name)
		}
	}
	b.Notes = append(b.Notes, refused...)
	for _, t := range []*topic{
		objectsLeftOut, valuesReplaced,
		reallyMissing, unmanagedPods, assumedNodes, assumedCapacity, podsNotDumped, assumedObjects, assumedVolumes, devicesLeftOut, webhooksLeftOut, webhookAnswers,
		hashedConditions, policiesLeftOut, carriedContainers, carriedResources, carriedPlacement, otherScheduler, readinessGates, schedulingGates, inlineVolumes, withoutIPv6,
		autoscalersHeld, autoscalersOff, autoscalersLeftOut, finalizersRemoved, deadlinesRemoved, rolloutsHeld, strategyAssumed,
	} {
		if objects := refs.Distinct(b.noted[t]); len(objects) > 0 {
			names := some(objects)
			if t == assumedObjects {
				names = byKind(objects)
			}
			b.Notes = append(b.Notes, reports.Note{Kind: t.kind, Code: t.code, Objects: objects, Message: t.text + ": " + names})
		}
	}
	b.noteCustom()
	if len(b.Images) > 0 && b.Replay == nil {
		b.Notes = append(b.Notes, reports.Note{Kind: reports.Assumed, Code: codeImages, Message: fmt.Sprintf(
			"new containers of %d of the images behave like those of their workload in the dump: "+
				"they take as long to start, fail if all of those did, or keep running if a Job did", len(b.Images))})
	}
}

// onNodeThatIsDown stands in a note for pods that the dump shows as ready, although their node is not.
const onNodeThatIsDown reports.Reason = "OnNodeThatIsDown"

func (b *builder) noteBroken() {
	n, byReason := reports.Note{Kind: reports.Remark, Code: codeBroken}, map[reports.Reason][]reports.Ref{}
	for _, broken := range b.Broken {
		reason := broken.Reason
		if reason == PodNotReady && broken.Detail == string(NodeNotReady) {
			reason = onNodeThatIsDown
		}
		n.Objects = append(n.Objects, broken.Object)
		byReason[reason] = append(byReason[reason], broken.Object)
	}
	var parts []string
	for _, r := range []struct {
		reason reports.Reason
		words  string
	}{
		{NodeNotReady, "down"}, {ShortOfReplicas, "short of replicas"}, {PodPending, "pending"}, {PodNotReady, "not ready"}, {JobFailed, "failed"},
		{ClaimUnbound, "unbound"}, {WithoutEndpoints, "without endpoints"}, {StuckTerminating, "stuck terminating"},
		{onNodeThatIsDown, "on a node that is down"},
	} {
		if objects := byReason[r.reason]; len(objects) > 0 {
			parts = append(parts, r.words+": "+some(objects))
		}
	}
	if len(parts) > 0 {
		n.Message = "already broken, so not judged; " + strings.Join(parts, "; ")
		b.Notes = append(b.Notes, n)
	}
}

func (b *builder) noteCustom() {
	kinds := b.leftOut
	for _, u := range b.dump.Custom {
		if isRollout(u) && b.rollout(u.GetNamespace(), u.GetName()) != nil {
			continue
		}
		if group := u.GroupVersionKind().Group; group != "karpenter.sh" && !strings.HasPrefix(group, "karpenter.") { // They describe pools.
			kinds[u.GetKind()] = true
		}
	}
	if len(kinds) > 0 {
		b.Notes = append(b.Notes, reports.Note{Kind: reports.Skipped, Code: codeCustom,
			Message: "objects of kinds that are not simulated are left out: " + firstOf(api.SortedKeys(kinds), len(kinds), 6)})
	}
}

// some names the first objects.
func some(objects []reports.Ref) string {
	const most = 3
	var names []string
	for _, ref := range objects[:min(len(objects), most)] {
		names = append(names, ref.String())
	}
	return firstOf(names, len(objects), most)
}

func firstOf(names []string, total, most int) string {
	if total <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), total-most)
}

// byKind counts the objects of each kind, and names one that is alone.
func byKind(objects []reports.Ref) string {
	var parts []string
	for _, r := range api.Resources() {
		same := slices.DeleteFunc(slices.Clone(objects), func(ref reports.Ref) bool { return ref.Kind != r.Kind || ref.Group != r.Group })
		if len(same) == 1 {
			parts = append(parts, same[0].String())
		} else if len(same) > 1 {
			parts = append(parts, fmt.Sprintf("%d %s", len(same), r.Name))
		}
	}
	return strings.Join(parts, ", ")
}
