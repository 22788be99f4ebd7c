package sheet

import (
	"slices"
	"strings"
	"testing"
)

func TestAlignedRowsFitTheWidth(t *testing.T) {
	rows := [][]string{{"name", "count", "text"}, {"a", "7", "short"}, {"longer", "1234", "a text that has no room in here"}}
	right := func(column int) bool { return column == 1 }
	want := []string{
		"name    count  text",
		"a           7  short",
		"longer   1234  a text that has no r…",
	}
	if got := Align(rows, right, 36); !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
	if got := Align(rows, nil, 200)[2]; got != "longer  1234   a text that has no room in here" {
		t.Errorf("got %s", got)
	}
}
