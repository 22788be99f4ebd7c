package gitops

import (
	"encoding/json"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
)

// notInArtifacts are the YAML files that Flux leaves out of a repository by default.
const notInArtifacts = ".github/\n.circleci/\n.travis.yml\n.gitlab-ci.yml\nappveyor.yml\n.drone.yml\ncloudbuild.yaml\n" +
	"codeship-services.yml\ncodeship-steps.yml\n.goreleaser.yml\n.sops.yaml\n.flux.yaml\n"

// ignorer hides the files that Flux's source-controller leaves out of an artifact. The last rule that matches a file decides. Unlike in
// git, it can bring back a file of an excluded folder.
type ignorer struct {
	all *tree
	// ofSpec is spec.ignore of the source, and ofFolder has each .sourceignore that was looked for.
	ofSpec   string
	ofFolder map[string]string
}

func withoutIgnored(t *tree, ofSpec string) *tree {
	return &tree{root: t.root, disk: ignorer{t, ofSpec, map[string]string{}}.read}
}

func (g ignorer) read(question string) ([]byte, error) {
	data, err := g.all.disk(question)
	if _, isLink := folders.Linked(question); isLink || err != nil {
		return data, err
	}
	name, isListing := folders.Listed(question)
	if !isListing {
		if g.hides(name) {
			return nil, &format.Error{File: name, What: "Flux leaves out this file: see .sourceignore and spec.ignore", Cause: fs.ErrNotExist}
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
	hidden, folder := applyRules(notInArtifacts, names, false), g.all.root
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
