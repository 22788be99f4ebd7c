package fault

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// applications returns the selected containers of a pod that run an application. Without names, Chaos Mesh selects the first container.
func (c *IOChaos) applications(i *injection, pod *corev1.Pod) (all []*corev1.Container) {
	h := i.Cluster.PodHost(pod.Spec.NodeName)
	for at := range pod.Spec.Containers {
		n := &pod.Spec.Containers[at]
		selected := slices.Contains(c.ContainerNames, n.Name) || len(c.ContainerNames) == 0 && at == 0
		if selected && h != nil && h.Runtime.HasApplication(pod.UID, n.Name) {
			all = append(all, n)
		}
	}
	return all
}

// checkMounts refuses a volumePath that is not the root of a mount, as Chaos Mesh does.
func (c *IOChaos) checkMounts(i *injection, pod *corev1.Pod) error {
	for _, n := range c.applications(i, pod) {
		if !slices.ContainsFunc(n.VolumeMounts, func(m corev1.VolumeMount) bool { return path.Clean(m.MountPath) == path.Clean(c.VolumePath) }) {
			return fmt.Errorf("container %s of pod %s mounts no volume at %s", n.Name, api.KeyOf(pod), c.VolumePath)
		}
	}
	return nil
}

func (c *IOChaos) actOnApplication(i *injection, pod *corev1.Pod) {
	for _, n := range c.applications(i, pod) {
		f := &runtime.IOFault{Matches: c.matcher(), PPM: uint32(cmp.Or(c.Percent, 100)) * 10_000, Delay: c.Delay.Duration()}
		switch c.Action {
		case "fault":
			f.Err = fmt.Errorf("errno %d", c.Errno)
		case "mistake":
			f.Err = errors.New("checksum mismatch")
		}
		lift := i.Cluster.PodHost(pod.Spec.NodeName).Runtime.InjectIO(pod.UID, n.Name, f)
		used := onRise(func() int64 { return f.Hits }, "no request used such files meanwhile (see files in spec.cluster.applications)")
		i.hit(fmt.Sprintf("%s in the files of container %s of pod %s", c.Action, n.Name, api.KeyOf(pod)), used, lift)
	}
}

func (c *IOChaos) hasMethod(method string) bool {
	return len(c.Methods) == 0 || slices.ContainsFunc(c.Methods, func(m string) bool { return strings.EqualFold(m, method) })
}

// matcher returns a function that reports whether the fault affects an operation on a file.
func (c *IOChaos) matcher() func(method, file string) bool {
	wildcards := strings.NewReplacer(`\*\*/`, `(.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`, `\?`, `[^/]`)
	pattern := regexp.MustCompile("^" + wildcards.Replace(regexp.QuoteMeta(strings.ToValidUTF8(cmp.Or(c.Path, "**"), "?"))) + "$")
	volume := strings.TrimSuffix(c.VolumePath, "/") + "/"
	return func(method, file string) bool {
		hasData := method == "read" || method == "write"
		return c.hasMethod(method) && (hasData || c.Action != "mistake") && strings.HasPrefix(file, volume) && pattern.MatchString(file)
	}
}
