package hunt

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/expectations"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Options say what a hunt does. The zero value hunts for everything within DefaultBudget.
type Options struct {
	// Seeds are tried in turn. Empty means 1, 2, 3 and so on until the context ends.
	Seeds format.Seeds
	// Shard and Shards share the seeds among several hunts: this one tries those whose number modulo Shards is Shard.
	Shard, Shards uint64
	Budget        *Budget
	// Only limits the findings to some classes. Others are only counted, as LeftOut.
	Only []Class
	// Journal receives a line for each trial, from which Resume goes on.
	Journal io.Writer
}

// Hunt keeps what has been tried and found. It is used from one goroutine.
type Hunt struct {
	ground  *Ground
	options Options
	budget  Budget
	next    int // see seedAt
	known   map[id]bool
	// again are variations of trials that have reached a rare state for the first time.
	again []id
	// reached are the marks of seeds whose turn has not come, and turn is the next seed to look at. In this order, the same trials are varied
	// however many run side by side.
	reached map[uint64][]string
	turn    int
	seen    map[string]bool
	// recorded are the results of earlier hunts that this one has not asked for so far.
	recorded map[id]*Result

	// Tried counts the trials, Varied those among them that vary an earlier plan. Simulated are their seconds after the boot.
	Tried     int
	Varied    int
	Simulated float64
	// LeftOut is how many trials ended with a finding that the options leave out. What they would have found later is unknown.
	LeftOut int
	// Scheduling is how long pods waited for the scheduler.
	Scheduling Waits
	groups     map[string]*Group
	kinds      map[string]*KindFigures
	marks      map[string]int
	// Err is the first error of the journal.
	Err error
}

// Group is what trials have in common that broke in the same way.
type Group struct {
	Finding
	// Beyond says how the faults of all these trials exceed the budget; "" if those of one do not.
	Beyond string
	// Runs is how many trials found it. Seeds are theirs, and Seed is that of Best: a hunt with this seed alone finds it again. Variations of a
	// plan count for its seed.
	Runs  int
	Seeds []uint64
	Seed  uint64
	// Best is the trial to explain: one within the budget with the fewest faults and operations.
	Best *Trial
}

// KindFigures are what a hunt has measured for a kind of fault or operation.
type KindFigures struct {
	Kind string
	// Count is how often it happened. Failed is how often it could not, the last time because of Reason.
	Count, Failed int
	Reason        string
	// Worst is the longest time in seconds until everything was as desired again, with its seed.
	Sum, Worst float64
	WorstSeed  uint64
	Settled    int
}

// Waits are the 99th percentiles of the time that pods waited, one for each run, in milliseconds.
type Waits struct {
	Sum, Worst float64
	WorstSeed  uint64
	Runs       int
}

func (w *Waits) add(ms float64, seed uint64) {
	if ms == 0 {
		return // There was no pod.
	}
	w.Sum, w.Runs = w.Sum+ms, w.Runs+1
	if ms > w.Worst {
		w.Worst, w.WorstSeed = ms, seed
	}
}

// New begins a hunt.
func New(g *Ground, o Options) *Hunt {
	h := &Hunt{
		ground: g, options: o, budget: DefaultBudget, known: map[id]bool{}, groups: map[string]*Group{}, reached: map[uint64][]string{}, seen: map[string]bool{},
		kinds: map[string]*KindFigures{}, marks: map[string]int{}, recorded: map[id]*Result{},
	}
	if o.Budget != nil {
		h.budget = *o.Budget
	}
	return h
}

// id names a trial: a seed, and the number of a variation of its plan; 0 is the plan itself.
type id struct {
	Seed      uint64 `json:"seed"`
	Variation uint64 `json:"variation,omitempty"`
}

// variations is how many times a plan is varied that has reached something new.
const variations = 3

// Next returns the next trial, or nil if all seeds have been tried. Variations of promising plans come before new seeds.
func (h *Hunt) Next() *Trial {
	h.takeVariations()
	if len(h.again) > 0 {
		next := h.again[0]
		h.again = h.again[1:]
		return h.trial(next)
	}
	for {
		seed, ok := h.seedAt(h.next)
		if !ok {
			return nil
		}
		if h.next++; h.mine(seed) && !h.known[id{Seed: seed}] {
			return h.trial(id{Seed: seed})
		}
	}
}

// seedAt is the n-th seed of the hunt and all its shards.
func (h *Hunt) seedAt(n int) (uint64, bool) {
	switch {
	case len(h.options.Seeds) == 0:
		return uint64(n) + 1, true
	case n >= len(h.options.Seeds):
		return 0, false
	}
	return h.options.Seeds[n], true
}

// mine reports whether a seed belongs to this shard.
func (h *Hunt) mine(seed uint64) bool {
	return h.options.Shards <= 1 || seed%h.options.Shards == h.options.Shard%h.options.Shards
}

// trial returns a trial, which depends on nothing but the scenario, the budget and the id.
func (h *Hunt) trial(which id) *Trial {
	p, seed := h.ground.plan(which.Seed, h.budget), which.Seed
	if which.Variation > 0 {
		seed = newDraws(which.Seed, fmt.Sprintf("variation %d", which.Variation)).key >> 12 // Short enough for every reader of JSON and YAML.
		p.vary(newDraws(seed, "vary"))
	}
	s, err := h.ground.apply(p, seed)
	if err != nil {
		panic(err)
	}
	t := &Trial{
		Seed: seed, File: s.File, Folders: s.Folders, Scenario: string(format.Encode(s)), Beyond: p.beyond, kinds: p.kinds, id: which,
	}
	for _, step := range p.steps {
		t.added = append(t.added, step.Name)
	}
	return t
}

// Bare is the trial of a seed without faults and operations.
func (g *Ground) Bare(seed uint64) *Trial {
	s, err := g.apply(&plan{}, seed)
	if err != nil {
		panic(err)
	}
	return &Trial{Seed: seed, File: s.File, Folders: s.Folders, Scenario: string(format.Encode(s))}
}

// record is a line of the journal.
type record struct {
	id
	Result *Result `json:"result"`
}

// Resume reads the journal of earlier hunts with the same scenario and budget. What they did with the seeds of this one counts as done. What
// they did with others does not count at all; Others tells how much that is.
func (h *Hunt) Resume(journal io.Reader) error {
	d := json.NewDecoder(journal)
	var seeds []uint64
	for {
		var r record
		err := d.Decode(&r)
		if err == io.EOF || err == io.ErrUnexpectedEOF { // The last line may be incomplete.
			break
		}
		if err != nil {
			return err
		}
		if r.Result != nil && h.recorded[r.id] == nil {
			h.recorded[r.id] = r.Result
			if r.Variation == 0 {
				seeds = append(seeds, r.Seed)
			}
		}
	}
	for _, seed := range seeds {
		if h.asksFor(seed) {
			h.take(id{Seed: seed})
		}
	}
	h.takeVariations()
	return nil
}

// Others is how many results of earlier hunts do not count, because they are of other seeds.
func (h *Hunt) Others() int { return len(h.recorded) }

// asksFor reports whether a seed is one of the hunt's.
func (h *Hunt) asksFor(seed uint64) bool {
	return h.mine(seed) && (len(h.options.Seeds) == 0 || slices.Contains(h.options.Seeds, seed))
}

// take counts a recorded result.
func (h *Hunt) take(which id) {
	r := h.recorded[which]
	delete(h.recorded, which)
	h.count(h.trial(which), r)
}

// takeVariations counts the recorded results of variations whose turn has come, and leaves the others in h.again.
func (h *Hunt) takeVariations() {
	var left []id
	for _, which := range h.again {
		switch {
		case h.known[which]:
		case h.recorded[which] != nil:
			h.take(which)
		default:
			left = append(left, which)
		}
	}
	h.again = left
}

// Done takes the result of a trial.
func (h *Hunt) Done(t *Trial, r *Result) {
	if h.options.Journal != nil && h.Err == nil {
		line, err := json.Marshal(record{t.id, r})
		if err == nil {
			_, err = h.options.Journal.Write(append(line, '\n'))
		}
		h.Err = err
	}
	h.count(t, r)
}

// varyNew has those trials varied that reached something which no seed before them has.
func (h *Hunt) varyNew() {
	for {
		seed, ok := h.seedAt(h.turn)
		if !ok {
			return
		}
		marks, done := h.reached[seed]
		if !done && h.mine(seed) {
			return
		}
		h.turn++
		isNew := false
		for _, m := range marks {
			isNew = isNew || !h.seen[m]
			h.seen[m] = true
		}
		for v := range uint64(variations) {
			if isNew {
				h.again = append(h.again, id{seed, v + 1})
			}
		}
	}
}

func (h *Hunt) count(t *Trial, r *Result) {
	h.known[t.id] = true
	h.Tried++
	if t.id.Variation > 0 {
		h.Varied++
	}
	h.Simulated += r.Simulated - r.Boot
	for _, m := range r.Marks {
		h.marks[m]++
	}
	if t.id.Variation == 0 {
		h.reached[t.id.Seed] = r.Marks
		h.varyNew()
	}
	if t.id.Variation == 0 { // A variation has no seed that a user can name.
		h.measure(t, r)
	}
	f := r.first(h.options.Only)
	if r.Invalid != "" {
		f = &Finding{Class: Crash, What: "a drawn scenario is invalid: " + general(r.Invalid), Message: r.Invalid}
	}
	if f == nil {
		if r.Finding != nil {
			h.LeftOut++
		}
		return
	}
	if f != r.Finding && r.Invalid == "" {
		t.Only = []Class{f.Class} // What repeats the trial is to look for this finding and not for the first one.
	}
	h.found(t, f)
}

// found adds a finding to its group.
func (h *Hunt) found(t *Trial, f *Finding) {
	if f.Class == Promise || f.Class == Crash || f.Class == Livelock {
		t.Beyond = "" // These must not happen however many machines are away: no fault of a plan destroys anything for good.
	}
	key := string(f.Class) + " " + f.What
	g := h.groups[key]
	if g == nil {
		g = &Group{Finding: *f, Beyond: t.Beyond, Best: t, Seed: t.id.Seed}
		h.groups[key] = g
	}
	g.Runs++
	if !slices.Contains(g.Seeds, t.id.Seed) {
		g.Seeds = append(g.Seeds, t.id.Seed)
	}
	if t.simplerThan(g.Best) {
		g.Best, g.Finding, g.Beyond, g.Seed = t, *f, t.Beyond, t.id.Seed
	}
}

// simplerThan prefers trials within the budget, then those with fewer faults.
func (t *Trial) simplerThan(other *Trial) bool {
	if (t.Beyond == "") != (other.Beyond == "") {
		return t.Beyond == ""
	}
	return len(t.kinds) < len(other.kinds)
}

// measure adds up how long it took to settle after each fault and operation.
func (h *Hunt) measure(t *Trial, r *Result) {
	h.Scheduling.add(r.Scheduling, t.Seed)
	for i, kind := range t.kinds {
		k := h.kinds[kind]
		if k == nil {
			k = &KindFigures{Kind: kind}
			h.kinds[kind] = k
		}
		if reason, failed := r.Failed[stepName(kind, i+1)]; failed {
			k.Failed, k.Reason = k.Failed+1, reason
			continue
		}
		k.Count++
		seconds, settled := r.Convergence[stepName(kind, i+1)]
		if !settled {
			continue
		}
		k.Settled++
		k.Sum += seconds
		if seconds >= k.Worst {
			k.Worst, k.WorstSeed = seconds, t.Seed
		}
	}
}

// stepName is the name of the step of the n-th fault or operation of a plan.
func stepName(kind string, n int) string {
	return strings.ReplaceAll(fmt.Sprintf("%s %d", strings.ToLower(kind), n), " ", "-")
}

// Groups are the findings, those within the budget first, then by how often they occur.
func (h *Hunt) Groups() []*Group {
	var all []*Group
	for _, g := range h.groups { //sim:unordered sorted below
		if strings.HasSuffix(g.Message, expectations.NeverCame) && g.Runs < h.Tried {
			continue // With some faults, the moment never comes for which something is expected. Other runs have judged it.
		}
		slices.Sort(g.Seeds)
		all = append(all, g)
	}
	slices.SortFunc(all, func(a, b *Group) int {
		return cmp.Or(cmp.Compare(min(len(a.Beyond), 1), min(len(b.Beyond), 1)), cmp.Compare(b.Runs, a.Runs), cmp.Compare(a.What, b.What))
	})
	return all
}

// Figures are the measurements, by kind of fault and operation.
func (h *Hunt) Figures() []*KindFigures {
	var all []*KindFigures
	for _, k := range h.kinds { //sim:unordered sorted below
		all = append(all, k)
	}
	slices.SortFunc(all, func(a, b *KindFigures) int { return cmp.Or(cmp.Compare(b.Worst, a.Worst), cmp.Compare(a.Kind, b.Kind)) })
	return all
}

// Budget is what must be survived.
func (h *Hunt) Budget() Budget { return h.budget }

// Marks are the rare states that were reached, each with the number of trials.
func (h *Hunt) Marks() map[string]int { return h.marks }

// Idle returns why a hunt shows nothing although it has tried something: no fault and no operation took place. Otherwise it returns nil.
func (h *Hunt) Idle() error {
	if h.Tried == 0 || slices.ContainsFunc(h.Figures(), func(k *KindFigures) bool { return k.Count > 0 }) {
		return nil
	}
	for _, k := range h.Figures() {
		if k.Failed > 0 {
			return fmt.Errorf("no fault and no operation took place, so this shows nothing: %s: %s", k.Kind, k.Reason)
		}
	}
	return errors.New("no fault and no operation took place, so this shows nothing")
}

// Failed reports whether something broke within the budget.
func (h *Hunt) Failed() bool {
	return slices.ContainsFunc(h.Groups(), func(g *Group) bool { return g.Beyond == "" })
}
