package controllers

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Codes lists the codes of the findings and notes of this package.
var Codes = []judges.Code{
	{Code: reports.CodeControllerPanic, Meaning: "a real controller panicked"},
	{Code: reports.CodeControllerFatal, Meaning: "a controller had a fatal error of Go's runtime"},
	{Code: reports.CodeControllerHang, Meaning: "a controller hung"},
	{Code: reports.CodeControllerMemory, Meaning: "a controller exceeded its memory limit on the host"},
	{Code: reports.CodeControllerLeak, Meaning: "a controller leaks goroutines"},
	{Code: reports.CodeControllerExits, Meaning: "a controller keeps exiting without a fault"},
	{Code: reports.CodeControllerDenied, Meaning: "a controller keeps asking for a permission that it lacks"},
	{Code: reports.CodeControllerAbsent, Meaning: "a controller never started, or has no leader"},
	{Code: reports.CodeKeepsWriting, Meaning: "a controller does not stop writing"},
	{Code: reports.CodeEndStateDiffers, Meaning: "the objects do not end in the expected state"},
	{Code: reports.CodeDeletedUnderFault, Meaning: "a controller deletes an object only under a fault"},
	{Code: reports.CodeControllerForbidden, Meaning: "a controller got 403 Forbidden"},
	{Code: codeControllerExited, Meaning: "a controller exited with an error"},
	{Code: codeControllerRejected, Meaning: "the API refused writes of a controller"},
	{Code: codeControllerInTwin, Meaning: "a controller ran in a twin, which lacks the cluster's custom objects"},
	{Code: codeControllerStarting, Meaning: "a controller still waited for its Lease at the end"},
	{Code: codeControllerUninspected, Meaning: "a controller was not checked for leaks and deadlocks"},
	{Code: "controller-heartbeat", Meaning: "a controller at rest writes timestamps"},
	{Code: "writes-without-effect", Meaning: "the last writes of controllers changed nothing, or were refused"},
	{Code: "rest-unchecked", Meaning: "the run ended before it could check that controllers stop writing"},
	{Code: reports.CodeUnansweredCall, Meaning: "a controller called a pod whose image has no answer"},
	{Code: "controller-protocol", Meaning: "a controller used a protocol other than HTTP"},
	{Code: "controller-unreached", Meaning: "a controller's calls to an address all failed"},
	{Code: "controller-network", Meaning: "a controller tried to reach something other than the simulated API"},
	{Code: "controller-files", Meaning: "a controller missed changes of its files"},
	{Code: "controller-probes", Meaning: "a program is assumed to pass a probe"},
	{Code: "controller-variables", Meaning: "a controller lacks variables with `fileKeyRef`"},
	{Code: "controller-egress", Meaning: "a controller is assumed to reach the API despite egress rules"},
	{Code: "controller-clock", Meaning: "a controller missed a jump of its node's clock"},
}
