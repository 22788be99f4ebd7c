package project

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// checker collects the mistakes in a file.
type checker struct {
	project  *Project
	boundary *Boundary
	// lines has the line of each field that the file has.
	lines    map[string]int
	problems []error
	// mergedFields counts what merge keys have expanded to.
	mergedFields int
	allowDeleted bool
}

func (c *checker) failAt(line int, field, what string) {
	c.problems = append(c.problems, &format.Error{File: c.project.File, Line: line, Field: field, What: what})
}

// fail reports a mistake at the line of a field. A field that is missing has the line of its parent.
func (c *checker) fail(field, what string) {
	known := field
	for known != "" && c.lines[known] == 0 {
		known = known[:max(strings.LastIndexAny(known, ".["), 0)]
	}
	c.failAt(max(c.lines[known], 1), field, what)
}

func (c *checker) check() {
	p := c.project
	if len(p.Targets)+len(p.Suites) == 0 && p.Discover == nil {
		c.fail("targets", "want at least one target or suite")
	}
	for i := range p.Targets {
		c.checkTarget(fmt.Sprintf("targets[%d]", i), &p.Targets[i])
	}
	for i, suite := range p.Suites {
		c.checkSuite(fmt.Sprintf("suites[%d]", i), suite)
	}
	c.checkDiscovery()
	c.checkLevels("levels", p.Levels)
	for i, entry := range p.Accept {
		field := fmt.Sprintf("accept[%d]", i)
		if entry.Inactive+entry.Unready != "" {
			c.fail(field, "inactive and unready are about the objects of one target: move this entry to that target's accept")
		} else {
			c.checkAcceptance(field, entry)
		}
	}
}

func (c *checker) checkTarget(field string, t *Target) {
	if strings.TrimSpace(t.Name) == "" || t.Name != layout.OneLine(t.Name) {
		c.fail(field+".name", "want a name on one line")
	} else if c.project.Target(t.Name) != t {
		c.fail(field+".name", fmt.Sprintf("an earlier target is called %q too", t.Name))
	}
	if name, what := t.conflict(); what != "" {
		c.fail(field+"."+name, what)
	}
	if err := format.CheckKubernetes(t.Kubernetes); t.Kubernetes != "" && err != nil {
		c.fail(field+".kubernetes", err.Error())
	}
	c.checkPathsOf(field, t)
	c.checkLevels(field+".levels", t.Levels)
	for i, entry := range t.Accept {
		c.checkAcceptance(fmt.Sprintf("%s.accept[%d]", field, i), entry)
	}
}

// conflict returns a field that contradicts the other fields of the target, and the explanation. Both are empty if there is none.
func (t *Target) conflict() (field, what string) {
	switch hasManifests := len(t.Files)+len(t.Kustomize) > 0 || t.Chart != ""; {
	case !hasManifests && (t.Cluster == "" || len(t.Stubs) > 0):
		return "files", "want files, kustomize or chart"
	case t.Recursive && len(t.Files) == 0:
		return "recursive", "this goes with files"
	case len(t.Values) > 0 && t.Chart == "":
		return "values", "this goes with chart"
	case t.Release != "" && t.Chart == "":
		return "release", "this goes with chart"
	case t.Prune != "" && t.Cluster == "":
		return "prune", "this goes with cluster"
	case t.Nodes > 0 && t.Cluster != "":
		return "nodes", "the cluster's file says which nodes there are: give nodes or cluster"
	}
	return "", ""
}

func (c *checker) checkPathsOf(field string, t *Target) {
	for _, list := range []struct {
		name  string
		paths Paths
	}{{"files", t.Files}, {"kustomize", t.Kustomize}, {"values", t.Values}, {"stubs", t.Stubs}} {
		for i, path := range list.paths {
			c.checkPath(fmt.Sprintf("%s.%s[%d]", field, list.name, i), path)
		}
	}
	for _, single := range []struct{ name, path string }{{"chart", t.Chart}, {"cluster", t.Cluster}, {"operators", t.Operators}} {
		if single.path != "" {
			c.checkPath(field+"."+single.name, single.path)
		}
	}
	for _, source := range slices.Sorted(maps.Keys(t.Sources)) {
		if source == "" || strings.Contains(source, "=") {
			c.fail(field+".sources."+source, "want the URL or the name of a source")
		}
		c.checkPath(field+".sources."+source, t.Sources[source])
	}
}

// checkPath reports the mistakes in a path, and returns true if it has none.
func (c *checker) checkPath(field, path string) bool {
	if path == "" || filepath.IsAbs(path) || strings.Contains(path, "://") {
		c.fail(field, fmt.Sprintf("%q: want a path that is relative to this file", path))
		return false
	}
	err := c.boundary.Allows(c.project.Path(path))
	if err == nil {
		_, err = os.Stat(c.project.Path(path))
	}
	if err != nil {
		c.fail(field, fmt.Sprintf("%s: %v", path, outfile.Reason(err)))
	}
	if c.allowDeleted && errors.Is(err, fs.ErrNotExist) {
		c.postpone(path)
	}
	return err == nil
}

// checkSuite checks the path of a suite, and refuses scenarios that are symbolic links out of the boundary. The files that a scenario
// reads are checked when it reads them.
func (c *checker) checkSuite(field, suite string) {
	if !c.checkPath(field, suite) {
		return
	}
	folder := c.project.Path(suite)
	_ = fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error { // The suite reports what it cannot read.
		isRead := slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name)))
		if err != nil || !isRead || entry.Type()&fs.ModeSymlink == 0 {
			return nil
		}
		if err := c.boundary.Allows(filepath.Join(folder, name)); err != nil {
			c.fail(field, fmt.Sprintf("%s: %v", filepath.Join(suite, name), err))
		}
		return nil
	})
}

func (c *checker) checkLevels(field string, levels Levels) {
	var known []string
	for _, code := range reports.Codes() {
		known = append(known, string(code))
	}
	for _, code := range slices.Sorted(maps.Keys(levels)) {
		switch level := levels[code]; {
		case !slices.Contains(known, code):
			c.fail(field+"."+code, "unknown code; "+adviseCode(code, known))
		case level != Fail && level != Warn && level != Off:
			c.fail(field+"."+code, fmt.Sprintf("%q: want fail, warn or off", level))
		case slices.Contains(ownCodes, reports.Code(code)):
			c.fail(field+"."+code, "this note is about the project itself, and has no level")
		case level != Fail && slices.Contains(alwaysFailing, reports.Code(code)):
			c.fail(field+"."+code, "a violated guarantee, a bug of Fauxkube, or a run that did not reach its end always fails")
		}
	}
}

func adviseCode(code string, known []string) string {
	if meant := format.Nearest(code, known); meant != "" {
		return "did you mean " + meant + "?"
	}
	return "`fauxkube help codes` lists them"
}

func (c *checker) checkAcceptance(field string, entry Acceptance) {
	subjects := []string{entry.Workload, entry.Inactive, entry.Unready, entry.Deleted, entry.Recreated, entry.Code}
	subjects = slices.DeleteFunc(subjects, func(text string) bool { return text == "" })
	switch {
	case len(subjects) != 1:
		c.fail(field, "want one of workload, inactive, unready, deleted, recreated and code")
	case entry.Code == "" && entry.Object+entry.Part != "":
		c.fail(field, "object and part go with code")
	case entry.Inactive+entry.Unready == "":
		_, err := parseWeaknesses(c.project.File, []Acceptance{entry})
		if mistake := new(format.Error); errors.As(err, &mistake) {
			_, name, _ := strings.Cut(mistake.Field, ".")
			c.fail(join(field, name), mistake.What)
		}
	case entry.Trial != "" || entry.Harm != "" || entry.Lowest != 0:
		c.fail(field, "trial, harm and lowest go with workload")
	case strings.TrimSpace(entry.Reason) == "" || entry.Reason == reasonPlaceholder:
		c.fail(field+".reason", "want the reason why this is accepted")
	}
}

// reasonPlaceholder is the reason in the entries of accept that a drill suggests. The user must replace it.
const reasonPlaceholder = "WHY"
