package drill

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

var (
	//go:embed page.html
	pageText string
	//go:embed page.css
	pageStyle template.CSS
	//go:embed page.js
	pageScript template.JS
)

// The first screen shows this many entries of its lists. The others are further down, or folded.
const (
	pageWorkloads = 5
	pageEntries   = 4
)

// WriteHTML writes the result as one self-contained page. The page of an imported cluster has a map of its nodes, which shows each trial.
func (r *Result) WriteHTML(w io.Writer) error {
	t, err := template.New("drill").Funcs(template.FuncMap{
		"count": layout.Count, "harm": Harm.words,
		"style":  func() template.CSS { return layout.Style + layout.AnswerStyle + pageStyle },
		"script": func() template.JS { return pageScript },
	}).Parse(pageText)
	if err != nil {
		return err
	}
	return t.Execute(w, newPage(r))
}

// page is what the template shows.
type page struct {
	Name, Repeat string
	// State is held, failed or incomplete.
	State, Headline string
	Answer          reports.Answer
	Facts           []string
	Compared        bool
	Saturated       []string

	Cards     []*card
	Workloads []*pageWorkload
	// Worst are the first of the workloads that come to harm, and MoreHarmed is the number of the others.
	Worst      []*pageWorkload
	MoreHarmed int

	SinglePoints, Blockers, Upgrades folded
	// Findings are those that fail the drill and are not about a workload's outcome.
	Findings []string
	Notes    []noteGroup
	Map      *clusterMap

	result *Result
	trials map[trialID]int
}

type trialID struct{ name, target string }

// entry is a line of a list. Link leads to a trial on the map.
type entry struct {
	Title, Text, Link string
	Harm              Harm
}

type folded struct{ First, Rest []entry }

func (f *folded) add(e entry) {
	if len(f.First) < pageEntries {
		f.First = append(f.First, e)
	} else {
		f.Rest = append(f.Rest, e)
	}
}

func newPage(r *Result) *page {
	p := &page{Name: r.name, Repeat: r.repeat, Answer: r.answer(), result: r, trials: map[trialID]int{}}
	if c := r.Cluster; c != nil {
		p.Compared, p.Map = c.Compared, newClusterMap(c)
		for i, t := range c.Trials {
			p.trials[trialID{t.Name, t.Target}] = i
		}
		p.addConclusions(c)
	}
	if r.NotReady == nil && r.Trials > 0 {
		p.addWorkloads()
	}
	p.addFindings()
	p.addNotes()
	p.State, p.Headline = p.verdict()
	p.addFacts()
	return p
}

// Columns is the number of columns in the table of workloads.
func (p *page) Columns() int { return 1 + len(p.Cards) }

// link returns the fragment that shows a trial on the map, or "" if the map does not have it.
func (p *page) link(name, target string) string {
	if i, ok := p.trials[trialID{name, target}]; ok {
		return fmt.Sprint("#trial-", i)
	}
	return ""
}

func (p *page) verdict() (state, headline string) {
	r := p.result
	state = "held"
	if r.NotReady != nil || r.Trials == 0 || slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return f.Excuse == "" && !f.Undecided }) {
		state = "failed"
	} else if r.Failed() || r.partial || r.Cluster != nil && r.Cluster.LeftOut > 0 {
		state = "incomplete"
	}
	failing, harmed, unknown := 0, 0, 0
	for _, w := range p.Workloads {
		switch {
		case w.Fails:
			failing++
		case w.gravest.isSerious():
			harmed++
		case w.gravest == HarmUnknown:
			unknown++
		}
	}
	all := layout.Count(len(p.Workloads), "workload")
	switch {
	case r.NotReady != nil:
		return state, r.whyNotTried()
	case r.Trials == 0:
		return state, "Nothing was tried"
	case failing > 0 && p.Compared:
		return state, fmt.Sprintf("The change makes %d of %s worse", failing, all)
	case failing > 0:
		return state, fmt.Sprintf("The drill fails for %d of %s", failing, all)
	case len(p.Findings) > 0:
		return state, p.Findings[0]
	case state == "failed":
		return state, "The drill failed"
	case state == "incomplete":
		return state, "Not all trials were run, and none of those that were has failed"
	case p.Compared && len(p.Worst) > 0:
		return state, "All that the change makes worse is accepted"
	case p.Compared:
		return state, "The change makes none of " + all + " worse"
	case harmed > 0:
		return state, fmt.Sprintf("No workload fails the drill, but harm to %d of %d is accepted or not counted", harmed, len(p.Workloads))
	case unknown > 0:
		return state, fmt.Sprintf("No workload fails the drill, but the recovery of %d of %d is not simulated", unknown, len(p.Workloads))
	}
	return state, "Every workload that was tried survives"
}

func (p *page) addFacts() {
	r := p.result
	nodes, trials := layout.Count(r.Nodes, "node"), layout.Count(r.Trials, "trial")
	taken := ""
	if c := r.Cluster; c != nil {
		if !c.Time.IsZero() {
			taken = strings.TrimSpace(c.ServerVersion + " as of " + c.Time.UTC().Format("2006-01-02 15:04 MST"))
		}
		zones := map[string]bool{}
		for _, n := range c.Nodes {
			zones[n.Zone] = true
		}
		if delete(zones, ""); len(zones) > 0 {
			nodes += " in " + layout.Count(len(zones), "zone")
		}
		if c.Covered > len(c.Trials) {
			trials += fmt.Sprintf(", which stand for %d", c.Covered)
		}
	}
	p.Facts = slices.DeleteFunc([]string{p.Name, taken, nodes, trials}, func(fact string) bool { return fact == "" })
}

func (p *page) addConclusions(c *Cluster) {
	points, likely := slices.Clone(c.SinglePoints), []TrialKind{NodeLoss, ZoneLoss, PoolLoss}
	slices.SortStableFunc(points, func(a, b SinglePoint) int { return slices.Index(likely, a.Kind) - slices.Index(likely, b.Kind) })
	for _, point := range points {
		e := entry{Title: point.place(), Harm: HarmOutage}
		var effects []string
		if point.ControlPlaneDown {
			effects = append(effects, "stops the control plane")
		}
		if len(point.Lasting) > 0 {
			e.Harm, effects = HarmDown, append(effects, HarmDown.words()+": "+abridge(point.Lasting))
		}
		if others := slices.DeleteFunc(slices.Clone(point.Workloads), func(w string) bool { return slices.Contains(point.Lasting, w) }); len(others) > 0 {
			effects = append(effects, "all replicas lost: "+abridge(others))
		}
		if i := slices.IndexFunc(c.Trials, func(t Trial) bool { return t.Kind == point.Kind && t.Target == point.Target }); i >= 0 {
			e.Link = p.link(c.Trials[i].Name, point.Target)
		}
		e.Text = strings.Join(effects, "; ")
		p.SinglePoints.add(e)
	}
	for _, b := range c.Blockers {
		text := fmt.Sprintf("at %s of the pool %s: %s", layout.Count(len(b.Nodes), "node"), b.Pool, b.Reason)
		if b.Unhealthy {
			text += " (not counted: its pods were unhealthy before)"
		}
		p.Blockers.add(entry{Title: b.Budget, Text: text, Link: p.link(poolUpgrade, b.Pool), Harm: HarmBlocks})
	}
	if slices.ContainsFunc(p.result.Notes, func(n reports.Note) bool { return n.Code == codeTwinWithoutBudgets }) {
		p.Blockers.add(entry{Title: "Not known:", Text: "the dump may lack budgets", Harm: HarmUnknown})
	} else if len(c.Upgrades) == 0 {
		p.Blockers.add(entry{Title: "Not known:", Text: "no upgrade was tried", Harm: HarmUnknown})
	}
	for _, u := range c.Upgrades {
		took := time.Duration(u.Seconds * float64(time.Second)).Round(time.Second)
		e := entry{Title: "pool " + u.Pool, Link: p.link(poolUpgrade, u.Pool), Harm: HarmNone}
		e.Text = fmt.Sprintf("%v for %s, surge %d", took, layout.Count(u.Nodes, "node"), u.Surge)
		if u.Unfinished != "" {
			e.Harm, e.Text = HarmBlocks, "does not finish: "+u.Unfinished
		} else if u.Blocked > 0 {
			e.Harm, e.Text = HarmBlocks, "blocked at "+layout.Count(u.Blocked, "node")+"; otherwise "+e.Text
		}
		p.Upgrades.add(e)
	}
}

func (p *page) findingText(f *reports.Tallied) string {
	return strings.Join(slices.DeleteFunc(slices.Concat([]string{f.String()}, f.Details, []string{p.result.reasons[f]}), func(s string) bool { return s == "" }), "; ")
}

func (p *page) addFindings() {
	for _, f := range p.result.Findings {
		if f.Excuse == "" && !isOutcome(f) {
			p.Findings = append(p.Findings, p.findingText(f))
		}
	}
}

// isOutcome reports whether a finding is about what a trial did to a workload.
func isOutcome(f *reports.Tallied) bool {
	return f.Code == CodeNotRecovered || f.Code == CodeDrainBlocked || f.Code == CodeAllReplicasLost
}

// The codes of the twin's notes that have a place of their own on the page.
const (
	codeTwinBroken         reports.Code = "twin-broken"
	codeTwinWithoutBudgets reports.Code = "twin-without-budgets"
)

// noteGroup is a list of notes under a heading.
type noteGroup struct {
	ID, Heading string
	Notes       []reports.Note
}

// addNotes sorts the notes into groups. It leaves out those that repeat the lists of the first screen.
func (p *page) addNotes() {
	groups := []noteGroup{
		{ID: "broken", Heading: "Broken at import"}, {ID: "accepted", Heading: "Accepted"}, {ID: "assumed", Heading: "Assumed"},
		{ID: "skipped", Heading: "Not tried or not simulated"}, {ID: "volumes", Heading: "Volumes tied to a node or zone"}, {ID: "remark", Heading: "Other notes"},
	}
	add := func(id string, n reports.Note) {
		i := slices.IndexFunc(groups, func(g noteGroup) bool { return g.ID == id })
		if i < 0 {
			i = len(groups) - 1
		}
		groups[i].Notes = append(groups[i].Notes, n)
	}
	for _, f := range p.result.Findings {
		if f.Excuse != "" {
			add("accepted", reports.Note{Message: p.findingText(f)})
		}
	}
	for _, n := range p.result.Notes {
		switch n.Code {
		case CodeSinglePoint, CodeBlockingBudget, CodeUpgradeDuration:
		case reports.CodeSaturated:
			p.Saturated = append(p.Saturated, n.Message)
		case CodeTiedVolume:
			add("volumes", n)
		case codeTwinBroken:
			add("broken", n)
		default:
			add(string(n.Kind), n)
		}
	}
	p.Notes = slices.DeleteFunc(groups, func(g noteGroup) bool { return len(g.Notes) == 0 })
}
