package units

import "testing"

func TestAmountsStayOnTheirSideOfABound(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Percent(.91345, .999), "91.3 %"},
		{Percent(.99896, .999), "99.896 %"},
		{Percent(.999, .999), "99.9 %"},
		{Percent(.999996), "99.9996 %"},
		{Percent(1), "100 %"},
		{Number(12345.6), "12346"},
		{Number(-.0012345), "-0.00123"},
		{Seconds(.4123), "412 ms"},
		{Seconds(5.0004, 5), "5.0004 s"},
		{Seconds(306.4), "5m6s"},
		{Seconds(300.2, 300), "5m0.2s"},
		{Grouped(-123456), "-123,456"},
		{Moment(110.4), "1m50s"},
	} {
		if c.got != c.want {
			t.Errorf("got %s, want %s", c.got, c.want)
		}
	}
}

func TestARoundedPercentageHidesNoSmallShare(t *testing.T) {
	for share, want := range map[float64]string{0: "0 %", 2e-7: "0.00002 %", .0034: "0.3 %", .0099: "1 %", .184: "18 %", 9.03: "903 %"} {
		if got := RoundedPercent(share); got != want {
			t.Errorf("%v: got %s, want %s", share, got, want)
		}
	}
}

func TestAChangeHasItsSign(t *testing.T) {
	for share, want := range map[float64]string{.007: "+0.7 %", -.003: "-0.3 %", -.25: "-25 %", 1.5: "+150 %"} {
		if got := SignedPercent(share); got != want {
			t.Errorf("%v: got %s, want %s", share, got, want)
		}
	}
}
