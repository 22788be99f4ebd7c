package convergence

import (
	"slices"
	"sort"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Timeline records the periods in which some objects were all in their desired state. [Timeline.After] derives the convergence after
// any disturbance from them. lagging.go says what is desired.
type Timeline struct {
	tracker *Tracker
	// covers is nil for the timeline of the whole cluster. matched is true once it has accepted an object.
	covers  func(api.Object) bool
	matched bool
	// lagging has the objects that are not in their desired state.
	lagging map[objectKey]bool
	// periods are in the order of time. The last one ends at Forever while nothing lags.
	periods []period
	// losses are the times at which a node or a pod lost its readiness, in order.
	losses []sim.Time
}

type period struct {
	from, until sim.Time
	// path is the critical path at the beginning.
	path sim.Path
}

// Whole returns the timeline of all objects.
func (t *Tracker) Whole() *Timeline { return t.timelines[0] }

// Follow begins a timeline of the pods and workloads that covers accepts. It must be called before the cluster boots.
func (t *Tracker) Follow(covers func(api.Object) bool) *Timeline {
	l := &Timeline{tracker: t, covers: covers, lagging: map[objectKey]bool{}, periods: []period{{until: Forever}}}
	t.timelines = append(t.timelines, l)
	return l
}

// IsEmpty reports whether the timeline was to cover only some objects, and none of them has existed.
func (l *Timeline) IsEmpty() bool { return l.covers != nil && !l.matched }

// set records whether an object lags. o is nil if it was removed. isLoss says that it would be a loss if the object began to lag.
func (l *Timeline) set(k objectKey, o api.Object, lags, isLoss bool) {
	if l.covers != nil && o != nil {
		covered := l.covers(o)
		l.matched, lags = l.matched || covered, lags && covered
	}
	if !lags {
		delete(l.lagging, k)
		return
	}
	if now := l.tracker.simulation.Now(); isLoss && !l.lagging[k] && (len(l.losses) == 0 || l.losses[len(l.losses)-1] != now) {
		l.losses = append(l.losses, now)
	}
	l.lagging[k] = true
}

// advance begins or ends a period, after all changes of one commit or event have been set.
func (l *Timeline) advance() {
	s, last := l.tracker.simulation, &l.periods[len(l.periods)-1]
	switch lags := len(l.lagging) > 0; {
	case lags && last.until == Forever:
		last.until = s.Now()
	case !lags && last.until != Forever:
		l.periods = append(l.periods, period{from: s.Now(), until: Forever, path: s.Path()})
	}
}

// Start is a moment from which a convergence counts.
type Start struct {
	At sim.Time
	// later is the index of the first disturbance that came afterwards.
	later int
}

// Start returns the present moment.
func (t *Tracker) Start() Start { return Start{At: t.simulation.Now(), later: len(t.disturbances)} }

// Later returns the later of two moments.
func (s Start) Later(other Start) Start { return Start{max(s.At, other.At), max(s.later, other.later)} }

// IsAfter reports whether a moment is later than another. Within one instant, the disturbances decide.
func (s Start) IsAfter(other Start) bool {
	return s.At > other.At || s.At == other.At && s.later > other.later
}

// Disturb records that the scenario acts on the cluster now. The tracker itself sees the writes of the administrator.
func (t *Tracker) Disturb() { t.disturbances = append(t.disturbances, t.simulation.Now()) }

// Fault is a disturbance whose effect may show in the objects only later.
type Fault struct {
	acted sim.Time
	// detection is how long the effect usually takes to show. ends is Forever while the fault lasts, and 0 if it did not last.
	detection time.Duration
	ends      sim.Time
}

// DisturbBy is Disturb for a fault that has acted at a time, for its repair, and for a change of machines.
func (t *Tracker) DisturbBy(acted sim.Time, detection time.Duration, lasts bool) *Fault {
	t.Disturb()
	i, _ := slices.BinarySearch(t.faults, acted)
	t.faults = slices.Insert(t.faults, i, acted)
	if lasts {
		return &Fault{acted: acted, detection: detection, ends: Forever}
	}
	return &Fault{acted: acted, detection: detection}
}

// Repair records the end of a fault, which is a disturbance of its own.
func (t *Tracker) Repair(f *Fault) *Fault {
	f.ends = t.simulation.Now()
	return t.DisturbBy(f.ends, 0, false)
}

// showsUntil returns the latest time at which a loss of readiness counts for a fault. A fault that lasts can cause one at any time, so
// that is limited by the next fault.
func (t *Tracker) showsUntil(f *Fault) sim.Time {
	until, next := f.acted.Add(f.detection), Forever
	if f.ends == 0 {
		return until
	}
	if i, _ := slices.BinarySearch(t.faults, f.acted+1); i < len(t.faults) {
		next = t.faults[i]
	}
	if until = max(until, next); f.ends != Forever {
		until = min(until, f.ends.Add(statusDelay))
	}
	return until
}

// firstLoss returns when a fault first showed. A loss at the very instant of another fault belongs to that one.
func (l *Timeline) firstLoss(f *Fault) (at sim.Time, found bool) {
	i, _ := slices.BinarySearch(l.losses, f.acted)
	for until := l.tracker.showsUntil(f); i < len(l.losses) && l.losses[i] <= until; i++ {
		if _, ofOther := slices.BinarySearch(l.tracker.faults, l.losses[i]); !ofOther || l.losses[i] == f.acted {
			return l.losses[i], true
		}
	}
	return 0, false
}

// Time is a convergence.
type Time struct {
	sim.Interval
	// AtLeast is true if the run ended first.
	AtLeast bool
}

// Seconds returns the length.
func (t *Time) Seconds() float64 { return t.To.Sub(t.From).Seconds() }

// After returns the time from a moment until the objects reached their desired state and stayed in it until the next disturbance, or until
// the end of the run. If there is a fault, that cannot be before the fault has shown. endedEarly says that the run did not wait for that.
func (l *Timeline) After(s Start, f *Fault, endedEarly bool) *Time {
	now, later := l.tracker.simulation.Now(), l.tracker.disturbances[s.later:]
	first := sort.Search(len(l.periods), func(i int) bool { return l.periods[i].until >= s.At })
	mayStillShow := false
	if f != nil {
		loss, hasShown := l.firstLoss(f)
		for hasShown && first < len(l.periods) && l.periods[first].from < loss {
			first++
		}
		mayStillShow = !hasShown && endedEarly && now < l.tracker.showsUntil(f)
	}
	for _, p := range l.periods[first:] {
		next, _ := slices.BinarySearch(later, p.from+1)
		if p.until == Forever || next < len(later) && later[next] <= p.until {
			return &Time{Interval: sim.Interval{Path: p.path, From: s.At, To: max(p.from, s.At)}, AtLeast: mayStillShow}
		}
	}
	return &Time{Interval: sim.Interval{From: s.At, To: now}, AtLeast: true}
}

// Holds reports whether all objects are in their desired state now.
func (l *Timeline) Holds() bool { return len(l.lagging) == 0 }
