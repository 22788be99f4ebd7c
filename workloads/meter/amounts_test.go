package meter

import (
	"testing"

	"github.com/fauxkube/fauxkube/workloads/prices"
)

func TestRateOfANode(t *testing.T) {
	rate := func(price, idle, busy int64) prices.Rate {
		return prices.Rate{MicroDollarsPerHour: price, IdleMilliwatts: idle, MaxMilliwatts: busy}
	}
	for _, c := range []struct {
		name, model string
		size        Amounts
		want        prices.Rate
	}{
		{"nothing", "", Amounts{}, prices.Rate{}},
		{"4 CPUs and 16 GiB", "", Amounts{CPU: 4000, Memory: 16 << 30}, rate(4*31_611+16*4_237, 4*740+16*392, 4*3_500+16*392)},
		{"two T4", "T4", Amounts{GPU: 2000}, rate(700_000, 20_000, 140_000)},
		{"a T4 as NVIDIA names it", "Tesla-T4", Amounts{GPU: 1000}, rate(350_000, 10_000, 70_000)},
		{"a GPU that is not in the table", "H900", Amounts{GPU: 1000}, rate(950_000, 25_000, 250_000)},
	} {
		if got := c.size.Rate(c.model); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
