package format

// Step is one thing that happens: at a time, an action. Or it is a repetition, with ForEach and Steps.
type Step struct {
	Name  string   `json:"name,omitempty" jsonschema_description:"refers to the step elsewhere, and is its ID"`
	At    Duration `json:"at,omitempty" jsonschema_description:"virtual time since step time 0, when the API answers and the initial nodes are Ready; 0s unless at or after is given for the first, after the step before it otherwise"`
	After After    `json:"after,omitempty" jsonschema_description:"a step's name, with +duration where wanted: begins when that step is done"`
	// Do is what the step does. A file names it by its kind, as in kubectl: get pods.
	Do       Action   `json:"-"`
	Manifest string   `json:"manifest,omitempty" jsonschema_description:"what apply -f - and create -f - read, inline YAML of one or more documents"`
	Within   Duration `json:"within,omitempty" jsonschema_description:"how long a wait, kubectl, a reboot or an upgrade may take; the run fails after it"`

	MayFail bool `json:"mayFail,omitempty" jsonschema_description:"the run goes on if the step fails, and says so in a note"`
	Retry   bool `json:"retry,omitempty" jsonschema_description:"kubectl only: a command is repeated while the control plane does not answer or a Deployment is past its progress deadline, until the time of within is up"`

	Disturbance   bool           `json:"disturbance,omitempty" jsonschema_description:"expectations and steps with outsideFaults are not judged during this step, its faults and their recovery time; hunts set it on the steps that they add"`
	Undoes        string         `json:"undoes,omitempty" jsonschema_description:"name of an earlier step that this one reverses, as uncordon does with drain; for outsideFaults, that step lasts until this one is over"`
	OutsideFaults *OutsideFaults `json:"outsideFaults,omitempty" jsonschema_description:"the step may fail if it overlaps a disturbance or its recovery time, and its requests count only outside of these; {} takes the defaults"`

	ForEach *Choice `json:"forEach,omitempty" jsonschema_description:"nodes for which steps are repeated, one node after another: a name, a glob pattern, a list of them, or a mapping"`
	Steps   []Step  `json:"steps,omitempty" jsonschema_description:"with forEach: what happens to each node, in order. $node stands for its name; the steps' names end with it, as in drain node-0, and the name of the repetition means all of them."`

	// HasAt distinguishes at: 0s from a step without at.
	HasAt bool `json:"-"`
	// ID is Name, or derived from the content.
	ID string `json:"-"`
	// Line and Field say where the step stands in the file.
	Line  int    `json:"-"`
	Field string `json:"-"`
	// BeginsGroup and EndsGroup name the repetition whose first or last step it is.
	BeginsGroup string `json:"-"`
	EndsGroup   string `json:"-"`
	// ManifestLine is where the manifest's text begins.
	ManifestLine int `json:"-"`

	// actions counts the kinds that the file gives; only one is allowed.
	actions int
}

// Action is what a step does. Each kind of step is a Go type that implements it; package scenarios has them, in a table.
type Action interface {
	// Field is the name of the step's field that holds the action, such as kubectl.
	Field() string
	// Description documents the field in the JSON Schema.
	Description() string
	// Validate reports every mistake that shows without a cluster. The field is relative to the action, and empty for
	// the action as a whole.
	Validate(report func(field, format string, args ...any))
}

// NodeAdder is implemented by actions that may add nodes to the cluster. AddedNodes returns nil if this one adds none.
type NodeAdder interface {
	AddedNodes() *NodePool
}

// StoreAction is implemented by actions that also work where the store runs alone, without the rest of Kubernetes.
type StoreAction interface {
	ActsOnStore()
}

// After refers to a step and a pause after its end.
type After struct {
	Step  string
	Pause Duration
}

// Commands is one or more kubectl argument lines.
type Commands []string

// Chaos is a fault document; Spec is checked by the fault's kind.
type Chaos struct {
	APIVersion string        `json:"apiVersion,omitempty" jsonschema_description:"chaos-mesh.org/v1alpha1 or fauxkube.dev/v1alpha1"`
	Kind       string        `json:"kind,omitempty" jsonschema_description:"PodChaos, NetworkChaos, NodeChaos, ControlPlaneChaos, EtcdChaos, ..."`
	Metadata   ChaosMetadata `json:"metadata,omitempty"`
	Spec       Raw           `json:"spec,omitempty"`
	File       string        `json:"file,omitempty" jsonschema_description:"instead of the other fields: a file with one or more chaos documents, all of which are injected, in order"`

	Line int `json:"-"`
}

// ChaosMetadata names a fault; the namespace is where its selectors look by default.
type ChaosMetadata struct {
	Name        string            `json:"name,omitempty"`
	Namespace   string            `json:"namespace,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}
