package drill

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// WriteTerminal prints the result's sheet.
func (r *Result) WriteTerminal(w io.Writer, screen reports.Screen) error {
	return r.Sheet().WriteTerminal(w, sheet.Screen(screen))
}

// Sheet returns the result for people. Page adds the drawings.
func (r *Result) Sheet() *sheet.Sheet {
	if r.NotReady != nil {
		return r.notReadySheet()
	}
	v := newOverview(r)
	s := &sheet.Sheet{Status: r.status(), Subject: r.name, Findings: r.causes(), Extent: r.extent()}
	if s.Reason = v.reason(); r.unfinished {
		s.Reason = "the drill did not finish; " + s.Reason
	}
	s.Sections = slices.Concat([]sheet.Section{r.uncounted()}, v.tables(), r.adviceSections(), r.conclusions())
	reports.AddNotes(s, r.notTried()...)
	for _, n := range r.Notes {
		if n.Code == CodeNotTried {
			if len(r.NotTried) > 1 {
				s.Notes = append(s.Notes, sheet.Note{Code: string(n.Code), Text: n.Message})
			}
			continue
		}
		// The trials judge the volumes of claims, but not the loss of a hostPath's data.
		unjudged := n.Code == CodeTiedVolume && len(n.Objects) > 0 && n.Objects[0].Kind != "PersistentVolumeClaim"
		if unjudged || !slices.ContainsFunc(sections(), func(s section) bool { return s.code == n.Code }) {
			reports.AddNotes(s, n)
		}
	}
	if len(r.toAccept) > 0 {
		entries := []string{"accept:"}
		for _, entry := range r.toAccept {
			entries = append(entries, entry.String())
		}
		s.Sections = append(s.Sections, sheet.Section{Title: "To accept a known weakness, put it in a file for --accept", Shown: sheet.Folded, Code: strings.Join(entries, "\n")})
		s.Next = append(s.Next, sheet.Fact{Label: "hint", Text: "--accept FILE excuses known weaknesses; --verbose shows the entries for it"})
	}
	s.Sections = append(s.Sections, sheet.Section{Title: "To repeat this drill", Shown: sheet.InPage, Code: r.repeat})
	return s
}

// notTried returns one warning that names all that was not tried, or none. The reasons of several are details.
func (r *Result) notTried() []reports.Note {
	all := slices.DeleteFunc(slices.Clone(r.Notes), func(n reports.Note) bool { return n.Code != CodeNotTried })
	if len(all) < 2 {
		return all
	}
	var names []string
	for _, n := range all {
		names = append(names, cmp.Or(r.briefly[n.Subject], n.Subject))
	}
	return []reports.Note{{Code: CodeNotTried, Message: "not tried: " + strings.Join(names, "; ")}}
}

func (r *Result) status() sheet.Status {
	decided := slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return f.Excuse == "" && !f.Undecided })
	switch {
	case decided, r.Version == "" && r.Failed():
		return sheet.Failed
	case r.Failed(), r.unfinished:
		return sheet.Undecided
	}
	return sheet.Held
}

// notReadySheet is the sheet of the first run, with the reason why no trial has followed.
func (r *Result) notReadySheet() *sheet.Sheet {
	s, found := r.NotReady.Sheet(), r.NotReady.Findings()
	why := "the application never became ready"
	switch {
	case len(r.Inactive) > 0:
		why = "no component handles some of the objects"
		s.Next = append(s.Next, sheet.Fact{Label: "to try the rest, add", Text: "--accept-inactive " + strings.Join(r.Inactive, ","), Command: true})
	case len(found) > 0 && found[0].Source == reports.SourceController:
		why = "a controller broke down"
	case len(found) > 0 && found[0].Source == reports.SourcePromise:
		why = "a guarantee of the cluster was violated"
	case !slices.ContainsFunc(found, func(f reports.Finding) bool { return f.Code != reports.CodeIneffective }):
		why = "the application became ready, but some of its objects do not work"
	case r.changed:
		why = "the change never became ready"
	}
	s.Status, s.Reason, s.Digest = r.status(), why+", so nothing was tried", ""
	return s
}

// reason is the reason for the verdict.
func (v *overview) reason() string {
	r := v.result
	switch {
	case r.Trials == 0:
		return "nothing was tried"
	case r.Failed():
		return r.whyFailed()
	case r.partial || r.Cluster != nil && r.Cluster.LeftOut > 0:
		return "not all trials were run, and none of those that were has failed"
	case v.Compared && slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return f.Excuse != "" }):
		return "all that the change makes worse is accepted"
	case v.Compared:
		return "the change makes none of " + layout.Count(len(v.Workloads), "workload") + " worse"
	}
	harmed, unknown := 0, 0
	for _, w := range v.Workloads {
		if w.gravest.isSerious() {
			harmed++
		} else if w.gravest == HarmUnknown {
			unknown++
		}
	}
	switch outage := r.longestOutage(); {
	case outage != "" && len(r.Findings) == 0 && r.Cluster == nil:
		return "all recover, but " + outage
	case harmed > 0:
		return fmt.Sprintf("no workload fails, but harm to %d of %d is %s", harmed, len(v.Workloads), v.excuses())
	case unknown > 0:
		return fmt.Sprintf("no workload fails, but the recovery of %d of %d is not simulated", unknown, len(v.Workloads))
	}
	return "every workload that was tried survives"
}

func (r *Result) whyFailed() string {
	failing, known, other := map[string]bool{}, map[string]bool{}, ""
	for _, w := range r.Workloads {
		known[w.Name] = true
	}
	for _, f := range r.Findings {
		switch {
		case f.Excuse != "":
		case isTotal(f):
			return "no workload survives the loss of the only " + placeOf(TrialKind(f.Reason))
		case isOutcome(f) || f.Code == CodeHarmedByChange:
			failing[f.Object], known[f.Object] = true, true
		default:
			other = cmp.Or(other, f.String())
		}
	}
	share := fmt.Sprintf("%d of %s", len(failing), layout.Count(len(known), "workload"))
	switch failures := r.failures(); {
	case len(failing) > 0 && r.Cluster != nil && r.Cluster.Compared:
		return "the change makes " + share + " worse"
	case len(failures) > 0:
		return fmt.Sprintf("%s failed; worst: %s", share, failures[0].summary())
	}
	return cmp.Or(other, "not every workload survives")
}

// excuses says why serious harm fails nothing.
func (v *overview) excuses() string {
	var all []string
	if slices.ContainsFunc(v.result.Findings, func(f *reports.Tallied) bool { return f.Excuse != "" }) {
		all = append(all, "accepted")
	}
	for _, w := range v.Workloads {
		for _, c := range w.Cells {
			switch {
			case c == nil || !c.Harm.isSerious():
			case c.Accepted != "":
				all = append(all, "accepted")
			case c.Unavoidable && c.Blocked:
				all = append(all, "due to pods that were unhealthy before")
			case c.Unavoidable:
				all = append(all, "unavoidable in the "+c.Trial)
			case c.Harm == HarmOutage && w.Replicas == 1:
				all = append(all, "the restart of a single replica")
			}
		}
	}
	slices.Sort(all)
	if all = slices.Compact(all); len(all) > 1 {
		return "partly " + strings.Join(all, ", partly ")
	}
	return cmp.Or(strings.Join(all, ""), "not counted")
}

// longestOutage is about the workloads with a single replica that were down, if there are any.
func (r *Result) longestOutage() string {
	longest, worst, down := 0.0, "", map[string]bool{}
	for _, w := range r.Workloads {
		for _, o := range w.Outcomes {
			if w.Replicas != 1 || o.Lowest > 0 || !o.Recovered || o.Trial == webhookLoss || o.RecoverySeconds == 0 {
				continue
			}
			if down[w.Name] = true; o.RecoverySeconds > longest {
				longest, worst = o.RecoverySeconds, w.Name
			}
		}
	}
	switch len(down) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("%s has one replica and is down for up to %s", worst, layout.Moment(longest))
	}
	return fmt.Sprintf("%d of %d workloads have one replica and are down for up to %s", len(down), len(r.Workloads), layout.Moment(longest))
}

func (r *Result) extent() string {
	c, hosts, zones := cmp.Or(r.Cluster, &Cluster{}), 0, map[string]bool{}
	for _, n := range c.Nodes {
		if zones[n.Zone] = true; n.ControlPlane {
			hosts++
		}
	}
	text := layout.Count(r.Trials, "trial") + " on " + layout.Count(r.Nodes-hosts, "node")
	if hosts > 0 {
		text += " and " + layout.Count(hosts, "control-plane host")
	}
	if delete(zones, ""); len(zones) > 1 {
		text += " in " + layout.Count(len(zones), "zone")
	}
	if c.Covered > len(c.Trials) {
		text += fmt.Sprintf(" (%d with their equivalents)", c.Covered)
	}
	return text
}

// uncounted lists serious harm that fails nothing.
func (r *Result) uncounted() sheet.Section {
	var texts []string
	for _, f := range r.Findings {
		if f.Excuse != "" {
			texts = append(texts, strings.TrimSuffix("accepted: "+f.String()+": "+r.reasons[f], ": "))
		}
	}
	if r.Cluster != nil {
		texts = append(r.warnings(), texts...)
	}
	return sheet.Section{Title: "Other harm", Lines: sheet.Lines(texts...)}
}

// adviceSections has a line for each field that no finding names, and then all advice for each workload.
func (r *Result) adviceSections() []sheet.Section {
	type key struct{ workload, field string }
	given := map[key]bool{}
	for _, f := range r.failures() {
		given[key{f.workload.Name, f.remedy.Field}] = true
	}
	all := sheet.Section{Title: "All advice", Shown: sheet.Folded}
	var fields []string
	names, reasons := map[string][]string{}, map[string]string{}
	for _, w := range r.Workloads {
		if len(w.Advice) == 0 || r.Cluster != nil && r.Cluster.Compared && !w.isWorse() {
			continue
		}
		line := sheet.Line{Text: w.Name}
		for _, a := range w.Advice {
			line.Details = append(line.Details, a.text())
			field := a.shortField()
			if given[key{w.Name, a.Field}] || slices.Contains(names[field], w.Name) {
				continue
			}
			if names[field] = append(names[field], w.Name); len(names[field]) == 1 {
				fields, reasons[field] = append(fields, field), a.Reason
			}
		}
		all.Lines = append(all.Lines, line)
	}
	short := sheet.Section{Title: "Further advice", Shown: sheet.AsText}
	for _, field := range fields {
		reason := reasons[field]
		if len(names[field]) > 1 {
			reason = "For " + names[field][0] + ": " + reason
		}
		short.Lines = append(short.Lines, sheet.Line{Text: field + ": " + abridge(names[field]), Details: []string{reason}})
	}
	return []sheet.Section{short, all}
}

func (a Advice) text() string { return a.Field + ": " + a.Reason }

func (a Advice) shortField() string { return strings.TrimPrefix(a.Field, "spec.template.spec.") }

// parts returns what to do, and why.
func (a Advice) parts() (action, why string) {
	action, why, _ = strings.Cut(a.Reason, ". ") //wording:allow it only lays the text out
	return action, why
}
