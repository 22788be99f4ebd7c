package podautoscaler

import (
	"cmp"
	"errors"
	"fmt"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

var syncWait = sim.PollWait("the period of the pod autoscaler", "controllerManager.horizontal-pod-autoscaler-sync-period")

// Controller is the controller of HorizontalPodAutoscalers.
type Controller struct {
	settings Settings
	env      *controller.Env
	// Upstream has a clientset each for autoscalers with Events, for scales, and for metrics.
	client, scales, metrics    *client.Client
	recorder                   *client.Recorder
	queue                      *client.WorkQueue[string]
	syncCost                   host.Op
	ignoresBounds, countsSurge bool // planted bugs

	autoscalers, pods *client.Informer
	written           *controller.Consistency // of statuses, from v1.37
	histories         map[string]*history
	// selectors are those of the autoscalers' targets, nil until the first sync has read it.
	selectors map[string]labels.Selector
}

// New returns a controller that has not been started.
func New(s Settings) controller.Controller {
	return &Controller{settings: s, histories: map[string]*history{}, selectors: map[string]labels.Selector{}}
}

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env = env
	c.ignoresBounds, c.countsSurge = env.Planted("podautoscaler/ignores-bounds"), env.Planted("podautoscaler/counts-surge")
	const account = "horizontal-pod-autoscaler"
	c.client, c.scales, c.metrics = env.NewClient(account), env.NewClient(account), env.NewClient(account)
	c.recorder = env.Recorder(c.client, account)
	c.queue = client.NewWorkQueue[string](env.Process, "horizontalpodautoscaler", client.QueueConfig{})
	c.syncCost = env.Process.Op("kcm.podautoscaler.sync")
	c.autoscalers = env.Informers.For(api.HorizontalPodAutoscalers, client.Options{})
	c.pods = env.Informers.For(api.Pods, client.Options{})
	c.written = controller.NewConsistency(env.Position)
	c.autoscalers.OnEvent(client.Handler{
		Add: func(o api.Object) { c.enqueue(api.KeyOf(o), true) },
		Update: func(old, o api.Object) {
			before, after := old.(*autoscalingv2.HorizontalPodAutoscaler), o.(*autoscalingv2.HorizontalPodAutoscaler)
			c.enqueue(api.KeyOf(o), !equality.Semantic.DeepEqual(&before.Spec, &after.Spec))
		},
		Delete: func(o api.Object) {
			delete(c.selectors, api.KeyOf(o))
			c.written.Clear(api.KeyOf(o), o.GetUID())
		},
	})
	loop := controller.Workers[string]{Name: "horizontalpodautoscaler", Queue: c.queue, Count: c.settings.ConcurrentSyncs, Sync: c.sync}
	loop.Setting = "concurrent-horizontal-pod-autoscaler-syncs"
	loop.Run(env.Process, env.Synced(c.autoscalers, c.pods))
}

// enqueue has an autoscaler synced one period from now, unless it is due earlier. From v1.37, one with a new spec is synced at once.
func (c *Controller) enqueue(key string, hasNewSpec bool) {
	wait := c.settings.SyncPeriod
	if _, known := c.selectors[key]; !known {
		c.selectors[key] = nil
		wait = c.env.Process.FirstWait("podautoscaler "+key, wait)
	}
	if hasNewSpec && c.env.Minor() >= 37 {
		wait = 0
	}
	c.queue.Delay(key, syncWait, wait)
}

func (c *Controller) sync(t *sim.Task, key string) error {
	if c.written.EnsureReady(key) != nil {
		c.queue.Delay(key, syncWait, c.settings.SyncPeriod)
		return nil
	}
	found, ok := c.autoscalers.Get(api.SplitKey(key))
	if !ok {
		delete(c.histories, key)
		return nil
	}
	c.env.Process.Compute(t, c.syncCost, 1)
	h := c.histories[key]
	if h == nil {
		h = &history{}
		c.histories[key] = h
	}
	old := found.(*autoscalingv2.HorizontalPodAutoscaler)
	s := &pass{Controller: c, t: t, key: key, hpa: api.Shallow(old), history: h}
	s.hpa.Status.Conditions = append([]autoscalingv2.HorizontalPodAutoscalerCondition(nil), old.Status.Conditions...)
	s.run()
	if !equality.Semantic.DeepEqual(&old.Status, &s.hpa.Status) {
		s.writeStatus()
	}
	s.reportFailure()
	c.queue.Delay(key, syncWait, c.settings.SyncPeriod) // Whether it failed or not.
	return nil
}

// pass is one sync of one autoscaler. hpa is a copy whose status the steps change.
type pass struct {
	*Controller
	t       *sim.Task
	key     string
	hpa     *autoscalingv2.HorizontalPodAutoscaler
	history *history

	target  *api.Resource
	scale   *autoscalingv1.Scale
	current int32 // replicas of the target's spec
	// failure is the reason for which no number of replicas could be computed. Its Event follows the status.
	failure error
}

// run is the table of contents of a sync.
func (s *pass) run() {
	if err := s.readScale(); err != nil {
		s.recordBlindness(err)
		s.warn("FailedGetScale", err.Error())
		s.setCondition(autoscalingv2.AbleToScale, corev1.ConditionFalse, "FailedGetScale",
			fmt.Sprintf("the HPA controller was unable to get the target's current scale: %v", err))
		return
	}
	s.setCondition(autoscalingv2.AbleToScale, corev1.ConditionTrue, "SucceededGetScale", "the HPA controller was able to get the target's current scale")
	s.history.begin(s.current, s.env.Clock())
	desired, reason, metrics, ok := s.decide()
	if !ok {
		s.setStatus(s.hpa.Status.DesiredReplicas, metrics, false)
		return
	}
	if desired != s.current {
		if err := s.rescale(desired, reason); err != nil {
			s.setStatus(s.hpa.Status.DesiredReplicas, metrics, false)
			return
		}
	}
	s.setStatus(desired, metrics, desired != s.current)
}

// decide returns the number of replicas that the target should have, and why; false if it can't be computed.
func (s *pass) decide() (desired int32, reason string, metrics []autoscalingv2.MetricStatus, ok bool) {
	lowest, highest := api.Deref(s.hpa.Spec.MinReplicas, 1), s.hpa.Spec.MaxReplicas
	switch {
	case s.current == 0 && s.scalesFromZero():
	case s.current == 0:
		s.setCondition(autoscalingv2.ScalingActive, corev1.ConditionFalse, "ScalingDisabled", "scaling is disabled since the replica count of the target is zero")
		return 0, "", nil, true
	case s.current > highest && !s.ignoresBounds:
		return highest, "Current number of replicas above Spec.MaxReplicas", nil, true
	case s.current < lowest && !s.ignoresBounds:
		return lowest, "Current number of replicas below Spec.MinReplicas", nil, true
	}
	proposal, metric, metrics, err := s.propose()
	if err != nil {
		s.failure = err
		s.recordBlindness(cmp.Or(errors.Unwrap(err), err)) // The count of invalid metrics would hide the reason.
		return 0, "", metrics, false
	}
	switch {
	case proposal > s.current:
		reason = metric + " above target"
	case proposal < s.current:
		reason = "All metrics below target"
	}
	if s.ignoresBounds {
		lowest, highest = 0, highest+5
	}
	desired = s.limit(max(proposal, 0), lowest, highest)
	if s.current == 0 && desired < lowest {
		desired, reason = lowest, cmp.Or(reason, "Current number of replicas below Spec.MinReplicas")
	}
	return desired, reason, metrics, true
}

// readScale finds the target's kind by its group, whatever the version, and reads its scale.
func (s *pass) readScale() error {
	ref := s.hpa.Spec.ScaleTargetRef
	version, err := schema.ParseGroupVersion(ref.APIVersion)
	if err != nil {
		return err
	}
	if s.target, err = s.resourceOf(schema.GroupKind{Group: version.Group, Kind: ref.Kind}); err != nil {
		return err
	}
	return s.getScale()
}

func (c *Controller) resourceOf(kind schema.GroupKind) (*api.Resource, error) {
	for _, r := range c.env.Resources() {
		if r.Group == kind.Group && r.Kind == kind.Kind {
			return r, nil
		}
	}
	return nil, &meta.NoKindMatchError{GroupKind: kind}
}

func (s *pass) getScale() error {
	response, err := s.scales.Do(s.t, &api.Request{
		Verb: api.VerbGet, Resource: s.target, Namespace: s.hpa.Namespace, Name: s.hpa.Spec.ScaleTargetRef.Name, Subresource: "scale",
	})
	if err != nil {
		return err
	}
	s.scale = response.Object.(*autoscalingv1.Scale)
	s.current = s.scale.Spec.Replicas
	if s.countsSurge {
		s.current = s.scale.Status.Replicas
	}
	return nil
}

// conflictRetries is how often a conflicting update of a scale is sent, with pauses of 10 ms (client-go's retry.DefaultRetry).
const conflictRetries = 5

// rescale writes the number of replicas to the target.
func (s *pass) rescale(desired int32, reason string) error {
	s.recordRescale(desired)
	before := s.current
	err := s.writeScale(desired)
	s.current = before // The status says what the decision was based on.
	if err != nil {
		s.warn("FailedRescale", fmt.Sprintf("New size: %d; reason: %s; error: %v", desired, reason, err))
		s.setCondition(autoscalingv2.AbleToScale, corev1.ConditionFalse, "FailedUpdateScale", fmt.Sprintf("the HPA controller was unable to update the target scale: %v", err))
		return err
	}
	s.setCondition(autoscalingv2.AbleToScale, corev1.ConditionTrue, "SucceededRescale", fmt.Sprintf("the HPA controller was able to update the target scale to %d", desired))
	s.recorder.Eventf(s.hpa, corev1.EventTypeNormal, "SuccessfulRescale", "New size: %d; reason: %s", desired, reason)
	s.recordZero(desired)
	s.history.rescaled(s.hpa.Spec.Behavior, s.current, desired, s.env.Clock())
	return nil
}

func (s *pass) writeScale(desired int32) (err error) {
	for try := range conflictRetries {
		if try > 0 {
			s.t.For(controller.ConflictWait).Sleep(conflictPause)
		}
		next := api.Shallow(s.scale)
		next.Spec.Replicas = desired
		_, err = s.scales.Do(s.t, &api.Request{
			Verb: api.VerbUpdate, Resource: s.target, Namespace: next.Namespace, Name: next.Name, Subresource: "scale", Object: next,
		})
		if err == nil {
			return nil
		}
		_ = s.getScale() // The next try needs the new resource version. Its error shows that this failed.
		if !apierrors.IsConflict(err) {
			return err
		}
	}
	return err
}

func (s *pass) warn(reason, message string) {
	s.recorder.Event(s.hpa, corev1.EventTypeWarning, reason, message)
}
