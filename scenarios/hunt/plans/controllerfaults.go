package plans

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
)

// AllOfControllers stands for all of ControllerFaultKinds in spec.hunt.faults and spec.hunt.without.
const AllOfControllers = "controller"

// The kinds of faults of real controllers.
const (
	KilledAfterWrite = "controller killed after a write"
	LostAnswer       = "lost answer to a controller"
	RefusedWrite     = "refused write of a controller"
	FrozenWatch      = "frozen watch of a controller"
	lateWatch        = "late watch of a controller"
	MissedChanges    = "changes that a controller misses"
	KilledBehind     = "controller killed while it is behind"
	StaleRestart     = "controller restart with a stale cache"
)

// ControllerFaultKinds are drawn only if a real controller runs.
var ControllerFaultKinds = []FaultKind{
	{KilledAfterWrite, Nothing, onController, 0, 0, afterWrite("kill-after-write"), nil},
	{LostAnswer, Nothing, onController, 0, 0, afterWrite("lose-answer"), nil},
	{RefusedWrite, Nothing, onController, 0, 0, afterWrite("refuse-write"), nil},
	{FrozenWatch, Nothing, onController, 2 * second, 3 * minute, controllerWatch("freeze-watch"), nil},
	{lateWatch, Nothing, onController, 10 * second, 3 * minute, controllerWatch("delay-watch"), nil},
	{MissedChanges, Nothing, onController, 5 * second, 3 * minute, controllerWatch("miss-changes"), nil},
	{KilledBehind, Nothing, onController, 10 * second, 3 * minute, controllerWatch("freeze-watch"), killController},
	{StaleRestart, Nothing, onController, takeOver + 5*second, 3 * minute, restartBehind, nil},
}

// takeOver is the time that a restarted controller gets to become the leader and to list. Leases usually last 15 s.
const takeOver = 40 * second

func IsOfController(kind string) bool {
	return slices.ContainsFunc(ControllerFaultKinds, func(k FaultKind) bool { return k.Name == kind })
}

// controllerChaos returns a fault of one resource, or of all if that is empty. It names the controller only if there are several.
func controllerChaos(c *surveys.Controllers, action string, of surveys.ControllerResource) *fault.ControllerChaos {
	spec := &fault.ControllerChaos{Action: action}
	if len(c.Images) > 1 {
		spec.Image = of.Image
	}
	if of.Resource != "" {
		spec.Resources = []string{of.Resource}
	}
	return spec
}

// nearWrites is among how many of the next writes one is hit.
const nearWrites = 20

// afterWrite hits one of the next writes. After the last one of the run without faults, other faults may cause a few more.
func afterWrite(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		c := f.Ground.Controllers
		if len(c.Writes) == 0 {
			return nil
		}
		left := len(slices.DeleteFunc(slices.Clone(c.Writes), func(w surveys.ControllerWrite) bool { return w.At < f.at }))
		spec := controllerChaos(c, action, surveys.ControllerResource{Image: Pick(f.Draws, "image", c.Writes...).Image})
		spec.AfterWrites = 1 + f.Below("writes", min(max(left, 2), nearWrites))
		if action == "lose-answer" && f.Chance("late error", 50) { // The controller's watch then shows the write before the error does.
			spec.Delay = format.Duration(f.Lasting("delay", 100*time.Millisecond, 20*second))
		}
		return spec
	}
}

// controllerWatch hits the watches of all resources, or of one. That is one which changes meanwhile, if there is any.
func controllerWatch(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		c := f.Ground.Controllers
		if len(c.Watched) == 0 {
			return nil
		}
		during := timeline.Span{From: f.at, To: f.at + f.Lasts.Duration()}
		changing := slices.DeleteFunc(slices.Clone(c.Watched), func(w *surveys.Watched) bool {
			return !slices.ContainsFunc(w.Bursts, func(b surveys.Burst) bool { return during.Overlaps(b.Span) })
		})
		if len(changing) == 0 {
			changing = c.Watched
		}
		of := Pick(f.Draws, "resource", changing...).ControllerResource
		if f.Chance("all resources", 25) {
			of.Resource = ""
		}
		spec := controllerChaos(c, action, of)
		if spec.Duration = f.Lasts; action == "delay-watch" {
			spec.Delay = format.Duration(f.Lasting("delay", 100*time.Millisecond, 20*second))
		}
		return spec
	}
}

func killController(*DrawnFault) fault.Spec { return &fault.ControllerChaos{Action: "kill"} }

func restartBehind(f *DrawnFault) fault.Spec {
	if !f.Ground.Controllers.ListsAnyVersion {
		return nil
	}
	return &fault.ControllerChaos{Action: "stale-restart", Delay: f.Lasts - format.Duration(takeOver), Duration: f.Lasts}
}

// Aimed is a fault that is the only one of its trial. then, if not nil, follows in its middle.
type Aimed struct {
	Kind       string
	At         time.Duration
	Spec, then *fault.ControllerChaos
}

// move returns the fault as one whose details never change.
func (a *Aimed) move() Move {
	lasts := a.Spec.Duration.Duration()
	k := &FaultKind{Name: a.Kind, hits: onController, shortest: lasts, Longest: lasts, Draw: func(*DrawnFault) fault.Spec { return a.Spec }}
	if a.then != nil {
		k.Follow = func(*DrawnFault) fault.Spec { return a.then }
	}
	return Move{Kind: Kind{Fault: k}, At: a.At, Lasts: lasts}
}

// locateWrite returns when a fault of a write begins, and the number of the write from then on. A count from the start can hit a neighbour,
// since conflicts change the number of updates. A deletion must not be missed, so its fault begins just before it.
// latest is the time before which the fault must be in place.
func locateWrite(c *surveys.Controllers, w surveys.ControllerWrite, latest time.Duration) (at time.Duration, number int) {
	if !w.Deletes() {
		return 0, w.Number
	}
	previous, number := max(latest-BeforeChanges, 0), 1
	for _, other := range c.Writes {
		switch {
		case other.ControllerResource != w.ControllerResource || other.Number >= w.Number:
		case other.At < latest:
			previous = max(previous, other.At)
		default:
			number++
		}
	}
	return ((previous + latest) / 2).Truncate(time.Microsecond), number
}

const (
	// A fault of watches begins so long before the changes that it aims at, and ends so long after them. A controller that does
	// not repeat has them at slightly different times.
	BeforeChanges, afterChanges = 2 * second, 10 * second
	// longestAimed limits the time from one burst of changes to the end of the next, if a fault is to cover both.
	longestAimed = 10 * minute
)

// Aim lists a fault of each kind for each write, each burst of changes, and each two bursts in a row, of which the second may undo the
// first. Kinds and resources take turns, so that a short hunt has some of all.
func (g *Ground) Aim() []Aimed {
	c, byKind := g.Controllers, map[string][]Aimed{}
	add := func(a Aimed) { byKind[a.Kind] = append(byKind[a.Kind], a) }
	for _, w := range inOrderOfNovelty(c) {
		hit := func(kind, action string, latest time.Duration) {
			a := Aimed{Kind: kind, Spec: controllerChaos(c, action, w.ControllerResource)}
			a.At, a.Spec.AfterWrites = locateWrite(c, w, latest)
			add(a)
		}
		hit(KilledAfterWrite, "kill-after-write", w.At)
		hit(LostAnswer, "lose-answer", w.At)
		hit(RefusedWrite, "refuse-write", w.Sent)
	}
	lasting := func(action string, w window, more time.Duration) *fault.ControllerChaos {
		spec := controllerChaos(c, action, w.ControllerResource)
		spec.Duration = format.Duration(w.To - w.From + more)
		return spec
	}
	// A cache that lags does most harm if it lacks the controller's own write, and a gap in a watch if it hides a deletion.
	for _, w := range windowsOf(c, c.WritesIn) {
		add(Aimed{FrozenWatch, w.From, lasting("freeze-watch", w, 0), nil})
	}
	bursts := windowsOf(c, func(_ surveys.ControllerResource, b surveys.Burst) bool { return b.Deletes })
	for _, w := range distinct(interleave(bursts, overwrittenSpecs(c))) {
		add(Aimed{MissedChanges, w.From, lasting("miss-changes", w, 0), nil})
		add(Aimed{
			KilledBehind, w.From, lasting("freeze-watch", w, w.To-w.From),
			controllerChaos(c, "kill", surveys.ControllerResource{Image: w.Image}),
		})
	}
	if c.ListsAnyVersion {
		first, others := staleStates(c)
		for _, w := range distinct(append(first, interleave(bursts, others)...)) {
			spec := lasting("stale-restart", w, takeOver)
			spec.Delay = format.Duration(w.To - w.From)
			add(Aimed{StaleRestart, w.From, spec, nil})
		}
	}
	var lists [][]Aimed
	for _, k := range ControllerFaultKinds {
		if !g.Excludes(k.Name) {
			lists = append(lists, byKind[k.Name])
		}
	}
	return interleave(lists...)
}

// window is a time in which the objects of a watched resource change.
type window struct {
	surveys.ControllerResource
	timeline.Span
}

// distinct keeps the first of equal windows.
func distinct(all []window) (kept []window) {
	seen := map[window]bool{}
	for _, w := range all {
		if !seen[w] {
			seen[w], kept = true, append(kept, w)
		}
	}
	return kept
}

// windowsOf returns those of single promising bursts first, and then the others.
func windowsOf(c *surveys.Controllers, promising func(surveys.ControllerResource, surveys.Burst) bool) []window {
	var best, rest [][]window
	for _, w := range c.Watched {
		var early, late []window
		for i, first := range w.Bursts {
			for n, last := range w.Bursts[i:min(i+2, len(w.Bursts))] {
				around := windowAround(w, first.From, last.To)
				switch {
				case last.To-first.From > longestAimed:
				case n == 0 && promising(w.ControllerResource, first):
					early = append(early, around)
				default:
					late = append(late, around)
				}
			}
		}
		best, rest = append(best, fromBothEnds(early)), append(rest, fromBothEnds(late))
	}
	return append(interleave(best...), interleave(rest...)...)
}

// aimedAt returns the aimed fault of a seed, or nil. Every other seed has one, as long as there are some.
func (g *Ground) aimedAt(seed uint64) *Aimed {
	if g.Controllers == nil || g.FaultsInPause || seed%2 == 0 || seed/2 >= uint64(len(g.Aimed)) {
		return nil
	}
	return &g.Aimed[seed/2]
}

// mostOfControllers is how many faults of controllers a plan has at most.
const mostOfControllers = 4

// disturbsOnlyControllers makes a plan with nothing but faults of real controllers if that is the seed's share, and reports whether
// it is. Of the seeds without an aimed fault, that is every other one.
func (p *Plan) disturbsOnlyControllers(g *Ground, seed uint64, d Draws) bool {
	if a := g.aimedAt(seed); a != nil {
		p.Window = g.Window()
		if a.At > 0 { // With another seed, what it aims at would be at another time.
			p.Luck = g.SurveyLuck()
		}
		return p.place(NewLedger(g, DefaultBudget), a.move())
	}
	only := g.Scenario.Spec.Hunt.Faults
	hasOthers := len(only) == 0 || slices.ContainsFunc(only, func(kind string) bool {
		return kind != AllOfControllers && !IsOfController(kind)
	})
	if g.Controllers == nil || hasOthers && (seed%4 == 0 || seed%4 == 3) {
		return false
	}
	p.Window = min(p.Window, g.Window())
	return p.addControllerFaults(g, d) > 0
}

// addControllerFaults draws faults of real controllers, most of them close to their work. It returns how many it has added.
func (p *Plan) addControllerFaults(g *Ground, d Draws) int {
	for _, w := range g.Controllers.Watched {
		for _, b := range w.Bursts {
			if b.From < p.Window {
				p.busy = append(p.busy, b.From.Truncate(second))
			}
		}
	}
	kinds := slices.DeleteFunc(slices.Clone(ControllerFaultKinds), func(k FaultKind) bool { return !g.Has(&k) })
	return p.addFaults(g, NewLedger(g, DefaultBudget), kinds, 2+d.Below("of controllers", mostOfControllers-1), d.Of("controllers"))
}
