package compare

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// Search says what FewestNodes looks for.
type Search struct {
	// Pool is the pool whose size changes. It may be empty if the cluster has only one.
	Pool string
	// Require has bounds such as waiting_seconds_p95<=1h. Each must hold with every seed.
	Require []string
	// Jobs is the largest number of runs at once.
	Jobs int
	// Progress, if not nil, is told what is being tried.
	Progress func(what string)
}

// FewestNodes finds, for each scheduler, a size of a pool at which the jobs of a table meet some bounds, while one node fewer does not.
// The options are those of Tables. It doubles the pool until the bounds hold, and then bisects. Waiting times do not always fall with each
// node, so a still smaller pool may hold by chance.
func FewestNodes(ctx context.Context, o Options, sought Search) (*Sizing, error) {
	s, err := newSizer(o, sought)
	if err != nil {
		return nil, err
	}
	result := s.header()
	for _, name := range s.options.Schedulers {
		answer, err := s.answer(ctx, name)
		if err != nil {
			return nil, err
		}
		result.add(answer)
	}
	return result, nil
}

// sizer runs the searches of FewestNodes.
type sizer struct {
	Search
	options      Options
	given        *Arrivals
	requirements []requirement
	// today is the pool's size in the cluster's file, and fewest the least that leaves the cluster a node.
	today, fewest int
	sized         map[int]*Arrivals
}

func newSizer(o Options, sought Search) (*sizer, error) {
	switch {
	case o.Cluster == nil:
		return nil, errors.New("fit --trace requires --cluster: " + smallestCluster)
	case len(sought.Require) == 0:
		return nil, errors.New("fit --trace requires a bound, as in --require 'waiting_seconds_p95<=1h'")
	case len(o.Loads) > 1:
		return nil, errors.New("--load: want one load")
	}
	o.anySize, o.Decides, o.Vary = true, "", nil
	pools := o.Cluster.Spec.Cluster.NodePools
	isEmpty := len(pools) == 1 && pools[0].Count == 0 && len(o.Settings) == 0
	if isEmpty { // The table is read for the size of a node.
		o.Settings = []string{variesNodes + "=1"}
	}
	subject, err := Tables.Subject(o)
	if err != nil {
		return nil, err
	}
	s := &sizer{Search: sought, given: subject.(*Arrivals), sized: map[int]*Arrivals{}}
	s.options = s.given.options
	w := s.given.timelines[0].workload
	for _, text := range sought.Require {
		r, err := parseRequirement(text, w)
		if err != nil {
			return nil, err
		}
		s.requirements = append(s.requirements, r)
	}
	err = s.choosePool(w)
	if isEmpty {
		s.today = 0
	}
	return s, err
}

func (s *sizer) choosePool(w *workload) error {
	names, counts, err := poolSizes(w.cluster)
	if err != nil {
		return err
	}
	if s.Pool == "" && len(names) == 1 {
		s.Pool = names[0]
	}
	i := slices.Index(names, s.Pool)
	if i < 0 {
		return fmt.Errorf("--pool: want the pool whose size is sought, one of %s", strings.Join(names, ", "))
	}
	s.today = counts[i]
	if _, err := w.resized(s.setting(), "0"); err != nil {
		s.fewest = 1
	}
	return nil
}

func poolSizes(s *scenarios.Scenario) (names []string, counts []int, err error) {
	for i := range s.Spec.Cluster.NodePools {
		pool := &s.Spec.Cluster.NodePools[i]
		names, counts = append(names, pool.Name), append(counts, pool.Count)
	}
	if s.Spec.Cluster.From == "" {
		return names, counts, nil
	}
	twin, err := planning.TwinOf(s)
	for i := 0; err == nil && i < len(twin.Pools); i++ {
		names, counts = append(names, twin.Pools[i].Name), append(counts, len(twin.Pools[i].Nodes))
	}
	return names, counts, err
}

func (s *sizer) setting() string { return poolSetting(s.Pool) }

func poolSetting(pool string) string { return "pool." + pool + ".count" }

// search is that of one scheduler.
type search struct {
	*sizer
	SizeAnswer
}

// answer searches for one scheduler.
func (s *sizer) answer(ctx context.Context, scheduler string) (SizeAnswer, error) {
	a := &search{sizer: s, SizeAnswer: SizeAnswer{Scheduler: scheduler}}
	err := a.grow(ctx)
	if err == nil && a.Enough == nil {
		err = a.scan(ctx)
	}
	if err == nil && a.Enough != nil {
		err = a.bisect(ctx)
	}
	return a.SizeAnswer, err
}

func (a *search) visit(ctx context.Context, count int) (*SizeTrial, error) {
	if i := slices.IndexFunc(a.Trials, func(t *SizeTrial) bool { return t.Nodes == count }); i >= 0 {
		return a.Trials[i], nil
	}
	t, err := a.try(ctx, a.Scheduler, count)
	if err != nil {
		return nil, err
	}
	a.Trials = append(a.Trials, t)
	if t.Holds {
		a.Enough = t
	}
	return t, nil
}

// mostRoomy is the number of sizes in a row that a search tries although no job lacks room. A placement may still gain from more nodes.
const mostRoomy = 3

// grow doubles the pool until it holds, or until more nodes have ceased to help.
func (a *search) grow(ctx context.Context) error {
	for count, roomy := max(a.today, 1), 0; ; count = min(2*count, a.most()) {
		t, err := a.visit(ctx, count)
		if err != nil || t.Holds {
			return err
		}
		a.TooFew = t
		roomy++
		if t.lacksRoom {
			roomy = 0
		}
		if roomy == mostRoomy || count >= a.most() || t.broken {
			return nil
		}
	}
}

// eachUpTo is the size up to which scan tries every one. It doubles from there.
const eachUpTo = 16

// scan tries the smaller sizes until one holds. A slowdown depends on the placement, so jobs may run faster on fewer nodes.
func (a *search) scan(ctx context.Context) error {
	if !a.given.timelines[0].columns.slowdowns || a.TooFew.broken {
		return nil
	}
	for count := 1; count < a.TooFew.Nodes && a.Enough == nil; count++ {
		if count > eachUpTo && count&(count-1) != 0 {
			continue
		}
		if _, err := a.visit(ctx, count); err != nil {
			return err
		}
	}
	return nil
}

// bisect ends when the size below Enough is known to fail, or cannot be.
func (a *search) bisect(ctx context.Context) error {
	if a.TooFew != nil && a.TooFew.Nodes > a.Enough.Nodes {
		a.TooFew = nil
	}
	for {
		failing := a.fewest - 1
		if a.TooFew != nil {
			failing = a.TooFew.Nodes
		}
		if failing+1 == a.Enough.Nodes {
			return nil
		}
		left := bits.Len(uint(a.Enough.Nodes - failing - 1))
		ctx := batch.InStage(ctx, "at most "+units.Count(left, "size")+" left")
		t, err := a.visit(ctx, (failing+a.Enough.Nodes+1)/2)
		if err != nil {
			return err
		}
		if !t.Holds {
			a.TooFew = t
		}
	}
}

// nodesOfAMember is the most nodes that a search tries for each member of all jobs. Most of them may be down.
const nodesOfAMember = 16

// most returns the largest size that a search tries.
func (s *sizer) most() int {
	table, members := s.given.timelines[0].table, 0
	for i := range table.Jobs {
		members += int(max(table.Jobs[i].Members, 1))
	}
	return max(s.today, min(nodesOfAMember*members, format.MaxNodes-len(table.Nodes)+s.today))
}
