package starter

import (
	"context"
	"maps"
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/outfile"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/project"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Loader reads a target as a drill would.
type Loader func(*project.Target) (*scenarios.Scenario, error)

// reading is what a Loader has shown about a candidate.
type reading struct {
	// files are the absolute paths of what it has read.
	files map[string]bool
	notes []reports.Note
	// hasWorkload says that there is, or may be, something to drill.
	hasWorkload bool
	err         error
}

func (r *reading) hasNote(code reports.Code) bool {
	return slices.ContainsFunc(r.notes, func(n reports.Note) bool { return n.Code == code })
}

// discovery finds the candidates that no other one deploys.
type discovery struct {
	boundary *project.Boundary
	load     Loader
}

// roots reads only the candidates that no earlier one deploys. Of two that deploy each other, the first one therefore stays.
func (d discovery) roots(ctx context.Context, candidates []*candidate) (roots []*candidate) {
	for _, c := range candidates {
		if ctx.Err() != nil || slices.ContainsFunc(roots, c.isDeployedBy) {
			continue
		}
		d.complete(c)
		if c.isOptional && c.err != nil {
			continue
		}
		roots = slices.DeleteFunc(roots, func(earlier *candidate) bool { return earlier.isDeployedBy(c) })
		roots = append(roots, c)
	}
	return roots
}

func (c *candidate) isDeployedBy(other *candidate) bool {
	if other.folder == c.folder || other.Chart == "." && !other.mayDeployOthers { // A chart may read all files of its folder.
		return false
	}
	return slices.ContainsFunc(c.own, func(file string) bool { return other.files[outfile.Resolved(file)] })
}

// complete reads a candidate, and gives it the settings that it needs.
func (d discovery) complete(c *candidate) {
	c.SkipSources = []string{"remote"}
	c.reading = d.read(&c.Target)
	if sources := c.folder.localSources(); len(sources) > 0 && c.mayLackSources() { // The checkout may be a fork, or have no remote.
		mapped := c.Target
		mapped.Sources = sources
		r := d.read(&mapped)
		if len(r.files) > len(c.files) {
			c.Target, c.reading = mapped, r
		}
	}
	if !c.mayLackSources() {
		c.SkipSources = nil
	}
	c.CreateNamespaces = c.hasNote("missing-namespace")
}

func (c *candidate) mayLackSources() bool {
	return c.hasNote("source-skipped") || c.err != nil && (c.mayDeployOthers || len(c.Kustomize) > 0)
}

// workloadKind matches YAML and JSON with a workload that a drill tries.
var workloadKind = regexp.MustCompile(`(?m)(^|[{,]\s*)["']?kind["']?:\s*["']?(Deployment|StatefulSet|ReplicaSet|Rollout)\b`)

func (d discovery) read(t *project.Target) (r reading) {
	var s *scenarios.Scenario
	r.files = d.boundary.Record(func() { s, r.err = d.load(t) })
	r.err = d.boundary.Explain(r.err)
	if r.err == nil {
		r.notes, r.hasWorkload = s.AllNotes(), workloadKind.Match(s.Source)
		return r
	}
	r.hasWorkload = t.Chart != "" || slices.ContainsFunc(slices.Collect(maps.Keys(r.files)), func(file string) bool {
		data, _ := format.ReadFile(file) // Some are folders.
		return workloadKind.Match(data)
	})
	return r
}
