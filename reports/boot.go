package reports

// Definitions is the edition of the figures' definitions in the reports of this build. In edition 0, figures include the boot and lack
// the heartbeats that were left out, and availability is what the API says. In edition 1, pods, jobs and API calls that never got
// there are left out of latencies and waits, and the next step or the repair of a fault ends the measurement of a convergence.
// In edition 2, a convergence counts from a step's last change until the cluster is in its desired state at a later disturbance, and the
// pods from a step are those created after its end.
const Definitions = 3

// Boot is what was simulated before time 0. The latencies, requests and CPU times of a report don't include it.
type Boot struct {
	Seconds    float64 `json:"seconds"`
	Requests   int64   `json:"requests"`
	APICallP99 float64 `json:"apiCallP99Ms"`
	CPUSeconds float64 `json:"cpuSeconds"`
	Fsyncs     int64   `json:"fsyncs"`
}
