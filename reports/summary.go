package reports

import (
	"slices"
)

// SummaryVersion is the version of the Summary format.
const SummaryVersion = "fauxkube.dev/findings/v1"

// Summary contains the findings and notes of a command that runs scenarios. Every such command derives its exit status from a
// Summary, and can write it as JSON and as JUnit XML.
type Summary struct {
	// Command is the name of the command, such as "hunt". Build identifies the program.
	Command string `json:"command"`
	Build   string `json:"build"`
	// Notes are about the command as a whole, for example about a file that it skipped.
	Notes   []Note   `json:"notes,omitempty"`
	Tallies []*Tally `json:"subjects"`
}

// Tally sums up the runs of one subject: a scenario, a candidate of a comparison, or a workload of a benchmark.
type Tally struct {
	Name     string     `json:"name"`
	File     string     `json:"file,omitempty"`
	Runs     int        `json:"runs"`
	Findings []*Tallied `json:"findings"`
	Notes    []Note     `json:"notes,omitempty"`
}

// Tallied stands for all findings of a subject that have the same Key.
type Tallied struct {
	// Finding is the first of them, and Repeat the command that shows it again.
	Finding
	Repeat string `json:"repeat,omitempty"`
	// Seeds are those of the runs that had such a finding, in ascending order.
	Seeds []uint64 `json:"seeds,omitempty"`
	// Excuse is the reason why the finding does not fail the command, if there is one. Such a finding is reported all the same.
	Excuse Excuse `json:"excuse,omitempty"`
}

// Excuse is a reason why a finding does not fail a command.
type Excuse string

// Values of Excuse.
const (
	BeyondBudget   Excuse = "beyond-budget" // the faults exceeded what the scenario must survive
	Filtered       Excuse = "filtered"      // the user asked for other findings only
	AcceptedByUser Excuse = "accepted"      // the user allowed it, for example with acceptUnready
)

// AddRun counts a run with its findings and notes.
func (t *Tally) AddRun(r *Report) {
	t.Runs++
	for _, f := range r.Findings() {
		t.Add(Tallied{Finding: f, Repeat: r.Repeat, Seeds: []uint64{r.Seed}})
	}
	for _, n := range r.AllNotes() {
		t.AddNote(n)
	}
}

// Add adds a finding. If other seeds had one with the same key and excuse, it only adds the seeds to that one. Findings of one seed stay
// separate if they are about different objects.
func (t *Tally) Add(f Tallied) {
	i := slices.IndexFunc(t.Findings, func(known *Tallied) bool {
		sameSeed := len(f.Seeds) == 0 || slices.Contains(known.Seeds, f.Seeds[0])
		return known.Key() == f.Key() && known.Excuse == f.Excuse && (!sameSeed || slices.Equal(known.Objects, f.Objects))
	})
	if i < 0 {
		f.Seeds, f.Objects = slices.Clone(f.Seeds), slices.Clone(f.Objects)
		t.Findings = append(t.Findings, &f)
		return
	}
	known := t.Findings[i]
	for _, seed := range f.Seeds {
		if at, found := slices.BinarySearch(known.Seeds, seed); !found {
			known.Seeds = slices.Insert(known.Seeds, at, seed)
		}
	}
}

// AddNote adds a note unless there is one with the same code and subject.
func (t *Tally) AddNote(n Note) {
	if !slices.ContainsFunc(t.Notes, func(known Note) bool { return known.Code == n.Code && known.Subject == n.Subject }) {
		t.Notes = append(t.Notes, n)
	}
}

// Verdict returns Held if all findings are excused, NotSeen if all others are undecided, and otherwise Failed.
func (s *Summary) Verdict() Verdict {
	verdict := Held
	for _, t := range s.Tallies {
		for _, f := range t.Findings {
			switch {
			case f.Excuse != "":
			case f.Undecided:
				verdict = NotSeen
			default:
				return Failed
			}
		}
	}
	return verdict
}
