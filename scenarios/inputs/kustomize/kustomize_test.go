package kustomize

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// memory reads from files whose paths are relative to the folder "here".
func memory(files map[string]string) folders.Read {
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[path.Join("here", name)] = &fstest.MapFile{Data: []byte(text)}
	}
	return func(name string) ([]byte, error) {
		if folder, ok := folders.Listed(name); ok {
			entries, err := fs.ReadDir(tree, path.Join("here", folder))
			if err != nil {
				return nil, err
			}
			return folders.Listing(entries)
		}
		return fs.ReadFile(tree, path.Join("here", name))
	}
}

const config = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"

func TestBuildsBasesGeneratorsAndTransformers(t *testing.T) {
	files := map[string]string{
		"kustomization.yaml":         "resources: [../base]\ntransformers: [plugins]\nconfigMapGenerator: [{name: g, files: [text]}]\n",
		"text":                       "one\r\n",
		"plugins/kustomization.yaml": "resources: [prefix.yaml]\n",
		"plugins/prefix.yaml":        "apiVersion: builtin\nkind: PrefixTransformer\nmetadata: {name: p}\nprefix: x-\nfieldSpecs: [{path: metadata/name}]\n",
		"../base/kustomization.yml":  "resources: [a.yaml]\n",
		"../base/a.yaml":             config + "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n",
	}
	for _, want := range []string{`one\r\n`, "two"} { // The second build must not be taken for the first.
		output, err := Build(memory(files), ".")
		if text := string(output); err != nil || !strings.HasPrefix(text, "apiVersion: v1\nkind: Namespace") ||
			!strings.Contains(text, "name: x-a") || !strings.Contains(text, want) {
			t.Errorf("got %v:\n%s\nwant the Namespace first, x-a and %s", err, output, want)
		}
		files["text"] = "two"
	}
}

func TestTheLabelManagedByHasTheVersionOfKustomize(t *testing.T) {
	files := map[string]string{"kustomization.yaml": "resources: [a.yaml]\nbuildMetadata: [managedByLabel]\n", "a.yaml": config}
	output, err := Build(memory(files), ".")
	if err != nil || !strings.Contains(string(output), "app.kubernetes.io/managed-by: kustomize-v5.8.1\n") {
		t.Errorf("got %v:\n%s", err, output)
	}
}

func TestAPartialBuildFollowsItsFiles(t *testing.T) {
	const base = "https://example.invalid/x"
	files := map[string]string{"kustomization.yaml": "resources: [a.yaml, '" + base + "']\n"}
	for _, name := range []string{"one", "two", "one"} {
		files["a.yaml"] = strings.Replace(config, "name: a", "name: "+name, 1)
		output, leftOut, err := new(Warnings).BuildAvailable(memory(files), ".", types.LoadRestrictionsRootOnly)
		if err != nil || !strings.Contains(string(output), "name: "+name) || !slices.Equal(leftOut, []string{base}) {
			t.Errorf("got %v, %v and:\n%s\nwant %s, and the base as left out", err, leftOut, output, name)
		}
		clear(leftOut) // A caller may change it.
	}
}

// Only the guard runs here, so that a mistake in it cannot reach the network.
func TestGuardRefusesWhatIsRemoteOrRunsAProgram(t *testing.T) {
	const url = "https://example.invalid/x"
	patch := "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: p}, path: '" + url + "'}"
	for text, want := range map[string]string{
		"resources:\n- " + url:                                      "kustomization.yaml:2: " + url + ": this is remote",
		"resources: [inner]":                                        "inner/kustomization.yaml:1: git@example.invalid:a/b: this is remote",
		"bases: [GitHub.com/a/b]":                                   "remote",
		"components: ['git::ssh://example.invalid/a/b']":            "remote",
		"resources: ['file:///a/b']":                                "remote",
		"patches: [{path: '" + url + "'}]":                          "remote",
		"patchesJson6902: [{path: '" + url + "'}]":                  "remote",
		"patchesStrategicMerge: ['" + url + "']":                    "remote",
		"replacements: [{path: '" + url + "'}]":                     "remote",
		"crds: ['" + url + "']":                                     "remote",
		"configurations: ['" + url + "']":                           "remote",
		"openapi: {path: '" + url + "'}":                            "remote",
		"configMapGenerator: [{name: a, files: ['k=" + url + "']}]": "remote",
		"secretGenerator: [{name: a, env: '" + url + "'}]":          "remote",
		"validators: ['" + url + "']":                               "remote",
		"transformers: [\"" + patch + "\"]":                         "remote",
		"transformers: [listed]":                                    "listed/patch.yaml:1: " + url,
		"transformers: [patched]":                                   "may only list resources",
		"generators: [plugin.yaml]":                                 "none is run",
		"helmCharts: [{name: a}]":                                   "use --chart",
		"resources: [stream.json]":                                  "stream.json:2: kustomize would ignore",
	} {
		g := &guard{seen: map[visit]bool{}, files: newFileSystem(memory(map[string]string{
			"kustomization.yaml": text, "inner/kustomization.yaml": "resources: ['git@example.invalid:a/b']",
			"listed/kustomization.yaml": "resources: [patch.yaml]", "listed/patch.yaml": patch,
			"patched/kustomization.yaml": "patches: [{patch: x}]", "plugin.yaml": "{apiVersion: example.com/v1, kind: Secrets, metadata: {name: s}}",
			"stream.json": "{}\n{}\n",
		}))}
		if err := g.checkRoot(inside(".")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestErrorsHaveThePathsOfTheCaller(t *testing.T) {
	_, err := Build(memory(map[string]string{"app/kustomization.yaml": "resources: [../a.yaml]\n", "a.yaml": config}), "app")
	if err == nil || !strings.Contains(err.Error(), "file './a.yaml' is not in or below './app'") {
		t.Errorf("got %v", err)
	}
}

func TestLinksMayNotLeadAFileOutOfItsFolder(t *testing.T) {
	top := t.TempDir()
	t.Chdir(top)
	if err := errors.Join(
		os.Mkdir("app", 0o755), os.Mkdir("base", 0o755),
		os.WriteFile("app/a.yaml", []byte(config), 0o644), os.WriteFile("base/a.yaml", []byte(config), 0o644),
		os.WriteFile("base/kustomization.yaml", []byte("resources: [a.yaml]"), 0o644),
		os.Symlink("a.yaml", "app/near.yaml"), os.Symlink(filepath.Join(top, "app/a.yaml"), "app/whole.yaml"), os.Symlink("app", "alias"),
		os.Symlink("../base/a.yaml", "app/far.yaml"), os.Symlink("../base", "app/base"), os.Symlink("loop", "app/loop"), os.Symlink(".", "app/self"),
	); err != nil {
		t.Fatal(err)
	}
	for entry, want := range map[string]string{
		"near.yaml": "", "whole.yaml": "", "base": "",
		"far.yaml": "is not in or below", "base/a.yaml": "is not in or below", "self": "cycle detected", "loop": "symbolic links",
	} {
		if err := os.WriteFile("app/kustomization.yaml", []byte("resources: ["+entry+"]"), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, folder := range []string{"app", "alias", filepath.Join(top, "app")} {
			if _, err := Build(folders.Disk, folder); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s in %s: got %v, want %q", entry, folder, err, want)
			}
		}
	}
}

func TestWarningsBecomeOneNote(t *testing.T) {
	printed, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	stderr := os.Stderr
	t.Cleanup(func() { os.Stderr = stderr })
	os.Stderr = printed
	read := memory(map[string]string{
		"base/kustomization.yaml": "resources: [a.yaml]\n",
		"base/a.yaml":             config,
		"one/kustomization.yaml":  "bases: [../base]\n",
		"two/kustomization.yaml":  "bases: [../base]\nvars: [{name: A, objref: {apiVersion: v1, kind: ConfigMap, name: a}}]\n",
	})
	for range 2 { // The second builds are remembered ones.
		var w Warnings
		for _, folder := range []string{"base", "one", "two"} {
			_, err := w.Build(read, folder)
			if notes := w.Notes(); err != nil || (folder == "base") != (notes == nil) || len(notes) > 1 {
				t.Fatalf("%s: got %v and %v", folder, err, notes)
			}
		}
		for _, want := range []string{"bases is deprecated (one/", "vars is deprecated (two/", "the var A is not used (two)"} {
			if got := filepath.ToSlash(w.Notes()[0].Message); !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
	if size, _ := printed.Seek(0, io.SeekEnd); printed.Close() != nil || size > 0 || os.Stderr != printed {
		t.Errorf("%d bytes were printed, or os.Stderr was not restored", size)
	}
}
