package kubectl

import (
	"encoding/json"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
)

// Counter adds up the objects and replicas that commands ask for. Its methods return an error if that is more than it allows.
type Counter interface {
	// Add counts an object and its replicas. An error is about field.
	Add(o api.Object) (field string, err error)
	// Scale sets the replicas of a workload. The key is its kind, a space, and namespace/name.
	Scale(key string, n int64) error
	// ScaleUp gives a workload at least n replicas.
	ScaleUp(key string, n int64) error
	// Release forgets all replicas, because a command may remove any workload.
	Release()
}

// Count adds objects to the totals of a scenario. It returns a *format.Error for the first that exceeds a limit.
func Count(totals Counter, objects []Manifest) error {
	for _, m := range objects {
		if field, err := totals.Add(m.object); err != nil {
			return m.Problem(field, err)
		}
	}
	return nil
}

// Problem returns a *format.Error about a field of the object, with its file and line.
func (m Manifest) Problem(field string, err error) error {
	what := fmt.Sprintf("%s: %s%s: %v", title(m.resource, m.object.GetName()), m.origin.item, field, err)
	problem := m.origin.fieldError(field, what)
	problem.Cause = &flaws.ObjectError{Ref: refs.To(m.resource, api.KeyOf(m.object)), Message: what}
	return problem
}

// Count adds what the command asks for to the totals of a scenario, as far as that is known before it runs.
func (c *Command) Count(totals Counter) error {
	if err := c.count(totals); err != nil {
		return fmt.Errorf("kubectl %s: %w", c.Line, err)
	}
	return nil
}

func (c *Command) count(totals Counter) error {
	switch c.verb.name {
	case "delete":
		totals.Release()
	case "apply", "replace":
		return Count(totals, c.objects)
	case "create":
		if len(c.objects) > 0 {
			return Count(totals, c.objects)
		}
		if len(c.args) > 0 && c.resources.ForName(c.args[0]) == api.Deployments {
			return c.scaleNamed(totals, totals.Scale, "--replicas", int64(c.options.replicas))
		}
	case "scale":
		return c.scaleNamed(totals, totals.Scale, "--replicas", int64(c.options.replicas))
	case "autoscale":
		return c.scaleNamed(totals, totals.ScaleUp, "--min", int64(c.options.min))
	case "patch":
		for _, field := range []string{"spec.replicas", "spec.parallelism", "spec.jobTemplate.spec.parallelism", "spec.minReplicas"} {
			if n, ok := patchedNumber(c.options.patch, field); ok {
				return c.scaleNamed(totals, totals.Scale, field, n)
			}
		}
	}
	return nil
}

// scaleNamed calls scale for each workload that the arguments name. field is where n comes from.
func (c *Command) scaleNamed(totals Counter, scale func(key string, n int64) error, field string, n int64) error {
	var pairs []string
	switch {
	case len(c.args) == 0:
	case strings.Contains(c.args[0], "/"):
		pairs = c.args
	case len(c.args) == 1: // A selector may match any workload, so earlier replicas are not known any more.
		totals.Release()
		pairs = []string{c.args[0] + "/"}
	case c.verb.name == "create": // Further arguments are the container's command.
		pairs = []string{c.args[0] + "/" + c.args[1]}
	default:
		for _, name := range c.args[1:] {
			pairs = append(pairs, c.args[0]+"/"+name)
		}
	}
	for _, pair := range pairs {
		kinds, name, _ := strings.Cut(pair, "/")
		for kind := range strings.SplitSeq(kinds, ",") {
			r := c.resources.ForName(kind)
			if r == nil || r.Custom {
				continue // No simulated controller creates pods for a custom kind.
			}
			err := limits.CheckReplicas(n)
			if err == nil && name != "" && r != api.HorizontalPodAutoscalers {
				err = scale(limits.Key(r.Kind, c.options.namespace, name), n)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", field, err)
			}
		}
	}
	return nil
}

// patchedNumber returns the number to which a patch of any type sets a field, such as spec.replicas.
func patchedNumber(patch, field string) (n int64, found bool) {
	data, err := yaml.YAMLToJSON([]byte(patch))
	if err != nil {
		return 0, false // The command reports that when it runs.
	}
	var operations []struct {
		Op, Path string
		Value    json.RawMessage
	}
	if json.Unmarshal(data, &operations) != nil {
		return numberAt(data, field)
	}
	for _, o := range operations {
		rest, ok := strings.CutPrefix("."+field+".", strings.ReplaceAll(o.Path, "/", ".")+".")
		if value, isNumber := numberAt(o.Value, strings.TrimSuffix(rest, ".")); ok && isNumber && o.Op != "test" {
			n, found = value, true
		}
	}
	return n, found
}

// numberAt returns the number at a path in JSON. The empty path is the value itself.
func numberAt(data json.RawMessage, path string) (int64, bool) {
	if path == "" {
		var n int64
		err := json.Unmarshal(data, &n)
		return n, err == nil
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(data, &fields) != nil {
		return 0, false
	}
	name, rest, _ := strings.Cut(path, ".")
	return numberAt(fields[name], rest)
}
