package memo

import (
	"strings"
	"testing"
)

func TestRecentKeepsTheLatestTextsThatFit(t *testing.T) {
	computed := ""
	r := NewRecent(2*(entryBytes+1), func(text string) string {
		computed += text[:1]
		return text
	})
	long := strings.Repeat("L", 3*entryBytes)
	for _, text := range []string{"a", "b", "a", "c", "a", "b", long, long, "d", "e", "d"} {
		if got := r.Get(text); got != text {
			t.Errorf("got %q for %q", got, text)
		}
	}
	if want := "abcbLLde"; computed != want {
		t.Errorf("computed %s, want %s", computed, want)
	}
}
