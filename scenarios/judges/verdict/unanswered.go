package verdict

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// CallLabels are the labels of APICalls that tell the kinds of calls apart.
var CallLabels = [...]string{"verb", "group", "resource", "subresource", "scope"}

// CallKind has the values of CallLabels.
type CallKind [len(CallLabels)]string

func callKindOf(r *api.Request) CallKind {
	return CallKind{r.Verb.Label(), r.Resource.Group, r.Resource.Name, r.Subresource, r.Scope()}
}

// Pairs returns the names and values of the labels.
func (k CallKind) Pairs() (pairs []string) {
	for i, label := range CallLabels {
		pairs = append(pairs, label, k[i])
	}
	return pairs
}

type failedCall struct {
	sent   sim.Time
	waited time.Duration
}

func (l *Ledger) followUnanswered() {
	l.failed = map[CallKind][]failedCall{}
	client.UnansweredOf(l.simulation.World()).OnFailure = func(r *api.Request, waited time.Duration) {
		kind := callKindOf(r)
		l.failed[kind] = append(l.failed[kind], failedCall{l.simulation.Now().Add(-waited), waited})
	}
}

// overdue is how long a call must have been under way at the end of a run to count as unanswered. A healthy cluster always has
// some that were just sent.
const overdue = time.Second

// Unanswered returns how long the calls have waited that were sent between two times and got no answer. These are the calls that ended
// with a timeout or an error of the network, and those that are overdue now.
func (l *Ledger) Unanswered(from, until sim.Time) map[CallKind][]time.Duration {
	all := map[CallKind][]time.Duration{}
	add := func(kind CallKind, c failedCall) {
		if from <= c.sent && c.sent < until {
			all[kind] = append(all[kind], c.waited)
		}
	}
	for kind, calls := range l.failed { //sim:unordered it fills a map
		for _, c := range calls {
			add(kind, c)
		}
	}
	client.UnansweredOf(l.simulation.World()).EachWaiting(func(r *api.Request, waited time.Duration) {
		if waited > overdue {
			add(callKindOf(r), failedCall{l.simulation.Now().Add(-waited), waited})
		}
	})
	return all
}

// With returns the distribution with further durations.
func (d *Distribution) With(values []time.Duration) *Distribution {
	all := slices.Clone(d.estimated)
	for _, v := range values {
		all = append(all, repeated{int64(v), 1})
	}
	slices.SortFunc(all, func(a, b repeated) int { return cmp.Compare(a.value, b.value) })
	return &Distribution{simulated: d.simulated, estimated: all}
}

// Most returns the seconds that a quantile would have with some further durations that never end.
func (d *Distribution) Most(q float64, endless int) float64 {
	all := Distribution{simulated: d.simulated, estimated: append(slices.Clone(d.estimated), repeated{math.MaxInt64, int64(endless)})}
	if value := all.Quantile(q); value < math.MaxInt64 {
		return time.Duration(value).Seconds()
	}
	return math.Inf(1)
}
