package reports

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Pod is a row of the table of pods. Its times are simulated seconds since the steps began, and nil for what has not happened.
type Pod struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Node      string `json:"node,omitempty"`
	// Workload is the pod's topmost controller, or the pod itself. Step is the step that has led to the pod, or "boot".
	Workload Ref    `json:"workload"`
	Step     string `json:"step"`

	Created float64  `json:"createdSeconds"`
	Bound   *float64 `json:"boundSeconds,omitempty"`
	Running *float64 `json:"runningSeconds,omitempty"`
	Ready   *float64 `json:"readySeconds,omitempty"`
	// Ended is when the pod finished or its deletion began. Gone is when it was removed from the API.
	Ended *float64 `json:"endedSeconds,omitempty"`
	Gone  *float64 `json:"goneSeconds,omitempty"`

	// SchedulingLatency and Startup are the values with which the pod counts in create_to_schedule and pod_startup. If it never got
	// there, they are the time that it waited. They are nil if the pod does not count.
	SchedulingLatency *float64 `json:"schedulingLatencySeconds,omitempty"`
	Startup           *float64 `json:"startupSeconds,omitempty"`
}

// SlowPod is one of the pods that took longest.
type SlowPod struct {
	Pod      Ref `json:"pod"`
	Workload Ref `json:"workload"`
	// Step is the step that has led to the pod. It is empty for a pod of the boot.
	Step    string  `json:"step,omitempty"`
	Created float64 `json:"createdSeconds"`
	// Seconds is how long it took. If it is Unfinished, it never got there, and waited that long.
	Seconds    float64 `json:"seconds"`
	Unfinished bool    `json:"unfinished,omitempty"`
}

// SlowestText lists the measure's slowest pods.
func (m *Measure) SlowestText() string {
	var all []string
	for _, p := range m.Slowest {
		text := p.Pod.Namespace + "/" + p.Pod.Name
		if p.Step != "" {
			text += " after step " + p.Step
		}
		if p.Unfinished {
			all = append(all, text+" (waited "+units.Seconds(p.Seconds)+" in vain)")
		} else {
			all = append(all, text+" ("+units.Seconds(p.Seconds)+")")
		}
	}
	return strings.Join(all, ", ")
}
