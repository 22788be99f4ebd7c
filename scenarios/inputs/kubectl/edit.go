package kubectl

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// noChange notes that a command has changed nothing. The real kubectl prints that for patch only.
func (e *execution) noChange(name, done string) {
	e.unchanged = append(e.unchanged, fmt.Sprintf("%s %s (no change)", name, done))
}

func runScale(e *execution) error {
	if e.options.replicas < 0 {
		return errors.New("--replicas=COUNT is required")
	}
	return e.each(func(t target, _ []string) error {
		o, err := e.get(t)
		if err != nil {
			return err
		}
		if err := e.scale(t); err != nil {
			return err
		}
		if t.resource.HasScale() && int(api.Deref(*t.resource.Scale(o).Replicas, 1)) == e.options.replicas {
			e.noChange(t.title(), "scaled")
		}
		e.printf("%s scaled", t.title())
		return nil
	})
}

// scale sets the replicas. With --current-replicas it updates what it has checked, and starts over after a conflict.
func (e *execution) scale(t target) error {
	if e.options.currentReplicas < 0 {
		data := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, e.options.replicas)
		_, err := e.patch(t.resource, t.namespace, t.name, types.MergePatchType, data, "scale")
		return err
	}
	for {
		o, err := e.getSubresource(t, "scale")
		if err != nil {
			return err
		}
		scale, ok := o.DeepCopyObject().(*autoscalingv1.Scale)
		if !ok {
			return fmt.Errorf("%s cannot be scaled", t.title())
		}
		if int(scale.Spec.Replicas) != e.options.currentReplicas {
			return fmt.Errorf("Expected replicas to be %d, was %d", e.options.currentReplicas, scale.Spec.Replicas)
		}
		scale.Spec.Replicas = int32(e.options.replicas)
		update := api.Request{Verb: api.VerbUpdate, Resource: t.resource, Subresource: "scale", Namespace: t.namespace, Name: t.name, Object: scale}
		if _, err := e.client.Do(e.task, &update); !apierrors.IsConflict(err) {
			return err
		}
	}
}

func runSetImage(e *execution) error {
	return e.each(func(t target, images []string) error {
		changed := false
		err := e.change(t, func(o api.Object) error {
			if api.IsRollout(t.resource) {
				return errSetOfRollout
			}
			spec := api.PodSpecOf(o)
			if spec == nil {
				return fmt.Errorf("%s has no pod template", t.title())
			}
			for _, assignment := range images {
				name, image, _ := strings.Cut(assignment, "=")
				found, differs := setImage(spec, name, image)
				if !found {
					return fmt.Errorf("unable to find container named %q", name)
				}
				changed = changed || differs
			}
			return nil
		})
		switch {
		case err != nil:
			return err
		case changed:
			e.printf("%s image updated", t.title())
		default:
			e.noChange(t.title(), "image updated")
		}
		return nil
	})
}

func setImage(spec *corev1.PodSpec, name, image string) (found, changed bool) {
	for _, containers := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range containers {
			if containers[i].Name == name || name == "*" {
				changed = changed || containers[i].Image != image
				containers[i].Image, found = image, true
			}
		}
	}
	return found, changed
}

func runPatch(e *execution) error {
	patchTypes := map[string]types.PatchType{"strategic": types.StrategicMergePatchType, "merge": types.MergePatchType, "json": types.JSONPatchType}
	kind, ok := patchTypes[e.options.patchType]
	if !ok {
		return errors.New("--type must be one of json, merge, strategic")
	}
	data, err := yaml.YAMLToJSON([]byte(e.options.patch))
	if err != nil || e.options.patch == "" {
		return errors.New("must specify -p with a patch in JSON or YAML")
	}
	return e.each(func(t target, _ []string) error {
		before, err := e.getSubresource(t, e.options.subresource)
		if err != nil {
			return err
		}
		name := t.title()
		if e.options.subresource == "scale" {
			name = "scale.autoscaling/" + t.name
		}
		after, err := e.patch(t.resource, t.namespace, t.name, kind, data, e.options.subresource)
		if err != nil {
			return err
		}
		if before.GetResourceVersion() == after.GetResourceVersion() {
			e.noChange(name, "patched")
			e.printf("%s patched (no change)", name)
		} else {
			e.printf("%s patched", name)
		}
		return nil
	})
}

func runLabel(e *execution) error    { return e.editMap("labels", "labeled") }
func runAnnotate(e *execution) error { return e.editMap("annotations", "annotated") }

// isEdit tells KEY=VALUE and KEY- from names.
func isEdit(arg string) bool { return strings.Contains(arg, "=") || strings.HasSuffix(arg, "-") }

// editMap sets and removes labels or annotations by a merge patch of the keys that change.
func (e *execution) editMap(field, done string) error {
	return e.each(func(t target, edits []string) error {
		o, err := e.get(t)
		if err != nil {
			return err
		}
		current := o.GetLabels()
		if field == "annotations" {
			current = o.GetAnnotations()
		}
		change, effective := map[string]any{}, []string(nil)
		for _, edit := range edits {
			key, value, set := strings.Cut(edit, "=")
			key = strings.TrimSuffix(key, "-")
			old, exists := current[key]
			switch {
			case set && exists && old != value && !e.options.overwrite:
				return fmt.Errorf("'%s' already has a value (%s), and --overwrite is false", key, old)
			case set && (!exists || old != value):
				change[key], effective = value, append(effective, edit)
			case !set && exists:
				change[key], effective = nil, append(effective, edit)
			case !set && field == "labels":
				e.printf("label %q not found.", key)
			}
		}
		word := done
		if field == "labels" {
			if word = edited(effective, done, "unlabeled", "modified"); len(effective) == 0 {
				word = "not labeled"
			}
		}
		if len(effective) > 0 {
			data := mustJSON(map[string]any{"metadata": map[string]any{field: change}})
			if _, err := e.patch(t.resource, t.namespace, t.name, types.MergePatchType, data, ""); err != nil {
				return err
			}
		}
		e.printf("%s %s", t.title(), word)
		return nil
	})
}

// edited is the word for what edits have done: all set something, all removed something, or both.
func edited(edits []string, set, removed, both string) string {
	removals := 0
	for _, edit := range edits {
		if strings.HasSuffix(edit, "-") {
			removals++
		}
	}
	switch removals {
	case 0:
		return set
	case len(edits):
		return removed
	}
	return both
}

// isTaint also knows KEY:EFFECT. For other verbs, a colon is part of a name, as in clusterrole/system:node.
func isTaint(arg string) bool { return isEdit(arg) || strings.Contains(arg, ":") }

func runTaint(e *execution) error {
	return e.each(func(t target, edits []string) error {
		err := e.change(t, func(o api.Object) error {
			node, ok := o.(*corev1.Node)
			if !ok {
				return fmt.Errorf("invalid resource type %s, only node is supported", t.resource.Name)
			}
			for _, edit := range edits {
				if err := editTaint(node, edit, e.options.overwrite); err != nil {
					return err
				}
			}
			return nil
		})
		if err == nil && e.options.overwrite {
			e.printf("%s modified", t.title())
		} else if err == nil {
			e.printf("%s %s", t.title(), edited(edits, "tainted", "untainted", "modified"))
		}
		return err
	})
}

// errTaintNotFound is why a taint cannot be removed.
var errTaintNotFound = errors.New("not found")

// editTaint applies KEY=VALUE:EFFECT, KEY:EFFECT, KEY:EFFECT- or KEY-.
func editTaint(node *corev1.Node, edit string, overwrite bool) error {
	text, remove := strings.CutSuffix(edit, "-")
	pair, effect, _ := strings.Cut(text, ":")
	key, value, _ := strings.Cut(pair, "=")
	same := func(taint corev1.Taint) bool {
		return taint.Key == key && (effect == "" || string(taint.Effect) == effect)
	}
	i := slices.IndexFunc(node.Spec.Taints, same)
	if remove {
		if i < 0 {
			return fmt.Errorf("taint %q %w", text, errTaintNotFound)
		}
		node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, same)
		if len(node.Spec.Taints) == 0 {
			node.Spec.Taints = nil
		}
		return nil
	}
	switch corev1.TaintEffect(effect) {
	case corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute:
	default:
		return fmt.Errorf("invalid taint effect: %s, unsupported taint effect", effect)
	}
	taint := corev1.Taint{Key: key, Value: value, Effect: corev1.TaintEffect(effect)}
	switch {
	case i < 0: // kubectl puts new taints first.
		node.Spec.Taints = append([]corev1.Taint{taint}, node.Spec.Taints...)
	case node.Spec.Taints[i].Value == value:
	case !overwrite:
		return fmt.Errorf("node %s already has %s taint(s) with same effect(s) and --overwrite is false", node.Name, key)
	default:
		node.Spec.Taints[i] = taint
	}
	return nil
}
