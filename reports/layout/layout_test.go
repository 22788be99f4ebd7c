package layout

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestWrap(t *testing.T) {
	for _, x := range []struct {
		text  string
		width int
		want  []string
	}{
		{"", 10, []string{"- "}},
		{"one two three", 20, []string{"- one two three"}},
		{"one two three", 9, []string{"- one two", "  three"}},
		{"averylongword and more", 8, []string{"- averyl", "  ongwor", "  d and", "  more"}},
		{"漢字漢字", 6, []string{"- 漢字", "  漢字"}},
		{"\x1b[31mred", 40, []string{`- \u001b[31mred`}},
	} {
		if got := Wrap(x.text, "- ", "  ", x.width); !slices.Equal(got, x.want) {
			t.Errorf("%q in %d columns: got %q, want %q", x.text, x.width, got, x.want)
		}
	}
}

func TestWrapKeepsAWordAfterALongLabelWhole(t *testing.T) {
	want := []string{"a long label:", "  deployment/web"}
	if got := Wrap("deployment/web", "a long label: ", "  ", 20); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Nothing is lost by wrapping, and nothing is too wide.
func TestWrapKeepsEverything(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOf(rapid.StringOf(rapid.RuneFrom([]rune("ab漢é\x07.")))).Draw(t, "words"), " ")
		width := rapid.IntRange(10, 40).Draw(t, "width")
		lines := Wrap(text, "", "  ", width)
		var got strings.Builder
		for _, line := range lines {
			if Width(line) > width {
				t.Errorf("%q takes more than %d columns", line, width)
			}
			got.WriteString(line)
		}
		blanks := strings.NewReplacer(" ", "")
		if want := blanks.Replace(Printable(text)); blanks.Replace(got.String()) != want {
			t.Errorf("got %q, want %q", lines, want)
		}
	})
}

func TestCutCountsColumns(t *testing.T) {
	if got := Cut("漢字漢字", 5); got != "漢字…" {
		t.Errorf("got %s", got)
	}
}

func TestShortenAndLimit(t *testing.T) {
	if got := Shorten("namespace/deployment-77ddff-2dcmt", 16); got != "namespac…f-2dcmt" {
		t.Errorf("got %s", got)
	}
	for _, x := range []struct {
		width int
		want  string
	}{{10, "two …"}, {5, "two …"}, {4, "two…"}, {3, "tw…"}} {
		if got := Limit([]string{"one", "two", "three"}, 2, x.width); !slices.Equal(got, []string{"one", x.want}) {
			t.Errorf("%d columns: got %q, want %q", x.width, got, x.want)
		}
	}
}
