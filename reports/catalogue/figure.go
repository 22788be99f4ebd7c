package catalogue

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Figure is one number of a metric.
type Figure struct {
	Metric string
	// Step is the step whose convergence or duration is measured. Without one, the longest convergence is meant.
	Step string
	// Labels select series.
	Labels map[string]string
	// From, Until and Selector are the scope of a measure, as the scenario writes them.
	From, Until, Selector string
	// Percentile is 0 if there is none.
	Percentile float64
}

// figureName has the groups metric, percentile, selection, and percentile again.
var figureName = regexp.MustCompile(`^([\w-]+?)(?:_(p[\d.]+|max))?(?:\{(.*)\})?(?: +(p[\d.]+|max))?$`)

// ParseFigure reads the name of a figure, as String writes it or with the percentile as a suffix:
//
//	pod_startup p90
//	pod_startup_p90
//	convergence_seconds{fault=rollout}
//	create_to_schedule_p99{from=ready,selector="app=web"}
//	apiserver_request_duration_seconds_max{verb=LIST,resource=pods}
//
// It returns false if the text is not of that form, or if the table lacks the metric. It does not check labels and percentiles.
func ParseFigure(text string) (f Figure, ok bool) {
	if _, found := Find(text); found {
		return Figure{Metric: text}, true
	}
	parts := figureName.FindStringSubmatch(text)
	if parts == nil {
		return f, false
	}
	f.Metric = parts[1]
	_, found := Find(f.Metric)
	return f, found && f.readPercentile(parts[2]+parts[4]) && f.readSelection(parts[3])
}

func (f *Figure) readPercentile(text string) bool {
	switch text {
	case "":
		return true
	case "max":
		text = "p100"
	}
	var err error
	f.Percentile, err = strconv.ParseFloat(text[1:], 64)
	return err == nil && f.Percentile > 0 && f.Percentile <= 100
}

// selectionPair matches the first pair of a selection. A value in quotes may contain commas.
var selectionPair = regexp.MustCompile(`^\s*(\w+)=("(?:[^"\\]|\\.)*"|[^,]*)\s*(?:,|$)`)

func (f *Figure) readSelection(text string) bool {
	pairs := map[string]string{}
	for text != "" {
		pair := selectionPair.FindStringSubmatch(text)
		if pair == nil {
			return false
		}
		if _, again := pairs[pair[1]]; again {
			return false
		}
		pairs[pair[1]], text = unquoted(strings.TrimSpace(pair[2])), text[len(pair[0]):]
	}
	complete := true
	take := func(name string, field *string) {
		if value, found := pairs[name]; found {
			*field, complete = value, complete && value != ""
			delete(pairs, name)
		}
	}
	if f.TakesStep() {
		take("step", &f.Step)
		take("fault", &f.Step)
	}
	take("from", &f.From)
	take("until", &f.Until)
	take("selector", &f.Selector)
	if len(pairs) > 0 {
		f.Labels = pairs
	}
	return complete
}

// IsConvergence reports whether the figure is the convergence after a step or a repair.
func (f Figure) IsConvergence() bool { return f.Metric == Convergence || f.Metric == RepairConvergence }

// TakesStep reports whether the figure can be about one step.
func (f Figure) TakesStep() bool { return f.IsConvergence() || f.Metric == StepTime }

func unquoted(text string) string {
	if plain, err := strconv.Unquote(text); err == nil {
		return plain
	}
	return text
}

// String returns the name under which reports have the figure.
func (f Figure) String() string {
	var pairs []string
	for _, p := range [][2]string{{"fault", f.Step}, {"from", f.From}, {"until", f.Until}, {"selector", f.Selector}} {
		if p[1] != "" {
			pairs = append(pairs, fmt.Sprintf("%s=%q", p[0], p[1]))
		}
	}
	if len(f.Labels) > 0 {
		pairs = append(pairs, f.Selection())
	}
	if len(pairs) == 0 {
		return f.Metric + f.percentileSuffix()
	}
	return f.Metric + "{" + strings.Join(pairs, ",") + "}" + f.percentileSuffix()
}

// Selection returns the labels as in resource=pods,verb=LIST.
func (f Figure) Selection() string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(f.Labels)) {
		pairs = append(pairs, name+"="+f.Labels[name])
	}
	return strings.Join(pairs, ",")
}

func (f Figure) percentileSuffix() string {
	if f.Percentile == 0 {
		return ""
	}
	return fmt.Sprintf(" p%v", f.Percentile)
}

// Title returns the name for people, such as "start-up time of pods p90". For a metric that the table lacks, that is String.
func (f Figure) Title() string {
	m, found := Find(f.Metric)
	switch {
	case !found:
		return f.String()
	case f.Step != "" && f.Metric == RepairConvergence:
		m.Title = "convergence after the repair of " + f.Step
	case f.Metric == StepTime:
		m.Title += " of " + cmp.Or(f.Step, "a step")
	case f.Step != "":
		m.Title += " after " + f.Step
	case f.IsConvergence():
		m.Title = "longest " + m.Title
	}
	return m.Title + f.ScopeSuffix() + f.percentileSuffix()
}

// ScopeSuffix returns the labels and the scope for people, in parentheses and after a space. It is empty if there are none.
func (f Figure) ScopeSuffix() string {
	var parts []string
	for _, p := range [][2]string{{"", f.Selection()}, {"pods with ", f.Selector}, {"from step ", f.From}, {"until step ", f.Until}} {
		if p[1] != "" {
			parts = append(parts, p[0]+p[1])
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}

// TitleOf returns the Title of a figure's name, or the name itself if it is not that of a figure.
func TitleOf(name string) string {
	if f, ok := ParseFigure(name); ok {
		return f.Title()
	}
	return name
}
