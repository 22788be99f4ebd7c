package configs

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/version"
)

type definition struct {
	Properties map[string]json.RawMessage
	Kinds      []struct{ Group, Version, Kind string } `json:"x-kubernetes-group-version-kind"`
}

func definitions(t *testing.T, path string) map[string]definition {
	var swagger struct{ Definitions map[string]definition }
	if err := json.Unmarshal([]byte(read(t, path)), &swagger); err != nil {
		t.Fatal(err)
	}
	return swagger.Definitions
}

// additions returns a row of newer.txt for each kind and field that a stable API adds in a minor version.
func additions(before, after map[string]definition, minor string) (rows []string) {
	stable := regexp.MustCompile(`\.v\d+\.(\w+)$`)
	for name, d := range after {
		m := stable.FindStringSubmatch(name)
		old, existed := before[name]
		if m == nil {
			continue
		}
		if !existed && len(d.Kinds) > 0 && !strings.HasSuffix(name, "List") {
			rows = append(rows, fmt.Sprintf("kind %s/%s %s %s", d.Kinds[0].Group, d.Kinds[0].Version, d.Kinds[0].Kind, minor))
		}
		for field := range d.Properties {
			if existed && old.Properties[field] == nil {
				rows = append(rows, "field "+m[1]+" "+field)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(rows)))
}

// The kinds of earlier versions are compared by TestDiscoveryMatchesUpstream in cluster/oracle/schemas.
func TestTheTableHasEveryNewKindAndField(t *testing.T) {
	const swagger = "api/openapi-spec/swagger.json"
	minor := strconv.Itoa(int(version.MustParseGeneric(*newerRelease).Minor()))
	want := additions(definitions(t, upstream(t, swagger)), definitions(t, newer(t, swagger)), minor)
	var got []string
	for line := range strings.Lines(read(t, tables+"newer.txt")) {
		if words := strings.Fields(line); strings.HasPrefix(line, "field ") || strings.HasPrefix(line, "kind ") && words[3] == minor {
			got = append(got, strings.Join(words, " "))
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the table has\n%s\n\nand %s adds\n%s", strings.Join(got, "\n"), *newerRelease, strings.Join(want, "\n"))
	}
}
