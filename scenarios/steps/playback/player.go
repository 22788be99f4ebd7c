package playback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

var changeWait = sim.GivenWait("the time until a recorded change", "")

// shift is how far a seed moves a change in each direction. With that and stretchPercent, seeds differ about as much as real runs do.
const shift = time.Second

// Purposes of the player's random stream.
const (
	purposeShift sim.Purpose = iota
	purposeStretch
	purposeVictim
)

// userName is that of the player's requests.
const userName = "recorded-user"

// Config says what a Player plays.
type Config struct {
	// Model is a result of twin.BuildForReplay.
	Model *twin.Model
	// PoolOf returns the pool of a node, and its price in millionths of a dollar an hour.
	PoolOf func(*corev1.Node) (pool string, price int64)
	// Observer gets the objects at time 0, and then all their versions until the recording ends.
	Observer *history.Observer
}

// Listener is told what a Player does.
type Listener interface {
	// Announce says when the next change is due, and Changes that one is made now.
	Announce(in time.Duration)
	Changes()
	// Stops says that the machine of a node loses its power, and Starts that it gets it.
	Stops(node string)
	Starts(node string)
}

// Player plays a history once.
type Player struct {
	Config
	cluster  *cluster.Cluster
	client   *client.Client
	listener Listener
	draws    *sim.Stream
	timing   *timing
	// origin is time 0. playing is true from then until the recording ends.
	origin  sim.Time
	playing bool
	lanes   map[laneKey]*lane
	// wanted has the pods without a simulated controller that are created again if they are interrupted.
	wanted map[history.Ref]*corev1.Pod
	// machines has the names in this run of the nodes whose recorded name an earlier machine has had.
	machines map[string]string
	// written has the objects that others than Kubernetes and the player have written.
	written map[types.UID]bool
	omitted map[string]int
	// readyAtEnd counts each workload's ready pods at the end of the recording. It is nil until WasComplete needs it.
	readyAtEnd map[history.Ref]int32
}

// laneKey names an object. The evictions of a workload's pods have a lane of their own, because a budget may hold them up.
type laneKey struct {
	history.Ref
	evictions bool
}

// lane has the changes of one object that are due and not done. wake is set when the object changes.
type lane struct {
	changes []*history.Change
	wake    sim.Signal
}

// New returns a player for a cluster that has not booted.
func New(c *cluster.Cluster, config Config) *Player {
	p := &Player{
		Config: config, cluster: c, draws: c.Simulation().Stream("history"), lanes: map[laneKey]*lane{},
		wanted: map[history.Ref]*corev1.Pod{}, machines: map[string]string{}, written: map[types.UID]bool{}, omitted: map[string]int{},
	}
	for _, o := range config.Model.Replay.Recording.Omissions {
		p.omitted[o.What] += o.Count
	}
	p.timing = newTiming(c, newRecords(config.Model.Replay.Recording, p.draws), p.omit)
	c.Store().OnCommit(p.commit)
	return p
}

// Run makes each change when it is due, and returns when the recording ends.
func (p *Player) Run(t *sim.Task, l Listener) {
	p.begin(l)
	for _, next := range p.schedule() {
		if in := next.at - p.now(); in > 0 {
			l.Announce(in)
			t.For(changeWait).Sleep(in)
		}
		p.enqueue(next.Change)
	}
	t.For(changeWait).Sleep(p.end() - p.now())
	p.playing = false
}

func (p *Player) now() time.Duration { return p.cluster.Simulation().Now().Sub(p.origin) }

func (p *Player) end() time.Duration { return p.Model.Replay.Recording.End.Duration() }

func (p *Player) begin(l Listener) {
	config := p.cluster.Kubectl().Config()
	config.User = api.NewUser(userName, "system:masters", "system:authenticated")
	p.client, p.listener = client.New(p.cluster.Operator(), config), l
	p.origin, p.playing = p.cluster.Simulation().Now(), true
	for _, r := range history.Kinds() {
		for _, o := range p.cluster.Store().List(r, "", nil) {
			p.Observer.See(history.Before, o)
		}
	}
	for _, pod := range p.Model.Replay.Operated {
		p.wanted[history.RefOf(pod)] = pod
	}
	p.timing.begin()
}

// due is a change with its time in this run.
type due struct {
	*history.Change
	at time.Duration
}

// schedule returns the changes that this run makes, in order. The last ones get the time to be made before the recording ends.
func (p *Player) schedule() (all []due) {
	grace := p.cluster.Topology().ControllerManager.NodeLifecycle.MonitorGracePeriod
	changes, last, scaled := p.Model.Replay.Changes, map[history.Ref]time.Duration{}, p.scaledNodes()
	for i := range changes {
		c, ref := &changes[i], history.RefOf(changes[i].Object)
		at := c.At.Duration() - shift + time.Duration(p.draws.Int63n(purposeShift, int64(2*shift)))
		if c.Verb == history.Fail {
			at -= grace
		}
		if scaled.takesOver(c) {
			p.omit("changes of nodes that were left to the autoscaler")
			continue
		}
		last[ref] = max(min(at, p.end()-shift), last[ref])
		all = append(all, due{Change: c, at: last[ref]})
	}
	slices.SortStableFunc(all, func(a, b due) int { return cmp.Compare(a.at, b.at) })
	return all
}

func (p *Player) enqueue(c *history.Change) {
	key := laneKey{Ref: history.RefOf(c.Object), evictions: c.Verb == history.Evict}
	if l := p.lanes[key]; l != nil {
		l.changes = append(l.changes, c)
		return
	}
	l := &lane{changes: []*history.Change{c}}
	p.lanes[key] = l
	p.cluster.Operator().Go("history", func(t *sim.Task) {
		for ; len(l.changes) > 0; l.changes = l.changes[1:] {
			p.listener.Changes()
			if err := p.perform(t, l.changes[0], l); err != nil {
				p.omitChange(l.changes[0], reasonOf(err))
			}
		}
		delete(p.lanes, key)
	})
}

func (p *Player) perform(t *sim.Task, c *history.Change, l *lane) error {
	switch {
	case api.ResourceOf(c.Object) == api.Nodes:
		return p.changeNode(t, c)
	case c.Verb == history.Create:
		return p.create(t, c.Object)
	case c.Verb == history.Update:
		return p.update(t, c, api.KeyOf(c.Object))
	case c.Verb == history.Evict:
		return p.evict(t, history.RefOf(c.Object))
	}
	for c.Finished && !p.hasFinished(c.Object) {
		l.wake.Clear()
		t.Wait(sim.Forever, &l.wake)
	}
	return p.remove(t, c.Object)
}

func (p *Player) commit(c cluster.Commit) {
	isOthers := c.Author != nil && c.Author.User != nil && c.Author.User.Name != userName && !health.IsSystem(c.Author.User)
	for i := range c.Changes {
		change := &c.Changes[i]
		o := cmp.Or(change.New, change.Old)
		if isOthers {
			p.written[o.GetUID()] = true
		}
		if change.Resource != api.Pods && !change.Resource.HasPodTemplate() || change.Resource.Custom {
			continue
		}
		p.timing.see(o, change.New == nil)
		if p.playing && change.New == nil {
			p.Observer.SeeRemoval(history.MomentOf(p.now()), o)
		} else if p.playing {
			p.Observer.See(history.MomentOf(p.now()), o)
		}
		if pod, isPod := o.(*corev1.Pod); isPod {
			p.followWanted(pod, change.New == nil)
		}
		if l := p.lanes[laneKey{Ref: history.RefOf(o)}]; l != nil {
			l.wake.Set()
		}
	}
}

// IsRecorded reports whether only Kubernetes and the player have written an object of the store.
func (p *Player) IsRecorded(o api.Object) bool { return o.GetUID() != "" && !p.written[o.GetUID()] }

// WasComplete reports whether a workload had as many ready pods at the end of the recording as it has replicas in this run.
func (p *Player) WasComplete(o api.Object) bool {
	r := api.ResourceOf(o)
	if r == nil || !r.HasScale() || r.Custom {
		return false
	}
	if p.readyAtEnd == nil {
		p.readyAtEnd = map[history.Ref]int32{}
		for _, pod := range p.Model.Replay.Recording.Pods {
			if at := &pod.At; at[history.Ready] != history.Never &&
				at[history.Deleted] == history.Never && at[history.Ended] == history.Never {
				p.readyAtEnd[pod.Owner]++
			}
		}
	}
	return p.readyAtEnd[history.RefOf(o)] >= api.Deref(*r.Scale(o).Replicas, 1)
}

func (p *Player) omit(what string) { p.omitted[what]++ }

func (p *Player) omitChange(c *history.Change, why string) { p.omit(describe(c, why)) }

var nouns = map[history.Verb]string{
	history.Create: "creations", history.Update: "updates", history.Delete: "deletions", history.Drain: "drains",
	history.Evict: "evictions of pods", history.Fail: "failures", history.Recover: "recoveries",
}

// describe returns the text under which a change is counted. why continues "that".
func describe(c *history.Change, why string) string {
	return fmt.Sprintf("%s of %s that %s", nouns[c.Verb], api.ResourceOf(c.Object).Name, why)
}

// NotReplayed returns the omissions of the recording and those of the run so far, sorted by their text.
func (p *Player) NotReplayed() (all []history.Omission) {
	counts := maps.Clone(p.omitted)
	for _, l := range p.lanes { //sim:unordered counts
		for _, c := range l.changes {
			counts[describe(c, "still waited at the end")]++
		}
	}
	for _, what := range api.SortedKeys(counts) {
		all = append(all, history.Omission{What: what, Count: counts[what]})
	}
	return all
}
