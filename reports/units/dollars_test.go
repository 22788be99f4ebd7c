package units

import "testing"

func TestDollarsHaveTheirCents(t *testing.T) {
	for amount, want := range map[float64]string{7.8: "$7.80", 0: "$0.00", .194: "$0.194", 14.82: "$14.82", 841: "$841", -2: "-$2.00"} {
		if got := Dollars(amount); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
