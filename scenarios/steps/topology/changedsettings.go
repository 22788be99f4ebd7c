package topology

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/reports"
)

// ChangedSettings lists the settings of a cluster that are not at their defaults.
func ChangedSettings(t cluster.Topology) []reports.Setting {
	var all []reports.Setting
	for _, c := range t.Settings() {
		for _, d := range componentsettings.Differences(c.Settings, c.Defaults) {
			all = append(all, reports.Setting{Component: c.Program, Pool: c.Pool, Name: d.Name, Value: d.Value, Default: d.Default})
		}
	}
	if t.CostScale.Changes() {
		all = append(all, reports.Setting{Component: "cluster", Name: CostScaleSetting, Value: t.CostScale.String(), Default: "1"})
	}
	return all
}

// SummarizeSettings names settings with their values, each once however many pools have it.
func SummarizeSettings(all []reports.Setting) string {
	var parts []string
	for _, s := range all {
		if part := fmt.Sprintf("%s %s=%s", s.Component, s.Name, s.Value); !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, ", ")
}

// CostScaleSetting is the name of a field of spec.cluster in --set and in the settings of a report.
const CostScaleSetting = "costScale"
