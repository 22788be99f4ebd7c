package expectations

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/expressions"
)

// Serving implements expressions.ServingView. What really serves does not depend on an API server's cache.
func (v view) Serving(o api.Object) (int, bool) {
	if store, ok := v.judge.sources[""].Source.(expressions.ServingView); ok {
		return store.Serving(o)
	}
	return 0, false
}

// Serving implements expressions.ServingView.
func (v *calmView) Serving(o api.Object) (int, bool) {
	return v.View.(expressions.ServingView).Serving(o)
}

// ServingChanged must be called when a replica begins or ceases to serve. Expressions are evaluated after the current event, so that they
// do not see half of a commit.
func (j *Judge) ServingChanged() {
	if len(j.serving) == 0 || j.simulation.Scheduled(j.servingTimer) {
		return
	}
	j.servingTimer = j.after(0, "a replica began or ceased to serve", func() {
		j.round++
		j.notify(j.serving)
	})
}
