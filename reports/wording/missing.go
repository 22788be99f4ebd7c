package wording

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func listsMissing(f reports.Finding) bool { return len(f.Missing) > 0 }

// describeMissing is describe for a cause whose finding at an index lists what is missing. A single thing is described by the others.
func (c runCause) describeMissing(at int) sheet.Finding {
	list := &c.findings[at]
	others := runCause{c.run, slices.Delete(slices.Clone(c.findings), at, at+1)}
	if len(list.Missing) == 1 && len(others.findings) > 0 {
		out := adviseStub(others.describe())
		out.Details = c.details("")
		if list.Missing[0].Object.Kind == "Node" && len(list.Details) > 0 { // The scheduler does not name the labels.
			out.Facts = slices.Insert(out.Facts, 0, sheet.Fact{Label: "missing", Text: list.Details[0], Whole: true})
		}
		return out
	}
	out := sheet.Finding{Text: list.Message, Place: c.place(), Affects: others.affected(), Details: others.details("")}
	if list.Cause != nil {
		out.Text = list.Cause.Text
	}
	for _, text := range list.Details {
		out.Facts = append(out.Facts, sheet.Fact{Label: "missing", Text: text, Whole: true})
	}
	const advice = "add them to the manifests, or correct their names; if your cluster has them, --stubs FILE writes stubs to give to -f"
	out.Facts = append(out.Facts, sheet.Fact{Label: sheet.NotTried, Text: advice, Whole: true})
	return out
}

// adviseStub adds the advice for one missing thing after any other.
func adviseStub(f sheet.Finding) sheet.Finding {
	advice := sheet.Fact{Label: "or", Text: "if your cluster has what is missing, --stubs FILE writes a stub to give to -f", Whole: true}
	at := slices.IndexFunc(f.Facts, func(fact sheet.Fact) bool { return fact.Label == sheet.NotTried })
	if at < 0 {
		at = len(f.Facts) - 1
		advice.Label = sheet.NotTried
	} else {
		f.Facts[at].Whole = true
	}
	f.Facts = slices.Insert(f.Facts, at+1, advice)
	return f
}

// showMissingEarly moves the cause with the list of what is missing up to the second place, so that no screen leaves it out.
func showMissingEarly(all []runCause) {
	at := slices.IndexFunc(all, func(c runCause) bool { return slices.ContainsFunc(c.findings, listsMissing) })
	for ; at > 1; at-- {
		all[at-1], all[at] = all[at], all[at-1]
	}
}
