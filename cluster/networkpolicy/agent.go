package networkpolicy

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/internal/labelsets"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// DefaultDelay is assumed. Plugins collect changes for a moment, and then have to write their rules.
const DefaultDelay = 500 * time.Millisecond

// Config configures the agent of a node.
type Config struct {
	Network *network.Network
	Server  network.Address
	// Delay is the time from when the agent sees a change until its rules have it.
	Delay time.Duration
}

// flow is a new connection to or from a pod on the agent's node.
type flow struct {
	Direction networkingv1.PolicyType
	Pod       types.UID
	Peer      string // the address of the other end
	Port      int32  // of the server
	Protocol  corev1.Protocol
}

// Agent has the rules of a node.
type Agent struct {
	process *host.Process
	delay   time.Duration
	pending []change
	timer   sim.Timer
	// leader, if not nil, is the agent whose rules this one uses.
	leader *Agent

	// replaced are earlier versions of policies. Only a run with a log keeps them.
	replaced   []*networkingv1.NetworkPolicy
	policies   map[string]*networkingv1.NetworkPolicy
	namespaces map[string]labels.Set
	pods       map[types.UID]*corev1.Pod
	byAddress  map[string]*corev1.Pod
	verdicts   map[flow]error // since the last change
	// bySelector has the keys of the policies by the labels that their pod selectors require. Its lists are never modified.
	bySelector   map[requirement][]string
	selectorKeys labelsets.Keys
}

type requirement struct {
	namespace string
	labels    labelsets.Hash
}

func (a *Agent) requirementOf(p *networkingv1.NetworkPolicy) requirement {
	return requirement{p.Namespace, a.selectorKeys.Add(p.Spec.PodSelector.MatchLabels)}
}

// mayIsolate returns sorted keys, among which are those of all policies that select a pod.
func (a *Agent) mayIsolate(pod *corev1.Pod) (keys []string) {
	a.selectorKeys.Each(pod.Labels, func(h labelsets.Hash) { keys = append(keys, a.bySelector[requirement{pod.Namespace, h}]...) })
	slices.Sort(keys)
	return slices.Compact(keys)
}

func newAgent() *Agent {
	return &Agent{
		policies: map[string]*networkingv1.NetworkPolicy{}, namespaces: map[string]labels.Set{}, pods: map[types.UID]*corev1.Pod{},
		byAddress: map[string]*corev1.Pod{}, verdicts: map[flow]error{}, bySelector: map[requirement][]string{},
	}
}

// Start starts an agent in the current incarnation of p.
func Start(p *host.Process, c Config) *Agent {
	a := newAgent()
	a.process, a.delay = p, c.Delay
	informers := client.NewInformers(client.New(p, client.Config{
		Network: c.Network, Server: c.Server, UserAgent: "network-policy-agent",
		User: api.NewUser("system:serviceaccount:kube-system:network-policy-agent", "system:serviceaccounts", "system:authenticated"),
	}))
	watch := func(r *api.Resource) {
		informers.For(r, client.Options{}).OnEvent(client.Handler{
			Add: func(o api.Object) { a.changed(nil, o) }, Update: a.changed, Delete: func(o api.Object) { a.changed(o, nil) },
		})
		informers.Start()
	}
	watch(api.Namespaces)
	watch(api.Pods)
	p.Go("networkpolicy.start", func(t *sim.Task) {
		informers.WaitForSync(t) // Without the pods, a policy would deny what it allows.
		watch(api.NetworkPolicies)
		client.MirrorsOf(p.Process).Add(fmt.Sprint("network policies ", c.Delay), (*mirror)(a), informers.All()...)
	})
	return a
}

// apply replaces an object in the rules. Either may be nil.
func (a *Agent) apply(old, o api.Object) {
	clear(a.verdicts)
	switch old := old.(type) {
	case *networkingv1.NetworkPolicy:
		key, at := api.KeyOf(old), a.requirementOf(old)
		delete(a.policies, key)
		a.bySelector[at] = slices.DeleteFunc(slices.Clone(a.bySelector[at]), func(other string) bool { return other == key })
	case *corev1.Namespace:
		delete(a.namespaces, old.Name)
	case *corev1.Pod:
		delete(a.pods, old.UID)
		if owner := a.byAddress[old.Status.PodIP]; owner != nil && owner.UID == old.UID {
			delete(a.byAddress, old.Status.PodIP)
		}
	}
	switch o := o.(type) {
	case *networkingv1.NetworkPolicy:
		a.policies[api.KeyOf(o)] = o
		at := a.requirementOf(o)
		a.bySelector[at] = append(slices.Clip(a.bySelector[at]), api.KeyOf(o))
	case *corev1.Namespace:
		a.namespaces[o.Name] = o.Labels
	case *corev1.Pod:
		a.pods[o.UID] = o
		if o.Status.PodIP != "" && !o.Spec.HostNetwork && o.Status.Phase != corev1.PodSucceeded && o.Status.Phase != corev1.PodFailed {
			a.byAddress[o.Status.PodIP] = o
		}
	}
}

// Check returns nil if a flow is allowed, and otherwise an error that names the policies.
func (a *Agent) Check(direction networkingv1.PolicyType, pod types.UID, peer string, port int32, protocol corev1.Protocol) error {
	if a.leader != nil {
		return a.leader.Check(direction, pod, peer, port, protocol)
	}
	if len(a.policies) == 0 {
		return nil
	}
	f := flow{direction, pod, peer, port, protocol}
	err, known := a.verdicts[f]
	if !known {
		err = a.evaluate(f)
		a.verdicts[f] = err
	}
	return err
}

func (a *Agent) evaluate(f flow) error {
	s := &subject{flow: f, pod: a.pods[f.Pod], peer: a.byAddress[f.Peer]}
	if s.pod == nil {
		return errors.New("the node has no NetworkPolicy rules for the pod")
	}
	peer := f.Peer
	if s.peer != nil {
		peer, s.peerNamespace = "pod "+api.KeyOf(s.peer), a.namespaces[s.peer.Namespace]
	}
	var isolating []string
	for _, key := range a.mayIsolate(s.pod) {
		if p := a.policies[key]; s.isolatedBy(p) {
			if s.allowedBy(p) {
				return nil
			}
			isolating = append(isolating, key)
		}
	}
	if len(isolating) == 0 {
		return nil
	}
	what := fmt.Sprintf("egress from pod %s to %s", api.KeyOf(s.pod), peer)
	if f.Direction == networkingv1.PolicyTypeIngress {
		what = fmt.Sprintf("ingress from %s to pod %s", peer, api.KeyOf(s.pod))
	}
	err := fmt.Errorf("NetworkPolicy %s does not allow %s, %s port %d", strings.Join(isolating, " or "), what, f.Protocol, f.Port)
	return decision.Error(err, a.inputs(s, isolating)...)
}

// inputs returns what the denial of a flow depends on: the policies that isolate its pod, those that were removed and allowed it, and the
// labels that they ask about.
func (a *Agent) inputs(s *subject, isolating []string) (all []decision.Input) {
	oldest := slices.MinFunc(isolating, func(x, y string) int {
		return a.policies[x].CreationTimestamp.Compare(a.policies[y].CreationTimestamp.Time)
	})
	for _, key := range isolating {
		if key == oldest || a.policies[key].Generation > 1 { // A further policy only adds to what is allowed.
			all = append(all, decision.Field(decision.Object{Resource: api.NetworkPolicies, Key: key}, "spec"))
		}
	}
	for _, p := range a.replaced {
		if s.isolatedBy(p) && s.allowedBy(p) {
			all = append(all, decision.Existence(decision.Of(p)), decision.Field(decision.Of(p), "spec"))
		}
	}
	if s.peer != nil {
		all = append(all, decision.Field(decision.Of(s.peer), "metadata.labels"))
		all = append(all, decision.Field(decision.Named(api.Namespaces, "", s.peer.Namespace), "metadata.labels"))
	}
	return all
}
