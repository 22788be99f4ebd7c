package sweep

import (
	"cmp"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// limit says where a flow loses work, and where its throughput stops growing. Values are given by their indexes.
type limit struct {
	*flow
	// losing are the values at which any run has lost something. The largest share is lost at worst.
	losing []int
	worst  int
	// plateau is nil if throughput keeps growing, or if nothing shows that more was wanted.
	plateau *plateau
	// saturated is the run that shows what is saturated, and saturatedAt its value. It is nil if no run does.
	saturated   *reading
	saturatedAt int
}

// plateau is the values at which throughput is at its limit.
type plateau struct {
	// values begins with the one at which throughput stops growing. grew says that it was clearly lower before.
	values []int
	grew   bool
}

// limits returns the flows that lose work or have a plateau, the worst first.
func (d *Document) limits() (all []*limit) {
	for _, f := range d.flows {
		l := &limit{flow: f, plateau: d.plateauOf(f)}
		l.losing = f.valuesWhere(func(r *reading) bool { return r.lost > 0 })
		if len(l.losing) > 0 {
			l.worst = slices.MaxFunc(l.losing, func(a, b int) int { return byLosses(f.worstAt(a), f.worstAt(b)) })
		} else if l.plateau == nil {
			continue
		}
		d.findSaturation(l)
		all = append(all, l)
	}
	slices.SortStableFunc(all, func(a, b *limit) int { return cmp.Compare(b.worstShare(), a.worstShare()) })
	return all
}

func byLosses(a, b *reading) int { return cmp.Compare(a.lostShare(), b.lostShare()) }

// worstAt returns the run that has lost the largest share at a value, which must have a reading.
func (f *flow) worstAt(value int) *reading { return slices.MaxFunc(f.readings[value], byLosses) }

func (l *limit) worstShare() float64 {
	if len(l.losing) == 0 {
		return 0
	}
	return l.worstAt(l.worst).lostShare()
}

// valuesWhere returns the values at which any run meets a condition.
func (f *flow) valuesWhere(meets func(*reading) bool) (values []int) {
	for i, ofValue := range f.readings {
		if slices.ContainsFunc(ofValue, meets) {
			values = append(values, i)
		}
	}
	return values
}

// overloadShare is the part of the lost requests that were lost because something was saturated.
func (r *reading) overloadShare() float64 {
	if r.traffic == nil || r.lost == 0 {
		return 0
	}
	return float64(overloadLosses(r.run, r.traffic)) / float64(r.lost)
}

// leastOverload is the overloadShare below which losses are not explained by what is saturated. A fault has caused them then.
const leastOverload = .1

// findSaturation looks at the value at which losses to overload begin. Without such losses, it looks at the plateau.
func (d *Document) findSaturation(l *limit) {
	shows := func(r *reading) bool { return r.overloadShare() >= leastOverload }
	values := l.valuesWhere(shows)
	switch {
	case len(values) > 0:
		l.saturatedAt = d.edge(l, values)
	case l.plateau != nil:
		shows = func(r *reading) bool { return len(r.shortages) > 0 }
		i := slices.IndexFunc(l.plateau.values, func(value int) bool { return slices.ContainsFunc(l.readings[value], shows) })
		if i < 0 {
			return
		}
		l.saturatedAt = l.plateau.values[i]
	default:
		return
	}
	showing := slices.DeleteFunc(slices.Clone(l.readings[l.saturatedAt]), func(r *reading) bool { return !shows(r) })
	l.saturated = slices.MaxFunc(showing, byLosses)
}

// edge returns the value at which some losses begin: the first or the last one, whichever is farther from the worst end.
// For values without an order, it returns the worst.
func (d *Document) edge(l *limit, values []int) int {
	worse := func(a, b int) int { return byLosses(l.worstAt(a), l.worstAt(b)) }
	if d.Numbers == nil {
		return slices.MaxFunc(values, worse)
	}
	first, last := values[0], values[len(values)-1]
	if first > 0 || last == len(d.Values)-1 && worse(first, last) <= 0 {
		return first
	}
	return last
}

// These factors decide whether throughput has a plateau.
const (
	// nearTop is the share of the highest throughput from which it no longer grows.
	nearTop = .95
	// clearlyMore is the least growth of a throughput, of the offered load or of the value that counts.
	clearlyMore = 1.15
	// muchSlower is the growth of the delay that shows a backlog.
	muchSlower = 1.5
)

// plateauOf tries both directions, because a lower value can mean more load, as with the interval between requests.
func (d *Document) plateauOf(f *flow) *plateau {
	if f.throughput == nil || d.Numbers == nil {
		return nil
	}
	losing := f.valuesWhere(func(r *reading) bool { return r.lost > 0 })
	if f.things == ofJobs && len(losing) > 0 { // The values have not done the same work.
		return nil
	}
	values := measuredValues(f.throughput)
	if p := d.plateauAlong(f, values); p != nil {
		return p
	}
	slices.Reverse(values)
	return d.plateauAlong(f, values)
}

// plateauAlong finds the value at which throughput stops growing. Throughput is also flat if no more is wanted. So it takes more
// offered load, a backlog, or a shortage at the last value to call that a limit.
func (d *Document) plateauAlong(f *flow, values []int) *plateau {
	throughput := func(value int) float64 { return float64(f.throughput.Points[value].Median) }
	top := throughput(slices.MaxFunc(values, func(a, b int) int { return cmp.Compare(throughput(a), throughput(b)) }))
	i := slices.IndexFunc(values, func(value int) bool { return throughput(value) >= nearTop*top })
	knee, last := values[i], values[len(values)-1]
	if top == 0 || knee == last {
		return nil
	}
	grows := func(figure func(*reading) float64, factor float64) bool {
		points := f.curve("", catalogue.Neither, figure).Points
		return points[last].Median > 0 && float64(points[last].Median) >= factor*float64(points[knee].Median)
	}
	p := &plateau{values: values[i:], grew: throughput(knee) >= f.leastGrowth(values[0])*throughput(values[0])}
	short := slices.ContainsFunc(f.readings[last], (*reading).isShort)
	// More pods need not be more load, because they may come one after the other.
	moreLoad := grows(func(r *reading) float64 { return r.demand }, f.leastGrowth(knee)) && (f.things != ofPods || short)
	backlog := short || grows(func(r *reading) float64 { return r.delay }, muchSlower)
	if moreLoad || p.grew && backlog && areApart(d.Numbers[knee], d.Numbers[last]) {
		return p
	}
	return nil
}

// leastGrowth returns the factor by which a rate must exceed that at a value. Requests arrive at random, so the rates of two runs with
// n requests differ by a standard deviation of 1.4/√n. The factor allows 3.5 times that.
func (f *flow) leastGrowth(value int) float64 {
	r := f.readings[value][0]
	if r.traffic == nil {
		return clearlyMore
	}
	return max(clearlyMore, 1+5/math.Sqrt(float64(max(r.all, 1))))
}

func areApart(a, b float64) bool {
	return max(math.Abs(a), math.Abs(b)) >= clearlyMore*min(math.Abs(a), math.Abs(b))
}

// isShort reports whether a shortage has lowered the throughput of a run. Requests and jobs may wait for something, and still all end.
func (r *reading) isShort() bool {
	if r.traffic != nil {
		return r.overloadShare()*r.lostShare() > 1-nearTop
	}
	return r.things != ofJobs && len(r.shortages) > 0
}
