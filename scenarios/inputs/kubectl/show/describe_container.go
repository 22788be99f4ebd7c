package show

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// containers describes the containers of a pod; of a pod template where pod is nil, which stands further in.
func (d *description) containers(title string, containers []corev1.Container, statuses []corev1.ContainerStatus, pod *corev1.Pod, indent string) {
	none, nested := "", ""
	if len(containers) == 0 {
		none = " <none>"
	}
	if indent != "" {
		nested = " "
	}
	d.line(0, "%s%s:%s", indent, title, none)
	for i := range containers {
		c := &containers[i]
		d.line(1, "%s%s:", nested, c.Name)
		var status *corev1.ContainerStatus
		if n := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == c.Name }); n >= 0 {
			status = &statuses[n]
		}
		d.image(c, status)
		d.words("Command", c.Command)
		d.words("Args", c.Args)
		if status != nil {
			d.containerState(status)
		}
		d.resources(2, &c.Resources)
		d.probe("Liveness", c.LivenessProbe)
		d.probe("Readiness", c.ReadinessProbe)
		d.probe("Startup", c.StartupProbe)
		d.environment(c, pod)
		d.mounts(c)
	}
}

func (d *description) image(c *corev1.Container, status *corev1.ContainerStatus) {
	if status != nil {
		d.line(2, "Container ID:\t%s", status.ContainerID)
	}
	d.line(2, "Image:\t%s", c.Image)
	if status != nil {
		d.line(2, "Image ID:\t%s", status.ImageID)
	}
	d.ports("Port", c.Ports, func(p *corev1.ContainerPort) int32 { return p.ContainerPort })
	d.ports("Host Port", c.Ports, func(p *corev1.ContainerPort) int32 { return p.HostPort })
	if c.SecurityContext != nil {
		d.seccomp(2, c.SecurityContext.SeccompProfile)
	}
}

func (d *description) ports(title string, ports []corev1.ContainerPort, number func(*corev1.ContainerPort) int32) {
	var all []string
	for i := range ports {
		text := fmt.Sprintf("%d/%s", number(&ports[i]), ports[i].Protocol)
		if ports[i].Name != "" {
			text += " (" + ports[i].Name + ")"
		}
		all = append(all, text)
	}
	if len(all) > 1 {
		title += "s"
	}
	d.line(2, "%s:\t%s", title, orText(strings.Join(all, ", "), "<none>"))
}

func (d *description) words(title string, words []string) {
	if len(words) == 0 {
		return
	}
	d.line(2, "%s:", title)
	for _, word := range words {
		for line := range strings.SplitSeq(word, "\n") {
			d.line(3, "%s", line)
		}
	}
}

func (d *description) containerState(s *corev1.ContainerStatus) {
	d.state("State", &s.State)
	if s.LastTerminationState.Terminated != nil {
		d.state("Last State", &s.LastTerminationState)
	}
	d.line(2, "Ready:\t%s", yesNo(s.Ready))
	d.line(2, "Restart Count:\t%d", s.RestartCount)
}

func (d *description) state(title string, s *corev1.ContainerState) {
	field := func(name, value string) {
		if value != "" {
			d.line(3, "%s:\t%s", name, value)
		}
	}
	switch {
	case s.Running != nil:
		d.line(2, "%s:\tRunning", title)
		field("Started", stamp(s.Running.StartedAt.Time))
	case s.Terminated != nil && s.Waiting == nil:
		t := s.Terminated
		d.line(2, "%s:\tTerminated", title)
		field("Reason", t.Reason)
		field("Message", t.Message)
		d.line(3, "Exit Code:\t%d", t.ExitCode)
		if t.Signal > 0 {
			d.line(3, "Signal:\t%d", t.Signal)
		}
		field("Started", stamp(t.StartedAt.Time))
		field("Finished", stamp(t.FinishedAt.Time))
	default:
		d.line(2, "%s:\tWaiting", title)
		if s.Waiting != nil {
			field("Reason", s.Waiting.Reason)
		}
	}
}

func (d *description) resources(level int, r *corev1.ResourceRequirements) {
	for _, part := range []struct {
		title string
		list  corev1.ResourceList
	}{{"Limits", r.Limits}, {"Requests", r.Requests}} {
		if len(part.list) > 0 {
			d.line(level, "%s:", part.title)
			d.quantities(level+1, part.list)
		}
	}
}

func (d *description) quantities(level int, list corev1.ResourceList) {
	for _, name := range api.SortedKeys(list) {
		q := list[name]
		d.line(level, "%s:\t%s", name, q.String())
	}
}

func (d *description) probe(title string, p *corev1.Probe) {
	if p == nil {
		return
	}
	how := "unknown"
	switch {
	case p.Exec != nil:
		how = fmt.Sprintf("exec %v", p.Exec.Command)
	case p.HTTPGet != nil:
		path := p.HTTPGet.Path
		if path != "" && !strings.HasPrefix(path, "/") {
			path = "/" + path
		}
		how = fmt.Sprintf("http-get %s://%s%s", strings.ToLower(string(p.HTTPGet.Scheme)), net.JoinHostPort(p.HTTPGet.Host, p.HTTPGet.Port.String()), path)
	case p.TCPSocket != nil:
		how = fmt.Sprintf("tcp-socket %s:%s", p.TCPSocket.Host, p.TCPSocket.Port.String())
	case p.GRPC != nil:
		how = fmt.Sprintf("grpc <pod>:%d %s", p.GRPC.Port, api.Deref(p.GRPC.Service, ""))
	}
	d.line(2, "%s:\t%s delay=%ds timeout=%ds period=%ds successThreshold=%d failureThreshold=%d", title, how,
		p.InitialDelaySeconds, p.TimeoutSeconds, p.PeriodSeconds, p.SuccessThreshold, p.FailureThreshold)
}

func (d *description) mounts(c *corev1.Container) {
	if len(c.VolumeMounts) == 0 {
		d.line(2, "Mounts:\t<none>")
	} else {
		d.line(2, "Mounts:")
	}
	mounts := slices.Clone(c.VolumeMounts)
	slices.SortStableFunc(mounts, func(a, b corev1.VolumeMount) int { return cmp.Compare(a.MountPath, b.MountPath) })
	for _, m := range mounts {
		flags := "rw"
		if m.ReadOnly {
			flags = "ro"
		}
		if m.SubPath != "" {
			flags += fmt.Sprintf(",path=%q", m.SubPath)
		}
		d.line(3, "%s from %s (%s)", m.MountPath, m.Name, flags)
	}
	if len(c.VolumeDevices) == 0 {
		return
	}
	d.line(2, "Devices:")
	for _, device := range c.VolumeDevices {
		d.line(3, "%s from %s", device.DevicePath, device.Name)
	}
}
