package podnetwork

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// obstacles returns what can keep packets from the end of a route.
func (r *Route) obstacles(from *Host, client string) []decision.Input {
	for _, h := range []*Host{r.Via, r.To} {
		if h != nil && !h.responds() {
			return []decision.Input{decision.Unready(decision.Node(h.Machine.Name()))}
		}
	}
	const faults = decision.Packets | decision.Latency
	return []decision.Input{decision.Disturbed(r.To.end(r.Address), faults), decision.Disturbed(from.end(client), faults)}
}

// podAt returns namespace/name of the host's pod with an address, or "".
func (h *Host) podAt(address string) string {
	if h.Runtime == nil {
		return ""
	}
	return h.Runtime.PodNameAt(address)
}

// end returns the pod with an address, or else the host.
func (h *Host) end(address string) decision.Object {
	if pod := h.podAt(address); pod != "" {
		return decision.Pod(pod)
	}
	return decision.Node(h.Machine.Name())
}

// recordTransit records how long a call has waited for the network.
func (c *Call) recordTransit() {
	if n := c.connection; n != nil {
		at := decision.Place{For: decision.ForNetwork, Pod: c.host.podAt(n.client), Peer: n.To.podAt(n.Address)}
		decision.Waited(c.host.process, at, c.transit, nil)
	}
}

// noteQuestion keeps, in a run with a log, why a client's last packet may get no answer. err is that of its route.
func (h *Host) noteQuestion(client string, r *Route, err error) {
	if h.process.Log() == nil {
		return
	}
	if err == nil && (!r.To.responds() || r.Via != nil) {
		err = r.silence(h, client)
	}
	if h.unanswered == nil {
		h.unanswered = map[string]sentQuestion{}
	}
	h.unanswered[client] = sentQuestion{route: *r, err: err}
}

// sentQuestion is a packet that may get no answer. err is nil if nothing was known to be in its way.
type sentQuestion struct {
	route Route
	err   error
}

// failure says why the question has got no answer. Nearly all get one, so the error is only made on demand.
func (q *sentQuestion) failure(from *Host, client string) error {
	if q.err != nil {
		return q.err
	}
	return q.route.silence(from, client)
}

// serviceOf names a Service by its namespace/name.
func serviceOf(key string) decision.Object { return decision.Object{Resource: api.Services, Key: key} }

// byField adds a field of a Service's spec as the input of an error.
func byField(err error, service, field string) error {
	return decision.Error(err, decision.Field(serviceOf(service), "spec."+field))
}

// LookupFailure adds to the error of a client's lookup what that depends on. missing is the name if it does not exist, and otherwise "".
func (h *Host) LookupFailure(err error, client, missing string) error {
	pod := h.end(client)
	inputs := []decision.Input{decision.Disturbed(pod, decision.Names).Decisive()}
	if missing != "" {
		namespace, _ := api.SplitKey(pod.Key)
		inputs = append(inputs, servicesNamed(namespace, missing)...)
	} else if q, asked := h.unanswered[client]; asked {
		inputs = append(inputs, decision.Failed(q.failure(h, client)).Decisive())
	}
	corefile := decision.Field(decision.Named(api.ConfigMaps, metav1.NamespaceSystem, "coredns"), "data")
	inputs = append(inputs, decision.Field(pod, "spec.dnsPolicy"), decision.Field(pod, "spec.dnsConfig"), corefile)
	return decision.Error(err, inputs...)
}

// servicesNamed returns the Services that a name may stand for in a namespace.
func servicesNamed(namespace, name string) []decision.Input {
	first, rest, _ := strings.Cut(name, ".")
	second, _, _ := strings.Cut(rest, ".")
	service := decision.Named(api.Services, cmp.Or(second, namespace), first)
	all := []decision.Input{decision.Unready(service).Decisive()}
	if second != "" { // As in db-0.db.
		all = append(all, decision.Unready(decision.Named(api.Services, namespace, second)).Decisive())
	}
	return append(all, decision.Existence(service))
}
