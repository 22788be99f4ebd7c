package jobs

import (
	"cmp"
	"math/bits"
	"slices"
	"time"
)

// fairness returns the percentage of its equal share that the worst-off queue got. At each moment, what jobs hold is divided equally among
// the queues, and what a queue does not want of its share goes to the others (max-min fairness). Idle resources therefore are not unfair.
func fairness(o *Outcome, queueOf []int32, count int) float64 {
	worst := 1.0
	for _, q := range queueShares(o, queueOf, count) {
		counted := q.fraction()
		if q.weight < 1 {
			counted = 1 - float64((1-counted)*q.weight)
		}
		worst = min(worst, counted)
	}
	return 100 * worst
}

// fullWeightFrom is the share of all work from which a queue's shortfall counts in full, however few queues there are.
const fullWeightFrom = 0.05

// weigh gives the queues their weights. It is 1 for a queue that asks for at least an equal part of all work, or for fullWeightFrom. For a
// smaller queue it is less in proportion, so that one short job does not decide the fairness of all.
func weigh(o *Outcome, queueOf []int32, queues []queueShare) {
	scarce, work := scarceOf(o), make([]float64, len(queues))
	var all float64
	for i := range o.Records {
		if r := &o.Records[i]; r.State != NeverFits {
			asked := resourceHours(int64(r.Job.Members)*scarce(r.Job.Each.Amounts()), cmp.Or(r.Job.Duration, r.End-r.Job.Submit))
			work[queueOf[i]] += asked
			all += asked
		}
	}
	enough := all * min(fullWeightFrom, 1/float64(len(queues)))
	for i := range queues {
		queues[i].weight = 1
		if work[i] < enough {
			queues[i].weight = work[i] / enough
		}
	}
}

// queueShares returns what each queue was due, and what it got of that.
func queueShares(o *Outcome, queueOf []int32, count int) []queueShare {
	if count < 2 {
		return make([]queueShare, count)
	}
	changes, queues := queueChanges(o, queueOf), make([]queueShare, count)
	amounts := make([]int64, 1, 2*len(changes)+1)
	for _, c := range changes {
		q := &queues[c.queue]
		q.wants, q.holds = q.wants+c.wants, q.holds+c.holds
		amounts = append(amounts, q.demand(), q.holds)
	}
	slices.Sort(amounts)
	amounts = slices.Compact(amounts)
	w := &waterLevel{amounts: amounts, demands: make(prefixTotals, len(amounts)+1), history: make(prefixTotals, len(amounts)+1), queues: int64(count)}
	w.count(0, w.queues)
	clear(queues)
	for _, c := range changes {
		q := &queues[c.queue]
		w.advance(c.at)
		q.due += w.integral(q.demand()) - q.dueBefore
		q.received += w.integral(q.holds) - q.receivedBefore
		w.count(q.demand(), -1)
		q.wants, q.holds, w.held = q.wants+c.wants, q.holds+c.holds, w.held+c.holds
		w.count(q.demand(), 1)
		q.dueBefore, q.receivedBefore = w.integral(q.demand()), w.integral(q.holds)
	}
	weigh(o, queueOf, queues)
	return queues
}

type queueShare struct {
	wants, holds int64
	// due is the integral of its equal share, and received that of what it held of this share.
	due, received float64
	// dueBefore and receivedBefore are waterLevel.integral at the queue's last change.
	dueBefore, receivedBefore float64
	weight                    float64
}

func (q *queueShare) fraction() float64 {
	if q.due <= 0 {
		return 1
	}
	return min(1, q.received/q.due)
}

func (q *queueShare) demand() int64 { return max(q.wants, q.holds) }

type queueChange struct {
	at           time.Duration
	queue        int32
	wants, holds int64
}

// scarceOf returns the function that picks GPUs if a job wants one, and otherwise CPUs.
func scarceOf(o *Outcome) func(Amounts) int64 {
	if WantsGPUs(o) {
		return func(a Amounts) int64 { return a.GPU }
	}
	return func(a Amounts) int64 { return a.CPU }
}

// queueChanges returns how the queues' amounts of the scarce resource change, in the order of time.
func queueChanges(o *Outcome, queueOf []int32) []queueChange {
	scarce := scarceOf(o)
	all := make([]queueChange, 0, 4*len(o.Records))
	want := func(record, members int32, from time.Duration) {
		if r := &o.Records[record]; r.State != NeverFits && from < r.End {
			amount := int64(members) * scarce(r.Job.Each.Amounts())
			all = append(all, queueChange{from, queueOf[record], amount, 0}, queueChange{r.End, queueOf[record], -amount, 0})
		}
	}
	for i := range o.Records {
		want(int32(i), o.Records[i].Job.Members, o.Records[i].Job.Submit)
	}
	for _, r := range o.Resizes {
		want(r.Record, r.More, r.At)
	}
	for s := range o.stays {
		if s.Record == NoJob {
			continue
		}
		begin, end := queueChange{s.From, queueOf[s.Record], 0, scarce(s.Holds)}, queueChange{s.To, queueOf[s.Record], 0, -scarce(s.Holds)}
		if last := all[max(0, len(all)-2):]; len(last) == 2 && last[0].at == s.From && last[1].at == s.To && last[0].queue == begin.queue {
			last[0].holds, last[1].holds = last[0].holds+begin.holds, last[1].holds+end.holds // One pair is enough for a gang.
		} else {
			all = append(all, begin, end)
		}
	}
	slices.SortFunc(all, func(a, b queueChange) int { return cmp.Compare(a.at, b.at) })
	return all
}

// waterLevel follows the largest equal share: each queue is due its demand or this level, whichever is less. Each operation takes
// logarithmic time, however many queues there are.
type waterLevel struct {
	// amounts is every amount that a queue ever demands or holds, sorted. It gives the positions in demands and history.
	amounts []int64
	// demands has the number of queues with each demand, and their sum. history has the nanoseconds in which an amount was the first above
	// the level, and the integral of the level over them.
	demands, history prefixTotals
	queues, held     int64
	now              time.Duration
}

func (w *waterLevel) count(demand, queues int64) {
	i, _ := slices.BinarySearch(w.amounts, demand)
	w.demands.add(i, total{queues, float64(queues * demand)})
}

func (w *waterLevel) advance(to time.Duration) {
	elapsed := to - w.now
	if w.now = to; elapsed == 0 {
		return
	}
	above, met := 0, total{}
	for step := 1 << bits.Len(uint(len(w.amounts))); step > 0; step /= 2 {
		if next, more := above+step, met; next <= len(w.amounts) {
			more.add(w.demands[next])
			if isEnough(w.held-int64(more.sum), w.queues-more.weight, w.amounts[next-1]) {
				above, met = next, more
			}
		}
	}
	if unmet := w.queues - met.weight; unmet > 0 {
		w.history.add(above, total{int64(elapsed), (float64(w.held) - met.sum) * elapsed.Seconds() / float64(unmet)})
	}
}

// isEnough reports whether each of some queues can get an amount. The product may exceed 64 bits.
func isEnough(left, queues, amount int64) bool {
	if amount < 0 { // The changes of one instant have no order, so a sum may be negative between them.
		return queues*amount <= left
	}
	high, low := bits.Mul64(uint64(queues), uint64(amount))
	return left >= 0 && high == 0 && low <= uint64(left)
}

// integral returns that of the lesser of an amount and the level, over the seconds so far.
func (w *waterLevel) integral(amount int64) float64 {
	i, _ := slices.BinarySearch(w.amounts, amount)
	below := w.history.upTo(i)
	return below.sum + float64(float64(amount)*(w.now-time.Duration(below.weight)).Seconds())
}

// total is a weighted sum.
type total struct {
	weight int64
	sum    float64
}

func (t *total) add(more total) { t.weight, t.sum = t.weight+more.weight, t.sum+more.sum }

// prefixTotals is a Fenwick tree. Its first element is unused.
type prefixTotals []total

func (p prefixTotals) add(i int, t total) {
	for i++; i < len(p); i += i & -i {
		p[i].add(t)
	}
}

func (p prefixTotals) upTo(i int) (t total) {
	for i++; i > 0; i -= i & -i {
		t.add(p[i])
	}
	return t
}

// WantsGPUs reports whether a job that fits asks for a GPU.
func WantsGPUs(o *Outcome) bool {
	return slices.ContainsFunc(o.Records, func(r Record) bool { return r.State != NeverFits && r.Job.Each.GPUs > 0 })
}

// QueueShare is the part of its equal share that a queue got, from 0 to 1. Weight is below 1 if the queue asks for little.
type QueueShare struct{ Fraction, Weight float64 }

// QueueShares returns the share of each queue, by its name.
func QueueShares(o *Outcome) map[string]QueueShare {
	queueOf, count := queueIndexes(o)
	shares, byName := queueShares(o, queueOf, count), map[string]QueueShare{}
	for i := range o.Records {
		if r := &o.Records[i]; r.State != NeverFits {
			share := &shares[queueOf[i]]
			byName[r.Job.Queue] = QueueShare{Fraction: share.fraction(), Weight: share.weight}
		}
	}
	return byName
}
