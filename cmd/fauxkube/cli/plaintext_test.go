package cli

import "testing"

func TestTextIsNotExecuted(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"plain: größer ✅\ttext\n", "plain: größer ✅\ttext\n"},
		{"::error::a\n \t\u00a0::add-mask::b", ":\\:error::a\n \t\u00a0:\\:add-mask::b"},
		{"a ::error::b", "a ::error::b"},
		{"a\r::error::b", `a\u000d::error::b`},
		{"a ##[error]b ###[group] ##vso[task.complete]", `a ##\[error]b ###\[group] ##vso\[task.complete]`},
		{"\x1b[31mred\x1b]0;title\a\u009b\u202e", `\u001b[31mred\u001b]0;title\u0007\u009b\u202e`},
		{"a\x9b\xe2b", `a\x9b\xe2b`},
	} {
		if got := string(new(textFilter).apply([]byte(c.text))); got != c.want {
			t.Errorf("%q becomes %q, want %q", c.text, got, c.want)
		}
		var filter textFilter
		var got []byte
		for _, b := range []byte(c.text) {
			got = append(got, filter.apply([]byte{b})...)
		}
		if string(got) != c.want {
			t.Errorf("%q becomes %q if it is written byte by byte, want %q", c.text, got, c.want)
		}
	}
}

func TestOnlyTheColorsOfReportsPass(t *testing.T) {
	got := string((&textFilter{colors: true}).apply([]byte("::1 \x1b[31mFAIL\x1b[0m \x1b[8m\x1b[2J")))
	if want := "::1 \x1b[31mFAIL\x1b[0m \\u001b[8m\\u001b[2J"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
