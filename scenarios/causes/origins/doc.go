// Package origins follows a failure back to where it began: a step, a fault, a field of the user's objects, or a limit.
//
// It reads three records, and knows no symptoms:
//
//   - the versions of all objects, each with its author and the log entry that led to it (package past);
//   - the decisions of components, each with its inputs (package decision);
//   - the faults and loads of the steps, each with what it has disturbed and when (Harm).
//
// Tracer is the entry point. Each kind of question has a type of its own, whose fields are the other kinds that it asks (parts.go).
// An answer is a trail of links (package trails):
//
//	conditions.go  which change made an expression false, or what is it waiting for?
//	steps.go       why has a step failed?
//	measures.go    which workload has lacked replicas longest?
//	losses.go      why was a request lost? latency.go: where have requests waited?
//	objects.go     why is an object not in its desired state? See also pods.go, workloads.go, nodes.go and services.go
//	sizes.go       why does a workload not have more or fewer replicas?
//	stalls.go      why has a component not acted at all?
//	inputs.go      which input of a decision is to blame?
//	fields.go      who has given a field its value? See also admission.go
//	changes.go     why was a version written?
//
// # The input that is to blame
//
// Of the inputs of a decision, the one that changed last is to blame, unless the decision was the same before
// that change (onset.go). If all are as old as the workload, the decision is a limit. The trail then begins with the
// occasion on which the workload ran into it, such as the loss of a pod.
//
// # What a trail claims
//
// Where the record ends, the trail ends. A trail is a cause only if it has a refusal or kill that by itself is the failure (decisions.go).
// Any other is only what was seen, until an experiment confirms it. The choice among several inputs is an inference too, so the summary
// of such a refusal is the refusal itself (evidence.go). Experiments take their candidates from leads.go and deeds.go.
//
// # Runs without a log
//
// They have only the present objects and the latest decisions. Their trails name the obstacle and faults, but no other step.
package origins
