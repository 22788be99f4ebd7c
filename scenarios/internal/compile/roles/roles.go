// Package roles says what generated steps are for, so that no code has to tell that from their names.
package roles

// Role is the purpose of a generated step. Files have no field for it.
type Role int

const (
	// None is the role of a user's step, and of a generated one that no code looks for.
	None Role = iota
	// Namespaces creates the namespaces that no manifest creates.
	Namespaces
	// Definitions creates the definitions of custom resources.
	Definitions
	// Policies applies admission policies before the objects that they check.
	Policies
	// Adopt applies objects as the imported cluster has them, before the manifests replace them.
	Adopt
	// BeforeChart applies the manifests that are given beside a chart.
	BeforeChart
	// Apply is the step after which the objects of the manifests exist.
	Apply
	// Samples applies custom objects once their operator is ready.
	Samples
	// Remove deletes objects for an upgrade or for --prune.
	Remove
	// LeftAlone waits while nothing is done to an imported cluster.
	LeftAlone
	// Recheck waits for the condition of an expectation again, after the last fault of a hunt.
	Recheck
	// TryCronJob runs a CronJob once.
	TryCronJob
	// Earlier is a step of a version over which another one is deployed.
	Earlier
	// Rest waits between two deployments until the cluster is at rest.
	Rest
	// Recreate deletes an object if the API server would refuse its update, as Flux and Argo CD do when they are forced.
	Recreate
)

// Name returns the name of a step with the role. Written scenarios and reports have these names, so they never change.
func (r Role) Name() string { return names[r] }

var names = map[Role]string{
	Namespaces:  "namespaces",
	Definitions: "definitions",
	Policies:    "policies",
	Adopt:       "adopt",
	BeforeChart: "manifests",
	Apply:       "apply",
	Samples:     "samples",
	Remove:      "remove what the manifests lack",
	LeftAlone:   "left-alone",
}
