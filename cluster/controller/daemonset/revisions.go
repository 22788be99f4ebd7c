package daemonset

import (
	"cmp"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/controller/history"
)

const hashLabel = appsv1.DefaultDaemonSetUniqueLabelKey

// findRevisions finds or creates the revision of the present template, gives it the highest number, and sets s.hash and s.old.
func (s *pass) findRevisions() error {
	all, err := s.claimRevisions()
	if err != nil {
		return err
	}
	var current []*appsv1.ControllerRevision
	number := int64(1)
	patch := s.patches.Of(s.ds)
	for _, r := range all {
		if history.Holds(r, patch) {
			current = append(current, r)
		} else {
			s.old = append(s.old, r)
			number = max(number, r.Revision+1)
		}
	}
	if len(current) == 0 {
		created, err := s.createRevision(patch, number)
		if err == nil {
			s.hash = created.Labels[hashLabel]
		}
		return err
	}
	r, err := s.keepOne(current)
	if err != nil {
		return err
	}
	s.hash = r.Labels[hashLabel]
	if r.Revision < number {
		next := api.Shallow(r)
		next.Revision = number
		_, err = client.Update(s.t, s.client, api.ControllerRevisions, next)
	}
	return err
}

// claimRevisions adopts and releases revisions, and labels those that lost their hash with their name.
func (s *pass) claimRevisions() ([]*appsv1.ControllerRevision, error) {
	m := &controller.Claimer{Client: s.client, Owner: s.ds, Selector: api.Selector(s.ds.Spec.Selector), Resource: api.ControllerRevisions}
	all, err := controller.Claim(s.t, m, history.Of(s.revisions, &s.ds.ObjectMeta))
	if err != nil {
		return nil, err
	}
	for i, r := range all {
		if r.Labels[hashLabel] != "" {
			continue
		}
		next := api.Shallow(r)
		next.Labels = api.With(r.Labels, hashLabel, r.Name)
		if all[i], err = client.Update(s.t, s.client, api.ControllerRevisions, next); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// createRevision writes the revision of the present template. If another one has its name, the collision count goes up and the
// next sync tries another hash.
func (s *pass) createRevision(patch []byte, number int64) (*appsv1.ControllerRevision, error) {
	hash := api.TemplateHash(&s.ds.Spec.Template, s.ds.Status.CollisionCount, s.env.Minor())
	r := &appsv1.ControllerRevision{
		ObjectMeta: metav1.ObjectMeta{
			Name: s.ds.Name + "-" + hash, Namespace: s.ds.Namespace, Labels: api.With(s.ds.Spec.Template.Labels, hashLabel, hash),
			Annotations: s.ds.Annotations, OwnerReferences: []metav1.OwnerReference{api.ControllerRef(s.ds)},
		},
		Data:     runtime.RawExtension{Raw: patch},
		Revision: number,
	}
	created, already := client.Create(s.t, s.client, api.ControllerRevisions, r)
	if !apierrors.IsAlreadyExists(already) {
		return created, already
	}
	found, err := client.Get[*appsv1.ControllerRevision](s.t, s.client, api.ControllerRevisions, r.Namespace, r.Name)
	if err != nil || history.Holds(found, patch) {
		return found, err
	}
	return nil, cmp.Or(s.countCollision(), already)
}

func (s *pass) countCollision() error {
	ds, err := client.Get[*appsv1.DaemonSet](s.t, s.client, api.DaemonSets, s.ds.Namespace, s.ds.Name)
	if err != nil {
		return err
	}
	known, count := api.Deref(s.ds.Status.CollisionCount, 0), api.Deref(ds.Status.CollisionCount, 0)
	if known != count {
		return fmt.Errorf("found a stale collision count (%d, expected %d) of DaemonSet %q while processing; will retry until it is updated",
			known, count, ds.Name)
	}
	next := api.Shallow(ds)
	next.Status.CollisionCount = new(count + 1)
	_, err = client.UpdateStatus(s.t, s.client, api.DaemonSets, next)
	return err
}

// keepOne keeps the newest of several revisions with the same template, which only adoption brings about: it moves the pods to it
// and deletes the others.
func (s *pass) keepOne(same []*appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	keep := slices.MaxFunc(same, history.Compare)
	if len(same) == 1 {
		return keep, nil
	}
	if _, err := s.podsByNode(); err != nil {
		return nil, err
	}
	label := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%q}}}`, hashLabel, keep.Labels[hashLabel])
	for _, pod := range s.pods {
		if pod.Labels[hashLabel] == keep.Labels[hashLabel] {
			continue
		}
		body := &api.PatchBody{Type: types.MergePatchType, Data: label, SizeBytes: len(label)}
		if _, err := client.Patch[*corev1.Pod](s.t, s.client, api.Pods, pod.Namespace, pod.Name, body, ""); err != nil {
			return nil, err
		}
	}
	for _, r := range same {
		if r.Name == keep.Name {
			continue
		}
		if err := s.deleteRevision(r); err != nil {
			return nil, err
		}
	}
	return keep, nil
}

func (s *pass) deleteRevision(r *appsv1.ControllerRevision) error {
	return client.Delete(s.t, s.client, api.ControllerRevisions, r.Namespace, r.Name, &metav1.DeleteOptions{})
}

// truncateHistory deletes the oldest revisions beyond the limit that no pod has.
func (s *pass) truncateHistory() error {
	excess := len(s.old) - int(*s.ds.Spec.RevisionHistoryLimit)
	if excess <= 0 {
		return nil
	}
	if _, err := s.podsByNode(); err != nil {
		return err
	}
	live := map[string]bool{}
	for _, pod := range s.pods {
		live[pod.Labels[hashLabel]] = true
	}
	slices.SortFunc(s.old, history.Compare)
	for _, r := range s.old {
		if excess == 0 {
			break
		}
		if live[r.Labels[hashLabel]] {
			continue
		}
		if err := s.deleteRevision(r); err != nil {
			return fmt.Errorf("failed to clean up revisions of DaemonSet: %w", err)
		}
		excess--
	}
	return nil
}
