package requests

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Stats is what became of requests. Expectations read its fields by their JSON names.
type Stats struct {
	Sent      int64 `json:"sent"` // decided or not
	Succeeded int64 `json:"succeeded"`
	Failed    int64 `json:"failed"`
	// SuccessRate is the part of all decided and unsent requests that succeeded; 0 without any.
	SuccessRate float64 `json:"successRate"`
	// Causes counts failures by what the client saw, and Moments by the runtime.Moment of the failure that led to it.
	Causes  Counts `json:"causes"`
	Moments Counts `json:"moments"`
	// The latencies include retries. Requests that failed or were not sent count as Never, except that Mean is that of the
	// successful ones unless P50 is Never.
	Mean metav1.Duration `json:"mean"`
	P50  metav1.Duration `json:"p50"`
	P90  metav1.Duration `json:"p90"`
	P99  metav1.Duration `json:"p99"`
	P999 metav1.Duration `json:"p999"`
	// Retries are not part of Sent.
	Retries int64 `json:"retries"`
	// Aggregated is the part of Sent that was estimated from samples.
	Aggregated int64 `json:"aggregated"`
	// Unsent counts the times at which a request was due and no pod ran that could send it.
	Unsent int64 `json:"unsent"`
	// Example is the first failure in full.
	Example string `json:"example"`
	// Unknown says why only Sent and Aggregated are known, if that is so. The reader of the figures sets it.
	Unknown string `json:"-"`
}

// Never is the latency of requests that got no successful answer. No upper bound holds for it.
const Never = time.Duration(math.MaxInt64)

// Counts are numbers of lost requests. Keys without any are left out.
type Counts map[string]int64

// Loss is the failed requests with the same cause and moment.
type Loss struct {
	Cause       string
	Moment      runtime.Moment
	Count       int64
	First, Last sim.Time // when the requests were sent, which is closer to the cause than their time-outs are
	Example     error
}

// tally counts the requests that began since a step.
type tally struct {
	step                                                 string
	sent, unsent, succeeded, failed, retries, aggregated int64
	losses                                               []Loss // in the order of their first requests
	latencies                                            latencies
}

// count counts a request that has ended.
func (t *tally) count(r *request, now sim.Time, err error) {
	t.retries += int64(r.call.retries)
	if err != nil {
		t.lose(Loss{causeOf(err), momentOf(err), 1, r.began, r.began, err})
		return
	}
	t.succeeded++
	t.latencies.observe(now.Sub(r.began))
}

func (t *tally) lose(l Loss) {
	t.failed += l.Count
	for i := range t.losses {
		if old := &t.losses[i]; old.Cause == l.Cause && old.Moment == l.Moment {
			old.Count, old.First, old.Last = old.Count+l.Count, min(old.First, l.First), max(old.Last, l.Last)
			return
		}
	}
	t.losses = append(t.losses, l)
}

func (t *tally) snapshot() *Stats {
	s := &Stats{
		Sent: t.sent, Succeeded: t.succeeded, Failed: t.failed, Retries: t.retries, Aggregated: t.aggregated, Unsent: t.unsent,
		Causes: Counts{}, Moments: Counts{},
	}
	for _, l := range t.losses {
		s.Causes[l.Cause] += l.Count
		s.Moments[string(l.Moment)] += l.Count
	}
	if s.Failed > 0 {
		s.Example = t.losses[0].Example.Error()
	}
	if all := s.Succeeded + s.Failed + s.Unsent; all > 0 {
		s.SuccessRate = float64(s.Succeeded) / float64(all)
		l := t.latencies.summary(s.SuccessRate)
		s.Mean.Duration, s.P50.Duration, s.P90.Duration, s.P99.Duration, s.P999.Duration = l.Mean, l.P50, l.P90, l.P99, l.P999
	}
	return s
}

// causes are the sorts of failures, the most specific first.
var causes = []error{
	runtime.ErrTooManyConnections,
	dns.ErrNotFound, dns.ErrNoAnswer, podnetwork.ErrNoEndpoints, runtime.ErrRefused, runtime.ErrReset, runtime.ErrNoHost,
	podnetwork.ErrTimeout,
}

// Causes lists the keys that Stats.Causes can have.
func Causes() []string {
	all := []string{"HTTP 400", "HTTP 404", "HTTP 500", "HTTP 502", "HTTP 503", "HTTP 504"}
	for _, cause := range causes {
		all = append(all, cause.Error())
	}
	return append(all, "other")
}

func causeOf(err error) string {
	if status, ok := errors.AsType[*podnetwork.StatusError](err); ok {
		return "HTTP " + strconv.Itoa(status.Code)
	}
	for _, cause := range causes {
		if errors.Is(err, cause) {
			return cause.Error()
		}
	}
	return "other"
}

func momentOf(err error) runtime.Moment {
	if f, ok := errors.AsType[*runtime.Failure](err); ok {
		return f.Moment
	}
	if errors.Is(err, podnetwork.ErrNoEndpoints) {
		return runtime.Unready
	}
	return runtime.Connecting
}

// String sums the requests up in a line.
func (s *Stats) String() string {
	text := fmt.Sprintf("%d sent, %d failed", s.Sent, s.Failed)
	if s.Unsent > 0 {
		text = fmt.Sprintf("%d sent, %d not sent since no client ran, %d failed", s.Sent, s.Unsent, s.Failed)
	}
	var parts []string
	for _, cause := range slices.Sorted(maps.Keys(s.Causes)) {
		parts = append(parts, fmt.Sprintf("%s %d", cause, s.Causes[cause]))
	}
	if len(parts) > 0 {
		text += " (" + strings.Join(parts, ", ") + "; the first: " + s.Example + ")"
	}
	if s.Succeeded > 0 && s.P99.Duration != Never {
		text += fmt.Sprintf("; answered in %v p50, %v p99", s.P50.Duration, s.P99.Duration)
	}
	return text
}
