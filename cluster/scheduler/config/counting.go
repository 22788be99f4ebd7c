package config

import (
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/settings"
)

// ForCounting returns a copy of the configuration for counting the pods that fit. It preempts no pod, and its client has no noticeable
// rate limit.
func (c *Configuration) ForCounting() *Configuration {
	const unlimited = 1_000_000
	counting := *c
	counting.settings.Client = settings.ClientRate{QPSMilli: 1000 * unlimited, Burst: unlimited}
	counting.profiles = slices.Clone(c.profiles)
	for i := range counting.profiles {
		p := &counting.profiles[i]
		p.Enabled, p.Disabled = maps.Clone(p.Enabled), maps.Clone(p.Disabled)
		delete(p.Enabled, "PostFilter")
		p.Disabled["PostFilter"] = []string{"*"}
	}
	return &counting
}
