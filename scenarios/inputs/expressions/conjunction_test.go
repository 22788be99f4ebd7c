package expressions

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyOutermostAndsSplitAnExpression(t *testing.T) {
	for _, c := range []struct {
		text string
		want []string
	}{
		{"a && (b && c) && (d || e)", []string{"a", "b", "c", "d || e"}},
		{"(a) == (b) && !(c && d)", []string{"(a) == (b)", "!(c && d)"}},
		{`x.all(y, a && b) && '&&\'' == r'\' && """"&&""" == c`, []string{"x.all(y, a && b)", `'&&\'' == r'\'`, `""""&&""" == c`}},
		{"a && b || c", []string{"a && b || c"}},
		{"a && b ? c : d && e", []string{"a && b ? c : d && e"}},
		{"a // && b", []string{"a // && b"}},
	} {
		if got := splitConditions(c.text, maxNesting); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestLongConjunctionsMeanWhatShortOnesMean(t *testing.T) {
	const yes, no, broken = "1 == 1", "(1 == 2 || 1 == 3)", "quantity('x') > 1.0"
	padding := strings.Repeat(" && '"+strings.Repeat("x", 3000)+"' != ''", 4)
	for _, first := range []string{yes, no, broken} {
		for _, last := range []string{yes, no, broken} {
			short, err := Compile(first+" && "+last, nil)
			if err != nil {
				t.Fatal(err)
			}
			long, err := Compile(first+padding+" && "+last, nil)
			if err != nil {
				t.Fatal(err)
			}
			want, wantErr := short.Eval(nil)
			for range 2 { // The second evaluation begins with another part.
				if got, err := long.Eval(nil); got != want || (err == nil) != (wantErr == nil) {
					t.Errorf("%s, %s: got %v, %v, want %v, %v", first, last, got, err, want, wantErr)
				}
			}
		}
	}
	if _, err := Compile(yes+padding+" && exists('Podz', 'a/b')", nil); err == nil ||
		!strings.HasPrefix(err.Error(), "in exists('Podz', 'a/b'): column 8:") {
		t.Errorf("got %v, want an error that quotes the condition", err)
	}
}
