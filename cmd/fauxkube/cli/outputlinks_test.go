package cli

import (
	"errors"
	"os"
	"strings"
	"testing"
)

func TestNoOutputFlagFollowsALinkOfTheRepository(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.Mkdir(".git", 0o700), os.Symlink(t.TempDir(), "link")); err != nil {
		t.Fatal(err)
	}
	root := commandAt(t, "")
	for _, c := range visibleCommands(root) {
		for _, f := range outputFlagsOf(c) {
			a := silentApp(t)
			a.claimOutputs(root, append(strings.Fields(c.CommandPath())[1:], "--"+f.name, "link/new"))
			if a.outputs.Refusal() == nil {
				t.Errorf("%s --%s is not refused", c.CommandPath(), f.name)
			}
		}
	}
	if silentApp(t).checkRecordings("link") == nil {
		t.Error("recordings are saved through the link")
	}
}
