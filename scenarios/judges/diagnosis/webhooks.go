package diagnosis

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// refusedBy says how a webhook keeps an object from its desired state.
func refusedBy(r *cluster.WebhookRefusal) judges.Cause {
	what := "its " + strings.ToLower(r.Operation)
	switch {
	case r.Owner != "":
		what = "its new " + r.Resource.Name
	case r.Subresource != "":
		what = "its " + r.Subresource
	case r.Operation == "DELETE":
		what = "its deletion"
	}
	switch r.Verdict {
	case webhook.Denied:
		return judges.NewCausef(reports.ReasonWebhook, "the webhook %s denied %s: %v", r.Webhook, what, r.Cause)
	case webhook.Unusable:
		return judges.NewCausef(reports.ReasonWebhook, "the patch of the webhook %s does not apply to %s: %v", r.Webhook, what, r.Cause)
	}
	return judges.NewCausef(reports.ReasonWebhook, "the webhook %s blocked %s, since it could not be called: %v", r.Webhook, what, r.Cause)
}
