package kubectl

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim/content"
)

func debugFlags(f *pflag.FlagSet, o *options) {
	f.StringSliceVar(&o.images, "image", nil, "")
	f.StringVarP(&o.container, "container", "c", "", "")
	f.StringVar(&o.target, "target", "", "")
	f.StringVar(&o.profile, "profile", "general", "")
	f.BoolVarP(&o.stdin, "stdin", "i", false, "")
	f.BoolVarP(&o.tty, "tty", "t", false, "")
	f.BoolVarP(&o.quiet, "quiet", "q", false, "")
}

// runDebug adds an ephemeral container to a pod. Nobody attaches to it.
func runDebug(e *execution) error {
	o := &e.options
	switch {
	case len(o.images) != 1:
		return errors.New("you must specify --image when not using --copy-to.")
	case o.tty && !o.stdin:
		return errors.New("-i/--stdin is required for containers with -t/--tty=true")
	case o.target != "" && !o.quiet:
		e.printf("Targeting container %q. If you don't see processes from this container it may be because the container runtime doesn't support this feature.", o.target)
	}
	security, err := debugProfile(o.profile)
	if err != nil {
		return err
	}
	pod, err := client.Get[*corev1.Pod](e.task, e.client, api.Pods, o.namespace, e.args[0])
	if err != nil {
		return err
	}
	name := o.container
	if name == "" {
		name = "debugger-" + api.Suffix(content.Text(uint64(len(pod.Spec.EphemeralContainers)), string(pod.UID)))
		if !o.quiet {
			e.printf("Defaulting debug container name to %s.", name)
		}
	}
	next := pod.DeepCopy()
	next.Spec.EphemeralContainers = append(next.Spec.EphemeralContainers, corev1.EphemeralContainer{
		TargetContainerName: o.target,
		EphemeralContainerCommon: corev1.EphemeralContainerCommon{
			Name: name, Image: o.images[0], Command: e.args[1:], Stdin: o.stdin, TTY: o.tty,
			TerminationMessagePolicy: corev1.TerminationMessageReadFile, SecurityContext: security,
		},
	})
	before, err := json.Marshal(pod)
	if err != nil {
		return err
	}
	after, err := json.Marshal(next)
	if err != nil {
		return err
	}
	patch, err := strategicpatch.CreateTwoWayMergePatch(before, after, pod)
	if err != nil {
		return err
	}
	_, err = e.patch(api.Pods, pod.Namespace, pod.Name, types.StrategicMergePatchType, patch, "ephemeralcontainers")
	return err
}

// debugProfile returns the security context that a profile gives to an ephemeral container (kubectl pkg/cmd/debug).
func debugProfile(name string) (*corev1.SecurityContext, error) {
	add := func(c ...corev1.Capability) *corev1.SecurityContext {
		return &corev1.SecurityContext{Capabilities: &corev1.Capabilities{Add: c}}
	}
	switch name {
	case "general":
		return add("SYS_PTRACE"), nil
	case "baseline":
		return nil, nil
	case "netadmin":
		return add("NET_ADMIN", "NET_RAW"), nil
	case "sysadmin":
		return &corev1.SecurityContext{Privileged: new(true)}, nil
	case "restricted":
		return &corev1.SecurityContext{
			RunAsNonRoot: new(true), AllowPrivilegeEscalation: new(false),
			Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		}, nil
	}
	return nil, fmt.Errorf("unknown profile: %s", name)
}
