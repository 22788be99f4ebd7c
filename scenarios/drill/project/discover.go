package project

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Discovery makes the drill of a change search for the targets that the file does not list.
type Discovery struct {
	Except Paths `json:"except,omitempty" jsonschema_description:"Files and folders that do not become targets. They need not exist."`
}

// Search has what the search for unlisted targets has found out about a target.
type Search struct {
	// Found is true if the search has added the target, or has changed its entry. Touched is true if the change edits one of its files.
	Found, Touched bool
	// Stray is true if the target may never be deployed, because a GitOps root or a kustomization next to it does not include it. Other
	// targets must not rely on its objects.
	Stray bool
	// Base is true for a base of Kustomize that is stray only because none of its overlays is a target.
	Base bool
	// Replaced is true for a target of the old version that the search has dropped from the present one. Emptied is true if its files are
	// gone too.
	Replaced, Emptied bool
}

func (c *checker) checkDiscovery() {
	if c.project.Discover == nil {
		return
	}
	for i, path := range c.project.Discover.Except {
		if !filepath.IsLocal(path) || strings.Contains(path, "*") {
			c.fail(fmt.Sprintf("discover.except[%d]", i), fmt.Sprintf("%q: want a path below this file's folder, without wildcards", path))
		}
	}
}

// IsReadable is false if an old version has no file, or one that cannot be decoded. p may be nil.
func (p *Project) IsReadable() bool { return p != nil && p.unreadable == nil }

// Replaced returns the targets of an old version whose files other targets now deploy. old may be nil.
func (p *Project) Replaced(old *Project) (all []*Target) {
	for i := 0; old != nil && i < len(old.Targets); i++ {
		if t := &old.Targets[i]; t.Search.Replaced && !p.continues(t, old) && !slices.Contains(p.Removed(old), t) {
			all = append(all, t)
		}
	}
	return all
}

// foundNotes names the found targets that were drilled, and those among them that may never be deployed.
func (p *Project) foundNotes(outcomes []*Outcome) (notes []reports.Note) {
	var names, stray []string
	for _, o := range outcomes {
		if t := p.Target(o.Name); t != nil && t.Search.Found && !o.Unchanged {
			names = append(names, t.Name)
			if t.Search.Stray {
				stray = append(stray, t.Name)
			}
		}
	}
	if len(stray) > 0 {
		list := format.Abridge(stray)
		const text = "no other target deploys the manifests found in %s, so they were tried alone; check that something lists them"
		notes = append(notes, reports.Note{Code: codeUnlisted, Subject: list, Message: fmt.Sprintf(text, list)})
	}
	if len(names) > 0 {
		message := p.File + " is out of date; checked as init would list it today: " + format.Abridge(names)
		notes = append(notes, reports.Note{Code: codeUnlisted, Message: message})
	}
	return notes
}

// narrowingNotes warns if a change turns the search off, or adds paths to discover.except. old may be nil.
func (p *Project) narrowingNotes(old *Project) []reports.Note {
	if old == nil || old.Discover == nil {
		return nil
	}
	message := "the change removes discover from " + p.File + ", so only the listed targets are checked"
	if p.Discover != nil {
		added := slices.DeleteFunc(slices.Clone(p.Discover.Except), func(s string) bool { return slices.Contains(old.Discover.Except, s) })
		if len(added) == 0 {
			return nil
		}
		message = "the change ends the search for targets in " + strings.Join(added, ", ")
	}
	return []reports.Note{{Kind: reports.Skipped, Code: codeRemoved, Subject: "discover", Message: message}}
}
