package runtime

import (
	"testing"
	"time"
)

// pullAtOnce returns how many pulls succeed, and how long the slowest takes.
func (w *world) pullAtOnce(name string, count int) (succeeded int, took time.Duration) {
	began := w.s.Now()
	for range count {
		w.r.Pull(w.caller, name, func(_ string, _ int64, err error) {
			if took = w.s.Now().Sub(began); err == nil {
				succeeded++
			}
		})
	}
	w.run(10 * time.Minute)
	return succeeded, took
}

func TestParallelPullsShareTheirLayers(t *testing.T) {
	w := newWorld(t, map[string]Image{"a": {Bytes: 2 << 30}})
	w.r.Pull(w.caller, "a", func(string, int64, error) {})
	w.run(5 * time.Second)
	w.r.Daemon().Restart(time.Second) // Nobody may wait for the pull that ends here.
	w.run(5 * time.Second)
	w.r.Pull(w.caller, "a", func(string, int64, error) {})
	w.run(15 * time.Second)
	// The download takes 21.5 s, most of which have passed.
	if succeeded, took := w.pullAtOnce("a", 9); succeeded != 9 || took < 6*time.Second || took > 10*time.Second {
		t.Errorf("%d pulls succeeded in %v, want all 9 to end with the earlier one", succeeded, took)
	}
}

func TestParallelPullsFailTogetherOnAFullDisk(t *testing.T) {
	w := newWorld(t, map[string]Image{"a": {Bytes: 2 << 30}})
	w.r.LimitDisk(1 << 30)
	if succeeded, took := w.pullAtOnce("a", 3); succeeded != 0 || took == 0 {
		t.Errorf("%d pulls succeeded in %v, want failures", succeeded, took)
	}
}
