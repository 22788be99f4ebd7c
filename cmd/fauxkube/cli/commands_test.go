package cli

import (
	"cmp"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func commandAt(t *testing.T, path string) *cobra.Command {
	t.Helper()
	c, rest, err := newApp(nil, os.Stdout, os.Stderr).rootCommand().Find(strings.Fields(path))
	if err != nil || len(rest) > 0 {
		t.Fatalf("there is no command %q: %v", path, err)
	}
	return c
}

// The first flag of each set is on no other command, so that a row cannot leave anything out.
func TestFlagsAgreeWithTheRows(t *testing.T) {
	for _, c := range visibleCommands(commandAt(t, "")) {
		row := rowOf(c)
		for names, applies := range map[string]bool{
			"kubernetes-version": row.inputs != 0,
			"cluster":            row.inputs&readsCluster != 0,
			"set all-heartbeats instance-types cost-table":                             row.inputs&readsSettings != 0,
			"file f recursive R kustomize k namespace n create-namespaces retry nodes": row.inputs&readsManifests != 0,
			"external-control-plane csi-drivers accept-inactive accept-unready":        row.inputs&readsManifests != 0,
			"chart values release":                        row.inputs&readsManifests != 0,
			"prune source skip-source skip-unknown-kinds": row.inputs&readsDeployments != 0,
			"seed":   row.seeds != noSeeds,
			"seeds":  row.seeds != noSeeds,
			"jobs j": row.spread&byJobs != 0,
			"shard":  row.spread&byShards != 0,
			"part " + strings.Join(kubeFlagNames, " "):         row.spread&byParts != 0,
			"quiet q verbose v":                                row.outputs >= printsVerdict,
			"findings " + strings.Join(resultFlagNames(), " "): row.outputs == printsResult,
		} {
			for i, name := range strings.Fields(names) {
				has := c.Flag(name) != nil || len(name) == 1 && c.Flags().ShorthandLookup(name) != nil
				if has != applies && (applies || i == 0) {
					t.Errorf("%s has the flag %s: %v, and its row says %v", c.CommandPath(), name, has, applies)
				}
			}
		}
	}
}

func TestHelpHasEachCommandAndFlag(t *testing.T) {
	root := commandAt(t, "")
	overview := commandOverview(root)
	for _, row := range commandTable() {
		c := commandAt(t, row.path)
		if row.seeds != noSeeds && row.defaultSeeds == "" {
			t.Errorf("%s does not say which seeds it runs by default", row.path)
		}
		if row.build != nil && !c.Hidden && !regexp.MustCompile(`(?m)(  |, )`+row.path+`(  |,|$)`).MatchString(overview) {
			t.Errorf("the help does not list %s", row.path)
		}
	}
	for _, c := range visibleCommands(root) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && purposeOf(c, f.Name) == "" {
				t.Errorf("%s --%s: add it to flagPurposes", c.CommandPath(), f.Name)
			}
		})
	}
}

func TestBothSpellingsOfSeeds(t *testing.T) {
	for _, test := range []struct{ line, flag, want string }{
		{"test --seed 3", "seeds", "3"},
		{"test --seed 0", "seeds", "0"},
		{"test --seeds 3", "seeds", "3"},
		{"hunt --seed 3", "seeds", "3"},
		{"hunt --seeds 3", "seeds", "1,2,3"},
		{"drill --seeds 3-3", "seed", "3"},
		{"tune --seeds 1 -j 2", "seed", "1"},
		{"drill --seeds 1-3", "", "drill takes one seed"},
		{"drill --seeds 3", "", "drill takes one seed"},
		{"test --seed 1-3", "", "several seeds go with --seeds"},
		{"test --seed 1 --seeds 1-2", "", "[seed seeds] were all set"},
		{"hunt --seed 1 --for 1s", "", "[for seed] were all set"},
	} {
		words := strings.Fields(test.line)
		c := commandAt(t, words[0])
		err := cmp.Or(c.ParseFlags(words[1:]), c.ValidateFlagGroups())
		if got := flagValue(c, test.flag); err == nil && got != test.want || err != nil && (test.flag != "" || !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%s: got %q and error %v, want %q", test.line, got, err, test.want)
		}
	}
}
