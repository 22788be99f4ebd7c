package show

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// environment writes a container's environment variables. Values that come from the pod are known where there is one.
func (d *description) environment(c *corev1.Container, pod *corev1.Pod) {
	if len(c.EnvFrom) > 0 {
		d.line(2, "Environment Variables from:")
	}
	for i := range c.EnvFrom {
		d.environmentFrom(&c.EnvFrom[i])
	}
	if len(c.Env) == 0 {
		d.line(2, "Environment:\t<none>")
		return
	}
	d.line(2, "Environment:")
	for i := range c.Env {
		d.variable(c, &c.Env[i], pod)
	}
}

func (d *description) environmentFrom(from *corev1.EnvFromSource) {
	kind, name, optional := "", "", false
	if s := from.ConfigMapRef; s != nil {
		kind, name, optional = "ConfigMap", s.Name, api.Deref(s.Optional, false)
	} else if s := from.SecretRef; s != nil {
		kind, name, optional = "Secret", s.Name, api.Deref(s.Optional, false)
	}
	if from.Prefix != "" {
		kind += fmt.Sprintf(" with prefix '%s'", from.Prefix)
	}
	d.line(3, "%s\t%s\tOptional: %t", name, kind, optional)
}

func (d *description) variable(c *corev1.Container, e *corev1.EnvVar, pod *corev1.Pod) {
	switch from := e.ValueFrom; {
	case from == nil:
		first, rest, more := strings.Cut(e.Value, "\n")
		d.line(3, "%s:\t%s", e.Name, first)
		if more {
			for line := range strings.SplitSeq(rest, "\n") {
				d.line(3, "\t%s", line)
			}
		}
	case from.FieldRef != nil:
		d.line(3, "%s:\t%s (%s:%s)", e.Name, podField(pod, from.FieldRef.FieldPath), from.FieldRef.APIVersion, from.FieldRef.FieldPath)
	case from.ResourceFieldRef != nil:
		d.line(3, "%s:\t%s (%s)", e.Name, resourceField(c, from.ResourceFieldRef), from.ResourceFieldRef.Resource)
	case from.SecretKeyRef != nil:
		r := from.SecretKeyRef
		d.line(3, "%s:\t<set to the key '%s' in secret '%s'>\tOptional: %t", e.Name, r.Key, r.Name, api.Deref(r.Optional, false))
	case from.ConfigMapKeyRef != nil:
		r := from.ConfigMapKeyRef
		d.line(3, "%s:\t<set to the key '%s' of config map '%s'>\tOptional: %t", e.Name, r.Key, r.Name, api.Deref(r.Optional, false))
	}
}

// podField is a field of a pod's metadata. Like kubectl it knows no others.
func podField(pod *corev1.Pod, path string) string {
	if pod == nil {
		return ""
	}
	field, key, _ := strings.Cut(strings.TrimSuffix(path, "']"), "['")
	switch field {
	case "metadata.name":
		return pod.Name
	case "metadata.namespace":
		return pod.Namespace
	case "metadata.uid":
		return string(pod.UID)
	case "metadata.labels":
		return pod.Labels[key]
	case "metadata.annotations":
		return pod.Annotations[key]
	}
	return ""
}

// resourceField is a container's limit or request in units of the divisor, rounded up.
func resourceField(c *corev1.Container, ref *corev1.ResourceFieldSelector) string {
	part, name, _ := strings.Cut(ref.Resource, ".")
	list := c.Resources.Requests
	if part == "limits" {
		list = c.Resources.Limits
	}
	amount, set := list[corev1.ResourceName(name)]
	if !set && part == "limits" && (name == "cpu" || name == "memory") {
		return "node allocatable"
	}
	divisor := ref.Divisor
	if divisor.IsZero() {
		divisor = resource.MustParse("1")
	}
	value, unit := amount.Value(), divisor.Value()
	if name == "cpu" {
		value, unit = amount.MilliValue(), divisor.MilliValue()
	}
	return fmt.Sprint((value + unit - 1) / unit)
}
