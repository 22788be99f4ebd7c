package collector

import "testing"

func TestLargerHeapsGetLessRoom(t *testing.T) {
	for _, c := range []struct {
		liveBytes uint64
		percent   int
	}{{0, mostPercent}, {10 << 20, mostPercent}, {modestBytes / 4, 300}, {modestBytes / 2, 100}, {modestBytes, leastPercent}, {8 << 30, leastPercent}} {
		if got := percentFor(c.liveBytes, modestBytes); got != c.percent {
			t.Errorf("%d bytes: %d percent, want %d", c.liveBytes, got, c.percent)
		}
	}
}
