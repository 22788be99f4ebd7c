package cluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/clusterautoscaler"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Outlook calls visit for what the components have scheduled. For what is due for the containers of a pod, ask its Kubelet.
//
// It reports whether a controller manager has answered. A real one cannot be asked, and neither can one that is down.
func (c *Cluster) Outlook(visit func(outlook.Due)) (hasManager bool) {
	for _, h := range c.hosts {
		if h.managerModel != nil && h.managerModel.IsLeading() {
			h.managerModel.Outlook(visit)
			hasManager = true
		}
	}
	for _, n := range c.nodesByName() {
		if n.kubelet != nil {
			n.kubelet.Outlook(visit)
		}
	}
	if c.autoscaler != nil {
		c.autoscaler.Outlook(visit)
	}
	c.providersOutlook(visit)
	if c.keda != nil {
		c.keda.Outlook(visit)
	}
	if c.rollouts != nil {
		c.rollouts.Outlook(visit)
	}
	if c.longTimers == nil {
		c.longTimers = new(longTimers(c.topology))
	}
	for _, d := range *c.longTimers {
		visit(d)
	}
	return hasManager
}

// timersLeftOut are the settings that longTimers skips. Any other timer counts, so that a new one cannot end a run early.
var timersLeftOut = []string{
	// These delay no reaction to a change.
	"event-ttl", "etcd-compaction-interval", "watch-progress-notify-interval", "nodeStatusReportFrequency", "nodeLeaseDurationSeconds",
	"imageMinimumGCAge", "imageMaximumGCAge", "shutdownGracePeriod", "shutdownGracePeriodCriticalPods",
	// The components report these while they run.
	"horizontal-pod-autoscaler-downscale-stabilization", "default-not-ready-toleration-seconds", "default-unreachable-toleration-seconds",
	"disruption.consolidateAfter", "template.spec.expireAfter",
}

// longTimers returns a Due for each period, back-off or timeout that the settings make longer than its default. A loop does not know
// whether its next turn will find work, so the timer counts from the last change of the cluster. It counts twice, which covers jitter,
// and loops that compare two turns. A run's last minute therefore covers timers of up to half a minute.
func longTimers(t Topology) (all []outlook.Due) {
	for _, c := range t.Settings() {
		if c.Program == clusterautoscaler.Name { // It reports all of its timers.
			continue
		}
		for _, d := range settings.Differences(c.Settings, c.Defaults) {
			length, _ := settings.Timer(d.Name, d.Value)
			usual, isTimer := settings.Timer(d.Name, d.Default)
			if isTimer && length > max(usual, 30*time.Second) && !slices.Contains(timersLeftOut, d.Name) {
				what := fmt.Sprintf("%s reacts to the last change, with its %s of %v", c.Program, d.Name, length)
				scales := strings.HasPrefix(d.Name, "horizontal-pod-autoscaler")
				all = append(all, outlook.Due{In: 2 * length, AfterChange: true, Scales: scales, What: what})
			}
		}
	}
	return all
}
