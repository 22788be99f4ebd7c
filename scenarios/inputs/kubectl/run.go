package kubectl

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

func runFlags(f *pflag.FlagSet, o *options) {
	f.StringSliceVar(&o.images, "image", nil, "")
	f.StringVar(&o.restart, "restart", string(corev1.RestartPolicyAlways), "")
	f.StringArrayVar(&o.env, "env", nil, "")
	f.StringToStringVarP(&o.labels, "labels", "l", nil, "")
	f.StringVar(&o.port, "port", "", "")
	f.BoolVar(&o.command, "command", false, "")
}

// runRun creates a pod.
func runRun(e *execution) error {
	o := &e.options
	if len(o.images) != 1 {
		return errors.New("required flag(s) \"image\" not set")
	}
	name := e.args[0]
	container := corev1.Container{Name: name, Image: o.images[0]}
	if o.command {
		container.Command = e.args[1:]
	} else {
		container.Args = e.args[1:]
	}
	for _, assignment := range o.env {
		key, value, ok := strings.Cut(assignment, "=")
		if !ok || key == "" {
			return fmt.Errorf("invalid env: %v", assignment)
		}
		container.Env = append(container.Env, corev1.EnvVar{Name: key, Value: value})
	}
	if o.port != "" {
		port, err := strconv.ParseUint(o.port, 10, 16)
		if err != nil {
			return fmt.Errorf("--port=%s: want a number", o.port)
		}
		container.Ports = []corev1.ContainerPort{{ContainerPort: int32(port)}}
	}
	labels := o.labels
	if len(labels) == 0 {
		labels = map[string]string{"run": name}
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: o.namespace, Labels: labels},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{container}, RestartPolicy: corev1.RestartPolicy(o.restart), DNSPolicy: corev1.DNSClusterFirst},
	}
	e.touch(api.Pods, o.namespace, name)
	if _, err := client.Create(e.task, e.client, api.Pods, pod); err != nil {
		return err
	}
	e.printf("%s created", title(api.Pods, name))
	return nil
}
