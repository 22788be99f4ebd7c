package verdict

import (
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/commits"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
	"github.com/fauxkube/fauxkube/scenarios/observe/episodes"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/sim"
)

// newResult returns the result of a cluster with these objects. Without objects, it has not booted and has measured nothing.
func newResult(t *testing.T, objects ...api.Object) *Result {
	s, c := judgetest.With(t, objects...)
	table := pods.New(pods.Source{Path: s.Path, OwnerOf: refs.Of})
	table.Begin(0)
	records := &Records{
		Cluster: c, Ledger: NewLedger(s, c), Pods: table,
		Recorder: episodes.NewRecorder(c, desired.NewTracker(s, c, nil), table.WorkloadOf),
	}
	return &Result{Records: records, At: new(60.0), StepsOf: func(string) []*Step { return nil }}
}

func bound(value float64) format.Bound {
	return format.Bound{Value: value, Set: true, Text: fmt.Sprint(value)}
}

// judged is what a program can read of a measure's row.
type judged struct {
	verdict reports.Verdict
	code    reports.Code
	value   string
	// comparison is the one that has failed.
	comparison reports.Value
}

func judge(r *Result, m format.Measure) judged {
	row := r.Measure(&m)
	got := judged{verdict: row.Verdict}
	if row.Value != nil {
		got.value = fmt.Sprint(*row.Value)
	}
	if row.Problem != nil {
		got.code = row.Problem.Code
		got.comparison = api.Deref(row.Problem.Value, reports.Value{})
	}
	return got
}

func holds(value string) judged { return judged{verdict: reports.Held, value: value} }

func breaks(value, operator, bound string) judged {
	comparison := reports.Value{Seen: value, Operator: operator, Bound: bound}
	return judged{verdict: reports.Failed, code: reports.CodeMeasureOutOfBounds, value: value, comparison: comparison}
}

var (
	missing   = judged{verdict: reports.Failed, code: reports.CodeMeasureMissing}
	undecided = judged{verdict: reports.NotSeen, code: reports.CodeMeasureMissing}
)

func TestBoundsIncludeTheirValue(t *testing.T) {
	r := newResult(t)
	for _, c := range []struct {
		value    float64
		min, max format.Bound
		want     judged
	}{
		{value: 10, max: bound(10), want: holds("10")},
		{value: 10.001, max: bound(10), want: breaks("10.001", "<=", "10")},
		{value: 10, min: bound(10), want: holds("10")},
		{value: 9.999, min: bound(10), want: breaks("9.999", ">=", "10")},
		{value: 0, max: bound(0), want: holds("0")},
		{value: 1, max: bound(0), want: breaks("1", "<=", "0")},
		{value: 1, min: bound(2), max: bound(4), want: breaks("1", ">=", "2")},
		{value: 3, min: bound(2), max: bound(4), want: holds("3")},
		{value: 5, min: bound(2), max: bound(4), want: breaks("5", "<=", "4")},
	} {
		r.Values = map[string]float64{"nodes_used": c.value}
		if got := judge(r, format.Measure{Metric: "nodes_used", Min: c.min, Max: c.max}); got != c.want {
			t.Errorf("%v from %q to %q: got %+v, want %+v", c.value, c.min.Text, c.max.Text, got, c.want)
		}
	}
}

func TestAMeasureWithoutAValueNeverHolds(t *testing.T) {
	r := newResult(t)
	r.Steps = []Step{{ID: "crash", Changes: true, Ended: pods.Never}}
	r.StepsOf = func(name string) []*Step { return map[string][]*Step{"crash": {&r.Steps[0]}}[name] }
	r.Cluster.Metrics().Counter("calls_total", "verb", "GET").Inc()
	r.Cluster.Metrics().Histogram("empty_seconds")
	r.Cluster.Metrics().Histogram("wait_seconds").Observe(time.Second)
	for _, m := range []format.Measure{
		{Metric: catalogue.Convergence, Fault: "crash"},
		{Metric: catalogue.Convergence, Fault: "never-run"},
		{Metric: catalogue.Throughput},
		{Metric: catalogue.NodeCost},
		{Metric: catalogue.Unavailability},
		{Metric: "pod_startup", Percentile: 99},
		{Metric: "absent_total"},
		{Metric: "calls_total", Labels: map[string]string{"verb": "PUT"}},
		{Metric: "empty_seconds", Percentile: 99},
		{Metric: "wait_seconds"},
		{Objective: APICallObjective},
		{Objective: catalogue.PodStartupObjective},
		{Objective: NetworkProgrammingObjective},
	} {
		m.Max = bound(100)
		r.Broken = false
		if got := judge(r, m); got != missing {
			t.Errorf("%+v: got %+v, want %+v", m, got, missing)
		}
		r.Broken = true
		if got := judge(r, m); got != undecided {
			t.Errorf("%+v in a run that ended early: got %+v, want %+v", m, got, undecided)
		}
	}
}

func TestARunThatEndedEarlyStillBreaksABound(t *testing.T) {
	r := newResult(t)
	r.Broken = true
	r.Values = map[string]float64{"nodes_used": 2}
	row := r.Measure(&format.Measure{ID: "quick", Metric: "nodes_used", Max: bound(1)})
	if row.ID != "quick" || row.Verdict != reports.Failed || *row.Problem.At != *r.At {
		t.Errorf("got %+v with the problem %+v", row, row.Problem)
	}
}

func TestLabelsAndPercentilesChooseTheValue(t *testing.T) {
	r := newResult(t)
	registry := r.Cluster.Metrics()
	registry.Counter("calls_total", "verb", "GET", "code", "200").Add(1)
	registry.Counter("calls_total", "verb", "GET", "code", "404").Add(2)
	registry.Counter("calls_total", "verb", "PUT", "code", "200").Add(4)
	registry.Gauge("depth").Set(7)
	registry.Gauge("age_seconds").SetDuration(1500 * time.Millisecond)
	registry.Histogram("scheduler_pod_scheduling_attempts").ObserveCount(3)
	registry.Histogram("wait_seconds", "queue", "slow").Observe(time.Hour)
	for i := range 100 {
		registry.Histogram("wait_seconds", "queue", "fast").Observe(time.Duration(i+1) * time.Second)
	}
	fast := map[string]string{"queue": "fast"}
	for _, c := range []struct {
		measure format.Measure
		want    string
	}{
		{measure: format.Measure{Metric: "calls_total"}, want: "7"},
		{measure: format.Measure{Metric: "calls_total", Labels: map[string]string{"verb": "GET"}}, want: "3"},
		{measure: format.Measure{Metric: "calls_total", Labels: map[string]string{"verb": "GET", "code": "200"}}, want: "1"},
		{measure: format.Measure{Metric: "depth"}, want: "7"},
		{measure: format.Measure{Metric: "age_seconds"}, want: "1.5"},
		{measure: format.Measure{Metric: "scheduler_pod_scheduling_attempts", Percentile: 50}, want: "3"},
		{measure: format.Measure{Metric: "wait_seconds", Labels: fast, Percentile: 50}, want: "50"},
		{measure: format.Measure{Metric: "wait_seconds", Labels: fast, Percentile: 100}, want: "100"},
		{measure: format.Measure{Metric: "wait_seconds", Percentile: 100}, want: "3600"},
	} {
		c.measure.Min = bound(0)
		if got := judge(r, c.measure); got != holds(c.want) {
			t.Errorf("%+v: got %+v, want %s", c.measure, got, c.want)
		}
	}
}

func TestTheBootIsNotMeasured(t *testing.T) {
	r := newResult(t)
	calls := r.Cluster.Metrics().Counter("calls_total")
	calls.Add(100)
	r.Ledger.Begin(nil)
	calls.Add(2)
	if got := judge(r, format.Measure{Metric: "calls_total", Max: bound(2)}); got != holds("2") {
		t.Errorf("got %+v, want 2", got)
	}
}

func TestThroughputHasAnAverageAndFourPercentiles(t *testing.T) {
	r := newResult(t)
	for second, pods := range []int{1, 2, 2, 8} { // The first second only begins the measurement.
		for i := range pods {
			name, at := fmt.Sprint(second, "-", i), time.Duration(second)*time.Second
			created, bound := commits.Pod(name, nil), commits.Pod(name, func(p *corev1.Pod) { p.Spec.NodeName = "n" })
			r.Pods.Commit(commits.Change(at, nil, created))
			r.Pods.Commit(commits.Change(at, created, bound))
		}
	}
	if err := r.Cluster.Simulation().Run(sim.Time(4 * time.Second)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		percentile float64
		want       judged
	}{
		{percentile: 0, want: holds("4")},
		{percentile: 50, want: breaks("2", ">=", "4")},
		{percentile: 90, want: holds("8")},
		{percentile: 95, want: holds("8")},
		{percentile: 99, want: holds("8")},
		{percentile: 75, want: missing},
	} {
		if got := judge(r, format.Measure{Metric: catalogue.Throughput, Percentile: c.percentile, Min: bound(4)}); got != c.want {
			t.Errorf("percentile %v: got %+v, want %+v", c.percentile, got, c.want)
		}
	}
}

func TestUnavailabilityNeedsAWorkloadWithTheLabels(t *testing.T) {
	r := newResult(t)
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "web"}}
	web.Spec.Replicas = new(int32(1))
	health.Of(r.Cluster).Commit(commits.Change(0, nil, web))
	for _, c := range []struct {
		workload string
		want     judged
	}{
		{workload: "web", want: holds("0")},
		{workload: "wbe", want: missing},
	} {
		m := format.Measure{Metric: catalogue.Unavailability, Labels: map[string]string{"workload": c.workload}, Max: bound(0)}
		if got := judge(r, m); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.workload, got, c.want)
		}
	}
}

func TestImpossibleMeasuresAreRefusedBeforeTheRun(t *testing.T) {
	const pending = "scheduler_pending_pods"
	up, web := format.After{Step: "up"}, map[string]string{"workload": "web"}
	minutes := format.Bound{Value: 300, Set: true, Text: "5m"}
	for _, c := range []struct {
		measure format.Measure
		valid   bool
	}{
		{measure: format.Measure{Metric: pending, Labels: map[string]string{"queue": "active"}}, valid: true},
		{measure: format.Measure{Metric: pending, Labels: map[string]string{"node": "n"}}},
		{measure: format.Measure{Metric: "unknown"}},
		{measure: format.Measure{Metric: pending, Fault: "crash"}},
		{measure: format.Measure{Metric: catalogue.Convergence, Fault: "crash"}, valid: true},
		{measure: format.Measure{Metric: catalogue.Convergence}, valid: true},
		{measure: format.Measure{Metric: "pod_startup", Percentile: 99}, valid: true},
		{measure: format.Measure{Metric: "pod_startup"}},
		{measure: format.Measure{Objective: APICallObjective}, valid: true},
		{measure: format.Measure{Objective: APICallObjective, Max: bound(0.001)}, valid: true},
		{measure: format.Measure{Objective: APICallObjective, Max: bound(0)}},
		{measure: format.Measure{Objective: APICallObjective, Min: bound(1)}},
		{measure: format.Measure{Objective: APICallObjective, Metric: pending}},
		{measure: format.Measure{Objective: APICallObjective, Labels: map[string]string{"verb": "GET"}}},
		{measure: format.Measure{Objective: APICallObjective, Percentile: 50}},
		{measure: format.Measure{Objective: APICallObjective, Fault: "crash"}},
		{measure: format.Measure{Objective: "unknown"}},
		{measure: format.Measure{Objective: APICallObjective, From: up}, valid: true},
		{measure: format.Measure{Objective: APICallObjective, Selector: "app=web"}},
		{measure: format.Measure{Objective: catalogue.PodStartupObjective, Labels: web, Until: up}, valid: true},
		{measure: format.Measure{Metric: "create_to_schedule", Percentile: 99, From: up, Labels: web, Selector: "a in (b,c)"}, valid: true},
		{measure: format.Measure{Metric: "create_to_schedule", Percentile: 99, Selector: "a b"}},
		{measure: format.Measure{Metric: "pending_seconds_p99", Percentile: 99}},
		{measure: format.Measure{Metric: catalogue.Convergence, From: up, Labels: web}, valid: true},
		{measure: format.Measure{Metric: catalogue.Convergence, From: up, Fault: "crash"}},
		{measure: format.Measure{Metric: catalogue.Unavailability, From: up, Selector: "app=web"}, valid: true},
		{measure: format.Measure{Metric: "apiserver_request_total", Until: up}, valid: true},
		{measure: format.Measure{Metric: pending, From: up}},
		{measure: format.Measure{Metric: "nodes_used", From: up}},
		{measure: format.Measure{Metric: catalogue.LostRequests, Max: minutes}},
		{measure: format.Measure{Metric: catalogue.LostRequests, Max: format.Bound{Set: true, Text: "0"}}, valid: true},
		{measure: format.Measure{Metric: catalogue.Throughput, Min: minutes}},
		{measure: format.Measure{Metric: "used_cpu_milli", Max: minutes}},
		{measure: format.Measure{Metric: "lost_gpu_hours", Max: minutes}},
		{measure: format.Measure{Metric: "scheduler_pod_scheduling_attempts", Percentile: 99, Max: minutes}},
		{measure: format.Measure{Metric: catalogue.Unavailability, Max: minutes}, valid: true},
		{measure: format.Measure{Metric: "run_seconds", Min: bound(300), Max: minutes}, valid: true},
		{measure: format.Measure{Metric: "run_seconds", Min: bound(301), Max: minutes}},
		{measure: format.Measure{Objective: APICallObjective, Max: minutes}, valid: true},
	} {
		if err := CheckMeasure(&c.measure); (err == nil) != c.valid {
			t.Errorf("%+v: got the error %v, want valid: %v", c.measure, err, c.valid)
		}
	}
}
