package configs

import (
	"flag"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

var featureList = flag.String("feature-list", "", "a versioned_feature_list.yaml to compare with, instead of that of the module k8s.io/kubernetes")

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

// The table is compared up to the newest version that the list mentions. Upstream removes old gates from its list, so rows that it
// lacks are only logged.
func TestTheTableHasEveryChangeOfADefault(t *testing.T) {
	path := *featureList
	if path == "" {
		path = upstream(t, "test/compatibility_lifecycle/reference/versioned_feature_list.yaml")
	}
	var gates []versionedGate
	if err := yaml.Unmarshal([]byte(read(t, path)), &gates); err != nil || len(gates) == 0 {
		t.Fatal(len(gates), err)
	}
	newest := 0
	for _, g := range gates {
		newest = max(newest, minorOf(g.VersionedSpecs[len(g.VersionedSpecs)-1].Version))
	}
	rows := map[string]string{}
	for line := range strings.Lines(read(t, "../../../scenarios/internal/files/versions/gates.txt")) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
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
	t.Logf("compared v1.%d to v1.%d; not in the list: %v", oldestMinor, newest, rows)
}
