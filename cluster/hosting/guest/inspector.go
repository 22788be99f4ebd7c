//sim:allow goroutine it counts the controller's goroutines
//sim:allow clock the clock is that of the bubble

package guest

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// inspector finds the faults that a controller's process survives: panics that were recovered from, goroutines that leak, and deadlocks.
// It needs the process for itself.
type inspector struct {
	bubble *Bubble
	// most is the number of goroutines at the last census, and places has their numbers by stack.
	most   int
	places map[runtime.StackRecord]*place
	// grown is what multiplied has found before the SIGTERM of this turn.
	grown []turns.Breakdown

	mutex  sync.Mutex
	panics []turns.Breakdown
}

// place counts the goroutines that have one stack.
type place struct {
	// now is their number at the last census. rises counts the censuses at which it exceeded most.
	now, most, rises int
	// slowRises counts those of them that were slowRise apart, and slowRiseAt is the time of the last one.
	slowRises  int
	slowRiseAt time.Time
}

// maxStackBytes makes an endless recursion a fatal error before it takes all memory. Go's default is 1 GB.
const maxStackBytes = 128 << 20

func newInspector(b *Bubble) *inspector {
	i := &inspector{bubble: b, places: map[runtime.StackRecord]*place{}}
	debug.SetMaxStack(maxStackBytes)
	b.Panicked = i.panicked
	return i
}

// step is Bubble.Step with what the inspector finds.
func (i *inspector) step(t *turns.Turn) (*turns.Reply, error) {
	if t.Last {
		found := i.multiplied()
		hangs, err := process.stop(i.bubble)
		return &turns.Reply{Breakdowns: append(found, hangs...)}, err
	}
	i.grown = nil
	if slices.ContainsFunc(t.Inputs, func(in turns.Input) bool { return in.Kind == turns.Terminate }) {
		i.grown = i.multiplied() // They may end with the context.
	}
	r, err := i.bubble.Step(t)
	if err != nil {
		return nil, err
	}
	r.Exit = process.exit.Load()
	if runtime.NumGoroutine() >= i.most+max(leastRise, i.most/50) {
		i.census()
	}
	r.Breakdowns = append(i.takePanics(), i.grown...)
	return r, nil
}

func (i *inspector) takePanics() []turns.Breakdown {
	i.mutex.Lock()
	defer i.mutex.Unlock()
	all := i.panics
	i.panics = nil
	return all
}

// panicked is called by a deferred function.
func (i *inspector) panicked(value any) {
	g := traceback.Parse(string(debug.Stack()))[0]
	found := turns.Breakdown{
		Failure: turns.Panicked, Reason: g.PanicSite(), Stack: g.Lines(),
		Message: "panicked and recovered: " + traceback.Message(fmt.Sprint(value)),
	}
	i.mutex.Lock()
	defer i.mutex.Unlock()
	if !slices.ContainsFunc(i.panics, func(b turns.Breakdown) bool { return b.Reason == found.Reason }) {
		i.panics = append(i.panics, found)
	}
}

const (
	// A census is taken when there are leastRise goroutines, or 2 %, more than ever before.
	leastRise = 8
	// A pool of workers starts at once. Goroutines that leak have become more in leastRises censuses.
	leastRises = 5
	// The workers of all queues share a stack. Each pool starts when its caches are filled, which may take two minutes in controller-runtime.
	slowRise = time.Minute
)

func (i *inspector) census() {
	records := make([]runtime.StackRecord, runtime.NumGoroutine()+leastRise)
	n, complete := runtime.GoroutineProfile(records)
	if !complete {
		return
	}
	i.most = n
	for _, p := range i.places { //sim:unordered each by itself
		p.now = 0
	}
	for _, record := range records[:n] {
		if i.places[record] == nil {
			i.places[record] = &place{}
		}
		i.places[record].now++
	}
	for _, p := range i.places { //sim:unordered each by itself
		if p.now > p.most {
			p.most, p.rises = p.now, p.rises+1
			if time.Since(p.slowRiseAt) >= slowRise {
				p.slowRises, p.slowRiseAt = p.slowRises+1, time.Now()
			}
		}
	}
}

// multiplied returns the places at which goroutines have become more. The simulation decides whether its objects explain that.
func (i *inspector) multiplied() (all []turns.Breakdown) {
	i.census()
	for record, p := range i.places { //sim:unordered sorted below
		if p.rises >= leastRises {
			g := traceback.FromCallers(record.Stack())
			if g.IsGuests() || isIdleWorker(g.Site()) && p.slowRises < leastRises {
				continue
			}
			all = append(all, turns.Breakdown{
				Failure: turns.Multiplied, Reason: g.Site().Name(), Stack: g.Lines(), Goroutines: p.now,
				Message: fmt.Sprintf("starts more and more goroutines that do not end: %d wait in %s", p.now, g.Site().Name()),
			})
		}
	}
	slices.SortFunc(all, func(a, b turns.Breakdown) int {
		return cmp.Or(cmp.Compare(b.Goroutines, a.Goroutines), slices.Compare(a.Stack, b.Stack))
	})
	return all
}

// isIdleWorker reports whether a goroutine waits for the next item of a queue of client-go or controller-runtime.
func isIdleWorker(site traceback.Frame) bool {
	name := site.Name()
	return strings.HasPrefix(name, "workqueue.") && strings.HasSuffix(name, ".Get") ||
		strings.HasPrefix(name, "priorityqueue.") && strings.HasSuffix(name, ".GetWithPriority")
}

// windDown is how long goroutines get to end. It covers the 30 s in which controller-runtime's manager stops, and clients' back-offs.
const windDown = 2 * time.Minute

// failRequests takes a turn in which all open requests fail.
func failRequests(b *Bubble, at time.Duration) (*turns.Reply, error) {
	t := &turns.Turn{At: at}
	for _, id := range slices.Sorted(maps.Keys(b.exchanges)) {
		t.Inputs = append(t.Inputs, turns.Input{Kind: turns.Answer, ID: id, End: true, Error: errClosed.Error()})
	}
	return b.Step(t)
}

// unreturned says why main has not returned. That is a hang unless the controller sleeps or waits for the API to come back.
func unreturned(remaining []traceback.Goroutine, isSilent bool) turns.Breakdown {
	const late = "main had not returned 2 minutes after SIGTERM"
	isOwn := func(g *traceback.Goroutine) bool { return g.Site().Origin() == traceback.Own }
	if !isSilent {
		return turns.Breakdown{Failure: turns.Lingered, Message: late + ", and it still sent requests"}
	}
	if g := traceback.Choose(remaining, func(g *traceback.Goroutine) bool { return isOwn(g) && strings.HasPrefix(g.State, "sleep") }); g != nil {
		return turns.Breakdown{Failure: turns.Lingered, Message: late + ", and it slept in " + g.Site().Name()}
	}
	g := cmp.Or( // Whoever waits for a WaitGroup is seldom the cause.
		traceback.Choose(remaining, func(g *traceback.Goroutine) bool { return isOwn(g) && !strings.HasPrefix(g.State, "sync.WaitGroup") }),
		traceback.Choose(remaining, isOwn), traceback.Choose(remaining, func(*traceback.Goroutine) bool { return true }), &traceback.Goroutine{})
	return turns.Breakdown{Failure: turns.Hung, Reason: turns.HangStuck, Stack: g.Lines(), Message: "does not end: " + late + ", and it waits in " + g.Site().Name()}
}

// goroutines returns those of the bubble, sorted by their stacks.
func goroutines() []traceback.Goroutine {
	text := make([]byte, 64<<10+runtime.NumGoroutine()<<10)
	n := runtime.Stack(text, true)
	for n == len(text) {
		text = make([]byte, 2*len(text))
		n = runtime.Stack(text, true)
	}
	all := slices.DeleteFunc(traceback.Parse(string(text[:n])), func(g traceback.Goroutine) bool {
		return !g.InBubble || g.IsGuests() || g.State == "synctest.Run" // That one has made the bubble.
	})
	slices.SortStableFunc(all, func(a, b traceback.Goroutine) int { return traceback.Compare(&a, &b) })
	return all
}

// deadlocked finds goroutines that still wait for a mutex.
func deadlocked(remaining []traceback.Goroutine) []turns.Breakdown {
	g := traceback.Choose(remaining, (*traceback.Goroutine).WaitsForMutex)
	if g == nil {
		return nil
	}
	return []turns.Breakdown{{Failure: turns.Hung, Reason: turns.HangDeadlock, Stack: g.Lines(), Message: "waits for a mutex that is never unlocked, in " + g.Site().Name()}}
}
