package manifests

import (
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/internal/files/chartfiles"
)

// This file chooses the sample values with which a change of a chart is drilled.

// ChartSample has further values for a chart. Users know the type as scenarios.ChartSample.
type ChartSample struct {
	// Values is YAML. Paths name what it sets, such as ingress.enabled.
	Values string
	Paths  []string
}

// mostDrilled limits the samples of a chart that are drilled.
const mostDrilled = 4

// SamplesOfChange returns values that each turn on an edited part of a chart, and with which both versions can be read.
// They turn on nothing new, because that often needs further values, such as the parent of a route.
func SamplesOfChange(files []string, o Options, run Runner, old OldVersion) (all []ChartSample) {
	o.ofChange = true
	present, past := source{files, o, run}, source{run: run}
	past.files, past.options = old.inputs(files, o)
	candidates := widestSetups(setupsOf(o, old.Edits))
	for _, needed := range candidates[:min(len(candidates), mostSamples)] {
		sample := ChartSample{Values: chartfiles.Joined(needed)}
		for _, one := range needed {
			sample.Paths = append(sample.Paths, one.Path)
		}
		if len(all) < mostDrilled && present.rendersWith(sample.Values) && past.rendersWith(sample.Values) {
			all = append(all, sample)
		}
	}
	return all
}

// widestSetups returns the samples of each setup that may be in use, unless another one has them too. Usual values without a switch are
// independent of each other, and so become one setup.
func widestSetups(setups []chartfiles.Setup) (all [][]chartfiles.Sample) {
	var usual []chartfiles.Sample
	for _, s := range setups {
		var needed []chartfiles.Sample
		for _, one := range s.Needed {
			if one.MayBeInUse && one.Kind == chartfiles.Usual && one.Switches == "" && len(s.Needed) == 1 {
				usual = appendNew(usual, one)
			} else if one.MayBeInUse {
				needed = appendNew(needed, one)
			}
		}
		all = addWidest(all, needed)
	}
	return addWidest(all, usual)
}

func addWidest(all [][]chartfiles.Sample, next []chartfiles.Sample) [][]chartfiles.Sample {
	covers := func(wide, narrow []chartfiles.Sample) bool {
		return !slices.ContainsFunc(narrow, func(s chartfiles.Sample) bool { return !slices.Contains(wide, s) })
	}
	if len(next) == 0 || slices.ContainsFunc(all, func(known []chartfiles.Sample) bool { return covers(known, next) }) {
		return all
	}
	return append(slices.DeleteFunc(all, func(known []chartfiles.Sample) bool { return covers(next, known) }), next)
}

// rendersWith is false if the chart is left out.
func (from source) rendersWith(values string) bool {
	from.options.Sample = ChartSample{Values: values}
	d, err := from.build()
	return err == nil && d.in.given.chart != nil
}
