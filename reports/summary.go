package reports

import (
	"encoding/json"
	"io"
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

	// groups has the findings that were passed to Add.
	groups map[tallyKey][]*Tallied
	// varies has the indices of the notes whose details differ between runs.
	varies map[int]bool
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
	// Whose says whose bug it is. Only hunts set it.
	Whose Whose `json:"whose,omitempty"`
}

// Whose says what has to change so that a finding goes away.
type Whose string

// Values of Whose.
const (
	OfApplication         Whose = "application"          // the manifests or the scenario
	OfController          Whose = "controller"           // a real controller
	OfControlPlane        Whose = "control-plane"        // a control plane that fails worse than any application can survive
	OfKubernetesKnown     Whose = "kubernetes-known"     // a bug that the simulated version is known to have
	OfKubernetesPlanted   Whose = "kubernetes-planted"   // a bug that the scenario has planted
	OfKubernetesGuarantee Whose = "kubernetes-guarantee" // a violated guarantee that no known bug explains
	OfSimulator           Whose = "simulator"            // Fauxkube itself
)

// Excuse is a reason why a finding does not fail a command.
type Excuse string

// Values of Excuse.
const (
	BeyondBudget   Excuse = "beyond-budget" // the faults exceeded what the scenario must survive
	Filtered       Excuse = "filtered"      // the user asked for other findings only
	AcceptedByUser Excuse = "accepted"      // the user allowed it, for example with acceptUnready
	KnownBug       Excuse = "known-bug"     // it is a known bug of Kubernetes, and the hunt is about an application
	CannotWin      Excuse = "cannot-win"    // it bars a candidate from winning a comparison, which is an ordinary result
)

// AddRun counts a run with its findings and notes.
func (t *Tally) AddRun(r *Report) {
	t.Runs++
	for _, f := range r.NamedFindings() {
		t.Add(Tallied{Finding: f, Repeat: r.Repeat, Seeds: []uint64{r.Seed}})
	}
	for _, n := range r.AllNotes() {
		t.AddNote(n)
	}
}

// tallyKey is equal for findings of different seeds that are counted as one.
type tallyKey struct {
	Key
	excuse Excuse
	// object is empty unless the finding is about an object whose name is the same in all seeds.
	object Ref
}

// maxTalliedObjects limits the objects that other seeds add to a finding.
const maxTalliedObjects = 100

// Add adds a finding. If another seed had one with the same key and excuse, it adds the seeds and objects to that one instead. Findings
// about the state of different objects stay separate, except for pods of different seeds, whose names are random.
func (t *Tally) Add(f Tallied) {
	key := tallyKey{Key: f.Key(), excuse: f.Excuse}
	if f.Source == SourceObject && len(f.Objects) > 0 && f.Objects[0].Kind != "Pod" {
		key.object = f.Objects[0]
	}
	i := slices.IndexFunc(t.groups[key], func(known *Tallied) bool {
		sameSeed := len(f.Seeds) == 0 || slices.Contains(known.Seeds, f.Seeds[0])
		return !sameSeed || known.Object == f.Object && slices.Equal(known.Objects, f.Objects)
	})
	if i < 0 {
		if t.groups == nil {
			t.groups = map[tallyKey][]*Tallied{}
		}
		f.Seeds, f.Objects = slices.Clone(f.Seeds), slices.Clone(f.Objects)
		t.Findings, t.groups[key] = append(t.Findings, &f), append(t.groups[key], &f)
		return
	}
	known := t.groups[key][i]
	for _, seed := range f.Seeds {
		if at, found := slices.BinarySearch(known.Seeds, seed); !found {
			known.Seeds = slices.Insert(known.Seeds, at, seed)
		}
	}
	for _, o := range f.Objects {
		if len(known.Objects) < maxTalliedObjects && !slices.Contains(known.Objects, o) {
			known.Objects = append(known.Objects, o)
		}
	}
}

// AddNote adds a note unless there is one with the same code and subject. If that one has other details, it then says so.
func (t *Tally) AddNote(n Note) {
	i := slices.IndexFunc(t.Notes, func(known Note) bool { return known.Code == n.Code && known.Subject == n.Subject })
	if i < 0 {
		t.Notes = append(t.Notes, n)
		return
	}
	if known := &t.Notes[i]; !t.varies[i] && known.Message != n.Message { //wording:allow Only the text of the note changes.
		if t.varies == nil {
			t.varies = map[int]bool{}
		}
		known.Message, t.varies[i] = known.Message+" (in the first such run; the details differ in others)", true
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

// MarshalJSON adds the version, the verdict, and the notes about saturation, each after the name of its subject.
func (s *Summary) MarshalJSON() ([]byte, error) {
	type plain Summary
	var saturated []string
	for _, t := range s.Tallies {
		texts, _ := SplitSaturation(t.Notes)
		for _, text := range texts {
			saturated = append(saturated, t.Name+": "+text)
		}
	}
	return json.Marshal(struct {
		Version   string   `json:"version"`
		Verdict   Verdict  `json:"verdict"`
		Saturated []string `json:"saturated,omitempty"`
		*plain
	}{SummaryVersion, s.Verdict(), saturated, (*plain)(s)})
}

// WriteJSON writes the summary as indented JSON.
func (s *Summary) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(s)
}
