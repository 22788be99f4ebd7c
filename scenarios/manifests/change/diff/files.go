package diff

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// Edit is a changed file. Its text is nil in a version that lacks it. Of a large file, the beginning is enough.
type Edit struct {
	Path         string
	Old, Present []byte
}

var (
	isDocumentation = regexp.MustCompile(`(?i)(\.(md|md\.gotmpl|rst|adoc|png|jpe?g|svg|gif)|^notes\.txt|^license|owners)$`).MatchString
	// isPlaceholder matches the files that only keep an empty folder in git.
	isPlaceholder   = regexp.MustCompile(`^\.(git)?keep$`).MatchString
	isConfiguration = regexp.MustCompile(`\.(ya?ml|jsonnet|libsonnet|cue|tpl|tmpl|gotmpl|j2|tgz)$`).MatchString
	isOfDeployment  = regexp.MustCompile(`(?i)values|helmfile|argocd|sonnet$`).MatchString
	hasObject       = regexp.MustCompile(`(?m)^[\s{-]*"?apiVersion"?\s*:`).Match
	isEncrypted     = regexp.MustCompile(`ENC\[AES256_GCM,`).Match
	isOwnFormat     = regexp.MustCompile(`apiVersion"?:\s*"?fauxkube\.dev/`).Match
)

// Row returns the row of a file that has changed no object, or nil if it is of no concern. isRead says that a target reads it.
func (e Edit) Row(isRead bool) *File {
	switch {
	case isDocumentation(filepath.Base(e.Path)), isPlaceholder(filepath.Base(e.Path)), e.has(isOwnFormat), !isRead && !e.mayBeDeployed():
		return nil
	case HasSameData(e):
		return &File{Path: e.Path}
	case isRead && filepath.Base(e.Path) == "gotk-components.yaml":
		return &File{Path: e.Path, NotJudged: "only Flux's version is read from it; to judge it, make its folder the target"}
	case isRead && e.has(isEncrypted):
		return &File{Path: e.Path, NotJudged: "its values are encrypted"}
	case isRead:
		return &File{Path: e.Path, NotJudged: NoObject}
	}
	return &File{Path: e.Path, NotJudged: NotRead}
}

func (e Edit) has(match func([]byte) bool) bool {
	return match(format.Text(e.Old)) || match(format.Text(e.Present))
}

// mayBeDeployed is true if in doubt. Hidden folders, and YAML at the top of a repository, usually configure the tools of developers.
func (e Edit) mayBeDeployed() bool {
	parts := slices.DeleteFunc(strings.Split(filepath.ToSlash(e.Path), "/"), func(part string) bool { return part == ".." })
	name := filepath.Base(e.Path)
	info, err := os.Stat(e.Path)
	isSubmodule := err == nil && info.IsDir()
	switch {
	case strings.HasPrefix(name, "fauxkube."):
		return false
	case isSubmodule, isBuildFile(name), e.has(hasObject) && (isConfiguration(name) || filepath.Ext(name) == ".json"):
		return true
	case slices.ContainsFunc(parts[:len(parts)-1], func(part string) bool { return strings.HasPrefix(part, ".") }):
		return false
	case isConfiguration(name):
		return len(parts) > 1 || isOfDeployment(name)
	}
	folder := e.Path
	for range len(parts) - 1 {
		folder = filepath.Dir(folder)
		entries, _ := os.ReadDir(folder) // It may be deleted.
		if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return isBuildFile(e.Name()) }) {
			return true
		}
	}
	return false
}

func isBuildFile(name string) bool { return name == "Chart.yaml" || IsKustomization(name) }

// IsKustomization reports whether a file has one of the names that kustomize looks for.
func IsKustomization(path string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), filepath.Base(path))
}

// HasSameData reports whether only the comments or the layout of YAML have changed.
func HasSameData(e Edit) bool {
	isYAML := slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(e.Path))
	isTemplate := e.has(func(text []byte) bool { return bytes.Contains(text, []byte("{{")) })
	if !isYAML || isTemplate || e.Old == nil || e.Present == nil || bytes.Equal(e.Old, e.Present) {
		return false
	}
	return slices.EqualFunc(stream.Split(format.Text(e.Old)), stream.Split(format.Text(e.Present)), func(a, b stream.Document) bool {
		old := jsonOfYAML.Get(string(a.Text))
		return old != "" && old == jsonOfYAML.Get(string(b.Text))
	})
}

// jsonOfYAML has an empty result for an invalid document.
var jsonOfYAML = memo.NewRecent(memo.ManifestBytes, func(text string) string {
	data, _ := yaml.YAMLToJSONStrict([]byte(text)) // Some tools refuse a repeated key.
	return string(data)
})

// Line returns the first line of the present text that differs.
func Line(e Edit) int {
	same := 0
	for same < min(len(e.Old), len(e.Present)-1) && e.Old[same] == e.Present[same] {
		same++
	}
	return 1 + bytes.Count(e.Present[:same], []byte("\n"))
}
