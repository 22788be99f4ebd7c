package sheet

import (
	"strings"
	"testing"
)

func TestAPlaceIsShownOnceAndWhole(t *testing.T) {
	s := Sheet{Status: Failed, Reason: "r", Findings: []Finding{
		{Text: "short", Place: "a.yaml:3"},
		{Text: "this one leaves no room in its line", Place: "my folder/b.yaml:12"},
		{Text: "c.yaml:4: unknown field", Place: "c.yaml:4"},
	}}
	var out strings.Builder
	if err := s.WriteTerminal(&out, Screen{Width: 44}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"1. short (a.yaml:3)\n", "its line\n   (my folder/b.yaml:12)\n", "3. c.yaml:4: unknown field\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in:\n%s", want, out.String())
		}
	}
}
