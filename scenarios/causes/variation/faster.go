package variation

import (
	"slices"
	"strconv"
	"strings"
	"time"

	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/settings"
)

// companions has the settings that must change along with another one of their component.
var companions = map[string][]string{
	"kube-api-qps":                {"kube-api-burst"},
	"kubeAPIQPS":                  {"kubeAPIBurst"},
	"serializeImagePulls":         {"registryPullQPS", "registryBurst"}, // Parallel pulls fail at that rate.
	"registryPullQPS":             {"registryBurst"},
	"max-requests-inflight":       {"max-mutating-requests-inflight"},
	"leader-elect-lease-duration": {"leader-elect-renew-deadline", "leader-elect-retry-period"},
}

// patiences are the times after which something is given up. Below half of their default, healthy things would be given up too.
var patiences = []string{
	"node-monitor-grace-period", "node-startup-grace-period", "nodeLeaseDurationSeconds", "leader-elect-lease-duration",
	"election-timeout", "request-timeout", "shutdownGracePeriod",
}

// plainTimes are the times whose values have no unit.
var plainTimes = []string{"nodeLeaseDurationSeconds", "election-timeout", "heartbeat-interval"}

// Faster returns variations that shorten a time, the mildest first. They change the setting of its longest wait, or else that of a queue
// in which at least half of it was spent. split may be nil.
func Faster(longest string, split *reports.Split, changed []reports.Setting) []Variation {
	all := fasterSetting(longest, changed)
	if split == nil {
		return all
	}
	for _, queue := range split.Queues() {
		if len(all) == 0 && 2*queue.Seconds >= split.Seconds {
			all = fasterSetting(queue.Setting, changed)
		}
	}
	return all
}

// fasterSetting returns variations with other values of a setting. Its name is as in --set, and changed are the settings
// that the run does not have at their defaults. There are none for what no real component has, such as a row of the cost table.
func fasterSetting(name string, changed []reports.Setting) (all []Variation) {
	component, name, _ := strings.Cut(name, ".")
	for _, factor := range []float64{2, 10} {
		var v Variation
		for _, each := range append([]string{name}, companions[name]...) {
			now, usual := valuesOf(component, each, changed)
			to := faster(each, now, factor)
			if to == "" || slices.Contains(patiences, each) && 2*amountOf(to) < amountOf(usual) {
				break
			}
			v.Sets = append(v.Sets, component+"."+each+"="+to)
		}
		if len(v.Sets) > 0 && (len(all) == 0 || !slices.Equal(all[0].Sets, v.Sets)) {
			all = append(all, v)
		}
	}
	return all
}

// valuesOf returns the value that a setting has in a run, and its default. Both are empty if there is no such setting.
func valuesOf(component, name string, changed []reports.Setting) (now, usual string) {
	all := settings.Components()
	i := slices.IndexFunc(all, func(c settings.Component) bool { return c.Name == component })
	if i < 0 {
		return "", ""
	}
	flag := componentsettings.Flags(all[i].Defaults).Lookup(name)
	if flag == nil {
		return "", ""
	}
	plain := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "")) }
	for _, s := range slices.Backward(changed) { // Reports name the program, such as kube-controller-manager, and node pools last.
		if s.Name == name && strings.Contains(plain(s.Component), plain(component)) {
			return s.Value, s.Default
		}
	}
	return flag.Value.String(), flag.Value.String()
}

// faster divides a time by a factor, multiplies a rate or a number of workers, and turns a switch off. It returns "" for other values.
func faster(name, value string, factor float64) string {
	amount := amountOf(value)
	_, err := time.ParseDuration(value)
	switch {
	case value == "true":
		return "false"
	case amount <= 0:
		return ""
	case err == nil:
		return time.Duration(amount / factor).String()
	case slices.Contains(plainTimes, name):
		return strconv.Itoa(max(int(amount/factor), 1))
	}
	return strconv.FormatFloat(amount*factor, 'f', -1, 32)
}

// amountOf returns a number, the nanoseconds of a duration, or 0.
func amountOf(value string) float64 {
	if d, err := time.ParseDuration(value); err == nil {
		return float64(d)
	}
	number, _ := strconv.ParseFloat(value, 64)
	return number
}
