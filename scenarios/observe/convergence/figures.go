package convergence

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Figures has the convergences of a log, for all subjects or for some.
type Figures struct {
	*computed
	// caused has the last episodes of each change that has caused one.
	caused map[*Change]ends
	// possible and certain find the episodes that count for a change because of the moment at which it acted.
	possible, certain inProgress
}

// computed is what the figures of all scopes share.
type computed struct {
	end Ending
	// awaited has the changes to which an autoscaler was still to react.
	awaited    map[*Change]bool
	resuming   map[reports.Ref]bool
	episodes   []*attributed
	byWorkload map[string][]*attributed
	byStep     map[string][]*Change
	// acts has the start and the acts of all changes, in order.
	acts []Touch
}

// end is the end of an episode in a scope. The zero value comes before all others.
type end struct {
	Moment
	of *attributed
}

// ends has the last episode that counts for a change, and the last that does so for certain.
type ends struct {
	possible, certain end
	// resumes is true if one of the subjects is in Log.Resuming.
	resumes bool
}

func later(a, b end) end {
	if b.Order > a.Order {
		return b
	}
	return a
}

// inProgress has a row for each episode, sorted by the order from which it counts. Each row has the last end up to there.
type inProgress []progressRow

type progressRow struct {
	since int64
	last  end
}

func (all inProgress) sort() {
	slices.SortStableFunc(all, func(a, b progressRow) int { return cmp.Compare(a.since, b.since) })
	for i := 1; i < len(all); i++ {
		all[i].last = later(all[i-1].last, all[i].last)
	}
}

// at returns the last end of the episodes that count for a change at a moment.
func (all inProgress) at(m Moment) end {
	if i := sort.Search(len(all), func(i int) bool { return all[i].since > m.Order }); i > 0 && all[i-1].last.Order > m.Order {
		return all[i-1].last
	}
	return end{}
}

// Compute returns the figures of a log at the end of its run.
func Compute(log *Log, end Ending) *Figures {
	all := &computed{end: end, resuming: log.Resuming}
	all.byWorkload, all.byStep = map[string][]*attributed{}, map[string][]*Change{}
	for _, c := range log.Changes {
		all.byStep[c.Step] = append(all.byStep[c.Step], c)
		for _, m := range c.moments() {
			all.acts = append(all.acts, Touch{Moment: m, Change: c})
		}
	}
	slices.SortFunc(all.acts, byOrder)
	all.episodes, all.awaited = attribute(log, all.acts, end.At)
	return all.figures(all.episodes, func(e *Episode) Moment { return e.To })
}

// moments returns those at which the episodes in progress count for a change.
func (c *Change) moments() []Moment {
	if c.Kind == Traffic {
		return nil
	}
	return append([]Moment{c.Start}, c.Acts...)
}

// figures leaves out the episodes for which endOf returns the zero moment.
func (all *computed) figures(episodes []*attributed, endOf func(*Episode) Moment) *Figures {
	f := &Figures{computed: all, caused: map[*Change]ends{}}
	for _, e := range episodes {
		x := end{endOf(e.Episode), e}
		if x.Order == 0 {
			continue
		}
		f.possible, f.certain = append(f.possible, progressRow{e.since, x}), append(f.certain, progressRow{e.certainSince, x})
		for _, c := range e.causes {
			known := f.caused[c.Change]
			if known.possible = later(known.possible, x); c.certain {
				known.certain = later(known.certain, x)
			}
			known.resumes = known.resumes || all.resuming[e.Subject]
			f.caused[c.Change] = known
		}
	}
	f.possible.sort()
	f.certain.sort()
	return f
}

// Scope chooses workloads and pods.
type Scope struct {
	// Name, if not empty, is that of all chosen workloads.
	Name string
	// Covers gets no labels unless ReadsLabels is set. The log must then have parts.
	Covers      func(workload reports.Ref, podLabels map[string]string) bool
	ReadsLabels bool
}

// Within returns the figures for which only some workloads and pods must reach their desired state.
func (f *Figures) Within(s Scope) *Figures {
	episodes := f.episodes
	if s.Name != "" {
		if len(f.byWorkload) == 0 {
			for _, e := range f.episodes {
				f.byWorkload[e.Workload.Name] = append(f.byWorkload[e.Workload.Name], e)
			}
		}
		episodes = f.byWorkload[s.Name]
	}
	return f.figures(episodes, func(e *Episode) (to Moment) {
		if e.Workload != (reports.Ref{}) && !s.ReadsLabels && s.Covers(e.Workload, nil) {
			return e.To
		}
		for _, p := range e.Parts {
			if s.ReadsLabels && p.To.Order > to.Order && s.Covers(e.Workload, p.Labels) {
				to = p.To
			}
		}
		return to
	})
}

// IsEmpty reports whether no subject has had an episode.
func (f *Figures) IsEmpty() bool { return len(f.possible) == 0 }

// ChangesOf returns the changes and repairs of a step, in order.
func (f *Figures) ChangesOf(step string) []*Change { return f.byStep[step] }

// Time is a convergence.
type Time struct {
	sim.Interval
	// AtLeast is true if the run ended first.
	AtLeast bool
	// Certain and CertainAtLeast are the length and AtLeast without the episodes whose cause is uncertain.
	Certain        time.Duration
	CertainAtLeast bool
	// Change is the one from which the time counts.
	Change *Change
	// last is nil if no episode counts.
	last *attributed
}

// Seconds returns the length.
func (t *Time) Seconds() float64 { return t.To.Sub(t.From).Seconds() }

// IsUncertain reports whether an episode with an uncertain cause has made the time longer.
func (t *Time) IsUncertain() bool {
	return t.Certain < t.To.Sub(t.From) || t.AtLeast && !t.CertainAtLeast
}

// After returns the time from the first of some changes until the last episode that counts for one of them.
func (f *Figures) After(changes ...*Change) *Time {
	var found ends
	first, mayStillShow := changes[0], false
	for _, c := range changes {
		own := f.caused[c]
		mayStillShow = mayStillShow || own.resumes || f.mayStillShow(c, own.possible.of != nil)
		found.possible, found.certain = later(found.possible, own.possible), later(found.certain, own.certain)
		for _, m := range c.moments() {
			found.possible, found.certain = later(found.possible, f.possible.at(m)), later(found.certain, f.certain.at(m))
		}
		if c.Start.Order < first.Start.Order {
			first = c
		}
	}
	last, from := later(found.certain, found.possible), first.Start.At
	t := &Time{Change: first, last: last.of, AtLeast: mayStillShow || last.Moment == Never}
	t.From, t.To = from, max(from, min(last.At, f.end.At))
	t.Certain, t.CertainAtLeast = max(from, min(found.certain.At, f.end.At)).Sub(from), mayStillShow || found.certain.Moment == Never
	if last.of != nil && last.At == last.of.To.At {
		t.Path = last.of.Path
	}
	return t
}

// mayStillShow reports whether the run has ended before the effect of a change was due. A fault in place can have one at any time, and an
// autoscaler can react more than once.
func (f *Figures) mayStillShow(c *Change, hasShown bool) bool {
	isCut, last := f.end.IsEarly || f.end.TimedOut, c.Start.At
	if len(c.Acts) > 0 {
		last = c.Acts[len(c.Acts)-1].At
	}
	isTooSoon := f.end.TimedOut || isCut && c.Kind != Write
	if f.awaited[c] || c.Varied != nil && isTooSoon && f.end.At.Sub(c.Varied()) < ScaleUpReaction {
		return true
	}
	return !hasShown && (isCut && f.end.At < last.Add(c.Delay) || f.end.IsEarly && c.Lifted == Never)
}

// Since returns the part of a time after a moment.
func (t Time) Since(at sim.Time) *Time {
	t.Certain = max(t.Certain-max(at.Sub(t.From), 0), 0)
	t.From, t.To = max(t.From, at), max(t.To, at)
	return &t
}

// Longer returns a if it is not shorter. The result is a lower bound if one of the two is. Both may be nil.
func Longer(a, b *Time) *Time {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	result := *a
	if b.Seconds() > a.Seconds() {
		result = *b
	}
	result.AtLeast, result.CertainAtLeast = a.AtLeast || b.AtLeast, a.CertainAtLeast || b.CertainAtLeast
	result.Certain = max(a.Certain, b.Certain)
	return &result
}

// Candidates returns the changes that may have caused the episode that ended an uncertain time, one for each step.
func (f *Figures) Candidates(t *Time) (all []*Change) {
	if t.last == nil || !t.IsUncertain() {
		return nil
	}
	seen := map[string]bool{}
	add := func(c *Change) {
		if !seen[c.Step] {
			seen[c.Step], all = true, append(all, c)
		}
	}
	for _, c := range t.last.causes {
		add(c.Change)
	}
	first, _ := slices.BinarySearchFunc(f.acts, t.last.since, func(x Touch, order int64) int { return cmp.Compare(x.Order, order) })
	for i := first; i < len(f.acts) && f.acts[i].Order < t.last.certainSince; i++ {
		add(f.acts[i].Change)
	}
	slices.SortFunc(all, byStart)
	return all
}

// LastEpisode describes the episode that ended a time, or returns nil. Its times count from origin. isOwn tells the steps that the time
// belongs to.
func (f *Figures) LastEpisode(t *Time, origin sim.Time, isOwn func(step string) bool) *reports.Episode {
	e := t.last
	if e == nil || t.Seconds() == 0 {
		return nil
	}
	described := &reports.Episode{Subject: e.Subject, Trigger: e.shown, From: e.From().At.Sub(origin).Seconds()}
	if described.Workload = e.Workload; e.To != Never {
		described.To = new(e.To.At.Sub(origin).Seconds())
	}
	for _, c := range e.causes {
		isLater := c.Step != "" && !isOwn(c.Step) && c.Start.Order > t.Change.Start.Order && c.Kind != Repair
		if isLater && c.certain && !c.isEdit {
			described.ProlongedBy = append(described.ProlongedBy, c.Step)
		}
	}
	for _, c := range f.Candidates(t) {
		described.Candidates = append(described.Candidates, cmp.Or(c.Step, "a client"))
	}
	return described
}
