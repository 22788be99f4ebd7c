package kustomize

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

const (
	notDownloaded = "this is remote, and nothing is downloaded: use a local copy, which kustomize localize makes, or --download for git"
	noHelm        = "charts are not rendered here, as in kubectl apply -k: use --chart, or give the output of kustomize build --enable-helm to -f"
)

// remote matches what the library fetches with HTTP or git: see IsRemoteFile in its package internal/loader, and extractHost in
// internal/git.
var remote = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?is)^(git::|https?:|(ssh|file)://|github\.com[/:]|[a-z][a-z0-9-]*@.*[/:])`)
})

func isRemote(path string) bool { return remote().MatchString(strings.ToLower(path)) }

// guard walks a kustomization and those that it includes before the library does.
type guard struct {
	files *fileSystem
	seen  map[visit]bool
	// hasSchema says that a kustomization sets the OpenAPI schema.
	hasSchema bool
	warnings  *Warnings
	// kustomizations are those that it has seen.
	kustomizations []file
}

// visit is a folder, and whether its objects configure generators and transformers.
type visit struct {
	folder  string
	plugins bool
}

func (g *guard) checkRoot(folder string) error {
	_, name, err := g.files.CleanedAbs(folder)
	switch {
	case err != nil:
		return err
	case name != "":
		return &format.Error{File: outside(folder), What: "this is a file: -k takes the folder of a kustomization"}
	}
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		_, _, err := g.files.CleanedAbs(filepath.Join(folder, name))
		if err == nil {
			return g.checkFolder(visit{folder: g.files.resolve(folder)})
		}
		if _, isRefused := errors.AsType[*format.Error](err); isRefused && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	const what = "there is no kustomization.yaml in this folder: -f takes plain manifests, and --chart a Helm chart"
	return &format.Error{File: outside(folder), What: what}
}

func (g *guard) checkFolder(v visit) error {
	if g.seen[v] {
		return nil
	}
	g.seen[v] = true
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		path := filepath.Join(v.folder, name)
		data, err := g.files.ReadFile(path)
		if err != nil {
			continue // The library reports a folder that has none.
		}
		if err := g.checkKustomization(v, file{outside(path), data}); err != nil {
			return err
		}
	}
	return nil
}

func (g *guard) checkKustomization(v visit, f file) error {
	var k types.Kustomization
	if err := k.Unmarshal(f.data); err != nil {
		return DecodingError(f.path, err)
	}
	g.kustomizations = append(g.kustomizations, f)
	g.warnings.addDeprecated(f.path, &k)
	k.FixKustomization()
	g.hasSchema = g.hasSchema || len(k.OpenAPI) > 0
	if len(k.HelmCharts)+len(k.HelmChartInflationGenerator) > 0 {
		return f.problem("helmCharts", noHelm)
	}
	plain := types.Kustomization{
		TypeMeta: k.TypeMeta, MetaData: k.MetaData, Resources: k.Resources, NamePrefix: k.NamePrefix, NameSuffix: k.NameSuffix, Namespace: k.Namespace,
	}
	if v.plugins && !reflect.DeepEqual(k, plain) { // A patch could set a path that the guard has not seen.
		return &format.Error{File: f.path, What: "a kustomization of generators or transformers may only list resources and rename them here: give the output of kustomize build to -f"}
	}
	plugins := slices.Concat(k.Generators, k.Transformers, k.Validators)
	if err := f.checkLocal(slices.Concat(k.Resources, k.Components, plugins, filesOf(&k))); err != nil {
		return err
	}
	for _, path := range slices.Concat(k.Resources, k.Components) {
		if err := g.checkEntry(v, path); err != nil {
			return err
		}
	}
	for _, entry := range plugins {
		if err := f.checkPlugins([]byte(entry)); err != nil {
			return err
		}
		if err := g.checkEntry(visit{v.folder, true}, entry); err != nil {
			return err
		}
	}
	return nil
}

// checkEntry checks a file or a folder that a kustomization includes.
func (g *guard) checkEntry(v visit, path string) error {
	if !filepath.IsAbs(path) {
		path = filepath.Join(v.folder, path)
	}
	if g.files.IsDir(path) {
		return g.checkFolder(visit{g.files.resolve(path), v.plugins})
	}
	data, err := g.files.ReadFile(path)
	f := file{outside(path), data}
	switch {
	case err != nil && v.plugins:
		return nil // The entry may be the configuration itself.
	case err != nil:
		return err
	case v.plugins:
		return f.checkPlugins(data)
	}
	return f.checkWhole()
}

// filesOf returns the other paths from which the library loads something for a kustomization.
func filesOf(k *types.Kustomization) []string {
	paths := slices.Concat(k.Crds, k.Configurations, []string{k.OpenAPI["path"]})
	for _, p := range k.PatchesStrategicMerge { //nolint:staticcheck // The library still reads the deprecated field.
		paths = append(paths, string(p))
	}
	for _, p := range slices.Concat(k.Patches, k.PatchesJson6902) { //nolint:staticcheck // The library still reads the deprecated field.
		paths = append(paths, p.Path)
	}
	for _, r := range k.Replacements {
		paths = append(paths, r.Path)
	}
	for _, generator := range k.ConfigMapGenerator {
		paths = append(paths, sourcesOf(generator.KvPairSources)...)
	}
	for _, generator := range k.SecretGenerator {
		paths = append(paths, sourcesOf(generator.KvPairSources)...)
	}
	return paths
}

func sourcesOf(s types.KvPairSources) []string {
	paths := slices.Concat(s.EnvSources, s.FileSources, []string{s.EnvSource})
	for _, source := range s.FileSources {
		if _, path, hasKey := strings.Cut(source, "="); hasKey {
			paths = append(paths, path)
		}
	}
	return paths
}

// file is a file that the guard looks at.
type file struct {
	path string
	data []byte
}

// problem returns an error about the first line that contains a text.
func (f file) problem(text, what string) error {
	e := &format.Error{File: f.path, Field: text, What: what}
	if before, _, found := strings.Cut(string(f.data), text); found {
		e.Line = strings.Count(before, "\n") + 1
	}
	return e
}

func (f file) checkLocal(paths []string) error {
	if i := slices.IndexFunc(paths, isRemote); i >= 0 {
		return f.problem(paths[i], notDownloaded)
	}
	return nil
}

// checkWhole refuses a file of which the library would read only a part.
func (f file) checkWhole() error {
	const what = "kustomize would ignore the rest of this document: put a line with --- before each object"
	documents := stream.Split(format.Text(f.data))
	if len(documents) > 1 && documents[1].JSON {
		return &format.Error{File: f.path, Line: documents[1].Line, What: what}
	}
	return nil
}

// checkPlugins checks the configurations of generators and transformers in a text, if it has any.
func (f file) checkPlugins(text []byte) error {
	configurations, _ := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(text) // The library reports what it cannot read.
	for _, c := range configurations {
		if err := f.checkPlugin(c); err != nil {
			return err
		}
	}
	return nil
}

func (f file) checkPlugin(c *resource.Resource) error {
	switch {
	case c.GetApiVersion() != konfig.BuiltinPluginApiVersion:
		return f.problem(c.GetKind(), "this is a plugin, and none is run, as in kubectl apply -k: give the output of kustomize build to -f")
	case c.GetKind() == "HelmChartInflationGenerator":
		return f.problem(c.GetKind(), noHelm)
	}
	var fields struct { // These are all paths in the library's package internal/builtins.
		types.KvPairSources
		Path, TargetFilePath string
		Paths                []string
		Replacements         []struct{ Path string }
	}
	text, err := c.AsYAML()
	if err == nil {
		err = yaml.Unmarshal(text, &fields)
	}
	if err != nil {
		return f.problem(c.GetKind(), fmt.Sprintf("kustomize: %v", err))
	}
	paths := slices.Concat(sourcesOf(fields.KvPairSources), fields.Paths, []string{fields.Path, fields.TargetFilePath})
	for _, r := range fields.Replacements {
		paths = append(paths, r.Path)
	}
	return f.checkLocal(paths)
}
