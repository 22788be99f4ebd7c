package kubeburner

import (
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// discoveryPatience is how long a job waits for a kind whose definition it has just created. It stands for kube-burner's discovery.
const discoveryPatience = 10 * time.Second

// lookUp returns the run's row for a kind of the plan, or nil if the kind is not served now.
func (d *driver) lookUp(kind *api.Resource) *api.Resource {
	return api.TableOf(d.run.Cluster.Simulation()).ForKind(kind.APIVersion(), kind.Kind)
}

// served is like lookUp, but waits for the kind. If it returns nil, the task is halted.
func (d *driver) served(t *sim.Task, kind *api.Resource) (r *api.Resource) {
	found := d.poll(t, 100*time.Millisecond, discoveryPatience, func() bool {
		r = d.lookUp(kind)
		return r != nil
	})
	if !found && !d.halted(t) {
		d.abort(&api.ErrNotServed{APIVersion: kind.APIVersion(), Kind: kind.Kind})
	}
	return r
}

// backoff returns the pauses between kube-burner's attempts. They triple, and all but the last are below a third of limit
// (RetryWithExponentialBackOff in pkg/util).
func backoff(first, limit time.Duration) (pauses []time.Duration) {
	for pause := first; 3*pause < limit; pause *= 3 {
		pauses = append(pauses, pause)
	}
	return pauses
}

// retry calls attempt until it succeeds or the pauses are used up, and returns the last error.
func (d *driver) retry(t *sim.Task, pauses []time.Duration, attempt func() error) error {
	err := attempt()
	for ; err != nil && len(pauses) > 0 && !d.halted(t); pauses = pauses[1:] {
		t.Sleep(pauses[0])
		err = attempt()
	}
	return err
}

// list returns objects in pages of a size, or in one request if it is 0.
func list(t *sim.Task, c *client.Client, r *api.Resource, namespace string, selector labels.Selector, page int64) (all []api.Object, err error) {
	for next := ""; ; {
		response, err := c.Do(t, &api.Request{Verb: api.VerbList, Resource: r, Namespace: namespace, LabelSelector: selector, Limit: page, Continue: next})
		if err != nil {
			return nil, err
		}
		if all, next = append(all, response.List.Items...), response.List.Continue; next == "" {
			return all, nil
		}
	}
}

// start sends a request for an object without waiting for the answer. A creation is repeated after errors.
func (j *job) start(r api.Request) {
	var pauses []time.Duration
	if r.Verb == api.VerbCreate {
		pauses = backoff(time.Second, j.MaxWait)
	}
	r.FieldValidation = metav1.FieldValidationWarn
	j.pending++
	j.idle.Clear()
	j.attempt(r, pauses)
}

func (j *job) attempt(r api.Request, pauses []time.Duration) {
	sent := r // The client keeps what it is given.
	j.dynamic.Start(&sent, func(_ *api.Response, err error) {
		if r.Verb == api.VerbPatch && apierrors.IsForbidden(err) {
			j.d.abort(err)
		}
		if err != nil && len(pauses) > 0 && j.d.fatal == nil && !apierrors.IsAlreadyExists(err) && !apierrors.IsNotFound(err) {
			j.retries, j.lastRetried = j.retries+1, err
			j.dynamic.Process().After(pauses[0], func() { j.attempt(r, pauses[1:]) })
			return
		}
		j.count(r.Verb, err)
		if j.pending--; j.pending == 0 {
			j.idle.Set()
		}
	})
}

func (j *job) count(verb api.Verb, err error) {
	if err == nil {
		j.succeeded[verb]++
	} else if j.failed++; j.firstError == nil {
		j.firstError = fmt.Errorf("%s: %w", verb, err)
	}
}

// join waits for the requests that were started.
func (j *job) join(t *sim.Task) {
	if j.pending > 0 && !j.d.halted(t) && t.Wait(sim.Forever, &j.idle) < 0 && j.lastRetried != nil {
		j.d.fail("%d objects were not created: %w", j.pending, j.lastRetried)
	}
}

// admit waits for the job's limiter, and reports whether the job goes on.
func (j *job) admit(t *sim.Task) bool {
	if !j.d.halted(t) {
		j.limiter.Wait(t)
	}
	return !j.d.halted(t)
}

// requestFor returns a request for an existing object.
func requestFor(verb api.Verb, r *api.Resource, o api.Object) api.Request {
	return api.Request{Verb: verb, Resource: r, Namespace: o.GetNamespace(), Name: o.GetName()}
}

// creation returns the request that creates an object.
func creation(r *api.Resource, o api.Object) api.Request {
	request := requestFor(api.VerbCreate, r, o)
	request.Object = o
	return request
}

func foreground() *metav1.DeleteOptions {
	return &metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationForeground)}
}
