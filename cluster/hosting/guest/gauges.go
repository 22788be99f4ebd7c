package guest

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
)

// gaugePeriod is that of the tickers with which work queues update their metrics: defaultUnfinishedWorkUpdatePeriod in client-go's
// util/workqueue. They are most of the timers of a controller, and do nothing that the simulation can see.
const gaugePeriod = 500 * time.Millisecond

// gaugeLoops are the packages whose method updateUnfinishedWorkLoop has such a ticker.
var gaugeLoops = []string{"k8s.io/client-go/util/workqueue.", "sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue."}

// slowGauges is how often the work queues of a built program update their metrics.
const slowGauges = time.Minute

// TickerPeriod returns the period for a ticker that the caller creates.
func TickerPeriod(wanted time.Duration) time.Duration {
	if wanted != gaugePeriod {
		return wanted
	}
	const skipped = 3      // Callers, this function, and NewTicker
	var callers [2]uintptr // A clock of k8s.io/utils may be in between.
	if slices.ContainsFunc(traceback.FromCallers(callers[:runtime.Callers(skipped, callers[:])]).Frames, isGaugeLoop) {
		return slowGauges
	}
	return wanted
}

func isGaugeLoop(f traceback.Frame) bool {
	return strings.HasSuffix(f.Function, ".updateUnfinishedWorkLoop") &&
		slices.ContainsFunc(gaugeLoops, func(prefix string) bool { return strings.HasPrefix(f.Function, prefix) })
}
