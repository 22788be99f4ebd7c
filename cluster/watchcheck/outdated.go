package watchcheck

// keepOutdated remembers the open watches before their histories are dropped.
func (c *Checker) keepOutdated() {
	for _, k := range c.kinds {
		if k == nil {
			continue
		}
		c.outdated = append(c.outdated, k.all.watches...)
		for _, p := range k.parts { //sim:unordered Skips only asks whether there is any
			c.outdated = append(c.outdated, p.watches...)
		}
	}
}

// Skips reports whether an open watch is not being checked, because it began before the store was replaced.
func (c *Checker) Skips() bool {
	for n := len(c.outdated); n > 0; n-- {
		if s := c.outdated[n-1]; s.alive() && s.stale() {
			return true
		}
		c.outdated[n-1], c.outdated = nil, c.outdated[:n-1]
	}
	return false
}
