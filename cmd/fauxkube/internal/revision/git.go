package revision

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// checkout is a work tree of git. If there is none, root is empty and err says why.
type checkout struct {
	root string
	err  error
}

func checkoutOf(ctx context.Context, path string) checkout {
	folder := absolute(path)
	for !isFolder(folder) && folder != filepath.Dir(folder) {
		folder = filepath.Dir(folder)
	}
	root, err := checkout{root: folder}.git(ctx, nil, "rev-parse", "--show-toplevel")
	return checkout{root: filepath.FromSlash(strings.TrimSuffix(root, "\n")), err: err}
}

// git runs a command with further environment variables, and returns its output. It takes no lock, runs no hook, and
// downloads no large files.
func (c checkout) git(ctx context.Context, variables []string, args ...string) (string, error) {
	settings := []string{"-C", c.root, "-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "-c", "core.fsmonitor=false"}
	settings = append(settings, "-c", "core.hooksPath="+os.DevNull)
	command := exec.CommandContext(ctx, "git", append(settings, args...)...)
	command.Env = slices.Concat(os.Environ(), []string{"GIT_OPTIONAL_LOCKS=0", "GIT_LFS_SKIP_SMUDGE=1"}, variables)
	var complaint bytes.Buffer
	command.Stderr = &complaint
	output, err := command.Output()
	if err != nil && complaint.Len() > 0 {
		first, _, _ := strings.Cut(complaint.String(), "\n")
		return "", errors.New("git: " + first)
	}
	return string(output), err
}

// resolve returns the commit that a revision names.
func (c checkout) resolve(ctx context.Context, revision string) (string, error) {
	if c.err != nil {
		return "", fmt.Errorf("--from: %s is no folder, and the manifests are in no checkout of git (%w)", revision, c.err)
	}
	commit, err := c.git(ctx, nil, "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")
	if err == nil {
		return strings.TrimSpace(commit), nil
	}
	shallow, _ := c.git(ctx, nil, "rev-parse", "--is-shallow-repository")
	if strings.TrimSpace(shallow) == "true" {
		return "", fmt.Errorf("--from: this shallow clone does not have %s; fetch it with: %s", revision, c.fetchCommand(ctx, revision))
	}
	return "", fmt.Errorf("--from: %s is neither a folder nor a revision of the repository %s; git fetch may bring it", revision, c.root)
}

var (
	commitName = regexp.MustCompile(`^([0-9a-f]{40}|[0-9a-f]{64})$`)
	// shortName matches the names of commits as git abbreviates them.
	shortName = regexp.MustCompile(`^[0-9a-f]{7,}$`)
)

// fetchCommand returns the command that adds a revision to a shallow clone. Such a clone usually follows only one branch.
func (c checkout) fetchCommand(ctx context.Context, revision string) string {
	listed, _ := c.git(ctx, nil, "remote")
	remotes := strings.Fields(listed)
	remote, depth := "origin", "--depth=1"
	if len(remotes) > 0 && !slices.Contains(remotes, remote) {
		remote = remotes[0]
	}
	name := revision
	if end := strings.IndexAny(revision, "~^@"); end >= 0 {
		name, depth = revision[:end], "--unshallow"
	}
	_, absent := c.git(ctx, nil, "rev-parse", "--verify", "--quiet", "--end-of-options", cmp.Or(name, "HEAD")+"^{commit}")
	named, branch, _ := strings.Cut(name, "/")
	switch {
	case commitName.MatchString(name):
		return layout.Command("git", "fetch", depth, remote, name)
	case slices.Contains(remotes, named) && branch != "":
		return layout.Command("git", "fetch", depth, named, "+"+branch+":refs/remotes/"+name)
	case absent == nil, shortName.MatchString(name):
		return layout.Command("git", "fetch", "--unshallow", remote, "+refs/heads/*:refs/remotes/"+remote+"/*")
	}
	return layout.Command("git", "fetch", depth, remote, name+":"+name)
}

// export writes a commit to a temporary folder.
func (c checkout) export(ctx context.Context, name, commit string) (*Version, error) {
	temporary, err := os.MkdirTemp("", "fauxkube-from-")
	if err != nil {
		return nil, fmt.Errorf("--from: %w", err)
	}
	v := &Version{Name: name, base: c.root, root: filepath.Join(temporary, "tree"), temporary: temporary, commits: map[string]string{}}
	err = c.write(ctx, v, commit, v.root)
	for err == nil && len(v.charts) > 0 {
		err = v.addDependencies(v.charts[0])
	}
	if err != nil {
		v.Close()
		return nil, fmt.Errorf("--from: %s cannot be read: %w", name, err)
	}
	return v, nil
}

// write writes a commit to a folder, with its submodules.
func (c checkout) write(ctx context.Context, v *Version, commit, folder string) error {
	index := []string{"GIT_INDEX_FILE=" + filepath.Join(v.temporary, "index-"+commit)}
	if _, err := c.git(ctx, index, "read-tree", commit); err != nil {
		return err
	}
	if _, err := c.git(ctx, index, "checkout-index", "--all", "--prefix="+filepath.ToSlash(folder)+"/"); err != nil {
		return err
	}
	ignored, err := c.ignored(ctx)
	if err != nil {
		return err
	}
	v.commits[c.root] = commit
	v.untracked = append(v.untracked, ignored...)
	return c.complete(ctx, v, index, folder)
}

// complete writes the submodules that the work tree has checked out, and records the charts.
func (c checkout) complete(ctx context.Context, v *Version, index []string, folder string) error {
	const submoduleMode = "160000"
	entries, err := c.git(ctx, index, "ls-files", "-z", "--stage")
	if err != nil {
		return err
	}
	for entry := range strings.SplitSeq(entries, "\x00") {
		head, path, _ := strings.Cut(entry, "\t")
		words, inner := strings.Fields(head), checkout{root: filepath.Join(c.root, path)}
		if filepath.Base(path) == "Chart.yaml" {
			v.charts = append(v.charts, filepath.Dir(filepath.Join(c.root, path)))
		}
		if err := v.relink(filepath.Join(folder, path), words); err != nil {
			return err
		}
		if len(words) < 2 || words[0] != submoduleMode || !exists(filepath.Join(inner.root, ".git")) {
			continue
		}
		if err := inner.write(ctx, v, words[1], filepath.Join(folder, path)); err != nil {
			fetch := layout.Command("git", "-C", inner.root, "fetch", "origin", words[1])
			return fmt.Errorf("the submodule %s: %w; fetch its commit with: %s", path, err, fetch)
		}
	}
	return nil
}

// relink makes an absolute link into the present tree lead into the old one. entry is what git says about the path.
func (v *Version) relink(path string, entry []string) error {
	const linkMode = "120000"
	if len(entry) == 0 || entry[0] != linkMode {
		return nil
	}
	target, _ := os.Readlink(path) // Where git writes links as files, there is none.
	if !filepath.IsAbs(target) || !isBelow(absolute(target), v.base) {
		return nil
	}
	if err := os.Remove(path); err != nil {
		return err
	}
	return os.Symlink(v.inTree(absolute(target)), path)
}

// ignored returns the absolute paths of the files and folders that git ignores.
func (c checkout) ignored(ctx context.Context) ([]string, error) {
	return c.paths(ctx, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
}

// Ignored returns the absolute paths of the files and folders that git ignores in the checkout of the current folder, if there is one.
func Ignored(ctx context.Context) []string {
	c := checkoutOf(ctx, ".")
	if c.err != nil {
		return nil
	}
	all, _ := c.ignored(ctx) // Without them, the caller only looks at more files.
	return all
}
