package sentences

import (
	"strings"
	"testing"
)

func TestLongTextsAreNeverCutInsideAWord(t *testing.T) {
	for _, word := range []string{"a", "violates", "größer"} {
		text := strings.Repeat(word+" ", longestText) + "reason"
		short := Shorten(text)
		if len(short) > longestText+len(" … ") || !strings.HasSuffix(short, " reason") {
			t.Errorf("%q is too long, or has lost its end", short)
		}
		summary, _ := Summarize(text)
		for got := range strings.FieldsSeq(short + " " + summary) {
			if got != word && got != "…" && got != "reason" {
				t.Errorf("%q was cut to %q", word, got)
			}
		}
	}
}
