package reports

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Autoscaling contains the figures by which node autoscalers are compared. They cover the time from the first step to the end of the run.
type Autoscaling struct {
	Autoscaler string `json:"autoscaler"`
	// CostDollars and NodeHours count every worker from its launch to its termination, whether or not it has pods.
	CostDollars float64 `json:"costDollars"`
	NodeHours   float64 `json:"nodeHours"`
	// AssumedPrices is true if the scenario gives no price for some pool.
	AssumedPrices  bool  `json:"assumedPrices"`
	PeakNodes      int   `json:"peakNodes"`
	Launched       int64 `json:"nodesLaunched"`
	Terminated     int64 `json:"nodesTerminated"`
	Interrupted    int64 `json:"nodesInterrupted"`
	FailedLaunches int64 `json:"failedLaunches"`
	EvictedPods    int64 `json:"evictedPods"`

	// UnavailabilitySeconds counts all missing replicas, whatever the cause. ShortfallSeconds also counts the replicas that start for
	// the first time, which a slow autoscaler delays.
	UnavailabilitySeconds float64 `json:"unavailabilitySeconds"`
	ShortfallSeconds      float64 `json:"shortfallSeconds"`
}

// String summarizes cost and churn.
func (a *Autoscaling) String() string {
	text := "nodes cost " + units.Dollars(a.CostDollars)
	if a.AssumedPrices {
		text += " at assumed prices"
	}
	text += fmt.Sprintf(" with autoscaler %s: %d launched, %d terminated, at most %d at once; %s evicted",
		a.Autoscaler, a.Launched, a.Terminated, a.PeakNodes, units.Count(int(a.EvictedPods), "pod"))
	if a.Interrupted > 0 {
		text += ", " + units.Count(int(a.Interrupted), "spot interruption")
	}
	if a.FailedLaunches > 0 {
		text += ", " + units.Count(int(a.FailedLaunches), "launch failure")
	}
	return text
}
