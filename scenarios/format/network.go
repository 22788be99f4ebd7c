package format

// HealthCheck is how load balancers check their nodes.
type HealthCheck struct {
	Interval           Duration `json:"interval,omitempty" jsonschema_description:"5s unless given"`
	HealthyThreshold   int      `json:"healthyThreshold,omitempty" jsonschema:"minimum=1,maximum=10" jsonschema_description:"checks in a row that a node must pass; 2 unless given"`
	UnhealthyThreshold int      `json:"unhealthyThreshold,omitempty" jsonschema:"minimum=1,maximum=10" jsonschema_description:"checks in a row that a node must fail; 2 unless given"`
}

// ExternalHost is a server outside of the cluster.
type ExternalHost struct {
	Name    string   `json:"name" jsonschema_description:"its DNS name, such as api.example.com"`
	Address string   `json:"address,omitempty" jsonschema_description:"its IPv4 address; one of 198.51.100.0/24 unless given"`
	TTL     Duration `json:"ttl,omitempty" jsonschema_description:"of its DNS record; 1m unless given"`
	Latency Duration `json:"latency,omitempty" jsonschema_description:"how long it takes to answer; 10ms unless given"`
}

// Ingress configures the controller for Ingresses and the Gateway API.
type Ingress struct {
	Replicas int      `json:"replicas,omitempty" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"2 unless given"`
	Classes  []string `json:"classes,omitempty" jsonschema_description:"names of the IngressClasses and GatewayClasses that it handles; nginx unless given"`
	Delay    Duration `json:"delay,omitempty" jsonschema_description:"until requests follow a change of routes or endpoints; 1s unless given"`
}

// Lists are requests that a container sends to the API servers.
type Lists struct {
	Resource string   `json:"resource" jsonschema_description:"such as pods; those of all namespaces are listed"`
	Every    Duration `json:"every" jsonschema_description:"time between two requests"`
}
