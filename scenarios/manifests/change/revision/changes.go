package revision

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Changes returns the files that are added, modified or deleted since the old version, sorted and relative to the current folder.
// A renamed file counts under both names. Files that git ignores do not count. A submodule stands for its files if one of its commits
// is not at hand.
func (v *Version) Changes(ctx context.Context) ([]string, error) {
	list := v.candidatesOfGit
	if v.isPart {
		list = v.candidatesOfFolders
	}
	candidates, err := list(ctx)
	if err != nil {
		return nil, fmt.Errorf("--from: the changes since %s cannot be listed: %w", v.Name, err)
	}
	slices.Sort(candidates)
	changed := slices.DeleteFunc(slices.Compact(candidates), v.isUnchanged)
	changed = slices.DeleteFunc(changed, v.isTemporary)
	for i, path := range changed {
		changed[i] = fromCurrent(path)
	}
	slices.Sort(changed)
	return changed, nil
}

// isUnchanged compares files by their bytes, and links by their targets.
func (v *Version) isUnchanged(path string) bool {
	target, _ := os.Readlink(path) // Only a link has one.
	oldTarget, _ := os.Readlink(v.inTree(path))
	return target == oldTarget && (target != "" || sameBytes(path, v.inTree(path)))
}

// candidatesOfGit compares each commit with the index, and that with the work tree. git diff would write the index.
func (v *Version) candidatesOfGit(ctx context.Context) (all []string, err error) {
	for root, commit := range v.commits {
		c := checkout{root: root}
		staged, err := c.paths(ctx, "diff-index", "-z", "--cached", "--name-only", "--no-renames", "--ignore-submodules=none", commit, "--")
		if err != nil {
			return nil, err
		}
		edited, err := c.paths(ctx, "ls-files", "-z", "--modified", "--others", "--exclude-standard")
		if err != nil {
			return nil, err
		}
		all = slices.Concat(all, staged, edited)
	}
	return slices.DeleteFunc(all, func(path string) bool { return v.commits[path] != "" }), nil
}

// paths runs a command that prints paths with -z, and makes them absolute.
func (c checkout) paths(ctx context.Context, args ...string) (all []string, err error) {
	listed, err := c.git(ctx, nil, args...)
	for path := range strings.SplitSeq(listed, "\x00") {
		if path != "" {
			all = append(all, filepath.Join(c.root, path))
		}
	}
	return all, err
}

// candidatesOfFolders returns the present paths of the files of both trees. One tree may be inside of the other.
func (v *Version) candidatesOfFolders(ctx context.Context) (all []string, err error) {
	ignored := Ignored(ctx)
	trees := []string{withoutAnyLink(v.base), withoutAnyLink(v.root)}
	for _, tree := range trees {
		err := filepath.WalkDir(tree, func(path string, entry fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			present := filepath.Join(v.base, strings.TrimPrefix(path, tree))
			isLeftOut := path != tree && (entry.Name() == ".git" || slices.Contains(trees, path) || slices.Contains(ignored, present))
			switch {
			case isLeftOut && entry.IsDir():
				return filepath.SkipDir
			case !isLeftOut && !entry.IsDir():
				all = append(all, present)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}
