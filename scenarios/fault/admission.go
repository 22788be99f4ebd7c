package fault

import (
	"time"

	"go.yaml.in/yaml/v3"
)

// Annotations with which Chaos Mesh is told not to go on. Their value must be true.
const (
	pauseAnnotation = "experiment.chaos-mesh.org/pause"
	abortAnnotation = "workflow.chaos-mesh.org/abort"
)

func (d *document) isChaosMesh() bool { return d.kind.APIVersion == chaosMesh }

// drop removes a field from the spec and returns its value, which is nil if there is none. The caller's document is not changed.
func (d *document) drop(name string) *yaml.Node {
	c := *d.chaos
	var value *yaml.Node
	c.Spec.Node, value = without(c.Spec.Node, name)
	d.chaos = &c
	return value
}

// isEmpty reports whether a field is missing, null or "", all of which Chaos Mesh takes for the same.
func isEmpty(n *yaml.Node) bool {
	return n == nil || n.Kind == yaml.ScalarNode && (n.Value == "" || n.Tag == "!!null")
}

// isZeroDuration reports whether a field is a duration of 0, which differs from a missing one.
func isZeroDuration(n *yaml.Node) bool {
	if n == nil {
		return false
	}
	duration, err := time.ParseDuration(n.Value)
	return err == nil && duration == 0
}

// admit applies the rules that all kinds of Chaos Mesh share (controllers/common/desiredphase).
func (d *document) admit(action string) error {
	if !isEmpty(d.node("remoteCluster")) {
		return d.fail("spec.remoteCluster", "other clusters are not simulated: remove it to inject the fault into this one")
	}
	d.drop("remoteCluster")
	if isEmpty(d.node("duration")) {
		d.drop("duration")
	}
	annotation := pauseAnnotation
	if d.kind.Name == "Workflow" {
		annotation = abortAnnotation
	}
	stopped := d.chaos.Metadata.Annotations[annotation] == "true"
	switch oneShot := isOneShot(d.kind.Name, action); {
	case stopped && oneShot:
		d.ignored("metadata.annotations", "the annotation %s with action %s", annotation, action)
	case stopped:
		d.inert = "its annotation " + annotation + " is true"
	case isZeroDuration(d.node("duration")) && !oneShot:
		d.inert = "its duration is 0"
	}
	return nil
}

// isOneShot reports whether Chaos Mesh applies an action once, regardless of its duration.
func isOneShot(kind, action string) bool {
	return kind == "PodChaos" && (action == "pod-kill" || action == "container-kill")
}
