// Package testend judges the report of a cluster that belonged to a Go test.
package testend

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// Judge returns the findings that fail the test, and the remarks for its log. A test may mean to leave objects that are not ready, or on
// which nothing acts, so those are remarks, like the notes.
func Judge(report *reports.Report) (failures, remarks []string) {
	for _, f := range report.Findings() {
		text := strings.Join(append([]string{f.String()}, f.Details...), "\n\t")
		if isEndState(f.Code) {
			remarks = append(remarks, "at the end of the test: "+text)
		} else {
			failures = append(failures, text)
		}
	}
	for _, note := range report.AllNotes() {
		remarks = append(remarks, "note: "+note.Message)
	}
	return failures, remarks
}

// isEndState reports whether a finding only describes the state in which a test has left the cluster.
func isEndState(code reports.Code) bool {
	switch code {
	case reports.CodeNotReady, reports.CodeInactive, reports.CodeIneffective, reports.CodeComponentStopped, reports.CodeComponentBlind:
		return true
	}
	return false
}
