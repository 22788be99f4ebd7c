package clusterloader

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// replicasKey identifies the replicas of an object in a namespace. Phases that agree in it act on the same objects.
type replicasKey struct{ namespace, basename, group, kind string }

func (o *object) key(namespace string) replicasKey {
	return replicasKey{namespace, o.Basename, o.kinds[0].GroupVersionKind().Group, o.kinds[0].Kind}
}

func namespaceName(prefix string, i int) string { return fmt.Sprintf("%s-%d", prefix, i) }

// namespacesOf returns the namespaces of a phase. The empty name stands for objects that are in none.
func (t *test) namespacesOf(p *phase) (all []string) {
	switch {
	case p.NamespaceList != nil:
		return p.NamespaceList
	case p.NamespaceRange == nil:
		return []string{""}
	}
	for i := p.NamespaceRange.Min; i <= p.NamespaceRange.Max; i++ {
		all = append(all, namespaceName(api.Deref(p.NamespaceRange.Basename, t.Namespace.Prefix), i))
	}
	return all
}

// runPhase brings the number of bundles in each namespace to what the phase says. If that is their number already, it patches them.
func (d *driver) runPhase(t *sim.Task, p *phase, failed *errorList) {
	if len(p.ObjectBundle) == 0 {
		return
	}
	var actions []func(*sim.Task)
	namespaces, want := d.namespacesOf(p), p.ReplicasPerNamespace
	for _, namespace := range namespaces {
		have, err := d.countBundles(t, p, namespace)
		if err != nil {
			failed.add(err)
			return
		}
		from, to, write := have, want, d.create
		if have == want {
			from, write = 0, d.patch
		}
		for i := from; i < to; i++ {
			actions = append(actions, func(t *sim.Task) { failed.add(d.writeBundle(t, p, namespace, i, write)) })
		}
		for i := want; i < have; i++ {
			actions = append(actions, func(t *sim.Task) { failed.add(d.deleteBundle(t, p, namespace, i)) })
		}
	}
	d.pace(t, p.tuning, actions)
	for _, namespace := range namespaces {
		for _, o := range p.ObjectBundle {
			d.replicas[o.key(namespace)] = want
		}
	}
}

// countBundles returns how many replicas the objects of a phase have in a namespace, which must be the same for all.
func (d *driver) countBundles(t *sim.Task, p *phase, namespace string) (count int, err error) {
	for i, o := range p.ObjectBundle {
		n, known := d.replicas[o.key(namespace)]
		if !known && o.ListUnknownObjectOptions != nil {
			if n, err = d.countUnknown(t, o, namespace); err != nil {
				return 0, fmt.Errorf("listing %s in namespace %s: %w", o.Basename, namespace, err)
			}
		}
		if i > 0 && n != count {
			return 0, fmt.Errorf("the objects of a bundle must have the same number of replicas: %s has %d, and %s has %d", o.Basename, n, p.ObjectBundle[0].Basename, count)
		}
		count = n
	}
	return count, nil
}

// countUnknown counts objects that the test has not created itself.
func (d *driver) countUnknown(t *sim.Task, o *object, namespace string) (int, error) {
	selector, err := metav1.LabelSelectorAsSelector(o.ListUnknownObjectOptions.LabelSelector)
	if err != nil || o.ListUnknownObjectOptions.LabelSelector == nil {
		selector = nil // The selector was checked. Without one, everything is listed.
	}
	r, err := d.resourceOf(o.kinds[0])
	if err != nil {
		return 0, err
	}
	all, err := d.list(t, r, client.Options{Namespace: namespace, LabelSelector: selector})
	return len(all), err
}

func (d *driver) resourceOf(kind metav1.TypeMeta) (*api.Resource, error) {
	if r := d.kinds.ForKind(kind.APIVersion, kind.Kind); r != nil {
		return r, nil
	}
	return nil, &api.ErrNotServed{APIVersion: kind.APIVersion, Kind: kind.Kind}
}

// writeBundle creates or patches the objects of a bundle in order, until one fails.
func (d *driver) writeBundle(t *sim.Task, p *phase, namespace string, index int, write func(*sim.Task, manifest, string) error) error {
	for _, o := range p.ObjectBundle {
		all, err := d.templates.manifests(d.kinds, o, d.variables, namespace, index)
		for _, m := range all {
			err = errors.Join(err, write(t, m, namespace))
		}
		if err != nil {
			return fmt.Errorf("%s %s: %w", o.kinds[0].Kind, api.Key(namespace, o.objectName(index)), err)
		}
	}
	return nil
}

func (d *driver) create(t *sim.Task, m manifest, namespace string) error {
	c := d.nextClient()
	return retry(t, apierrors.IsAlreadyExists, func() error {
		_, err := c.Do(t, &api.Request{Verb: api.VerbCreate, Resource: m.resource, Namespace: namespace, Name: m.object.GetName(), Object: m.object})
		return err
	})
}

// patch reads the object and sends what the manifest adds or changes as a merge patch. It removes no field.
func (d *driver) patch(t *sim.Task, m manifest, namespace string) error {
	c, name := d.nextClient(), m.object.GetName()
	var wanted map[string]json.RawMessage
	var metadata map[string]json.RawMessage
	if err := json.Unmarshal(m.json, &wanted); err != nil {
		return err
	}
	delete(wanted, "apiVersion") // Objects in the simulation have neither.
	delete(wanted, "kind")
	if json.Unmarshal(wanted["metadata"], &metadata) == nil {
		delete(metadata, "name")
		wanted["metadata"] = compactJSON(metadata)
	}
	return retry(t, nil, func() error {
		current, err := client.Get[api.Object](t, c, m.resource, namespace, name)
		if err != nil {
			return err
		}
		data, err := jsonmergepatch.CreateThreeWayJSONMergePatch(nil, compactJSON(wanted), compactJSON(current))
		if err == nil {
			_, err = client.Patch[api.Object](t, c, m.resource, namespace, name, &api.PatchBody{Type: types.MergePatchType, Data: data}, "")
		}
		return err
	})
}

// deleteBundle deletes the objects of a bundle in reverse order.
func (d *driver) deleteBundle(t *sim.Task, p *phase, namespace string, index int) (failure error) {
	background := metav1.DeletePropagationBackground
	for _, o := range slices.Backward(p.ObjectBundle) {
		for _, kind := range o.kinds {
			r, err := d.resourceOf(kind)
			if err == nil {
				c := d.nextClient()
				err = retry(t, apierrors.IsNotFound, func() error {
					return client.Delete(t, c, r, namespace, o.objectName(index), &metav1.DeleteOptions{PropagationPolicy: &background})
				})
			}
			if err != nil {
				failure = errors.Join(failure, fmt.Errorf("deleting %s %s: %w", kind.Kind, api.Key(namespace, o.objectName(index)), err))
			}
		}
	}
	return failure
}
