package kubectl

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	networkingv1 "k8s.io/api/networking/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/reports"
)

// FromCluster converts objects that were exported from a running cluster, for example with kubectl get -o yaml, into
// manifests for another cluster. It removes fields that servers and controllers have set, and objects that controllers will
// create again. Manifests that were not exported stay as they are. The notes list the changes.
func FromCluster(all []Manifest) (kept []Manifest, notes []reports.Note, err error) {
	f := &fromCluster{names: map[string]bool{}, out: map[reports.Code]map[string]int{}}
	for _, m := range all {
		f.names[ownerKey(m.resource.Kind, api.Meta(m.object).Namespace, api.Meta(m.object).Name)] = true
	}
	cleaned := 0
	for _, m := range all {
		if reason := f.madeAgain(m); reason != "" {
			if f.out[reason] == nil {
				f.out[reason] = map[string]int{}
			}
			f.out[reason][m.resource.Name]++
			continue
		}
		if isLive(m) {
			if m, err = f.strip(m); err != nil {
				return nil, nil, err
			}
			cleaned++
		}
		kept = append(kept, m)
	}
	if cleaned > 0 {
		f.notes = append(f.notes, reports.Note{
			Kind: reports.Remark, Code: codeFieldsDropped,
			Message: fmt.Sprintf("dropped what the cluster had set (uid, status, addresses, nodes and the like) from %d objects", cleaned),
		})
	}
	return kept, append(f.left(), f.notes...), nil
}

type fromCluster struct {
	// names are the objects that there are, by ownerKey.
	names map[string]bool
	// out counts what is left out by reason and resource.
	out   map[reports.Code]map[string]int
	notes []reports.Note
}

func ownerKey(kind, namespace, name string) string { return kind + " " + api.Key(namespace, name) }

// left says what was left out, a sentence for each reason.
func (f *fromCluster) left() []reports.Note {
	var notes []reports.Note
	for _, reason := range []struct {
		code reports.Code
		text string
	}{{CodeNodesLeftOut, "only --cluster FILE runs on the nodes of a file"}, {byCluster, "the cluster has its own"}, {byOwner, "their owners make them again"}} {
		var counts []string
		for _, resource := range slices.Sorted(maps.Keys(f.out[reason.code])) {
			counts = append(counts, fmt.Sprintf("%d %s", f.out[reason.code][resource], resource))
		}
		if len(counts) > 0 {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: reason.code, Message: fmt.Sprintf("left out, since %s: %s", reason.text, strings.Join(counts, ", "))})
		}
	}
	return notes
}

// isLive tells what a server has stored from what somebody has written.
func isLive(m Manifest) bool {
	meta := api.Meta(m.object)
	status, _ := m.raw["status"].(map[string]any)
	return meta.UID != "" || meta.ResourceVersion != "" || len(meta.ManagedFields) > 0 || len(status) > 0
}

// CodeNodesLeftOut is the code of the note that the Nodes of a running cluster were left out.
const CodeNodesLeftOut reports.Code = "left-out-nodes"

// Codes of the other notes. The first two are further reasons why objects are left out.
const (
	byOwner           reports.Code = "left-out-owned"
	byCluster         reports.Code = "left-out-system"
	codeFieldsDropped reports.Code = "server-fields-dropped"
	codeOwnerMissing  reports.Code = "owner-missing"
)

// madeAgain says why an object is left out, or "".
func (f *fromCluster) madeAgain(m Manifest) reports.Code {
	meta := api.Meta(m.object)
	if owner := api.ControllerOf(meta); owner != nil && f.has(owner.Kind, owner.Name, meta) {
		return byOwner
	}
	if _, mirror := meta.Annotations[corev1.MirrorPodAnnotationKey]; mirror {
		return byCluster
	}
	if !isLive(m) {
		return ""
	}
	switch m.resource {
	case api.Nodes, api.CSINodes:
		return CodeNodesLeftOut
	case api.Events, api.EventsV1, api.Leases, api.ControllerRevisions, api.VolumeAttachments:
		return byCluster
	case api.Endpoints, api.EndpointSlices:
		if f.names[ownerKey("Service", meta.Namespace, serviceOf(m))] {
			return byOwner
		}
	}
	if isSystemObject(m) {
		return byCluster
	}
	return ""
}

func serviceOf(m Manifest) string {
	if m.resource == api.Endpoints {
		return m.object.GetName()
	}
	return m.object.GetLabels()["kubernetes.io/service-name"]
}

// has reports whether an owner is there, or the owner's own: a Deployment's ReplicaSets and a CronJob's Jobs have its name
// and a suffix.
func (f *fromCluster) has(kind, name string, of interface{ GetNamespace() string }) bool {
	if f.names[ownerKey(kind, of.GetNamespace(), name)] {
		return true
	}
	above := map[string]string{"ReplicaSet": "Deployment", "Job": "CronJob"}[kind]
	i := strings.LastIndexByte(name, '-')
	return above != "" && i > 0 && f.names[ownerKey(above, of.GetNamespace(), name[:i])]
}

// isSystemObject reports whether every cluster makes the object by itself.
func isSystemObject(m Manifest) bool {
	name := m.object.GetName()
	switch o := m.object.(type) {
	case *corev1.Namespace:
		return name == "default" || strings.HasPrefix(name, "kube-")
	case *corev1.Service:
		return api.KeyOf(o) == "default/kubernetes"
	case *corev1.ConfigMap:
		return name == "kube-root-ca.crt"
	case *corev1.ServiceAccount:
		return name == "default" && len(o.ImagePullSecrets) == 0
	case *corev1.Secret:
		return o.Type == corev1.SecretTypeServiceAccountToken
	case *schedulingv1.PriorityClass:
		return strings.HasPrefix(name, "system-")
	case *flowcontrolv1.FlowSchema, *flowcontrolv1.PriorityLevelConfiguration:
		return o.GetAnnotations()[flowcontrolv1.AutoUpdateAnnotationKey] == "true"
	case *apiregistrationv1.APIService:
		return o.Spec.Service == nil
	case *networkingv1.ServiceCIDR:
		return name == "kubernetes"
	case *networkingv1.IPAddress:
		return o.Labels[networkingv1.LabelManagedBy] == "ipallocator.k8s.io"
	}
	return authorization.Decides(m.resource) && m.object.GetLabels()["kubernetes.io/bootstrapping"] == "rbac-defaults"
}

// setByServers are fields that no manifest may bring, or that mean something in the old cluster only.
var setByServers = []string{
	"status", "metadata.uid", "metadata.resourceVersion", "metadata.creationTimestamp", "metadata.generation", "metadata.selfLink",
	"metadata.managedFields", "metadata.ownerReferences", "metadata.deletionTimestamp", "metadata.deletionGracePeriodSeconds",
}

// setByServersIn are such fields of single kinds.
var setByServersIn = map[*api.Resource][]string{
	api.Pods:                   {"spec.nodeName", "spec.ephemeralContainers"},
	api.Namespaces:             {"spec.finalizers"},
	api.ServiceAccounts:        {"secrets"},
	api.PersistentVolumes:      {"spec.claimRef"},
	api.PersistentVolumeClaims: {"spec.volumeName"},
	api.Services:               {"spec.healthCheckNodePort"},
}

// annotationsByServers begin the names of annotations that controllers and kubectl write.
var annotationsByServers = []string{
	"deployment.kubernetes.io/", "pv.kubernetes.io/", "volume.kubernetes.io/", "volume.beta.kubernetes.io/storage-provisioner", lastApplied,
}

func (f *fromCluster) strip(m Manifest) (Manifest, error) {
	if owner := api.ControllerOf(api.Meta(m.object)); owner != nil {
		f.notes = append(f.notes, reports.Note{
			Kind: reports.Assumed, Code: codeOwnerMissing, Subject: ownerKey(m.resource.Kind, m.object.GetNamespace(), m.object.GetName()),
			Objects: []reports.Ref{{Group: m.resource.Group, Kind: m.resource.Kind, Namespace: m.object.GetNamespace(), Name: m.object.GetName()}},
			Message: fmt.Sprintf("%s %s stands alone: its owner, %s %s, is not among the manifests",
				m.resource.Singular, api.KeyOf(m.object), owner.Kind, owner.Name),
		})
	}
	raw := deepCopyJSON(m.raw)
	for _, path := range slices.Concat(setByServers, setByServersIn[m.resource]) {
		remove(raw, strings.Split(path, ".")...)
	}
	annotations := child(raw, "metadata", "annotations")
	maps.DeleteFunc(annotations, func(name string, _ any) bool {
		return slices.ContainsFunc(annotationsByServers, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	})
	switch m.resource {
	case api.Services:
		if spec := child(raw, "spec"); spec["clusterIP"] != corev1.ClusterIPNone {
			delete(spec, "clusterIP")
			delete(spec, "clusterIPs")
		}
	case api.Pods:
		removeTokens(child(raw, "spec"))
	case api.Jobs:
		removeJobSelector(child(raw, "spec"))
	}
	stripped, err := decodeAs(m.resource, raw)
	stripped.source, stripped.origin = m.source, m.origin
	return stripped, err
}

// child follows keys; it is nil where there is no such object.
func child(m map[string]any, keys ...string) map[string]any {
	for _, key := range keys {
		m, _ = m[key].(map[string]any)
	}
	return m
}

func remove(m map[string]any, path ...string) {
	last := len(path) - 1
	delete(child(m, path[:last]...), path[last])
}

// removeTokens takes away the volume with the service account's token and its mounts, which admission adds.
func removeTokens(spec map[string]any) {
	without := func(m map[string]any, key string) {
		list, _ := m[key].([]any)
		if list = slices.DeleteFunc(list, isToken); len(list) > 0 {
			m[key] = list
		} else {
			delete(m, key)
		}
	}
	without(spec, "volumes")
	for _, key := range []string{"containers", "initContainers"} {
		list, _ := spec[key].([]any)
		for _, item := range list {
			if container, ok := item.(map[string]any); ok {
				without(container, "volumeMounts")
			}
		}
	}
}

func isToken(item any) bool {
	m, _ := item.(map[string]any)
	name, _ := m["name"].(string)
	return strings.HasPrefix(name, "kube-api-access-")
}

// removeJobSelector takes away the selector and the labels by which the server told the pods of one Job from others.
func removeJobSelector(spec map[string]any) {
	if spec["manualSelector"] == true {
		return
	}
	delete(spec, "selector")
	maps.DeleteFunc(child(spec, "template", "metadata", "labels"), func(name string, _ any) bool {
		return strings.TrimPrefix(name, "batch.kubernetes.io/") == "controller-uid" || strings.TrimPrefix(name, "batch.kubernetes.io/") == "job-name"
	})
}

// decodeAs decodes an object whose resource is known.
func decodeAs(r *api.Resource, raw map[string]any) (Manifest, error) {
	if !r.Custom {
		return decode(raw, "", false, api.NewTable())
	}
	object := r.New()
	return Manifest{resource: r, object: object, raw: raw}, stablejson.Unmarshal(mustJSON(raw), object)
}
