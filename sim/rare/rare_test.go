package rare

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

var late = New("test/late", 20, "something takes longer")

func TestEventsHappenOnlyWhereSwitchedOn(t *testing.T) {
	for _, on := range []bool{false, true} {
		s := sim.New(sim.Config{Seed: 1, NoWatchdog: true})
		if on {
			failpoints.Plant(s, late.Name)
		}
		dice, happened := late.In(s.World(), ""), 0
		for range 10_000 {
			if d := dice.Delay(time.Second); d > time.Second {
				t.Fatal(d)
			} else if d > 0 {
				happened++
			}
		}
		if want := map[bool]int{true: 2000}[on]; happened < want*9/10 || happened > want*11/10 {
			t.Errorf("switched on: %t: it happened %d times of 10,000, want about %d", on, happened, want)
		}
		s.Close()
	}
}

var early = New("test/early", 100, "something has another order").Early()

func TestPostponedEventsWaitUnlessTheyAreEarly(t *testing.T) {
	s := sim.New(sim.Config{Seed: 1, NoWatchdog: true})
	defer s.Close()
	failpoints.Plant(s, late.Name)
	failpoints.Plant(s, early.Name)
	dice := late.In(s.World(), "")
	for _, postponed := range []bool{true, false} {
		Postpone(s, postponed)
		happened := false
		for range 100 {
			happened = happened || dice.Happens()
		}
		if happened == postponed || !early.In(s.World(), "").Happens() {
			t.Errorf("postponed: %t, happened: %t; want the early event in any case", postponed, happened)
		}
	}
}
