package kubectl

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func setFlags(f *pflag.FlagSet, o *options) {
	selectorFlag(f, o)
	f.StringVarP(&o.container, "containers", "c", "*", "")
}

// runSetEnv sets variables of containers, or removes them.
func runSetEnv(e *execution) error {
	return e.each(func(t target, variables []string) error {
		return e.changeContainers(t, "env updated", func(c *corev1.Container) {
			for _, v := range variables {
				name, value, set := strings.Cut(v, "=")
				if !set {
					name = strings.TrimSuffix(v, "-")
					c.Env = slices.DeleteFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == name })
					continue
				}
				next := corev1.EnvVar{Name: name, Value: value}
				if i := slices.IndexFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == name }); i >= 0 {
					c.Env[i] = next
				} else {
					c.Env = append(c.Env, next)
				}
			}
		})
	})
}

// runSetResources sets what containers request, and their limits.
func runSetResources(e *execution) error {
	requests, err := quantities("requests", e.options.requests)
	if err != nil {
		return err
	}
	limits, err := quantities("limits", e.options.limits)
	if err != nil {
		return err
	}
	if len(requests)+len(limits) == 0 {
		return errors.New("you must specify an update to requests or limits (in the form of --requests/--limits)")
	}
	return e.each(func(t target, _ []string) error {
		return e.changeContainers(t, "resource requirements updated", func(c *corev1.Container) {
			c.Resources.Requests = merged(c.Resources.Requests, requests)
			c.Resources.Limits = merged(c.Resources.Limits, limits)
		})
	})
}

func merged(list, more corev1.ResourceList) corev1.ResourceList {
	if list == nil && len(more) > 0 {
		return more.DeepCopy()
	}
	maps.Copy(list, more)
	return list
}

func quantities(flag string, given map[string]string) (corev1.ResourceList, error) {
	list := corev1.ResourceList{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		q, err := resource.ParseQuantity(given[name])
		if err != nil {
			return nil, fmt.Errorf("--%s: %s=%s: %w", flag, name, given[name], err)
		}
		list[corev1.ResourceName(name)] = q
	}
	return list, nil
}

var errSetOfRollout = errors.New("kubectl set knows only built-in kinds: change a Rollout with patch or apply")

// changeContainers changes the containers of a pod template that --containers names.
func (e *execution) changeContainers(t target, done string, change func(*corev1.Container)) error {
	changed := false
	err := e.change(t, func(o api.Object) error {
		if api.IsRollout(t.resource) {
			return errSetOfRollout
		}
		spec := api.PodSpecOf(o)
		if spec == nil {
			return fmt.Errorf("%s has no pod template", t.title())
		}
		found := false
		for i := range spec.Containers {
			c := &spec.Containers[i]
			if c.Name != e.options.container && e.options.container != "*" {
				continue
			}
			before := c.DeepCopy()
			change(c)
			found, changed = true, changed || !api.Same(before, c)
		}
		if !found {
			return fmt.Errorf("%s does not have any containers matching %q", t.title(), e.options.container)
		}
		return nil
	})
	switch {
	case err != nil:
		return err
	case changed:
		e.printf("%s %s", t.title(), done)
	default:
		e.noChange(t.title(), done)
	}
	return nil
}
