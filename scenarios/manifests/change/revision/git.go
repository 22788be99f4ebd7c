package revision

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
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

// outermost returns the checkout of which this one is a submodule, unless the user works inside of the submodule.
func (c checkout) outermost(ctx context.Context) checkout {
	for c.err == nil && !isBelow(absolute("."), c.root) {
		outer := c.answer(ctx, nil, "rev-parse", "--show-superproject-working-tree")
		if outer == "" {
			break
		}
		c.root = filepath.FromSlash(outer)
	}
	return c
}

// Git returns a command for the checkout that has a folder. It drops the variables with which git tells a hook about its repository,
// because they would make that folder the root. They stay if only they say where the repository is.
func Git(ctx context.Context, folder string, args ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, "git", append([]string{"-C", folder}, args...)...)
	isFound := outfile.RepositoryOf(outfile.Resolved(folder)) != ""
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return isFound && slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_INDEX_FILE", "GIT_PREFIX"}, name)
	})
	return command
}

// offline is a variable that keeps a partial clone from fetching what it lacks.
const offline = "GIT_ALLOW_PROTOCOL=none"

// answer returns the output of a command without the last line end, or "" if it fails.
func (c checkout) answer(ctx context.Context, variables []string, args ...string) string {
	output, err := c.git(ctx, variables, args...)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(output, "\n")
}

// git runs a command with further environment variables, and returns its output. It takes no lock, runs no hook, and
// downloads no large files.
func (c checkout) git(ctx context.Context, variables []string, args ...string) (string, error) {
	return c.gitWithInput(ctx, "", variables, args...)
}

func (c checkout) gitWithInput(ctx context.Context, input string, variables []string, args ...string) (string, error) {
	settings := []string{"-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "-c", "core.fsmonitor=false"}
	settings = append(settings, "-c", "core.hooksPath="+os.DevNull)
	command := Git(ctx, c.root, append(settings, args...)...)
	command.Env = slices.Concat(command.Env, []string{"GIT_OPTIONAL_LOCKS=0", "GIT_LFS_SKIP_SMUDGE=1"}, variables)
	command.Stdin = strings.NewReader(input)
	var complaint bytes.Buffer
	command.Stderr = &complaint
	output, err := command.Output()
	if err != nil && complaint.Len() > 0 {
		first, _, _ := strings.Cut(complaint.String(), "\n")
		return "", errors.New("git: " + first)
	}
	return string(output), err
}

var (
	commitName = regexp.MustCompile(`^([0-9a-f]{40}|[0-9a-f]{64})$`)
	// shortName matches the names of commits as git abbreviates them.
	shortName = regexp.MustCompile(`^[0-9a-f]{7,}$`)
)

// fetchCommand returns the command that adds a revision to a shallow clone. Such a clone usually follows only one branch.
func (c checkout) fetchCommand(ctx context.Context, revision, depth string) string {
	listed, _ := c.git(ctx, nil, "remote")
	remotes := strings.Fields(listed)
	remote := "origin"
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

// Ignores reports whether git would ignore a file in the checkout of the current folder. The file need not exist.
func Ignores(ctx context.Context, file string) bool {
	c := checkoutOf(ctx, ".")
	path, err := filepath.Abs(file)
	return c.err == nil && err == nil && c.answer(ctx, nil, "check-ignore", "--", path) != ""
}
