package fit_test

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/compare/fit"
)

func TestTooLittleRoomIsNotShownInGreen(t *testing.T) {
	for more, want := range []sheet.Status{sheet.Harmed, sheet.Harmed, sheet.Done} {
		s := (&fit.Room{Wanted: 2, More: more}).Sheet()
		if s.Tone() != want || s.Status != sheet.Done || len(s.Summary()) != 1 {
			t.Errorf("with room for %d of 2: the tone is %s, want %s; the result is %s %q", more, s.Tone(), want, s.Status, s.Summary())
		}
	}
}
