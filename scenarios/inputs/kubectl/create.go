package kubectl

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

func runCreate(e *execution) error {
	if len(e.objects) == 0 {
		m, err := e.generate()
		if err != nil {
			return err
		}
		e.touch(m.resource, m.object.GetNamespace(), m.object.GetName())
		if _, err := client.Create(e.task, e.client, m.resource, m.object); err != nil {
			if m.resource == api.Namespaces {
				return err
			}
			return fmt.Errorf("failed to create %s: %w", described(m), err)
		}
		e.printf("%s created", title(m.resource, m.object.GetName()))
		return nil
	}
	return e.forEach(func(m Manifest) error {
		created, err := client.Create(e.task, e.client, m.resource, m.object)
		if err != nil {
			return m.failed("creating", err)
		}
		e.printf("%s created", title(m.resource, created.GetName()))
		return nil
	})
}

// described is what kubectl calls an object that it could not create.
func described(m Manifest) string {
	if s, ok := m.object.(*corev1.Service); ok {
		return string(s.Spec.Type) + " service"
	}
	return m.resource.Singular
}

// generated are the resources that create can make without a file.
var generated = []*api.Resource{api.Namespaces, api.ServiceAccounts, api.ConfigMaps, api.Secrets, api.Jobs, api.Deployments, api.Services, api.ResourceQuotas}

// checkCreate refuses the subcommands of create that are not simulated.
func (c *Command) checkCreate(args []string) error {
	if c.verb.name != "create" || len(args) == 0 || c.options.hasSources() {
		return nil
	}
	what := args[0]
	switch r := c.resources.ForName(what); {
	case r == api.Secrets && len(args) > 1 && args[1] != "generic":
		what += " " + args[1]
	case slices.Contains(generated, r):
		return nil
	}
	return fmt.Errorf("create %s is not simulated: apply a manifest instead, or use kubectl create %s", what, c.verb.usage)
}

// createsWithCommand reports whether the arguments before -- are the kind and the name of something that takes a command.
func (c *Command) createsWithCommand(before int) bool {
	return before >= 2 && slices.Contains([]*api.Resource{api.Deployments, api.Jobs}, c.resources.ForName(c.args[0]))
}

// generate makes the object of a create without a file.
func (e *execution) generate() (Manifest, error) {
	kind, name := e.args[0], e.args[len(e.args)-1]
	meta := metav1.ObjectMeta{Name: name, Namespace: e.options.namespace}
	literals, err := e.literals()
	if err != nil {
		return Manifest{}, err
	}
	switch e.resources.ForName(kind) {
	case api.Namespaces:
		return Manifest{resource: api.Namespaces, object: &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}}, nil
	case api.ServiceAccounts:
		return Manifest{resource: api.ServiceAccounts, object: &corev1.ServiceAccount{ObjectMeta: meta}}, nil
	case api.ConfigMaps:
		return Manifest{resource: api.ConfigMaps, object: &corev1.ConfigMap{ObjectMeta: meta, Data: literals}}, nil
	case api.Secrets:
		data := map[string][]byte{}
		for k, v := range literals { //sim:unordered builds another map
			data[k] = []byte(v)
		}
		return Manifest{resource: api.Secrets, object: &corev1.Secret{ObjectMeta: meta, Data: data}}, nil
	case api.Jobs:
		j, err := e.job()
		return Manifest{resource: api.Jobs, object: j}, err
	case api.Deployments:
		d, err := e.deployment()
		return Manifest{resource: api.Deployments, object: d}, err
	case api.Services:
		s, err := e.service(meta)
		return Manifest{resource: api.Services, object: s}, err
	case api.ResourceQuotas:
		q := &corev1.ResourceQuota{ObjectMeta: meta}
		q.Spec.Hard, err = quantities("hard", e.options.hard)
		return Manifest{resource: api.ResourceQuotas, object: q}, err
	}
	return Manifest{}, fmt.Errorf("create %s: want create %s", kind, e.verb.usage)
}

func (e *execution) literals() (map[string]string, error) {
	values := map[string]string{}
	for _, literal := range e.options.literals {
		k, v, ok := strings.Cut(literal, "=")
		if !ok {
			return nil, fmt.Errorf("--from-literal=%s: want KEY=VALUE", literal)
		}
		values[k] = v
	}
	return values, nil
}

// deployment is what kubectl create deployment makes.
func (e *execution) deployment() (*appsv1.Deployment, error) {
	name, command := e.args[1], e.args[2:]
	if len(command) > 0 && len(e.options.images) > 1 {
		return nil, errors.New("cannot specify multiple --image options and command")
	}
	labels := map[string]string{"app": name}
	meta := metav1.ObjectMeta{Name: name, Namespace: e.options.namespace, Labels: labels}
	d := &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(e.options.replicas)), Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}},
	}}
	for _, image := range e.options.images {
		container := corev1.Container{Name: containerName(image), Image: image, Command: append([]string(nil), command...)}
		d.Spec.Template.Spec.Containers = append(d.Spec.Template.Spec.Containers, container)
	}
	if containers := d.Spec.Template.Spec.Containers; e.options.containerPort >= 0 && len(containers) > 0 {
		containers[0].Ports = []corev1.ContainerPort{{ContainerPort: e.options.containerPort}}
	}
	return d, nil
}

// containerName is the last part of an image's path, without its tag.
func containerName(image string) string {
	name := image[strings.LastIndex(image, "/")+1:]
	name, _, _ = strings.Cut(name, "@")
	name, _, _ = strings.Cut(name, ":")
	return strings.ReplaceAll(name, "_", "-")
}

// serviceTypes are the types of Service by what kubectl create service calls them.
var serviceTypes = map[string]corev1.ServiceType{
	"clusterip": corev1.ServiceTypeClusterIP, "nodeport": corev1.ServiceTypeNodePort,
	"loadbalancer": corev1.ServiceTypeLoadBalancer, "externalname": corev1.ServiceTypeExternalName,
}

// service is what kubectl create service makes.
func (e *execution) service(meta metav1.ObjectMeta) (*corev1.Service, error) {
	kind, ok := serviceTypes[e.args[1]]
	if !ok || len(e.args) != 3 {
		return nil, errors.New("want create service clusterip|nodeport|loadbalancer|externalname NAME")
	}
	if len(e.options.tcp) == 0 && e.options.clusterIP != corev1.ClusterIPNone && kind != corev1.ServiceTypeExternalName {
		return nil, errors.New("at least one tcp port specifier must be provided")
	}
	meta.Labels = map[string]string{"app": meta.Name}
	s := &corev1.Service{ObjectMeta: meta, Spec: corev1.ServiceSpec{
		Type: kind, Selector: meta.Labels, ClusterIP: e.options.clusterIP, ExternalName: e.options.externalName,
	}}
	for _, pair := range e.options.tcp {
		port, target, given := strings.Cut(pair, ":")
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return nil, fmt.Errorf("--tcp=%s: want PORT or PORT:TARGETPORT", pair)
		}
		if !given {
			target = port
		}
		s.Spec.Ports = append(s.Spec.Ports, corev1.ServicePort{
			Name: strings.ReplaceAll(pair, ":", "-"), Protocol: corev1.ProtocolTCP, Port: int32(n), TargetPort: intstr.Parse(target),
		})
	}
	return s, nil
}
