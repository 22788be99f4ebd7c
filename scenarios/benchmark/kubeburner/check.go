package kubeburner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

const (
	// A job without a rate has client-go's (rest.DefaultQPS and DefaultBurst).
	defaultQPS, defaultBurst = 5, 10
	// maxRate keeps the arithmetic of token buckets from overflowing.
	maxRate = 1_000_000
	// maxWatchers limits the replicas of a job's watchers, each of which has a copy of the index of what it watches.
	maxWatchers = 10_000
)

// checker keeps the first problem of a configuration.
type checker struct {
	*document
	err error
}

func (c *checker) want(ok bool, field, what string, args ...any) {
	if !ok && c.err == nil {
		c.err = c.errorAt(field, what, args...)
	}
}

func (c *checker) between(field string, n, least, most int) {
	c.want(n >= least && n <= most, field, "want %d to %d, got %d", least, most, n)
}

func oneOf[T ~string](c *checker, field string, value T, allowed ...T) {
	c.want(slices.Contains(allowed, value), field, "want one of %q, got %q", allowed, value)
}

// local refuses a URL in place of a file. It does not repeat the URL, which may hold a password.
func (c *checker) local(field, name string) {
	c.want(!strings.Contains(name, "://"), field, "URLs are not fetched: download the file, and give its path")
}

// complete checks a configuration, and fills in the defaults that depend on other fields.
func (f *config) complete(d *document, timeout time.Duration) error {
	c := &checker{document: d}
	c.want(len(f.Jobs) > 0, "jobs", "want at least one job")
	oneOf(c, "global.deletionStrategy", f.Global.DeletionStrategy, byNamespace, byResource)
	c.measurements("global", f.Global.Measurements)
	for i, name := range f.Global.FunctionTemplates {
		c.local(fmt.Sprint("global.functionTemplates.", i), name)
	}
	for i, e := range f.Endpoints {
		field := fmt.Sprint("metricsEndpoints.", i)
		oneOf(c, field+".indexer.type", e.Indexer.Type, "", "local", "elastic", "opensearch", "tsdb")
		c.local(field+".metrics", strings.Join(e.Metrics, " "))
		c.local(field+".alerts", strings.Join(e.Alerts, " "))
	}
	names := map[string]bool{}
	for i := range f.Jobs {
		j, field := &f.Jobs[i], fmt.Sprint("jobs.", i)
		c.want(!names[j.Name], field+".name", "another job is called %s", j.Name)
		c.want(!j.GC || !f.Global.WaitWhenFinished, field+".gc", "cannot be combined with global.waitWhenFinished")
		names[j.Name] = true
		j.complete(&f.Global, timeout)
		c.job(field, j)
		for _, m := range f.measurementsOf(j) {
			c.want(m.Name != serviceLatency || m.ServiceTimeout > 0, field, "the measurement serviceLatency requires svcTimeout")
		}
	}
	return c.err
}

func (j *jobConfig) complete(global *globalConfig, timeout time.Duration) {
	if global.WaitWhenFinished {
		j.PodWait, j.WaitWhenFinished = false, false
	}
	if j.QPS <= 0 {
		j.QPS = defaultQPS
	}
	if j.Burst <= 0 {
		j.Burst = defaultBurst
	}
	if len(j.Namespace) > 62 { // kube-burner leaves room for a number.
		j.Namespace = j.Namespace[:57]
	}
	j.MaxWait = cmp.Or(j.MaxWait, timeout)
	switch j.Type {
	case deleteJob:
		j.Iterations, j.ExecutionMode, j.WaitWhenFinished, j.Preload = 1, sequential, false, false
	case readJob:
		j.ExecutionMode = sequential
	case patchJob:
		j.ExecutionMode = cmp.Or(j.ExecutionMode, parallel)
	}
}

func (c *checker) job(field string, j *jobConfig) {
	c.want(len(validation.IsDNS1123Subdomain(j.Name))+len(validation.IsValidLabelValue(j.Name)) == 0, field+".name",
		"want at most 63 lower-case letters, digits, - and ., got %q", j.Name)
	oneOf(c, field+".jobType", j.Type, createJob, deleteJob, patchJob, readJob, kubevirtJob)
	oneOf(c, field+".metricsClosing", j.Closing, afterJobPause, afterJob, afterMeasurements)
	c.between(field+".jobIterations", j.Iterations, 1, format.MaxObjects)
	c.between(field+".iterationsPerNamespace", j.IterationsPerNamespace, 1, format.MaxObjects)
	c.want(j.QPS >= 0.001 && j.QPS <= maxRate, field+".qps", "want 0.001 to %d", maxRate)
	c.between(field+".burst", j.Burst, 1, maxRate)
	c.measurements(field, j.Measurements)
	if j.Type == patchJob {
		oneOf(c, field+".executionMode", j.ExecutionMode, parallel, sequential)
	}
	if j.churns() {
		oneOf(c, field+".churnConfig.mode", j.Churn.Mode, churnNamespaces, churnObjects)
		c.between(field+".churnConfig.percent", j.Churn.Percent, 0, 100)
	}
	if j.Incremental != nil {
		c.want(j.Type == createJob && !j.churns(), field+".incrementalLoad", "is for jobs of type create without churn")
		oneOf(c, field+".incrementalLoad.pattern.type", j.Incremental.Pattern.Type, "", linear, exponential)
		c.want(len(j.increments()) <= maxIncrements, field+".incrementalLoad", "want at most %d steps", maxIncrements)
	}
	for i, h := range j.Hooks {
		oneOf(c, fmt.Sprint(field, ".hooks.", i, ".when"), h.When, "beforeJobExecution", "afterJobExecution", "beforeChurn", "afterChurn",
			"beforeCleanup", "afterCleanup", "beforeGC", "afterGC", "onEachIteration")
	}
	watchers, every := 0, 1
	for _, w := range j.Watchers {
		watchers += max(w.Replicas, 0)
	}
	c.want(watchers <= maxWatchers, field+".watchers", "want at most %d replicas in all", maxWatchers)
	for i := range j.Objects {
		o, field := &j.Objects[i], fmt.Sprint(field, ".objects.", i)
		c.object(field, j, o)
		c.want(every == 1 || o.RepeatEvery == 1 || o.RepeatEvery == every, field+".repeatEveryNIterations", "want 1, or %d as another object has", every)
		every = max(every, o.RepeatEvery)
	}
}

func (c *checker) object(field string, j *jobConfig, o *objectConfig) {
	c.local(field+".objectTemplate", o.Template)
	c.between(field+".repeatEveryNIterations", o.RepeatEvery, 1, format.MaxObjects)
	c.want(o.RepeatEvery == 1 || !o.Churn || !j.churns() || j.Churn.Mode != churnObjects, field+".repeatEveryNIterations",
		"cannot be combined with churn of objects: set churn: false")
	if j.Type == createJob || j.Type == patchJob {
		c.want(o.Template != "", field+".objectTemplate", "want the path of a template")
	}
	if j.Type != createJob {
		c.want(len(o.LabelSelector) > 0, field+".labelSelector", "want at least one label")
	}
	if j.Type == patchJob {
		kind := types.PatchType(o.PatchType)
		oneOf(c, field+".patchType", kind, types.JSONPatchType, types.MergePatchType, types.StrategicMergePatchType, types.ApplyYAMLPatchType)
		c.want(kind != types.ApplyYAMLPatchType || !strings.HasSuffix(o.Template, "json"), field+".objectTemplate", "server-side apply requires YAML")
	}
}

func (c *checker) measurements(field string, all []measurementConfig) {
	for i, m := range all {
		field := fmt.Sprint(field, ".measurements.", i)
		c.want(m.Name != "", field+".name", "want a name such as podLatency")
		kind := measurementKinds[m.Name]
		c.want(kind != nil || m.Name == "" || len(m.LatencyThresholds) == 0 || slices.Contains(otherMeasurements, m.Name), field+".name",
			"kube-burner has no such measurement, so nothing would check its thresholds; want a name such as podLatency")
		for k, limit := range m.LatencyThresholds {
			if field := fmt.Sprint(field, ".thresholds.", k); kind != nil {
				oneOf(c, field+".conditionType", limit.ConditionType, kind.limited...)
				oneOf(c, field+".metric", limit.Metric, statistics...)
			}
		}
	}
}

// measurementsOf returns the global measurements and those of a job, whose fields take precedence.
func (f *config) measurementsOf(j *jobConfig) (all []measurementConfig) {
	for _, m := range slices.Concat(f.Global.Measurements, j.Measurements) {
		at := slices.IndexFunc(all, func(old measurementConfig) bool { return old.Name == m.Name })
		if at < 0 {
			all = append(all, m)
			continue
		}
		if len(m.LatencyThresholds) > 0 {
			all[at].LatencyThresholds = m.LatencyThresholds
		}
		all[at].ServiceTimeout = cmp.Or(m.ServiceTimeout, all[at].ServiceTimeout)
	}
	return all
}
