package clusterloader

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// timeline has the times at which an object reached its phases, since the start of the simulation. Zero means not yet.
type timeline [5]time.Duration

// reach keeps the first time of a phase.
func (l *timeline) reach(phase int, at time.Duration) { l[phase] = cmp.Or(l[phase], at) }

// transition is the time between two phases.
type transition struct {
	name     string
	from, to int
}

// times returns how long the transition took for each object that has made it.
func (tr transition) times(all []*timeline) (times []time.Duration) {
	for _, l := range all {
		if l[tr.from] != 0 && l[tr.to] != 0 {
			times = append(times, max(l[tr.to]-l[tr.from], 0))
		}
	}
	return times
}

// over returns the percentiles of a transition, and the number of objects that have made it.
func (tr transition) over(all []*timeline) (latency, int) {
	times := tr.times(all)
	return latencyOf(times), len(times)
}

// addPhases adds a phase to the report for each transition that an object has made. noun is what one of them is called.
func (d *driver) addPhases(c *call, noun string, transitions []transition, all []*timeline) {
	for _, tr := range transitions {
		times, sum := tr.times(all), 0.0
		if len(times) == 0 {
			continue
		}
		slices.Sort(times)
		for _, took := range times {
			sum += took.Seconds()
		}
		at := func(percent float64) float64 { return statistics.Percentile(times, percent).Seconds() }
		d.run.AddPhase(reports.Phase{
			Group: c.identifier, Name: tr.name, Metric: c.identifier + " " + tr.name + "_seconds", Count: len(times), Noun: noun,
			P50: at(50), P95: at(95), P99: at(99), Max: at(100), Mean: sum / float64(len(times)),
		})
	}
}

func (tr transition) item(all []*timeline) dataItem {
	l, _ := tr.over(all)
	return l.item(map[string]string{"Metric": tr.name})
}

func transitionData(transitions []transition, all []*timeline) perfData {
	data := perfData{Version: "1.0"}
	for _, tr := range transitions {
		data.DataItems = append(data.DataItems, tr.item(all))
	}
	return data
}

// recordTransitions adds a row for each transition that an object has made, and reports whether there is any.
func (d *driver) recordTransitions(c *call, transitions []transition, all []*timeline) (found bool) {
	for _, tr := range transitions {
		if l, n := tr.over(all); n > 0 {
			d.run.Measure(fmt.Sprintf("%s %s_seconds p99", c.identifier, tr.name), l.Perc99.Seconds(), benchmark.Lower)
			found = true
		}
	}
	return found
}

// timelines keeps the timelines of objects in the order in which they appeared.
type timelines struct {
	byKey map[string]*timeline
	all   []*timeline
}

func (ls *timelines) of(o api.Object) (l *timeline, isNew bool) {
	key := api.KeyOf(o)
	if l := ls.byKey[key]; l != nil {
		return l, false
	}
	if ls.byKey == nil {
		ls.byKey = map[string]*timeline{}
	}
	l = new(timeline)
	ls.byKey[key], ls.all = l, append(ls.all, l)
	return l, true
}

// sinceStart converts a timestamp of an object. Those before the start of the simulation are negative.
func (d *driver) sinceStart(at time.Time) time.Duration {
	return cmp.Or(at.Sub(d.run.Cluster.Simulation().Start()), time.Nanosecond)
}

// The phases of pods and Jobs.
const (
	created = iota
	scheduled
	started
	completed
)

// podStartup is PodStartupLatency. All its times are those at which the watch delivers a change, so run and watch are the same phase.
type podStartup struct {
	watch
	timelines
	stateless, stateful []*timeline
	settings            *call
	// starts has the critical paths of the pods that have started.
	starts map[*timeline]metrics.Example
	// early counts the pods that ran before the measurement saw them. Their latency is 0, as upstream.
	early int
}

var (
	wholeStartup   = transition{"pod_startup", created, started}
	untilScheduled = transition{"create_to_schedule", created, scheduled}
	untilRunning   = transition{"schedule_to_run", scheduled, started}
	podTransitions = []transition{
		untilScheduled, untilRunning, {"run_to_watch", started, started},
		{"schedule_to_watch", scheduled, started}, {"create_to_run", created, started}, wholeStartup,
	}
)

func (m *podStartup) execute(t *sim.Task, d *driver, c *call) error {
	switch {
	case c.Action == "start" && m.running():
		m.settings = c
		return nil
	case c.Action == "start":
		m.settings = c
		if m.starts == nil {
			m.starts = map[*timeline]metrics.Example{}
		}
		return m.start(t, d, api.Pods, c.selection, func(_, now api.Object) {
			if pod, ok := now.(*corev1.Pod); ok {
				m.see(pod, d.now(), d.run.Cluster.Simulation().Path())
			}
		})
	case !m.running():
		return errNotRunning
	}
	m.stop()
	threshold := api.Deref(m.settings.latencyThreshold, 5*time.Second)
	limits := latency{api.Deref(m.settings.Perc50Threshold, threshold), api.Deref(m.settings.Perc90Threshold, threshold), api.Deref(m.settings.Perc99Threshold, threshold)}
	var failure error
	for _, class := range []struct {
		prefix, label string
		pods          []*timeline
	}{{"", "", m.all}, {"Stateless", "stateless ", m.stateless}, {"Stateful", "stateful ", m.stateful}} {
		d.summary(class.prefix+"PodStartupLatency_"+c.identifier, transitionData(podTransitions, class.pods))
		if l, n := wholeStartup.over(class.pods); n > 0 && (class.prefix == "" || len(class.pods) < len(m.all)) {
			failure = errors.Join(failure, d.judgeLatency(c, class.label+"pod_startup_seconds", l, limits, m.startsOf(class.pods)...))
		}
	}
	d.addPhases(c, "pod", []transition{wholeStartup, untilRunning, untilScheduled}, m.all) // The others repeat these, or are 0.
	if m.early > 0 {
		d.run.Note(benchmark.NotMeasured(c.title()+" of earlier pods", fmt.Sprintf("%d of its %d pods ran before it began, and count as 0 s", m.early, len(m.all))))
	}
	switch _, n := wholeStartup.over(m.all); {
	case len(m.all) == 0:
		d.run.NotChecked(benchmark.Check(c.method)) // It always has a threshold.
		return notMeasured("it has seen no pod")
	case n == 0:
		return fmt.Errorf("none of its %d pods has started", len(m.all))
	case n == m.early:
		d.run.NotChecked(benchmark.Check(c.method))
	case n < len(m.all):
		d.run.Note(benchmark.NotMeasured(c.title()+" of some pods", fmt.Sprintf("%d of its %d pods have not started", len(m.all)-n, len(m.all))))
	}
	return failure
}

func (m *podStartup) see(pod *corev1.Pod, now time.Duration, path sim.Path) {
	l, isNew := m.of(pod)
	if isNew && slices.ContainsFunc(pod.Spec.Volumes, holdsState) {
		m.stateful = append(m.stateful, l)
	} else if isNew {
		m.stateless = append(m.stateless, l)
	}
	if isNew && pod.Status.Phase == corev1.PodRunning {
		m.early++
	}
	l.reach(created, now)
	if pod.Spec.NodeName != "" {
		l.reach(scheduled, now)
	}
	if pod.Status.Phase == corev1.PodRunning && l[started] == 0 {
		l.reach(started, now)
		m.starts[l] = metrics.Example{Value: now - l[created], Interval: path.Last(now - l[created])}
	}
}

// startsOf returns the critical paths of some pods.
func (m *podStartup) startsOf(pods []*timeline) (all []metrics.Example) {
	for _, l := range pods {
		if x, found := m.starts[l]; found {
			all = append(all, x)
		}
	}
	return all
}

func holdsState(v corev1.Volume) bool {
	return v.EmptyDir == nil && v.DownwardAPI == nil && v.ConfigMap == nil && v.Secret == nil && v.Projected == nil
}

// judgeLatency adds a row for the 99th percentile, and for each other one that has a lower limit.
func (d *driver) judgeLatency(c *call, what string, l, limits latency, examples ...metrics.Example) (failure error) {
	judge := func(percentile string, value, limit time.Duration) {
		failure = errors.Join(failure, d.judge(c, what+" "+percentile, value.Seconds(), benchmark.Within(limit)))
		d.run.Explain(examples...)
	}
	if limits.Perc50 < limits.Perc99 {
		judge("p50", l.Perc50, limits.Perc50)
	}
	if limits.Perc90 < limits.Perc99 {
		judge("p90", l.Perc90, limits.Perc90)
	}
	judge("p99", l.Perc99, limits.Perc99)
	return failure
}

// jobLifecycle is JobLifecycleLatency. Its times are the Jobs' own, in whole seconds.
type jobLifecycle struct {
	watch
	timelines
}

var jobTransitions = []transition{{"create_to_start", created, started}, {"start_to_complete", started, completed}}

func (m *jobLifecycle) execute(t *sim.Task, d *driver, c *call) error {
	switch {
	case c.Action == "start" && m.running():
		return nil
	case c.Action == "start":
		return m.start(t, d, api.Jobs, c.selection, func(_, now api.Object) {
			job, ok := now.(*batchv1.Job)
			if !ok {
				return
			}
			l, _ := m.of(job)
			l.reach(created, d.sinceStart(job.CreationTimestamp.Time))
			if at := job.Status.StartTime; at != nil {
				l.reach(started, d.sinceStart(at.Time))
			}
			if at := job.Status.CompletionTime; at != nil {
				l.reach(completed, d.sinceStart(at.Time))
			}
		})
	case !m.running():
		return errNotRunning
	}
	unfinished := func(l *timeline) bool { return l[completed] == 0 }
	if !d.poll(t, time.Second, api.Deref(c.Timeout, 10*time.Minute), func() bool { return !slices.ContainsFunc(m.all, unfinished) }) {
		d.run.Note(benchmark.NotMeasured(c.title()+" of some Jobs", "they have not completed before the timeout"))
	}
	m.stop()
	d.summary("JobLifecycleLatency_"+c.identifier, transitionData(jobTransitions, m.all))
	d.addPhases(c, "Job", jobTransitions, m.all)
	if !d.recordTransitions(c, jobTransitions, m.all) {
		return notMeasured("none of its Jobs has started")
	}
	return nil
}

// schedulingThroughput is SchedulingThroughput: by how much the number of pods with a node grows in each interval.
type schedulingThroughput struct {
	watch
	scheduled int
	rates     []float64
	stopped   func()
}

func (m *schedulingThroughput) execute(t *sim.Task, d *driver, c *call) error {
	switch {
	case c.Action == "start" && m.running():
		return nil
	case c.Action == "start":
		return m.begin(t, d, c)
	case !m.running():
		return errNotRunning
	}
	m.stop()
	m.stopped()
	slices.Sort(m.rates)
	most := statistics.Percentile(m.rates, 100)
	d.summary("SchedulingThroughput", struct {
		Perc50 float64 `json:"perc50"`
		Perc90 float64 `json:"perc90"`
		Perc99 float64 `json:"perc99"`
		Max    float64 `json:"max"`
	}{statistics.Percentile(m.rates, 50), statistics.Percentile(m.rates, 90), statistics.Percentile(m.rates, 99), most})
	return d.judgeRate(c, most, api.Deref(c.EnableViolations, true))
}

func (m *schedulingThroughput) begin(t *sim.Task, d *driver, c *call) error {
	weight := func(o api.Object) int {
		if pod, ok := o.(*corev1.Pod); ok && pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil {
			return 1
		}
		return 0
	}
	m.scheduled = 0
	err := m.start(t, d, api.Pods, c.selection, func(old, now api.Object) { m.scheduled += weight(now) - weight(old) })
	interval, last := api.Deref(c.MeasurmentInterval, 5*time.Second), 0 //nolint:misspell // See params.
	m.stopped = d.every(interval, func() {
		m.rates, last = append(m.rates, float64(m.scheduled-last)/interval.Seconds()), m.scheduled
	})
	return err
}

// judgeRate compares the highest rate of scheduling with the call's threshold.
func (d *driver) judgeRate(c *call, most float64, enforced bool) error {
	bound := benchmark.Higher
	if enforced && c.numberThreshold > 0 {
		bound = benchmark.AtLeast(c.numberThreshold)
	} else if most <= 0 {
		return notMeasured("no pod was scheduled in its time")
	}
	failure := d.judge(c, "pods_per_second max", most, bound)
	d.run.ExplainThroughput()
	return failure
}

// every calls a function at an interval, until it is stopped or the test is over.
func (d *driver) every(interval time.Duration, tick func()) (stop func()) {
	var stopped sim.Signal
	d.process.Go("clusterloader", func(t *sim.Task) {
		for t.Wait(interval, &stopped, &d.over) < 0 {
			tick()
		}
	})
	return stopped.Set
}

// timer is Timer.
type timer struct {
	began   map[string]time.Duration
	seconds map[string]float64
}

func (m *timer) execute(_ *sim.Task, d *driver, c *call) error {
	if m.began == nil {
		m.began, m.seconds = map[string]time.Duration{}, map[string]float64{}
	}
	began, running := m.began[c.Label]
	switch {
	case c.Action == "gather":
		d.summary("Timer", perfData{"v1", []dataItem{{m.seconds, "s", map[string]string{"test": "phases"}}}})
		for _, label := range slices.Sorted(maps.Keys(m.seconds)) {
			d.run.Measure(fmt.Sprintf("%s %s_seconds", c.identifier, label), m.seconds[label], benchmark.Lower)
		}
	case c.Label == "":
		return errors.New("the parameter label is missing")
	case c.Action == "start":
		m.began[c.Label] = d.now()
	case !running:
		return fmt.Errorf("the timer %s is not running", c.Label)
	default:
		m.seconds[c.Label] = (d.now() - began).Seconds()
		delete(m.began, c.Label)
	}
	return nil
}

// apiAvailability is APIAvailability for the cluster as a whole: it is available while any API server is ready.
type apiAvailability struct {
	settings                     *call
	stop                         func()
	paused                       bool
	up, looks, down, longestDown int
}

func (m *apiAvailability) execute(_ *sim.Task, d *driver, c *call) error {
	switch {
	case c.Action == "start" && m.stop == nil:
		*m = apiAvailability{settings: c, stop: d.every(*c.PollFrequency, func() { m.look(d) })}
	case c.Action == "pause" || c.Action == "unpause":
		m.paused = c.Action == "pause"
	case c.Action == "gather" && m.stop != nil:
		m.stop()
		if m.stop = nil; m.looks == 0 {
			return notMeasured("it ended before its first poll")
		}
		type share struct {
			Percentage float64 `json:"availabilityPercentage"`
			Longest    string  `json:"longestUnavailablePeriod"`
		}
		whole := share{100 * float64(m.up) / float64(m.looks), (time.Duration(m.longestDown) * *m.settings.PollFrequency).String()}
		d.summary("APIAvailability", struct {
			Cluster share   `json:"clusterMetrics"`
			Hosts   []share `json:"hostMetrics"`
		}{Cluster: whole})
		return d.judge(c, "percent", whole.Percentage, benchmark.AtLeast(m.settings.numberThreshold))
	}
	return nil
}

func (m *apiAvailability) look(d *driver) {
	if m.paused {
		return
	}
	m.looks++
	if cluster := d.run.Cluster; slices.ContainsFunc(cluster.APIServerProcesses(), cluster.IsReady) {
		m.up, m.down = m.up+1, 0
		return
	}
	m.down++
	m.longestDown = max(m.longestDown, m.down)
}
