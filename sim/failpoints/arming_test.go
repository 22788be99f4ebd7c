package failpoints

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// passes reaches a site every 10 s, and disarms it 10 s after the last time. It returns for each time how many seconds
// the work waited, or x if it never continued, and how often the process restarted.
func passes(t *testing.T, seed uint64, text string, n int) (string, int) {
	t.Helper()
	s, site := sim.New(sim.Config{Seed: seed, NoWatchdog: true}), &Site{Name: "test/site"}
	defer s.Close()
	p := host.NewMachine(s, host.Config{Name: "m"}).Spawn("program", func(*host.Process) {})
	terms, err := site.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	a, waits, first := terms.Arm(s), make([]string, n), p.Incarnation()
	for i := range n {
		s.World().After(time.Duration(i)*10*time.Second, func() {
			began := s.Now()
			waits[i] = "x"
			site.In(p).Pass(p, func() { waits[i] = fmt.Sprint(s.Now().Sub(began).Seconds()) })
		})
	}
	s.World().After(time.Duration(n)*10*time.Second, a.Disarm)
	if err := s.Run(s.Now().Add(2 * time.Hour)); err != nil || site.In(s).Armed() {
		t.Fatalf("error %v, or still armed", err)
	}
	return strings.Join(waits, " "), int(p.Incarnation() - first)
}

func TestTermsActInSimulatedTime(t *testing.T) {
	for _, c := range []struct {
		terms, waits string
		restarts     int
	}{
		{`2*off->1*return("crash")`, "0 0 x 0", 1},
		{`1*off->panic`, "0 x x x", 3},
		{`1*sleep(1500)->2*sleep("3s")`, "1.5 3 3 0", 0},
		{`1*pause->1*sleep("1h")`, "40 30 0 0", 0},
		{`1*pause->1*panic`, "x x 0 0", 1},
		{`0.0001%panic->1*sleep(1000)`, "1 0 0 0", 0},
	} {
		if waits, restarts := passes(t, 1, c.terms, 4); waits != c.waits || restarts != c.restarts {
			t.Errorf("%s: waits %q and %d restarts, want %q and %d", c.terms, waits, restarts, c.waits, c.restarts)
		}
	}
}

func TestTheSeedDecidesPercentages(t *testing.T) {
	one, n := passes(t, 1, "25%panic", 400)
	again, _ := passes(t, 1, "25%panic", 400)
	other, _ := passes(t, 2, "25%panic", 400)
	if one != again || one == other || n < 70 || n > 130 {
		t.Errorf("%d of 400 crashed; repeats: %t, same with another seed: %t", n, one == again, one == other)
	}
	if _, n := passes(t, 1, "25%7*panic", 400); n != 7 {
		t.Errorf("%d crashes, want 7", n)
	}
}

func TestTheOrderOfCountAndPercentageMatters(t *testing.T) {
	waits, n := passes(t, 1, "40*25%panic", 400)
	if late := strings.Fields(waits)[40:]; n < 2 || n > 20 || slices.Contains(late, "x") {
		t.Errorf("%d crashes in %s, want about 10, all in the first 40 passes", n, waits)
	}
	if _, n := passes(t, 1, "25%40*panic", 400); n != 40 {
		t.Errorf("%d crashes, want 40", n)
	}
	if _, n := passes(t, 1, "300*25%3*panic", 400); n != 3 {
		t.Errorf("%d crashes, want 3", n)
	}
}

func TestInvalidTermsAreRefused(t *testing.T) {
	for _, text := range []string{
		"", "off", "2*", "1*panic->", "off->panic", "break", "print", "return(true)", `return("x")`, "sleep", "sleep(0)", "sleep(2s)", `sleep("25h")`,
		"0%panic", "101%panic", "2*0%panic", "2.5*panic", "99999999999999999999*panic", "pause(1)",
	} {
		if _, err := (&Site{}).Parse(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
