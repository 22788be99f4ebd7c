package tune

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	configv1 "k8s.io/kube-scheduler/config/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// configuration is today's KubeSchedulerConfiguration. It must be valid.
type configuration struct {
	text string
	// profile is the default profile, and index its place in the list.
	profile configv1.KubeSchedulerProfile
	index   int
	// scoring has no plugins that are disabled in other places than score.
	scoring Scoring
}

func readConfiguration(text string) (*configuration, error) {
	c := &configuration{text: cmp.Or(text, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n")}
	var file configv1.KubeSchedulerConfiguration
	if err := yaml.Unmarshal([]byte(c.text), &file); err != nil {
		return nil, err
	}
	for i, p := range file.Profiles {
		if p.SchedulerName == nil || *p.SchedulerName == scheduler.DefaultName {
			c.profile, c.index = p, i
		}
	}
	c.profile.Plugins = cmp.Or(c.profile.Plugins, &configv1.Plugins{})
	var args configv1.NodeResourcesFitArgs
	if i := c.fitIndex(); i < len(c.profile.PluginConfig) && c.profile.PluginConfig[i].Args.Raw != nil {
		if err := stablejson.Unmarshal(c.profile.PluginConfig[i].Args.Raw, &args); err != nil {
			return nil, err
		}
	}
	c.scoring = scoringOf(cmp.Or(args.ScoringStrategy, &configv1.ScoringStrategy{Type: configv1.LeastAllocated}))
	for _, plugin := range tunedPlugins {
		if weight, available := weightIn(c.profile.Plugins, plugin); available {
			c.scoring.Plugins = append(c.scoring.Plugins, PluginWeight{plugin.Name, weight})
		} else if plugin.Name == names.NodeResourcesFit {
			return nil, fmt.Errorf("its profile %s disables %s, whose scoring is what tune searches", scheduler.DefaultName, plugin.Name)
		}
	}
	return c, nil
}

// fitIndex returns the place of NodeResourcesFit in pluginConfig, or the length of the list.
func (c *configuration) fitIndex() int {
	if i := slices.IndexFunc(c.profile.PluginConfig, func(p configv1.PluginConfig) bool { return p.Name == names.NodeResourcesFit }); i >= 0 {
		return i
	}
	return len(c.profile.PluginConfig)
}

// scoringOf applies the defaults of pkg/scheduler/apis/config/v1/defaults.go.
func scoringOf(strategy *configv1.ScoringStrategy) Scoring {
	s := Scoring{Strategy: strategy.Type, Resources: strategy.Resources}
	if s.Strategy == configv1.RequestedToCapacityRatio && strategy.RequestedToCapacityRatio != nil {
		s.Shape = strategy.RequestedToCapacityRatio.Shape
	}
	if len(s.Resources) == 0 {
		s.Resources = []configv1.ResourceSpec{{Name: "cpu"}, {Name: "memory"}}
	}
	for i := range s.Resources {
		s.Resources[i].Weight = max(s.Resources[i].Weight, 1)
	}
	return s
}

func enabledIn(set configv1.PluginSet, name string) (weight int32, enabled bool) {
	i := slices.IndexFunc(set.Enabled, func(p configv1.Plugin) bool { return p.Name == name })
	if i < 0 {
		return 0, false
	}
	if w := set.Enabled[i].Weight; w != nil && *w != 0 {
		return *w, true
	}
	return 1, true
}

func disabledIn(set configv1.PluginSet, name string) bool {
	_, enabled := enabledIn(set, name)
	return !enabled && slices.ContainsFunc(set.Disabled, func(p configv1.Plugin) bool { return p.Name == name || p.Name == "*" })
}

// weightIn returns the weight of a default plugin in a profile, and whether another entry in score is enough to change it.
func weightIn(p *configv1.Plugins, plugin PluginWeight) (weight int32, available bool) {
	if weight, enabled := enabledIn(p.Score, plugin.Name); enabled {
		return weight, true
	}
	if disabledIn(p.MultiPoint, plugin.Name) || disabledIn(p.PreScore, plugin.Name) {
		return 0, false
	}
	if disabledIn(p.Score, plugin.Name) {
		return 0, true
	}
	if weight, enabled := enabledIn(p.MultiPoint, plugin.Name); enabled {
		return weight, true
	}
	return plugin.Weight, true
}

func (c *configuration) space() (s space) {
	for _, p := range c.scoring.Plugins {
		s.plugins = append(s.plugins, p.Name)
	}
	for _, r := range c.scoring.Resources {
		s.resources = append(s.resources, r.Name)
	}
	return s
}

// with returns today's file with another scoring. It edits the JSON, because the API types would add their empty fields.
func (c *configuration) with(s Scoring) (string, error) {
	score := *c.profile.Plugins.Score.DeepCopy()
	for _, p := range s.Plugins {
		named := func(other configv1.Plugin) bool { return other.Name == p.Name }
		score.Enabled, score.Disabled = slices.DeleteFunc(score.Enabled, named), slices.DeleteFunc(score.Disabled, named)
		if p.Weight == 0 {
			score.Disabled = append(score.Disabled, configv1.Plugin{Name: p.Name})
		} else {
			score.Enabled = append(score.Enabled, configv1.Plugin{Name: p.Name, Weight: &p.Weight})
		}
	}
	strategy := configv1.ScoringStrategy{Type: s.Strategy, Resources: s.Resources}
	if s.Shape != nil {
		strategy.RequestedToCapacityRatio = &configv1.RequestedToCapacityRatioParam{Shape: s.Shape}
	}
	configs, i := slices.Clone(c.profile.PluginConfig), c.fitIndex()
	if i == len(configs) {
		configs = append(configs, configv1.PluginConfig{Name: names.NodeResourcesFit})
	}
	var e editor
	configs[i].Args = runtime.RawExtension{Raw: e.set(configs[i].Args.Raw, "scoringStrategy", e.encode(strategy))}
	file, err := yaml.YAMLToJSON([]byte(c.text))
	if err != nil {
		return "", err
	}
	var profiles []json.RawMessage
	if e.decode(e.fields(file)["profiles"], &profiles); len(profiles) == 0 {
		profiles = append(profiles, e.set(nil, "schedulerName", e.encode(scheduler.DefaultName)))
	}
	profile := e.set(profiles[c.index], "pluginConfig", e.encode(configs))
	profiles[c.index] = e.set(profile, "plugins", e.set(e.fields(profile)["plugins"], "score", e.encode(score)))
	text, err := yaml.JSONToYAML(e.set(file, "profiles", e.encode(profiles)))
	return string(text), cmp.Or(e.err, err)
}

// editor changes JSON, and keeps the first error.
type editor struct{ err error }

func (e *editor) encode(value any) json.RawMessage {
	data, err := json.Marshal(value)
	e.err = cmp.Or(e.err, err)
	return data
}

func (e *editor) decode(data json.RawMessage, into any) {
	if data != nil {
		e.err = cmp.Or(e.err, json.Unmarshal(data, into))
	}
}

func (e *editor) fields(object json.RawMessage) (all map[string]json.RawMessage) {
	if e.decode(object, &all); all == nil {
		all = map[string]json.RawMessage{}
	}
	return all
}

func (e *editor) set(object json.RawMessage, key string, value json.RawMessage) json.RawMessage {
	all := e.fields(object)
	all[key] = value
	return e.encode(all)
}
