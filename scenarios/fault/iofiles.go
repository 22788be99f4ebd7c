package fault

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// applications returns the selected containers of a pod that run an application or a built program. Without names, Chaos Mesh selects the
// first container.
func (c *IOChaos) applications(i *injection, pod *corev1.Pod) (all []*corev1.Container) {
	h := i.Cluster.PodHost(pod.Spec.NodeName)
	for at := range pod.Spec.Containers {
		n := &pod.Spec.Containers[at]
		selected := slices.Contains(c.ContainerNames, n.Name) || len(c.ContainerNames) == 0 && at == 0
		if selected && h != nil &&
			(h.Runtime.HasApplication(pod.UID, n.Name) || i.Cluster.Containers().FilesOfProgram(pod, n.Name) != nil) {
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
		if err := c.checkProgram(i.Cluster.Containers().FilesOfProgram(pod, n.Name), pod); err != nil {
			return err
		}
	}
	return nil
}

// checkProgram refuses what is not simulated for a built program. files is nil for an application.
func (c *IOChaos) checkProgram(files *containers.ProgramFiles, pod *corev1.Pod) error {
	switch {
	case files == nil:
		return nil
	case c.Action == "mistake":
		return fmt.Errorf("the action mistake is not simulated for the built program of pod %s: want latency or fault", api.KeyOf(pod))
	case strings.Contains(c.Path, "["):
		return fmt.Errorf("the brackets in the path %s are not simulated: want *, ** or ?", c.Path)
	}
	return files.Check(c.VolumePath, c.Methods)
}

// actOnProgram returns the function that ends the fault.
func (c *IOChaos) actOnProgram(files *containers.ProgramFiles, f *runtime.IOFault) (lift func()) {
	if c.Action == "fault" {
		f.Err = syscall.Errno(c.Errno)
	}
	return files.Inject(f)
}

func (c *IOChaos) actOnApplication(i *injection, pod *corev1.Pod) {
	for _, n := range c.applications(i, pod) {
		f := &runtime.IOFault{Matches: c.matcher(), PPM: uint32(cmp.Or(c.Percent, 100)) * 10_000, Delay: c.Delay.Duration()}
		what := fmt.Sprintf("%s in the files of container %s of pod %s", c.Action, n.Name, api.KeyOf(pod))
		if files := i.Cluster.Containers().FilesOfProgram(pod, n.Name); files != nil {
			i.hit(what, i.onRise(func() int64 { return f.Hits }, "the program made no such operation meanwhile"), c.actOnProgram(files, f))
			continue
		}
		switch c.Action {
		case "fault":
			f.Err = fmt.Errorf("errno %d", c.Errno)
		case "mistake":
			f.Err = errors.New("checksum mismatch")
		}
		lift := i.Cluster.PodHost(pod.Spec.NodeName).Runtime.InjectIO(pod.UID, n.Name, f)
		used := i.onRise(func() int64 { return f.Hits }, "no request used such files meanwhile (see files in spec.cluster.applications)")
		i.hit(what, used, lift)
	}
}

func (c *IOChaos) hasMethod(method string) bool {
	return len(c.Methods) == 0 || slices.ContainsFunc(c.Methods, func(m string) bool { return strings.EqualFold(m, method) })
}

// matcher returns a function that reports whether the fault affects an operation on a file.
func (c *IOChaos) matcher() func(method, file string) bool {
	pattern := compileGlob(cmp.Or(c.Path, "**"))
	volume := strings.TrimSuffix(c.VolumePath, "/") + "/"
	return func(method, file string) bool {
		hasData := method == "read" || method == "write"
		return c.hasMethod(method) && (hasData || c.Action != "mistake") && strings.HasPrefix(file+"/", volume) && pattern.MatchString(file)
	}
}

// compileGlob reads a pattern of paths with *, ** and ?.
func compileGlob(glob string) *regexp.Regexp {
	wildcards := strings.NewReplacer(`\*\*/`, `(.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`, `\?`, `[^/]`)
	return regexp.MustCompile("^" + wildcards.Replace(regexp.QuoteMeta(strings.ToValidUTF8(glob, "?"))) + "$")
}
