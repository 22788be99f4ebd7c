package containers

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/tokens"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim/network"
)

// UnansweredCall is a call of a built program for which the scenario has no answer. It has a Command, a Method or an Address.
type UnansweredCall struct {
	// Image is the name under which the answer belongs in Topology.Images. It is empty if the call could not be routed.
	Image        string
	Command      string
	Port         int32
	Method, Path string
	// Address is where the program has used a protocol other than HTTP.
	Address string
}

const (
	// maxUnanswered is how many different calls are kept for each controller.
	maxUnanswered = 12
	// callDialTimeout is that of Go's http.DefaultTransport and of kube-apiserver's connections to nodes.
	callDialTimeout = 30 * time.Second
	// callTimeout is about when Linux gives up a silent connection (tcp_retries2).
	callTimeout = 15 * time.Minute
)

// outgoing is the gate.Network of a built program.
type outgoing struct {
	*realController
	front *rest.Front
}

// Identify implements gate.Network.
func (o outgoing) Identify(authorization string) (*api.User, error) {
	return o.cluster.userOfToken(authorization)
}

func (c *Cluster) userOfToken(authorization string) (*api.User, error) {
	scheme, token, _ := strings.Cut(authorization, " ")
	if !strings.EqualFold(scheme, "Bearer") {
		u := api.NewUser("system:anonymous", "system:unauthenticated")
		u.Restricted = true
		return u, nil
	}
	u, _, err := tokens.Parse(token).Authenticate(nil, c.Simulation.World().Wall().Time(), c.Objects)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", http.StatusText(http.StatusUnauthorized), err)
	}
	return u, nil
}

func (o outgoing) noteUnanswered(u UnansweredCall) {
	all := o.runner
	u.Image = runtime.Plain(u.Image)
	if _, ofFault := runtime.PauseImages()[u.Image]; ofFault {
		return
	}
	if _, described := o.cluster.Images[u.Image]; !described {
		u.Image = runtime.Repository(u.Image)
	}
	if all.unanswered == nil {
		all.unanswered = map[string][]UnansweredCall{}
	}
	if known := all.unanswered[o.Controller]; len(known) < maxUnanswered && !slices.Contains(known, u) {
		all.unanswered[o.Controller] = append(known, u)
	}
}

// noteOutcome keeps the last error of calls to an address, until one of them succeeds.
func (o outgoing) noteOutcome(address string, err error) {
	all := o.runner
	if all.outcomes == nil {
		all.outcomes = map[string]callOutcomes{}
	}
	if all.outcomes[o.Controller] == nil {
		all.outcomes[o.Controller] = callOutcomes{}
	}
	if before, called := all.outcomes[o.Controller][address]; !called || before != nil {
		all.outcomes[o.Controller][address] = err
	}
}

// callOutcomes has errors by address, and nil for an address that was reached.
type callOutcomes map[string]error

func (all callOutcomes) unreached() (texts []string) {
	for _, address := range api.SortedKeys(all) {
		if err := all[address]; err != nil {
			texts = append(texts, fmt.Sprintf("%s (%s)", address, strings.TrimPrefix(err.Error(), address+": ")))
		}
	}
	return texts
}

// Send implements gate.Network.
func (o outgoing) Send(c *gate.PodCall) {
	id, _ := strconv.ParseUint(c.Header.Get(turns.SocketHeader), 10, 64) // No connection has the ID 0.
	switch stream, to := o.sockets.Described(id); {
	case stream != nil:
		r := podnetwork.Request{Client: o.sockets.IP.String(), Address: to.Addr().String(), Port: int32(to.Port())}
		o.request(c, stream, r, c.URL.Host, c.URL.RequestURI(), c.Fail)
	case c.URL.Scheme == turns.SchemeTalk:
		o.noteUnanswered(UnansweredCall{Address: c.URL.Host})
		c.Fail(network.ErrReset)
	case c.URL.Scheme != turns.SchemeUnresolved:
		c.Fail(network.ErrReset)
	case o.isClusterName(c.URL.Hostname()):
		o.noteOutcome(c.URL.Host, fmt.Errorf("%w: %s", dns.ErrNotFound, c.URL.Hostname()))
		c.Answer(&rest.Reply{Status: http.StatusOK})
	default:
		c.Fail(outsideError(c.URL.Host))
	}
}

// portOrDefault returns 0 for a port that is no number.
func portOrDefault(scheme, port string) int32 {
	if scheme == "https" {
		port = cmp.Or(port, "443")
	}
	number, _ := strconv.ParseUint(cmp.Or(port, "80"), 10, 16)
	return int32(number)
}

// isClusterName reports whether a name that was not found is meant for a Service or a pod.
func (o outgoing) isClusterName(name string) bool {
	name = strings.ToLower(strings.TrimSuffix(name, "."))
	last, objects := name[strings.LastIndexByte(name, '.')+1:], o.cluster.Objects
	return last == name || last == "svc" || dns.InZone(name, dns.ClusterDomain) ||
		objects.Get(api.Namespaces, "", last) != nil || objects.Get(api.Services, o.pod.Namespace, last) != nil
}

// clusterRanges are those of pods, Services and load balancers. A program may still call an address whose owner is gone.
var clusterRanges = []netip.Prefix{netip.MustParsePrefix("10.128.0.0/9"), netip.MustParsePrefix("10.96.0.0/12"), netip.MustParsePrefix("198.18.0.0/15")}

func (o outgoing) isClusterAddress(address string) bool {
	ip, _ := netip.ParseAddr(address) // No range contains an invalid one.
	return slices.ContainsFunc(clusterRanges, func(p netip.Prefix) bool { return p.Contains(ip) }) ||
		o.cluster.Pods.Has(address) ||
		slices.ContainsFunc(o.cluster.Store.List(api.Services, "", nil), func(s api.Object) bool {
			return s.(*corev1.Service).Spec.ClusterIP == address
		})
}

// requester is a host, which opens a new connection, or a connection that the program has opened.
type requester interface {
	Do(r podnetwork.Request, done func(answer any, err error)) *podnetwork.Call
}

// request sends a call, and passes the response to the program. address is its name in notes.
func (o outgoing) request(c *gate.PodCall, from requester, r podnetwork.Request, address, target string, fail func(error)) {
	path, _, _ := strings.Cut(target, "?")
	if h, ok := from.(*podnetwork.Host); ok && h.Runtime != nil && o.cluster.LacksKubeProxies {
		// Its nodes get a kube-proxy with the first answer.
		o.noteUnanswered(UnansweredCall{Port: r.Port, Method: c.Method, Path: path})
	}
	var sent *podnetwork.Call
	call, isProxied := r.Payload.(*runtime.HTTPCall)
	if !isProxied {
		call = &runtime.HTTPCall{Host: c.URL.Host, Header: c.Header, TLS: c.URL.Scheme == "https"}
	}
	call.Method, call.Target, call.Body = c.Method, target, c.Body
	call.Port = func() int32 { return sent.TargetPort() }
	r.Payload = call
	r.Bytes, r.Timeout, r.ConnectTimeout = c.Bytes, callTimeout, callDialTimeout
	sent = from.Do(r, func(answer any, err error) {
		if image := o.imageWithoutAnswer(err); image != "" {
			o.noteUnanswered(UnansweredCall{Image: image, Port: sent.TargetPort(), Method: c.Method, Path: path})
		} else {
			o.noteOutcome(address, err)
		}
		o.server.Resume(func() {
			if err != nil {
				fail(asSocketError(err))
				return
			}
			reply := &rest.Reply{Status: http.StatusOK}
			if a, ok := answer.(*runtime.HTTPAnswer); ok {
				reply = &rest.Reply{Status: a.Status, Header: http.Header{"Content-Type": {a.ContentType}}, Body: []byte(a.Body)}
			}
			c.Answer(reply)
		})
	})
}

// imageWithoutAnswer returns the image whose description would prevent an error, or nothing.
func (o outgoing) imageWithoutAnswer(err error) string {
	if u, ok := errors.AsType[*runtime.Undescribed](err); ok {
		return u.Image
	}
	if f, ok := errors.AsType[*runtime.Failure](err); ok && f.Moment == runtime.Connecting { // No container has the port.
		stored, _ := o.cluster.Store.Get(api.Pods, f.Pod)
		if pod, exists := stored.(*corev1.Pod); exists && api.IsPodReady(pod) && pod.DeletionTimestamp == nil {
			return pod.Spec.Containers[0].Image
		}
	}
	return ""
}

// asSocketError returns the error by which the gate chooses the one that the program sees.
func asSocketError(err error) error {
	switch {
	case errors.Is(err, runtime.ErrRefused), errors.Is(err, podnetwork.ErrNoEndpoints):
		return network.ErrRefused
	case errors.Is(err, runtime.ErrReset):
		return network.ErrReset
	case errors.Is(err, podnetwork.ErrTimeout):
		return network.ErrTimeout
	}
	return err
}
