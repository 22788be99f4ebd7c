package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// supportedPackages returns the folders in the first column of the table in go.md.
func supportedPackages(t *testing.T) (folders []string) {
	t.Helper()
	_, section, _ := strings.Cut(manual(t)["go.md"], "## Supported packages")
	section, _, _ = strings.Cut(section, "\n## ")
	for line := range strings.Lines(section) {
		if cells := strings.Split(line, "|"); len(cells) > 1 {
			for _, m := range backticks.FindAllStringSubmatch(cells[1], -1) {
				folders = append(folders, m[1])
			}
		}
	}
	if len(folders) == 0 {
		t.Fatal("go.md has no table of supported packages")
	}
	return folders
}

// namedPackages returns the folders of our packages that the Go of some pages imports or takes a name from.
func namedPackages(pages map[string]string) []string {
	c, all := readPages(pages)
	var folders []string
	for _, imported := range c.learnImports(all) {
		if folder, isOurs := strings.CutPrefix(imported, module); isOurs {
			folders = append(folders, folder)
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

func TestEachSupportedPackageHasAnExample(t *testing.T) {
	example := regexp.MustCompile(`(?m)^func Example\w*\(\)`)
	for _, folder := range supportedPackages(t) {
		text, err := os.ReadFile(filepath.Join(repository, folder, "example_test.go"))
		if err != nil {
			t.Error(err)
		} else if !example.Match(text) {
			t.Errorf("%s/example_test.go has no example", folder)
		}
	}
}

func TestTheManualNamesOnlySupportedPackages(t *testing.T) {
	supported := supportedPackages(t)
	for _, folder := range namedPackages(manual(t)) {
		if !slices.Contains(supported, folder) {
			t.Errorf("the manual's Go code names %s, which is not among the supported packages in go.md", folder)
		}
	}
}

func TestNamedPackagesAreNoticed(t *testing.T) {
	for want, text := range map[string]string{
		"scenarios/steps": "Call `steps.Kinds`.",
		"sim/network":     "Call `network.New` from package `sim/network`.",
		"sim/disk":        "```go\npackage main\nimport _ \"" + module + "sim/disk\"\n```",
	} {
		if got := namedPackages(map[string]string{"page.md": text}); !slices.Contains(got, want) {
			t.Errorf("%q names %v, want %s among them", text, got, want)
		}
	}
}
