package containers

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilnet "k8s.io/apimachinery/pkg/util/net"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

var verbsOfMethods = map[string]api.Verb{
	http.MethodGet: api.VerbGet, http.MethodHead: api.VerbGet, http.MethodPost: api.VerbCreate, http.MethodPut: api.VerbUpdate,
	http.MethodPatch: api.VerbPatch, http.MethodDelete: api.VerbDelete,
}

// Connect implements gate.Network. The trip to the API server is a read of the object, for which the user needs no permission.
func (o outgoing) Connect(c *gate.PodCall, via gate.Connection) {
	scheme, name, port, valid := utilnet.SplitSchemeNamePort(via.Name)
	if !valid {
		c.Refuse(apierrors.NewBadRequest(fmt.Sprintf("invalid %s request %q", via.Resource.Singular, via.Name)))
		return
	}
	reader := new(*via.User)
	reader.Restricted, reader.As = false, nil
	read := &api.Request{Verb: api.VerbGet, Resource: via.Resource, Namespace: via.Namespace, Name: name, User: reader, UserAgent: c.Header.Get("User-Agent")}
	o.front.Locate(read, func(object api.Object, server *host.Process, err error) {
		var status apierrors.APIStatus
		if err != nil && !errors.As(err, &status) {
			c.Fail(err)
			return
		}
		switch denied := o.authorize(c.Method, via.Request); {
		case denied != nil:
			c.Refuse(denied)
		case err != nil:
			c.Refuse(err)
		case via.Subresource == "exec":
			o.exec(c, object.(*corev1.Pod), server)
		default:
			o.proxy(c, object, server, scheme, port, via.Target)
		}
	})
}

// authorize also requires create for an exec that comes as a GET, as the gate AuthorizePodWebsocketUpgradeCreatePermission does.
func (o outgoing) authorize(method string, r api.Request) (err error) {
	verb, known := verbsOfMethods[method]
	if !known {
		return apierrors.NewMethodNotSupported(r.Resource.GroupResource(), method)
	}
	r.Verb = verb
	authorizer, _ := o.cluster.Permissions()
	if r.User, err = authorizer.Impersonate(authorization.QuestionOf(&r)); err != nil {
		return err
	}
	err = authorizer.Check(&r)
	if r.Subresource == "exec" && verb != api.VerbCreate {
		if created := o.authorize(http.MethodPost, r); err == nil {
			return created
		}
		return err // It is no missing permission, because clients fall back to a POST.
	}
	if err != nil {
		o.gate.Observer.Answered(&r, http.StatusForbidden)
	}
	return err
}

// proxy sends a request on from an API server.
func (o outgoing) proxy(c *gate.PodCall, to api.Object, server *host.Process, scheme, port, target string) {
	via := o.cluster.ClientOf(server)
	if via == nil {
		c.Fail(network.ErrReset)
		return
	}
	header := c.Header.Clone()
	header.Del("Authorization") // It is meant for the API server.
	r := podnetwork.Request{Client: via.Host.IP, Payload: &runtime.HTTPCall{Header: header, TLS: scheme == "https"}}
	var err error
	if service, ok := to.(*corev1.Service); ok {
		r.Address, r.Port, err = via.Locate(service, port)
	} else {
		r.Address, r.Port, err = podLocation(to.(*corev1.Pod), scheme, port)
	}
	if err != nil {
		c.Refuse(err)
		return
	}
	o.whileUp(c, server, func() bool { return true })
	o.request(c, via.Host, r, fmt.Sprint(api.KeyOf(to), ":", r.Port), target, func(err error) {
		c.Refuse(apierrors.NewServiceUnavailable("error trying to reach service: " + err.Error()))
	})
}

// podLocation follows ResourceLocation in pkg/registry/core/pod.
func podLocation(pod *corev1.Pod, scheme, port string) (string, int32, error) {
	if pod.Status.PodIP == "" {
		return "", 0, apierrors.NewBadRequest("address not allowed")
	}
	for i := range pod.Spec.Containers {
		if ports := pod.Spec.Containers[i].Ports; port == "" && len(ports) > 0 {
			return pod.Status.PodIP, ports[0].ContainerPort, nil
		}
	}
	return pod.Status.PodIP, portOrDefault(scheme, port), nil
}

// whileUp resets a call within a second after its API server has ended, or holds has become false.
func (o outgoing) whileUp(c *gate.PodCall, server *host.Process, holds func() bool) {
	incarnation := server.Incarnation()
	o.process.After(time.Second, func() {
		switch {
		case !c.Open():
		case server.IsUp() && server.Incarnation() == incarnation && holds():
			o.whileUp(c, server, holds)
		default:
			c.Fail(network.ErrReset)
		}
	})
}
