package compare

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// SizingVersion is the version of the JSON of a Sizing.
const SizingVersion = "fauxkube.dev/fit-trace/v1"

// CodeNoSizeHolds is the code of the finding that no number of nodes meets the bounds with any scheduler.
const CodeNoSizeHolds reports.Code = "no-size-holds"

// Sizing is the result of FewestNodes.
type Sizing struct {
	Version string `json:"version"`
	Trace   string `json:"trace"`
	Pool    string `json:"pool"`
	// Today is the pool's size in the cluster's file.
	Today   int      `json:"today"`
	Require []string `json:"require"`
	Seeds   []uint64 `json:"seeds"`
	// PricesAssumed is true if the price of a node was estimated from its size.
	PricesAssumed bool           `json:"prices_assumed"`
	Answers       []SizeAnswer   `json:"answers"`
	Notes         []reports.Note `json:"notes,omitempty"`

	requirements []requirement
	metrics      []comparison.Metric
	method       string
	// owners has the schedulers with each note, by its message.
	owners map[string][]string
}

// SizeAnswer is what was found for a scheduler.
type SizeAnswer struct {
	Scheduler string `json:"scheduler"`
	// Enough is nil if no size holds. TooFew has one node fewer, or else is the largest size that was tried. It is nil if the pool cannot
	// be smaller than Enough.
	Enough *SizeTrial `json:"enough"`
	TooFew *SizeTrial `json:"too_few"`
	// Trials are in the order in which they were tried.
	Trials []*SizeTrial `json:"trials"`
}

// SizeTrial is what happened with one size of the pool.
type SizeTrial struct {
	Nodes int  `json:"nodes"`
	Holds bool `json:"holds"`
	// Reason is the first for which it does not hold.
	Reason string `json:"reason,omitempty"`
	// Seeds counts the runs. Worst has the highest value of each bound's metric among them, or nil.
	Seeds int        `json:"seeds"`
	Worst []*float64 `json:"worst"`
	// Waiting is that of the first run that failed, or else of the last.
	Waiting []reports.WaitingPart `json:"waiting,omitempty"`
	// DollarsPerHour is the price of all nodes that take jobs, whether or not they are in use.
	DollarsPerHour float64 `json:"dollars_per_hour"`
	// UsePercent is the mean use of the GPUs, or of the CPUs if the jobs have none.
	UsePercent float64 `json:"use_percent"`
	// QueueGrows is true if, in most runs, more and more jobs waited until the last ones came.
	QueueGrows bool `json:"queue_grows"`

	// lacksRoom is true if a job has waited for room, and broken if the scheduler's own code has failed.
	lacksRoom, broken bool
	// These are sums over the seeds.
	growing, lostGPUHours, lostCPUHours float64
	notes                               []reports.Note
	// runs have only their values and findings.
	runs []comparison.Run
}

func (t *SizeTrial) failFor(reason string, lacksRoom bool) {
	if t.Holds {
		t.Holds, t.Reason, t.lacksRoom = false, reason, lacksRoom
	}
}

const codeWorkLost reports.Code = "work-lost"

// allNotes adds those about lost work and a growing queue, which no bound of the waiting time shows.
func (t *SizeTrial) allNotes() []reports.Note {
	notes := slices.Concat(t.notes, comparison.QueueGrowsNote(t.growing/float64(max(t.Seeds, 1))))
	lost, unit := t.lostGPUHours, "GPU"
	if lost == 0 {
		lost, unit = t.lostCPUHours, "CPU"
	}
	if lost == 0 {
		return notes
	}
	hours := units.Number(lost / float64(t.Seeds))
	text := fmt.Sprintf("with %s, preemptions or failures lose %s %s hours in a run", units.Count(t.Nodes, "node"), hours, unit)
	return append(notes, reports.Note{Kind: reports.Remark, Code: codeWorkLost, Message: text})
}

// why says why a size does not hold.
func (t *SizeTrial) why() string {
	if cause, share := comparison.MainCause(t.Waiting); share > 0 {
		return fmt.Sprintf("%s (%s: %s of the waiting)", t.Reason, cause.Title(), units.RoundedPercent(share))
	}
	return t.Reason
}

func (s *sizer) header() *Sizing {
	t := s.given.timelines[0]
	r := &Sizing{Version: SizingVersion, Trace: t.name, Pool: s.Pool, Today: s.today, Require: s.Require, Seeds: s.given.Header().Seeds}
	r.PricesAssumed = s.given.assumed("prices", prices.CostLabel) != ""
	r.requirements, r.owners = s.requirements, map[string][]string{}
	r.metrics = s.given.Metrics()
	for i := range s.requirements {
		r.metrics = append(r.metrics, s.requirements[i].Metric)
	}
	r.method = "One exact replay decides for each size."
	if !t.exact {
		r.method = fmt.Sprintf("A size must hold with each of %s, and the table has the worst. Seeds vary %s.",
			units.Count(len(r.Seeds), "seed"), t.varies())
	}
	return r
}

func (s *Sizing) add(a SizeAnswer) {
	s.Answers = append(s.Answers, a)
	for _, n := range cmp.Or(a.Enough, a.TooFew).allNotes() {
		if s.owners[n.Message] == nil {
			s.Notes = append(s.Notes, n)
		}
		if !slices.Contains(s.owners[n.Message], a.Scheduler) {
			s.owners[n.Message] = append(s.owners[n.Message], a.Scheduler)
		}
	}
}

// best returns the answers with the fewest nodes.
func (s *Sizing) best() (all []*SizeAnswer) {
	for i := range s.Answers {
		switch a := &s.Answers[i]; {
		case a.Enough == nil:
		case len(all) == 0 || a.Enough.Nodes < all[0].Enough.Nodes:
			all = []*SizeAnswer{a}
		case a.Enough.Nodes == all[0].Enough.Nodes:
			all = append(all, a)
		}
	}
	return all
}

// Findings has one for each scheduler if no size holds with any.
func (s *Sizing) Findings() (all []reports.Finding) {
	for i := 0; len(s.best()) == 0 && i < len(s.Answers); i++ {
		a := &s.Answers[i]
		all = append(all, reports.Finding{Source: reports.SourceRun, Code: CodeNoSizeHolds, Object: a.Scheduler, Message: a.hopeless()})
	}
	return all
}

func (a *SizeAnswer) hopeless() string {
	if a.TooFew.broken {
		return a.Scheduler + " fails: " + a.TooFew.Reason
	}
	var sizes []string
	for _, t := range a.Trials {
		sizes = append(sizes, strconv.Itoa(t.Nodes))
	}
	tried := strings.Join(sizes, ", ")
	return fmt.Sprintf("%s fails with each size that was tried (%s): with %d, %s", a.Scheduler, tried, a.TooFew.Nodes, a.TooFew.why())
}

// WriteJSON writes the result for other programs.
func (s *Sizing) WriteJSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(s)
}

// WriteCSV writes the runs as a comparison does. Each size of the pool is a scenario, and the runs of one that does not hold are excluded.
func (s *Sizing) WriteCSV(w io.Writer) error {
	table, reasons := comparison.RunTable{Metrics: s.metrics}, map[Cell]string{}
	for i := range s.Answers {
		for _, t := range s.Answers[i].Trials {
			size := comparison.Setting{Name: poolSetting(s.Pool), Value: strconv.Itoa(t.Nodes)}
			x := comparison.Scenario{Name: s.Trace + " " + size.Name + "=" + size.Value, Vary: []comparison.Setting{size}}
			table.Scenarios = append(table.Scenarios, x)
			for _, r := range t.runs {
				r.Scenario = x.Name
				if table.Runs = append(table.Runs, r); !t.Holds {
					reasons[cellOf(&r)] = "size-fails"
				}
			}
		}
	}
	table.WhyExcluded = func(r *comparison.Run) string { return reasons[cellOf(r)] }
	return table.WriteCSV(w)
}

// Sheet returns the result for people.
func (s *Sizing) Sheet() *sheet.Sheet {
	var bounds []string
	for i := range s.requirements {
		bounds = append(bounds, s.requirements[i].String())
	}
	goal := strings.Join(bounds, " and ")
	page := &sheet.Sheet{Status: sheet.Failed, Subject: s.Trace}
	page.Reason = fmt.Sprintf("the search found no size of the pool %s that keeps %s", s.Pool, goal)
	if best := s.best(); len(best) > 0 {
		var names []string
		for _, a := range best {
			names = append(names, a.Scheduler)
		}
		page.Status = sheet.Done
		page.Reason = fmt.Sprintf("with %s, the pool %s needs %s to keep %s",
			strings.Join(names, " or "), s.Pool, units.Count(best[0].Enough.Nodes, "node"), goal)
		page.Also = []string{"it has " + units.Count(s.Today, "node") + " today"}
		if !slices.ContainsFunc(best, func(a *SizeAnswer) bool { return !a.Enough.QueueGrows }) {
			page.Also = append(page.Also, "the queue still grows, so a longer trace needs more nodes")
		}
	}
	for i := range s.Answers {
		if a := &s.Answers[i]; a.Enough == nil {
			page.Findings = append(page.Findings, sheet.Finding{Text: a.hopeless()})
		}
	}
	page.Sections = []sheet.Section{s.answers(), s.oneFewer(), s.trials()}
	page.Extent = units.Count(len(s.Answers), "scheduler") + ", " + units.SeedRanges(s.Seeds)
	wording.AddNotes(page, s.namedNotes()...)
	return page
}

// namedNotes returns the notes. One that only some schedulers have begins with their names.
func (s *Sizing) namedNotes() []reports.Note {
	all := slices.Clone(s.Notes)
	for i := range all {
		if names := s.owners[all[i].Message]; len(names) < len(s.Answers) {
			all[i].Message = strings.Join(names, ", ") + ": " + all[i].Message
		}
	}
	return all
}

func (s *Sizing) answers() sheet.Section {
	section := sheet.Section{Lines: sheet.Lines(s.method)}
	if s.PricesAssumed {
		text := "The cost of all nodes is estimated. The label " + prices.CostLabel + " gives a node's price."
		section.Lines = append(section.Lines, sheet.Line{Text: text})
	}
	var found []*SizeAnswer
	for i := range s.Answers {
		if s.Answers[i].Enough != nil {
			found = append(found, &s.Answers[i])
		}
	}
	slices.SortStableFunc(found, func(a, b *SizeAnswer) int { return cmp.Compare(a.Enough.Nodes, b.Enough.Nodes) })
	var rows [][]string
	for _, a := range found {
		use, cost := units.Number(math.Round(a.Enough.UsePercent)), units.Number(math.Round(100*a.Enough.DollarsPerHour)/100)
		rows = append(rows, append(s.row(a.Scheduler, a.Enough), use, cost))
	}
	if len(rows) > 0 {
		section.Table = sheet.Table(append(s.columns(), "use, %", "$ an hour"), rows)
	}
	return section
}

func (s *Sizing) columns() []string {
	header := []string{"scheduler", "nodes"}
	for i := range s.requirements {
		header = append(header, s.requirements[i].Title)
	}
	return header
}

func (s *Sizing) row(scheduler string, t *SizeTrial) []string {
	row := []string{scheduler, strconv.Itoa(t.Nodes)}
	for i, worst := range t.Worst {
		cell := ""
		if worst != nil {
			cell = s.requirements[i].amount(*worst)
		}
		row = append(row, cell)
	}
	return row
}

func (s *Sizing) oneFewer() (section sheet.Section) {
	for i := range s.Answers {
		if a := &s.Answers[i]; a.Enough != nil && a.TooFew != nil {
			section.Title = "With one node fewer"
			text := fmt.Sprintf("%s with %d: %s", a.Scheduler, a.TooFew.Nodes, a.TooFew.why())
			section.Lines = append(section.Lines, sheet.Line{Text: text})
		}
	}
	return section
}

func (s *Sizing) trials() sheet.Section {
	var rows [][]string
	for i := range s.Answers {
		trials := slices.Clone(s.Answers[i].Trials)
		slices.SortFunc(trials, func(a, b *SizeTrial) int { return cmp.Compare(a.Nodes, b.Nodes) })
		for _, t := range trials {
			rows = append(rows, append(s.row(s.Answers[i].Scheduler, t), strconv.Itoa(t.Seeds), cmp.Or(t.Reason, "holds")))
		}
	}
	table := sheet.Table(append(s.columns(), "runs", "result"), rows)
	return sheet.Section{Title: "Sizes that were tried", Shown: sheet.Verbose, Table: table}
}
