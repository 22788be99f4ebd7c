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
)

// MaxValues is the largest number of values in a sweep.
const MaxValues = 100

// Plan says what a sweep varies.
type Plan struct {
	Name   string
	Values []string
	// Numbers are the values as numbers, in ascending order. It is nil unless all are numbers or quantities, or all are durations.
	Numbers []float64
}

// Parse reads NAME=VALUE,VALUE,... It sorts the values if they have an order.
func Parse(text string) (Plan, error) {
	name, list, found := strings.Cut(text, "=")
	p := Plan{Name: name, Values: strings.SplitN(list, ",", MaxValues+1)}
	for i := range p.Values {
		p.Values[i] = strings.TrimSpace(p.Values[i])
	}
	switch {
	case !found || name == "" || slices.Contains(p.Values, ""):
		return Plan{}, errors.New("want NAME=VALUE,VALUE,..., such as nodes=100,500,1000")
	case len(p.Values) == 1:
		return Plan{}, errors.New("want at least two values; --set runs a single one")
	case len(p.Values) > MaxValues:
		return Plan{}, fmt.Errorf("want at most %d values", MaxValues)
	}
	kinds := []func(string) (float64, bool){asDuration, asQuantity}
	if name == reports.KubernetesSetting || name == "spec.kubernetes" {
		p.Name, kinds = reports.KubernetesSetting, []func(string) (float64, bool){asMinorVersion}
	}
	for _, number := range kinds {
		if p.sortBy(number) {
			break
		}
	}
	for i, v := range p.Values {
		if slices.Contains(p.Values[:i], v) {
			return Plan{}, fmt.Errorf("the value %s is given twice", v)
		}
		if i > 0 && p.Numbers != nil && p.Numbers[i] == p.Numbers[i-1] {
			return Plan{}, fmt.Errorf("%s and %s are the same value", p.Values[i-1], v)
		}
	}
	return p, nil
}

// sortBy sorts the values and returns true if all are numbers of one kind.
func (p *Plan) sortBy(number func(string) (float64, bool)) bool {
	numbers := map[string]float64{}
	for _, v := range p.Values {
		x, ok := number(v)
		if !ok || math.IsNaN(x) || math.IsInf(x, 0) {
			return false
		}
		numbers[v] = x
	}
	slices.SortStableFunc(p.Values, func(a, b string) int { return cmp.Compare(numbers[a], numbers[b]) })
	for _, v := range p.Values {
		p.Numbers = append(p.Numbers, numbers[v])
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

// Setting returns NAME=VALUE for the i-th value.
func (p *Plan) Setting(i int) string { return p.Name + "=" + p.Values[i] }

// label returns the name for readers.
func (p *Plan) label() string {
	if label, _, _ := strings.Cut(p.Name, ":"); label != "" && !strings.Contains(label, ".") {
		return label
	}
	return p.Name
}
