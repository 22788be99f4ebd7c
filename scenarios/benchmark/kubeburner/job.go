package kubeburner

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// The labels that kube-burner gives to what it creates.
const (
	labelJob       = "kube-burner.io/job"
	labelUUID      = "kube-burner.io/uuid"
	labelRunID     = "kube-burner.io/runid"
	labelIndex     = "kube-burner.io/index"
	labelIteration = "kube-burner.io/job-iteration"
	labelReplica   = "kube-burner.io/replica"
	labelGroup     = "kube-burner.io/group"
	labelChurn     = "kube-burner.io/churn-delete"
)

// job is a job of the configuration, and its state in a run.
type job struct {
	*jobConfig
	objects []*object
	// needsNamespaces is true if the job creates namespaces for its objects.
	needsNamespaces bool
	runID           string

	d *driver
	// title is its name in reports.
	title string
	// kube-burner has two limiters and two clients for each job, and each of the four has the job's rate.
	limiter, waitLimiter *client.TokenBucket
	typed, dynamic       *client.Client
	// created has the namespaces that exist.
	created              map[string]bool
	churnStart, churnEnd time.Time

	// pending counts the requests that were started without waiting for them. idle is set when the last one has ended.
	pending int
	idle    sim.Signal
	// succeeded and failed count the requests for objects by their verbs. firstError is that of the first one that failed.
	succeeded  [api.VerbDeleteCollection + 1]int
	failed     int
	firstError error
	// retries counts the creations that were repeated after an error, such as lastRetried.
	retries     int
	lastRetried error
}

func (j *job) attach(d *driver, title string) {
	j.d, j.title, j.created = d, title, map[string]bool{}
	j.typed, j.dynamic = d.newClient(j.QPS, j.Burst), d.newClient(j.QPS, j.Burst)
	bucket := func() *client.TokenBucket {
		return client.NewTokenBucket(d.run.Cluster.Operator(), max(int64(j.QPS*1000), 1), j.Burst)
	}
	j.limiter, j.waitLimiter = bucket(), bucket()
}

// ownLabels returns the labels that everything has which the job creates in this run.
func (j *job) ownLabels() labels.Set {
	return labels.Set{labelJob: j.Name, labelUUID: j.d.uuid, labelRunID: j.runID}
}

// perform runs the job, and returns what it did.
func (j *job) perform(t *sim.Task) string {
	d := j.d
	if j.Type == kubevirtJob {
		return "not run"
	}
	began := d.run.Now()
	summary := d.results.begin(j.jobConfig, began)
	watchers := j.startWatchers(t)
	if d.measuring == nil && j.Incremental == nil {
		d.startMeasuring(t, j, j.title, d.metadata)
	}
	switch {
	case j.Incremental != nil:
		summary = j.runIncrements(t, summary)
	case j.Type == createJob:
		j.create(t, 0, j.Iterations)
		if j.churns() && !d.halted(t) {
			j.churn(t)
			summary.ChurnStart, summary.ChurnEnd = j.churnStart, j.churnEnd
		}
		j.verify(t, j.Iterations)
	default:
		j.runOnItems(t)
	}
	ends := map[closing]time.Time{afterJob: d.run.Now()}
	j.measureDuration(t, ends[afterJob].Sub(began))
	d.pause(t, j.Pause)
	ends[afterJobPause] = d.run.Now()
	if !j.Aggregate && !d.halted(t) {
		d.stopMeasuring(t)
	}
	ends[afterMeasurements] = d.run.Now()
	summary.End = ends[j.Closing]
	for _, w := range watchers {
		w.Stop()
	}
	if j.GC {
		j.collectGarbage(t)
	}
	return j.tally()
}

// tally returns what the job has done, and notes the requests that failed. kube-burner only logs those.
func (j *job) tally() string {
	if j.failed > 0 {
		j.d.remark(codeRequestsFailed, j.title, "job %s: %d requests failed, which alone does not fail kube-burner; the first: %v", j.title, j.failed, j.firstError)
	}
	n := j.succeeded
	text := fmt.Sprintf("created %d, patched %d, read %d, deleted %d", n[api.VerbCreate], n[api.VerbPatch], n[api.VerbGet], n[api.VerbDelete])
	if j.retries > 0 {
		text += fmt.Sprintf("; %d retries, the last after: %v", j.retries, j.lastRetried)
	}
	return text
}

// startWatchers starts the watches that only put load on the API server.
func (j *job) startWatchers(t *sim.Task) (all []*client.Informers) {
	for _, w := range j.Watchers {
		kind, _ := j.d.kindAt("", w.APIVersion, w.Kind) // The plan has checked it.
		r := j.d.served(t, kind)
		for i := 0; i < w.Replicas && !j.d.halted(t); i++ {
			j.waitLimiter.Wait(t)
			informers := client.NewInformers(j.d.client)
			informers.For(r, client.Options{LabelSelector: labels.SelectorFromSet(w.LabelSelector)})
			informers.Start()
			all = append(all, informers)
		}
	}
	for _, informers := range all {
		informers.WaitForSync(t)
	}
	return all
}
