package fit

import (
	"math/big"
	"math/bits"
	"slices"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
)

// comparedMinutes is how far ahead schedules are compared: four years, which include a leap day.
const comparedMinutes = (4*365 + 1) * 24 * 60

// startingTogether returns the largest sets of workloads that can start in the same minute, with a bit for each index in all. Those
// without fixed times, such as CronJobs with @every, are in every set.
func startingTogether(all []dormant, now time.Time) []*big.Int {
	anyTime, users := new(big.Int), map[cron.SpecSchedule]*big.Int{}
	var schedules []cron.SpecSchedule
	for i, d := range all {
		set := anyTime
		if s := d.fixedTimes(); s != nil {
			if users[*s] == nil {
				users[*s], schedules = new(big.Int), append(schedules, *s)
			}
			set = users[*s]
		}
		set.SetBit(set, i, 1)
	}
	sets := []*big.Int{anyTime}
	if len(schedules) == 0 {
		return sets
	}
	setAt := make([]int32, comparedMinutes)
	for _, s := range schedules {
		grown := make([]int32, len(sets)) // For each set, the one that also has the users of s.
		eachStart(s, now.Truncate(time.Minute), func(minute int) {
			old := setAt[minute]
			if grown[old] == 0 {
				grown[old], sets = int32(len(sets)), append(sets, new(big.Int).Or(sets[old], users[s]))
			}
			setAt[minute] = grown[old]
		})
	}
	slices.SortFunc(sets, func(a, b *big.Int) int { return b.Cmp(a) }) // A set comes before its subsets.
	var largest []*big.Int
	var rest big.Int
	for _, set := range sets {
		if !slices.ContainsFunc(largest, func(other *big.Int) bool { return rest.AndNot(set, other).Sign() == 0 }) {
			largest = append(largest, set)
		}
	}
	return largest
}

// fixedTimes returns nil if the workload may start at any time.
func (d dormant) fixedTimes() *cron.SpecSchedule {
	if d.cron == nil {
		return nil
	}
	parsed, _ := cronjob.Parse(d.cron)
	s, _ := parsed.(*cron.SpecSchedule)
	return s
}

// eachStart visits the minutes after now in which a schedule is due, each once. It asks the schedule only for hours, which is faster.
func eachStart(s cron.SpecSchedule, now time.Time, visit func(minute int)) {
	minutes := s.Minute & (1<<60 - 1)
	s.Minute = 1
	for hour := s.Next(now); !hour.IsZero(); hour = s.Next(hour.Add(time.Hour - time.Second)) {
		first := int(hour.Sub(now) / time.Minute)
		if first+60 > comparedMinutes {
			return
		}
		for left := minutes; left != 0; left &= left - 1 {
			visit(first + bits.TrailingZeros64(left))
		}
	}
}
