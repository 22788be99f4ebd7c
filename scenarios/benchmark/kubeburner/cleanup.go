package kubeburner

import (
	"maps"
	"slices"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// collectGarbage deletes everything with the job's name, also from earlier runs: first what is outside of its namespaces, then these.
func (j *job) collectGarbage(t *sim.Task) {
	selector := labels.Set{labelJob: j.Name}.AsSelector()
	for _, o := range j.objects {
		switch {
		case !j.admit(t):
			return
		case !o.kind.Namespaced:
			j.deleteAll(t, o, []string{""}, selector)
		case o.namespace != "":
			o.namespaces.add(o.namespace)
			j.deleteAll(t, o, o.namespaces.names, selector)
			j.awaitDeleted(t, o, o.namespaces.names, selector)
		}
	}
	namespaces, err := list(t, j.typed, api.Namespaces, "", selector, 0)
	j.countFailure(t, api.VerbList, err)
	for _, n := range namespaces {
		delete(j.created, n.GetName())
		if j.d.Global.DeletionStrategy == byResource {
			j.empty(t, n.GetName(), selector)
		}
	}
	j.d.deleteNamespaces(t, j.typed, selector)
}

// empty deletes the job's objects in a namespace, kind by kind.
func (j *job) empty(t *sim.Task, namespace string, selector labels.Selector) {
	for _, o := range j.objects {
		if o.kind.Namespaced {
			j.deleteAll(t, o, []string{namespace}, selector)
		}
	}
	for _, o := range j.objects {
		if o.kind.Namespaced && (o.Churn || !j.churns()) {
			j.awaitDeleted(t, o, []string{namespace}, selector)
		}
	}
}

// deleteGroup deletes the objects of a group that have gc.
func (j *job) deleteGroup(t *sim.Task, group []*object) {
	selector := labels.Merge(j.ownLabels(), labels.Set{labelGroup: strconv.Itoa(group[0].Group.ID)}).AsSelector()
	places := func(o *object) []string {
		if !o.kind.Namespaced {
			return []string{""}
		}
		return append(slices.Sorted(maps.Keys(j.created)), o.namespaces.names...)
	}
	for _, o := range group {
		j.deleteAll(t, o, places(o), selector)
	}
	for _, o := range group {
		if j.WaitForDeletion && o.kind.Namespaced {
			j.awaitDeleted(t, o, places(o), selector)
		}
	}
}

// resourcesOf returns the resources that may have objects of o now.
func (j *job) resourcesOf(o *object) (all []*api.Resource) {
	kinds := o.resources
	if len(kinds) == 0 {
		kinds = []*api.Resource{o.kind}
	}
	for _, kind := range kinds {
		if r := j.d.lookUp(kind); r != nil {
			all = append(all, r)
		}
	}
	return all
}

func (j *job) deleteAll(t *sim.Task, o *object, namespaces []string, selector labels.Selector) {
	for _, r := range j.resourcesOf(o) {
		for _, namespace := range namespaces {
			if j.d.halted(t) {
				return
			}
			if r == api.Namespaces { // They have no deletecollection.
				j.d.deleteNamespaces(t, j.dynamic, selector)
				continue
			}
			_, err := j.dynamic.Do(t, &api.Request{Verb: api.VerbDeleteCollection, Resource: r, Namespace: namespace, LabelSelector: selector, Delete: foreground()})
			if err != nil && !apierrors.IsNotFound(err) && !j.d.halted(t) {
				j.d.remark(codeTolerated, j.title+" "+r.Name, "job %s could not clean up its %s, which does not fail kube-burner: %v", j.title, r.Name, err)
			}
		}
	}
}

func (j *job) awaitDeleted(t *sim.Task, o *object, namespaces []string, selector labels.Selector) {
	for _, r := range j.resourcesOf(o) {
		for _, namespace := range namespaces {
			j.d.awaitAbsence(t, j.dynamic, r, namespace, selector, time.Second)
		}
	}
}

// awaitAbsence polls until no object is left, for as long as the benchmark may take.
func (d *driver) awaitAbsence(t *sim.Task, c *client.Client, r *api.Resource, namespace string, selector labels.Selector, interval time.Duration) {
	var left []api.Object
	gone := d.poll(t, interval, d.in.Timeout, func() bool {
		items, err := list(t, c, r, namespace, selector, 0)
		if err == nil {
			left = items
		}
		return err == nil && len(items) == 0 || apierrors.IsNotFound(err)
	})
	if !gone && len(left) > 0 {
		d.fail("%d %s were not deleted, such as %s", len(left), r.Name, api.KeyOf(left[0]))
	}
}

// deleteNamespaces deletes namespaces one after the other, and waits until they are gone.
func (d *driver) deleteNamespaces(t *sim.Task, c *client.Client, selector labels.Selector) {
	namespaces, err := list(t, c, api.Namespaces, "", selector, 0)
	for i := 0; i < len(namespaces) && err == nil && !d.halted(t); i++ {
		if err = client.Delete(t, c, api.Namespaces, "", namespaces[i].GetName(), nil); apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
			err = nil // It is gone, or being deleted.
		}
	}
	switch {
	case d.halted(t):
	case err != nil:
		d.remark(codeTolerated, "namespaces", "namespaces were not deleted, which does not fail kube-burner: %v", err)
	case len(namespaces) > 0:
		d.awaitAbsence(t, c, api.Namespaces, "", selector, time.Second)
	}
}
