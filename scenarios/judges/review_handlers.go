package judges

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// handler is a probe or a lifecycle hook.
type handler struct {
	corev1.ProbeHandler
	name   string
	isHook bool
}

// handlersOf returns the probes and hooks of a container. Those that it lacks have no action.
func handlersOf(c *corev1.Container) []handler {
	probe := func(name string, p *corev1.Probe) handler {
		return handler{name: name, ProbeHandler: api.Deref(p, corev1.Probe{}).ProbeHandler}
	}
	hook := func(name string, h *corev1.LifecycleHandler) handler {
		action := api.Deref(h, corev1.LifecycleHandler{})
		return handler{name: name + " hook", isHook: true, ProbeHandler: corev1.ProbeHandler{Exec: action.Exec, HTTPGet: action.HTTPGet}}
	}
	hooks := api.Deref(c.Lifecycle, corev1.Lifecycle{})
	return []handler{
		probe("startupProbe", c.StartupProbe), probe("readinessProbe", c.ReadinessProbe), probe("livenessProbe", c.LivenessProbe),
		hook("postStart", hooks.PostStart), hook("preStop", hooks.PreStop),
	}
}

// ownAddress matches an address of the pod itself in a command. Its groups are the port, and the "s" of an https URL without one.
var ownAddress = regexp.MustCompile(`(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\]):(\d+)|http(s?)://(?:localhost|127\.0\.0\.1)(?:[/ ]|$)`)

// port returns the number of the pod's port that a handler calls, or 0.
func (h *handler) port() int32 {
	switch {
	case h.GRPC != nil:
		return h.GRPC.Port
	case h.isHook && h.HTTPGet != nil && h.HTTPGet.Host != "":
		return 0
	case h.Exec == nil:
		return handlerPort(h.HTTPGet, h.TCPSocket).IntVal
	}
	match := ownAddress.FindStringSubmatch(strings.Join(h.Exec.Command, " "))
	if match == nil {
		return 0
	}
	if number, err := strconv.ParseUint(match[1], 10, 16); err == nil {
		return int32(number)
	}
	return map[string]int32{"": 80, "s": 443}[match[2]]
}

// assumedPorts returns a note for each probe or hook that calls a port which its container does not declare. Hooks and commands often
// call a sidecar, so they may use the ports of the whole pod.
func assumedPorts(spec *corev1.PodSpec, c *corev1.Container) (notes []reports.Note) {
	for _, h := range handlersOf(c) {
		port := h.port()
		declares := func(other corev1.Container) bool { return slices.Contains(portsOf(&other), port) }
		ports := without(portsOf(c), port)
		reachesOthers := h.isHook || h.Exec != nil
		if ports == "" || reachesOthers && slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), declares) {
			continue
		}
		notes = append(notes, assumption("probe-port", c.Name+" "+h.name,
			"port %d, used by its %s, is assumed to be open, although container %s declares only %s", port, h.name, c.Name, ports))
	}
	return notes
}

// commandLine matches a word that is a program with arguments: a name without a folder before a space, or a space before an option, an
// absolute path or a URL. Any other word with a space may be the path of a program.
var commandLine = regexp.MustCompile(`^[\w.-]+\s+\S|\S\s+(--?\w|/|https?://)`)

// unsplitCommand finds a probe or a hook whose program is a whole command line, or returns "". No shell splits that into words.
func unsplitCommand(c *corev1.Container) string {
	for _, h := range handlersOf(c) {
		if h.Exec != nil && len(h.Exec.Command) > 0 && commandLine.MatchString(h.Exec.Command[0]) {
			return fmt.Sprintf("the %s of container %s cannot start: the name of its program is a whole command line; "+
				"make each word an item of command, or use sh -c", h.name, c.Name)
		}
	}
	return ""
}
