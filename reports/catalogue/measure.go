package catalogue

// Measure is a value of a metric that was measured in a run.
type Measure struct {
	Metric string   `json:"metric"`
	At     *float64 `json:"at"`
	Value  float64  `json:"value"`
	// AtLeast is true if the run has ended before something that counts, so that Value is a lower bound.
	AtLeast bool `json:"at_least,omitempty"`
}
