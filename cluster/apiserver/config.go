package apiserver

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/apiserver/fairness"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/cluster/watchcheck"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Config configures an API server.
type Config struct {
	Network *network.Network
	// Address is where the server listens. The kubernetes service's endpoints use its port.
	Address network.Address
	// Etcd lists the client addresses of the etcd members.
	Etcd []network.Address
	// AdvertiseIP is the server's address in the endpoints of the kubernetes service; "" leaves the endpoints
	// unchanged.
	AdvertiseIP string
	// MetricsAPI is where the metrics APIs are served; "" means nowhere.
	MetricsAPI network.Address
	// Webhooks carries the calls of webhooks; nil gives each the default response at once.
	Webhooks Webhooks
	// Fairness configures API Priority and Fairness; nil means upstream's defaults, and then the FlowSchemas and
	// PriorityLevelConfigurations of the cluster.
	Fairness *fairness.Config
	// Metrics receives the server's metrics. It may be nil.
	Metrics *metrics.Registry
	// Audit is called for each completed write request. It may be nil.
	Audit func(AuditRecord)
	// OnPolicy is called with what admission policies do, again if a write is retried. It may be nil.
	OnPolicy func(PolicyResult)
	// OnObjectCondition is called when the content of an object may decide whether the match conditions of a policy or a webhook hold. It
	// may be nil.
	OnObjectCondition func(*api.Resource)
	// OnResponse is called with the HTTP status of each request that apiserver_request_total counts, and with its age. That is 0 unless the
	// request was left out. OnSkippedWatch is called for each restart of a watch that is left out. Both may be nil.
	OnResponse     func(code int, ago time.Duration)
	OnSkippedWatch func()
	// OnRefusal is called when a component lacks a permission: see authorization.Authorizer. It may be nil.
	OnRefusal func(q authorization.Question, err error)
	// OnChange is called after each change of an object in the server's cache with its key, namespace/name or name, and with an empty key after the cache
	// was filled by a list. Observers can then read the cache with Server.Get and Server.Each. It may be nil.
	OnChange func(s *Server, r *api.Resource, key string)
	// WatchChecker verifies the events of all watches, both on etcd and on this server; nil disables the checks.
	WatchChecker *watchcheck.Checker
	// Detector detects modifications of shared objects. Tests pass the same detector to all servers; nil disables it.
	Detector *storage.Detector
	// Settings are the command-line arguments; nil means DefaultSettings.
	Settings *Settings
	// Gates overrides the defaults of feature gates. GenericWorkload enables PodGroups.
	Gates map[string]bool
	// Runs reports whether a program, such as kube-scheduler, runs on the server's machine. It may be nil.
	Runs func(program string) bool
	// ImportedAt is when the store began with the objects of a real cluster; zero if it did not. Default objects among them stay as
	// they are.
	ImportedAt time.Time
	// Origin is part of the key of each new UID. It must differ from that of a simulation whose objects the store began with.
	Origin sim.Key
	// Bare disables everything that the server does on its own: creating namespaces, priority classes and the
	// kubernetes service.
	Bare bool
}

// Limits and intervals of kube-apiserver v1.37 that are not settings.
const (
	// maxRequestBytes limits the size of request bodies (server.Config.MaxRequestBodyBytes).
	maxRequestBytes = 3 << 20
	// minWatchTimeout is --min-request-timeout. A watch without a timeout lasts between 1 and 2 times as long. It is not a
	// setting because all components set a timeout.
	minWatchTimeout = 1800 * time.Second
	// freshTimeout is how long a read waits until the cache has reached the required revision (cacher blockTimeout).
	freshTimeout = 3 * time.Second
	// tooLargeRetrySeconds is the Retry-After for a request with a future resource version.
	tooLargeRetrySeconds = 1
	// progressPeriod is the minimum interval between progress requests to etcd.
	progressPeriod = 100 * time.Millisecond
	// generateNameAttempts is the number of names tried for generateName (registry/generic
	// maxNameGenerationCreateAttempts).
	generateNameAttempts = 8
	// slowWatcherBudget is how long a watcher's buffers may stay full before the watch ends (the maximum in cacher
	// time_budget.go).
	slowWatcherBudget = 100 * time.Millisecond
)

// self is the user of the server's own writes, which go through the same pipeline as others.
var self = api.NewUser("system:apiserver", "system:masters", "system:authenticated")

// userAgent identifies the server's own requests in audit logs.
const userAgent = "kube-apiserver/" + api.KubernetesVersion
