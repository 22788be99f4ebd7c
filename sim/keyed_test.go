package sim

import (
	"testing"
	"time"
)

// drawAt calls draw at a time of a new simulation.
func drawAt(t *testing.T, c Config, at time.Duration, draw func(*Simulation)) {
	t.Helper()
	s := New(c)
	defer s.Close()
	s.After(at, func() { draw(s) })
	if err := s.Run(Time(time.Hour)); err != nil {
		t.Fatal(err)
	}
}

func TestKeyedDrawsDependOnEpochKeyAndAttempt(t *testing.T) {
	attempts := func(c Config, at time.Duration, disk string) (got [2]Luck) {
		drawAt(t, c, at, func(s *Simulation) {
			key := NewKey("attach").Text(disk)
			got = [2]Luck{s.DrawNext(key), s.DrawNext(key)}
		})
		return got
	}
	first := attempts(Config{Seed: 1}, time.Second, "a")
	if later := attempts(Config{Seed: 1}, time.Minute, "a"); later != first {
		t.Errorf("a later draw gives %v, want %v", later, first)
	}
	if first[0] == first[1] {
		t.Error("the second attempt repeats the first")
	}
	for what, other := range map[string][2]Luck{
		"seed": attempts(Config{Seed: 2}, time.Second, "a"),
		"disk": attempts(Config{Seed: 1}, time.Second, "b"),
		"fork": attempts(Config{Seed: 1, ForkEpoch: 1}, time.Second, "a"),
	} {
		if other[0] == first[0] || other[1] == first[1] {
			t.Errorf("another %s repeats a draw", what)
		}
	}
}

func TestContinuedAttemptsAreNotRepeated(t *testing.T) {
	earlier, later, key := New(Config{Seed: 1}), New(Config{Seed: 1}), NewKey("uid")
	defer earlier.Close()
	defer later.Close()
	earlier.DrawNext(key)
	later.ContinueAttempts(earlier.Attempts())
	if got, want := later.DrawNext(key), earlier.DrawNext(key); got != want {
		t.Errorf("drew %v, want the second attempt %v", got, want)
	}
}

func TestStreamFromNowDependsOnItsAge(t *testing.T) {
	draws := func(start time.Duration) (got [2]uint64) {
		drawAt(t, Config{Seed: 1}, start, func(s *Simulation) {
			r := s.StreamFromNow("load")
			got[0] = r.Uint64(0)
			s.After(time.Second, func() { got[1] = r.Uint64(0) })
		})
		return got
	}
	if early, late := draws(time.Second), draws(time.Minute); early != late || early[0] == early[1] {
		t.Errorf("drew %v and, after a later start, %v: want the same two different numbers", early, late)
	}
}
