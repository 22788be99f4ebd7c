package kubelet

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// Back-off after a failure to read or create the lease (component-helpers/apimachinery/lease).
const (
	ensureBackoff    = 200 * time.Millisecond
	ensureBackoffMax = 7 * time.Second
)

// leaseKeeper renews the node's lease in kube-node-lease. It keeps the last version returned by the server, so that a
// renewal needs only one request. After a conflict it reads the lease again.
type leaseKeeper struct {
	kubelet *Kubelet
	latest  *coordinationv1.Lease
	seconds int32
	holder  string
	tries   int
	backoff time.Duration
	beat    *client.Heartbeat
	answer  func(*api.Response, error) // the method value renewed, allocated once
}

func (l *leaseKeeper) start(k *Kubelet) {
	*l = leaseKeeper{kubelet: k, seconds: int32(k.settings.NodeLease / time.Second), holder: k.config.NodeName}
	l.answer = l.renewed
	l.beat = client.HeartbeatsOf(k.process.Process).Of(corev1.NamespaceNodeLease, l.holder)
	l.sync()
}

func leaseDue(_ uint64, ref any) { ref.(*Kubelet).lease.sync() }

// sync renews the lease, or creates it if necessary.
func (l *leaseKeeper) sync() {
	l.tries = 0
	if l.latest != nil {
		if !l.beat.Repeat(l) {
			l.renew()
		}
		return
	}
	l.backoff = ensureBackoff
	l.ensure()
}

// rest schedules the next renewal.
func (l *leaseKeeper) rest() {
	l.RenewIn(l.Pause(0))
}

// RenewIn implements client.Renewer.
func (l *leaseKeeper) RenewIn(d time.Duration) {
	k := l.kubelet
	k.process.For(leaseRenewal).At(d, 0, k.kinds.lease, 0, k)
}

// Pause implements client.Renewer.
func (l *leaseKeeper) Pause(ago time.Duration) time.Duration {
	return l.kubelet.heartbeatPause(leaseKey, l.kubelet.settings.LeaseRenewal(), ago)
}

// LongestPause implements client.Renewer.
func (l *leaseKeeper) LongestPause() time.Duration {
	period := l.kubelet.settings.LeaseRenewal()
	return period + period/heartbeatJitterPart
}

// renewal is a request and its body in a single allocation. It does not include the renewal time, because etcd retains
// that value and would keep the whole allocation alive.
type renewal struct {
	request api.Request
	lease   coordinationv1.Lease
}

func (l *leaseKeeper) renew() {
	if len(l.latest.OwnerReferences) == 0 {
		l.withOwner(func(owner []metav1.OwnerReference) {
			if owner == nil {
				l.renewed(nil, errCancelled)
				return
			}
			latest := api.Shallow(l.latest)
			latest.OwnerReferences = owner
			l.put(latest)
		})
		return
	}
	l.put(l.latest)
}

func (l *leaseKeeper) put(base *coordinationv1.Lease) {
	next := &renewal{lease: *base}
	next.lease.Spec.RenewTime = new(client.NowMicro(l.kubelet.process))
	next.lease.Spec.LeaseDurationSeconds = &l.seconds
	next.request = api.Request{
		Verb: api.VerbUpdate, Resource: api.Leases, Namespace: corev1.NamespaceNodeLease, Name: l.holder, Object: &next.lease,
	}
	l.kubelet.heartbeat.Start(&next.request, l.answer)
}

// renewed handles the response to a renewal.
func (l *leaseKeeper) renewed(r *api.Response, err error) {
	if err == nil {
		l.latest = r.Object.(*coordinationv1.Lease)
		l.rest()
		return
	}
	l.tries++
	switch {
	case apierrors.IsConflict(err) || l.tries >= leaseRetries:
		l.backoff = ensureBackoff
		l.ensure()
	default:
		l.renew()
	}
}

// ensure reads or creates the lease. It retries until it succeeds.
func (l *leaseKeeper) ensure() {
	r := &api.Request{Verb: api.VerbGet, Resource: api.Leases, Namespace: corev1.NamespaceNodeLease, Name: l.holder}
	l.kubelet.heartbeat.Start(r, func(r *api.Response, err error) {
		switch {
		case apierrors.IsNotFound(err):
			l.create()
		case err != nil:
			l.ensureLater()
		default:
			l.latest = r.Object.(*coordinationv1.Lease)
			if l.tries >= leaseRetries {
				l.rest() // Too many attempts; continue at the next interval.
				return
			}
			l.renew()
		}
	})
}

func (l *leaseKeeper) ensureLater() {
	d := l.backoff
	l.backoff = min(2*l.backoff, ensureBackoffMax)
	l.kubelet.process.For(leaseRetry).After(d, l.ensure)
}

// create creates the lease. Its owner is the node, if the node is already registered.
func (l *leaseKeeper) create() {
	l.withOwner(func(owner []metav1.OwnerReference) {
		if owner == nil {
			l.ensureLater()
			return
		}
		now := client.NowMicro(l.kubelet.process)
		lease := &coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Name: l.holder, Namespace: corev1.NamespaceNodeLease, OwnerReferences: owner},
			Spec:       coordinationv1.LeaseSpec{HolderIdentity: &l.holder, LeaseDurationSeconds: &l.seconds, RenewTime: &now},
		}
		r := &api.Request{Verb: api.VerbCreate, Resource: api.Leases, Namespace: corev1.NamespaceNodeLease, Name: l.holder, Object: lease}
		l.kubelet.heartbeat.Start(r, func(r *api.Response, err error) {
			if err != nil {
				l.ensureLater()
				return
			}
			l.latest = r.Object.(*coordinationv1.Lease)
			l.rest()
		})
	})
}

// withOwner reads the node from the API, because the lease's owner reference needs its UID.
func (l *leaseKeeper) withOwner(next func([]metav1.OwnerReference)) {
	k := l.kubelet
	k.client.Start(&api.Request{Verb: api.VerbGet, Resource: api.Nodes, Name: k.config.NodeName}, func(r *api.Response, err error) {
		if err != nil {
			next(nil)
			return
		}
		next([]metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: k.config.NodeName, UID: r.Object.GetUID()}})
	})
}
