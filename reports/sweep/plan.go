package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// MaxValues is the largest number of values of an axis.
const MaxValues = 100

// Plan says what is varied. It has one axis or two. A cell is a combination of one value of each.
type Plan []Axis

// Axis is a name with its values.
type Axis struct {
	Name   string   `json:"name"`
	Values []string `json:"values"`
	// Numbers are the values as numbers, in ascending order. It is nil unless all are numbers or quantities, or all are durations.
	Numbers []float64 `json:"numbers,omitempty"`
}

// Parse reads the values of the flag --vary, for every command that has it. Its errors name the flag.
func Parse(texts ...string) (Plan, error) {
	var p Plan
	if len(texts) > 2 {
		return nil, fmt.Errorf("--vary is given %d times: want at most two axes; --set fixes anything else", len(texts))
	}
	for _, text := range texts {
		a, err := parseAxis(text)
		if err != nil {
			return nil, fmt.Errorf("--vary %s: %w", layout.Shorten(layout.OneLine(text), longestInError), err)
		}
		if len(p) > 0 && p[0].label() == a.label() {
			return nil, fmt.Errorf("--vary has %s twice: give all its values in one list", a.label())
		}
		p = append(p, a)
	}
	return p, nil
}

const longestInError = 60

// CheckCurves refuses an axis with a single value, which gives no curve.
func (p Plan) CheckCurves() error {
	for _, a := range p {
		if len(a.Values) == 1 {
			text := layout.Shorten(layout.OneLine(a.Name+"="+a.Values[0]), longestInError)
			return fmt.Errorf("--vary %s: want at least two values; --set runs a single one", text)
		}
	}
	return nil
}

// Cells returns the number of cells. Their order is that of a table, in which the first axis goes along each row.
func (p Plan) Cells() int {
	n := 1
	for _, a := range p {
		n *= len(a.Values)
	}
	return n
}

// Value returns the index of the value that an axis has in a cell.
func (p Plan) Value(axis, cell int) int { return cell / p[:axis].Cells() % len(p[axis].Values) }

// Settings returns NAME=VALUE for each axis in a cell.
func (p Plan) Settings(cell int) (all []string) {
	for i, a := range p {
		all = append(all, a.Name+"="+a.Values[p.Value(i, cell)])
	}
	return all
}

// CellName returns the settings of a cell as one text.
func (p Plan) CellName(cell int) string { return strings.Join(p.Settings(cell), " ") }

// parseAxis reads NAME=VALUE,VALUE,... It sorts the values if they have an order.
func parseAxis(text string) (Axis, error) {
	name, list, found := strings.Cut(text, "=")
	a := Axis{Name: name, Values: strings.SplitN(list, ",", MaxValues+1)}
	for i := range a.Values {
		a.Values[i] = strings.TrimSpace(a.Values[i])
	}
	switch {
	case !found || name == "" || slices.Contains(a.Values, ""):
		return Axis{}, errors.New("want NAME=VALUE,VALUE,..., such as nodes=100,500,1000")
	case len(a.Values) > MaxValues:
		return Axis{}, fmt.Errorf("want at most %d values", MaxValues)
	}
	kinds := []func(string) (float64, bool){asDuration, asQuantity}
	if name == reports.KubernetesSetting || name == "spec.kubernetes" {
		a.Name, kinds = reports.KubernetesSetting, []func(string) (float64, bool){asMinorVersion}
	}
	for _, number := range kinds {
		if a.sortBy(number) {
			break
		}
	}
	for i, v := range a.Values {
		if slices.Contains(a.Values[:i], v) {
			return Axis{}, fmt.Errorf("the value %s is given twice", v)
		}
		if i > 0 && a.Numbers != nil && a.Numbers[i] == a.Numbers[i-1] {
			return Axis{}, fmt.Errorf("%s and %s are the same value", a.Values[i-1], v)
		}
	}
	return a, nil
}

// sortBy sorts the values and returns true if all are numbers of one kind.
func (a *Axis) sortBy(number func(string) (float64, bool)) bool {
	numbers := map[string]float64{}
	for _, v := range a.Values {
		x, ok := number(v)
		if !ok || math.IsNaN(x) || math.IsInf(x, 0) {
			return false
		}
		numbers[v] = x
	}
	slices.SortStableFunc(a.Values, func(x, y string) int { return cmp.Compare(numbers[x], numbers[y]) })
	for _, v := range a.Values {
		a.Numbers = append(a.Numbers, numbers[v])
	}
	return true
}

// asDuration reads 500m as minutes, which gives millicores the right order and proportions too.
func asDuration(text string) (float64, bool) {
	d, err := time.ParseDuration(text)
	return d.Seconds(), err == nil
}

func asMinorVersion(text string) (float64, bool) {
	v, err := version.ParseGeneric(text)
	if err != nil {
		return 0, false
	}
	return float64(v.Minor()), true
}

// longestQuantity keeps an exponent from taking long to parse.
const longestQuantity = 24

func asQuantity(text string) (float64, bool) {
	text = strings.TrimSuffix(text, "%")
	if x, err := strconv.ParseFloat(text, 64); err == nil || errors.Is(err, strconv.ErrRange) || len(text) > longestQuantity {
		return x, err == nil
	}
	q, err := resource.ParseQuantity(text)
	return q.AsApproximateFloat64(), err == nil
}

// label returns the name for readers.
func (a *Axis) label() string {
	if label, _, _ := strings.Cut(a.Name, ":"); label != "" && !strings.Contains(label, ".") {
		return label
	}
	return a.Name
}
