package fleet

import (
	"math"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/sim"
)

// The twin charges each machine for each period separately.
func TestBillIsTheSumOverMachines(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var now sim.Monotonic
		var running [6]int64
		b, want := newBill(func() sim.Monotonic { return now }), 0.0
		for _, i := range rapid.SliceOf(rapid.IntRange(0, len(running)-1)).Draw(t, "machines") {
			if running[i] > 0 {
				b.close(strconv.Itoa(i))
				running[i] = 0
			} else {
				running[i] = rapid.Int64Range(1, 50e6).Draw(t, "price")
				b.open(strconv.Itoa(i), strconv.Itoa(i%2), running[i])
			}
			seconds := rapid.Int64Range(0, 100_000).Draw(t, "seconds")
			now = now.Add(time.Duration(seconds) * time.Second)
			for _, price := range running {
				want += float64(price*seconds) / 3600e6
			}
			if got, _, _ := b.Total(""); math.Abs(got-want) > 1e-6 {
				t.Fatalf("got $%v, want $%v", got, want)
			}
		}
	})
}
