package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
)

// CheckMeasure finds what is wrong with a measure before the run.
func CheckMeasure(m *format.Measure) error {
	check := checkMetric
	if m.Objective != "" {
		check = checkObjective
	}
	if err := check(m); err != nil {
		return err
	}
	return cmp.Or(checkBounds(m), checkScope(m))
}

// checkBounds refuses a duration for what is not counted in seconds, and bounds that no value can meet.
func checkBounds(m *format.Measure) error {
	row := catalogue.Get(FigureOf(m).Metric)
	if err := cmp.Or(checkUnit("max", m.Max, row), checkUnit("min", m.Min, row)); err != nil {
		return err
	}
	if m.Max.Set && m.Min.Set && m.Min.Value > m.Max.Value {
		return fmt.Errorf("min is %s, which is above max, %s", m.Min.Text, m.Max.Text)
	}
	return nil
}

func checkUnit(field string, b format.Bound, row catalogue.Metric) error {
	_, err := strconv.ParseFloat(b.Text, 64)
	if b.Text == "" || err == nil || row.Unit == catalogue.Seconds || row.Unit == catalogue.ReplicaSeconds {
		return nil
	}
	what := "is a count"
	if row.Unit != "" {
		what = fmt.Sprintf("has the unit %q", row.Unit)
	}
	return fmt.Errorf("%s is %s, a duration, but %s %s: want a plain number", field, b.Text, row.Name, what)
}

func checkMetric(m *format.Measure) error {
	if _, err := measures.FindMetric(m.Metric, slices.Sorted(maps.Keys(m.Labels)), format.Nearest); err != nil {
		return err
	}
	switch row := catalogue.Get(m.Metric); {
	case m.Fault != "" && !FigureOf(m).TakesStep():
		return fmt.Errorf("fault is only valid with %s, %s and %s: from and until limit other measures to a part of the run",
			catalogue.Convergence, catalogue.RepairConvergence, catalogue.StepTime)
	case m.Fault == "" && m.Metric == catalogue.StepTime:
		return fmt.Errorf("%s requires fault, which names the step", m.Metric)
	case row.Kind == catalogue.Distribution && m.Percentile == 0 && (row.Source == catalogue.Run || !hasBound(m)):
		return fmt.Errorf("%s requires a percentile", m.Metric)
	case m.Percentile > 0 && m.Percentile < 1:
		return fmt.Errorf("percentile %v is a share: write %.6g", m.Percentile, m.Percentile*100)
	case m.Percentile != 0 && row.Kind != catalogue.Distribution && m.Metric != catalogue.Throughput:
		return fmt.Errorf("%s is a single number, and has no percentile", m.Metric)
	}
	return nil
}

func checkObjective(m *format.Measure) error {
	if !slices.Contains(objectiveNames, m.Objective) {
		return fmt.Errorf("%q is not an objective of Kubernetes: want one of %s", m.Objective, strings.Join(objectiveNames, ", "))
	}
	if m.Metric != "" || m.Percentile != 0 || m.Fault != "" || m.Min.Set {
		return errors.New("objective says what is measured: with it, only max and a scope are possible")
	}
	if m.Max.Set && m.Max.Value <= 0 {
		return fmt.Errorf("max is %s: want a positive duration", m.Max.Text)
	}
	for _, label := range slices.Sorted(maps.Keys(m.Labels)) {
		if has := catalogue.Get(m.Objective).Labels; !slices.Contains(has, label) {
			return fmt.Errorf("%s has no label %q; it has: %s", m.Objective, label, cmp.Or(strings.Join(has, ", "), "none"))
		}
	}
	return nil
}

func checkScope(m *format.Measure) error {
	row := catalogue.Get(FigureOf(m).Metric)
	if _, err := labels.Parse(m.Selector); err != nil {
		return fmt.Errorf("selector: %w", err)
	}
	addsUp := row.Source == catalogue.Series && row.Kind == catalogue.Counter || row.Name == catalogue.NodeCost
	switch {
	case m.Selector != "" && !isAboutWorkloads(m):
		return fmt.Errorf("selector chooses pods, and %s is not measured for each pod", row.Name)
	case HasPeriod(m) && m.Fault != "":
		return errors.New("fault names the step from which the time counts: remove from and until")
	case HasPeriod(m) && !isAboutWorkloads(m) && !addsUp && HistogramOf(m) == "":
		return fmt.Errorf("%s has one value for the whole run, so from and until do not apply to it", row.Name)
	}
	return nil
}

// isAboutWorkloads reports whether the labels of a measure choose workloads.
func isAboutWorkloads(m *format.Measure) bool {
	row, _ := catalogue.Find(FigureOf(m).Metric)
	return slices.Contains(row.Labels, "workload")
}

func hasBound(m *format.Measure) bool { return m.Max.Set || m.Min.Set }
