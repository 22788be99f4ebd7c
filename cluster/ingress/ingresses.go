package ingress

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Defaults of ingress-nginx: proxy-next-upstream-tries, proxy-read-timeout, proxy-connect-timeout, canary-weight-total.
const (
	defaultTries          = 3
	defaultTimeoutSeconds = 60
	connectTimeout        = 5 * time.Second
	defaultWeightTotal    = 100
)

func classOf(i *networkingv1.Ingress) string {
	return api.Deref(i.Spec.IngressClassName, i.Annotations["kubernetes.io/ingress.class"])
}

// option returns the value of an annotation, or else that of the same key in the controller's ConfigMap.
func (c *Controller) option(i *networkingv1.Ingress, key string) string {
	if config, ok := c.get(api.ConfigMaps.Kind, namespace, name).(*corev1.ConfigMap); ok {
		return cmp.Or(annotation(i, key), config.Data[key])
	}
	return annotation(i, key)
}

// ingresses returns those that the controller handles.
func (c *Controller) ingresses() []*networkingv1.Ingress {
	return slices.DeleteFunc(api.Items[*networkingv1.Ingress](c.list(api.Ingresses.Kind)), func(i *networkingv1.Ingress) bool {
		return classOf(i) != "" && !slices.Contains(c.config.Classes, classOf(i))
	})
}

func (c *Controller) ingressRules() (all []*rule) {
	var canaries []*networkingv1.Ingress
	for _, i := range c.ingresses() {
		if isSet(i, "canary") {
			canaries = append(canaries, i)
		} else {
			all = append(all, c.rulesOf(i)...)
		}
	}
	for _, i := range canaries {
		c.addCanary(all, i)
	}
	// A host with rules does not fall back to those for all hosts.
	for _, r := range all {
		all = append(all, &rule{host: r.host})
	}
	return all
}

// addCanary gives a canary its share of the rules with the same host and path. Each rule has one canary at most.
func (c *Controller) addCanary(all []*rule, i *networkingv1.Ingress) {
	total := number(annotation(i, "canary-weight-total"), defaultWeightTotal, defaultWeightTotal) // balancer.lua ignores smaller totals.
	weight := min(number(annotation(i, "canary-weight"), 0, 0), total)
	for _, canary := range c.rulesOf(i) {
		for _, r := range all {
			if r.host == canary.host && r.path == canary.path && r.pathType == canary.pathType && len(r.backends) == 1 && canary.backends[0].hasTargets() {
				r.backends = append(r.backends, canary.backends[0])
				r.backends[0].weight, r.backends[1].weight = total-weight, weight
			}
		}
	}
}

var pathTypes = map[networkingv1.PathType]pathType{networkingv1.PathTypeExact: exactly, networkingv1.PathTypeImplementationSpecific: byCharacters}

func (c *Controller) rulesOf(i *networkingv1.Ingress) (all []*rule) {
	tries := int(number(c.option(i, optionTries), 1, defaultTries))
	if c.option(i, optionRetryOn) == "off" {
		tries = 1
	}
	timeout := time.Duration(number(c.option(i, optionTimeout), 1, defaultTimeoutSeconds)) * time.Second
	add := func(host, path string, t pathType, to *networkingv1.IngressBackend) {
		if to == nil || to.Service == nil {
			return
		}
		all = append(all, &rule{
			host: host, path: path, pathType: t, tries: tries, timeout: timeout,
			backends: []backend{c.backend(i.Namespace, to.Service.Name, to.Service.Port.Number, to.Service.Port.Name)},
		})
	}
	for _, r := range i.Spec.Rules {
		for _, p := range api.Deref(r.HTTP, networkingv1.HTTPIngressRuleValue{}).Paths {
			add(r.Host, p.Path, pathTypes[api.Deref(p.PathType, networkingv1.PathTypePrefix)], &p.Backend)
		}
		add(r.Host, "", byElements, i.Spec.DefaultBackend)
	}
	if len(i.Spec.Rules) == 0 {
		add("", "", byElements, i.Spec.DefaultBackend)
	}
	return all
}
