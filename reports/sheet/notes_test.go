package sheet

import (
	"fmt"
	"strings"
	"testing"
)

func withAllRoles() *Sheet {
	return &Sheet{Status: Held, Subject: "shop", Reason: "nothing fails", Extent: "7 trials", Notes: []Note{
		{Code: "image-user", Text: "the user is not root", Warning: true, Role: Assumed},
		{Code: "one-seed", Text: "only seed 3 runs", Warning: true},
		{Code: "budget", Text: "no eviction is allowed", Warning: true, Role: Defect, Rank: 2},
		{Code: "port", Text: "the port refuses requests", Warning: true, Role: Defect, Rank: 1, Brief: "a port is wrong"},
		{Code: "source-skipped", Text: "a chart was skipped", Warning: true, Role: Unchecked},
		{Code: "replica", Text: "it was so before", Role: KnownDefect},
	}}
}

func TestDefectsComeFirstAndAssumptionsLast(t *testing.T) {
	const want = `held  shop: nothing fails
  - a port is wrong

warning: defect: the port refuses requests
warning: defect: no eviction is allowed
warning: only seed 3 runs
not checked: a chart was skipped
assumed: the user is not root
7 trials; 1 known defect; --verbose shows more, and 1 detail
`
	s := withAllRoles()
	if got := onScreen(t, s, Screen{}); got != want {
		t.Error(got)
	}
	for _, got := range []string{onScreen(t, s, Screen{Verbose: true}), render(t, s.WriteMarkdown), render(t, s.WriteHTML)} {
		rest := strings.ToLower(got)
		for _, part := range []string{
			"a port is wrong", "defect:", "the port refuses", "defect:", "no eviction", "warning:", "only seed 3",
			"a chart was skipped", "the user is not root", "it was so before",
		} {
			var found bool
			if _, rest, found = strings.Cut(rest, part); !found {
				t.Fatalf("%q is missing or out of order in\n%s", part, got)
			}
		}
	}
}

func TestTheFirstLineOfAFailureNamesNoDefect(t *testing.T) {
	s := withAllRoles()
	s.Status, s.Reason = Failed, "web is down"
	if got := s.headline(); got != "shop: web is down" {
		t.Error(got)
	}
}

func TestManyNotesAreCounted(t *testing.T) {
	s := &Sheet{Status: Held}
	for i := range 20 {
		s.Notes = append(s.Notes,
			Note{Code: fmt.Sprint("assumed-", i), Text: "a", Warning: true, Role: Assumed},
			Note{Code: fmt.Sprint("skipped-", i), Text: "b", Warning: true, Role: Unchecked},
			Note{Code: "port", Text: fmt.Sprint("port ", i), Warning: true, Role: Defect})
	}
	const want = "warning: defect: port 2\n  and 17 more like it\n" +
		"not checked: b\nnot checked: b\nnot checked: b, and 17 more\nassumed: a, and 19 more\n"
	if got := onScreen(t, s, Screen{Width: 80}); !strings.Contains(got, want) {
		t.Error(got)
	}
}
