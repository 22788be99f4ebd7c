package containers

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Cluster is what real programs need of the cluster around them. New calls none of its functions.
type Cluster struct {
	Simulation *sim.Simulation
	Metrics    *metrics.Registry
	// Replay, unless it is nil, takes the place of the programs. SecondRun starts each of them twice.
	Replay    *recording.Reader
	SecondRun bool

	// Store and Objects both show what is committed. OnChange calls f for each later change; before or after may be nil.
	Store    Store
	Objects  authorization.Source
	OnChange func(f func(r *api.Resource, key string, before, after api.Object))

	// Front returns a new connection of a process to the API.
	Front       func(*host.Process) *rest.Front
	Permissions func() (*authorization.Authorizer, authorization.Source)
	// ClientOf returns nil unless the API server is up.
	ClientOf func(server *host.Process) *ServerClient

	// Catalogue has the behaviour of all images, and Images those that the topology describes.
	Catalogue *runtime.Catalogue
	Images    map[string]runtime.Image
	KubeletOf func(node string) *kubelet.Node

	// Network connects the machines, and Pods the pods. PodHost returns nil for a node without a kubelet.
	Network *network.Network
	Pods    *podnetwork.Network
	PodHost func(node string) *podnetwork.Host
	// HasDNS says that CoreDNS runs. Otherwise NameDraws order the addresses of a name.
	HasDNS    bool
	NameDraws *sim.Stream
	// LacksKubeProxies is true for an existing cluster without traffic.
	LacksKubeProxies bool
	// HasPolicies reports whether a NetworkPolicy has been created.
	HasPolicies func() bool

	Checks func() *invariants.Checker
	// IsComponentLease reports whether the schedulers or the controller managers compete for the Lease with a key.
	IsComponentLease func(key string) bool
}

// Store reads the committed objects.
type Store interface {
	Get(r *api.Resource, key string) (api.Object, bool)
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
	Count(r *api.Resource) int
	Resources() []*api.Resource
	Revision() int64
}

// ServerClient is the HTTP client with which an API server reaches pods.
type ServerClient struct {
	Host *podnetwork.Host
	// Locate draws a ready endpoint of a Service. The port is a name or a number.
	Locate func(s *corev1.Service, port string) (address string, number int32, err error)
}
