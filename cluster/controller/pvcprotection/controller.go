package pvcprotection

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/storage/ephemeral"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Finalizer is what keeps a claim (pkg/volume/util PVCProtectionFinalizer).
const Finalizer = "kubernetes.io/pvc-protection"

// Controller is the persistentvolumeclaim-protection-controller.
type Controller struct {
	env          *controller.Env
	client       *client.Client
	queue        *client.WorkQueue[string] // of namespaces
	cost         host.Op
	claims, pods *client.Informer
	waiting      map[string][]string // names of claims by namespace, in the order in which they came
	marksUnused  bool                // whether claims get the condition Unused
}

// New returns a controller that has not been started.
func New() controller.Controller { return &Controller{waiting: map[string][]string{}} }

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env, c.marksUnused = env, env.Minor() >= 37
	c.client = env.NewClient("pvc-protection-controller")
	c.queue = client.NewWorkQueue[string](env.Process, "pvcprotection", client.QueueConfig{})
	c.cost = env.Process.Op("kcm.pvcprotection.sync")
	c.claims = env.Informers.For(api.PersistentVolumeClaims, client.Options{})
	c.pods = env.Informers.For(api.Pods, client.Options{})
	controller.AddClaimIndex(c.pods)
	c.claims.OnEvent(client.Handler{Add: c.claimChanged, Update: func(_, o api.Object) { c.claimChanged(o) }})
	c.pods.OnEvent(client.Handler{Add: c.podChanged, Update: c.podReplaced, Delete: c.podDeleted})
	// One worker, as cmd/kube-controller-manager starts it.
	loop := controller.Workers[string]{Name: "pvcprotection", Queue: c.queue, Count: 1, Sync: c.sync}
	loop.Run(env.Process, env.Synced(c.claims, c.pods))
}

func (c *Controller) add(namespace, name string) {
	if !slices.Contains(c.waiting[namespace], name) {
		c.waiting[namespace] = append(c.waiting[namespace], name)
	}
	c.queue.Add(namespace)
}

func (c *Controller) claimChanged(o api.Object) {
	unmarked := c.marksUnused && unusedIndex(o.(*corev1.PersistentVolumeClaim)) < 0
	if unmarked || controller.LacksFinalizer(o, Finalizer) || controller.AwaitsFinalizer(o, Finalizer) {
		c.add(o.GetNamespace(), o.GetName())
	}
}

// podChanged looks at the claims of a pod that may have begun or stopped using them.
func (c *Controller) podChanged(o api.Object) {
	if pod := o.(*corev1.Pod); c.marksUnused || api.IsPodTerminal(pod) || pod.Spec.NodeName == "" {
		c.podDeleted(o)
	}
}

func (c *Controller) podReplaced(before, after api.Object) {
	c.podChanged(after)
	if before.GetUID() != after.GetUID() { // The informer missed the deletion of a pod of the same name.
		c.podDeleted(before)
	}
}

func (c *Controller) podDeleted(o api.Object) {
	pod := o.(*corev1.Pod)
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		if _, known := c.claims.Get(pod.Namespace, name); known {
			c.add(pod.Namespace, name)
		}
	}
}

// sync handles the claims that wait in a namespace.
func (c *Controller) sync(t *sim.Task, namespace string) error {
	names := c.waiting[namespace]
	delete(c.waiting, namespace)
	users := &livePods{controller: c, namespace: namespace}
	var failures []error
	for _, name := range names {
		if err := c.syncClaim(t, namespace, name, users); err != nil {
			failures = append(failures, err)
			c.waiting[namespace] = append(c.waiting[namespace], name)
		}
	}
	return errors.Join(failures...)
}

func (c *Controller) syncClaim(t *sim.Task, namespace, name string, users *livePods) error {
	o, ok := c.claims.Get(namespace, name)
	if !ok {
		return nil
	}
	c.env.Process.Compute(t, c.cost, 1)
	claim := o.(*corev1.PersistentVolumeClaim)
	if c.marksUnused && claim.DeletionTimestamp == nil && claim.Status.Phase == corev1.ClaimBound {
		if err := c.markUnused(t, claim, users); err != nil {
			return err
		}
	}
	if controller.LacksFinalizer(claim, Finalizer) {
		return controller.UpdateFinalizer(t, c.client, claim, Finalizer, true)
	}
	if !controller.AwaitsFinalizer(claim, Finalizer) {
		return nil
	}
	if known := controller.PodsOfClaim(c.pods, claim); isUsed(claim, known) {
		user := decision.Of(known[0])
		c.env.Decide(claim, decision.Refuses, "InUse", "is kept while "+user.String()+" uses it", decision.Unready(user))
		return nil
	}
	// The informer may not have seen a new pod yet.
	pods, err := users.list(t)
	if err != nil || isUsed(claim, pods) {
		return err
	}
	return controller.UpdateFinalizer(t, c.client, claim, Finalizer, false)
}

// livePods are the pods of a namespace as the API server has them, read when first needed.
type livePods struct {
	controller *Controller
	namespace  string
	known      bool
	pods       []*corev1.Pod
}

func (l *livePods) list(t *sim.Task) ([]*corev1.Pod, error) {
	if l.known {
		return l.pods, nil
	}
	pods, err := client.ListAll[*corev1.Pod](t, l.controller.client, api.Pods, l.namespace, nil)
	if err != nil {
		return nil, fmt.Errorf("live list of pods failed: %w", err)
	}
	l.pods, l.known = pods, true
	return pods, nil
}

// isUsed reports whether one of the pods keeps the claim. A pod without a node doesn't: a kubelet doesn't start a pod whose
// claim is being deleted. A claim that was made for a pod goes as soon as the kubelet is done with the pod.
func isUsed(claim *corev1.PersistentVolumeClaim, pods []*corev1.Pod) bool {
	return slices.ContainsFunc(pods, func(pod *corev1.Pod) bool {
		if pod.Spec.NodeName == "" {
			return false
		}
		for i := range pod.Spec.Volumes {
			name, isEphemeral := api.ClaimOf(pod, &pod.Spec.Volumes[i])
			if name == claim.Name && (!isEphemeral || !isShutDown(pod) && ephemeral.VolumeIsForPod(pod, claim) == nil) {
				return true
			}
		}
		return false
	})
}

// isShutDown reports whether the kubelet is done with a pod, or somebody has deleted it without waiting for the kubelet.
func isShutDown(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp != nil && pod.DeletionGracePeriodSeconds != nil && *pod.DeletionGracePeriodSeconds == 0
}
