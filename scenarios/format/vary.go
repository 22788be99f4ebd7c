package format

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// maxVariants limits the combinations of the values in spec.vary.
const maxVariants = 100

// Title returns the name of the scenario in reports and baselines.
func (s *Scenario) Title() string {
	return strings.Join(append([]string{s.Metadata.Name}, s.Variant...), " ")
}

// Variants returns a copy of the scenario for each combination of the values in spec.vary, apart from those of the names that are
// fixed. The copies have no spec.vary. The caller must apply the settings in their Variant.
func (s *Scenario) Variants(isFixed func(name string) bool) (all []*Scenario) {
	combinations := [][]string{nil}
	for _, name := range slices.DeleteFunc(slices.Sorted(maps.Keys(s.Spec.Vary)), isFixed) {
		var longer [][]string
		for _, settings := range combinations {
			for _, value := range s.Spec.Vary[name] {
				longer = append(longer, append(slices.Clip(settings), name+"="+value))
			}
		}
		combinations = longer
	}
	for i, settings := range combinations {
		c := *s
		if c.Variant, c.Spec.Vary = settings, nil; i < len(combinations)-1 { // Settings change a spec in place.
			c.Spec = substituted(reflect.ValueOf(c.Spec), NodeVariable).Interface().(Spec)
		}
		all = append(all, &c)
	}
	return all
}

func (d *decoder) validateVary(vary map[string][]string, n *yaml.Node) {
	combinations := 1
	for _, name := range slices.Sorted(maps.Keys(vary)) {
		values := vary[name]
		distinct := slices.Compact(slices.Sorted(slices.Values(values)))
		if len(values) == 0 || distinct[0] == "" || len(distinct) < len(values) {
			d.fail(orNode(child(n, name), n), "spec.vary."+name, "want a list of different values, such as [3, 10]")
		}
		if combinations *= len(values); combinations > maxVariants {
			d.fail(n, "spec.vary", "want at most %d combinations of values", maxVariants)
			return
		}
	}
}
