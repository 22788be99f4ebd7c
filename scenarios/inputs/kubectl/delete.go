package kubectl

import (
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
)

var propagations = map[string]metav1.DeletionPropagation{
	"background": metav1.DeletePropagationBackground, "foreground": metav1.DeletePropagationForeground, "orphan": metav1.DeletePropagationOrphan,
	"true": metav1.DeletePropagationBackground, "false": metav1.DeletePropagationOrphan,
}

func runDelete(e *execution) error {
	options, err := e.deleteOptions()
	if err != nil {
		return err
	}
	if e.options.force {
		e.printf("Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. " +
			"The resource may continue to run on the cluster indefinitely.")
	}
	if e.options.hasSources() && len(e.objects) == 0 {
		return e.nothingFound()
	}
	// All are deleted before any is waited for.
	var gone []deleted
	remove := func(t target, _ []string) error {
		uid, err := e.remove(t, options)
		if err == nil {
			gone = append(gone, deleted{target: t, uid: uid})
		}
		return err
	}
	if len(e.objects) > 0 {
		err = e.forEach(func(m Manifest) error {
			meta := api.Meta(m.object)
			if err := remove(target{resource: m.resource, namespace: meta.Namespace, name: meta.Name}, nil); err != nil {
				return m.failed("deleting", err)
			}
			return nil
		})
	} else {
		err = e.each(remove)
	}
	if err != nil || !e.options.wait {
		return err
	}
	for _, d := range gone {
		if err := e.awaitEnd(d); err != nil {
			return err
		}
	}
	return nil
}

// deleteOptions reads the flags as kubectl does: only --force deletes at once.
func (e *execution) deleteOptions() (*metav1.DeleteOptions, error) {
	propagation, ok := propagations[e.options.cascade]
	if !ok {
		return nil, errors.New("--cascade must be background, foreground or orphan")
	}
	options := &metav1.DeleteOptions{PropagationPolicy: &propagation}
	switch grace := e.options.gracePeriod; {
	case e.options.force && grace > 0:
		return nil, errors.New("--force and --grace-period greater than 0 cannot be specified together")
	case e.options.force:
		options.GracePeriodSeconds = new(int64(0))
	case grace >= 0:
		options.GracePeriodSeconds = new(max(grace, 1))
	}
	return options, nil
}

// deleted is an object that has been asked to go.
type deleted struct {
	target
	uid types.UID
}

// remove deletes one object and returns its uid, or "" if it is gone already.
func (e *execution) remove(t target, options *metav1.DeleteOptions) (types.UID, error) {
	response, err := e.client.Do(e.task, &api.Request{Verb: api.VerbDelete, Resource: t.resource, Namespace: t.namespace, Name: t.name, Delete: options})
	if apierrors.IsNotFound(err) && (e.options.ignoreNotFound || e.options.all || e.options.hasSelector()) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	how, where := "deleted", ""
	if e.options.force {
		how = "force deleted"
	}
	if t.namespace != "" {
		where = " from " + t.namespace + " namespace"
	}
	e.printf("%s %q %s%s", show.KindName(t.resource), t.name, how, where)
	if response.Object == nil {
		return "", nil
	}
	return response.Object.GetUID(), nil
}

func (e *execution) awaitEnd(d deleted) error {
	d.listed = nil
	if o, err := e.get(d.target); apierrors.IsNotFound(err) || err == nil && o.GetUID() != d.uid {
		return nil
	} else if err != nil {
		return err
	}
	return e.await(d.target, e.options.timeout, holding, func(o api.Object) (bool, error) { return o == nil || o.GetUID() != d.uid, nil })
}

// holding says why an object that was deleted is still there.
func holding(o api.Object) string {
	switch {
	case o.GetDeletionTimestamp() == nil:
		return "it is not being deleted"
	case len(o.GetFinalizers()) > 0:
		return "it is being deleted and has finalizers: " + strings.Join(o.GetFinalizers(), ", ")
	}
	return "it is being deleted"
}
