package suspects

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Scene is a run that has failed.
type Scene struct {
	Report *reports.Report
	// Steps are those that have begun, in that order.
	Steps []*Step
	// Settings are those of variation.Settings.
	Settings variation.Tree
	// Redact removes the values of Secrets. It only finds whole values, so it must see each text before that is shortened.
	Redact func(string) string
}

// Step is a step that has begun.
type Step struct {
	// Title is how sentences name the step, and What says what it does.
	ID, Title, What string
	Kind            StepKind
	// IsFault says that it is a chaos step.
	IsFault bool
	// IsDisturbance says that the scenario must survive the step, as with the operations of a hunt. What it changes is no mistake.
	IsDisturbance bool
	// WithoutPodGroups says that it replays jobs whose members are scheduled one by one.
	WithoutPodGroups bool
	// Began is in seconds since the first step.
	Began    float64
	Commands []*kubectl.Command
	Actions  []origins.Action
}

// StepKind says what a step does.
type StepKind int

// Values of StepKind.
const (
	Looks    StepKind = iota // it changes nothing
	Writes                   // it runs kubectl commands that change something
	Disturbs                 // it injects a fault, or acts on machines
	Sends                    // it sends requests, or sets a load
	Arrives                  // it lets pods or jobs arrive
)

// did reports whether the step has an action of a kind.
func (s *Step) did(kind origins.ActionKind) bool {
	return slices.ContainsFunc(s.Actions, func(d origins.Action) bool { return d.Kind == kind })
}

// runs reports whether the step has a command with one of some verbs.
func (s *Step) runs(verbs ...string) bool {
	return slices.ContainsFunc(s.Commands, func(c *kubectl.Command) bool { return slices.Contains(verbs, kubectl.Scan(c.Line).Verb) })
}

// CanAdvise is false for a change that a user should not make.
func (s *Scene) CanAdvise(change *Suspect) bool {
	commands := map[string][]*kubectl.Command{}
	for _, step := range s.Steps {
		commands[step.ID] = step.Commands
	}
	return change.Advice != "" && change.Role != Occasion && change.KeepsPurpose(commands)
}

// ManifestBytes returns the size of all objects that the steps have written.
func (s *Scene) ManifestBytes() (size int) {
	for _, d := range s.documents() {
		data, _ := api.Encode(d.Object()) // It was decoded from JSON.
		size += len(data)
	}
	return size
}

// document is one manifest of an object.
type document struct {
	kubectl.Manifest
	ref     reports.Ref
	step    *Step
	command *kubectl.Command
	// earlier is the manifest that this one has replaced, or nil.
	earlier *document
}

// documents returns the manifests that the steps have written, in order.
func (s *Scene) documents() (all []*document) {
	latest := map[reports.Ref]*document{}
	for _, step := range s.Steps {
		for _, c := range step.Commands {
			if !writesManifests(c) {
				continue
			}
			for _, m := range c.Manifests() {
				ref := refs.Of(m.Object())
				latest[ref] = &document{Manifest: m, ref: ref, step: step, command: c, earlier: latest[ref]}
				all = append(all, latest[ref])
			}
		}
	}
	return all
}

func writesManifests(c *kubectl.Command) bool {
	return len(c.Manifests()) > 0 && !c.IsDryRun() && slices.Contains([]string{"apply", "create", "replace"}, kubectl.Scan(c.Line).Verb)
}

// root returns a copy of the document as it was written.
func (d *document) root() (root variation.Field) {
	_, _ = d.Edited(func(fields variation.Tree) { root.Value = fields }) // Nothing is edited.
	return root
}

// stored returns the object with its defaults.
func (d *document) stored() api.Object { return withDefaults(d.Manifest) }

func withDefaults(m kubectl.Manifest) api.Object {
	if m.Resource().Custom {
		return m.Object()
	}
	return registry.For(m.Resource()).Defaulted(m.Object())
}

// podLabels returns the labels of a workload's pods.
func (d *document) podLabels() map[string]string {
	if d.Resource() == api.Pods {
		return d.Object().GetLabels()
	}
	if template := api.PodTemplate(d.Object()); template != nil {
		return template.Labels
	}
	return nil
}

// isWorkload reports whether an object is a pod or creates pods.
func isWorkload(ref reports.Ref) bool {
	kinds := []string{"Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job", "CronJob", "Rollout"}
	return slices.Contains(kinds, ref.Kind)
}

// isSupport reports whether an object is only there for others. Leaving it out would only keep those from running.
func isSupport(ref reports.Ref) bool {
	return slices.Contains([]string{
		"Namespace", "ServiceAccount", "ConfigMap", "Secret", "Service", "CustomResourceDefinition", "Role", "RoleBinding", "ClusterRole",
		"ClusterRoleBinding", "PersistentVolume", "PersistentVolumeClaim", "PriorityClass", "IngressClass", "RuntimeClass",
	}, ref.Kind)
}
