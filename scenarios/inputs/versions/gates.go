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
)

// Gate is a feature gate whose default depends on the version.
type Gate struct {
	Name  string
	Class Class
	// changes are the versions that turn the gate on, and negated those that turn it off, oldest first.
	changes []Minor
	uses    []use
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
			g.uses = append(g.uses, parseUse(text))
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

// Notes says which version is simulated for the one that was asked for, and how it differs from the default for an input.
func Notes(asked Minor, in Input) []reports.Note {
	m := asked.Simulated()
	if m == Default {
		return nil
	}
	notes := []reports.Note{{Kind: reports.Remark, Code: reports.CodeKubernetesVersion, Subject: m.String(), Message: "the cluster simulates Kubernetes " + m.String()}}
	if text := approximation(asked); text != "" {
		notes = append(notes, reports.Note{Kind: reports.Assumed, Code: CodeApproximated, Subject: asked.String(), Message: text})
	}
	var names, parts []string
	var objects []reports.Ref
	for _, g := range gates() {
		if g.On(m) == g.On(Default) {
			continue
		}
		users, where := in.users(g.uses)
		if where == "" {
			continue
		}
		state := "off"
		if g.On(m) {
			state = "on"
		}
		if g.Class == Simulated {
			notes = append(notes, reports.Note{Kind: reports.Remark, Code: reports.CodeGateDiffers, Subject: g.Name, Objects: users,
				Message: fmt.Sprintf("%s is %s by default, unlike in %s, and %s uses it", g.Name, state, Default, where)})
		} else {
			names, objects, parts = append(names, g.Name), append(objects, users...), append(parts, fmt.Sprintf("%s %s (%s)", g.Name, state, where))
		}
	}
	if len(names) > 0 {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: CodeGate, Subject: strings.Join(names, ","), Objects: refs.Distinct(objects),
			Message: fmt.Sprintf("simulated as in %s, although %s has %s", Default, m, format.Abridge(parts))})
	}
	return append(notes, gangNotes(m, in)...)
}

// approximation says what is not known about a version, or returns "".
func approximation(asked Minor) string {
	switch {
	case asked < Oldest:
		return fmt.Sprintf("Kubernetes %s is older than Fauxkube knows, so %s is simulated", asked, Oldest)
	case asked > Newest:
		return fmt.Sprintf("Kubernetes %s is newer than Fauxkube knows, so %s is simulated, as far as that is known", asked, Newest)
	case asked > Complete:
		return fmt.Sprintf("Fauxkube knows only some changes of Kubernetes %s; it is otherwise treated like %s", asked, Complete)
	}
	return ""
}
