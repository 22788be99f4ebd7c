package rollouts

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The checks of analyses follow utils/analysis/helpers.go and ValidateAnalysisTemplatesWithType.

// template is an AnalysisTemplate or a ClusterAnalysisTemplate.
type template struct {
	templateRef
	analysis
}

type metric struct {
	Name, Interval string
	Count          intstr.IntOrString
}

// checkAnalysis checks that the templates of an analysis exist and can be merged. checkOne has the rules for each of them.
func (r referrer) checkAnalysis(fields ignored, checkOne func(template) *problem) *problem {
	if fields == nil {
		return nil
	}
	a := read[analysis](fields)
	all, complete, first := r.findTemplates(a.Templates)
	if complete {
		first = cmp.Or(r.checkNames(all), a.checkArguments(all))
	}
	for _, t := range all {
		first = cmp.Or(first, checkOne(t))
	}
	return first
}

// findTemplates returns each template once, including those that templates name. complete is false if one is missing or assumed.
func (r referrer) findTemplates(refs []templateRef) (all []template, complete bool, first *problem) {
	var seen []templateRef
	for ; len(refs) > 0; refs = refs[1:] {
		ref, what, namespace := refs[0], templates, r.namespace
		if slices.Contains(seen, ref) {
			continue
		}
		if ref.ClusterScope {
			what, namespace = clusterTemplates, ""
		}
		seen = append(seen, ref)
		first = cmp.Or(first, r.with(what, namespace, ref.TemplateName, func(o api.Object) *problem {
			t := template{ref, specOf[analysis](o)}
			all, refs = append(all, t), append(refs, t.Templates...)
			return nil
		}))
	}
	return all, len(all) == len(seen), first
}

// checkNames refuses names that occur twice in the merged templates. The controller merges them with the rules of each step in turn.
func (r referrer) checkNames(all []template) *problem {
	var metrics, dryRun, retention []metricRule
	for _, t := range all {
		for _, m := range t.Metrics {
			metrics = append(metrics, metricRule{read[named](m).Name})
		}
		dryRun, retention = append(dryRun, t.DryRun...), append(retention, t.MeasurementRetention...)
	}
	first := checkDistinct("metrics", metrics)
	for _, s := range append([]step{{}}, api.Deref(r.Strategy.Canary, canary{}).Steps...) {
		a := read[analysis](s.Analysis)
		first = cmp.Or(first, checkDistinct("dryRun rules", slices.Concat(dryRun, a.DryRun)),
			checkDistinct("measurementRetention rules", slices.Concat(retention, a.MeasurementRetention)))
	}
	return first
}

func checkDistinct(what string, rules []metricRule) *problem {
	for i, rule := range rules {
		if slices.Contains(rules[:i], rule) {
			return refuse(true, "", "two %s have the name %q", what, rule.MetricName)
		}
	}
	return nil
}

// checkArguments requires one value for each argument of the merged templates.
func (a analysis) checkArguments(all []template) (first *problem) {
	merged := map[string]argument{}
	for _, t := range all {
		for _, arg := range t.Args {
			if earlier := merged[arg.Name].Value; earlier == nil {
				merged[arg.Name] = arg
			} else if arg.Value != nil && *arg.Value != *earlier {
				return refuse(true, "", "its templates have different values for the argument %q", arg.Name)
			}
		}
	}
	for _, name := range api.SortedKeys(merged) {
		if a.lacks(merged[name]) {
			return refuse(true, "args", "must have a value for the argument %q of its templates", name)
		}
		if merged[name].isOpen() {
			first = a.checkPaths() // With an invalid path, the controller passes no argument at all.
		}
	}
	return first
}

func (arg argument) isOpen() bool { return arg.Value == nil && arg.ValueFrom == nil }

// lacks reports whether an argument of a template gets no value.
func (a analysis) lacks(arg argument) bool {
	return arg.isOpen() && !slices.ContainsFunc(a.Args, func(given argument) bool { return given.Name == arg.Name })
}

// checkSupplies is the rule for a background analysis, in which a template cannot take a value from another one.
func (a analysis) checkSupplies(t template) *problem {
	if i := slices.IndexFunc(t.Args, a.lacks); i >= 0 {
		return refuse(true, "args", "must have a value for the argument %q of the template %s", t.Args[i].Name, t.TemplateName)
	}
	return nil
}

// checkEnds has the rules for an analysis that the Rollout waits for.
func checkEnds(t template) (first *problem) {
	for _, arg := range t.Args {
		first = cmp.Or(first, refuse(arg.Value != nil && arg.ValueFrom != nil, "",
			"the argument %q of the template %s has both value and valueFrom", arg.Name, t.TemplateName))
	}
	for _, fields := range t.Metrics {
		m := read[metric](fields)
		_, unknown := t.resolve(string(encode(fields)))
		interval, _ := t.resolve(m.Interval)
		text, _ := t.resolve(m.Count.String())
		n, _ := strconv.Atoi(text) // Anything else counts as 0.
		first = cmp.Or(first,
			refuse(unknown != "", "", "the metric %s of the template %s uses %s, which is not among its args",
				m.Name, t.TemplateName, unknown),
			refuse(n == 0 && interval != "", "", "the metric %s of the template %s never ends: it has an interval but no count",
				m.Name, t.TemplateName))
	}
	return first
}

var placeholder = regexp.MustCompile(`\{\{.*?\}\}`)

// resolve replaces placeholders by the template's own values, and returns one that names no argument. The Rollout's values don't count.
func (t template) resolve(text string) (resolved, unknown string) {
	resolved = placeholder.ReplaceAllStringFunc(text, func(found string) string {
		name := strings.TrimSpace(found[2 : len(found)-2])
		i := slices.IndexFunc(t.Args, func(arg argument) bool { return "args."+arg.Name == name })
		if i < 0 {
			unknown = found
			return found
		}
		return api.Deref(t.Args[i].Value, found)
	})
	return resolved, unknown
}
