package hunt

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// checkOmissions refuses names in spec.hunt that stand for nothing.
func checkOmissions(s *scenarios.Scenario) error {
	var names, kinds []string
	for i := range s.Spec.Expect {
		names = append(names, s.Spec.Expect[i].Name)
	}
	for i := range s.Spec.Steps {
		names = append(names, s.Spec.Steps[i].Name)
	}
	for i := range faultKinds {
		kinds = append(kinds, faultKinds[i].name)
	}
	for i := range operations {
		kinds = append(kinds, operations[i].name)
	}
	if err := checkNames(s, "ignore", s.Spec.Hunt.Ignore, slices.DeleteFunc(names, func(n string) bool { return n == "" })); err != nil {
		return err
	}
	return checkNames(s, "without", s.Spec.Hunt.Without, kinds)
}

func checkNames(s *scenarios.Scenario, field string, given, known []string) error {
	for i, name := range given {
		if slices.Contains(known, name) {
			continue
		}
		e := &format.Error{File: s.File, Field: fmt.Sprintf("spec.hunt.%s[%d]", field, i), What: fmt.Sprintf("unknown name %q: want one of %s", name, quoted(known))}
		if near := format.Nearest(name, known); near != "" {
			e.What = fmt.Sprintf("unknown name %q: did you mean %q?", name, near)
		}
		if before, _, found := bytes.Cut(s.Source, []byte(field+":")); found {
			e.Line = 1 + bytes.Count(before, []byte("\n"))
		}
		return e
	}
	return nil
}

func quoted(names []string) string {
	var all []string
	for _, name := range names {
		all = append(all, strconv.Quote(name))
	}
	return strings.Join(all, ", ")
}

// ignores reports whether an expectation or a step may fail in trials.
func (g *Ground) ignores(name string) bool { return slices.Contains(g.scenario.Spec.Hunt.Ignore, name) }

// excludes reports whether a kind of fault or operation is never drawn.
func (g *Ground) excludes(kind string) bool {
	return slices.Contains(g.scenario.Spec.Hunt.Without, kind)
}

// Omissions says what the hunt does not check or try, one sentence each. Its verdict says nothing about these.
func (h *Hunt) Omissions() (notes []string) {
	g, spec := h.ground, &h.ground.scenario.Spec
	note := func(what string, names []string) {
		if len(names) > 0 {
			notes = append(notes, what+": "+quoted(names))
		}
	}
	var passing []string
	for i := range spec.Expect {
		if e := &spec.Expect[i]; g.passing[e.Eventually] && !g.ignores(e.Name) {
			passing = append(passing, e.ID)
		}
	}
	note("not checked (spec.hunt.ignore)", spec.Hunt.Ignore)
	note("may stay unready (spec.hunt.acceptUnready)", spec.Hunt.AcceptUnready)
	note("not checked, because faults can hide a state that does not last", passing)
	if len(spec.Measure) > 0 {
		notes = append(notes, "not checked: the bounds in spec.measure")
	}
	note("not tried (spec.hunt.without)", spec.Hunt.Without)
	if h.LeftOut > 0 {
		notes = append(notes, fmt.Sprintf("not checked: whether the cluster recovers in %s that ended with a finding which --only leaves out", count(h.LeftOut, "run")))
	}
	if share := g.exhaustedPercent(h.budget); share >= 25 {
		notes = append(notes, fmt.Sprintf("the scenario's own faults use up the budget for nodes during %d %% of its time, when no other node may fail; --budget nodes=%d allows more",
			share, h.budget.Nodes+1))
	}
	return notes
}

// exhaustedPercent is the share of the window in which the scenario's own steps leave no room for the fault of a node.
func (g *Ground) exhaustedPercent(b Budget) (percent int) {
	if b.Nodes == 0 || len(g.nodes) == 0 {
		return 0
	}
	step := g.window() / 100
	for at := step / 2; at < 100*step; at += step {
		if !newLedger(g, b).take(aNode, "", span{at, at}) {
			percent++
		}
	}
	return percent
}
