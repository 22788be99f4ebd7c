package show

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describeQuota(d *description, q *corev1.ResourceQuota) {
	d.head(&q.ObjectMeta)
	d.scopes(0, " * ", q.Spec.Scopes)
	d.line(0, "Resource\tUsed\tHard")
	d.line(0, "--------\t----\t----")
	for _, name := range api.SortedKeys(q.Status.Hard) {
		hard, used := q.Status.Hard[name], q.Status.Used[name]
		if hard.Format != used.Format {
			used = *resource.NewQuantity(used.Value(), hard.Format)
		}
		d.line(0, "%s\t%s\t%s", name, used.String(), hard.String())
	}
}

// scopeMeans explains the scopes of a quota.
var scopeMeans = map[string]string{
	string(corev1.ResourceQuotaScopeTerminating): "Matches all pods that have an active deadline. These pods have a limited lifespan on a node before being actively terminated by the system.",
	string(corev1.ResourceQuotaScopeNotTerminating): "Matches all pods that do not have an active deadline. These pods usually include long running pods whose container command is not expected to " +
		"terminate.",
	string(corev1.ResourceQuotaScopeBestEffort):    "Matches all pods that do not have resource requirements set. These pods have a best effort quality of service.",
	string(corev1.ResourceQuotaScopeNotBestEffort): "Matches all pods that have at least one resource requirement set. These pods have a burstable or guaranteed quality of service.",
}

func (d *description) scopes(level int, bullet string, scopes []corev1.ResourceQuotaScope) {
	if len(scopes) == 0 {
		return
	}
	var names []string
	for _, s := range scopes {
		names = append(names, string(s))
	}
	slices.Sort(names)
	d.line(level, "Scopes:\t%s", strings.Join(names, ", "))
	for _, name := range names {
		if means := scopeMeans[name]; means != "" {
			d.line(level, "%s%s", bullet, means)
		}
	}
}

const (
	limitTitles = "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio"
	limitRules  = "----\t--------\t---\t---\t---------------\t-------------\t-----------------------"
)

func describeLimitRange(d *description, l *corev1.LimitRange) {
	d.head(&l.ObjectMeta)
	d.line(0, limitTitles)
	d.line(0, limitRules)
	d.limits("", l)
}

// limits writes a line for each resource of a limit. The real kubectl takes the resources in random order.
func (d *description) limits(indent string, l *corev1.LimitRange) {
	for i := range l.Spec.Limits {
		item := &l.Spec.Limits[i]
		columns := []corev1.ResourceList{item.Min, item.Max, item.DefaultRequest, item.Default, item.MaxLimitRequestRatio}
		all := corev1.ResourceList{}
		for _, column := range columns {
			for name := range column { //sim:unordered adds to a set
				all[name] = resource.Quantity{}
			}
		}
		for _, name := range api.SortedKeys(all) {
			row := []string{string(item.Type), string(name)}
			for _, column := range columns {
				value := "-"
				if q, ok := column[name]; ok {
					value = q.String()
				}
				row = append(row, value)
			}
			d.line(0, "%s%s", indent, strings.Join(row, "\t"))
		}
	}
}

func describeNamespace(d *description, n *corev1.Namespace) {
	d.line(0, "Name:\t%s", n.Name)
	d.pairs("Labels", n.Labels)
	d.annotations("Annotations", n.Annotations)
	d.line(0, "Status:\t%s", n.Status.Phase)
	if len(n.Status.Conditions) > 0 {
		d.line(0, "Conditions:")
		d.line(1, "Type\tStatus\tLastTransitionTime\tReason\tMessage")
		d.line(1, "----\t------\t------------------\t------\t-------")
		for _, c := range n.Status.Conditions {
			d.line(1, "%s\t%s\t%s\t%s\t%s", c.Type, c.Status, stamp(c.LastTransitionTime.Time), c.Reason, c.Message)
		}
	}
	d.line(0, "")
	d.quotasOf(n.Name)
	d.line(0, "")
	ranges := api.Items[*corev1.LimitRange](d.objects(api.LimitRanges, n.Name, nil))
	if len(ranges) == 0 {
		d.line(0, "No LimitRange resource.")
		return
	}
	d.line(0, "Resource Limits\n %s", limitTitles)
	d.line(0, " %s", limitRules)
	for _, l := range ranges {
		d.limits(" ", l)
	}
}

func (d *description) quotasOf(namespace string) {
	quotas := api.Items[*corev1.ResourceQuota](d.objects(api.ResourceQuotas, namespace, nil))
	if len(quotas) == 0 {
		d.line(0, "No resource quota.")
		return
	}
	d.line(0, "Resource Quotas")
	for _, q := range quotas {
		d.line(1, "Name:\t%s", q.Name)
		d.scopes(1, "* ", q.Spec.Scopes)
		d.line(1, "Resource\tUsed\tHard")
		d.line(1, "--------\t---\t---")
		for _, name := range api.SortedKeys(q.Status.Hard) {
			hard, used := q.Status.Hard[name], q.Status.Used[name]
			d.line(1, "%s\t%s\t%s", name, used.String(), hard.String())
		}
	}
}
