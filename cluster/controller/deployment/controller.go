package deployment

import (
	"errors"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

var deadlineWait = sim.TimerWait("the deadline of a roll-out", "progressDeadlineSeconds")

const (
	// maxRetries drops a Deployment after this many failures in a row: with the queue's back-off about 82 s
	// (pkg/controller/deployment.maxRetries).
	maxRetries = 15
)

// Controller is the Deployment controller.
type Controller struct {
	workers  int // as many objects are synced at a time
	env      *controller.Env
	client   *client.Client
	recorder *client.Recorder
	owned    controller.Owned
	queue    *client.WorkQueue[string]
	syncCost host.Op
	compared comparisons
	// spinning has the inputs of the last sync of the Deployments for which it did nothing but queue the next one.
	spinning map[string]inputs

	deployments, replicaSets, pods *client.Informer

	// Planted bugs.
	ignoresSurge, ignoresAvailability, takesOneMore, cleansUpEarly, collidesWithItself bool
}

// New returns a controller that has not been started.
func New(workers int) controller.Controller {
	return &Controller{workers: workers, compared: comparisons{}, spinning: map[string]inputs{}}
}

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env = env
	c.ignoresSurge, c.ignoresAvailability = env.Planted("deployment/ignores-surge"), env.Planted("deployment/ignores-availability")
	c.takesOneMore = env.Planted("deployment/takes-one-more")
	c.collidesWithItself = env.Planted("deployment/collides-with-itself")
	c.cleansUpEarly = env.Planted("deployment/cleans-up-early")
	c.client = env.NewClient("deployment-controller")
	c.recorder = env.Recorder(c.client, "deployment-controller")
	c.queue = client.NewWorkQueue[string](env.Process, "deployment", client.QueueConfig{})
	c.syncCost = env.Process.Op("kcm.deployment.sync")
	c.deployments = env.Informers.For(api.Deployments, client.Options{})
	c.replicaSets = env.Informers.For(api.ReplicaSets, client.Options{})
	c.owned = controller.Owned{Owners: c.deployments, Queue: c.queue}
	c.pods = env.Informers.For(api.Pods, client.Options{})
	controller.AddPodIndices(c.pods)
	c.addReplicaSetIndex()
	c.watch()
	loop := controller.Workers[string]{
		Name: "deployment", Queue: c.queue, Count: c.workers, MaxRetries: maxRetries, Sync: c.sync,
		Setting: "concurrent-deployment-syncs",
	}
	loop.Run(env.Process, env.Synced(c.deployments, c.replicaSets, c.pods))
}

// pass is one sync of one Deployment. d is a copy that the steps replace as they change it.
type pass struct {
	*Controller
	t   *sim.Task
	d   *appsv1.Deployment
	all []*appsv1.ReplicaSet
	// spins is true if the sync has queued the next one, and the passing of time will not change its result.
	spins bool
}

// inputs are the cached objects on which the sync of a rolling update depends.
type inputs struct {
	d          *appsv1.Deployment
	candidates []*appsv1.ReplicaSet
	// clock is the time of the sync. A fault can set the clock back.
	clock time.Time
}

func (c *Controller) sync(t *sim.Task, key string) error {
	found, ok := c.deployments.Get(api.SplitKey(key))
	last := c.spinning[key]
	delete(c.spinning, key)
	if !ok {
		return nil
	}
	s := &pass{Controller: c, t: t, d: found.(*appsv1.Deployment)}
	candidates := c.candidates(s.d)
	c.env.Process.Compute(t, c.syncCost, int64(len(candidates)))
	if last.d == s.d && slices.Equal(last.candidates, candidates) && !c.env.Clock().Before(last.clock) {
		c.spinning[key] = last
		c.queue.AddRateLimited(key)
		return nil
	}
	given := inputs{s.d, slices.Clone(candidates), c.env.Clock()}
	err := s.run(candidates)
	if s.spins && err == nil && c.env.Clock().Equal(given.clock) { // It has sent no request.
		c.spinning[key] = given
	}
	if controller.IsNamespaceTerminating(err) {
		return nil // Nothing more can be created there.
	}
	return err
}

// run is the table of contents of a sync.
func (s *pass) run(candidates []*appsv1.ReplicaSet) error {
	if selector := s.d.Spec.Selector; selector != nil && len(selector.MatchLabels)+len(selector.MatchExpressions) == 0 {
		return s.refuse()
	}
	if err := s.claim(candidates); err != nil {
		return err
	}
	if s.d.DeletionTimestamp != nil {
		return s.statusOnly()
	}
	if err := s.notePause(); err != nil {
		return err
	}
	if s.d.Spec.Paused {
		s.env.Decide(s.d, decision.Refuses, "DeploymentPaused", "is paused, so that its template is not rolled out",
			decision.Field(decision.Of(s.d), "spec.paused"))
		return s.scale()
	}
	if _, _, err := s.newAndOld(false); err != nil {
		return err
	}
	if isScalingEvent(s.d, s.all) {
		return s.scale()
	}
	if isRollingUpdate(s.d) {
		return s.rollOut()
	}
	return s.recreate()
}

// refuse handles a selector that selects everything, which no validation lets through any more.
func (s *pass) refuse() error {
	s.recorder.Event(s.d, corev1.EventTypeWarning, "SelectingAll",
		"This deployment is selecting all pods. A non-empty selector is required.")
	if s.d.Status.ObservedGeneration < s.d.Generation {
		s.d = api.Shallow(s.d)
		s.d.Status.ObservedGeneration = s.d.Generation
		_ = s.writeStatus() // Upstream ignores the outcome.
	}
	return nil
}

func (s *pass) claim(candidates []*appsv1.ReplicaSet) (err error) {
	m := &controller.Claimer{Client: s.client, Owner: s.d, Selector: api.Selector(s.d.Spec.Selector), Resource: api.ReplicaSets}
	s.all, err = controller.Claim(s.t, m, candidates)
	return err
}

// candidates are the ReplicaSets that the Deployment controls or might adopt.
func (c *Controller) candidates(d *appsv1.Deployment) []*appsv1.ReplicaSet {
	owned := c.replicaSets.ByIndex(byOwner, ownedBy(d.UID))
	orphans := c.replicaSets.ByIndex(byOwner, orphansIn(d.Namespace))
	return api.Items[*appsv1.ReplicaSet](append(owned[:len(owned):len(owned)], orphans...))
}

func (s *pass) notePause() error {
	c, ok := pauseCondition(s.d, s.env.Now())
	if !ok {
		return nil
	}
	s.d = api.Shallow(s.d)
	s.d.Status.Conditions = setCondition(s.d.Status.Conditions, c)
	return s.writeStatus()
}

// statusOnly is all that is done for a Deployment that is being deleted.
func (s *pass) statusOnly() error {
	newRS, oldRSs, err := s.newAndOld(false)
	if err != nil {
		return err
	}
	return s.syncStatus(newRS, oldRSs)
}

// scale applies a new size, also while paused.
func (s *pass) scale() error {
	newRS, oldRSs, err := s.newAndOld(false)
	if err != nil {
		return err
	}
	if _, err := s.resize(scale(s.d, newRS, oldRSs)); err != nil {
		return err
	}
	if s.d.Spec.Paused {
		if err := s.deleteObsolete(oldRSs); err != nil {
			return err
		}
	}
	return s.syncStatus(newRS, oldRSs)
}

func (s *pass) rollOut() error {
	newRS, oldRSs, err := s.newAndOld(true)
	if err != nil {
		return err
	}
	size := newSize(s.d, together(oldRSs, newRS), newRS)
	if s.ignoresSurge {
		size = replicas(s.d)
	}
	if size > *newRS.Spec.Replicas {
		controller.RollingPace.TakeTurn(s.env.Process, s.d)
	}
	grown, err := s.resize([]resize{{rs: newRS, size: size}})
	if err != nil {
		return s.resizeFailed(err, newRS, oldRSs)
	}
	if grown {
		return s.syncRollout(newRS, oldRSs)
	}
	down := shrinkOld(s.d, newRS, oldRSs)
	if s.ignoresAvailability {
		down = toNothing(oldRSs)
	}
	if n := len(down); s.takesOneMore && n > 0 && down[n-1].size > 0 {
		down[n-1].size--
	}
	switch shrunk, err := s.resize(down); {
	case err == nil && shrunk:
		return s.syncRollout(newRS, oldRSs)
	case err != nil && s.env.Minor() >= 38: // Older versions ignore the failure, and do not retry.
		return s.resizeFailed(err, newRS, oldRSs)
	}
	return s.finish(newRS, oldRSs)
}

// resizeFailed ends a sync with the error of a resize. From v1.38 it still writes the status, so that the progress deadline can pass.
func (s *pass) resizeFailed(err error, newRS *appsv1.ReplicaSet, oldRSs []*appsv1.ReplicaSet) error {
	if s.env.Minor() < 38 {
		return err
	}
	return errors.Join(err, s.syncRollout(newRS, oldRSs))
}

// recreate takes all old pods down before the new ReplicaSet gets any.
func (s *pass) recreate() error {
	newRS, oldRSs, err := s.newAndOld(false)
	if err != nil {
		return err
	}
	shrunk, err := s.resize(toNothing(oldRSs))
	if err != nil {
		return s.resizeFailed(err, newRS, oldRSs)
	}
	if shrunk || s.oldPodsRun(newRS, oldRSs) {
		return s.syncRollout(newRS, oldRSs)
	}
	if newRS == nil {
		if newRS, oldRSs, err = s.newAndOld(true); err != nil {
			return err
		}
	}
	if _, err := s.resize([]resize{{rs: newRS, size: replicas(s.d)}}); err != nil {
		return s.resizeFailed(err, newRS, oldRSs)
	}
	return s.finish(newRS, oldRSs)
}

// toNothing takes all pods from ReplicaSets.
func toNothing(all []*appsv1.ReplicaSet) (down []resize) {
	for _, rs := range active(all) {
		down = append(down, resize{rs: rs})
	}
	return down
}

// oldPodsRun reports whether a pod of an old ReplicaSet may still run, by its ReplicaSet's count or as a pod.
func (s *pass) oldPodsRun(newRS *appsv1.ReplicaSet, oldRSs []*appsv1.ReplicaSet) bool {
	if total(oldRSs, actualReplicas) > 0 {
		return true
	}
	for _, rs := range s.all {
		if newRS != nil && rs.UID == newRS.UID {
			continue
		}
		for _, pod := range controller.PodsOf(s.pods, &rs.ObjectMeta, api.ReplicaSets.Kind, false) {
			if !api.IsPodTerminal(pod) {
				return true
			}
		}
	}
	return false
}

// finish ends a sync of a rollout that had nothing to resize.
func (s *pass) finish(newRS *appsv1.ReplicaSet, oldRSs []*appsv1.ReplicaSet) error {
	if isComplete(s.d, &s.d.Status) || s.cleansUpEarly {
		if err := s.deleteObsolete(oldRSs); err != nil {
			return err
		}
	}
	return s.syncRollout(newRS, oldRSs)
}

func (s *pass) deleteObsolete(oldRSs []*appsv1.ReplicaSet) error {
	gone := obsolete(s.d, oldRSs)
	if s.cleansUpEarly {
		gone = oldRSs
	}
	for _, rs := range gone {
		err := client.Delete(s.t, s.client, api.ReplicaSets, rs.Namespace, rs.Name, &metav1.DeleteOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// resize writes the sizes that differ, in order; it reports whether any size was changed. A ReplicaSet that is resized
// twice is written from what the first write returned.
func (s *pass) resize(steps []resize) (resized bool, err error) {
	var written []*appsv1.ReplicaSet
	for _, step := range steps {
		rs := step.rs
		for _, w := range written {
			if w.UID == rs.UID {
				rs = w
			}
		}
		from := *rs.Spec.Replicas
		if from == step.size && (!step.always || sizeAnnotationsCurrent(rs.Annotations, s.d)) {
			continue
		}
		next := withSize(rs, step.size)
		next.Annotations = api.With(next.Annotations, desiredReplicasAnnotation, "")
		setSizeAnnotations(next.Annotations, s.d)
		updated, err := client.Update(s.t, s.client, api.ReplicaSets, next)
		if err != nil {
			return resized, err
		}
		written = append(written, updated)
		if from != step.size {
			resized = true
			s.recorder.Eventf(s.d, corev1.EventTypeNormal, "ScalingReplicaSet", "Scaled %s replica set %s from %d to %d",
				direction(from, step.size), updated.Name, from, step.size)
		}
	}
	return resized, nil
}

func direction(from, to int32) string {
	if from < to {
		return "up"
	}
	return "down"
}

// syncStatus writes the counts and availability if they changed.
func (s *pass) syncStatus(newRS *appsv1.ReplicaSet, oldRSs []*appsv1.ReplicaSet) error {
	return s.replaceStatus(currentStatus(s.d, newRS, oldRSs, s.env.Now()))
}

// syncRollout writes the status of a rollout if it changed; if not, it sees to it that a rollout that is stuck is
// looked at again when its deadline passes.
func (s *pass) syncRollout(newRS *appsv1.ReplicaSet, oldRSs []*appsv1.ReplicaSet) error {
	status := rolloutStatus(s.d, newRS, oldRSs, s.env.Clock(), s.env.Now())
	if !api.Same(&s.d.Status, &status) {
		return s.replaceStatus(status)
	}
	key := api.KeyOf(s.d)
	switch after, ok := untilProgressCheck(s.d, &status, s.env.Clock()); {
	case !ok:
	case after < time.Second:
		s.queue.AddRateLimited(key)
		s.spins = isRollingUpdate(s.d) && condition(status.Conditions, appsv1.DeploymentProgressing).Reason == reasonReplicaSetAvailable
	default:
		// A second more, so that whole-second times do not make the check come too early.
		s.queue.Delay(key, deadlineWait, after+time.Second)
	}
	return nil
}

func (s *pass) replaceStatus(status appsv1.DeploymentStatus) error {
	if equality.Semantic.DeepEqual(s.d.Status, status) {
		return nil
	}
	s.d = api.Shallow(s.d)
	s.d.Status = status
	return s.writeStatus()
}

// writeStatus writes the sync's copy through the status subresource, annotations included. The copy keeps its resource
// version: a second write in the same sync conflicts, as it does upstream.
func (s *pass) writeStatus() error {
	_, err := client.UpdateStatus(s.t, s.client, api.Deployments, s.d)
	return err
}
