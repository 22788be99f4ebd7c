package revision

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// withoutUnfetched fetches the files that a partial clone lacks, all at once. If that fails, it returns the other entries.
func (c checkout) withoutUnfetched(ctx context.Context, v *Version, commit string, entries []entry) ([]entry, error) {
	missing, err := c.missingObjects(ctx, commit, entries)
	if err != nil || len(missing) == 0 || c.fetchObjects(ctx, slices.Sorted(maps.Keys(missing))) == nil {
		return entries, err
	}
	var rest []entry
	var lacked []string
	for _, e := range entries {
		if !missing[e.object] {
			rest = append(rest, e)
			continue
		}
		lacked = append(lacked, e.path)
		if err := writeUnreadable(v.inTree(filepath.Join(c.root, e.path))); err != nil {
			return nil, err
		}
	}
	const text = "nothing is assumed from %s of %s that this partial clone lacks and cannot fetch, such as %s"
	v.gaps = append(v.gaps, gap{folder: c.root, text: fmt.Sprintf(text, units.Count(len(lacked), "file"), v.Name, lacked[0])})
	return rest, nil
}

// missingObjects returns the objects of some entries that the repository lacks.
func (c checkout) missingObjects(ctx context.Context, commit string, entries []entry) (map[string]bool, error) {
	needed := map[string]bool{}
	for _, e := range entries {
		needed[e.object] = true
	}
	listed, err := c.git(ctx, nil, "rev-list", "--objects", "--missing=print", commit+"^{tree}")
	missing := map[string]bool{}
	for line := range strings.SplitSeq(listed, "\n") {
		if object, isMissing := strings.CutPrefix(line, "?"); isMissing && needed[object] {
			missing[object] = true
		}
	}
	return missing, err
}

// fetchObjects asks the remote from which the clone was made. It changes no reference.
func (c checkout) fetchObjects(ctx context.Context, objects []string) error {
	keys, err := c.git(ctx, nil, "config", "--name-only", "--get-regexp", `^remote\..*\.promisor$`)
	if err != nil {
		return err
	}
	remote, _, _ := strings.Cut(strings.TrimPrefix(keys, "remote."), ".promisor\n")
	_, err = c.gitWithInput(ctx, strings.Join(objects, "\n")+"\n", nil, "-c", "fetch.negotiationAlgorithm=noop", "fetch", "--no-tags",
		"--no-write-fetch-head", "--no-auto-gc", "--recurse-submodules=no", "--filter=blob:none", "--stdin", "--", remote)
	return err
}

// writeUnreadable writes a broken link. Without the file, its folder would pass for complete.
func writeUnreadable(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return os.Symlink("not-in-this-clone", path)
}
