package serve

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

func TestClockThatRanAheadReturnsToItsSchedule(t *testing.T) {
	host := time.Unix(0, 0)
	p := pace{speed: Speed{Rate: 1}}
	p.begin(0, host)
	p.ranAhead(sim.Time(time.Second), host)
	for _, c := range [][2]time.Duration{{0, 1000}, {5000, 5500}, {10_000, 10_000}, {60_000, 60_000}} {
		if got := p.due(host.Add(c[0] * time.Millisecond)).Duration(); got != c[1]*time.Millisecond {
			t.Errorf("after %d ms the clock shows %v, want %d ms", c[0], got, c[1])
		}
	}
}

// At this speed, a write would take a month if its client had to wait for the simulated time. The session still repeats.
func TestRequestsDoNotWaitForTheClock(t *testing.T) {
	s := openSession(t)
	server, stop := start(t, s, Speed{Rate: 1e-9})
	const requests = 20
	before := virtualNow(t, server)
	for i := range requests {
		if status, body := ask(t, server, "POST "+benchMaps, fmt.Sprintf(`{"metadata":{"name":"m%d"}}`, i)); status != http.StatusCreated {
			t.Fatalf("%d %s", status, body)
		}
	}
	if ahead := virtualNow(t, server).Sub(before); ahead > requests*longestRush/2 {
		t.Errorf("the clock has run ahead by %v, which is more than the answers need", ahead)
	}
	stop()
	s.Pause()
	again := openSession(t)
	if err := again.Replay(t.Context(), s.Operations()); err != nil || again.Digest() != s.Digest() {
		t.Errorf("the repetition differs: %v", err)
	}
}
