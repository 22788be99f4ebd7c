package scenarios

import (
	"context"
	"net/http"

	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/scenarios/internal/actions/handlers"
)

// useHandlers lets Options.Webhooks answer.
func (e *Execution) useHandlers(byName map[string]http.Handler) {
	if len(byName) == 0 {
		return
	}
	e.cluster.InterceptWebhooks(func(c *webhook.Call, reply func(webhook.Response)) bool {
		h := byName[c.Name]
		if h != nil {
			reply(handlers.Serve(context.Background(), h, c))
		}
		return h != nil
	})
}
