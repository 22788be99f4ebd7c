package cli

import "testing"

func TestSeedsAreWrittenAsRanges(t *testing.T) {
	for text, want := range map[string]string{"3": "1-3", "5,7-9": "5-5,7-9", "7-7": "7-7"} {
		var s seedCount
		if err := s.Set(text); err != nil {
			t.Fatal(err)
		}
		if got := ranges(s); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
