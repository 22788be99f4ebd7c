package drill

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// drawnTrial is a trial that a page draws for a finding or a defect.
type drawnTrial struct {
	title string
	// since says when the time begins, and counted what the first chart counts.
	since, counted string
	status         sheet.Status
	before         *course
	// after is the course with the change that fix describes, or nil.
	after *course
	fix   string
}

// measuredFix is the first fix of a cause, with the weakness that it has removed and the worst course that remains.
type measuredFix struct {
	weakness *weakness
	after    *course
}

// openCourses is the number of trials whose charts a page does not fold.
const openCourses = 3

// courseSections draws the worst trial of each finding and defect, without and with its fix, and the worst trial of all.
func (r *Result) courseSections() (all []sheet.Section) {
	for i, t := range r.drawnTrials() {
		s := sheet.Section{Title: t.title, Shown: sheet.InPage, Charts: t.charts()}
		if i >= openCourses {
			s.Shown = sheet.Folded
		}
		if t.fix != "" {
			s.Lines = sheet.Lines("The fix that was tried: " + t.fix + ".")
		}
		all = append(all, s)
	}
	return all
}

func (r *Result) drawnTrials() (all []drawnTrial) {
	for _, f := range r.Findings {
		if gap := r.courses[courseID{workload: f.Subject}]; f.Code == CodeServiceCutOff && f.Excuse == "" && gap != nil {
			all = append(all, drawnTrial{
				title: f.Subject + " while the change is deployed", since: "the change", counted: "Endpoints that serve",
				status: sheet.Failed, before: gap,
			})
		}
	}
	for _, c := range r.Causes {
		if t := r.drawnTrial(c); t.before != nil && !c.Accepted {
			all = append(all, t)
		}
	}
	var leading []drawnTrial // The heading begins with these.
	for _, worst := range r.worstOutcomes() {
		switch t := r.drawnWeakness(worst, sheet.Harmed); {
		case slices.ContainsFunc(r.Causes, func(c *Cause) bool { return !c.Accepted && c.standsFor(worst) }):
		case r.Failed(), worst.asHarm().Unpreventable:
			all = append(all, t)
		default:
			leading = append(leading, t)
		}
	}
	return slices.DeleteFunc(append(leading, all...), func(t drawnTrial) bool { return t.before == nil })
}

func (r *Result) drawnTrial(c *Cause) drawnTrial {
	status := sheet.Failed
	if c.Warning {
		status = sheet.Harmed
	}
	switch {
	case c.measured != nil:
		t := r.drawnWeakness(c.measured.weakness, status)
		t.after, t.fix = c.measured.after, c.Fixes[0].Text
		return t
	case len(c.weaknesses) > 0:
		return r.drawnWeakness(&c.weaknesses[0], status)
	}
	return drawnTrial{} // The result was parsed.
}

func (r *Result) drawnWeakness(w *weakness, status sheet.Status) drawnTrial {
	o, name := w.outcome, w.workload.Name
	title := fmt.Sprintf("%s in %s", name, eventOf(o))
	if o.Target != name {
		title += " (" + o.Target + ")"
	}
	before := r.courses[courseOf(o, name)]
	return drawnTrial{title: title, since: "the trial began", counted: "Replicas that serve", status: status, before: before}
}

// charts returns one for the replicas, and one for the requests if any were lost.
func (t *drawnTrial) charts() []template.HTML {
	end := max(t.before.end(), t.after.end(), 1) * 1.05 // The margin shows the last value.
	serving := sheet.TimeChart{Caption: t.counted, Since: t.since, End: end}
	lost := sheet.TimeChart{Caption: fmt.Sprintf("Requests lost so far, of %d a second", clients.Rate), Since: t.since, End: end}
	add := func(c *course, name string, status sheet.Status) {
		serving.Curves = append(serving.Curves, sheet.Curve{Name: name, Status: status, Points: corners(c.Serving)})
		name = cmp.Or(name, "in all") + ": " + units.Grouped(int64(c.lost()))
		lost.Curves = append(lost.Curves, sheet.Curve{Name: name, Status: status, Points: fromZero(c.Lost)})
	}
	if t.after == nil {
		add(t.before, "", t.status)
	} else {
		add(t.before, "without the fix", t.status)
		add(t.after, "with the fix", "") // It may still do harm, so it is not green.
	}
	if t.before.lost()+t.after.lost() == 0 {
		return []template.HTML{serving.HTML()}
	}
	return []template.HTML{serving.HTML(), lost.HTML()}
}

// end returns the time of the last sample. c may be nil.
func (c *course) end() (seconds float64) {
	if c != nil {
		for _, s := range slices.Concat(c.Serving, c.Lost) {
			seconds = max(seconds, s.Seconds)
		}
	}
	return seconds
}

// lost returns the number of all lost requests. c may be nil.
func (c *course) lost() float64 {
	if c == nil || len(c.Lost) == 0 {
		return 0
	}
	return c.Lost[len(c.Lost)-1].Count
}

// fromZero returns the points of a count that is 0 when the trial begins.
func fromZero(samples []sample) []sheet.Point {
	all := []sheet.Point{{}}
	for _, s := range samples {
		all = append(all, sheet.Point(s))
	}
	return all
}

// corners returns the corners of a count that keeps its value from one sample to the next.
func corners(samples []sample) (all []sheet.Point) {
	for i, s := range samples {
		if i > 0 {
			all = append(all, sheet.Point{Seconds: s.Seconds, Count: samples[i-1].Count})
		}
		all = append(all, sheet.Point(s))
	}
	return all
}
