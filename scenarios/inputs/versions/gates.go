package versions

import (
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Codes of warnings.
const (
	CodeApproximated reports.Code = "version-approximated"
	CodeGate         reports.Code = "gate-not-simulated"
	CodeKind         reports.Code = "kind-not-simulated"
	CodeField        reports.Code = "field-not-simulated"
)

//go:embed gates.txt
var gatesText string

// Class says how the simulation treats a gate.
type Class string

// Values of Class.
const (
	Simulated  Class = "simulated"
	Irrelevant Class = "irrelevant"
	// ungated is for a change of behaviour that has no gate and is not simulated. Its name is a description, with hyphens for spaces.
	ungated Class = "ungated"
)

// Gate is a feature gate whose default depends on the version.
type Gate struct {
	Name  string
	Class Class
	// changes are the versions that turn the gate on, and negated those that turn it off, oldest first.
	changes []Minor
	// uses are alternatives. An input must have all parts of one.
	uses [][]use
}

var gates = sync.OnceValue(func() (all []Gate) {
	for line := range strings.Lines(gatesText) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		g := Gate{Name: words[1], Class: Class(words[0])}
		for change := range strings.SplitSeq(words[2], ",") {
			minor, err := strconv.Atoi(change)
			if err != nil {
				panic(err)
			}
			g.changes = append(g.changes, Minor(minor))
		}
		for _, text := range words[3:] {
			var parts []use
			for part := range strings.SplitSeq(text, "&") {
				parts = append(parts, parseUse(part))
			}
			g.uses = append(g.uses, parts)
		}
		all = append(all, g)
	}
	return all
})

// FindGate returns a gate, or nil if its default is the same in all versions.
func FindGate(name string) *Gate {
	if i := slices.IndexFunc(gates(), func(g Gate) bool { return g.Name == name }); i >= 0 {
		return &gates()[i]
	}
	return nil
}

// On returns the gate's default in a version.
func (g *Gate) On(m Minor) bool {
	on := g.changes[0] < 0
	for _, change := range g.changes {
		if max(change, -change) <= m {
			on = change > 0
		}
	}
	return on
}

// Notes says which version is simulated for the one that was asked for, and which of its gates and changes an input uses.
func Notes(asked Minor, in Input) (notes []reports.Note) {
	m := asked.Simulated()
	if m != Default {
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: reports.CodeKubernetesVersion, Subject: m.String(),
			Message: "the cluster simulates Kubernetes " + m.String()})
	}
	if text := approximation(asked); text != "" {
		notes = append(notes, reports.Note{Kind: reports.Assumed, Code: CodeApproximated, Subject: asked.String(), Message: text})
	}
	return slices.Concat(notes, differingGates(m, in), unsimulatedGates(m, in), gangNotes(m, in))
}

func (g *Gate) state(m Minor) string {
	if g.On(m) {
		return "on"
	}
	return "off"
}

// differingGates has a remark for each simulated gate that an input uses, and whose default is not that of the default version.
func differingGates(m Minor, in Input) (notes []reports.Note) {
	for _, g := range gates() {
		if g.Class != Simulated || g.On(m) == g.On(Default) {
			continue
		}
		if users, where := in.users(g.uses); where != "" {
			notes = append(notes, reports.Note{Kind: reports.Remark, Code: reports.CodeGateDiffers, Subject: g.Name, Objects: users,
				Message: fmt.Sprintf("%s is %s by default, unlike in %s, and %s uses it", g.Name, g.state(m), Default, where)})
		}
	}
	return notes
}

// unsimulatedGates has one warning for all gates and changes that an input uses, and in which the simulation does not follow the version.
func unsimulatedGates(m Minor, in Input) []reports.Note {
	var names, parts []string
	var objects []reports.Ref
	for _, g := range gates() {
		if g.Class == Simulated || g.On(m) == g.On(Modelled) {
			continue
		}
		users, where := in.users(g.uses)
		if where == "" {
			continue
		}
		what := g.Name + " " + g.state(m)
		if g.Class == ungated {
			what = strings.ReplaceAll(g.Name, "-", " ")
		}
		names, objects, parts = append(names, g.Name), append(objects, users...), append(parts, what+" ("+where+")")
	}
	if len(names) == 0 {
		return nil
	}
	return []reports.Note{{Kind: reports.Skipped, Code: CodeGate, Subject: strings.Join(names, ","), Objects: refs.Distinct(objects),
		Message: fmt.Sprintf("simulated as in %s, although %s has %s", Modelled, m, format.Abridge(parts))}}
}

// approximation says which version stands in for one that cannot be simulated, or returns "".
func approximation(asked Minor) string {
	switch {
	case asked != 0 && asked < Oldest:
		return fmt.Sprintf("Kubernetes %s is older than Fauxkube knows, so %s is simulated", asked, Oldest)
	case asked > Newest:
		return fmt.Sprintf("Kubernetes %s is newer than Fauxkube knows, so %s is simulated", asked, Newest)
	}
	return ""
}
