package kubeburner

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// item is an object that churn deletes.
type item struct {
	resource *api.Resource
	api.Object
}

// churn deletes a share of what the job has created and creates it again, in cycles (pkg/burner/create.go).
func (j *job) churn(t *sim.Task) {
	d := j.d
	j.churnStart = d.run.Now()
	var cycle func()
	switch {
	case j.Churn.Mode == churnNamespaces && j.needsNamespaces:
		cycle = j.namespaceChurn(t)
	case j.Churn.Mode == churnObjects && slices.ContainsFunc(j.objects, func(o *object) bool { return o.Churn }):
		cycle = func() { j.churnObjects(t) }
	}
	if cycle == nil {
		d.remark(codeNothingSelected, j.title+" churn", "job %s has no %s to churn", j.title, j.Churn.Mode)
	}
	for n := 0; cycle != nil && !d.halted(t); n++ {
		if c := j.Churn; c.Cycles > 0 && n >= c.Cycles || c.Duration > 0 && d.run.Now().Sub(j.churnStart) >= c.Duration {
			break
		}
		cycle()
		d.pause(t, j.Churn.Delay)
	}
	j.churnEnd = d.run.Now()
}

// share returns how many of n things a cycle deletes.
func (j *job) share(n int) int { return min(max(j.Churn.Percent*n/100, 1), n) }

// namespaceChurn returns a cycle that replaces consecutive namespaces, or nil if there are none. Like kube-burner, it takes the
// position of a namespace for the iteration that filled it.
func (j *job) namespaceChurn(t *sim.Task) func() {
	namespaces, err := list(t, j.typed, api.Namespaces, "", j.ownLabels().AsSelector(), 0)
	j.countFailure(t, api.VerbList, err)
	number := func(o api.Object) int {
		n, _ := strconv.Atoi(o.GetName()[strings.LastIndex(o.GetName(), "-")+1:])
		return n
	}
	slices.SortStableFunc(namespaces, func(a, b api.Object) int { return cmp.Compare(number(a), number(b)) })
	// Namespaces that share an object of the cluster are replaced together.
	unit := 1
	for _, o := range j.objects {
		unit = max(unit, o.RepeatEvery)
	}
	count := min((j.share(len(namespaces))+unit-1)/unit, len(namespaces)/unit) * unit
	if count == 0 {
		return nil
	}
	requirement, _ := labels.NewRequirement(labelChurn, selection.Exists, nil) // The key is valid.
	marked, shared := labels.NewSelector().Add(*requirement), j.sharedObjects(t)
	return func() {
		first := unit * int(j.d.draws.Int63n(purposeChurn, int64((len(namespaces)-count)/unit+1)))
		for _, n := range namespaces[first : first+count] {
			j.mark(t, item{api.Namespaces, n})
			delete(j.created, n.GetName())
		}
		var deleted []item
		for i := first; i < first+count; i++ {
			for _, o := range shared[i] {
				j.mark(t, o)
			}
			deleted = append(deleted, shared[i]...)
		}
		for _, o := range j.objects {
			if !o.kind.Namespaced {
				j.deleteAll(t, o, []string{""}, marked)
			}
		}
		j.d.deleteNamespaces(t, j.typed, marked)
		j.awaitGone(t, deleted)
		j.d.pause(t, j.Churn.DeleteDelay)
		j.create(t, first, first+count)
	}
}

// sharedObjects returns the job's objects without a namespace, by the iteration that created them.
func (j *job) sharedObjects(t *sim.Task) map[int][]item {
	all := map[int][]item{}
	for _, o := range j.objects {
		if o.kind.Namespaced {
			continue
		}
		for _, found := range j.itemsOf(t, o) {
			i := numberIn(found, labelIteration)
			all[i] = append(all[i], found)
		}
	}
	return all
}

// itemsOf lists what exists of a template's document.
func (j *job) itemsOf(t *sim.Task, o *object) (all []item) {
	for _, r := range o.resources {
		found, err := list(t, j.dynamic, r, "", j.labelsOf(o).AsSelector(), 0)
		j.countFailure(t, api.VerbList, err)
		for _, f := range found {
			all = append(all, item{r, f})
		}
	}
	return all
}

// mark gives an object the label by which a cycle deletes it.
func (j *job) mark(t *sim.Task, o item) {
	if j.d.halted(t) {
		return
	}
	c, request := j.dynamic, requestFor(api.VerbPatch, o.resource, o)
	if o.resource == api.Namespaces {
		c = j.typed
	}
	request.Patch = &api.PatchBody{Type: types.MergePatchType, Data: []byte(`{"metadata":{"labels":{"` + labelChurn + `":""}}}`)}
	_, err := c.Do(t, &request)
	j.countFailure(t, api.VerbPatch, err)
}

// churnObjects replaces the oldest objects of each template by copies of themselves.
func (j *job) churnObjects(t *sim.Task) {
	byAge := func(a, b item) int { return a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time) }
	var deleted []item
	for _, o := range j.objects {
		if !o.Churn {
			continue
		}
		items := j.itemsOf(t, o)
		slices.SortStableFunc(items, byAge)
		for i := 0; i < j.share(len(items)) && j.admit(t); i++ {
			request := requestFor(api.VerbDelete, items[i].resource, items[i])
			request.Delete = foreground()
			j.start(request)
			if deleted = append(deleted, items[i]); o.namespace != "" {
				o.unawaited.add(items[i].GetNamespace())
			}
		}
		j.join(t)
	}
	slices.SortStableFunc(deleted, byAge)
	j.awaitGone(t, deleted)
	j.d.pause(t, j.Churn.DeleteDelay)
	var namespaces orderedSet
	for i := 0; i < len(deleted) && j.admit(t); i++ {
		j.start(creation(deleted[i].resource, asNew(deleted[i].Object)))
		if namespace := deleted[i].GetNamespace(); namespace != "" {
			namespaces.add(namespace)
		}
	}
	j.join(t)
	for _, namespace := range namespaces.names {
		j.awaitAll(t, []string{namespace}, j.objects)
	}
}

// asNew returns a copy of a stored object that can be created. As with kube-burner, a pod keeps its node, and a Service its address.
func asNew(stored api.Object) api.Object {
	o := stored.DeepCopyObject().(api.Object)
	m := api.Meta(o)
	m.ResourceVersion, m.UID, m.Generation = "", "", 0
	m.DeletionTimestamp, m.DeletionGracePeriodSeconds, m.Finalizers, m.OwnerReferences, m.ManagedFields = nil, nil, nil, nil, nil
	if job, ok := o.(*batchv1.Job); ok {
		delete(job.Spec.Template.Labels, batchv1.ControllerUidLabel)
		delete(job.Spec.Template.Labels, "controller-uid")
		if job.Spec.Selector != nil {
			delete(job.Spec.Selector.MatchLabels, batchv1.ControllerUidLabel)
		}
	}
	return o
}

// awaitGone asks for each object until it is not found.
func (j *job) awaitGone(t *sim.Task, items []item) {
	j.d.each(t, len(items), len(items), func(t *sim.Task, i int) {
		gone := j.d.poll(t, time.Second, j.d.in.Timeout, func() bool {
			j.limiter.Wait(t)
			request := requestFor(api.VerbGet, items[i].resource, items[i])
			_, err := j.dynamic.Do(t, &request)
			return apierrors.IsNotFound(err)
		})
		if !gone {
			j.d.fail("%s %s was not deleted", items[i].resource.Kind, api.KeyOf(items[i].Object))
		}
	})
}
