package fault

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/sim"
)

// choice is a mode with its value: how many of the candidates become victims.
type choice struct {
	mode  string
	value int
}

// parseChoice validates mode and value. Chaos Mesh requires a mode; for our own kinds it defaults to one.
func (d *document) parseChoice(field, mode, value string) (choice, error) {
	if mode == "" && d.isChaosMesh() {
		return choice{}, d.fail(field, "mode is missing: want one of one, all, fixed, fixed-percent, random-max-percent")
	}
	c := choice{mode: mode}
	switch mode {
	case "", "one", "all":
		if value != "" && !d.isChaosMesh() {
			return choice{}, d.fail(field, "mode %s takes no value", cmp.Or(mode, "one"))
		}
		if value != "" {
			d.ignored(strings.TrimSuffix(field, ".mode")+".value", "with mode %s", mode)
		}
		return c, nil
	}
	n, err := strconv.Atoi(value)
	if err != nil || n < 0 || mode != "fixed" && n > 100 {
		want := "a number of 0 or more"
		if mode != "fixed" {
			want = "a percentage from 0 to 100"
		}
		return choice{}, d.fail(field, "mode %s has the value %q: want %s", mode, value, want)
	}
	if c.value = n; n == 0 && d.isChaosMesh() {
		d.rejected(strings.TrimSuffix(field, ".mode")+".value", "the value 0")
	}
	return c, nil
}

// draws ranks candidates at random. The ranks depend only on the seed, the ID of the step and the names of the candidates.
type draws struct{ key uint64 }

func newDraws(seed uint64, id string) draws {
	return draws{sim.Mix(seed, sim.HashString("fault/"+id))}
}

func (d draws) rank(name string) uint64 { return sim.Mix(d.key, sim.HashString(name)) }

// of returns the names of the victims, sorted.
func (c choice) of(names []string, d draws) []string {
	n := len(names)
	switch c.mode {
	case "", "one":
		n = min(n, 1)
	case "fixed":
		n = min(n, c.value)
	case "fixed-percent":
		n = percentOf(n, c.value)
	case "random-max-percent":
		// Chaos Mesh can also draw 0. It then has no victims, and draws again when it next reconciles the experiment.
		n = percentOf(n, min(c.value, 1+int(d.rank("percent")%uint64(max(c.value, 1)))))
	}
	chosen := slices.Clone(names)
	slices.SortFunc(chosen, func(a, b string) int { return cmp.Or(cmp.Compare(d.rank(a), d.rank(b)), cmp.Compare(a, b)) })
	chosen = chosen[:n]
	slices.Sort(chosen)
	return chosen
}

// percentOf rounds up, as Chaos Mesh does (pkg/selector/generic/mode.go).
func percentOf(n, percent int) int { return (n*percent + 99) / 100 }

func (c choice) String() string {
	if c.mode == "" {
		return "one"
	}
	if c.mode == "one" || c.mode == "all" {
		return c.mode
	}
	return fmt.Sprintf("%s %d", c.mode, c.value)
}
