package reports

// Schedule says how often a fault of the kind Schedule fired.
type Schedule struct {
	// Step is the ID of the step, and Expression the Schedule's cron expression.
	Step       string `json:"step"`
	Expression string `json:"schedule"`
	// Fired counts the times at which the fault was injected.
	Fired int `json:"fired"`
	// Forbidden counts the times that were skipped because the previous fault still lasted.
	Forbidden int `json:"forbidden,omitempty"`
	// Missed counts the times at which the fault could not be injected, for example because nothing matched its selector.
	Missed int `json:"missed,omitempty"`
}

// Codes of notes about Schedules. Their Subject is the ID of the step.
const (
	CodeScheduleFired Code = "schedule-fired" // how often it fired
	CodeScheduleEnded Code = "schedule-ended" // it stopped while requests without an end were still being sent
)
