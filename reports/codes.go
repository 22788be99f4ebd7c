package reports

// Codes of findings whose source is SourcePromise.
const (
	// CodeGuaranteeViolated means that Finding.Guarantee does not hold.
	CodeGuaranteeViolated Code = "guarantee-violated"
)

// Codes of findings whose source is SourceController. Finding.Subject is the controller's image, and Details have its stack.
const (
	// Finding.Reason is the function in which it happened, or which started the goroutines.
	CodeControllerPanic Code = "controller-panic" // also one that controller-runtime has recovered from
	CodeControllerFatal Code = "controller-fatal" // a fatal error of Go's runtime, such as a stack overflow
	CodeControllerLeak  Code = "controller-leak"  // the number of goroutines keeps growing

	// The run ends with these, unless they are found after its end. Finding.Reason is Loop, Mutex, Network, SystemCall, Outside, Deadlock
	// or Stuck for a hang.
	CodeControllerHang   Code = "controller-hang"
	CodeControllerMemory Code = "controller-memory"

	// Finding.Reason is the exit code, and Details have the last lines.
	CodeProgramFailed Code = "program-failed"
	// Finding.Reason is the assertion's message, and Place is its line if that is in the program's own module.
	CodeAssertionFailed Code = "assertion-failed"
)

// Codes of findings whose source is SourceStep.
const (
	CodeBootFailed     Code = "boot-failed"      // the cluster did not start
	CodeStepFailed     Code = "step-failed"      // the step returned an error
	CodeStepUnfinished Code = "step-unfinished"  // the step was still running when the run ended
	CodeStepNotStarted Code = "step-not-started" // the run ended before the step began
)

// Codes of findings whose source is SourceExpectation.
const (
	CodeExpectationViolated  Code = "expectation-violated"   // an always, never or finally had the wrong value
	CodeExpectationOverdue   Code = "expectation-overdue"    // an eventually did not become true in time
	CodeExpectationError     Code = "expectation-error"      // the expression cannot be evaluated
	CodeExpectationVacuous   Code = "expectation-vacuous"    // it held only because it found nothing to look at
	CodeExpectationNeverCame Code = "expectation-never-came" // its interval ended before it began
	CodeExpectationUndecided Code = "expectation-undecided"  // the run ended before a decision was possible
	// It has outsideFaults, and disturbances left too little to decide it.
	CodeExpectationNeverJudged Code = "expectation-never-judged"
)

// CodeUnknownInput is the code of a check that depends on an input whose effect the run does not simulate.
const CodeUnknownInput Code = "unknown-input"

// CodeUnknownTime is the code of the note about such an input that may delay pods. A baseline reads it.
const CodeUnknownTime Code = "unknown-time"

// Codes of findings whose source is SourceMeasure.
const (
	CodeMeasureOutOfBounds Code = "measure-out-of-bounds"
	CodeMeasureIncomplete  Code = "measure-incomplete" // the value is only a lower bound
	CodeMeasureUncertain   Code = "measure-uncertain"  // the verdict depends on an episode whose cause is uncertain
	CodeMeasureMissing     Code = "measure-missing"    // there is no value
)

// Codes of findings whose source is SourceObject. If the scenario or an option allows the problem, a note has the same code.
const (
	// These are about Finding.Objects.
	CodeNotReady        Code = "not-ready"        // not in the desired state
	CodeInactive        Code = "inactive"         // no simulated component acts on it
	CodeIneffective     Code = "ineffective"      // a component acts on it, but it has no effect, like a Service that selects no pod
	CodeOrphaned        Code = "orphaned"         // it remains although its owner or node is gone
	CodeVolumeFull      Code = "volume-full"      // containers write more to a claim than fits
	CodeNoRoute         Code = "no-route"         // the cloud has no route to a node's pods
	CodeAutoscalerBlind Code = "autoscaler-blind" // requests do not change the metric that it follows

	// These are about Finding.Objects that no longer exist. The last two are only codes of notes.
	CodeFailedAndRemoved Code = "failed-and-removed" // a Job or bare pod failed, and Kubernetes removed it
	CodePodLost          Code = "pod-lost"           // Kubernetes deleted a pod that has no controller
	CodeJobReplaced      Code = "job-replaced"       // a CronJob replaced a Job that had not completed

	// These are about a real controller. Finding.Subject is a kind or a field, such as widget.status.phase.
	CodeKeepsWriting    Code = "keeps-writing"     // it never stops writing an object
	CodeEndStateDiffers Code = "end-state-differs" // what it has written is not as in a run without faults

	CodeDeletedUnderFault Code = "deleted-under-fault" // it deletes an object that it keeps in a run without faults

	// Finding.Subject is a component.
	CodeComponentStopped Code = "component-stopped"
	CodeComponentBlind   Code = "component-blind" // a fault still holds back its watches

	// Finding.Subject is the ID of a step.
	CodeCutShort       Code = "cut-short"       // the run ended before what the step had begun
	CodeFaultIdle      Code = "fault-idle"      // the fault had no effect
	CodeStepTooLate    Code = "step-too-late"   // the step began after the requests that were meant to test it
	CodeRequestsUnsent Code = "requests-unsent" // there was no client to send them
	CodeRequestsFailed Code = "requests-failed" // all failed, and no expectation is about them

	// Finding.Subject is an application, or the namespace and selector of a load.
	CodeApplicationUnused  Code = "application-unused"
	CodeOptionalCallFailed Code = "optional-call-failed"
	CodeLoadIdle           Code = "load-idle"      // no pod was ready to do the work
	CodeLoadThrottled      Code = "load-throttled" // CPU limits did not allow all the work

	// Finding.Subject is an entry of spec.cluster.webhooks.
	CodeWebhookCondition Code = "webhook-condition" // its condition could not be evaluated

	// Finding.Subject is the image of a real controller.
	CodeControllerAbsent Code = "controller-absent" // the scenario requires it and it never started, or it never got its Lease
	CodeControllerExits  Code = "controller-exits"  // it exits after every start
	CodeControllerDenied Code = "controller-denied" // it keeps asking for a permission that it lacks

	// Finding.Subject is a CustomResourceDefinition.
	CodeConversionUnknown Code = "conversion-unknown" // nothing says how its webhook converts objects
)

// Codes of findings whose source is SourceRun. Package scenarios/batch has those of runs that broke down.
const (
	CodeStopped Code = "stopped" // the run was interrupted
	CodeNotRun  Code = "not-run" // the run was never begun
	// CodeControllerKilled means that something on the host killed the process of a real controller.
	CodeControllerKilled Code = "controller-killed"
)

// Reasons that findings of several codes have. Most other reasons are Kubernetes' own.
const (
	ReasonTimedOut         Reason = "TimedOut"         // a wait or a step reached its time limit
	ReasonDisruptionBudget Reason = "DisruptionBudget" // a budget refuses the evictions of a drain
	ReasonWebhook          Reason = "Webhook"          // an admission webhook refuses a write, or cannot be called
	ReasonUnknown          Reason = "Unknown"
)

// Codes of notes that are printed in a special way.
const (
	CodeAcceptAll    Code = "accept-all"    // the flag that accepts all inactive objects
	CodeRequestsSent Code = "requests-sent" // what became of the requests of a step; see Report.Traffic
	// CodeControllerForbidden names the permissions that a real controller has lacked.
	CodeControllerForbidden Code = "controller-forbidden"
	// CodeControllersUnused says that the program has real controllers, and none has started.
	CodeControllersUnused Code = "controllers-unused"
)

// AcceptAll begins the note with the flag that accepts all inactive objects.
const AcceptAll = "to accept all: "

// CodeFailpointFired is the code of the note that says how often a failpoint has fired.
const CodeFailpointFired Code = "failpoint-fired"
