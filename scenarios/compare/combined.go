package compare

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/gpushare"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// A candidate is an order, which decides when jobs start, and a placement, which decides where. ORDER+PLACEMENT names both.
const (
	combinationMark = "+"
	// programMark stands between a program's command and its placement.
	programMark = " + "
	// asItComes is kube-scheduler's own order, and its own placement.
	asItComes = "default"
)

// parts are the names of a candidate's order and placement. A file that has both gives its name to both.
type parts struct {
	order, placement string
	isProgram        bool
}

// partsOf says what a scheduler decides that is not a combination.
func (s *Scheduler) partsOf(name string, c *config.Configuration) parts {
	p := parts{order: asItComes, placement: asItComes, isProgram: s.program}
	orders := c.QueuesJobs() || strings.Contains(s.Configuration, "queueSort")
	if orders || s.installed != nil {
		p.order = name
	}
	places := s.policy != "" || s.installed != nil || s.idea && !orders || slices.ContainsFunc(s.elements(), func(e element) bool {
		return !orders || !slices.Contains([]string{jobqueue.Name, gpushare.GPUShare, s.queueSort()}, strings.TrimPrefix(e.name, "plugin "))
	})
	if places {
		p.placement = name
	}
	return p
}

// queueSort returns the name of the configuration's own QueueSort plugin, or "".
func (s *Scheduler) queueSort() (name string) {
	_, _ = s.edit(func(file *schedulerFile) error { // A configuration that cannot be read has none.
		if len(file.Profiles) > 0 && file.Profiles[0].Plugins != nil && len(file.Profiles[0].Plugins.QueueSort.Enabled) > 0 {
			name = file.Profiles[0].Plugins.QueueSort.Enabled[0].Name
		}
		return nil
	})
	return name
}

// name returns the candidate with these parts.
func (p parts) name() string {
	switch {
	case p.isProgram:
		return p.order + programMark + p.placement
	case p.placement == asItComes:
		return p.order
	case p.order == asItComes:
		return p.placement
	}
	return p.order + combinationMark + p.placement
}

// isCombination reports whether a name has a plus sign that is not a part of a file's name.
func isCombination(name string) bool {
	if !strings.Contains(name, combinationMark) {
		return false
	}
	file, _ := splitProfile(name)
	_, err := format.ReadFile(file)
	return err != nil
}

// findCombination tries each plus sign, because the names of files may have some too.
func (o *Options) findCombination(name string) (_ *resolved, err error) {
	for at := range len(name) {
		if !strings.HasPrefix(name[at:], combinationMark) {
			continue
		}
		var first, second *resolved
		if first, err = o.findSingle(strings.TrimSpace(name[:at])); err != nil {
			continue
		}
		if second, err = o.findSingle(strings.TrimSpace(name[at+len(combinationMark):])); err != nil {
			continue
		}
		if first.parts.placement != asItComes || second.parts.order != asItComes {
			first, second = second, first
		}
		return combine(name, first, second)
	}
	return nil, fmt.Errorf("%s: %w", name, err)
}

// combine returns the candidate that starts jobs as one does, and places them as another does.
func combine(name string, order, placement *resolved) (*resolved, error) {
	if order.parts.placement != asItComes || placement.parts.order != asItComes {
		return nil, fmt.Errorf("%s: want one scheduler that only orders jobs and one that only places them, as in easy+bestfit", name)
	}
	merged, err := placement.config.Over(config.Base{Configuration: order.config})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	h := fnv.New64a()
	_, _ = fmt.Fprint(h, order.hash, combinationMark, placement.hash) // Never fails.
	r := *order
	r.name, r.config, r.hash = name, merged, fmt.Sprintf("%016x", h.Sum64())
	r.about = fmt.Sprintf("the order of %s, with the placement of %s", order.name, placement.name)
	r.parts.placement = placement.parts.placement
	r.costs, r.assumed = placement.withCosts(order.costs), order.assumed || placement.assumed
	r.source = Scheduler{idea: order.source.idea || placement.source.idea, combined: true}
	return &r, nil
}

const codeProgramPlaces reports.Code = "program-places"

var programPlaces = reports.Note{Kind: reports.Remark, Code: codeProgramPlaces, Message: "the program chooses the nodes itself"}

// candidateFinder is a Subject whose candidates are schedulers.
type candidateFinder interface {
	// candidate returns nil if a name is not that of a scheduler.
	candidate(name string) *resolved
}

func (a *Arrivals) candidate(name string) *resolved {
	return a.candidates[Cell{Scheduler: name, Scenario: a.timelines[0].name}]
}

func (s *Clusters) candidate(name string) *resolved {
	if i := slices.IndexFunc(s.schedulers, func(r *resolved) bool { return r.name == name }); i >= 0 && name != AsImported {
		return s.schedulers[i]
	}
	return nil
}

func (d decided) candidate(name string) *resolved {
	if finder, ok := d.Subject.(candidateFinder); ok {
		return finder.candidate(name)
	}
	return nil
}

// contender is a candidate with what its runs have shown about its parts.
type contender struct {
	name string
	parts
}

func contenders(s Subject, names []string, runs []comparison.Run) (all []contender) {
	finder, ok := s.(candidateFinder)
	for i := 0; ok && i < len(names); i++ {
		r := finder.candidate(names[i])
		if r == nil || r.source.installed != nil || r.isReal() { // Nothing combines with a built scheduler.
			continue
		}
		c := contender{name: names[i], parts: r.parts}
		if slices.ContainsFunc(runs, func(run comparison.Run) bool { return run.Scheduler == c.name && hasNote(&run, codeProgramPlaces) }) {
			c.placement = c.order
		}
		all = append(all, c)
	}
	return all
}

func hasNote(r *comparison.Run, code reports.Code) bool {
	return slices.ContainsFunc(r.Notes, func(n reports.Note) bool { return n.Code == code })
}

// noteConfounded adds a note to the runs if two candidates differ in both parts, and no third one shares a part with each.
func (o *RunOptions) noteConfounded(all []contender, runs []comparison.Run) {
	var pairs []string
	var added []contender
	for i, a := range all {
		for _, b := range all[i+1:] {
			if a.order == b.order || a.placement == b.placement || isBridged(a, b, all) {
				continue
			}
			pairs = append(pairs, a.name+" and "+b.name)
			if !isBridged(a, b, added) {
				added = append(added, bridges(a, b, added)...)
			}
		}
	}
	if len(pairs) == 0 {
		return
	}
	note := reports.Note{Kind: reports.Remark, Code: comparison.CodeDifferInBoth}
	note.Message = pairs[0] + " differ in both order and placement, so the result does not show which of the two matters"
	if len(pairs) > 1 {
		note.Message += "; so do " + units.Count(len(pairs)-1, "more pair")
	}
	if len(added) > 0 && o.With != nil {
		note.Subject = o.command(append(slices.Clip(all), added...))
	}
	for i := range runs {
		runs[i].Notes = append(slices.Clip(runs[i].Notes), note)
	}
}

func isBridged(a, b contender, by []contender) bool {
	return slices.ContainsFunc(by, func(c contender) bool {
		return c.order == a.order && c.placement == b.placement || c.order == b.order && c.placement == a.placement
	})
}

// bridges returns the candidates that separate the parts of two. Only a program gives up a placement of its own, and it lends it to none.
func bridges(a, b contender, known []contender) (more []contender) {
	add := func(order contender, placement string) {
		p := parts{order: order.order, placement: placement, isProgram: order.isProgram}
		if !slices.ContainsFunc(known, func(c contender) bool { return c.parts == p }) {
			more = append(more, contender{name: p.name(), parts: p})
		}
	}
	isWhole := func(c contender) bool { return c.order == c.placement && c.order != asItComes }
	switch {
	case isWhole(a) && !a.isProgram || isWhole(b) && !b.isProgram:
	case isWhole(a) && isWhole(b):
		add(a, asItComes)
		add(b, asItComes)
	case isWhole(a):
		add(a, b.placement)
	case isWhole(b):
		add(b, a.placement)
	default:
		add(a, b.placement)
	}
	return more
}

func (o *RunOptions) command(all []contender) string {
	var schedulers, programs []string
	for _, c := range all {
		if c.isProgram {
			programs = append(programs, c.name)
		} else {
			schedulers = append(schedulers, c.name)
		}
	}
	return o.With(schedulers, programs)
}
