package expectations

import (
	"github.com/fauxkube/fauxkube/cluster/api"
)

// Serving implements expressions.View. What really serves does not depend on an API server's cache.
func (v view) Serving(o api.Object) (int, bool) { return v.judge.sources[""].Source.Serving(o) }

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
