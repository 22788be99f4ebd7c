package annotations

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// mostOfLevel is how many annotations of one level GitHub keeps for a step (docs/problem-matchers.md of actions/toolkit).
const mostOfLevel = 10

// WriteWorkflowCommands writes a line for each cause of findings without an excuse, and for each warning. A notice counts those that
// GitHub would drop.
func (l *List) WriteWorkflowCommands(w io.Writer) error {
	var out strings.Builder
	counts, leftOut := map[level]int{}, 0
	for _, a := range l.distinct() {
		counts[a.level]++
		if counts[a.level] > mostOfLevel {
			leftOut++
		} else {
			out.WriteString(a.command())
		}
	}
	if leftOut > 0 {
		fmt.Fprintf(&out, "::notice title=Fauxkube::GitHub shows only %d errors and %d warnings of a step. The summary has %d more.\n",
			mostOfLevel, mostOfLevel, leftOut)
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// distinct returns the annotations without an excuse. Of those with one cause and one place, it returns the first.
func (l *List) distinct() (all []annotation) {
	type key struct {
		cause cause
		place reports.Place
	}
	seen := map[key]bool{}
	for _, a := range l.all {
		k := key{cause: a.cause, place: a.place}
		if a.excuse == "" && !seen[k] {
			seen[k] = a.cause != cause{}
			all = append(all, a)
		}
	}
	return acrossSubjects(all)
}

// acrossSubjects joins the annotations that several subjects have with one code at one place. The first names the other subjects.
func acrossSubjects(all []annotation) (joined []annotation) {
	for _, a := range all {
		i := slices.IndexFunc(joined, func(first annotation) bool {
			isOther := first.subject != a.subject && !slices.Contains(first.others, a.subject)
			return isOther && first.place == a.place && a.place.File != "" && first.code == a.code && first.level == a.level
		})
		if i < 0 {
			joined = append(joined, a)
			continue
		}
		joined[i].others = append(joined[i].others, a.subject)
	}
	return joined
}

// command returns one line, whatever the texts contain.
func (a annotation) command() string {
	properties := "title=" + escapeProperty("Fauxkube: "+string(a.code))
	if a.place.File != "" {
		properties = fmt.Sprintf("file=%s,line=%d,%s", escapeProperty(a.place.File), a.place.Line, properties)
	}
	return fmt.Sprintf("::%s %s::%s\n", a.level, properties, escapeData(a.wholeText()))
}

func (a annotation) wholeText() string {
	if len(a.others) == 0 {
		return a.text
	}
	return a.text + "\nalso in: " + strings.Join(a.others, ", ")
}

// escapeData and escapeProperty are the inverses of those in ActionCommand.cs of actions/runner. Printable leaves no carriage return.
// "##[" begins a command of the older syntax.
func escapeData(text string) string {
	return strings.NewReplacer("%", "%25", "\n", "%0A", "##[", `##\[`).Replace(layout.Printable(text))
}

func escapeProperty(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(escapeData(text))
}
