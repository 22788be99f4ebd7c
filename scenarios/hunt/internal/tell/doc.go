// Package tell explains a failed trial. [Tell] runs it again with a log, and returns its story.
//
// The cause is the one in that run's report, with the faults and operations without which the failure is gone (diagnosis.go).
// The story is the trail of that report, with the faults added (causes.go).
package tell
