package verdict

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

func TestObjectivesHaveKubernetesBounds(t *testing.T) {
	for _, c := range []struct {
		objective string
		latency   time.Duration
		max       format.Bound
		want      judged
	}{
		{objective: NetworkProgrammingObjective, latency: 6 * time.Second, max: bound(6), want: holds("6")},
		{objective: NetworkProgrammingObjective, latency: time.Second, max: bound(0.5), want: breaks("1", "<=", "0.5")},
		{objective: NetworkProgrammingObjective, latency: 4100 * time.Millisecond, max: bound(4.1), want: holds("4.1")},
		{objective: NetworkProgrammingObjective, latency: 30 * time.Second, want: holds("30")},
		{objective: NetworkProgrammingObjective, latency: 30500 * time.Millisecond, want: breaks("30.5", "<=", "30")},
		{objective: NetworkProgrammingObjective, latency: 2 * time.Second, max: bound(1), want: breaks("2", "<=", "1")},
	} {
		r := newResult(t)
		h := r.Cluster.Metrics().Histogram(NetworkProgrammingMetric)
		for range 98 {
			h.Observe(0)
		}
		h.Observe(c.latency)
		h.Observe(time.Hour) // The slowest of 100 is beyond the 99th percentile.
		if got := judge(r, format.Measure{Objective: c.objective, Max: c.max}); got != c.want {
			t.Errorf("%s of %v with max %q: got %+v, want %+v", c.objective, c.latency, c.max.Text, got, c.want)
		}
	}
}

func TestEachKindOfAPICallMeetsItsOwnBound(t *testing.T) {
	// calls are requests with one latency. Those of the scope "resource" are about a single object.
	type calls struct {
		verb, scope, server string
		seconds             float64
		more                int
	}
	get := func(seconds float64) calls { return calls{verb: "GET", scope: "resource", seconds: seconds} }
	list := func(seconds float64) calls { return calls{verb: "LIST", scope: "cluster", seconds: seconds} }
	for _, c := range []struct {
		name  string
		calls []calls
		max   format.Bound
		want  judged
	}{
		{name: "an object at the bound", calls: []calls{get(1)}, want: holds("1")},
		{name: "a slow object", calls: []calls{get(1.5)}, want: breaks("1.5", "<=", "1")},
		{name: "a list at the bound", calls: []calls{list(30)}, want: holds("30")},
		{name: "a slow list", calls: []calls{list(30.5)}, want: breaks("30.5", "<=", "30")},
		{name: "a list of a namespace", calls: []calls{{verb: "LIST", scope: "namespace", seconds: 30}}, want: holds("30")},
		{name: "a slower list does not hide an object", calls: []calls{list(20), get(2)}, want: breaks("2", "<=", "1")},
		{name: "the list is nearer to its bound", calls: []calls{get(0.5), list(20)}, want: holds("20")},
		{name: "max applies to lists", calls: []calls{list(3)}, max: bound(2), want: breaks("3", "<=", "2")},
		{name: "max applies to objects", calls: []calls{get(2)}, max: bound(2), want: holds("2")},
		{name: "a watch", calls: []calls{{verb: "WATCH", scope: "cluster", seconds: 300}}, want: missing},
		{name: "the deletion of a collection", calls: []calls{{verb: "DELETE", scope: "namespace", seconds: 300}}, want: missing},
		{name: "the deletion of an object", calls: []calls{{verb: "DELETE", scope: "resource", seconds: 2}}, want: breaks("2", "<=", "1")},
		{name: "many fast calls do not hide another verb",
			calls: []calls{get(2), {verb: "PUT", scope: "resource", seconds: 0.5, more: 200}}, want: breaks("2", "<=", "1")},
		{name: "the calls of all servers count together",
			calls: []calls{get(2), {verb: "GET", scope: "resource", server: "b", seconds: 0.5, more: 98}}, want: holds("0.5")},
	} {
		r := newResult(t)
		for _, q := range c.calls {
			h := r.Cluster.Metrics().Histogram(APICalls,
				"instance", q.server, "verb", q.verb, "group", "", "resource", "pods", "subresource", "", "scope", q.scope)
			for range 1 + q.more {
				h.Observe(time.Duration(q.seconds * float64(time.Second)))
			}
		}
		if got := judge(r, format.Measure{Objective: APICallObjective, Max: c.max}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
