package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// editedRepository is a repository with a change of one value.
type editedRepository struct {
	layout string
	files  map[string]string
	// text is the new content of the file edited.
	edited, text string
	broken       txtar.File
}

// valueEnd matches up to the end of the first word of a value.
var valueEnd = regexp.MustCompile(`(: "?|ref=|data:)\w+`)

func editedRepositories(parts []txtar.File) *rapid.Generator[editedRepository] {
	return rapid.Custom(func(t *rapid.T) editedRepository {
		r := editedRepository{files: map[string]string{}}
		r.layout = rapid.SampledFrom([]string{"flux", "argo", "overlay", "files"}).Draw(t, "layout")
		var broken []txtar.File
		var deployed []string
		for _, part := range parts {
			role, name, _ := strings.Cut(part.Name, "/")
			isOptional := role == "any" || role == r.layout && path.Dir(name) == "apps"
			switch {
			case role == "broken":
				broken = append(broken, txtar.File{Name: name, Data: part.Data})
			case isOptional && rapid.Bool().Draw(t, name):
			case role == "always", role == "any", role == r.layout:
				r.files[name] = string(part.Data)
				deployed = append(deployed, name)
			}
		}
		deployed = slices.DeleteFunc(deployed, func(name string) bool { return name == project.FileName })
		r.broken = rapid.SampledFrom(broken).Draw(t, "broken")
		r.edited = rapid.SampledFrom(deployed).Draw(t, "file")
		old := r.files[r.edited]
		values := valueEnd.FindAllStringIndex(old, -1)
		slices.Reverse(values) // rapid prefers the first elements, and a file begins with its kind.
		end := rapid.SampledFrom(values).Draw(t, "value")[1]
		r.text = old[:end] + "2" + old[end:]
		return r
	})
}

// commit returns a checkout with the old version.
func (r editedRepository) commit(t *testing.T) string {
	t.Helper()
	root, resources := t.TempDir(), "resources:\n"
	for _, name := range slices.Sorted(maps.Keys(r.files)) {
		if err := os.MkdirAll(filepath.Join(root, path.Dir(name)), 0o700); err != nil {
			t.Fatal(err)
		}
		putText(t, filepath.Join(root, name), r.files[name])
		if path.Dir(name) == "apps" {
			resources += "- " + path.Base(name) + "\n"
		}
	}
	if r.layout == "overlay" {
		putText(t, filepath.Join(root, "apps", "kustomization.yaml"), resources)
	}
	git := exec.Command("sh", "-ec", `git init -q; git remote add origin https://git.example.com/team/shop.git; git add .
		git -c user.name=a -c user.email=a@example.com commit -qm old`)
	git.Dir = root
	if output, err := git.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return root
}

// check drills the change, and returns the status and the output.
func (r editedRepository) check(t *testing.T) (status, output string) {
	t.Helper()
	root, saved := r.commit(t), filepath.Join(t.TempDir(), "result.json")
	putText(t, filepath.Join(root, r.edited), r.text)
	c := exec.Command("fauxkube", "drill", "--from", "HEAD", "--no-fixes", "--json", saved)
	c.Dir, c.Env = root, append(os.Environ(), "GITHUB_STEP_SUMMARY=")
	text, err := c.CombinedOutput()
	var result project.Result
	if err := json.Unmarshal([]byte(textAt(saved)), &result); err != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	hasRow := slices.ContainsFunc(result.Diff.Files, func(f *diff.File) bool { return f.Path == r.edited })
	if !hasRow || regexp.MustCompile(`(nothing|no object) differs`).Match(text) {
		t.Errorf("the result does not account for the change:\n%s", text)
	}
	return exitStatus(err), string(text)
}

// Each case takes two drills, so the test draws a fixed number of them.
func TestAnyEditHasARow(t *testing.T) {
	parts, err := txtar.ParseFile("testdata/repositories.txtar")
	if err != nil {
		t.Fatal(err)
	}
	cases := 4
	if longScripts {
		cases = 150
	}
	for seed := range cases {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := editedRepositories(parts.Files).Example(seed)
			t.Logf("%s, with this %s:\n%s", r.layout, r.edited, r.text)
			status, output := r.check(t)
			r.files[r.broken.Name] = string(r.broken.Data)
			otherStatus, otherOutput := r.check(t)
			if status != otherStatus || status == "0" && output[:4] != otherOutput[:4] {
				t.Errorf("%s changes the verdict from\n%s\nto\n%s", r.broken.Name, output, otherOutput)
			}
		})
	}
}
