package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// Placement says how the pods of an imported cluster get to the candidates.
type Placement string

// Values of Placement. The zero value is Afresh for schedulers on a scenario without steps, and otherwise what the scenario says.
const (
	// Afresh creates and schedules all pods anew, at once.
	Afresh Placement = "afresh"
	// OneByOne evicts the pods in turn; see steps.ReplacePods.
	OneByOne Placement = "one-by-one"
)

// AsImported is the name under which a comparison shows an imported cluster as it was.
const AsImported = "as-imported"

// The codes of the notes of comparisons on imported clusters.
const (
	codeSchedulerAssumed  reports.Code = "scheduler-assumed"
	codeUnmanagedMoved    reports.Code = "unmanaged-pods-moved"
	codeCostIncludesDelay reports.Code = "cost-includes-delay"
	codeReferencesMissing reports.Code = "twin-references-missing"
	codeNodesNotRemoved   reports.Code = "nodes-not-removed"
)

// imported is a scenario's imported cluster.
type imported struct {
	*planning.Twin
	// untouched is the cluster without steps, and with its pods where they were.
	untouched *scenarios.Scenario
	placement Placement
	// ownPods is true if the user gave no steps, and no history is played.
	ownPods bool
	prices  placement.Prices
	// unchanged is nil unless the scenario plays the History, and also changes something.
	unchanged Subject
}

// replaceTime is the simulated time that OneByOne is given for each pod. Most take a few seconds, and a run of schedulers ends when all are
// done. A run of autoscalers always lasts until its timeout, so it gets less.
const replaceTime, replaceTimeOfAutoscalers = 5 * time.Minute, 20 * time.Second

// place finds the imported cluster of the i-th scenario, and applies the placement to it.
func (s *Clusters) place(i int) error {
	given, placement := s.scenarios[i], s.options.Placement
	if (s.withoutHistory || placement != "" || given.Spec.Cluster.PlaceAfresh) && planning.PlaysHistory(given) {
		given = new(*given)
		given.Spec.Cluster.WithoutHistory = true
	}
	twin, err := planning.TwinOf(given)
	ownPods := twin != nil && twin.History == nil && len(given.Spec.Steps) == 0
	switch name := given.Metadata.Name; {
	case err != nil:
		return err
	case !slices.Contains([]Placement{"", Afresh, OneByOne}, placement):
		return fmt.Errorf("pods are not placed %q: want %s or %s", placement, Afresh, OneByOne)
	case twin == nil && placement != "":
		return fmt.Errorf("--place %s requires the dump of a real cluster, and %s begins with none: give one with --cluster", placement, name)
	case i > 0 && ((twin != nil) != s.onTwins() || twin != nil && ownPods != s.onOwnPods()):
		return fmt.Errorf("scenarios %s and %s have different metrics: either both or neither must begin with an imported cluster, and have steps", s.scenarios[0].Metadata.Name, name)
	case twin == nil:
		return nil
	case i > 0 && (twin.History != nil) != s.onHistories():
		return fmt.Errorf("scenarios %s and %s have different metrics: either both or neither must play a history",
			s.scenarios[0].Metadata.Name, name)
	case !twin.HasWorkloads && ownPods:
		return fmt.Errorf("%s has no pods, so there is nothing to place: dump them too, or name a scenario that creates some", twin.Source)
	}
	placed := *given
	c := &imported{Twin: twin, untouched: untouched(given, twin), placement: placement, ownPods: ownPods}
	c.prices = twin.NodePrices()
	if placement == "" && (given.Spec.Cluster.PlaceAfresh || c.ownPods && !s.ofAutoscalers) {
		c.placement = Afresh
	}
	placed.Spec.Cluster.PlaceAfresh = c.placement == Afresh
	if c.placement == OneByOne {
		each := replaceTime
		if s.ofAutoscalers {
			each = replaceTimeOfAutoscalers
		}
		placed.Spec.Steps = append(slices.Clip(placed.Spec.Steps),
			format.Step{Name: string(OneByOne), HasAt: true, Do: steps.ReplacePods("*")})
		placed.Spec.Timeout = format.Duration(min(window(given)+time.Duration(twin.Pods)*each, format.MaxDuration))
	}
	if c.placement != "" {
		placed.Spec.AcceptUnready = slices.Concat(placed.Spec.AcceptUnready, c.stale())
	}
	placed.Source = fmt.Appendf(slices.Clip(placed.Source), "\n# --place %s\n", c.placement)
	s.scenarios[i], s.twins[given.Metadata.Name] = &placed, c
	return nil
}

// stale returns patterns for the workloads whose new pods cannot start on any node. The twin has a note about them.
func (c *imported) stale() (patterns []string) {
	for _, n := range c.Notes {
		for _, o := range n.Objects {
			if kind := strings.ToLower(o.Kind); n.Code == codeReferencesMissing && api.ForName(kind) != nil {
				patterns = append(patterns, kind+"/"+api.Key(o.Namespace, o.Name))
			}
		}
	}
	return patterns
}

// repeatsStale reports whether a note says only that the stale workloads were accepted.
func (c *imported) repeatsStale(n reports.Note) bool {
	return len(c.untouched.Spec.AcceptUnready) == 0 && len(c.stale()) > 0 && n.Kind == reports.Accepted && n.Code == reports.CodeNotReady
}

// shuffle lets the seed decide in which order pods are placed afresh. It must be called before the simulation begins.
func (c *imported) shuffle(s *sim.Simulation) {
	if c.placement == Afresh {
		client.ShuffleFirstLists(s, api.Pods, api.Deployments, api.ReplicaSets, api.StatefulSets, api.ReplicationControllers)
	}
}

// untouched returns a scenario without its steps, and without its changes to the imported cluster other than prices.
func untouched(given *scenarios.Scenario, twin *planning.Twin) *scenarios.Scenario {
	s := *given
	s.Spec.Steps, s.Spec.Expect, s.Spec.Measure = nil, nil, nil
	c := &s.Spec.Cluster
	c.From = twin.Source // From may name another scenario, which has changes of its own.
	c.PlaceAfresh, c.WithoutHistory, c.NodePools, c.ImportedPools = false, true, nil, nil
	for _, p := range given.Spec.Cluster.ImportedPools {
		if p.Price > 0 {
			c.ImportedPools = append(c.ImportedPools, format.ImportedPool{Name: p.Name, Price: p.Price})
		}
	}
	return &s
}

func (s *Clusters) onTwins() bool { return len(s.twins) > 0 }

// onOwnPods reports whether only the pods of imported clusters are placed.
func (s *Clusters) onOwnPods() bool {
	return s.onTwins() && s.twins[s.scenarios[0].Metadata.Name].ownPods
}

// withToday returns the schedulers with today's among them. Without a name for it, only imported clusters have one.
func (s *Clusters) withToday(names []string) []string {
	if today := s.today(); (s.options.Today != "" || s.onTwins()) && !slices.Contains(names, today) {
		return append([]string{today}, names...)
	}
	return names
}

func (s *Clusters) today() string {
	if s.ofAutoscalers {
		return RecordedNodes
	}
	return cmp.Or(s.options.Today, "default")
}

func (c *imported) about() string {
	nodes := 0
	for i := range c.Pools {
		nodes += len(c.Pools[i].Nodes)
	}
	text := units.Count(nodes, "node") + " and " + units.Count(c.Pods, "pod")
	switch c.placement {
	case Afresh:
		text += ", placed afresh"
	case OneByOne:
		text += ", replaced one by one"
	}
	if c.History != nil {
		text += ", with a history of " + units.Seconds(c.History.End.Duration().Seconds())
	}
	return text
}

// pricesKnown reports whether no node has a price that is estimated from its size.
func (c *imported) pricesKnown() bool {
	return !slices.ContainsFunc(c.Pools, func(p planning.TwinPool) bool { return !p.PriceKnown && !p.ControlPlane })
}

// addReference adds the imported clusters as they were to a header.
func (s *Clusters) addReference(h *comparison.Header, about string) {
	if !s.onTwins() {
		return
	}
	if h.Subject, h.Reference = "imported clusters", AsImported; s.onHistories() {
		h.Subject, h.Reference, h.Baseline, about = "replayed histories", comparison.Recording, s.today(), "what the real cluster did"
	}
	h.Schedulers = append(slices.Clip(h.Schedulers), h.Reference)
	h.Details = append(h.Details, comparison.Detail{Name: h.Reference, About: about})
}

// twinNotes say what a comparison of schedulers on an imported cluster depends on.
func (s *Clusters) twinNotes(c *imported) []reports.Note {
	notes := []reports.Note{{Kind: reports.Remark, Code: codeNodesNotRemoved,
		Message: "a node is in use while it has a pod that is neither a DaemonSet's nor static; the others save money only once they are removed"}}
	if c.placement == Afresh && len(c.Unmanaged) > 0 {
		notes = append(notes, reports.Note{Kind: reports.Assumed, Code: codeUnmanagedMoved,
			Message: "the pods of controllers that are not simulated are assumed to be free to move; if an operator ties them to their nodes, fewer nodes can be emptied"})
	}
	if s.options.Today == "" {
		notes = slices.Insert(notes, 0, schedulerAssumed("--today FILE"))
	}
	return notes
}

func schedulerAssumed(remedy string) reports.Note {
	return reports.Note{Kind: reports.Assumed, Code: codeSchedulerAssumed,
		Message: "a dump does not contain the scheduler's configuration, so today's is assumed to be the default; " + remedy + " gives yours"}
}

// measureAsImported measures an imported cluster when its simulation begins.
func (s *Clusters) measureAsImported(ctx context.Context, c Cell) (comparison.Run, error) {
	twin := s.twins[c.Scenario]
	e, err := scenarios.Start(twin.untouched, scenarios.Options{Seed: c.Seed})
	if err != nil {
		return comparison.Run{}, fmt.Errorf("%s: %w", c, err)
	}
	defer e.Close()
	s.options.started(ctx, e.Simulation())
	if err := e.RunUntil(ctx, scenarios.At(0)); err != nil {
		return comparison.Run{}, cmp.Or(ctx.Err(), fmt.Errorf("%s: %w", c, err))
	}
	store := e.Cluster().Store()
	measures := slices.Concat(twin.packing(e.Cluster()), placement.Concentration(store), placement.Preferences(store))
	return comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed, Measures: measures, Placements: AsImported}, nil
}
