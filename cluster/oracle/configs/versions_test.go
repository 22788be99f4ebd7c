package configs

import (
	"encoding/json"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

var newerRelease = flag.String("newer", "v1.38.0", "the release of k8s.io/kubernetes that the tables of versions are compared with")

const tables = "../../../scenarios/inputs/versions/"

// newer returns the path of a file of that release. It is downloaded outside of this module, which requires an older one.
func newer(t *testing.T, path string) string {
	t.Helper()
	return fileOf(t, *newerRelease, path)
}

func fileOf(t *testing.T, release, path string) string {
	t.Helper()
	download := exec.Command("go", "mod", "download", "-json", "k8s.io/kubernetes@"+release)
	download.Dir = t.TempDir()
	output, err := download.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	var module struct{ Dir string }
	if err := json.Unmarshal(output, &module); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(module.Dir, path)
}

// oldestMinor is the first version of the table.
const oldestMinor = 32

type versionedGate struct {
	Name           string
	VersionedSpecs []struct {
		Default bool
		Version string
	}
}

func minorOf(version string) int {
	minor, _ := strconv.Atoi(strings.TrimPrefix(version, "1."))
	return minor
}

func (g versionedGate) isOn(minor int) (on bool) {
	for _, spec := range g.VersionedSpecs {
		if minorOf(spec.Version) <= minor {
			on = spec.Default
		}
	}
	return on
}

const gateList = "test/compatibility_lifecycle/reference/versioned_feature_list.yaml"

func gatesIn(t *testing.T, path string) (gates []versionedGate) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(read(t, path)), &gates); err != nil || len(gates) == 0 {
		t.Fatal(len(gates), err)
	}
	return gates
}

func TestTheTableHasEveryChangeOfADefault(t *testing.T) {
	compareGates(t, upstream(t, gateList))
	compareGates(t, newer(t, gateList))
}

// compareGates compares the table up to the newest version that a list mentions. Upstream removes old gates from its list, so it may
// lack rows, except those that change in that version.
func compareGates(t *testing.T, path string) {
	gates, newest := gatesIn(t, path), 0
	for _, g := range gates {
		newest = max(newest, minorOf(g.VersionedSpecs[len(g.VersionedSpecs)-1].Version))
	}
	rows := map[string]string{}
	for line := range strings.Lines(read(t, tables+"gates.txt")) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" && words[0] != "ungated" {
			for change := range strings.SplitSeq(words[2], ",") {
				if minorOf(change[1:]) <= newest {
					rows[words[1]] += change
				}
			}
		}
	}
	for _, g := range gates {
		want := ""
		for minor := oldestMinor + 1; minor <= newest; minor++ {
			if on := g.isOn(minor); on != g.isOn(minor-1) {
				want += fmt.Sprintf("%s%d", map[bool]string{true: "+", false: "-"}[on], minor)
			}
		}
		if rows[g.Name] != want {
			t.Errorf("%s changes at %q, and the table says %q", g.Name, want, rows[g.Name])
		}
		delete(rows, g.Name)
	}
	for name, changes := range rows {
		if strings.HasSuffix(changes, strconv.Itoa(newest)) {
			t.Errorf("v1.%d has no gate %s", newest, name)
		}
	}
	t.Logf("compared v1.%d to v1.%d; not in the list: %v", oldestMinor, newest, rows)
}
