package kubeburner

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

const serviceLatency = "serviceLatency"

// measurementKind is a measurement that is simulated (pkg/measurements).
type measurementKind struct {
	// prefix begins the names of its documents, and objects names what it measures.
	prefix, objects string
	// conditions are the names of its quantiles, and limited those that can have thresholds.
	conditions, limited []string
	// unit is that of its quantiles.
	unit time.Duration
	// jobs are the types of jobs that it measures.
	jobs  []jobType
	start func(t *sim.Task, m *measurement) meter
}

var measurementKinds = map[string]*measurementKind{
	"podLatency": {
		prefix: "pod", objects: "pods", unit: time.Millisecond, jobs: []jobType{createJob, patchJob, deleteJob}, start: startPodMeter,
		conditions: []string{"PodScheduled", "PodReadyToStartContainers", "Initialized", "ContainersStarted", "ContainersReady", "Ready"},
		limited:    []string{"PodScheduled", "Initialized", "ContainersReady", "Ready"},
	},
	"nodeLatency": {
		prefix: "node", objects: "nodes", unit: time.Millisecond, jobs: []jobType{createJob, patchJob, deleteJob, readJob}, start: startNodeMeter,
		conditions: nodeConditions, limited: nodeConditions,
	},
	"jobLatency": {
		prefix: "job", objects: "Jobs", unit: time.Millisecond, jobs: []jobType{createJob, patchJob}, start: startJobMeter,
		conditions: []string{"StartTime", "Complete"}, limited: []string{"Complete"},
	},
	"pvcLatency": {
		prefix: "pvc", objects: "claims", unit: time.Millisecond, jobs: []jobType{createJob, patchJob, deleteJob}, start: startClaimMeter,
		conditions: []string{"Pending", "Bound", "Lost", "Resize"}, limited: []string{"Pending", "Bound", "Lost", "Resized"},
	},
	serviceLatency: {
		prefix: "svc", objects: "Services", unit: time.Nanosecond, jobs: []jobType{createJob, patchJob}, start: startServiceMeter,
		conditions: []string{"Ready", "IPAssigned"}, limited: []string{"Ready", "IPAssigned"},
	},
}

// otherMeasurements are those of kube-burner that are not simulated (pkg/measurements/factory.go).
var otherMeasurements = []string{"dataVolumeLatency", "netpolLatency", "pprof", "vmiLatency", "vmimLatency", "volumeSnapshotLatency"}

// meter observes objects through the informers of its measurement.
type meter interface {
	// stop calls measurement.add for each object that has reached its last condition, and returns the number of the others.
	stop(t *sim.Task) (unfinished int)
}

// measurements are those of a job, or of several jobs with metricsAggregate.
type measurements struct {
	job       *job
	title     string
	metadata  metadata
	informers *client.Informers
	// options select the objects of this run.
	options client.Options
	all     []*measurement
	// started is false while the informers tell of the objects of earlier jobs. Those are not expected to finish again.
	started bool
}

type measurement struct {
	*measurements
	measurementConfig
	kind      *measurementKind
	meter     meter
	documents []any
	// latencies has the values of each condition, in the kind's unit.
	latencies map[string][]int64
	// examples has the critical paths of those latencies whose meter knows them.
	examples map[string][]metrics.Example
}

func (d *driver) startMeasuring(t *sim.Task, j *job, title string, meta metadata) {
	ms := &measurements{
		job: j, title: title, metadata: meta, informers: client.NewInformers(d.newClient(j.QPS, j.Burst)),
		options: client.Options{LabelSelector: labels.Set{labelRunID: j.runID}.AsSelector()},
	}
	for _, c := range d.measurementsOf(j.jobConfig) {
		kind := measurementKinds[c.Name]
		switch {
		case kind == nil: // The plan has listed it.
		case j.Aggregate || slices.Contains(kind.jobs, j.Type):
			m := &measurement{measurements: ms, measurementConfig: c, kind: kind, latencies: map[string][]int64{}}
			if m.meter = kind.start(t, m); m.meter != nil {
				ms.all = append(ms.all, m)
			}
		default:
			d.omit(c.Name+" of job "+title, fmt.Sprintf("kube-burner skips it in jobs of type %s", j.Type))
		}
	}
	d.measuring = ms
	ms.informers.Start()
	ms.started = ms.informers.WaitForSync(t)
}

func (d *driver) stopMeasuring(t *sim.Task) {
	ms := d.measuring
	if ms == nil {
		return
	}
	d.measuring = nil
	for _, last := range []bool{false, true} { // Only serviceLatency takes time to stop.
		for _, m := range ms.all {
			if (m.Name == serviceLatency) == last {
				m.finish(t)
			}
		}
	}
	ms.informers.Stop()
}

// add records the document of an object, and its latencies in the order of the kind's conditions.
func (m *measurement) add(document any, latencies ...int64) {
	m.documents = append(m.documents, document)
	for i, l := range latencies {
		m.latencies[m.kind.conditions[i]] = append(m.latencies[m.kind.conditions[i]], l)
	}
}

func (m *measurement) finish(t *sim.Task) {
	d, subject := m.job.d, m.Name+" of job "+m.title
	unfinished := m.meter.stop(t)
	if unfinished > 0 && len(m.documents) > 0 {
		d.remark(codeLeftOut, subject, "%s covers %d %s and leaves out %d that it did not see finish, as kube-burner does", subject, len(m.documents), m.kind.objects, unfinished)
	}
	if len(m.documents) == 0 {
		d.omit(subject, fmt.Sprintf("it saw %d new %s, and none of them finish", unfinished, m.kind.objects))
	}
	var all []any
	for _, condition := range slices.Backward(m.kind.conditions) { // The last condition matters most.
		limits := slices.DeleteFunc(slices.Clone(m.LatencyThresholds), func(l threshold) bool { return quantileOf(l) != condition })
		if len(m.latencies[condition]) == 0 {
			if len(limits) > 0 && len(m.documents) > 0 {
				d.omit(condition+" in "+subject, "it has a threshold, but no value", m.checks()...)
			} else if len(limits) > 0 && unfinished > 0 {
				d.fail("the threshold for %s cannot be checked: %s saw none of %d %s finish", condition, m.Name, unfinished, m.kind.objects)
			} else if len(limits) > 0 && m.job.failed > 0 {
				d.fail("the threshold for %s cannot be checked: %s saw no new %s, and %d requests failed", condition, m.Name, m.kind.objects, m.job.failed)
			} else if len(limits) > 0 {
				d.omit(subject, "it has a threshold, but no value", m.checks()...)
			}
			continue
		}
		q := newQuantiles(m.latencies[condition])
		q.Name, q.header = condition, m.header("LatencyQuantilesMeasurement", d.run.Now())
		q.Churn = false
		m.report(q, limits)
		all = append(all, q)
	}
	if !m.job.SkipIndexing {
		d.results.index(m.kind.prefix+"LatencyMeasurement-"+m.job.Name, m.documents)
		d.results.index(m.kind.prefix+"LatencyQuantilesMeasurement-"+m.job.Name, all)
	}
}

// quantileOf returns the name of the quantiles that a threshold is for.
func quantileOf(l threshold) string {
	if l.ConditionType == "Resized" {
		return "Resize"
	}
	return l.ConditionType
}

// report adds a phase to Fauxkube's report, and measures for the median, the 99th percentile, and whatever has a threshold.
func (m *measurement) report(q quantiles, limits []threshold) {
	d := m.job.d
	metric := fmt.Sprintf("%s: %s_latency_seconds %s", m.title, strings.TrimSuffix(m.Name, "Latency"), q.Name)
	seconds := func(value int64) float64 { return (time.Duration(value) * m.kind.unit).Seconds() }
	d.run.AddPhase(reports.Phase{
		Group: m.title, Name: q.Name, Metric: metric, Count: len(m.latencies[q.Name]), Noun: strings.TrimSuffix(m.kind.objects, "s"),
		P50: seconds(q.P50), P95: seconds(q.P95), P99: seconds(q.P99), Max: seconds(q.Max), Mean: seconds(q.Avg),
	})
	for _, statistic := range statistics {
		value, name := time.Duration(q.get(statistic))*m.kind.unit, metric+" "+statistic
		limited := false
		for _, l := range limits {
			if l.Metric != statistic {
				continue
			}
			if limited = true; !d.run.Measure(name, value.Seconds(), benchmark.Within(l.Threshold)) {
				d.results.exceeded = append(d.results.exceeded, fmt.Errorf("%s is %v: want at most %v", name, value, l.Threshold))
			}
			d.run.Explain(m.examples[q.Name]...)
		}
		if !limited && (statistic == "P50" || statistic == "P99") {
			d.run.Measure(name, value.Seconds(), benchmark.Lower)
			d.run.Explain(m.examples[q.Name]...)
		}
	}
}

// measureDuration reports how long the job took, unless it was cut short.
func (j *job) measureDuration(t *sim.Task, took time.Duration) {
	if !j.d.halted(t) {
		j.d.run.Measure(j.title+": elapsed_seconds", took.Seconds(), benchmark.Lower)
	}
}

// header returns the fields that all documents have. The suffix completes the name of the metric.
func (m *measurement) header(suffix string, at time.Time) header {
	j := m.job
	return header{
		Timestamp: at.UTC(), Metric: m.kind.prefix + suffix, UUID: j.d.uuid, Job: j.Name, Metadata: m.metadata,
		Churn: at.After(j.churnStart) && at.Before(j.churnEnd),
	}
}

// originOf returns the fields that say where an object comes from.
func originOf(o api.Object) origin {
	return origin{Namespace: o.GetNamespace(), Iteration: numberIn(o, labelIteration), Replica: numberIn(o, labelReplica)}
}

// numberIn returns the value of a label, or 0.
func numberIn(o api.Object, label string) int {
	n, _ := strconv.Atoi(o.GetLabels()[label])
	return n
}

// track keeps a state for each object of an informer, in the order in which they appear. update is not called for an object's first version.
func track[O api.Object, S any](i *client.Informer, add func(O) *S, update func(*S, O)) *[]*S {
	all, byUID := new([]*S), map[string]*S{}
	added := func(o api.Object) {
		s := add(o.(O))
		*all, byUID[string(o.GetUID())] = append(*all, s), s
	}
	i.OnEvent(client.Handler{Add: added, Update: func(_, o api.Object) {
		if s := byUID[string(o.GetUID())]; s != nil {
			update(s, o.(O))
		} else {
			added(o)
		}
	}})
	return all
}

// one returns 1 for an object that counts.
func one(counts bool) int {
	if counts {
		return 1
	}
	return 0
}

// setOnce sets a time unless it is set.
func setOnce(t *time.Time, to time.Time) {
	if t.IsZero() {
		*t = to
	}
}

// milliseconds returns the time from start to end, or 0 if end is earlier or not set.
func milliseconds(start, end time.Time) int64 { return max(end.Sub(start).Milliseconds(), 0) }
