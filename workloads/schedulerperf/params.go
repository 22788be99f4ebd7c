package schedulerperf

import (
	"fmt"
	"maps"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

// params contains a workload's parameters, and records which of them are used.
type params struct {
	values map[string]any
	used   map[string]bool
}

// lookUp returns the value of the parameter $name.
func lookUp[T any](p *params, name string) (T, error) {
	var none T
	key, ok := strings.CutPrefix(name, "$")
	if !ok {
		return none, fmt.Errorf("parameter %q: want $ and a name", name)
	}
	p.used[key] = true
	value, ok := p.values[key]
	if !ok {
		return none, fmt.Errorf("parameter %s is undefined", key)
	}
	typed, ok := value.(T)
	if !ok {
		return none, fmt.Errorf("parameter %s has the wrong type %T, want %T", key, value, none)
	}
	return typed, nil
}

// templateParams are the values that a template can use besides Index and Count.
type templateParams map[string]any

// resolve replaces $name by the workload's parameter. $name|text has a default, which is read as YAML.
func (given templateParams) resolve(p *params) (templateParams, error) {
	resolved := maps.Clone(given)
	for _, key := range sortedKeys(given) {
		text, _ := given[key].(string)
		reference, isReference := strings.CutPrefix(text, "$")
		if !isReference {
			continue
		}
		name, otherwise, hasDefault := strings.Cut(reference, "|")
		value, isSet := p.values[name]
		if !isSet && !hasDefault {
			return nil, fmt.Errorf("parameter %s is undefined", name)
		}
		if !isSet {
			if err := yaml.Unmarshal([]byte(otherwise), &value); err != nil {
				return nil, fmt.Errorf("the default of parameter %s: %w", name, err)
			}
		}
		resolved[key], p.used[name] = value, true
	}
	return resolved, nil
}

// unused returns the parameters that no operation uses.
func (p *params) unused() []string {
	var names []string
	for _, name := range sortedKeys(p.values) {
		if !p.used[name] {
			names = append(names, name)
		}
	}
	return names
}

// amount is the number of objects for an operation.
type amount struct {
	Count      *int   `json:"count"`
	CountParam string `json:"countParam"`
}

// of returns the number, or otherwise if neither field is set.
func (a amount) of(p *params, otherwise int) (int, error) {
	n := otherwise
	switch {
	case a.CountParam != "":
		value, err := lookUp[float64](p, a.CountParam) // Numbers in JSON are floating-point numbers.
		if err != nil {
			return 0, err
		}
		n = int(value)
	case a.Count != nil:
		n = *a.Count
	}
	if n < 0 {
		return 0, fmt.Errorf("invalid count %d: want at least 0", n)
	}
	return n, nil
}

// durationOf returns the value of the named parameter, or given if name is empty.
func durationOf(given time.Duration, name string, p *params) (time.Duration, error) {
	if name == "" {
		return given, nil
	}
	text, err := lookUp[string](p, name)
	if err != nil {
		return 0, err
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		return 0, fmt.Errorf("invalid duration parameter %s: %w", name, err)
	}
	return d, nil
}
