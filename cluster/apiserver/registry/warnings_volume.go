package registry

import (
	"cmp"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	removedPlugin     = "deprecated in v1.%d, non-functional in v1.%d+"
	classInAnnotation = `deprecated since v1.8; use "storageClassName" attribute instead`
)

// removedPlugins says which of the plugins that pods and persistent volumes have in common are used.
type removedPlugins struct{ photon, scaleIO, storageOS, glusterfs, cephFS, rbd bool }

func (w *warnings) plugins(used removedPlugins, at *field.Path) {
	w.add(used.photon, at.Child("photonPersistentDisk"), removedPlugin, 11, 16)
	w.add(used.scaleIO, at.Child("scaleIO"), removedPlugin, 16, 22)
	w.add(used.storageOS, at.Child("storageOS"), removedPlugin, 22, 25)
	w.add(used.glusterfs, at.Child("glusterfs"), removedPlugin, 25, 26)
	w.add(used.cephFS, at.Child("cephfs"), removedPlugin, 28, 31)
	w.add(used.rbd, at.Child("rbd"), removedPlugin, 28, 31)
}

func volumeWarnings(pv *corev1.PersistentVolume) []string {
	var w warnings
	s := &pv.Spec
	w.annotation(pv.Annotations, annotationsPath, corev1.BetaStorageClassAnnotation, classInAnnotation)
	w.annotation(pv.Annotations, annotationsPath, corev1.MountOptionAnnotation, `deprecated since v1.31; use "mountOptions" attribute instead`)
	w.add(s.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimRecycle, specPath.Child("persistentVolumeReclaimPolicy"),
		"The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.")
	if s.NodeAffinity != nil && s.NodeAffinity.Required != nil {
		for i, t := range s.NodeAffinity.Required.NodeSelectorTerms {
			w = append(w, nodeTermWarnings(&t, false, specPath.Child("nodeAffinity", "required", "nodeSelectorTerms").Index(i))...)
		}
	}
	w.plugins(removedPlugins{s.PhotonPersistentDisk != nil, s.ScaleIO != nil, s.StorageOS != nil, s.Glusterfs != nil, s.CephFS != nil, s.RBD != nil}, specPath)
	return w
}

func claimWarnings(c *corev1.PersistentVolumeClaim) []string {
	var w warnings
	w.annotation(c.Annotations, annotationsPath, corev1.BetaStorageClassAnnotation, classInAnnotation)
	return append(w, claimSpecWarnings(&c.Spec, specPath)...)
}

func claimSpecWarnings(s *corev1.PersistentVolumeClaimSpec, at *field.Path) []string {
	var w warnings
	w.fractionalBytes(s.Resources.Requests, at.Child("resources", "requests"), corev1.ResourceStorage)
	w.fractionalBytes(s.Resources.Limits, at.Child("resources", "limits"), corev1.ResourceStorage)
	return w
}

func (w *warnings) podVolume(v *corev1.Volume, at *field.Path) {
	w.plugins(removedPlugins{v.PhotonPersistentDisk != nil, v.ScaleIO != nil, v.StorageOS != nil, v.Glusterfs != nil, v.CephFS != nil, v.RBD != nil}, at)
	w.add(v.GitRepo != nil, at.Child("gitRepo"), "deprecated in v1.11, and disabled by default in v1.33+")
	w.add(v.Flocker != nil, at.Child("flocker"), removedPlugin, 22, 25)
	w.add(v.Quobyte != nil, at.Child("quobyte"), removedPlugin, 22, 25)
	switch {
	case v.Ephemeral != nil && v.Ephemeral.VolumeClaimTemplate != nil:
		*w = append(*w, claimSpecWarnings(&v.Ephemeral.VolumeClaimTemplate.Spec, at.Child("ephemeral", "volumeClaimTemplate", "spec"))...)
	case v.ConfigMap != nil:
		w.overlaps(v.Name, fmt.Sprintf("ConfigMap %q", v.ConfigMap.Name), filesOfKeys(v.ConfigMap.Items, ""))
	case v.Secret != nil:
		w.overlaps(v.Name, fmt.Sprintf("Secret %q", v.Secret.SecretName), filesOfKeys(v.Secret.Items, ""))
	case v.DownwardAPI != nil:
		w.overlaps(v.Name, "DownwardAPI", filesOfFields(v.DownwardAPI.Items, ""))
	case v.Projected != nil:
		w.projections(v.Name, v.Projected.Sources)
	}
}

func (w *warnings) projections(volume string, sources []corev1.VolumeProjection) {
	var files []volumeFile
	for _, s := range sources {
		switch {
		case s == corev1.VolumeProjection{}:
			*w = append(*w, fmt.Sprintf("volume %q (Projected) has no sources provided", volume))
		case s.ConfigMap != nil:
			files = append(files, filesOfKeys(s.ConfigMap.Items, fmt.Sprintf(" (ConfigMap %q)", s.ConfigMap.Name))...)
		case s.Secret != nil:
			files = append(files, filesOfKeys(s.Secret.Items, fmt.Sprintf(" (Secret %q)", s.Secret.Name))...)
		case s.DownwardAPI != nil:
			files = append(files, filesOfFields(s.DownwardAPI.Items, " (DownwardAPI)")...)
		case s.ServiceAccountToken != nil:
			files = append(files, fileAt(s.ServiceAccountToken.Path, " (ServiceAccountToken)"))
		case s.ClusterTrustBundle != nil:
			b := s.ClusterTrustBundle
			files = append(files, fileAt(b.Path, fmt.Sprintf(" (ClusterTrustBundle %q)", api.Deref(cmp.Or(b.Name, b.SignerName), ""))))
		case s.PodCertificate != nil:
			c := s.PodCertificate
			files = append(files, fileAt(c.CertificateChainPath, " (PodCertificate chain)"), fileAt(c.KeyPath, " (PodCertificate key)"),
				fileAt(c.CredentialBundlePath, " (PodCertificate credential bundle)"))
		}
	}
	w.overlaps(volume, "Projected", files)
}

// volumeFile is a path without a final slash, and what a warning says about its origin.
type volumeFile struct{ path, origin string }

func fileAt(path, origin string) volumeFile { return volumeFile{strings.TrimRight(path, "/"), origin} }

func filesOfKeys(items []corev1.KeyToPath, origin string) (files []volumeFile) {
	for _, item := range items {
		files = append(files, fileAt(item.Path, origin))
	}
	return files
}

func filesOfFields(items []corev1.DownwardAPIVolumeFile, origin string) (files []volumeFile) {
	for _, item := range items {
		files = append(files, fileAt(item.Path, origin))
	}
	return files
}

// overlaps warns of a file that has the path of another, or lies below it.
func (w *warnings) overlaps(volume, kind string, files []volumeFile) {
	within := func(file, dir string) bool {
		rest, ok := strings.CutPrefix(file, dir)
		return ok && dir != "" && (rest == "" || rest[0] == '/')
	}
	for i, f := range files {
		for _, other := range files[:i] {
			if len(*w) < maxErrors && (within(f.path, other.path) || within(other.path, f.path)) {
				*w = append(*w, fmt.Sprintf("volume %q (%s): overlapping paths: %q%s with %q%s", volume, kind, f.path, f.origin, other.path, other.origin))
			}
		}
	}
}
