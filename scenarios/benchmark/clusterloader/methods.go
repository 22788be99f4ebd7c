package clusterloader

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// measurement is an instance of a method in a run. Its calls have the same identifier.
type measurement interface {
	execute(t *sim.Task, d *driver, c *call) error
}

// method is a kind of measurement.
type method struct {
	// new is nil if the method is not simulated.
	new func() measurement
	// actions are the values of the parameter action. All but start and reset need an earlier start, unless unordered is set.
	actions   string
	unordered bool
	// reads are the parameters that have an effect. Those that end with ! are required, by start if there are actions.
	reads string
	// limitsAtStart says that the thresholds of start count. Otherwise those of gather do.
	limitsAtStart bool
	// check finds what else is wrong with a call.
	check func(l *loader, c *call) error
	// parts are what ClusterLoader2 also measures with this method and Fauxkube does not, and why is the reason.
	parts, why string
}

func instance[T any, P interface {
	*T
	measurement
}]() measurement {
	return P(new(T))
}

const (
	selectors   = "namespace labelSelector fieldSelector "
	startGather = "start gather"

	noProbes    = "it needs probe programs in pods, which are not simulated"
	noResources = "the memory, processor time and profiles of real processes are not simulated"
	noComponent = "it reads a component or a metric that is not simulated"
	notProvided = "Fauxkube does not compute it"
)

// methods has everything that ClusterLoader2 registers (pkg/measurement/common).
var methods = map[string]method{
	"Sleep": {new: instance[sleep], reads: "duration!"},
	"Timer": {new: instance[timer], actions: "start stop gather", unordered: true, reads: "label"},

	"WaitForControlledPodsRunning": {
		new: instance[controlledPods], actions: "start gather stop", check: checkControlled,
		reads: selectors + "apiVersion! kind! operationTimeout checkIfPodsAreUpdated countErrorMargin syncTimeout",
	},
	"WaitForRunningPods":  {new: instance[runningPods], reads: selectors + "desiredPodCount! timeout refreshInterval isFatal"},
	"WaitForNodes":        {new: instance[readyNodes], reads: selectors + "minDesiredNodeCount! maxDesiredNodeCount! timeout refreshInterval"},
	"WaitForBoundPVCs":    {new: instance[boundClaims], reads: selectors + "desiredPVCCount! timeout"},
	"WaitForAvailablePVs": {new: instance[availableVolumes], reads: selectors + "desiredPVCount! provisioner! timeout"},
	"WaitForFinishedJobs": {new: instance[finishedJobs], actions: startGather, reads: selectors + "timeout"},
	"WaitForGenericK8sObjects": {
		new: instance[genericObjects], check: checkGeneric,
		reads: "objectGroup objectVersion! objectResource! namespaceRange labelSelector timeout refreshInterval " +
			"successfulConditions failedConditions minDesiredObjectCount! maxFailedObjectCount",
	},

	"PodStartupLatency": {
		new: instance[podStartup], actions: startGather, limitsAtStart: true,
		reads: selectors + "threshold perc50Threshold perc90Threshold perc99Threshold schedulerName mapEventsByOrder",
	},
	"JobLifecycleLatency":  {new: instance[jobLifecycle], actions: startGather, reads: selectors + "timeout"},
	"SchedulingThroughput": {new: instance[schedulingThroughput], actions: startGather, reads: selectors + "measurmentInterval threshold enableViolations"}, //nolint:misspell // See params.
	"ServiceCreationLatency": {
		new: instance[serviceCreation], actions: "start waitForReady waitForDeletion gather", reads: selectors + "waitTimeout checkIngress",
	},
	"APIAvailability": {
		new: instance[apiAvailability], actions: "start pause unpause gather", reads: "pollFrequency! threshold", limitsAtStart: true,
		parts: "hostMetrics", why: notProvided,
	},

	"APIResponsivenessPrometheus": {
		new: instance[apiResponsiveness], actions: startGather, check: checkThresholds,
		reads: "enableViolations useSimpleLatencyQuery summaryName allowedSlowCalls customThresholds singleResourceThreshold",
	},
	"NetworkProgrammingLatency":      {new: instance[networkProgramming], actions: startGather, reads: "enableViolations threshold!", limitsAtStart: true},
	"SchedulingThroughputPrometheus": {new: instance[bindingRate], actions: startGather, reads: "enableViolations threshold"},
	"SchedulingMetrics":              {new: instance[schedulingMetrics], actions: "start reset gather", unordered: true},
	"PrometheusSchedulingMetrics":    {new: instance[schedulingMetrics], actions: startGather},
	"SLOMeasurement": {
		new: instance[bindingRate], actions: startGather, reads: "enableViolations threshold " + anyOther,
		parts: "DnsLookupLatency", why: noProbes,
	},
	"TestMetrics": {
		new: instance[schedulingMetrics], actions: startGather + " pauseSystemPodMetrics unpauseSystemPodMetrics", reads: anyOther,
		parts: "EtcdMetrics MetricsForE2E ResourceUsageSummary profiles SystemPodMetrics ClusterOOMsTracker", why: "of this bundle, only SchedulingMetrics is computed",
	},

	"GenericPrometheusQuery": {why: "PromQL is not evaluated"},
	"Exec":                   {why: "the command is not run"},
	"PodPeriodicCommand":     {why: "the commands are not run"},
	"RestartApiserver":       {why: "the API server is not restarted"},

	"InClusterNetworkLatency": {why: noProbes}, "DnsLookupLatency": {why: noProbes}, "DnsPropagation": {why: noProbes},
	"InClusterAPIServerRequestLatency": {why: noProbes}, "DNSPerformanceK8sHostnames": {why: noProbes},
	"NetworkPolicyEnforcement": {why: noProbes}, "NetworkPerformanceMetrics": {why: noProbes},

	"ResourceUsageSummary": {why: noResources}, "WindowsResourceUsagePrometheus": {why: noResources}, "ClusterOOMsTracker": {why: noResources},
	"CPUProfile": {why: noResources}, "MemoryProfile": {why: noResources}, "BlockProfile": {why: noResources},

	"KubeStateMetricsLatency": {why: noComponent}, "MetricsServerPrometheus": {why: noComponent}, "NegLatency": {why: noComponent},
	"CiliumEndpointPropagationDelay": {why: noComponent}, "NodeLocalDNSLatencyPrometheus": {why: noComponent},
	"SystemPodMetrics": {why: noComponent}, "ContainerRestarts": {why: noComponent},

	"EtcdMetrics": {why: notProvided}, "MetricsForE2E": {why: notProvided}, "ChaosMonkey": {why: notProvided}, "NodeHealthTracker": {why: notProvided},
	"LoadBalancerNodeSyncLatency": {why: notProvided}, "ResourceClaimAllocationLatency": {why: notProvided},
}

// anyOther in method.reads says that other parameters belong to the parts that are not measured.
const anyOther = "*"

// params has the parameters of all methods. A nil pointer stands for the method's default.
type params struct {
	Action, Label, SummaryName                  string
	Namespace, LabelSelector, FieldSelector     string
	APIVersion, Kind, Provisioner               string
	ObjectGroup, ObjectVersion, ObjectResource  string
	SchedulerName, CustomThresholds             string
	SuccessfulConditions, FailedConditions      []string
	CheckIfPodsAreUpdated, EnableViolations     *bool
	IsFatal, CheckIngress                       bool
	UseSimpleLatencyQuery, MapEventsByOrder     bool
	DesiredPodCount, CountErrorMargin           int
	DesiredPVCCount, DesiredPVCount             int
	MinDesiredNodeCount, MaxDesiredNodeCount    int
	MinDesiredObjectCount, MaxFailedObjectCount int
	AllowedSlowCalls                            int
	Duration                                    time.Duration
	Timeout, OperationTimeout                   *time.Duration
	SyncTimeout, WaitTimeout                    *time.Duration
	RefreshInterval, PollFrequency              *time.Duration
	MeasurmentInterval                          *time.Duration //nolint:misspell // ClusterLoader2 spells it so.
	Perc50Threshold, Perc90Threshold            *time.Duration
	Perc99Threshold, SingleResourceThreshold    *time.Duration
	NamespaceRange                              *namespaceRange
	// The parameter threshold is a time for latencies, and a number otherwise.
	latencyThreshold *time.Duration
	numberThreshold  float64
}

// instanceKey identifies an instance of a measurement.
type instanceKey struct{ method, identifier string }

// call is one call of a measurement.
type call struct {
	instanceKey
	params
	// selection is what namespace and the selectors say.
	selection client.Options
	// thresholds are those of customThresholds.
	thresholds map[apiCall]time.Duration
}

// title names a measurement in notes.
func (k instanceKey) title() string {
	if strings.Contains(k.identifier, k.method) {
		return k.identifier
	}
	return fmt.Sprintf("%s (%s)", k.identifier, k.method)
}

func (l *loader) checkMeasurement(at place, m *measurementCall) error {
	if _, known := methods[m.Method]; !known {
		problem := fmt.Sprintf("%q is not a method of ClusterLoader2", m.Method)
		if near := format.Nearest(m.Method, slices.Sorted(maps.Keys(methods))); near != "" {
			problem += "; did you mean " + near + "?"
		}
		return at.field("method").errorf("%s", problem)
	}
	if m.Identifier == "" == (len(m.Instances) == 0) {
		return at.errorf("want exactly one of identifier and instances")
	}
	if m.Identifier != "" {
		return l.addCall(at, m, m.Identifier, m.Params)
	}
	for _, instance := range m.Instances {
		given := variables{}
		maps.Copy(given, m.Params)
		maps.Copy(given, instance.Params)
		if err := l.addCall(at, m, instance.Identifier, given); err != nil {
			return err
		}
	}
	return nil
}

func (l *loader) addCall(at place, m *measurementCall, identifier string, given variables) error {
	c, how := &call{instanceKey: instanceKey{m.Method, identifier}}, methods[m.Method]
	m.calls = append(m.calls, c)
	if l.noteOmissions(c, &how, given); how.new == nil {
		return nil
	}
	at, given = at.field("params"), paramsOfPart(m.Method, "SchedulingThroughputPrometheus", given)
	if err := l.decodeParams(at, c, &how, given); err != nil {
		return err
	}
	begins := c.Action == "start" || c.Action == "reset"
	pauses := c.Action == "pause" || c.Action == "unpause" // They do nothing to a measurement that is not running.
	switch actions := strings.Fields(how.actions); {
	case len(actions) > 0 && !slices.Contains(actions, c.Action):
		return at.field("action").errorf("%q: want one of %s", c.Action, strings.Join(actions, ", "))
	case len(actions) > 0 && !begins && !pauses && !how.unordered && !l.started[c.instanceKey]:
		return at.field("action").errorf("%s: no earlier step starts %s", c.Action, c.title())
	}
	l.started[c.instanceKey] = l.started[c.instanceKey] || !pauses
	l.noteMisplacedThresholds(at, c, &how, given)
	for name := range strings.FieldsSeq(how.reads) {
		if name, required := strings.CutSuffix(name, "!"); required && given[name] == nil && (begins || how.actions == "") {
			return at.errorf("%s needs the parameter %s", m.Method, name)
		}
	}
	if how.check != nil {
		if err := how.check(l, c); err != nil {
			return at.errorf("%v", err)
		}
	}
	return nil
}

// noteMisplacedThresholds names the thresholds that are given only to the action that does not read them.
func (l *loader) noteMisplacedThresholds(at place, c *call, how *method, given variables) {
	own := map[string]place{}
	for name := range strings.FieldsSeq(strings.ReplaceAll(how.reads, "!", "")) {
		if strings.Contains(strings.ToLower(name), "threshold") && given[name] != nil {
			own[name] = at.field(name)
		}
	}
	switch c.Action {
	case "start":
		if l.startThresholds == nil {
			l.startThresholds = map[instanceKey]map[string]place{}
		}
		l.startThresholds[c.instanceKey] = own
	case "gather":
		unread, read := l.startThresholds[c.instanceKey], own
		if how.limitsAtStart {
			unread, read = read, unread
		}
		for _, name := range slices.Sorted(maps.Keys(unread)) {
			if _, counts := read[name]; !counts {
				l.ignore(unread[name])
			}
		}
	}
}

// minInterval is the shortest time between two looks of a measurement.
const minInterval = 10 * time.Millisecond

// decodeParams fills the parameters of a call. Unlike other fields, their names must have the right case.
func (l *loader) decodeParams(at place, c *call, how *method, given variables) (err error) {
	reads := strings.Fields(strings.ReplaceAll(how.reads, "!", "") + " action")
	for _, name := range slices.Sorted(maps.Keys(given)) {
		switch {
		case name == "action" && how.actions == "": // Many tests give one. The method does all its work in each call anyway.
		case !slices.Contains(reads, name):
			if !slices.Contains(reads, anyOther) && given[name] != nil {
				l.ignore(at.field(name))
			}
		case name != "threshold":
			err = l.decode(at, variables{name: given[name]}, reflect.ValueOf(&c.params).Elem())
		case strings.HasSuffix(c.method, "Latency"):
			err = l.decode(at.field(name), given[name], reflect.ValueOf(&c.latencyThreshold).Elem())
		default:
			err = l.decode(at.field(name), given[name], reflect.ValueOf(&c.numberThreshold).Elem())
		}
		if err != nil {
			return err
		}
	}
	if api.Deref(cmp.Or(c.RefreshInterval, c.PollFrequency, c.MeasurmentInterval), minInterval) < minInterval { //nolint:misspell // See params.
		return at.errorf("want an interval of at least %v", minInterval)
	}
	c.selection.Namespace = c.Namespace
	if c.selection.LabelSelector, err = labels.Parse(c.LabelSelector); err != nil {
		return at.field("labelSelector").errorf("%v", err)
	}
	if c.selection.FieldSelector, err = fields.ParseSelector(c.FieldSelector); err != nil {
		return at.field("fieldSelector").errorf("%v", err)
	}
	return nil
}

// violation is the error of a measurement beyond its threshold. The report has a row for it.
type violation string

func (v violation) Error() string { return string(v) }

// notMeasured is the result of a measurement that was not made. The report has a note about it.
type notMeasured string

func (n notMeasured) Error() string { return "not measured: " + string(n) }

// measure makes one call of a measurement.
func (d *driver) measure(t *sim.Task, c *call) error {
	how := methods[c.method]
	if how.new == nil {
		return notMeasured(how.why)
	}
	if d.measurements[c.instanceKey] == nil {
		d.measurements[c.instanceKey] = how.new()
	}
	for part := range strings.FieldsSeq(how.parts) {
		if c.Action == "gather" {
			d.results.skipped = append(d.results.skipped, testCase{name: c.identifier + " " + part, skipped: notMeasured(how.why).Error()})
		}
	}
	err := d.measurements[c.instanceKey].execute(t, d, c)
	if why := notMeasured(""); errors.As(err, &why) {
		d.run.Note(benchmark.NotMeasured(c.title(), string(why)))
	} else if err != nil {
		err = fmt.Errorf("%s: %w", c.title(), err)
	}
	return err
}

// noteUngathered notes the measurements that the test starts and never gathers.
func (d *driver) noteUngathered() {
	var calls []*call
	gathered := map[instanceKey]bool{}
	for _, s := range d.Steps {
		for _, m := range s.Measurements {
			for _, c := range m.calls {
				calls, gathered[c.instanceKey] = append(calls, c), gathered[c.instanceKey] || c.Action == "gather"
			}
		}
	}
	for _, c := range calls {
		if c.Action == "start" && !gathered[c.instanceKey] {
			const why = "the test starts it and never gathers it"
			gathered[c.instanceKey] = true
			d.run.Note(benchmark.NotMeasured(c.title(), why))
			d.results.skipped = append(d.results.skipped, testCase{name: c.identifier, skipped: notMeasured(why).Error()})
		}
	}
}

// judge adds a row to the report, and returns a violation if the value is out of bounds.
func (d *driver) judge(c *call, what string, value float64, b benchmark.Bound) error {
	if d.run.Measure(c.identifier+" "+what, value, b) {
		return nil
	}
	return violation(fmt.Sprintf("%s is %.4g: want %s", what, value, b))
}

// errNotRunning is the error of a measurement that was gathered or stopped before.
var errNotRunning = errors.New("the measurement is not running")

// watch is an informer that belongs to one measurement. The zero value is not running.
type watch struct {
	*client.Informer
	owner *client.Informers
}

// start starts the informer, and waits for a minute at most until it has its objects. changed, which may be nil, gets nil for an
// object that does not exist before or after the change.
func (w *watch) start(t *sim.Task, d *driver, r *api.Resource, o client.Options, changed func(old, now api.Object)) error {
	if !r.Namespaced {
		o.Namespace = ""
	}
	w.owner = client.NewInformers(d.nextClient())
	w.Informer = w.owner.For(r, o)
	if changed != nil {
		w.OnEvent(client.Handler{Add: func(o api.Object) { changed(nil, o) }, Update: changed, Delete: func(o api.Object) { changed(o, nil) }})
	}
	return startInformers(t, w.owner)
}

func startInformers(t *sim.Task, all *client.Informers) error {
	all.Start()
	t.Within(time.Minute, func() {
		for inTime := true; inTime && !all.Synced(); { // Other measurements may add informers in the meantime.
			inTime = all.WaitForSync(t)
		}
	})
	if !all.Synced() {
		return errors.New("the objects could not be listed within a minute")
	}
	return nil
}

func (w *watch) running() bool { return w.owner != nil }

func (w *watch) stop() {
	if w.running() {
		w.owner.Stop()
		*w = watch{}
	}
}
