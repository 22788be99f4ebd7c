package twin

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
)

// Autoscalers is what a dump says about node autoscalers.
type Autoscalers struct {
	// NodePools are Karpenter's.
	NodePools []*api.Custom
	// Objects are the NodePools, their node classes and the definitions of both. They are not among those of the model.
	Objects []api.Object
	// ClusterAutoscaler says that its pods or its status are in the dump.
	ClusterAutoscaler bool
	// Bounds are those in the status of the cluster autoscaler, by the name of the pool.
	Bounds map[string]Bounds
}

// Bounds limit the size of a pool.
type Bounds struct{ Min, Max int }

// AutoscalersOf looks for node autoscalers in a model.
func AutoscalersOf(m *Model, pools []Pool) Autoscalers {
	a := Autoscalers{Bounds: map[string]Bounds{}}
	for _, o := range m.Objects {
		switch o := o.(type) {
		case *corev1.Pod:
			a.ClusterAutoscaler = a.ClusterAutoscaler || isClusterAutoscaler(o)
		case *corev1.ConfigMap:
			if o.Name == "cluster-autoscaler-status" {
				a.ClusterAutoscaler = true
				a.readStatus(o.Data["status"], pools)
			}
		}
	}
	a.addKarpenter(m)
	return a
}

// addKarpenter converts the custom objects that the simulated Karpenter reads.
func (a *Autoscalers) addKarpenter(m *Model) {
	table, created := api.NewTable(), api.Time(m.Time)
	for _, u := range m.Custom {
		gvk := u.GroupVersionKind()
		kind := addons.Find(gvk.Group, gvk.Kind)
		if kind == nil || kind.AddOn != addons.Karpenter || !slices.Contains(kind.Versions, gvk.Version) || u.GetDeletionTimestamp() != nil {
			continue
		}
		if table.ForKind(u.GetAPIVersion(), gvk.Kind) == nil {
			d := registry.For(api.CustomResourceDefinitions).Defaulted(kind.Definition()).(*apiextensionsv1.CustomResourceDefinition)
			d.UID, d.CreationTimestamp, d.Generation = uidOfCopy("definition", d.Name), created, 1
			d.Status = apiextensionsv1.CustomResourceDefinitionStatus{AcceptedNames: d.Spec.Names, StoredVersions: kind.Versions[:1]}
			for _, t := range []apiextensionsv1.CustomResourceDefinitionConditionType{apiextensionsv1.NamesAccepted, apiextensionsv1.Established} {
				d.Status.Conditions = append(d.Status.Conditions, apiextensionsv1.CustomResourceDefinitionCondition{
					Type: t, Status: apiextensionsv1.ConditionTrue, LastTransitionTime: created,
				})
			}
			table.Define(d)
			a.Objects = append(a.Objects, d)
		}
		r := table.ForKind(u.GetAPIVersion(), gvk.Kind)
		o := r.New().(*api.Custom)
		o.ObjectMeta = metav1.ObjectMeta{
			Name: u.GetName(), UID: uidOfCopy(r.String(), u.GetName()), Labels: u.GetLabels(), Annotations: u.GetAnnotations(), CreationTimestamp: created, Generation: 1,
		}
		o.Fields = map[string]any{"spec": u.Object["spec"]}
		if a.Objects = append(a.Objects, o); karpenter.IsNodePool(r) {
			a.NodePools = append(a.NodePools, o)
		}
	}
}

func isClusterAutoscaler(pod *corev1.Pod) bool {
	for i := range pod.Spec.Containers {
		image := pod.Spec.Containers[i].Image
		if strings.HasPrefix(image[strings.LastIndex(image, "/")+1:], "cluster-autoscaler:") && !api.IsPodTerminal(pod) {
			return true
		}
	}
	return false
}

// readStatus reads the bounds of node groups as the cluster autoscaler writes them since 1.30 (clusterstate/api). A pool can have a group
// in each zone. The name of a group contains that of its pool between hyphens, as in eks-POOL-ID, gke-CLUSTER-POOL-ID-grp and
// aks-POOL-ID-vmss.
func (a *Autoscalers) readStatus(text string, pools []Pool) {
	var status struct {
		NodeGroups []struct {
			Name   string
			Health struct{ MinSize, MaxSize int }
		}
	}
	if yaml.Unmarshal([]byte(text), &status) != nil {
		return // It is hashed, or in the older form.
	}
	for _, group := range status.NodeGroups {
		name, pool, best := "-"+nodeNamePart(group.Name[strings.LastIndex(group.Name, "/")+1:])+"-", "", 0
		for i := range pools {
			// The match that ends last wins, since the name of the cluster comes first; then the longest.
			p := &pools[i]
			if at := strings.LastIndex(name, "-"+p.Name+"-"); at >= 0 && !p.Karpenter && !p.ControlPlane {
				if end := at + len(p.Name); end > best || end == best && len(p.Name) > len(pool) {
					pool, best = p.Name, end
				}
			}
		}
		if h := group.Health; pool != "" && h.MinSize >= 0 && h.MaxSize >= max(h.MinSize, 1) {
			a.Bounds[pool] = Bounds{a.Bounds[pool].Min + h.MinSize, a.Bounds[pool].Max + h.MaxSize}
		}
	}
}
