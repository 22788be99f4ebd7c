package kubeburner

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// create runs the iterations from first up to end (pkg/burner/create.go).
func (j *job) create(t *sim.Task, first, end int) {
	groups := map[int][]*object{}
	for _, o := range j.objects {
		groups[o.Group.ID] = append(groups[o.Group.ID], o)
	}
	grouped := slices.ContainsFunc(j.objects, func(o *object) bool { return o.Group.ID > 0 })
	for i := first; i < end && (j.PreCreateNamespaces || grouped) && !j.d.halted(t); i++ {
		j.ensureNamespace(t, i)
	}
	if grouped {
		for _, id := range slices.Sorted(maps.Keys(groups)) {
			j.createGroup(t, first, end, groups[id])
		}
		return
	}
	var awaited orderedSet
	for i := first; i < end && !j.d.halted(t); i++ {
		namespace := j.iterate(t, i, j.objects)
		if j.PodWait && !j.WaitWhenFinished && (awaited.add(namespace) || !j.NamespacedIterations || namespace == "") {
			j.join(t)
			j.awaitAll(t, []string{namespace}, j.objects)
		}
		j.d.pause(t, j.IterationDelay)
	}
	j.join(t)
	if j.WaitWhenFinished {
		j.awaitAll(t, j.namespacesToAwait(first, end), j.objects)
	}
}

// createGroup runs all iterations for the objects of one group, and deletes those that ask for it.
func (j *job) createGroup(t *sim.Task, first, end int, group []*object) {
	for i := first; i < end && !j.d.halted(t); i++ {
		j.iterate(t, i, group)
		j.d.pause(t, j.IterationDelay)
	}
	j.join(t)
	if j.PodWait || j.WaitWhenFinished {
		for _, namespace := range j.namespacesToAwait(first, end) {
			j.awaitAll(t, []string{namespace}, group)
		}
	}
	var before, after time.Duration
	for _, o := range group {
		before, after = max(before, o.Group.PauseBeforeGC), max(after, o.Group.PauseAfterGC)
	}
	j.d.pause(t, before)
	if doomed := slices.DeleteFunc(slices.Clone(group), func(o *object) bool { return !o.Group.GC }); len(doomed) > 0 {
		j.deleteGroup(t, doomed)
		j.d.pause(t, after)
	}
}

// iterate starts the requests of an iteration, and returns its namespace.
func (j *job) iterate(t *sim.Task, i int, objects []*object) string {
	namespace := j.ensureNamespace(t, i)
	for _, o := range objects {
		if o.RunOnce && i > 0 || i%o.RepeatEvery != 0 {
			continue
		}
		for replica := 1; replica <= o.Replicas && j.admit(t); replica++ {
			if err := j.createReplica(t, o, namespace, i, replica); err != nil && !j.d.halted(t) {
				j.d.abort(err)
			}
		}
	}
	return namespace
}

func (j *job) createReplica(t *sim.Task, o *object, namespace string, iteration, replica int) error {
	documents, err := j.d.renderDocuments(j, o, iteration, replica)
	if err != nil {
		return err
	}
	var created api.Object
	var r *api.Resource
	decoded := j.d.poll(t, 100*time.Millisecond, discoveryPatience, func() bool {
		var unknown *api.ErrNotServed
		created, r, err = j.d.decodeObject(api.TableOf(j.d.run.Cluster.Simulation()), o.file, documents[o.document])
		return !errors.As(err, &unknown)
	})
	if !decoded || err != nil {
		return err
	}
	label(created, labels.Merge(j.labelsOf(o), labels.Set{
		labelIteration: strconv.Itoa(iteration), labelReplica: strconv.Itoa(replica), labelGroup: strconv.Itoa(o.Group.ID),
	}))
	switch own := created.GetNamespace(); {
	case !r.Namespaced:
		created.SetNamespace("")
	case own == "":
		created.SetNamespace(namespace)
	default:
		o.namespaces.add(own)
		o.unawaited.add(own)
	}
	if !slices.Contains(o.resources, r) {
		o.resources = append(o.resources, r)
	}
	j.start(creation(r, created))
	return nil
}

// labelsOf returns the labels that all objects of a template's document have.
func (j *job) labelsOf(o *object) labels.Set {
	return labels.Merge(j.ownLabels(), labels.Set{labelIndex: strconv.Itoa(o.index)})
}

// label adds labels that a new object does not have, and passes all of its labels on to its pods. The pods of Jobs get none.
func label(o api.Object, added labels.Set) {
	all := labels.Merge(added, o.GetLabels())
	o.SetLabels(all)
	switch o.(type) {
	case *appsv1.Deployment, *appsv1.DaemonSet, *appsv1.ReplicaSet, *appsv1.StatefulSet:
		template := api.PodTemplate(o)
		template.Labels = labels.Merge(template.Labels, all)
	}
	if set, ok := o.(*appsv1.StatefulSet); ok {
		set.Spec.Selector = cmp.Or(set.Spec.Selector, &metav1.LabelSelector{})
		set.Spec.Selector.MatchLabels = labels.Merge(set.Spec.Selector.MatchLabels, all)
	}
}

// namespaceOf returns the namespace of an iteration, or "" if the job needs none.
func (j *job) namespaceOf(iteration int) string {
	switch {
	case !j.needsNamespaces:
		return ""
	case j.NamespacedIterations:
		return fmt.Sprint(j.Namespace, "-", iteration/j.IterationsPerNamespace)
	}
	return j.Namespace
}

// namespacesToAwait returns the namespaces of some iterations, each once.
func (j *job) namespacesToAwait(first, end int) []string {
	var all orderedSet
	for i := first; i < end; i++ {
		all.add(j.namespaceOf(i))
	}
	return all.names
}

func (j *job) ensureNamespace(t *sim.Task, iteration int) string {
	name := j.namespaceOf(iteration)
	if name != "" && !j.created[name] {
		j.created[name] = true
		j.d.createNamespace(t, j.typed, metav1.ObjectMeta{Name: name, Labels: labels.Merge(j.ownLabels(), j.NamespaceLabels), Annotations: j.NamespaceAnnotations})
	}
	return name
}

// createNamespace creates a namespace unless it exists. It waits for the end of one that is being deleted.
func (d *driver) createNamespace(t *sim.Task, c *client.Client, meta metav1.ObjectMeta) {
	err := d.retry(t, backoff(5*time.Second, 5*time.Hour), func() error {
		_, err := client.Create(t, c, api.Namespaces, &corev1.Namespace{ObjectMeta: *meta.DeepCopy()})
		if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
			d.abort(err)
		}
		if apierrors.IsAlreadyExists(err) {
			if old, err := client.Get[*corev1.Namespace](t, c, api.Namespaces, "", meta.Name); err == nil && old.Status.Phase != corev1.NamespaceTerminating {
				return nil
			}
		}
		return err
	})
	if err != nil && !d.halted(t) {
		d.abort(err)
	}
}

// verify counts the objects if the job asks for it, and reports whether none is missing.
func (j *job) verify(t *sim.Task, iterations int) bool {
	const page = 500
	complete := true
	for _, o := range j.objects {
		if !j.Verify || o.Group.GC {
			continue
		}
		found := 0
		for _, r := range o.resources {
			j.countFailure(t, api.VerbList, j.d.retry(t, backoff(time.Second, time.Minute), func() error {
				items, err := list(t, j.dynamic, r, "", j.labelsOf(o).AsSelector(), page)
				found += len(items)
				return err
			}))
		}
		if found == o.count(iterations) || j.d.halted(t) {
			continue
		}
		complete = false
		what := fmt.Sprintf("verification found %d %s of %s, want %d", found, o.kind.Name, o.Template, o.count(iterations))
		if j.firstError != nil {
			what += fmt.Sprintf(" (the first error: %v)", j.firstError)
		}
		if j.ErrorOnVerify {
			j.d.fail("%s", what)
		} else {
			j.d.remark(codeTolerated, fmt.Sprint(j.title, " ", o.index), "job %s has errorOnVerify: false, and its %s", j.title, what)
		}
	}
	return complete
}

// countFailure counts a request that has failed, unless that is because the benchmark has ended.
func (j *job) countFailure(t *sim.Task, verb api.Verb, err error) {
	if err != nil && !j.d.halted(t) {
		j.count(verb, err)
	}
}
