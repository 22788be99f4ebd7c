package format

// Step is one thing that happens: at a time, an action. Or it is a repetition, with ForEach and Steps.
type Step struct {
	Name  string   `json:"name,omitempty" jsonschema_description:"The name by which other steps, expectations and reports refer to the step."`
	At    Duration `json:"at,omitempty" jsonschema_description:"Begin at this time. Time 0 is when the API server answers and the initial nodes are Ready. Without at and after, a step begins when the previous one ends."`
	After After    `json:"after,omitempty" jsonschema_description:"Begin when the named step ends. A delay can be added, as in ready+15s."`
	// Needs and Unit let steps run side by side, as those of Argo CD and Flux do.
	Needs []string `json:"needs,omitempty" jsonschema_description:"The names of further earlier steps that must end before this one begins."`
	Unit  string   `json:"unit,omitempty" jsonschema_description:"A name for a part of the scenario that fails by itself. If the step fails, the run goes on without the steps that wait for it, and fails at its end."`
	// Do is what the step does. A file names it by its kind, as in kubectl: get pods.
	Do       Action   `json:"-"`
	Manifest string   `json:"manifest,omitempty" jsonschema_description:"With kubectl: the YAML documents that -f - reads."`
	Within   Duration `json:"within,omitempty" jsonschema_description:"The time limit of a wait, a kubectl command, a reboot or an upgrade. The step fails if it takes longer. Default: only spec.timeout applies."`

	MayFail bool `json:"mayFail,omitempty" jsonschema_description:"Continue if the step fails, and report that in a note."`
	Retry   bool `json:"retry,omitempty" jsonschema_description:"With kubectl: repeat the command while the control plane does not answer, the Node of a machine or what controllers add to a namespace is missing, or a Deployment is past its progress deadline, up to the limit of within."`

	Disturbance   bool           `json:"disturbance,omitempty" jsonschema_description:"Suspend the checks that have outsideFaults during this step, its faults and the recovery from them. Hunts set this on the steps that they add."`
	Undoes        string         `json:"undoes,omitempty" jsonschema_description:"The name of an earlier step that this one reverses, as uncordon reverses drain. For outsideFaults, the earlier step lasts until this one ends."`
	OutsideFaults *OutsideFaults `json:"outsideFaults,omitempty" jsonschema_description:"Allow the step to fail if it overlaps a fault or operation that a hunt adds, or the recovery from one. Its requests of that time do not count. Write {} for the defaults."`

	ForEach *Choice `json:"forEach,omitempty" jsonschema_description:"Repeat steps for each of these nodes, one node after another. It is a name, a glob pattern, a list of those, or a mapping."`
	Steps   []Step  `json:"steps,omitempty" jsonschema_description:"With forEach: the steps to repeat. $node stands for the node's name, which is also appended to their names, as in drain node-0. The name of the outer step refers to all of them."`

	// Include is a file with apiVersion, kind: Steps, values and steps. Scenario.Include replaces the step.
	Include string `json:"include,omitempty" jsonschema_description:"A file of kind Steps, whose steps take the place of this one."`
	// With must have exactly the names that the file lists under values.
	With map[string]string `json:"with,omitempty" jsonschema_description:"With include: the value of each $NAME in the file's values."`

	GoTest string `json:"goTest,omitempty" jsonschema:"enum=action,enum=settle" jsonschema_description:"Marks a step that a property test in Go has saved. It waits for all earlier steps, and spec.timeout begins again with it. With settle, it then waits until the cluster has recovered."`

	// Setup marks a kubectl command or a wait that is done before time 0, and is not in the report. It can only follow others of its kind.
	Setup bool `json:"-"`
	// Role says what a generated step is for. It is only of use to Fauxkube's own packages.
	Role Role `json:"-"`
	// HasAt distinguishes at: 0s from a step without at.
	HasAt bool `json:"-"`
	// ID is Name, or derived from the content.
	ID string `json:"-"`
	// Line and Field say where the step stands in the file.
	Line  int    `json:"-"`
	Field string `json:"-"`
	// Written is set by Scenario.Include.
	Written Written `json:"-"`
	// BeginsGroup and EndsGroup name the repetition whose first or last step it is.
	BeginsGroup string `json:"-"`
	EndsGroup   string `json:"-"`
	// ManifestLine is where the manifest's text begins.
	ManifestLine int `json:"-"`

	// actions counts the kinds that the file gives; only one is allowed.
	actions int
}

// The values of Step.GoTest.
const (
	GoTestAction = "action"
	GoTestSettle = "settle"
)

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
	APIVersion string        `json:"apiVersion,omitempty" jsonschema_description:"chaos-mesh.org/v1alpha1 for the kinds of Chaos Mesh, and fauxkube.dev/v1alpha1 for the others. It can be left out."`
	Kind       string        `json:"kind,omitempty" jsonschema_description:"The kind of fault, such as PodChaos, NetworkChaos or NodeChaos. See fauxkube help faults."`
	Metadata   ChaosMetadata `json:"metadata,omitempty" jsonschema_description:"The name and namespace of the fault."`
	Spec       Raw           `json:"spec,omitempty" jsonschema_description:"The action, the targets and the duration of the fault. The fields depend on the kind."`
	File       string        `json:"file,omitempty" jsonschema_description:"Instead of the other fields: a file with one or more faults, which are all injected in order."`

	Line int `json:"-"`
}

// ChaosMetadata names a fault; the namespace is where its selectors look by default.
type ChaosMetadata struct {
	Name        string            `json:"name,omitempty" jsonschema_description:"The name of the fault."`
	Namespace   string            `json:"namespace,omitempty" jsonschema_description:"The namespace in which selectors look for pods, unless they name others. Default: default."`
	Labels      map[string]string `json:"labels,omitempty" jsonschema_description:"Labels, as on any Kubernetes object."`
	Annotations map[string]string `json:"annotations,omitempty" jsonschema_description:"Annotations, as on any Kubernetes object."`
}
