package statefulset

import (
	"errors"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/controller/history"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Controller is the StatefulSet controller.
type Controller struct {
	env      *controller.Env
	client   *client.Client
	recorder *client.Recorder
	owned    controller.Owned
	queue    *client.WorkQueue[string]
	written  *controller.Consistency
	patches  history.Patches
	workers  int
	syncCost host.Op

	sets, podInformer, claimInformer, revisions *client.Informer

	wantedBySet map[string]*wantedPods

	// Planted bugs.
	killsAtOnce, ignoresOrder, collidesWithItself, usesDyingClaims bool
}

// New returns a controller with a number of workers. It has not been started.
func New(workers int) controller.Controller {
	return &Controller{workers: workers, wantedBySet: map[string]*wantedPods{}}
}

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env = env
	c.killsAtOnce, c.ignoresOrder = env.Planted("statefulset/kills-at-once"), env.Planted("statefulset/ignores-order")
	c.collidesWithItself = env.Planted("statefulset/collides-with-itself")
	c.usesDyingClaims = env.Planted("statefulset/uses-dying-claims")
	c.client = env.NewClient("statefulset-controller")
	c.recorder = env.Recorder(c.client, "statefulset-controller")
	c.queue = client.NewWorkQueue[string](env.Process, "statefulset", client.QueueConfig{})
	c.syncCost = env.Process.Op("kcm.statefulset.sync")
	c.podInformer = env.Informers.For(api.Pods, client.Options{})
	c.sets = env.Informers.For(api.StatefulSets, client.Options{})
	c.claimInformer = env.Informers.For(api.PersistentVolumeClaims, client.Options{})
	c.revisions = env.Informers.For(api.ControllerRevisions, client.Options{})
	c.written = controller.NewConsistency(env.Position)
	c.owned = controller.Owned{
		Owners: c.sets, Queue: c.queue,
		MinReadySeconds: func(set api.Object) int32 { return set.(*appsv1.StatefulSet).Spec.MinReadySeconds },
	}
	controller.AddPodIndices(c.podInformer)
	history.AddIndex(c.revisions)
	c.watch()
	loop := controller.Workers[string]{Name: "statefulset", Queue: c.queue, Count: c.workers, Sync: c.sync}
	loop.Setting = "concurrent-statefulset-syncs"
	loop.Run(env.Process, env.Synced(c.podInformer, c.sets, c.claimInformer, c.revisions))
}

func (c *Controller) watch() {
	enqueue := func(set api.Object) { c.queue.Add(api.KeyOf(set)) }
	c.sets.OnEvent(client.Handler{
		Add:    enqueue,
		Update: func(_, cur api.Object) { enqueue(cur) },
		Delete: func(set api.Object) {
			c.patches.Forget(set.GetUID())
			enqueue(set)
		},
	})
	c.podInformer.OnEvent(client.Handler{Add: c.owned.Added, Update: c.owned.Updated, Delete: c.owned.Deleted})
}

// pass is one sync of one StatefulSet.
type pass struct {
	*Controller
	t   *sim.Task
	set *appsv1.StatefulSet
	now time.Time

	pods              []*corev1.Pod
	replicas, surplus []*corev1.Pod // by ordinal, and from the highest ordinal down; some replicas are still to be created
	firstUnavailable  *corev1.Pod
	wanted            *wantedPods

	all              []*appsv1.ControllerRevision // from old to new
	current, updated *appsv1.ControllerRevision
	collisions       int32

	status appsv1.StatefulSetStatus
}

func (c *Controller) sync(t *sim.Task, key string) error {
	if err := c.written.EnsureReady(key); err != nil {
		return err
	}
	found, ok := c.sets.Get(api.SplitKey(key))
	if !ok {
		c.written.Clear(key, "")
		delete(c.wantedBySet, key)
		return nil
	}
	s := &pass{Controller: c, t: t, set: found.(*appsv1.StatefulSet)}
	candidates := controller.PodsOf(c.podInformer, &s.set.ObjectMeta, api.StatefulSets.Kind, true)
	s.wanted = s.wantedPodsOf(key, len(candidates))
	c.env.Process.Compute(t, c.syncCost, int64(len(candidates)))
	return s.run(candidates)
}

// run is the table of contents of a sync.
func (s *pass) run(candidates []*corev1.Pod) error {
	if err := s.adoptRevisions(); err != nil {
		return err
	}
	if err := s.claimPods(candidates); err != nil {
		return err
	}
	s.now = s.env.Clock()
	if err := errors.Join(s.rollOut(), s.truncateHistory()); err != nil {
		return err
	}
	s.recheckAvailability()
	return nil
}

// claimPods keeps and adopts pods whose labels and names fit, and releases others.
func (s *pass) claimPods(candidates []*corev1.Pod) (err error) {
	m := &controller.Claimer{
		Client: s.client, Owner: s.set, Selector: api.Selector(s.set.Spec.Selector), Resource: api.Pods, Wrote: s.wrote,
		Accepts: func(o api.Object) bool { return isMember(s.set, o.(*corev1.Pod), s.env.Minor()) },
	}
	s.pods, err = controller.Claim(s.t, m, candidates)
	return err
}

func (s *pass) rollOut() error {
	if err := s.findRevisions(); err != nil {
		return err
	}
	err := s.update()
	return errors.Join(err, s.writeStatus())
}

// wrote records a write after which the set is not synced again before the informer has seen it.
func (s *pass) wrote(o api.Object) {
	s.written.WroteAt(api.KeyOf(s.set), s.set.UID, api.ResourceOf(o), api.ParseRV(o.GetResourceVersion()))
}

// writeStatus writes the status if it changed. After a conflict it tries again with the set from the informer.
func (s *pass) writeStatus() error {
	completeRollout(s.set, &s.status, s.env.Minor())
	s.completeRecreation()
	if isCurrent(s.set, &s.status) {
		return nil
	}
	set := s.set
	return controller.RetryOnConflict(s.t, controller.UncontendedWrite, func() error {
		next := api.Shallow(set)
		next.Status = s.status
		updated, err := client.UpdateStatus(s.t, s.client, api.StatefulSets, next)
		if err == nil {
			s.wrote(updated)
		} else if cached, ok := s.sets.Get(set.Namespace, set.Name); ok {
			set = cached.(*appsv1.StatefulSet)
		}
		return err
	})
}

// recheckAvailability comes back when the next ready pod becomes available.
func (s *pass) recheckAvailability() {
	seconds := s.set.Spec.MinReadySeconds
	if seconds == 0 || s.status.ReadyReplicas == s.status.AvailableReplicas {
		return
	}
	after := time.Duration(seconds) * time.Second
	if next, ok := controller.NextAvailability(s.pods, seconds, s.now); ok {
		after = max(0, next-s.env.Clock().Sub(s.now)) // Writing took time.
	}
	s.queue.Delay(api.KeyOf(s.set), controller.MinReadyWait, after)
}
