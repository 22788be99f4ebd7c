package cluster

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// directLatency is how long a webhook takes to which no simulated network leads. Assumed: a request within a region.
const directLatency = 2 * time.Millisecond

// webhookClient is the HTTP client of one API server.
type webhookClient struct {
	host  *podnetwork.Host
	draws *sim.Stream
	// pools have the connections of server by URL. They end with its process.
	server *apiserver.Server
	pools  map[string]*podnetwork.Pool
}

// client returns the client of an API server. The host of a managed control plane is no node, but has routes to the pods.
func (w *webhooks) client(s *apiserver.Server) *webhookClient {
	c, m := w.cluster, s.Process().Machine()
	if w.clients == nil {
		w.clients = map[string]*webhookClient{}
		w.enforcePolicies()
	}
	client := w.clients[m.Name()]
	if client == nil {
		client = &webhookClient{host: c.podHosts[m.Name()], draws: s.Process().Stream("webhooks/" + m.Name())}
		if client.host == nil {
			h := c.hosts[slices.IndexFunc(c.hosts, func(h *controlPlaneHost) bool { return h.machine == m })]
			client.host = c.pods.Add(&podnetwork.Host{Machine: m, IP: h.ip(), ReachesPods: true})
		}
		w.clients[m.Name()] = client
	}
	if client.server != s {
		client.server, client.pools = s, map[string]*podnetwork.Pool{}
	}
	return client
}

// webhookJourney is a call on its way from an API server to a pod and back.
type webhookJourney struct {
	*webhooks
	from  *apiserver.Server
	call  *webhook.Call
	reply func(webhook.Response)
	use   *WebhookUse
	// response is what the webhook answers if the call arrives.
	response  webhook.Response
	described bool

	via *webhookClient
	// address and port are what the Service has been resolved to. refusal says why it could not be resolved.
	address string
	port    int32
	refusal error
}

// errNoNetwork ends the resolution of a Service that leads to something outside of the simulated network.
var errNoNetwork = errors.New("the server is not on the simulated network")

func (j *webhookJourney) start() {
	s := j.call.Client.Service
	if !j.travels(s) {
		j.answerDirectly()
		return
	}
	j.via = j.client(j.from)
	key := fmt.Sprint(s.Namespace, "/", s.Name, ":", j.call.Port(), api.Deref(s.Path, ""))
	if j.resolvesEachCall() {
		j.lookUp()
		key += " " + j.dialed()
	}
	if j.via.pools[key] == nil {
		j.via.pools[key] = &podnetwork.Pool{Lifetime: math.MaxInt64}
	}
	payload := &podnetwork.HTTP{Host: s.Name + "." + s.Namespace + ".svc", Path: api.Deref(s.Path, "/")}
	if j.cluster.containers.HasControllers() {
		payload.Review = &podnetwork.Review{URL: j.call.URL(), Body: j.call.Body}
	}
	j.via.host.Send(new(podnetwork.Call), &podnetwork.Request{
		Client: j.via.host.IP, Payload: payload, Bytes: len(j.call.Body),
		Timeout: max(j.call.Timeout-1, 1), // It ends before the server's own timer, because only the network can say why.
		Hold:    j.response.Delay,
	}, j.via.pools[key], j)
}

func (j *webhookJourney) intercepted() bool {
	return j.intercept != nil && j.intercept(j.call, j.reply)
}

func (j *webhookJourney) answerDirectly() {
	if j.intercepted() {
		return
	}
	j.use.Direct++
	if j.response.Delay += directLatency; !j.described {
		j.use.Assumed++
	}
	j.reply(j.response)
}

// resolvesEachCall reports whether the server looks the Service up for each call, and keeps its connections by their addresses. Before
// v1.37 (WebhookRoundTripLoadBalancing), it does so only for a new connection.
func (j *webhookJourney) resolvesEachCall() bool { return api.TableOf(j.from.Process()).Minor() >= 37 }

// Resolve implements podnetwork.Caller.
func (j *webhookJourney) Resolve(c *podnetwork.Call) {
	if !j.resolvesEachCall() {
		j.lookUp()
	}
	if j.refusal != nil {
		c.Fail(j.refusal)
		return
	}
	c.Connect(j.address, j.port)
}

func (j *webhookJourney) dialed() string { return fmt.Sprint(j.address, ":", j.port) }

// lookUp resolves the Service from the server's cache. The result is the cluster IP if the server's machine has a kube-proxy, and
// otherwise an endpoint, as with --enable-aggregator-routing (apiserver/pkg/util/proxy).
func (j *webhookJourney) lookUp() {
	ref := j.call.Client.Service
	service, found := j.from.Get(api.Services, ref.Namespace, ref.Name).(*corev1.Service)
	j.address, j.port = "", j.call.Port()
	switch h := j.via.host; {
	case !found:
		j.refusal = apierrors.NewNotFound(schema.GroupResource{Resource: "service"}, ref.Name)
	case service.Spec.Type == corev1.ServiceTypeExternalName:
		j.refusal = errNoNetwork
	case h.Proxy != nil && h.Proxy() != nil && len(j.cluster.kwoks) == 0:
		j.address, j.refusal = clusterIP(service, j.port)
	default:
		j.address, j.port, j.refusal = j.endpoint(service, j.port)
	}
}

func servicePort(s *corev1.Service, port int32) (*corev1.ServicePort, error) {
	if i := slices.IndexFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port }); i >= 0 {
		return &s.Spec.Ports[i], nil
	}
	return nil, apierrors.NewServiceUnavailable(fmt.Sprintf("no service port %d found for service %q", port, s.Name))
}

func clusterIP(s *corev1.Service, port int32) (string, error) {
	if s.Spec.ClusterIP == corev1.ClusterIPNone {
		return "", errors.New(`cannot route to service with ClusterIP "None"`)
	}
	_, err := servicePort(s, port)
	return s.Spec.ClusterIP, err
}

// target is an endpoint with the port at which it serves.
type target struct {
	*discoveryv1.Endpoint
	port int32
}

func readyTargets(slice *discoveryv1.EndpointSlice, portName string) (ready []target) {
	i := slices.IndexFunc(slice.Ports, func(p discoveryv1.EndpointPort) bool { return api.Deref(p.Name, "") == portName && p.Port != nil })
	for n := range slice.Endpoints {
		if e := &slice.Endpoints[n]; i >= 0 && api.Deref(e.Conditions.Ready, true) && len(e.Addresses) > 0 {
			ready = append(ready, target{e, *slice.Ports[i].Port})
		}
	}
	return ready
}

// endpoint draws a ready endpoint. The pods of KWOK's nodes have no network.
func (j *webhookJourney) endpoint(s *corev1.Service, port int32) (string, int32, error) {
	named, err := servicePort(s, port)
	if err != nil {
		return "", 0, err
	}
	var ready []target
	j.from.Each(api.EndpointSlices, s.Namespace, func(o api.Object) bool {
		if o.GetLabels()[discoveryv1.LabelServiceName] == s.Name {
			ready = append(ready, readyTargets(o.(*discoveryv1.EndpointSlice), named.Name)...)
		}
		return true
	})
	if len(ready) == 0 {
		return "", 0, apierrors.NewServiceUnavailable(fmt.Sprintf("no endpoints available for service %q", s.Name))
	}
	t := ready[j.via.draws.Int63n(0, int64(len(ready)))]
	if n := j.cluster.nodes[api.Deref(t.NodeName, "")]; n != nil && n.kwok != nil && n.Up() {
		return "", 0, errNoNetwork
	}
	return t.Addresses[0], t.port, nil
}

// serviceLocation follows ResourceLocation in pkg/registry/core/service/storage. The port is a name or a number.
func (via *webhookClient) serviceLocation(store *Store, s *corev1.Service, port string) (string, int32, error) {
	if number, err := strconv.ParseInt(port, 10, 32); err == nil {
		named, err := servicePort(s, int32(number))
		if err != nil {
			return "", 0, err
		}
		port = named.Name
	}
	var ready []target
	for _, slice := range api.Items[*discoveryv1.EndpointSlice](store.List(api.EndpointSlices, s.Namespace, nil)) {
		if slice.Labels[discoveryv1.LabelServiceName] == s.Name {
			ready = append(ready, readyTargets(slice, port)...)
		}
	}
	if len(ready) == 0 {
		return "", 0, apierrors.NewServiceUnavailable(fmt.Sprintf("no endpoints available for service %q", s.Name))
	}
	t := ready[via.draws.Int63n(0, int64(len(ready)))]
	return t.Addresses[0], t.port, nil
}

// Done implements podnetwork.Caller.
func (j *webhookJourney) Done(answer any, err error) {
	status, responded := errors.AsType[*podnetwork.StatusError](err)
	switch ofController, _ := answer.(*webhook.Response); {
	case ofController != nil:
		j.use.Real++
		j.reply(*ofController)
	case err == nil && j.intercepted():
	case err == nil:
		if j.response.Delay = 0; !j.described {
			j.use.Assumed++
		}
		j.reply(j.response)
	case errors.Is(err, errNoNetwork):
		j.answerDirectly()
	case responded:
		j.reply(webhook.Response{Code: status.Code, Body: []byte(http.StatusText(status.Code))})
	default:
		cause := err
		if s := j.call.Client.Service; errors.Is(err, podnetwork.ErrNoEndpoints) {
			cause = fmt.Errorf("the Service %s has no ready endpoint", api.Key(s.Namespace, s.Name))
		}
		j.reply(webhook.Response{Err: &networkError{j.asSeen(err), cause}})
	}
}

// asSeen returns what Go's HTTP client says about a failure of the simulated network.
func (j *webhookJourney) asSeen(err error) string {
	switch {
	case j.refusal != nil:
		return j.refusal.Error()
	case errors.Is(err, podnetwork.ErrTimeout):
		return context.DeadlineExceeded.Error()
	case errors.Is(err, runtime.ErrNoHost):
		return "dial tcp " + j.dialed() + ": connect: no route to host"
	case errors.Is(err, runtime.ErrReset):
		return "EOF"
	}
	return "dial tcp " + j.dialed() + ": connect: connection refused"
}

// networkError is a failed call as the API server sees it, together with the cause that only the simulation knows.
type networkError struct {
	message string
	cause   error
}

func (e *networkError) Error() string { return e.message }
