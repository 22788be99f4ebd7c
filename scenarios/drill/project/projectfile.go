package project

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
)

const (
	codeLeftOut    reports.Code = "target-left-out"
	codeUnreadable reports.Code = "target-unreadable"

	projectHead = "# yaml-language-server: $schema=" + SchemaName + `
# To set levels and to accept findings, see: fauxkube help project
apiVersion: ` + format.APIVersion + `
kind: ` + Kind + `
# drill --from also checks what is not listed below, except in these paths.
discover: {except: []}
`
)

// WriteProject writes the project's file for what is below the current folder.
func WriteProject(ctx context.Context, b *Boundary, load Loader) (*sheet.Sheet, error) {
	if _, err := os.Lstat(FileName); err == nil {
		return nil, fmt.Errorf("%s exists, and init overwrites nothing", FileName)
	}
	found := discover(ctx, b, load)
	_, noCheckout := os.Lstat(".git")
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case len(found.targets)+len(found.suites) == 0 && noCheckout != nil:
		return nil, errors.New("there are no manifests, kustomizations, charts or scenarios below this folder; see `fauxkube init --help`")
	}
	s := found.sheet()
	err := outfile.WriteNew(FileName, found.text())
	if err == nil {
		s.Extent, err = writeSchema(SchemaName, Schema(), "schema --project")
	}
	return s, err
}

// contents is the result of discovery: the targets and suites of a repository, and what was left out.
type contents struct {
	targets []*candidate
	suites  []string
	// idle are the candidates without a workload.
	idle       []*candidate
	unreadable []*candidate
	// dormant are the paths that are suspended or commented out, and samples those of documentation and test fixtures.
	dormant, samples []string
}

func discover(ctx context.Context, b *Boundary, load Loader) *contents {
	end := b.Enforce()
	defer end()
	tree := &Tree{Path: filepath.FromSlash, Root: Root()}
	root := tree.readFolder(".", revision.Ignored(ctx))
	d := &discovery{boundary: b, load: load}
	d.addExceptSamples(ctx, candidatesIn(root))
	roots := d.roots
	slices.SortStableFunc(roots, func(a, b *candidate) int { return strings.Compare(a.Name, b.Name) })
	makeNamesUnique(roots)
	for _, c := range roots {
		if !slices.ContainsFunc(roots, func(other *candidate) bool { return other.Chart == c.Chart && !other.isUnreadable() }) {
			d.fillRequired(c)
		}
	}
	found := &contents{suites: root.suites()}
	found.choose(roots)
	if len(found.targets)+len(found.suites) == 0 {
		found = &contents{targets: roots}
	}
	found.dormant, found.samples = d.dormant, slices.Compact(slices.Sorted(slices.Values(d.samples)))
	return found
}

// addExceptSamples leaves out documentation and test fixtures, unless the repository has no other manifests that matter.
func (d *discovery) addExceptSamples(ctx context.Context, candidates []*candidate) {
	var samples, others []*candidate
	for _, c := range candidates {
		if c.isSample() && !c.isExample { // Such values are used only if their chart cannot be rendered without them.
			samples = append(samples, c)
		} else {
			others = append(others, c)
		}
	}
	d.add(ctx, others)
	found := &contents{}
	if found.choose(d.roots); len(found.targets) == 0 {
		d.add(ctx, append(samples, slices.DeleteFunc(others, func(c *candidate) bool { return !c.isExample })...))
		return
	}
	for _, c := range samples {
		if !c.isFallback && d.needs(c) {
			d.samples = append(d.samples, c.paths()...)
		}
	}
}

func makeNamesUnique(all []*candidate) {
	taken := map[string]bool{}
	for _, c := range all {
		for taken[c.Name] {
			c.Name += "-2"
		}
		taken[c.Name] = true
	}
}

func (c *candidate) isGitOpsRoot() bool { return c.mayDeployOthers && c.outline.Units > 0 }

// holderKinds are those whose deletion destroys data or other objects.
var holderKinds = []string{"PersistentVolumeClaim", "PersistentVolume", "Namespace", "CustomResourceDefinition"}

// choose sorts the roots into targets, unreadable ones and idle ones. A root is a target if it has, or may have, workloads or data.
func (c *contents) choose(roots []*candidate) {
	hasGitOps := slices.ContainsFunc(roots, (*candidate).isGitOpsRoot)
	_, noHelm := exec.LookPath("helm")
	for _, r := range roots {
		mayMatter := r.outline.Units > 0 || r.outline.Partial || r.Chart != "" || len(r.objectsOf(holderKinds)) > 0
		switch {
		case r.isGiven, r.isSuccessor, r.hasWorkload(), r.Chart != "" && noHelm != nil:
			c.targets = append(c.targets, r)
		case r.isUnreadable(), r.err != nil && hasGitOps && !r.mayDeployOthers:
			c.unreadable = append(c.unreadable, r)
		case mayMatter:
			c.targets = append(c.targets, r)
		default:
			c.idle = append(c.idle, r)
		}
	}
}

func (c *contents) idleNames() (names []string) {
	for _, t := range c.idle {
		names = append(names, t.Name)
	}
	return names
}

func (c *contents) sheet() *sheet.Sheet {
	counts := units.Count(len(c.targets), "target") + " and " + units.Count(len(c.suites), "suite")
	s := &sheet.Sheet{Status: sheet.Done, Reason: fmt.Sprintf("wrote %s with %s", FileName, counts)}
	var names []string
	for _, t := range c.targets {
		names = append(names, t.Name)
		if t.err != nil {
			message := t.unreadablePart() + " cannot be read yet: " + firstLine(t.err)
			wording.AddNotes(s, reports.Note{Code: codeUnreadable, Message: message})
		}
	}
	s.Sections = []sheet.Section{{Title: "Targets", Lines: sheet.Lines(names...)}, {Title: "Suites", Lines: sheet.Lines(c.suites...)}}
	if len(c.idle) > 0 {
		message := "left out, because there is no workload in " + format.Abridge(c.idleNames())
		wording.AddNotes(s, reports.Note{Code: codeLeftOut, Message: message})
	}
	if len(c.dormant) > 0 {
		message := "left out, because only a suspended unit or a comment leads to " + format.Abridge(c.dormant)
		wording.AddNotes(s, reports.Note{Code: codeLeftOut, Message: message})
	}
	if len(c.samples) > 0 {
		message := "left out as documentation or test fixtures: " + format.Abridge(c.samples) + "; add a target for any that you deploy"
		wording.AddNotes(s, reports.Note{Code: codeLeftOut, Message: message})
	}
	for _, t := range c.unreadable {
		message := t.Name + " is left out, because it cannot be read: " + firstLine(t.err)
		wording.AddNotes(s, reports.Note{Code: codeLeftOut, Message: message})
	}
	s.Next = []sheet.Fact{{Label: "check a change with", Text: layout.Command("fauxkube", "drill", "--from", "main..."), Command: true}}
	if files := c.placeholderFiles(); len(files) > 0 {
		s.Next = slices.Insert(s.Next, 0, sheet.Fact{Label: "wrote placeholders for required values", Text: format.Abridge(files)})
	}
	if len(c.targets) > 0 {
		s.Next = append(s.Next, sheet.Fact{Label: "drill the targets with", Text: layout.Command("fauxkube", "drill"), Command: true})
	}
	if len(c.suites) > 0 {
		s.Next = append(s.Next, sheet.Fact{Label: "run the suites with", Text: layout.Command("fauxkube", "test"), Command: true})
	}
	return s
}

func (c *candidate) unreadablePart() string {
	if c.isUnreadable() {
		return c.Name
	}
	return "a part of " + c.Name
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

func (c *contents) text() []byte {
	text := []byte(projectHead)
	if len(c.targets) > 0 {
		text = append(text, "targets:\n"...)
	}
	for _, t := range c.targets {
		text = append(text, "- "+strings.Join(t.fields(), "\n  ")+"\n"...)
	}
	if len(c.suites) > 0 {
		text = fmt.Appendf(text, "suites: %s\n", list(c.suites))
	}
	return text
}

// fields returns the lines of a target.
func (c *candidate) fields() (lines []string) {
	add := func(isSet bool, field, value string) {
		if isSet {
			lines = append(lines, field+": "+value)
		}
	}
	add(true, "name", scalar(c.Name))
	add(len(c.Files) > 0, "files", list(c.Files))
	add(c.Recursive, "recursive", "true")
	add(len(c.Kustomize) > 0, "kustomize", list(c.Kustomize))
	add(c.Chart != "", "chart", scalar(c.Chart))
	add(len(c.Values) > 0, "values", list(c.Values))
	add(c.Release != "", "release", scalar(c.Release))
	add(c.CreateNamespaces, "createNamespaces", "true")
	var sources []string
	for _, name := range slices.Sorted(maps.Keys(c.Sources)) {
		sources = append(sources, scalar(name)+": "+scalar(c.Sources[name]))
	}
	add(len(sources) > 0, "sources", "{"+strings.Join(sources, ", ")+"}")
	add(len(c.SkipSources) > 0, "skipSources", list(c.SkipSources))
	add(!c.isUnreadable() && !c.hasWorkload() || len(c.outline.OtherClusters) > 0, "allowEmpty", "true")
	return lines
}

func list(texts []string) string {
	var all []string
	for _, text := range texts {
		all = append(all, scalar(text))
	}
	return "[" + strings.Join(all, ", ") + "]"
}

var (
	plainText = regexp.MustCompile(`^(\.|[A-Za-z][\w./-]*)$`)
	keyword   = regexp.MustCompile(`(?i)^(null|true|false)$`)
)

// scalar quotes a text that YAML might take for something else.
func scalar(text string) string {
	if plainText.MatchString(text) && !keyword.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}
