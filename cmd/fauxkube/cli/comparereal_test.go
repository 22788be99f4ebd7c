package cli

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/compare"
)

func TestRealSchedulersAreCandidatesOnlyAmongSchedulers(t *testing.T) {
	for line, want := range map[string]bool{
		"compare packing": true, "compare packing --autoscaler none": false, "compare packing --policy a.yaml": false,
		"tune packing": false, "merge missing.part": false,
	} {
		words := strings.Fields(line)
		c := rowAt(words[0]).newCommand(&app{})
		if err := c.ParseFlags(words[1:]); err != nil {
			t.Fatal(err)
		}
		if got := comparesSchedulers(c); got != want {
			t.Errorf("%s: got %v, want %v", line, got, want)
		}
	}
}

func TestPrintedComparisonsHaveTheRealSchedulers(t *testing.T) {
	f := &compareFlags{real: realSchedulers{"a/fork", "b/fork"}, options: compare.Options{WholeCluster: true}}
	if _, err := f.subject([]string{"packing"}); err != nil {
		t.Fatal(err)
	}
	const want = " compare packing --control-plane scheduler=a/fork --control-plane scheduler=b/fork --scheduler default"
	for _, got := range []string{f.repeat(compare.Cell{Scheduler: "default", Seed: 3}), f.with([]string{"default"}, nil)} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want%s", got, want)
		}
	}
}
