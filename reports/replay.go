package reports

import "math"

// Replay puts the run of a history beside its recording. It decides no verdict.
type Replay struct {
	// Source says where the history comes from, such as "audit log".
	Source string `json:"source"`
	// RecordedSeconds is the length of the recording. The Figures end at ComparedSeconds, which is less if the run ended early.
	RecordedSeconds float64 `json:"recordedSeconds"`
	ComparedSeconds float64 `json:"comparedSeconds"`
	// NotJudged says why the Figures have no recorded values, if that is so.
	NotJudged string `json:"notJudged,omitempty"`
	// Changes name what the run does differently on purpose. With any, the Figures have no Error.
	Changes []string       `json:"changes,omitempty"`
	Figures []ReplayFigure `json:"figures,omitempty"`
	// NotReplayed counts what has happened in the real cluster, and not in the run.
	NotReplayed []Omitted `json:"notReplayed,omitempty"`
}

// ReplayFigure is a metric of the catalogue on both sides of a replay.
type ReplayFigure struct {
	Metric string `json:"metric"`
	// Recorded and Replayed are nil for a mean without samples. For a curve, they are its means over time.
	Recorded *float64 `json:"recorded,omitempty"`
	Replayed *float64 `json:"replayed,omitempty"`
	// Error is nil unless the replay is unchanged, and has both values.
	Error *Deviation `json:"error,omitempty"`
	// RecordedCurve and ReplayedCurve have the means of equal intervals.
	RecordedCurve []float64 `json:"recordedCurve,omitempty"`
	ReplayedCurve []float64 `json:"replayedCurve,omitempty"`
}

// Deviation says how far a replay is from its recording.
type Deviation struct {
	// Absolute has the unit of the figure, and no sign. For curves, it is the area between them divided by their length.
	Absolute float64 `json:"absolute"`
	// Relative is Absolute divided by the recorded value. It is nil if that is 0.
	Relative *float64 `json:"relative,omitempty"`
}

// Omitted counts things of one kind. What is in the plural.
type Omitted struct {
	What  string `json:"what"`
	Count int    `json:"count"`
}

// Add adds a figure. distance is that between its curves. It is 0 if the figure has none.
func (r *Replay) Add(f ReplayFigure, distance float64) {
	if f.Recorded != nil && f.Replayed != nil && len(r.Changes) == 0 {
		f.Error = &Deviation{Absolute: max(distance, math.Abs(*f.Replayed-*f.Recorded))}
		if *f.Recorded != 0 {
			f.Error.Relative = new(f.Error.Absolute / *f.Recorded)
		}
	}
	r.Figures = append(r.Figures, f)
}

// IsWhole reports whether the run has lasted as long as the recording.
func (r *Replay) IsWhole() bool { return r.ComparedSeconds >= r.RecordedSeconds }
