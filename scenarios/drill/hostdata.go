package drill

import (
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// hostData returns the path of a folder on its node that can hold a workload's data, if there is one.
func (w *Workload) hostData() string {
	if w.belongsToNodes() || w.isPassive() {
		return ""
	}
	return hostDataOf(api.PodSpecOf(w.object))
}

func hostDataOf(spec *corev1.PodSpec) string {
	for _, v := range spec.Volumes {
		if v.HostPath == nil {
			continue
		}
		holdsData := func(m corev1.VolumeMount) bool { return m.Name == v.Name && canHoldData(v.HostPath, m) }
		for _, c := range slices.Concat(spec.Containers, spec.InitContainers) {
			if slices.ContainsFunc(c.VolumeMounts, holdsData) {
				return v.HostPath.Path
			}
		}
	}
	return ""
}

// canHoldData reports whether a mount gives a container a folder of its own on the node, to which it can write. The type and the mount
// decide first, and the path only if they leave it open.
func canHoldData(source *corev1.HostPathVolumeSource, m corev1.VolumeMount) bool {
	kind := api.Deref(source.Type, corev1.HostPathUnset)
	onHost, inContainer := path.Join(source.Path, m.SubPath, m.SubPathExpr), path.Clean(m.MountPath)
	created := kind == corev1.HostPathDirectoryOrCreate
	mayBeFile := kind == corev1.HostPathUnset || m.SubPath != ""
	switch {
	case kind != corev1.HostPathUnset && kind != corev1.HostPathDirectory && !created:
		return false
	case m.ReadOnly, isBelow(inContainer, runtimeFolders):
		return false
	case api.Deref(m.MountPropagation, corev1.MountPropagationNone) == corev1.MountPropagationBidirectional: // It is for mounts.
		return false
	case mayBeFile && (fileName.MatchString(onHost) || fileName.MatchString(inContainer)):
		return false
	case isBelow(onHost, runtimeFolders), isBelow(onHost, softwareFolders), slices.Contains(sharedFolders, onHost):
		return false
	}
	return created || !isBelow(onHost, installedFolders)
}

// fileName matches the usual endings of certificates, settings, sockets and libraries. Other names with a dot, such as conf.d and
// example.com, are often folders.
var fileName = regexp.MustCompile(`[^/]\.(crt|cer|cert|pem|key|pub|keytab|jks|p12|conf|cfg|cnf|config|kubeconfig|env|ini|json|toml|` +
	`properties|txt|xml|ya?ml|sock|socket|pid|lock|log|sh|jar|so(\.\d+)*)$`)

var (
	// runtimeFolders have sockets, devices and the kernel's files.
	runtimeFolders = []string{"/run", "/var/run", "/dev", "/sys", "/proc"}
	// softwareFolders belong to the operating system, the kubelet, the container runtime and the network plugin.
	softwareFolders = []string{
		"/bin", "/sbin", "/boot", "/lib", "/lib64", "/usr/bin", "/usr/sbin", "/usr/lib", "/usr/lib64", "/usr/libexec", "/usr/src",
		"/usr/local/bin", "/usr/local/sbin", "/usr/share/ca-certificates", "/usr/local/share/ca-certificates", "/usr/share/zoneinfo",
		"/etc/ssl", "/etc/pki", "/etc/ca-certificates", "/etc/kubernetes", "/etc/cni", "/etc/docker", "/etc/containerd", "/opt/cni",
		"/var/lib/kubelet", "/var/lib/docker", "/var/lib/containerd", "/var/lib/containers", "/var/lib/cni",
		"/var/log/pods", "/var/log/containers", "/var/log/journal",
	}
	// installedFolders have what was installed on the node, apart from the folders that a pod has the kubelet create.
	installedFolders = []string{"/etc", "/usr/share"}
	// sharedFolders are on every node. Only a folder inside them can be a workload's own.
	sharedFolders = []string{"/", "/etc", "/tmp", "/usr", "/usr/local", "/usr/share", "/var", "/var/lib", "/var/log", "/var/tmp"}
)

// isBelow reports whether a path is one of some folders, or inside one.
func isBelow(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(name+"/", folder+"/") })
}
