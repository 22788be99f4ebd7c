package wording

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
)

// nounFor returns the word that fits each of them.
func nounFor(all []reports.Controller) string {
	if reports.HasPlain(all) {
		return "program"
	}
	return "controller"
}

// controllersTitle returns the title of the section about them.
func controllersTitle(all []reports.Controller) string {
	switch {
	case !reports.HasPlain(all):
		return "Controllers"
	case slices.ContainsFunc(all, func(c reports.Controller) bool { return c.Work.IsMetered() }):
		return "Programs (only the computation of metered ones takes simulated time)"
	}
	return "Programs (their computation takes no simulated time)"
}

// controllerTime says how much of the host's CPU time the controllers and Fauxkube have taken. It is empty if no controller's process ran.
func controllerTime(r *reports.Report) string {
	if r.Host.ControllerCPUSeconds == 0 {
		return ""
	}
	text := fmt.Sprintf("host CPU: %s for %ss", units.Moment(r.Host.ControllerCPUSeconds), nounFor(r.Controllers))
	if r.Host.CPUSeconds > 0 {
		text += fmt.Sprintf(", %s for Fauxkube", units.Moment(r.Host.CPUSeconds))
	}
	return text
}

// describeController names the controller and its figures.
func describeController(c *reports.Controller) string {
	text := c.Name() + ": " + units.Count(c.Starts, "start")
	if len(c.Assertions) > 0 {
		text += ", " + units.Count(len(c.Assertions), "assertion")
	}
	if !c.Plain || c.Refused > 0 {
		text += ", " + units.Count(int(c.Requests), "request")
	}
	if c.Refused > 0 {
		text += fmt.Sprintf(", %d refused", c.Refused)
	}
	var statuses []string
	for _, status := range c.RefusedWith {
		statuses = append(statuses, fmt.Sprint(status, " ", http.StatusText(status)))
	}
	if len(statuses) > 0 {
		text += " (" + strings.Join(statuses, ", ") + ")"
	}
	if c.Work.IsMetered() {
		text += ", metered: " + c.Work.String()
	}
	if len(c.Exits) > 0 {
		text += "; log --controller-output shows why it exited"
	}
	return text
}

func controllerSentences(all []reports.Controller) (texts []string) {
	for i := range all {
		texts = append(texts, describeController(&all[i]))
	}
	return texts
}

// controllers returns the starts and requests of each controller, summed over all runs.
func (g *group) controllers() (sums []reports.Controller) {
	for _, r := range g.runs {
		for _, c := range r.Controllers {
			i := slices.IndexFunc(sums, func(sum reports.Controller) bool { return sum.Image == c.Image })
			if i < 0 {
				i, sums = len(sums), append(sums, reports.Controller{Image: c.Image, Plain: true})
			}
			sums[i].Plain = sums[i].Plain && c.Plain
			sums[i].Starts += c.Starts
			sums[i].Requests += c.Requests
			sums[i].Writes += c.Writes
			sums[i].Refused += c.Refused
			addWork(&sums[i].Work, c.Work)
			sums[i].RefusedWith = slices.Compact(slices.Sorted(slices.Values(slices.Concat(sums[i].RefusedWith, c.RefusedWith))))
		}
	}
	return sums
}

// controllers adds the table of --verbose.
func (t *tables) controllers(r *reports.Report) {
	var rows [][]string
	for _, c := range r.Controllers {
		rows = append(rows, []string{
			c.Image, fmt.Sprint(c.Starts), fmt.Sprint(c.Requests), fmt.Sprint(c.Writes), fmt.Sprint(c.Refused),
			strings.Join(c.Handles, ", "),
		})
	}
	t.folded("Real "+nounFor(r.Controllers)+"s", []string{"image", "starts", "requests", "writes", "refused", "handles"}, rows)
	t.assertions(r)
	t.meters(r)
}

func addWork(w *reports.Work, more reports.Work) {
	w.Instructions += more.Instructions
	w.Allocations += more.Allocations
	w.Bytes += more.Bytes
}

// meters adds the table of --verbose.
func (t *tables) meters(r *reports.Report) {
	var rows [][]string
	for _, p := range r.Metered() {
		rows = append(rows, []string{p.Name, fmt.Sprint(p.Instructions), fmt.Sprint(p.Allocations), fmt.Sprint(p.Bytes)})
	}
	t.folded("Metered programs", []string{"program", "instructions", "allocations", "allocated bytes"}, rows)
}
