package format

import "time"

// Limits on the size of what is simulated. Input that exceeds one is refused before the run. They are far above real clusters, and
// say nothing about how long a run takes. The jsonschema tags of fields repeat them, which a test checks.
const (
	// MaxNodes is the maximum number of nodes, including those that steps add. Kubernetes supports 5000.
	MaxNodes = 200_000
	// MaxReplicas is the maximum number of pods that all workloads together want at a time. Kubernetes supports 150,000 pods.
	MaxReplicas = 1_000_000
	// MaxObjects is the maximum number of objects that the steps of a scenario create in all.
	MaxObjects = 10_000_000
	// MaxRate is the maximum number of requests or arrivals a second of one step, or of the clients of the store.
	MaxRate = 1_000_000
)

// Limits on scenario files. Scenarios may come from untrusted pull requests, so no file may exhaust memory or overflow a
// number. The limits of single fields are in their jsonschema tags. The JSON Schema contains all limits.
const (
	// MaxDuration is the longest duration. The sum of hundreds of them still fits into 64 bits.
	MaxDuration = 365 * 24 * time.Hour
	// maxBytes is the largest size: one pebibyte.
	maxBytes = 1 << 50
	// maxCores limits the CPUs of a node, and maxAmount every other resource.
	maxCores  = 10_000
	maxAmount = maxBytes
	// maxValueBytes is the largest value in a load test of the store.
	maxValueBytes = 1 << 20
	// maxEntries is the maximum length of lists and mappings.
	maxEntries = 10_000
	// maxValues and maxDepth limit how far YAML aliases can expand.
	maxValues = 1_000_000
	maxDepth  = 64
	// maxErrors is the number of errors after which decoding a scenario stops.
	maxErrors = 50
)
