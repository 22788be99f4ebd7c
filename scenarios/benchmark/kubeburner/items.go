package kubeburner

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// runOnItems runs a job that deletes, patches or reads the objects that it selects (pkg/burner/utils.go).
func (j *job) runOnItems(t *sim.Task) {
	if j.ExecutionMode == parallel {
		j.runParallel(t)
		return
	}
	for i := 0; i < j.Iterations && !j.d.halted(t); i++ {
		for _, o := range j.objects {
			j.handle(t, o, j.selectItems(t, o), i)
			j.join(t)
			if j.ObjectWait {
				j.await(t, "", o)
			}
			if j.Type == deleteJob && j.WaitForDeletion && !j.d.halted(t) {
				j.d.awaitAbsence(t, j.dynamic, o.resources[0], "", labels.SelectorFromSet(o.LabelSelector), 2*time.Second)
			}
			j.d.pause(t, j.ObjectDelay)
		}
		if j.WaitWhenFinished {
			j.awaitAll(t, []string{""}, j.objects)
		}
		j.d.pause(t, j.IterationDelay)
	}
}

// runParallel selects once. kube-burner then starts all requests at once, and they queue in its limiter.
func (j *job) runParallel(t *sim.Task) {
	items := make([][]api.Object, len(j.objects))
	for i, o := range j.objects {
		items[i] = j.selectItems(t, o)
	}
	for i, o := range j.objects {
		for iteration := 0; iteration < j.Iterations && len(items[i]) > 0 && !j.d.halted(t); iteration++ {
			j.handle(t, o, items[i], iteration)
		}
	}
	j.join(t)
	j.awaitAll(t, []string{""}, j.objects)
}

// selectItems lists the objects of an entry, and sets its resource.
func (j *job) selectItems(t *sim.Task, o *object) (items []api.Object) {
	r := j.d.served(t, o.kind)
	if j.d.halted(t) {
		return nil
	}
	o.resources = []*api.Resource{r}
	err := j.d.retry(t, backoff(time.Second, j.MaxWait), func() (err error) {
		items, err = list(t, j.dynamic, r, "", labels.SelectorFromSet(o.LabelSelector), 0)
		return err
	})
	switch requests := len(items) * j.Iterations; {
	case j.d.halted(t):
	case err != nil:
		j.d.fail("%s cannot be listed: %w", r.Name, err)
	case requests > format.MaxObjects:
		j.d.abort(fmt.Errorf("the job would send %d requests: want at most %d, which is Fauxkube's limit", requests, format.MaxObjects))
	case requests == 0:
		j.d.remark(codeNothingSelected, fmt.Sprint(j.title, " ", o.index), "job %s found no %s with the labels %s", j.title, r.Name, labels.Set(o.LabelSelector))
	}
	return items
}

var verbs = map[jobType]api.Verb{deleteJob: api.VerbDelete, patchJob: api.VerbPatch, readJob: api.VerbGet}

// handle starts a request for each item.
func (j *job) handle(t *sim.Task, o *object, items []api.Object, iteration int) {
	for i := 0; i < len(items) && j.admit(t); i++ {
		request := requestFor(verbs[j.Type], o.resources[0], items[i])
		if j.Type == patchJob {
			patch, err := j.d.renderPatch(j, o, iteration)
			if err != nil {
				j.d.abort(err)
				return
			}
			if request.Patch, request.Bounded = patch, true; patch.IsServerSideApply() {
				request.FieldManager = "kube-controller-manager" // kube-burner applies under this name.
			}
		}
		j.start(request)
	}
}
