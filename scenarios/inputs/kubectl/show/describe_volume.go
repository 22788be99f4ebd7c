package show

import (
	"fmt"
	"reflect"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// volumes describes the volumes of a pod or, further in, of a pod template.
func (d *description) volumes(volumes []corev1.Volume, indent string) {
	if len(volumes) == 0 {
		d.line(0, "%sVolumes:\t<none>", indent)
		return
	}
	d.line(0, "%sVolumes:", indent)
	for i := range volumes {
		nested := ""
		if indent != "" {
			nested = " "
		}
		d.line(1, "%s%s:", nested, volumes[i].Name)
		d.volume(&volumes[i].VolumeSource)
	}
}

func (d *description) volume(v *corev1.VolumeSource) {
	write := func(sort string, fields ...any) {
		d.line(2, "Type:\t%s", sort)
		for i := 0; i < len(fields); i += 2 {
			d.line(2, "%s:\t%v", fields[i], fields[i+1])
		}
	}
	switch {
	case v.HostPath != nil:
		write("HostPath (bare host directory volume)", "Path", v.HostPath.Path, "HostPathType", api.Deref(v.HostPath.Type, "<none>"))
	case v.EmptyDir != nil:
		limit := "<unset>"
		if size := v.EmptyDir.SizeLimit; size != nil && size.Cmp(resource.Quantity{}) > 0 {
			limit = size.String()
		}
		write("EmptyDir (a temporary directory that shares a pod's lifetime)", "Medium", v.EmptyDir.Medium, "SizeLimit", limit)
	case v.Secret != nil:
		write("Secret (a volume populated by a Secret)", "SecretName", v.Secret.SecretName, "Optional", api.Deref(v.Secret.Optional, false))
	case v.ConfigMap != nil:
		write("ConfigMap (a volume populated by a ConfigMap)", "Name", v.ConfigMap.Name, "Optional", api.Deref(v.ConfigMap.Optional, false))
	case v.PersistentVolumeClaim != nil:
		write("PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)",
			"ClaimName", v.PersistentVolumeClaim.ClaimName, "ReadOnly", v.PersistentVolumeClaim.ReadOnly)
	case v.Projected != nil:
		write("Projected (a volume that contains injected data from multiple sources)")
		d.projections(v.Projected.Sources)
	case v.DownwardAPI != nil:
		write("DownwardAPI (a volume populated by information about the pod)")
		d.line(2, "Items:")
		for _, item := range v.DownwardAPI.Items {
			if item.FieldRef != nil {
				d.line(3, "%s -> %s", item.FieldRef.FieldPath, item.Path)
			}
			if item.ResourceFieldRef != nil {
				d.line(3, "%s -> %s", item.ResourceFieldRef.Resource, item.Path)
			}
		}
	case v.Image != nil:
		write("Image (a container image or OCI artifact)", "Reference", v.Image.Reference, "PullPolicy", v.Image.PullPolicy)
	default:
		write(otherVolume(v))
	}
}

// otherVolume names storage that this cluster does not provide.
func otherVolume(v *corev1.VolumeSource) string {
	for field, value := range reflect.ValueOf(v).Elem().Fields() {
		if !value.IsNil() {
			return field.Name
		}
	}
	return "<unknown>"
}

func (d *description) projections(sources []corev1.VolumeProjection) {
	for i := range sources {
		switch s := &sources[i]; {
		case s.Secret != nil:
			d.line(2, "SecretName:\t%s", s.Secret.Name)
			d.line(2, "Optional:\t%t", api.Deref(s.Secret.Optional, false))
		case s.DownwardAPI != nil:
			d.line(2, "DownwardAPI:\ttrue")
		case s.ConfigMap != nil:
			d.line(2, "ConfigMapName:\t%s", s.ConfigMap.Name)
			d.line(2, "Optional:\t%t", api.Deref(s.ConfigMap.Optional, false))
		case s.ServiceAccountToken != nil:
			d.line(2, "TokenExpirationSeconds:\t%d", api.Deref(s.ServiceAccountToken.ExpirationSeconds, 0))
		}
	}
}

func describeClaim(d *description, c *corev1.PersistentVolumeClaim) {
	d.head(&c.ObjectMeta)
	d.line(0, "StorageClass:\t%s", api.StorageClassOf(c, api.Deref(c.Spec.StorageClassName, "")))
	status := string(c.Status.Phase)
	if c.DeletionTimestamp != nil {
		status = fmt.Sprintf("Terminating (lasts %s)", d.age(c.DeletionTimestamp.Time))
	}
	d.line(0, "Status:\t%s", status)
	d.line(0, "Volume:\t%s", c.Spec.VolumeName)
	d.pairs("Labels", c.Labels)
	d.annotations("Annotations", c.Annotations)
	d.line(0, "Finalizers:\t%v", c.Finalizers)
	capacity, modes := "", ""
	if c.Spec.VolumeName != "" {
		capacity, modes = c.Status.Capacity.Storage().String(), api.ShortModes(c.Status.AccessModes)
	}
	d.line(0, "Capacity:\t%s", capacity)
	d.line(0, "Access Modes:\t%s", modes)
	if c.Spec.VolumeMode != nil {
		d.line(0, "VolumeMode:\t%s", *c.Spec.VolumeMode)
	}
	if source := c.Spec.DataSource; source != nil {
		d.line(0, "DataSource:")
		if source.APIGroup != nil {
			d.line(1, "APIGroup:\t%s", *source.APIGroup)
		}
		d.line(1, "Kind:\t%s", source.Kind)
		d.line(1, "Name:\t%s", source.Name)
	}
	d.list("Used By", d.usersOf(c))
	if len(c.Status.Conditions) == 0 {
		return
	}
	d.line(0, "Conditions:")
	d.line(1, "Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage")
	d.line(1, "----\t------\t-----------------\t------------------\t------\t-------")
	for _, x := range c.Status.Conditions {
		d.line(1, "%s", strings.Join([]string{string(x.Type) + " ", string(x.Status) + " ", stamp(x.LastProbeTime.Time) + " ",
			stamp(x.LastTransitionTime.Time) + " ", x.Reason + " ", x.Message}, "\t"))
	}
}

// usersOf names the pods that mount a claim.
func (d *description) usersOf(c *corev1.PersistentVolumeClaim) []string {
	var names []string
	for _, o := range d.objects(api.Pods, c.Namespace, nil) {
		pod := o.(*corev1.Pod)
		for i := range pod.Spec.Volumes {
			v := &pod.Spec.Volumes[i]
			if v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == c.Name || v.Ephemeral != nil && pod.Name+"-"+v.Name == c.Name {
				names = append(names, pod.Name)
				break
			}
		}
	}
	return names
}
