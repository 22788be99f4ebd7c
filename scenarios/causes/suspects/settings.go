package suspects

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
)

var (
	// settingGroups are the fields of a scenario whose entries are settings of their own.
	settingGroups = []string{
		"cluster", "rare", "bugs", "controlPlane", "apiServer", "controllerManager", "scheduler", "etcd", "local", "dns", "extraArgs",
		"clusterAutoscaler", "karpenter", "clients", "nodePools", "importedPools", "capacity", "autoscaling", "kubeletConfiguration",
		"kubeProxyConfiguration", "images", "usage", "costs", "network", "ingress", "applications", "calls", "webhooks", "featureGates",
		"externalHosts", "iptables", "ipvs", "nftables",
	}
	// premises are the fields that say what is simulated at all.
	premises = []string{
		"kubernetes", "from", "placeAfresh", "name", "names", "count", "zones", "region", "labels", "devices", "kubelet", "csiDrivers",
		"instanceTypes", "image", "namespace", "container", "url", "exec", "http", "writes", "when", "convert", "peers", "max", "port",
		"external",
	}
	// defects are the fields that describe an image, an application or a webhook as broken.
	defects = []string{"failProbes", "pullError", "exitCode", "ignoreSigterm", "leak", "errorRate", "onSigterm", "deny", "delay"}
	// descriptions are the fields that describe the user's programs.
	descriptions = []string{"cluster.images", "cluster.applications", "cluster.webhooks", "cluster.network.externalHosts"}
)

// OfSettings returns a suspect for each field of the scenario that has a default.
func OfSettings(q *Inquiry) (all []*Suspect) {
	for _, f := range settingsBelow(variation.Field{Value: q.Settings}) {
		if q.Cause.Basis != reports.ByRefusal || !f.Path.IsSpeed() { // The speed of the simulated machines explains no refusal.
			all = append(all, ofSetting(q, f))
		}
	}
	return all
}

func settingsBelow(parent variation.Field) (all []variation.Field) {
	within := parent.Path.Keys()
	for _, f := range parent.Children() {
		key := f.Path.Last()
		isArgument := strings.HasSuffix(within, ".extraArgs")
		isGroup := key.IsItem && !isArgument || slices.Contains(settingGroups, key.Name) || within == "cluster.images"
		_, isMapping := f.Value.(variation.Tree)
		switch {
		case isGroup && (isMapping || f.IsList()):
			all = append(all, settingsBelow(f)...)
		case !slices.Contains(premises, key.Name) && f.Path.Keys() != "cluster.applications.pods":
			all = append(all, f)
		}
	}
	return all
}

func ofSetting(q *Inquiry, f variation.Field) *Suspect {
	s, shown := changingSetting(q, f.Set(nil)), showSetting(q, f)
	s.Fact, s.Without = "the scenario has "+shown.String(), "without "+shown.name
	s.Role, s.Rank, s.Advice = Setting, Unusual, "leave "+shown.name+" at its default"
	switch key := f.Path.Last().Name; {
	case isAmong(descriptions, f.Path.Keys()):
		s.Role = Defect
		if !describesNewImage(q, f) && !slices.Contains(defects, key) {
			s.Role, s.Rank = Circumstance, Ordinary
		}
	case isAmong([]string{"cluster.nodePools.capacity"}, f.Path.Keys()):
		s.Role, s.Rank = Circumstance, Ordinary
	}
	if isBehindObstacle(q.Cause, f.Path.Keys()) {
		s.Rank = Likely
		if s.Role == Circumstance { // It is named beside any other cause, but does not become the origin.
			s.Role = Behaviour
		}
	}
	if overlap(q.Cause.Subject, f.Path.Last().Name) { // It is the setting of the longest wait.
		s.Rank = Blamed
	}
	return s
}

// describesNewImage reports whether a description is for one tag of an image, in a run in which a step has changed to an image that
// behaves differently.
func describesNewImage(q *Inquiry, f variation.Field) bool {
	const depth = 3 // as in cluster.images.NAME
	if len(f.Path) < depth {
		return false
	}
	image, _ := variation.Get(q.Settings, f.Path[:depth].Below("image")).(string)
	_, tag, hasTag := strings.Cut(path.Base(cmp.Or(image, f.Path[depth-1].Name)), ":")
	changesImage := func(d origins.Action) bool { return d.Kind == origins.Changed && d.Field == "image" }
	return hasTag && tag != "*" && slices.ContainsFunc(q.Steps, func(s *Step) bool { return slices.ContainsFunc(s.Actions, changesImage) })
}

// isBehindObstacle reports whether a setting can lead to a recorded obstacle. Chains name only the fields of objects.
func isBehindObstacle(c *reports.RootCause, field string) bool {
	switch {
	case c.Kind == reports.CauseScheduling:
		return field == "cluster.nodePools.taints"
	case c.Origin != nil && c.Origin.Field == "resources.limits.memory":
		return overlap("usage.memory", field) || field == "cluster.applications.leak"
	case c.Kind == reports.CauseState && c.Basis == reports.ByRefusal:
		isField := func(key string) bool { return overlap(key, field) }
		return slices.ContainsFunc([]string{"exitCode", "runFor", "failProbes", "readyAfter", "maxConnections"}, isField)
	}
	return false
}

// changingSetting returns a suspect without its words.
func changingSetting(q *Inquiry, e variation.Edit) *Suspect {
	return &Suspect{Variation: variation.Variation{Settings: []variation.Edit{e}}, Field: showSetting(q, e.Field).name, ID: fmt.Sprint(e)}
}

// showSetting puts a field of the scenario into words. It names an application by its image or its pods.
func showSetting(q *Inquiry, f variation.Field) shownField {
	name := ""
	for i, segment := range f.Path {
		item := variation.Field{Value: variation.Get(q.Settings, f.Path[:i+1])}
		switch {
		case segment.Name != "":
			name += "." + segment.Name
		case item.At("image").Value != nil:
			name += "[" + scalar(item.At("image").Value) + "]"
		case item.At("pods").Value != nil:
			name += "[" + scalar(item.At("pods").Value) + "]"
		default:
			name += fmt.Sprintf("[%d]", segment.Index)
		}
	}
	if f.Path.Last().IsItem { // An argument has a value, and a rare event has none.
		f = f.At("value")
	}
	isHidden := func(leaf variation.Field) bool {
		return overlap("patch", leaf.Path.Keys()) || leaf.Path.Last().Name == "url"
	}
	return shownField{name: strings.TrimPrefix(name[1:], "cluster."), value: inline(f, isHidden)}
}

// fasterSetting tries other values of the setting that the cause names, such as that of the longest wait.
func fasterSetting(q *Inquiry) (all []*Suspect) {
	for _, v := range variation.Faster(q.Cause.Subject, q.Report.SplitOfFinding(&q.Finding), q.Report.Cluster.Settings) {
		text := strings.Join(v.Sets, " and ")
		all = []*Suspect{{Variation: v, Role: Setting, Rank: Blamed, Field: q.Cause.Subject, Advice: "set " + text, Milder: all, ID: text}}
	}
	return all
}

// largerPools returns the changes that double the number of nodes of a pool, or the most that an autoscaler may have.
func largerPools(q *Inquiry) (all []*Suspect) {
	for _, e := range variation.MoreNodes(q.Settings) {
		s := changingSetting(q, e)
		s.Role, s.Rank = Setting, Likely
		s.Advice = fmt.Sprintf("raise the count of the node pool “%s” to %d", e.Path[2].Name, e.To)
		if e.Path.Last().Name == "max" {
			s.Fact, s.Without = "the scenario has "+showSetting(q, e.Field).String(), fmt.Sprintf("with max: %d", e.To)
			s.Advice = fmt.Sprintf("set %s to %d", s.Field, e.To)
		}
		all = append(all, s)
	}
	return all
}
