package layout

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestShortenedNamesKeepWhatTellsThemApart(t *testing.T) {
	for want, names := range map[string][]string{
		"daemonset/…/kube-proxy daemonset/…/kindnet deployment/…/coredns": {
			"daemonset/kube-system/kube-proxy", "daemonset/kube-system/kindnet", "deployment/kube-system/coredns",
		},
		"dep…team-alpha/checkout depl…team-beta/checkout": {"deployment/team-alpha/checkout", "deployment/team-beta/checkout"},
		"the loss of the node…a1 the loss of the node…a2": {"the loss of the node called a1", "the loss of the node called a2"},
		"a sentence that has no…":                         {"a sentence that has no rival"},
	} {
		if got := strings.Join(FitColumn(names, 23), " "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestCellsThatDifferStillDifferInAnyWidth(t *testing.T) {
	parts := rapid.SampledFrom([]string{"deployment/", "kube-system/", "kube-", "proxy", "a", "b", "1", "2", " of ", "語"})
	text := rapid.Custom(func(t *rapid.T) string {
		return OneLine(strings.Join(rapid.SliceOfN(parts, 1, 12).Draw(t, "parts"), ""))
	})
	rapid.Check(t, func(t *rapid.T) {
		texts, width := rapid.SliceOfN(text, 1, 30).Draw(t, "texts"), rapid.IntRange(10, 60).Draw(t, "width")
		short := FitColumn(texts, width)
		for i := range texts {
			if Width(short[i]) > width || Width(texts[i]) <= width && short[i] != texts[i] {
				t.Fatalf("%q has become %q", texts[i], short[i])
			}
			if first := slices.Index(short, short[i]); first != slices.Index(texts, texts[i]) {
				t.Fatalf("%q and %q have become %q and %q", texts[first], texts[i], short[first], short[i])
			}
		}
	})
}

func TestAFigureStaysWithItsUnit(t *testing.T) {
	if got, want := strings.Join(Wrap("it lost 63.1 %, after 4 s", "", "", 13), "|"), "it lost|63.1 %, after|4 s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
