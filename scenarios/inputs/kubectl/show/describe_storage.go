package show

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describePersistentVolume(d *description, v *corev1.PersistentVolume) {
	d.line(0, "Name:\t%s", v.Name)
	d.pairs("Labels", v.Labels)
	d.annotations("Annotations", v.Annotations)
	d.line(0, "Finalizers:\t%v", v.Finalizers)
	d.line(0, "StorageClass:\t%s", api.StorageClassOf(v, v.Spec.StorageClassName))
	status := string(v.Status.Phase)
	if v.DeletionTimestamp != nil {
		status = fmt.Sprintf("Terminating (lasts %s)", d.age(v.DeletionTimestamp.Time))
	}
	d.line(0, "Status:\t%s", status)
	claim := ""
	if ref := v.Spec.ClaimRef; ref != nil {
		claim = ref.Namespace + "/" + ref.Name
	}
	d.line(0, "Claim:\t%s", claim)
	d.line(0, "Reclaim Policy:\t%s", v.Spec.PersistentVolumeReclaimPolicy)
	d.line(0, "Access Modes:\t%s", api.ShortModes(v.Spec.AccessModes))
	optional(d, "VolumeMode", "", v.Spec.VolumeMode)
	d.line(0, "Capacity:\t%s", v.Spec.Capacity.Storage())
	d.nodeAffinity(v.Spec.NodeAffinity)
	d.line(0, "Message:\t%s", v.Status.Message)
	d.line(0, "Source:")
	d.volumeSource(&v.Spec.PersistentVolumeSource)
}

func (d *description) nodeAffinity(a *corev1.VolumeNodeAffinity) {
	if a == nil || a.Required == nil {
		d.line(0, "Node Affinity:\t<none>")
		return
	}
	d.line(0, "Node Affinity:\t")
	if len(a.Required.NodeSelectorTerms) == 0 {
		d.line(1, "Required Terms:\t<none>")
		return
	}
	d.line(1, "Required Terms:\t")
	for i, term := range a.Required.NodeSelectorTerms {
		var all []string
		for _, r := range term.MatchExpressions {
			all = append(all, requirement(r.Key, strings.ToLower(string(r.Operator)), r.Values))
		}
		d.term(2, i, all)
	}
}

func requirement(key, operator string, values []string) string {
	if len(values) == 0 {
		return key + " " + operator
	}
	return fmt.Sprintf("%s %s [%s]", key, operator, strings.Join(values, ", "))
}

// term writes the requirements of a selector's term below each other.
func (d *description) term(level, i int, requirements []string) {
	if len(requirements) == 0 {
		requirements = []string{"<none>"}
	}
	d.line(level, "Term %d:\t%s", i, requirements[0])
	for _, r := range requirements[1:] {
		d.line(level, "\t%s", r)
	}
}

// volumeSource describes where a volume's content is.
func (d *description) volumeSource(s *corev1.PersistentVolumeSource) {
	switch {
	case s.CSI != nil:
		d.line(2, "Type:\tCSI (a Container Storage Interface (CSI) volume source)")
		d.line(2, "Driver:\t%s", s.CSI.Driver)
		d.line(2, "FSType:\t%s", s.CSI.FSType)
		d.line(2, "VolumeHandle:\t%s", s.CSI.VolumeHandle)
		d.line(2, "ReadOnly:\t%t", s.CSI.ReadOnly)
		d.attributes(s.CSI.VolumeAttributes)
	case s.HostPath != nil:
		d.volume(&corev1.VolumeSource{HostPath: s.HostPath})
	case s.Local != nil:
		d.line(2, "Type:\tLocalVolume (a persistent volume backed by local storage on a node)")
		d.line(2, "Path:\t%s", s.Local.Path)
	case s.NFS != nil:
		d.line(2, "Type:\tNFS (an NFS mount that lasts the lifetime of a pod)")
		d.line(2, "Server:\t%s", s.NFS.Server)
		d.line(2, "Path:\t%s", s.NFS.Path)
		d.line(2, "ReadOnly:\t%t", s.NFS.ReadOnly)
	default: // storage that this cluster does not provide
		d.line(1, "<unknown>")
	}
}

func (d *description) attributes(m map[string]string) {
	if len(m) == 0 {
		d.line(2, "VolumeAttributes:\t<none>")
		return
	}
	title := "VolumeAttributes:" // kubectl indents what is beside and below it once more.
	for _, key := range api.SortedKeys(m) {
		text := key + "=" + m[key]
		if len(text) > longestAnnotation {
			text = text[:longestAnnotation] + "..."
		}
		d.line(2, "%s\t    %s", title, text)
		title = "    "
	}
}

func describeStorageClass(d *description, c *storagev1.StorageClass) {
	isDefault := "No"
	for _, key := range []string{"storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"} {
		if c.Annotations[key] == "true" {
			isDefault = "Yes"
		}
	}
	d.line(0, "Name:\t%s", c.Name)
	d.line(0, "IsDefaultClass:\t%s", isDefault)
	d.line(0, "Annotations:\t%s", labels.FormatLabels(c.Annotations))
	d.line(0, "Provisioner:\t%s", c.Provisioner)
	d.line(0, "Parameters:\t%s", labels.FormatLabels(c.Parameters))
	d.line(0, "AllowVolumeExpansion:\t%s", yesNoUnset(c.AllowVolumeExpansion))
	if len(c.MountOptions) == 0 {
		d.line(0, "MountOptions:\t<none>")
	} else {
		d.line(0, "MountOptions:")
		for _, option := range c.MountOptions {
			d.line(1, "%s", option)
		}
	}
	optional(d, "ReclaimPolicy", "", c.ReclaimPolicy)
	optional(d, "VolumeBindingMode", "", c.VolumeBindingMode)
	if c.AllowedTopologies == nil {
		return
	}
	d.line(0, "AllowedTopologies:\t")
	for i, term := range c.AllowedTopologies {
		var all []string
		for _, r := range term.MatchLabelExpressions {
			all = append(all, requirement(r.Key, "in", r.Values))
		}
		d.term(1, i, all)
	}
}
