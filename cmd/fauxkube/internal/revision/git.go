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

// git runs a command with further environment variables, and returns its output. It takes no lock, and downloads no large files.
func (c checkout) git(ctx context.Context, variables []string, args ...string) (string, error) {
	settings := []string{"-C", c.root, "-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "-c", "core.fsmonitor=false"}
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

var commitName = regexp.MustCompile(`^([0-9a-f]{40}|[0-9a-f]{64})$`)

// fetchCommand returns the command that adds a revision to a shallow clone.
func (c checkout) fetchCommand(ctx context.Context, revision string) string {
	listed, _ := c.git(ctx, nil, "remote")
	remotes := strings.Fields(listed)
	remote := "origin"
	if len(remotes) > 0 && !slices.Contains(remotes, remote) {
		remote = remotes[0]
	}
	named, branch, _ := strings.Cut(revision, "/")
	switch {
	case strings.ContainsAny(revision, "~^@"), len(revision) < 40 && commitName.MatchString(fmt.Sprintf("%040s", revision)):
		return "git fetch --unshallow"
	case commitName.MatchString(revision):
		return layout.Command("git", "fetch", "--depth=1", remote, revision)
	case slices.Contains(remotes, named) && branch != "":
		return layout.Command("git", "fetch", "--depth=1", named, branch+":refs/remotes/"+revision)
	}
	return layout.Command("git", "fetch", "--depth=1", remote, revision+":"+revision)
}

// export writes a commit to a temporary folder.
func (c checkout) export(ctx context.Context, name, commit string) (*Version, error) {
	temporary, err := os.MkdirTemp("", "fauxkube-from-")
	if err != nil {
		return nil, fmt.Errorf("--from: %w", err)
	}
	v := &Version{Name: name, base: c.root, root: filepath.Join(temporary, "tree"), temporary: temporary}
	if err := c.write(ctx, v, commit, v.root); err != nil {
		v.Close()
		return nil, fmt.Errorf("--from: %s cannot be read: %w", name, err)
	}
	return v, nil
}

// write writes a commit to a folder, with its submodules and the dependencies of its charts.
func (c checkout) write(ctx context.Context, v *Version, commit, folder string) error {
	index := []string{"GIT_INDEX_FILE=" + filepath.Join(v.temporary, "index-"+commit)}
	if _, err := c.git(ctx, index, "read-tree", commit); err != nil {
		return err
	}
	if _, err := c.git(ctx, index, "checkout-index", "--all", "--prefix="+filepath.ToSlash(folder)+"/"); err != nil {
		return err
	}
	return cmp.Or(c.writeSubmodules(ctx, v, index, folder), c.shareIgnored(ctx, v, folder))
}

// writeSubmodules writes those that the work tree has checked out.
func (c checkout) writeSubmodules(ctx context.Context, v *Version, index []string, folder string) error {
	const submoduleMode = "160000"
	entries, err := c.git(ctx, index, "ls-files", "-z", "--stage")
	for entry := range strings.SplitSeq(entries, "\x00") {
		head, path, _ := strings.Cut(entry, "\t")
		words, inner := strings.Fields(head), checkout{root: filepath.Join(c.root, path)}
		if err != nil || len(words) < 2 || words[0] != submoduleMode || !exists(filepath.Join(inner.root, ".git")) {
			continue
		}
		if err = inner.write(ctx, v, words[1], filepath.Join(folder, path)); err != nil {
			err = fmt.Errorf("the submodule %s: %w; fetch its commit %s", path, err, words[1])
		}
	}
	return err
}

// shareIgnored records what git ignores. It copies the dependencies of charts, because helm looks for them in the chart's folder.
func (c checkout) shareIgnored(ctx context.Context, v *Version, folder string) error {
	paths, err := c.git(ctx, nil, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	for path := range strings.SplitSeq(paths, "\x00") {
		if path == "" || err != nil {
			continue
		}
		present, old := filepath.Join(c.root, path), filepath.Join(folder, path)
		v.untracked = append(v.untracked, present)
		if isDependency(old) && !exists(old) {
			err = copyTo(old, present)
		}
	}
	return err
}

// isDependency reports whether a path is the folder charts of a chart, or an entry of it.
func isDependency(path string) bool {
	return slices.ContainsFunc([]string{path, filepath.Dir(path)}, func(charts string) bool {
		return filepath.Base(charts) == "charts" && exists(filepath.Join(charts, "..", "Chart.yaml"))
	})
}

func copyTo(to, from string) error {
	if isFolder(from) {
		return os.CopyFS(to, os.DirFS(from))
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return cmp.Or(os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(to, data, 0o600))
}
