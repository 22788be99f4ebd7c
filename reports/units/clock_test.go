package units

import (
	"testing"
	"time"
)

func TestClock(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0.000s", 1500 * time.Millisecond: "1.500s", -time.Second: "-1.000s", 69*time.Second + 5*time.Millisecond: "1m09.005s",
		59*time.Second + 999_900*time.Microsecond: "1m00.000s", 2*time.Hour + time.Second: "120m01.000s",
	} {
		if got := Clock(d); got != want {
			t.Errorf("%v: got %s, want %s", d, got, want)
		}
	}
}
