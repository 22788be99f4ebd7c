package expectations

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/sim"
)

// Only changes are kept, the last one of a moment counts, and a condition that changes all the time is not called met.
func TestSpans(t *testing.T) {
	type look struct {
		at  sim.Time
		met bool
	}
	flicker := make([]look, 0, 2*mostSpans)
	for i := range 2 * mostSpans {
		flicker = append(flicker, look{sim.Time(i), i%2 == 0})
	}
	for _, x := range []struct {
		name   string
		looks  []look
		want   []span
		broken int64 // the number of the look that broke it
	}{
		{"no change", []look{{1, true}, {2, true}}, []span{{from: 1, met: true}}, 0},
		{"broken", []look{{1, true}, {2, true}, {3, false}, {4, false}}, []span{{from: 1, met: true}, {from: 3, met: false}}, 3},
		{"mended", []look{{1, true}, {3, false}, {4, true}}, []span{{from: 1, met: true}, {from: 3, met: false}, {from: 4, met: true}}, 0},
		{"for no time", []look{{1, true}, {3, false}, {3, true}}, []span{{from: 1, met: true}}, 0},
		{"false at first", []look{{1, false}}, []span{{from: 1, met: false}}, 0},
	} {
		var s spans
		for i, l := range x.looks {
			s.note(l.at, l.met, int64(i+1))
		}
		if !slices.Equal(s.all, x.want) || s.broken != x.broken {
			t.Errorf("%s: got %v, broken by %d, want %v and %d", x.name, s.all, s.broken, x.want, x.broken)
		}
	}
	var s spans
	for _, l := range flicker {
		s.note(l.at, l.met, 1)
	}
	if len(s.all) != mostSpans || s.all[mostSpans-1].met {
		t.Errorf("%d spans, the last of which is met: %t", len(s.all), s.all[len(s.all)-1].met)
	}
}
