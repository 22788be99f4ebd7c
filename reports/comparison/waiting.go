package comparison

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// MainCause returns the largest of some parts, with its share of their sum. The share is 0 if no job has waited.
func MainCause(parts []reports.WaitingPart) (_ reports.WaitingCause, share float64) {
	var largest reports.WaitingPart
	for _, p := range parts {
		if p.Seconds > largest.Seconds {
			largest = p
		}
	}
	if largest.Seconds == 0 {
		return "", 0
	}
	return largest.Cause, largest.Seconds / totalOf(parts)
}

func totalOf(parts []reports.WaitingPart) (seconds float64) {
	for _, p := range parts {
		seconds += p.Seconds
	}
	return seconds
}

func secondsOf(parts []reports.WaitingPart, c reports.WaitingCause) float64 {
	if i := slices.IndexFunc(parts, func(p reports.WaitingPart) bool { return p.Cause == c }); i >= 0 {
		return parts[i].Seconds
	}
	return 0
}

// meanParts returns the mean of each cause over several runs. Unlike medians, means add up.
func meanParts(runs [][]reports.WaitingPart) (means []reports.WaitingPart) {
	for _, cause := range reports.WaitingCauses() {
		var sum float64
		for _, parts := range runs {
			sum += secondsOf(parts, cause)
		}
		if sum != 0 {
			means = append(means, reports.WaitingPart{Cause: cause, Seconds: sum / float64(len(runs))})
		}
	}
	return means
}

// JobFigures are what a scheduler's runs of a scenario say about who waited, and why. They are means over the seeds.
type JobFigures struct {
	Scenario  string `json:"scenario"`
	Scheduler string `json:"scheduler"`
	JobAccount
}

// addJobFigures adds those of a scenario. Documents of older releases have none.
func (d *Document) addJobFigures(scenario string) {
	for _, scheduler := range d.Schedulers {
		var accounts []*JobAccount
		for _, r := range d.runsOf(scenario, scheduler) {
			if r.Jobs != nil && r.Jobs.summary.Account != nil && slices.Contains(d.complete(scenario), r.Seed) {
				accounts = append(accounts, r.Jobs.summary.Account)
			}
		}
		if len(accounts) > 0 {
			d.JobFigures = append(d.JobFigures, JobFigures{Scenario: scenario, Scheduler: scheduler, JobAccount: meanAccount(accounts)})
		}
	}
}

func meanAccount(runs []*JobAccount) (mean JobAccount) {
	var waiting [][]reports.WaitingPart
	var groups [][]JobGroup
	for _, a := range runs {
		waiting, groups = append(waiting, a.Waiting), append(groups, a.Groups)
		mean.QueueGrows += a.QueueGrows / float64(len(runs))
		mean.SlowedJobs += a.SlowedJobs / float64(len(runs))
		mean.SlowedSeconds += a.SlowedSeconds / float64(len(runs))
	}
	mean.Waiting, mean.Groups = meanParts(waiting), meanGroups(groups)
	return mean
}

// JobAccount says why the jobs of a run waited, and who did.
type JobAccount struct {
	Waiting []reports.WaitingPart `json:"waiting,omitempty"`
	Groups  []JobGroup            `json:"groups,omitempty"`
	// QueueGrows is 1 if more and more jobs waited until the last ones came. For several runs, it is the share of those.
	QueueGrows float64 `json:"queue_grows,omitempty"`
	// SlowedJobs counts those whose members were apart, and SlowedSeconds is the sum of the time that this added.
	SlowedJobs    float64 `json:"slowed_jobs,omitempty"`
	SlowedSeconds float64 `json:"slowed_seconds,omitempty"`
}

// CodeQueueGrows is the code of QueueGrowsNote.
const CodeQueueGrows reports.Code = "queue-grows"

// QueueGrowsNote returns a warning if the queue grew in most runs, given their share.
func QueueGrowsNote(share float64) []reports.Note {
	if share <= 0.5 {
		return nil
	}
	const text = "the queue grew until the last jobs came, so the nodes do not keep up: with a longer trace, jobs would wait longer"
	return []reports.Note{{Kind: reports.Remark, Code: CodeQueueGrows, Message: text}}
}

// figuresOf returns those of a scheduler, or nil.
func (d *Document) figuresOf(scenario, scheduler string) *JobFigures {
	if i := slices.IndexFunc(d.JobFigures, func(f JobFigures) bool { return f.Scenario == scenario && f.Scheduler == scheduler }); i >= 0 {
		return &d.JobFigures[i]
	}
	return nil
}
