package show

import (
	"fmt"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	requests "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describeNode(d *description, n *corev1.Node) {
	d.line(0, "Name:\t%s", n.Name)
	d.line(0, "Roles:\t%s", orText(strings.Join(api.NodeRoles(n), ","), "<none>"))
	d.pairs("Labels", n.Labels)
	d.annotations("Annotations", n.Annotations)
	d.line(0, "CreationTimestamp:\t%s", stamp(n.CreationTimestamp.Time))
	d.taints(n.Spec.Taints)
	d.line(0, "Unschedulable:\t%t", n.Spec.Unschedulable)
	d.lease(n)
	if len(n.Status.Conditions) > 0 {
		d.line(0, "Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage")
		d.line(1, "----\t------\t-----------------\t------------------\t------\t-------")
		for _, c := range n.Status.Conditions {
			d.line(1, "%s \t%s \t%s \t%s \t%s \t%s", c.Type, c.Status, stamp(c.LastHeartbeatTime.Time), stamp(c.LastTransitionTime.Time), c.Reason, c.Message)
		}
	}
	d.line(0, "Addresses:")
	for _, a := range n.Status.Addresses {
		d.line(1, "%s:\t%s", a.Type, a.Address)
	}
	d.capacity("Capacity", n.Status.Capacity)
	d.capacity("Allocatable", n.Status.Allocatable)
	d.system(&n.Status.NodeInfo)
	if n.Spec.PodCIDR != "" {
		d.line(0, "PodCIDR:\t%s", n.Spec.PodCIDR)
	}
	if len(n.Spec.PodCIDRs) > 0 {
		d.line(0, "PodCIDRs:\t%s", strings.Join(n.Spec.PodCIDRs, ","))
	}
	if n.Spec.ProviderID != "" {
		d.line(0, "ProviderID:\t%s", n.Spec.ProviderID)
	}
	d.podsOf(n)
}

func (d *description) taints(taints []corev1.Taint) {
	sorted := slices.Clone(taints)
	slices.SortStableFunc(sorted, func(a, b corev1.Taint) int {
		return strings.Compare(string(a.Effect)+","+a.Key, string(b.Effect)+","+b.Key)
	})
	var all []string
	for i := range sorted {
		all = append(all, sorted[i].ToString())
	}
	d.list("Taints", all)
}

// lease writes how lately the node's kubelet has said that it is alive.
func (d *description) lease(n *corev1.Node) {
	o, err := d.reader.Get(api.Leases, corev1.NamespaceNodeLease, n.Name)
	if err != nil {
		d.line(0, "Lease:\tFailed to get lease: %s", err)
		return
	}
	at := func(t *metav1.MicroTime) string {
		if t == nil {
			return "<unset>"
		}
		return stamp(t.Time)
	}
	spec := &o.(*coordinationv1.Lease).Spec
	d.line(0, "Lease:")
	d.line(1, "HolderIdentity:\t%s", api.Deref(spec.HolderIdentity, "<unset>"))
	d.line(1, "AcquireTime:\t%s", at(spec.AcquireTime))
	d.line(1, "RenewTime:\t%s", at(spec.RenewTime))
}

func (d *description) capacity(title string, list corev1.ResourceList) {
	if len(list) > 0 {
		d.line(0, "%s:", title)
		d.quantities(1, list)
	}
}

func (d *description) system(info *corev1.NodeSystemInfo) {
	d.line(0, "System Info:")
	for _, field := range [][2]string{
		{"Machine ID", info.MachineID}, {"System UUID", info.SystemUUID}, {"Boot ID", info.BootID}, {"Kernel Version", info.KernelVersion},
		{"OS Image", info.OSImage}, {"Operating System", info.OperatingSystem}, {"Architecture", info.Architecture},
		{"Container Runtime Version", info.ContainerRuntimeVersion}, {"Kubelet Version", info.KubeletVersion},
	} {
		d.line(1, "%s:\t%s", field[0], field[1])
	}
}

// podsOf lists the pods on a node that have not ended, with what they ask for and the sum.
func (d *description) podsOf(n *corev1.Node) {
	pods := d.objects(api.Pods, "", fields.ParseSelectorOrDie("spec.nodeName="+n.Name+",status.phase!=Succeeded,status.phase!=Failed"))
	allocatable := n.Status.Allocatable
	if len(allocatable) == 0 {
		allocatable = n.Status.Capacity
	}
	d.line(0, "Non-terminated Pods:\t(%d in total)", len(pods))
	d.line(1, "Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge")
	d.line(1, "---------\t----\t\t------------\t----------\t---------------\t-------------\t---")
	requested, limited := corev1.ResourceList{}, corev1.ResourceList{}
	for _, o := range pods {
		pod := o.(*corev1.Pod)
		options := requests.PodResourcesOptions{UseStatusResources: true}
		request, limit := requests.PodRequests(pod, options), requests.PodLimits(pod, options)
		d.line(1, "%s\t%s\t\t%s\t%s\t%s\t%s\t%s", pod.Namespace, pod.Name,
			share(request, allocatable, corev1.ResourceCPU), share(limit, allocatable, corev1.ResourceCPU),
			share(request, allocatable, corev1.ResourceMemory), share(limit, allocatable, corev1.ResourceMemory), d.age(pod.CreationTimestamp.Time))
		add(requested, requests.PodRequests(pod, requests.PodResourcesOptions{}))
		add(limited, requests.PodLimits(pod, requests.PodResourcesOptions{}))
	}
	d.line(0, "Allocated resources:\n  (Total limits may be over 100 percent, i.e., overcommitted.)")
	d.line(1, "Resource\tRequests\tLimits")
	d.line(1, "--------\t--------\t------")
	for _, name := range counted(allocatable) {
		if strings.Contains(string(name), "/") { // An extended resource, such as GPUs.
			request, limit := requested[name], limited[name]
			d.line(1, "%s\t%s\t%s", name, request.String(), limit.String())
			continue
		}
		d.line(1, "%s\t%s\t%s", name, share(requested, allocatable, name), share(limited, allocatable, name))
	}
}

// counted are the resources of a node whose use is summed up: the usual ones, huge pages, and then extended resources.
func counted(allocatable corev1.ResourceList) []corev1.ResourceName {
	all := []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}
	var extended []corev1.ResourceName
	for _, name := range api.SortedKeys(allocatable) {
		switch {
		case strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix):
			all = append(all, name)
		case strings.Contains(string(name), "/"):
			extended = append(extended, name)
		}
	}
	return append(all, extended...)
}

func add(sum, more corev1.ResourceList) {
	for name, q := range more { //sim:unordered each name is a sum of its own
		total := sum[name]
		total.Add(q)
		sum[name] = total
	}
}

// share writes an amount, and how much it is of what is allocatable.
func share(list, allocatable corev1.ResourceList, name corev1.ResourceName) string {
	value := func(q resource.Quantity) float64 {
		if name == corev1.ResourceCPU {
			return float64(q.MilliValue())
		}
		return float64(q.Value())
	}
	percent := 0.0
	if total := value(allocatable[name]); total != 0 {
		percent = value(list[name]) / total * 100
	}
	q := list[name]
	return fmt.Sprintf("%s (%d%%)", q.String(), int64(percent))
}
