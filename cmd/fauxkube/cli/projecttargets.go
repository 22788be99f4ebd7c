package cli

import (
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/download"
)

// linkTargets lets the targets know each other, also those that the change removes. It reads no manifest.
func (c *targetChanges) linkTargets() {
	c.linked = map[*project.Target]*change.Target{}
	entries := slices.Concat(c.project.Removed(c.old), c.project.Replaced(c.old))
	for i := range c.project.Targets {
		entries = append(entries, &c.project.Targets[i])
	}
	for _, entry := range entries {
		if t := c.newTarget(entry); t != nil {
			c.linked[entry] = t
		}
	}
	entries = slices.DeleteFunc(entries, func(entry *project.Target) bool { return c.linked[entry] == nil })
	idle := c.idleTargets()
	for _, entry := range entries {
		c.linked[entry].Others = slices.Clone(idle)
		for _, other := range entries {
			if other != entry && c.mayRelyOn(entry, other) {
				c.linked[entry].Others = append(c.linked[entry].Others, c.linked[other])
			}
		}
	}
}

// idleTargets returns the deployments without a workload. Both versions of each are read with the same options.
func (c *targetChanges) idleTargets() (all []*change.Target) {
	for i := range c.project.Idle {
		entry := &c.project.Idle[i]
		f := targetFlags(c.project, entry, c.flags)
		if o, err := manifestOptions(c.app, &f.runFlags, new([]reports.Note)); err == nil && f.hasManifests() {
			all = append(all, &change.Target{Name: entry.Name, Files: f.manifests, Options: o, Old: f.from.old()})
		}
	}
	return all
}

// mayRelyOn reports whether the objects of another target count for an entry.
func (c *targetChanges) mayRelyOn(entry, other *project.Target) bool {
	if !other.Search.Stray || entry.Search.Stray || c.linked[other].Removed {
		return true
	}
	isGone := c.linked[entry].Removed || c.project.HasLostPath(entry)
	return isGone && other.Search.Base // Its objects may have moved there.
}

// newTarget returns nil for an entry without manifests, or with a mistake that its own drill reports.
func (c *targetChanges) newTarget(entry *project.Target) *change.Target {
	f := targetFlags(c.project, entry, c.flags)
	f.cluster = ""
	o, err := manifestOptions(c.app, &f.runFlags, new([]reports.Note))
	if err != nil || !f.hasManifests() {
		return nil
	}
	t := &change.Target{Name: entry.Name, Files: f.manifests, Options: o, Removed: c.project.Target(entry.Name) != entry}
	if !t.Removed {
		c.setOldInputs(entry, f)
	}
	t.Old = f.from.old()
	if entry.Cluster == "" { // Otherwise the comparison would replace the cluster that is being drilled.
		t.Differs = func() bool { return !c.isUnchangedOnce(entry, targetFlags(c.project, entry, c.flags)) }
	}
	return t
}

// isUnchangedOnce compares each target only once.
func (c *targetChanges) isUnchangedOnce(t *project.Target, f *drillFlags) bool {
	if c.unchanged == nil {
		c.unchanged = map[*project.Target]bool{}
	}
	if _, known := c.unchanged[t]; !known {
		c.unchanged[t] = c.isUnchanged(t, f)
	}
	return c.unchanged[t]
}

// judgeRemoved returns an outcome for each target that is removed with its files. One that cannot be read only gets a note,
// unless a download has failed. c may be nil.
func (c *targetChanges) judgeRemoved() (all []*project.Outcome, problems []error) {
	if c == nil {
		return nil, nil
	}
	repeat := layout.Command(append([]string{"fauxkube", "drill", "--from", c.flags.from.name}, c.flags.download.words()...)...)
	accepted, _ := c.project.Weaknesses(&project.Target{}, c.old) // The entries were checked when the file was read.
	for _, entry := range c.project.Removed(c.old) {
		if c.linked[entry] == nil || entry.IsTest() {
			continue
		}
		if found, err := drill.Removal(c.linked[entry], drill.Options{Seed: 1, Repeat: repeat, Accept: accepted}); err == nil {
			all = append(all, &project.Outcome{Name: entry.Name, Repeat: repeat, Drill: found})
		} else if errors.As(err, new(*download.Error)) {
			all = append(all, &project.Outcome{Name: entry.Name, Repeat: repeat, Problem: new(findingOf(err))})
			problems = append(problems, err)
		}
	}
	return all, problems
}
