package containers

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/hosting/keypair"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
)

// mountedVolume is a volume whose files the kubelet writes, mounted without a subPath.
type mountedVolume struct {
	name, path string
	files      turns.Header
}

// complete adds to a launch what the kubelet does not know, and returns the volumes that follow changes.
func (k *realController) complete(l *kubelet.Launch, pod *corev1.Pod, c *corev1.Container) []mountedVolume {
	ip := cmp.Or(k.server.IP(), k.cluster.PodHost(pod.Spec.NodeName).IP)
	l.Env = append(l.Env, turns.AddressVariable+"="+ip, turns.MountsVariable+"="+mountTable(pod, c), "PWD="+path.Join("/", c.WorkingDir))
	volumes := takeVolumes(l.Files, pod, c)
	for _, v := range volumes {
		folder := path.Join(v.path, turns.VolumeData) + "/"
		l.Files[folder] = nil
		for _, f := range v.files {
			l.Files[folder+f.Name] = []byte(f.Value)
		}
	}
	for _, f := range []turns.File{{Path: "/etc/hosts", Data: hostsFile(pod, ip)}, {Path: "/etc/resolv.conf", Data: resolverFile(pod)}} {
		if kubelet.MountOf(c, f.Path) == nil {
			l.Files[f.Path] = f.Data
		}
	}
	image, _ := k.cluster.Catalogue.Lookup(c.Image)
	for _, file := range api.SortedKeys(image.Writes) {
		if kubelet.MountOf(c, file) == nil { // The kubelet knows only the writes to volumes.
			l.Files[file] = append(l.Files[file], strings.ReplaceAll(image.Writes[file], "$HOSTNAME", pod.Name)+"\n"...)
		}
	}
	return volumes
}

// Remount passes the files of a volume on if they have changed.
func (k *realController) Remount(pod *corev1.Pod, volume string) {
	if k.gate != nil && !kubeletWrites(pod, volume) {
		k.passWrites(pod, volume)
	}
	if k.gate == nil || !slices.ContainsFunc(k.volumes, func(v mountedVolume) bool { return v.name == volume }) {
		return
	}
	l := k.cluster.KubeletOf(pod.Spec.NodeName).Launch(pod, k.Container, k.server.IP(), k.cluster.Store)
	for i, v := range takeVolumes(l.Files, pod, k.container) {
		if v.name == volume && !slices.Equal(v.files, k.volumes[i].files) {
			k.volumes[i] = v
			k.gate.Remount(v.path, v.files)
		}
	}
}

// takeVolumes moves files into the volumes that they belong to. It replaces the cluster's root certificate, which cannot be parsed.
func takeVolumes(files map[string][]byte, pod *corev1.Pod, c *corev1.Container) (all []mountedVolume) {
	if _, has := files[tokenFile]; has {
		files[path.Join(path.Dir(tokenFile), corev1.ServiceAccountRootCAKey)] = keypair.Authority()
	}
	names := api.SortedKeys(files)
	for i := range c.VolumeMounts {
		m := &c.VolumeMounts[i]
		if m.SubPath != "" || m.SubPathExpr != "" || !kubeletWrites(pod, m.Name) {
			continue
		}
		v := mountedVolume{name: m.Name, path: path.Join("/", m.MountPath)}
		for _, name := range names {
			if rest, inside := strings.CutPrefix(name, v.path+"/"); inside && !strings.HasSuffix(name, "/") && cmp.Or(kubelet.MountOf(c, name), m) == m {
				v.files = append(v.files, turns.Field{Name: rest, Value: string(files[name])})
				delete(files, name)
			}
		}
		all = append(all, v)
	}
	return all
}

// kubeletWrites reports whether the files of a volume come from the API. Such a volume is always mounted read-only.
func kubeletWrites(pod *corev1.Pod, volume string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Name == volume && (v.ConfigMap != nil || v.Secret != nil || v.Projected != nil || v.DownwardAPI != nil)
	})
}

// mountTable returns the value of turns.MountsVariable.
func mountTable(pod *corev1.Pod, c *corev1.Container) string {
	line := func(at string, readOnly bool) string {
		if readOnly {
			return turns.MountReadOnly + " " + path.Join("/", at)
		}
		return turns.MountWritable + " " + path.Join("/", at)
	}
	lines := []string{line("/", c.SecurityContext != nil && api.Deref(c.SecurityContext.ReadOnlyRootFilesystem, false)), line("/dev", false)}
	for _, m := range c.VolumeMounts {
		lines = append(lines, line(m.MountPath, m.ReadOnly || kubeletWrites(pod, m.Name)))
	}
	return strings.Join(lines, "\n")
}

func hostsFile(pod *corev1.Pod, ip string) []byte {
	name := cmp.Or(pod.Spec.Hostname, pod.Name)
	if pod.Spec.HostNetwork {
		name = pod.Spec.NodeName
	} else if pod.Spec.Subdomain != "" {
		name = strings.Join([]string{name, pod.Spec.Subdomain, pod.Namespace, "svc", dns.ClusterDomain}, ".") + "\t" + name
	}
	text := fmt.Appendf(nil, "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n%s\t%s\n", ip, name)
	for _, alias := range pod.Spec.HostAliases {
		text = fmt.Appendf(text, "%s\t%s\n", alias.IP, strings.Join(alias.Hostnames, "\t"))
	}
	return text
}

func resolverFile(pod *corev1.Pod) (text []byte) {
	c := dns.ForPod(pod)
	if len(c.Search) > 0 {
		text = fmt.Appendln(text, "search", strings.Join(c.Search, " "))
	}
	for _, server := range c.Servers {
		text = fmt.Appendln(text, "nameserver", server)
	}
	return fmt.Appendf(text, "options ndots:%d timeout:%d attempts:%d\n", c.Dots, int(c.Timeout.Seconds()), c.Attempts)
}
