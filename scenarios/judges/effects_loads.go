package judges

import (
	"fmt"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/reports"
)

// LoadsJudge finds loads for which there was never a pod, and says how much work the pods could not do.
type LoadsJudge struct {
	Summaries []load.Summary
	// HasRequests says that the scenario also sends requests.
	HasRequests bool
}

// Report implements judges.Reporter.
func (j *LoadsJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, s := range j.Summaries {
		on := fmt.Sprintf("load on %s in namespace %s", s.Pods, s.Namespace)
		subject := fmt.Sprintf("%s/%s", s.Namespace, s.Pods)
		switch {
		case !s.Received:
			findings = append(findings, reports.Finding{Code: reports.CodeLoadIdle, Subject: subject, Object: on, Message: "no such pod was ever ready, so that nobody had to do the work"})
		case s.Short > 0:
			short := fmt.Sprintf("for %v, the pods' CPU limits did not allow them to do all the work; at worst, %s of %s cores were missing",
				s.Short.Round(time.Second), cores(s.Missing), cores(s.Wanted))
			if !j.HasRequests {
				notes = append(notes, reports.Note{Kind: reports.Remark, Code: reports.CodeLoadThrottled, Subject: subject, Message: on + ": " + short})
				continue
			}
			findings = append(findings, reports.Finding{
				Code: reports.CodeLoadThrottled, Subject: subject, Object: on,
				Message: short + ". Requests were answered as if they had: a load step has no queue. " +
					"Describe the pods in spec.cluster.applications and send the load as requests",
			})
		}
	}
	return findings, notes
}

// cores formats thousandths of a core.
func cores(milli int64) string { return strconv.FormatFloat(float64(milli)/1000, 'f', -1, 64) }
