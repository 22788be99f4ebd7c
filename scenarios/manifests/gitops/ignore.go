package gitops

import (
	"encoding/json"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Flux leaves out ofGit always, and byDefault unless the source has a rule of its own (artifact/storage in github.com/fluxcd/pkg).
const (
	ofGit     = ".git/\n.gitignore\n.gitmodules\n.gitattributes\n"
	byDefault = "*.jpg\n*.jpeg\n*.gif\n*.png\n*.wmv\n*.flv\n*.tar.gz\n*.zip\n" +
		".github/\n.circleci/\n.travis.yml\n.gitlab-ci.yml\nappveyor.yml\n.drone.yml\ncloudbuild.yaml\n" +
		"codeship-services.yml\ncodeship-steps.yml\n.goreleaser.yml\n.sops.yaml\n.flux.yaml\n"
)

// ignorer hides the files that Flux's source-controller leaves out of an artifact. The last rule that matches a file decides. Unlike in
// git, it can bring back a file of an excluded folder.
type ignorer struct {
	all *tree
	// ofSpec is spec.ignore of the source, and ofFolder has each .sourceignore that was looked for.
	ofSpec   string
	ofFolder map[string]string
	// hasRules is only called for a file that the defaults match, since it may search the whole source.
	hasRules func() bool
}

func (f *follower) withoutIgnored(t *tree, ofSpec string) *tree {
	hasRules := sync.OnceValue(func() bool { return hasRule(ofSpec) || f.hasIgnoreFile(t) })
	return &tree{root: t.root, disk: ignorer{t, ofSpec, map[string]string{}, hasRules}.read}
}

func hasRule(rules string) bool {
	lines := strings.Split(rules, "\n")
	return slices.ContainsFunc(lines, func(line string) bool { return strings.TrimSpace(line) != "" && line[0] != '#' })
}

func (f *follower) hasIgnoreFile(t *tree) (found bool) {
	end := f.beginSearch()
	defer end()
	_ = t.walk(t.root, "", func(name string, _ bool) (bool, error) { // What cannot be read has no rules.
		if path.Base(name) == ".sourceignore" {
			rules, _ := t.read(t.path(name))
			found = found || hasRule(string(rules))
		}
		return !found, nil
	})
	return found
}

func (g ignorer) read(question string) ([]byte, error) {
	data, err := g.all.disk(question)
	if _, isLink := folders.Linked(question); isLink || err != nil {
		return data, err
	}
	name, isListing := folders.Listed(question)
	if !isListing {
		if g.hides(name) {
			const what = "Flux leaves out this file, by default or by a rule of .sourceignore or spec.ignore"
			return nil, &format.Error{File: name, What: what, Cause: fs.ErrNotExist}
		}
		return data, nil
	}
	var entries []string
	if err := json.Unmarshal(data, &entries); err != nil {
		return nil, err
	}
	return json.Marshal(slices.DeleteFunc(entries, func(e string) bool { return !strings.HasSuffix(e, "/") && g.hides(filepath.Join(name, e)) }))
}

func (g ignorer) hides(file string) bool {
	relative, _ := filepath.Rel(g.all.root, file) // The tree has checked the path.
	names := strings.Split(filepath.ToSlash(relative), "/")
	hidden, folder := applyRules(ofGit, names, false) || applyRules(byDefault, names, false) && !g.hasRules(), g.all.root
	for i, name := range names {
		if _, ok := g.ofFolder[folder]; !ok {
			rules, _ := g.all.read(filepath.Join(folder, ".sourceignore")) // It is optional.
			g.ofFolder[folder] = string(rules)
		}
		hidden, folder = applyRules(g.ofFolder[folder], names[i:], hidden), filepath.Join(folder, name)
	}
	return applyRules(g.ofSpec, names, hidden)
}

func applyRules(rules string, names []string, hidden bool) bool {
	for line := range strings.Lines(rules) {
		rule, includes := strings.CutPrefix(strings.TrimRight(line, " \r\n"), "!")
		rule, onlyFolders := strings.CutSuffix(rule, "/")
		if rule == "" || line[0] == '#' {
			continue
		}
		if !strings.Contains(rule, "/") {
			rule = "**/" + rule
		}
		if onlyFolders {
			rule += "/*"
		}
		if beginsWith(names, strings.Split(strings.TrimPrefix(rule, "/"), "/")) {
			hidden = !includes
		}
	}
	return hidden
}

// beginsWith reports whether the first names of a path match the patterns. ** skips to the first name that matches the next one.
func beginsWith(names, patterns []string) bool {
	skips := false
	for _, pattern := range patterns {
		if pattern != "**" {
			i := slices.IndexFunc(names, func(name string) bool {
				match, _ := path.Match(pattern, name) // A malformed pattern matches nothing.
				return match
			})
			if i < 0 || i > 0 && !skips {
				return false
			}
			names = names[i+1:]
		}
		skips = pattern == "**"
	}
	return true
}
