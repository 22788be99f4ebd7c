package admission

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/actions/webhooks"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Codes lists the codes of the findings and notes of this package.
var Codes = []judges.Code{
	{Code: reports.CodeWebhookCondition, Meaning: "the condition of a described webhook cannot be evaluated"},
	{Code: reports.CodeConversionUnknown, Meaning: "a conversion webhook is not described"},
	{Code: webhooks.CodeAssumed, Meaning: "a webhook without a description is assumed to allow every request"},
	{Code: webhooks.CodeDirect, Meaning: "a webhook without simulated pods is assumed to be reachable"},
	{Code: webhooks.CodeFailed, Meaning: "calls of a webhook failed"},
	{Code: webhooks.CodeIdle, Meaning: "webhooks were never called"},
	{Code: webhooks.CodeReal, Meaning: "the certificate and port of a real controller's webhook are assumed to be right"},
	{Code: "may-not-repeat", Meaning: "an expression uses a map whose order is random"},
	{Code: "policy-denied", Meaning: "an admission policy denied requests"},
	{Code: "policy-violated", Meaning: "a policy that only warns or audits would have denied requests"},
	{Code: "policy-error-ignored", Meaning: "a policy with `failurePolicy: Ignore` could not be evaluated"},
	{Code: "policy-missing", Meaning: "a binding names a policy that does not exist"},
	{Code: "policy-unbound", Meaning: "no binding names a policy"},
	{Code: "policy-unused", Meaning: "a policy matched no request, or lacked its parameters"},
}
