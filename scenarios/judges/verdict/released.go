package verdict

import (
	"encoding/json"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
)

// releasedVerdicts encodes the rows and findings of a report for the outcome. It has its own types, whose fields and keys must not
// change, so that reports can gain keys while outcomes stay the same.
func releasedVerdicts(report *reports.Report) []byte {
	data, err := json.Marshal([]any{
		project(report.Timeline, func(s *reports.Step) releasedStep {
			return releasedStep{
				s.ID, s.Unnamed, s.What, s.Verdict, s.Started, s.Ended, s.Convergence, s.Output, s.Error, s.Fault, s.FaultEnded, s.FaultLasts, s.Tolerated,
			}
		}),
		project(report.Expectations, func(e *reports.Expectation) releasedExpectation {
			return releasedExpectation{e.ID, e.Kind, e.Text, e.Verdict, e.At, e.Message, e.Sides}
		}),
		project(report.Measures, func(m *reports.Measure) releasedMeasure {
			return releasedMeasure{m.ID, m.Metric, m.Value, m.Bound, m.Verdict, m.Message}
		}),
		project(report.Findings(), func(f *reports.Finding) releasedFinding {
			if f.Source == reports.SourceController { // Its stack depends on the build, and for a loop on the moment.
				return releasedFinding{Source: f.Source, Object: f.Object, Message: string(f.Code) + " " + string(f.Reason)}
			}
			return releasedFinding{f.Source, f.Object, f.Message, f.Details, f.Undecided}
		}),
	})
	if err != nil {
		panic(fmt.Sprintf("verdict: verdicts cannot be encoded: %v", err))
	}
	return data
}

// project converts each row. JSON distinguishes nil from empty, so the result is nil only if rows is.
func project[From, To any](rows []From, convert func(*From) To) []To {
	if rows == nil {
		return nil
	}
	all := make([]To, len(rows))
	for i := range rows {
		all[i] = convert(&rows[i])
	}
	return all
}

type releasedStep struct {
	ID          string          `json:"id"`
	Unnamed     bool            `json:"unnamed,omitempty"`
	What        string          `json:"what"`
	Verdict     reports.Verdict `json:"verdict"`
	Started     *float64        `json:"startedSeconds,omitempty"`
	Ended       *float64        `json:"endedSeconds,omitempty"`
	Convergence *float64        `json:"convergenceSeconds,omitempty"`
	Output      string          `json:"output,omitempty"`
	Error       string          `json:"error,omitempty"`
	Fault       bool            `json:"fault,omitempty"`
	FaultEnded  *float64        `json:"faultEndedSeconds,omitempty"`
	FaultLasts  bool            `json:"faultLasts,omitempty"`
	Tolerated   string          `json:"tolerated,omitempty"`
}

type releasedExpectation struct {
	ID      string          `json:"id"`
	Kind    string          `json:"kind"`
	Text    string          `json:"text"`
	Verdict reports.Verdict `json:"verdict"`
	At      *float64        `json:"atSeconds,omitempty"`
	Message string          `json:"message,omitempty"`
	Sides   []string        `json:"sides,omitempty"`
}

type releasedMeasure struct {
	ID      string          `json:"id"`
	Metric  string          `json:"metric"`
	Value   *float64        `json:"value,omitempty"`
	Bound   string          `json:"bound"`
	Verdict reports.Verdict `json:"verdict"`
	Message string          `json:"message,omitempty"`
}

type releasedFinding struct {
	Source    reports.Source `json:"source"`
	Object    string         `json:"object"`
	Message   string         `json:"message"`
	Details   []string       `json:"details,omitempty"`
	Undecided bool           `json:"undecided,omitempty"`
}
