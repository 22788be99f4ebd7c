package reports

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestTallyKeepsEveryObjectAndSaysWhenNotesDiffer(t *testing.T) {
	var tally Tally
	for seed, name := range []string{"a", "b", "a"} {
		r := &Report{Seed: uint64(seed)}
		r.Add(Finding{Code: CodeNotReady, Objects: []Ref{{Kind: "Deployment", Name: name}}})
		r.Add(Finding{Code: CodeNotReady, Objects: []Ref{{Kind: "Pod", Name: fmt.Sprint("p", seed)}}})
		r.AddNote(Note{Code: "share", Message: fmt.Sprint(seed, " %")})
		tally.AddRun(r)
	}
	var got []string
	for _, f := range tally.Findings {
		got = append(got, fmt.Sprint(f.Objects, f.Seeds))
	}
	if want := []string{"[deployment/a] [0 2]", "[pod/p0 pod/p1 pod/p2] [0 1 2]", "[deployment/b] [1]"}; !slices.Equal(got, want) {
		t.Errorf("findings %q, want %q", got, want)
	}
	if len(tally.Notes) != 1 || strings.Count(tally.Notes[0].Message, "differ") != 1 {
		t.Errorf("notes %v", tally.Notes)
	}
}
