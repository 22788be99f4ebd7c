package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// Modes of git's entries.
const (
	linkMode      = "120000"
	submoduleMode = "160000"
)

// entry is a file or a submodule of a commit.
type entry struct{ mode, object, path string }

// export writes a commit to a new folder in parent, or among the system's temporary files if that is empty.
func (c checkout) export(ctx context.Context, name, commit, parent string) (*Version, error) {
	temporary, err := os.MkdirTemp(parent, temporaryPrefix)
	if err != nil {
		return nil, fmt.Errorf("--from: %w", err)
	}
	v := &Version{Name: name, base: c.root, root: filepath.Join(temporary, "tree"), temporary: temporary, commits: map[string]string{}}
	v.unbuilt = map[string]dependency{}
	err = c.write(ctx, v, commit)
	for err == nil && len(v.charts) > 0 {
		err = v.addDependencies(v.charts[0])
	}
	if err != nil {
		v.Close()
		return nil, fmt.Errorf("--from: %s cannot be read: %w", name, err)
	}
	return v, nil
}

// write writes a commit to the checkout's place in the old tree, with its submodules.
func (c checkout) write(ctx context.Context, v *Version, commit string) error {
	entries, err := c.entries(ctx, commit)
	if err != nil {
		return err
	}
	entries, err = c.withoutUnfetched(ctx, v, commit, entries)
	if err != nil {
		return err
	}
	if err := c.writeFiles(ctx, v, commit, entries); err != nil {
		return err
	}
	ignored, err := c.ignored(ctx)
	if err != nil {
		return err
	}
	v.commits[c.root] = commit
	v.untracked = append(v.untracked, ignored...)
	for _, e := range entries {
		if err := c.complete(ctx, v, e); err != nil {
			return err
		}
	}
	return nil
}

// entries returns those of a commit, except for the files that a sparse checkout leaves out.
func (c checkout) entries(ctx context.Context, commit string) (all []entry, err error) {
	tagged, err := c.git(ctx, nil, "ls-files", "-z", "-t")
	if err != nil {
		return nil, err
	}
	leftOut := map[string]bool{}
	for line := range strings.SplitSeq(tagged, "\x00") {
		if path, isSkipped := strings.CutPrefix(line, "S "); isSkipped {
			leftOut[path] = !exists(filepath.Join(c.root, path))
		}
	}
	listed, err := c.git(ctx, nil, "ls-tree", "-z", "-r", commit)
	for line := range strings.SplitSeq(listed, "\x00") {
		head, path, _ := strings.Cut(line, "\t")
		if words := strings.Fields(head); len(words) == 3 && filepath.IsLocal(path) && !leftOut[path] {
			all = append(all, entry{mode: words[0], object: words[2], path: path})
		}
	}
	return all, err
}

func (c checkout) writeFiles(ctx context.Context, v *Version, commit string, entries []entry) error {
	variables := []string{"GIT_INDEX_FILE=" + filepath.Join(v.temporary, "index-"+commit), offline}
	if _, err := c.git(ctx, variables, "read-tree", commit); err != nil {
		return err
	}
	var paths strings.Builder
	for _, e := range entries {
		paths.WriteString(e.path + "\x00")
	}
	prefix := "--prefix=" + filepath.ToSlash(v.inTree(c.root)) + "/"
	_, err := c.gitWithInput(ctx, paths.String(), variables, "checkout-index", prefix, "-z", "--stdin")
	return err
}

// complete records a chart, redirects a link, and writes a submodule that the work tree has checked out.
func (c checkout) complete(ctx context.Context, v *Version, e entry) error {
	path := filepath.Join(c.root, e.path)
	if filepath.Base(path) == "Chart.yaml" {
		v.charts = append(v.charts, filepath.Dir(path))
	}
	if e.mode == linkMode {
		return v.relink(v.inTree(path))
	}
	if e.mode != submoduleMode || !exists(filepath.Join(path, ".git")) {
		return nil
	}
	inner := checkout{root: path}
	if inner.commitOf(ctx, e.object) != "" {
		return inner.write(ctx, v, e.object)
	}
	const text = "nothing is assumed from the submodule %s, whose old version is not at hand; fetch its commit with: %s"
	fetch := layout.Command("git", "-C", fromCurrent(path), "fetch", "origin", e.object)
	v.gaps = append(v.gaps, gap{folder: path, text: fmt.Sprintf(text, e.path, fetch)})
	return nil
}

// relink makes an absolute link into the present tree lead into the old one.
func (v *Version) relink(path string) error {
	target, _ := os.Readlink(path) // Where git writes links as files, there is none.
	if !filepath.IsAbs(target) || !isBelow(absolute(target), v.base) {
		return nil
	}
	if err := os.Remove(path); err != nil {
		return err
	}
	return os.Symlink(v.inTree(absolute(target)), path)
}
