package configs

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

// modelledMinor is the version whose defaults hold for gates that are not simulated.
const modelledMinor = 36

// releases returns the gates of that version and of each later one.
func releases(t *testing.T) [][]versionedGate {
	t.Helper()
	return [][]versionedGate{gatesIn(t, fileOf(t, "v1.36.8", gateList)), gatesIn(t, upstream(t, gateList)), gatesIn(t, newer(t, gateList))}
}

func TestFeatureGatesHaveAClassAndTheirDefault(t *testing.T) {
	rows := table(t, "gates")
	for _, g := range slices.Concat(releases(t)...) {
		r, byDefault := rows[g.Name], strconv.FormatBool(g.isOn(modelledMinor))
		if r.class == "" || r.class == "assumed" || r.class == "refused" && r.values != byDefault {
			t.Errorf("%s, %s by default, has the row %+v", g.Name, byDefault, r)
		}
	}
}

// onlyIn returns the sorted names of the gates that the other release lacks.
func onlyIn(release, other []versionedGate) (names []string) {
	for _, g := range release {
		if !slices.ContainsFunc(other, func(o versionedGate) bool { return o.Name == g.Name }) {
			names = append(names, g.Name)
		}
	}
	slices.Sort(names)
	return names
}

func TestTheTableHasEveryGateThatIsAddedOrRemoved(t *testing.T) {
	rows := map[string][]string{}
	for line := range strings.Lines(read(t, tables+"lifetimes.txt")) {
		if words := strings.Fields(line); len(words) > 0 {
			rows[words[0]] = append(rows[words[0]], words[1:]...)
		}
	}
	all := releases(t)
	for i, release := range all[1:] {
		minor := strconv.Itoa(modelledMinor + 1 + i)
		for change, want := range map[string][]string{"+" + minor: onlyIn(release, all[i]), "-" + minor: onlyIn(all[i], release)} {
			if !slices.Equal(rows[change], want) {
				t.Errorf("the rows %s have %v, want %v", change, rows[change], want)
			}
		}
	}
}
