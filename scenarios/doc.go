// Package scenarios runs scenario files: a cluster, what happens to it, and what must hold.
//
//	all, err := scenarios.Load("rollout.yaml")
//	...
//	report, err := scenarios.Run(ctx, all[0], scenarios.Options{Seed: 7})
//
// Run does what `fauxkube run` does and returns the report as a value, so that Go tests can use it. FromManifests makes a
// scenario from ordinary Kubernetes manifests. planning.Check validates a scenario without running it.
//
// Start returns the run itself, as an Execution. It can be stopped at any Moment, looked into, given kubectl commands, and
// continued.
//
// # The phases of a run
//
//	compile   parses everything first: kubectl commands, manifests, expressions, faults. Errors name file, line and field
//	boot      starts the cluster from nothing. Its duration is the first row of the report
//	steps     begin at step time 0 (at: 0s): the API server answers, all initial nodes are Ready and have no not-ready taints,
//	          and the default namespace has its service account
//	verdicts  expectations are evaluated at every change. After the last step, the run continues until all are decided
//	settling  continues until the cluster has been in its desired state for a minute, or no longer makes progress, so that
//	          the consequences of the last step are part of the run
//
// A step begins at a given time (at), when another step has ended (after), or else when the previous step in the file has
// ended. Steps may overlap. A chaos step ends when the fault has been injected, not when it is lifted; a wait ends when its
// expression is true. If a step fails, the run ends.
//
// kubectl commands fail as they would in reality, with one exception: if the control plane is unreachable or the store is
// electing a leader, the command is retried for up to 30 seconds. The output of the step mentions that.
//
// # Convergence
//
// The convergence of a step is the time from its first change until everything that it affects is in its desired state. Package
// convergence has the rules.
//
// # IDs
//
// The random draws of a step depend on its ID, which is its name or derived from its content. Removing a step therefore changes
// neither the IDs of the other steps nor the victims of their faults.
//
// # Packages
//
// This package only loads and runs a scenario. Package format has the file, steps has the kinds of steps, and planning compiles a scenario.
// Package compose makes and changes scenarios. CONTRIBUTING.md shows the other folders.
package scenarios
