package judges

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
)

// DueTimes returns the first times at which a CronJob is due after its creation.
func DueTimes(c *batchv1.CronJob, n int) (times []time.Time) {
	schedule, err := cronjob.Parse(&c.Spec)
	if err != nil {
		return nil
	}
	at := c.CreationTimestamp.Time
	for range n {
		if at = schedule.Next(at); at.IsZero() { // There is no such day.
			break
		}
		times = append(times, at)
	}
	return times
}
