package containers

import (
	"errors"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/tokens"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

// surroundings are what a real controller has of its container and its pod.
type surroundings struct {
	pod       *corev1.Pod // as it was at the start
	container *corev1.Container
	// volumes are those that it has now.
	volumes []mountedVolume
	// disks are the volumes in which its files outlast it.
	disks programDisks
	// unset names the variables whose source is not simulated.
	unset []string
	// otherPorts are those at which requests have succeeded without an HTTP response, in decimal.
	otherPorts []string
	// last is what the gate knew at the end.
	last gate.State
}

// memoryLimit returns the limit of the container at its start, or else that of its pod. It is zero without one.
func (s *surroundings) memoryLimit() *resource.Quantity {
	if own := s.container.Resources.Limits.Memory(); !own.IsZero() || s.pod.Spec.Resources == nil {
		return own
	}
	return s.pod.Spec.Resources.Limits.Memory()
}

// tokenFile is where client-go reads the token of a pod.
const tokenFile = "/var/run/secrets/kubernetes.io/serviceaccount/token"

// describe fills in what the controller sees of its container.
func (k *realController) describe(s *turns.Start, pod *corev1.Pod) {
	c := k.cluster
	l := c.KubeletOf(pod.Spec.NodeName).Launch(pod, k.Container, k.server.IP(), c.Store)
	_, container := k.spec()
	volumes := k.complete(&l, pod, container)
	s.Args, s.Env = l.Args, l.Env
	for _, name := range api.SortedKeys(l.Files) {
		s.Files = append(s.Files, turns.File{Path: name, Data: l.Files[name]})
	}
	k.surroundings = surroundings{pod: pod, container: container, volumes: volumes, unset: l.Unset}
}

const (
	// tokenRenewal is when the kubelet replaces the token of a pod: after 80 % of an hour.
	tokenRenewal = 48 * time.Minute
	// tokenCacheTime is how long kube-apiserver remembers that a token is valid (TokenSuccessCacheTTL).
	tokenCacheTime = 10 * time.Second
)

// credentials are the token of a pod's service account. It becomes invalid when the pod or the account is deleted.
type credentials struct {
	*realController
	token           *tokens.Parsed
	user            *api.User // nil unless the token was valid
	issued, checked sim.Time
}

// authenticator returns gate.Config.Authenticate.
func (k *realController) authenticator() func() (*api.User, error) {
	t := &credentials{realController: k}
	t.issue()
	return t.authenticate
}

func (t *credentials) issue() {
	pod, account := t.pod, tokens.Ref{Name: t.pod.Spec.ServiceAccountName}
	uidOf := func(r *api.Resource, key string) types.UID {
		if o, exists := t.cluster.Store.Get(r, key); exists {
			return o.GetUID()
		}
		return ""
	}
	account.UID = uidOf(api.ServiceAccounts, api.Key(pod.Namespace, account.Name))
	claims := tokens.Claims{Issuer: tokens.Issuer, Expires: t.process.Wall().Time().AddDate(100, 0, 0).Unix(), Bound: tokens.Bound{
		Namespace: pod.Namespace, ServiceAccount: account, Pod: &tokens.Ref{Name: pod.Name, UID: pod.UID},
		Node: &tokens.Ref{Name: pod.Spec.NodeName, UID: uidOf(api.Nodes, pod.Spec.NodeName)},
	}}
	t.token, t.issued = tokens.Parse(claims.Token()), t.cluster.Simulation.Now()
}

func (t *credentials) authenticate() (_ *api.User, err error) {
	now := t.cluster.Simulation.Now()
	switch {
	case t.user != nil && now.Sub(t.checked) < tokenCacheTime:
		return t.user, nil
	case now.Sub(t.issued) >= tokenRenewal:
		t.issue()
	}
	t.checked = now
	known := t.user
	if t.user, _, err = t.token.Authenticate(nil, t.cluster.Simulation.World().Wall().Time(), t.cluster.Objects); err != nil {
		return nil, errors.New("Unauthorized: " + err.Error()) //nolint:staticcheck // It begins as upstream's.
	}
	if reflect.DeepEqual(known, t.user) {
		t.user = known // API servers remember by its address what a user may do.
	}
	return t.user, nil
}

// CutOffControllers keeps the real controllers of a pod from the API, also those that start later, until lift is called.
func (run *Runner) CutOffControllers(pod types.UID) (lift func()) {
	if len(run.images) == 0 {
		return func() {}
	}
	if run.cutOff == nil {
		run.cutOff = map[types.UID]int{}
	}
	change := func(by int) {
		run.cutOff[pod] += by
		for _, k := range run.starts {
			if k.Running && k.pod.UID == pod {
				k.process.After(0, k.followNetwork)
			}
		}
	}
	change(1)
	return func() { change(-1) }
}

func (k *realController) followNetwork() {
	if k.runner.cutOff[k.pod.UID] > 0 {
		k.gate.Disconnect()
	} else {
		k.gate.Reconnect()
	}
}

// IsRegistered reports whether a program is registered for an image. It is for decisions before there is a cluster.
func IsRegistered(image string) bool {
	return MatchImage(image, foreign.Images()) != ""
}

// RunsController reports whether a container of a pod has the image of a real controller.
func (run *Runner) RunsController(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(n corev1.Container) bool {
		return run.ControllerOf(n.Image) != ""
	})
}
