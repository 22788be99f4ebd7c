package guest

import (
	"go/version"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fauxkube/fauxkube/cluster/internal/hosting/strict"
	"github.com/fauxkube/fauxkube/cluster/internal/hosting/turns"
)

// If this fails with a new version of Go, runs are still right but slow: compare timers.go with runtime/time.go.
func TestTheNextTimerIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, all := time.Now(), findTimers()
		defer all.close()
		if all.heap == nil && !slices.Contains(strict.Languages(), version.Lang(runtime.Version())) {
			t.Skipf("%s is not supported, and has another layout of timers", runtime.Version())
		}
		want := func(next time.Duration) {
			t.Helper()
			synctest.Wait()
			if got := all.next(began); got != next {
				t.Errorf("the next timer is at %v, want %v", got, next)
			}
		}
		want(turns.Never)
		go time.Sleep(time.Hour)
		want(time.Hour)
		timer := time.AfterFunc(2*time.Hour, func() {})
		timer.Reset(time.Minute)
		want(time.Minute)
		timer.Stop()
		want(time.Hour)
		time.Sleep(time.Hour)
		want(turns.Never)
	})
}
