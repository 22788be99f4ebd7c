// Package origins follows a failure back to where it began: a step, a fault, a field of the user's objects, or a limit.
//
// It has no list of symptoms. It reads three records of the run:
//
//   - every version of every object, with its author and the log entry that led to it ([past.Record]);
//   - the decisions of components, such as "this pod fits on no node", each with the inputs that it depends on (cluster/api/decision);
//   - the faults and loads of the steps, each with what it hit and when ([past.Disturbance]).
//
// # How a failure is followed back
//
// Suppose that a step sets an image that does not exist, and a later step waits in vain for the Deployment. [Tracer.StepFailure] asks:
//
//	whyUnready     Why is the Deployment not ready?  One of its pods does not serve.
//	whyNotServing  Why not?                          The kubelet has recorded that it cannot pull the image.
//	explain        Which input is to blame for that? The pod's field image.
//	whoSet         Who set that field?               The pod has it from the Deployment's template, which a step changed.
//
// Each question is a method of [Tracer] that looks at the records at one simulated time, and usually asks a further question about an
// earlier one. Its answer is a chain: a list of links, each a sentence, that begins at a source such as the write of a step. On the way
// back, each method appends its own link, so the finished chain reads from cause to effect. A nil chain means "not this" or "unknown",
// and the caller tries its next explanation. The questions are mutually recursive; ask ends cycles and limits the work.
//
// The exported methods ask the first question for each kind of finding, and turn the chain into a [Result]. The questions are in:
//
//	conditions.go  Which change made an expression false, or what is it waiting for? view.go evaluates it at earlier times.
//	steps.go       Why has a step failed?
//	requests.go    Why were requests lost (losses.go, connections.go) or slow (latency.go)?
//	objects.go     Why is an object not in its desired state? See also workloads.go, pods.go, start.go, nodes.go and services.go.
//	sizes.go       Why does a workload not have more or fewer replicas?
//	stalls.go      Why has a component not acted at all?
//	inputs.go      Which input of a decision is to blame?
//	fields.go      Who has given a field its value? See also admission.go.
//	changes.go     Why was a version written?
//
// # Which input is to blame
//
// explain follows all inputs of a decision, and blames the one that changed last. A change is not blamed if the same decision was
// already made before it, as with a repair that did not help (onset.go). If all inputs are as old as the workload, the decision is a
// limit, such as a quota. The chain then begins with its trigger: the event that made the workload reach the limit, such as a lost pod.
//
// # What a chain proves
//
// A chain is an established cause only if it has a refusal or a kill that by itself is the failure (decisions.go). Any other chain is
// an observation until package experiments confirms it, by running the scenario again without a [Candidate] or an [Action] of a step.
// The choice among several inputs is an inference too, so the summary of such a refusal is the refusal itself (evidence.go).
//
// A chain ends where the record ends. A run without a log has only the present objects and the latest decisions, so its chains name
// the obstacle and faults, but no other step.
//
// # Record a decision
//
// If a cause is missing or wrong, a component has usually not recorded a decision. Add that record, and no rule for the symptom here:
//
//  1. Call [decision.Record] where the component acts or holds back. Name the inputs on which that depends.
//  2. If the component decides that in every pass, record it only in a run with a log. Recording must change nothing else, because
//     digests must stay equal.
//  3. Add a failing scenario to scenarios/internal/runtests/origins_test.go.
package origins
