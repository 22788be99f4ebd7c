package traffic

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Codes lists the codes of the findings and notes of this package.
var Codes = []judges.Code{
	{Code: reports.CodeRequestsFailed, Meaning: "all requests of a step failed, and no expectation is about them"},
	{Code: reports.CodeRequestsUnsent, Meaning: "requests were not sent, because no client ran"},
	{Code: reports.CodeApplicationUnused, Meaning: "no container has run a described application"},
	{Code: reports.CodeOptionalCallFailed, Meaning: "an optional call of an application failed"},
	{Code: reports.CodeAutoscalerBlind, Meaning: "an autoscaler scales by CPU, but requests add nothing to that metric"},
	{Code: reports.CodeStepTooLate, Meaning: "a step began after the last request was sent"},
	{Code: reports.CodeRequestsSent, Meaning: "the results of the requests of a step"},
	{Code: "requests-ended-early", Meaning: "requests ended long before the cluster had converged after a step"},
	{Code: "applications-idle", Meaning: "applications received no request"},
	{Code: "pods-idle", Meaning: "ready pods received no request, while others of their Service did"},
	{Code: "request-cpu", Meaning: "requests waited for CPU because of their assumed cost"},
	{Code: "open-ports", Meaning: "pods that declare no ports are assumed to listen"},
	{Code: "packets-denied", Meaning: "NetworkPolicies dropped packets"},
	{Code: "dns-overloaded", Meaning: "DNS servers dropped queries"},
}
