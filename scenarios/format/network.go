package format

// HealthCheck is how load balancers check their nodes.
type HealthCheck struct {
	Interval           Duration `json:"interval,omitempty" jsonschema_description:"The time between two checks. Default: 5s."`
	HealthyThreshold   int      `json:"healthyThreshold,omitempty" jsonschema:"minimum=1,maximum=10" jsonschema_description:"The number of consecutive successes after which a node counts as healthy. Default: 2."`
	UnhealthyThreshold int      `json:"unhealthyThreshold,omitempty" jsonschema:"minimum=1,maximum=10" jsonschema_description:"The number of consecutive failures after which a node counts as unhealthy. Default: 2."`
}

// ExternalHost is a server outside of the cluster.
type ExternalHost struct {
	Name    string   `json:"name" jsonschema_description:"The DNS name of the host, such as api.example.com."`
	Address string   `json:"address,omitempty" jsonschema_description:"The IPv4 address of the host. Default: one in 198.51.100.0/24."`
	TTL     Duration `json:"ttl,omitempty" jsonschema_description:"The time to live of its DNS record. Default: 1m."`
	Latency Duration `json:"latency,omitempty" jsonschema_description:"How long the host takes to answer a request. Default: 10ms."`
}

// Ingress configures the controller for Ingresses and the Gateway API.
type Ingress struct {
	Replicas int      `json:"replicas,omitempty" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"The number of the controller's pods. Default: 2."`
	Classes  []string `json:"classes,omitempty" jsonschema_description:"The IngressClasses and GatewayClasses that the controller handles. Default: nginx."`
	Delay    Duration `json:"delay,omitempty" jsonschema_description:"How long the controller takes to apply a change of routes or endpoints. Default: 1s."`
}

// Lists are requests that a container sends to the API servers.
type Lists struct {
	Resource string   `json:"resource" jsonschema_description:"The resource to list in all namespaces, such as pods."`
	Every    Duration `json:"every" jsonschema_description:"The time between two lists."`
}
