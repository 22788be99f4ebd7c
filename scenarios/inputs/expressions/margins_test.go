package expressions

import (
	"slices"
	"testing"
)

func TestMarginsSayHowMuchMustChange(t *testing.T) {
	for _, c := range []struct {
		text string
		want bool
		are  []float64
	}{
		{text: "[1, 2, 3].size() >= 1", want: true, are: []float64{3}},
		{text: "[1, 2, 3].size() > 1", want: true, are: []float64{2}},
		{text: "[1, 2, 3].size() > 5", want: false, are: []float64{3}},
		{text: "5 > [1].size() && double([1].size()) >= 0.75", want: true, are: []float64{4, 0.25}},
		{text: "!([1].size() == 1 && [1].size() >= 4)", want: true, are: []float64{3}},
		{text: "[1, 2, 3].exists(n, n > 1) || [1].all(n, n > 0)", want: true, are: []float64{3}},
		{text: "[1, 2].exists(n, n > 2) || string(1) == 'a'", want: false, are: []float64{1, 1}},
	} {
		p, err := Compile(c.text, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []float64
		for _, margin := range p.Margins(c.want) {
			if value, ok := margin(nil); ok {
				got = append(got, value)
			}
		}
		if !slices.Equal(got, c.are) {
			t.Errorf("%s must be %t: the margins are %v, want %v", c.text, c.want, got, c.are)
		}
	}
}
