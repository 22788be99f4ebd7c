package stream

import (
	"strconv"
	"strings"
	"testing"
)

func TestOverflowCountsWhatAliasesExpandTo(t *testing.T) {
	const most = 1000
	anchor := "a: &a " + strings.Repeat("x", 300) + "\n"
	twice, often := anchor+"b: *a\n", anchor+"b: *a\nc: *a\nd: *a\n"
	for name, c := range map[string]struct {
		text string
		line int
	}{
		"a few aliases":           {twice, 0},
		"no aliases":              {"a: " + strings.Repeat("x", 2*most), 0},
		"a text that is no YAML":  {"a: [&a *a", 0},
		"a plain string":          {"a: x &a *a", 0},
		"an alias within itself":  {"a: &a [*a, *a]", 0},
		"a long text":             {often, 4},
		"aliases of aliases":      {anchor + "b: &b [*a]\nc: [*b, *b]\n", 3},
		"several documents":       {twice + "---\n" + twice, 5},
		"an earlier document":     {anchor + "---\n[*a, *a, *a]\n", 3},
		"after a broken document": {"a: [\n---\n" + often, 6},
		"within a string":         {"a: b\nmanifest: " + strconv.Quote(often), 2},
	} {
		if line := Overflow([]byte(c.text), most); line != c.line {
			t.Errorf("%s: got line %d, want %d", name, line, c.line)
		}
	}
}
