package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

var probeFields = []struct {
	probe requests.Activities
	name  string
}{
	{probe: requests.StartupProbe, name: "startupProbe"},
	{probe: requests.ReadinessProbe, name: "readinessProbe"},
	{probe: requests.LivenessProbe, name: "livenessProbe"},
}

// noteNeeds warns of dependencies that the cluster's objects do not show, so that pods are ready although their applications are not.
func (j *TrafficJudge) noteNeeds(found *Found) {
	if j.Traffic == nil {
		return
	}
	for _, a := range j.Traffic.Summaries() {
		for _, p := range probeFields {
			if a.Containers > 0 && a.Unprobed&p.probe != 0 {
				text := fmt.Sprintf("application %s: its %s is described as depending on other pods, but its containers have none, "+
					"or one with tcpSocket", a.Name, p.name)
				found.AddNote(reports.Note{Kind: reports.Skipped, Code: "probe-missing", Subject: a.Name + " " + p.name, Message: text})
			}
		}
		if a.StartError != nil {
			text := fmt.Sprintf("application %s: a container still waits for a call of its start: %v", a.Name, a.StartError)
			found.AddNote(reports.Note{Kind: reports.Remark, Code: "start-waiting", Subject: a.Name, Message: text})
		}
	}
}
