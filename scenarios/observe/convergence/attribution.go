package convergence

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// CloseTogether is how much earlier than the last change another one may be, and still be a candidate.
	CloseTogether = time.Minute
	// lateStatus covers a kubelet's look at its containers, and the writes of statuses that follow.
	lateStatus = 5 * time.Second
	// NodeReaction covers what follows the change of a node: a machine boots, the pods of a deleted node are collected within 80 s,
	// and a spot instance is reclaimed after two minutes.
	NodeReaction = 3 * time.Minute
	// ScaleUpReaction covers samples that are a minute old, and an autoscaler's period.
	ScaleUpReaction = 2 * time.Minute
)

// AnyNode is the Node of a trigger for which every node matters, as for the status of a DaemonSet.
var AnyNode = reports.Ref{Kind: api.Nodes.Kind}

// attributed is an episode with the changes for which it counts.
type attributed struct {
	*Episode
	// causes has at most one change and one repair of each step: the earliest, which has the longest time.
	causes []cause
	// The episode also counts for each change that acted from the order since until its end. From certainSince on, that is certain.
	since, certainSince int64
	// shown is the trigger that a result names, and latest the last one so far.
	shown, latest reports.Trigger
}

type cause struct {
	*Change
	certain bool
	// isEdit is true if the change has only written fields that leave the pods as they are.
	isEdit bool
}

func (e *attributed) indexOf(c *Change) int {
	return slices.IndexFunc(e.causes, func(o cause) bool { return o.Step == c.Step && (o.Kind == Repair) == (c.Kind == Repair) })
}

func (e *attributed) add(c cause) {
	i := e.indexOf(c.Change)
	if i < 0 {
		e.causes = append(e.causes, c)
		return
	}
	known := &e.causes[i]
	if known.certain, known.isEdit = known.certain || c.certain, known.isEdit && c.isEdit; c.Start.Order < known.Start.Order {
		known.Change = c.Change
	}
}

// blame adds causes, which are certain if they are of one step. It reports whether there are any.
func (e *attributed) blame(all []*Change) bool {
	certain := !slices.ContainsFunc(all, func(c *Change) bool { return c.Step != all[0].Step })
	for _, c := range all {
		e.add(cause{Change: c, certain: certain})
	}
	return len(all) > 0
}

// follow gives an episode the steps of others. It reports whether there are any others.
func (e *attributed) follow(others ...*attributed) bool {
	for _, other := range others {
		for _, c := range other.causes {
			c.certain = c.certain && len(others) == 1
			e.add(c)
		}
		inProgress := other.To.Order > e.From().Order
		if inProgress || other.since < other.certainSince {
			e.since = min(e.since, other.since)
		}
		if inProgress && len(others) == 1 {
			e.certainSince = min(e.certainSince, other.certainSince)
		}
	}
	return len(others) > 0
}

// subjectKey is the subject under which the past of an episode is kept.
func (e *Episode) subjectKey() reports.Ref { return cmp.Or(e.Workload, e.Subject) }

// attribution goes through a log in order, and applies the table of the package comment to each trigger.
type attribution struct {
	// acts and touches have what is still to come. traffic has the changes of that kind.
	acts, touches []Touch
	traffic       []*Change
	// latest is the last act so far. otherChange and otherStep are the orders of the last acts of another change and another step.
	latest                 Touch
	otherChange, otherStep int64
	// aimedAt has the touches that may still have an effect, and past the episodes so far.
	aimedAt map[reports.Ref][]Touch
	past    map[reports.Ref][]*attributed
	// scaled has the last reaction of the autoscaler of each workload. window is that of the log.
	scaled map[reports.Ref]scaling
	window time.Duration
	// open has all episodes in progress, and some that have ended since. ended has the last one of each set of topics that has left it.
	open  []*attributed
	ended [(Nodes | Storage) + 1]*attributed
}

// attribute returns the episodes of a log with their causes, and the causes of the scalings that are still to come at its end. acts must
// be in order.
func attribute(log *Log, acts []Touch, end sim.Time) ([]*attributed, map[*Change]bool) {
	type event struct {
		*Trigger
		of *attributed
	}
	a := &attribution{acts: acts, aimedAt: map[reports.Ref][]Touch{}, past: map[reports.Ref][]*attributed{}}
	a.scaled, a.window = map[reports.Ref]scaling{}, log.Window
	a.touches = slices.SortedStableFunc(slices.Values(log.Touches), byOrder)
	a.traffic = slices.DeleteFunc(slices.Clone(log.Changes), func(c *Change) bool { return c.Kind != Traffic })
	var events []event
	all := make([]*attributed, len(log.Episodes))
	for i, e := range log.Episodes {
		all[i] = &attributed{Episode: e, since: e.From().Order, certainSince: e.From().Order}
		for n := range e.Triggers {
			events = append(events, event{&e.Triggers[n], all[i]})
		}
	}
	slices.SortFunc(events, func(x, y event) int { return cmp.Compare(x.Order, y.Order) })
	for _, x := range events {
		a.advanceTo(x.Order)
		if x.of.latest = x.Kind; x.Moment == x.of.From() {
			a.begin(x.of, x.Trigger)
		} else {
			a.blameDirectly(x.of, x.Trigger)
		}
	}
	return all, a.awaited(log.Scaling, end)
}

func byOrder(a, b Touch) int { return cmp.Compare(a.Order, b.Order) }

func (a *attribution) advanceTo(order int64) {
	for ; len(a.acts) > 0 && a.acts[0].Order < order; a.acts = a.acts[1:] {
		if a.latest.Change != nil && a.latest.Change.Step != a.acts[0].Change.Step {
			a.otherStep = a.latest.Order
		}
		if a.latest.Change != a.acts[0].Change {
			a.otherChange = a.latest.Order
		}
		a.latest = a.acts[0]
	}
	for ; len(a.touches) > 0 && a.touches[0].Order < order; a.touches = a.touches[1:] {
		t := a.touches[0]
		if a.aimedAt[t.Target] = append(a.aimedAt[t.Target], t); t.Target.Kind == AnyNode.Kind {
			a.aimedAt[AnyNode] = append(a.aimedAt[AnyNode], t)
		}
	}
}

// begin finds the causes of an episode that begins.
func (a *attribution) begin(e *attributed, t *Trigger) {
	previous := a.recent(e.subjectKey(), t, lateStatus)
	ofWorkload := e.Stops && t.Kind != reports.Switched && e.follow(a.recent(e.Workload, t, 0)...)
	if e.shown = t.Kind; ofWorkload && t.By == nil && previous[0].latest == reports.ScaledDown {
		e.shown = reports.ScaledDown
	}
	switch {
	case ofWorkload && t.By == nil:
	case t.Kind == reports.Succeeded && e.follow(a.recent(e.subjectKey(), t, time.Duration(t.At))...):
	case a.blameDirectly(e, t):
	case t.Kind == reports.Updated && e.follow(previous...):
	case e.follow(a.recent(t.Owner, t, NodeReaction)...):
	case e.follow(a.related(e, t)...):
	default:
		a.blameAllSincePrevious(e, t)
	}
	if a.isOfOneStep(e) {
		e.certainSince = e.since
		for i := range e.causes {
			e.causes[i].certain = true
		}
	}
	if a.open = append(a.open, e); !e.Stops {
		a.past[e.subjectKey()] = append(a.past[e.subjectKey()], e)
	}
}

// blameDirectly adds the changes that were aimed at what a trigger is about. It reports whether that explains the trigger.
func (a *attribution) blameDirectly(e *attributed, t *Trigger) bool {
	switch t.Kind {
	case reports.Written, reports.Edited:
		e.add(cause{Change: t.By, certain: true, isEdit: t.Kind == reports.Edited})
		return true
	case reports.NodeUnneeded:
		for _, c := range t.Candidates {
			e.since = min(e.since, c.Order)
			e.add(cause{Change: c.Change})
		}
		return true
	case reports.ScaledUp, reports.ScaledDown:
		return e.blame(a.loadsBehind(e, t))
	}
	faults, others := a.touchesOf(t)
	all := slices.SortedStableFunc(slices.Values(slices.Concat(faults, others)), byOrder)
	if n := len(all); n > 0 && all[n-1].At == t.At { // It has stopped the machine or the container itself.
		return e.blame([]*Change{all[n-1].Change})
	}
	if n := len(faults); n > 0 && t.At.Sub(faults[n-1].At) > faults[n-1].Change.Delay && !a.hadEffect(faults[n-1], e) {
		// The fault has been harmless for longer than it usually takes to show, so a later step may be the cause too.
		e.since = min(e.since, faults[n-1].Order)
		for _, c := range slices.Concat(a.last(faults, e, t), a.last(others, e, t)) {
			e.add(cause{Change: c})
		}
		return true
	}
	return e.blame(slices.Concat(a.last(faults, e, t), a.last(others, e, t)))
}

// touchesOf returns the faults in place, and the other recent changes, that were aimed at the place of a trigger. Both are in order.
func (a *attribution) touchesOf(t *Trigger) (faults, others []Touch) {
	targets := slices.DeleteFunc([]reports.Ref{t.Pod, t.Node, t.Owner}, func(r reports.Ref) bool { return r == reports.Ref{} })
	if t.Kind == reports.Unready {
		targets = append(targets, reports.Ref{})
	}
	for _, target := range targets {
		if len(a.aimedAt[target]) == 0 {
			continue
		}
		a.aimedAt[target] = slices.DeleteFunc(a.aimedAt[target], func(x Touch) bool {
			return !x.isInPlace(t) && t.At.Sub(x.At) > x.Change.Delay
		})
		for _, x := range a.aimedAt[target] {
			if x.isInPlace(t) && target != AnyNode {
				faults = append(faults, x)
			} else if t.At.Sub(x.At) <= x.Change.Delay && (t.Kind != reports.Unready || x.Change.Kind != Write) {
				others = append(others, x)
			}
		}
	}
	slices.SortStableFunc(faults, byOrder)
	slices.SortStableFunc(others, byOrder)
	return faults, others
}

func (x Touch) isInPlace(t *Trigger) bool { return x.Change.Lifted.Order > t.Order }

// last returns the change of the last touch, and the earlier ones that may be the cause as well.
func (a *attribution) last(touches []Touch, e *attributed, t *Trigger) (all []*Change) {
	for i, x := range slices.Backward(touches) {
		isClose, hadEffect := touches[len(touches)-1].At.Sub(x.At) <= CloseTogether, a.hadEffect(x, e)
		if i == len(touches)-1 || isClose && !hadEffect || x.isInPlace(t) && hadEffect {
			all = append(all, x.Change)
		}
	}
	return all
}

// hadEffect reports whether a touch has caused an episode of the same subject as another one.
func (a *attribution) hadEffect(x Touch, e *attributed) bool {
	for _, other := range slices.Backward(a.past[e.subjectKey()]) {
		if other.To.At < x.At {
			break
		}
		if i := other.indexOf(x.Change); i >= 0 && !other.causes[i].isEdit {
			return true
		}
	}
	return false
}

// recent returns the last episode of a subject, if that is in progress or has ended within some time.
func (a *attribution) recent(subject reports.Ref, t *Trigger, within time.Duration) []*attributed {
	all := a.past[subject]
	if n := len(all); n > 0 && (all[n-1].To.Order > t.Order || within > 0 && t.At.Sub(all[n-1].To.At) <= within) {
		return all[n-1:]
	}
	return nil
}

// related returns the episodes for whose sake a controller has acted. Nodes and storage follow episodes of their topic. These take time,
// so the episode may have ended meanwhile.
func (a *attribution) related(e *attributed, t *Trigger) []*attributed {
	var topic Topic
	switch {
	case t.Kind == reports.Unready:
		return nil
	case t.Node == AnyNode:
		topic = Nodes
	case e.Workload == reports.Ref{}:
		topic = e.Topics
	case t.Kind != reports.Controlled:
		return nil
	}
	a.open = slices.DeleteFunc(a.open, func(other *attributed) bool {
		if last := &a.ended[other.Topics]; other.To.Order < t.Order && (*last == nil || (*last).To.Order < other.To.Order) {
			*last = other
		}
		return other.To.Order < t.Order
	})
	if found := slices.DeleteFunc(slices.Clone(a.open), func(o *attributed) bool { return o.Topics&topic != topic }); len(found) > 0 {
		return found
	}
	var last *attributed
	for _, other := range a.ended {
		if other != nil && other.Topics&topic == topic && (last == nil || last.To.Order < other.To.Order) {
			last = other
		}
	}
	if last != nil && (t.At.Sub(last.To.At) <= lateStatus || topic != 0 && t.At.Sub(last.To.At) <= NodeReaction) {
		return []*attributed{last}
	}
	return nil
}

// blameAllSincePrevious is the last row of the table.
func (a *attribution) blameAllSincePrevious(e *attributed, t *Trigger) {
	e.since = 0
	if all := a.past[e.subjectKey()]; len(all) > 0 {
		e.since = all[len(all)-1].since
		for _, c := range all[len(all)-1].causes {
			e.add(cause{Change: c.Change})
		}
	}
	for _, c := range a.traffic {
		if c.Start.Order < t.Order {
			e.add(cause{Change: c})
		}
	}
}

// isOfOneStep reports whether all changes for which an episode may count so far are those of one step. If that has several, one of
// them must be a known cause.
func (a *attribution) isOfOneStep(e *attributed) bool {
	var one *Change
	switch since := max(e.since, 1); {
	case e.Triggers[0].Kind == reports.NodeUnneeded, a.otherStep >= since, len(e.causes) == 0 && a.otherChange >= since:
		return false
	case a.latest.Order >= e.since && a.latest.Change != nil:
		one = a.latest.Change
	case len(e.causes) > 0:
		one = e.causes[0].Change
	}
	return !slices.ContainsFunc(e.causes, func(c cause) bool { return c.Step != one.Step })
}
