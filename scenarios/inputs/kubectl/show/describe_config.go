package show

import (
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describeConfigMap(d *description, c *corev1.ConfigMap) {
	d.head(&c.ObjectMeta)
	d.pairs("Labels", c.Labels)
	d.annotations("Annotations", c.Annotations)
	d.line(0, "\nData\n====")
	for _, key := range api.SortedKeys(c.Data) {
		d.line(0, "%s:\n----\n%s\n", key, c.Data[key])
	}
	d.line(0, "\nBinaryData\n====")
	for _, key := range api.SortedKeys(c.BinaryData) {
		d.line(0, "%s: %d bytes", key, len(c.BinaryData[key]))
	}
	d.line(0, "")
}

func describeSecret(d *description, s *corev1.Secret) {
	d.head(&s.ObjectMeta)
	d.pairs("Labels", s.Labels)
	d.annotations("Annotations", s.Annotations)
	d.line(0, "\nType:\t%s", s.Type)
	d.line(0, "\nData\n====")
	for _, key := range api.SortedKeys(s.Data) {
		if key == corev1.ServiceAccountTokenKey && s.Type == corev1.SecretTypeServiceAccountToken {
			d.line(0, "%s:\t%s", key, s.Data[key])
		} else {
			d.line(0, "%s:\t%d bytes", key, len(s.Data[key]))
		}
	}
}

func describeServiceAccount(d *description, s *corev1.ServiceAccount) {
	d.head(&s.ObjectMeta)
	d.pairs("Labels", s.Labels)
	d.annotations("Annotations", s.Annotations)
	title := "Image pull secrets:"
	if len(s.ImagePullSecrets) == 0 {
		d.line(0, "%s\t<none>", title)
	}
	for _, secret := range s.ImagePullSecrets {
		d.line(0, "%-19s\t%s", title, secret.Name)
		title = ""
	}
}

func describePriorityClass(d *description, p *schedulingv1.PriorityClass) {
	d.line(0, "Name:\t%s", p.Name)
	d.line(0, "Value:\t%d", p.Value)
	d.line(0, "GlobalDefault:\t%t", p.GlobalDefault)
	d.line(0, "PreemptionPolicy:\t%s", api.Deref(p.PreemptionPolicy, corev1.PreemptLowerPriority))
	d.line(0, "Description:\t%s", p.Description)
	d.line(0, "Annotations:\t%s", labels.FormatLabels(p.Annotations))
}
