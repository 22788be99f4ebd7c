package download

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

var (
	wholeCommit = regexp.MustCompile(`^[0-9a-f]{40}$`)
	shortCommit = regexp.MustCompile(`^[0-9a-f]{7,39}$`)
	// ofCheckout matches the variables that tie git to the user's checkout, as in a hook, and those that print credentials.
	ofCheckout = regexp.MustCompile(`^GIT_(DIR|WORK_TREE|INDEX_FILE|COMMON_DIR|OBJECT_|ALTERNATE_|NAMESPACE|SHALLOW_|GRAFT_|TRACE|CURL_V)`)
)

// gitWith returns a git that talks only to servers, and asks no questions.
func gitWith(variables ...string) program {
	inherited := slices.DeleteFunc(os.Environ(), ofCheckout.MatchString)
	own := []string{"GIT_ALLOW_PROTOCOL=https:http:ssh:git", "GIT_TERMINAL_PROMPT=0"}
	return program{name: "git", environment: slices.Concat(inherited, own, variables)}
}

// gitClient lists the references of each repository once.
type gitClient struct{ listed map[string]references }

// references has the commit of each branch and tag, by its full name.
type references map[string]string

// get returns a folder with the files of a revision.
func (g *gitClient) get(ctx context.Context, r request) (string, error) {
	commit := r.Version
	if !wholeCommit.MatchString(commit) {
		all, err := g.list(ctx, r)
		if err != nil {
			return "", err
		}
		commit = all.resolve(r)
	}
	if commit == "" {
		return "", errors.New("the repository has no such branch or tag")
	}
	return cached("git "+r.public, commit, func(temporary string) (string, error) { return export(ctx, r.URL, commit, temporary) })
}

func (g *gitClient) list(ctx context.Context, r request) (references, error) {
	if all, known := g.listed[r.public]; known {
		return all, nil
	}
	out, err := gitWith("GIT_DIR="+os.DevNull).run(ctx, "ls-remote", "--", r.URL)
	if err != nil {
		return nil, err
	}
	all := references{}
	for line := range strings.Lines(out) {
		commit, name, _ := strings.Cut(strings.TrimSpace(line), "\t")
		all[strings.TrimSuffix(name, "^{}")] = commit // The commit of an annotated tag follows the tag.
	}
	if g.listed == nil {
		g.listed = map[string]references{}
	}
	g.listed[r.public] = all
	return all, nil
}

// resolve returns the commit of a request, or "". Names are tried in the order of gitrevisions(7).
func (all references) resolve(r request) string {
	name := cmp.Or(r.Version, "HEAD")
	commit := cmp.Or(all[name], all["refs/"+name], all["refs/tags/"+name], all["refs/heads/"+name], shortCommit.FindString(name))
	constraint, err := semver.NewConstraint(name)
	if err != nil || !r.MayBeRange {
		return commit
	}
	var highest *semver.Version
	for _, reference := range slices.Sorted(maps.Keys(all)) {
		version, err := r.versionOf(strings.TrimPrefix(reference, "refs/tags/"))
		if err == nil && constraint.Check(version) && (highest == nil || version.GreaterThan(highest)) {
			highest, commit = version, all[reference]
		}
	}
	return commit
}

// versionOf reads a tag as Argo CD does, or as Flux does (ParseVersion in fluxcd/pkg).
func (r request) versionOf(tag string) (*semver.Version, error) {
	if r.IsStrict {
		return semver.StrictNewVersion(strings.TrimPrefix(tag, "v"))
	}
	return semver.NewVersion(tag)
}

// export writes the files of a commit. Submodules and filters, such as Git LFS, are left out, because they contact other addresses.
func export(ctx context.Context, url, commit, temporary string) (string, error) {
	files, repository := filepath.Join(temporary, "files"), filepath.Join(temporary, "git")
	err := errors.Join(
		os.Mkdir(files, privateFolder),
		os.MkdirAll(filepath.Join(repository, "info"), privateFolder),
		os.WriteFile(filepath.Join(repository, "info", "attributes"), []byte("* -filter -text\n"), privateFile),
	)
	if err != nil {
		return "", err
	}
	git := gitWith("GIT_DIR="+repository, "GIT_WORK_TREE="+files)
	if err := fetchCommit(ctx, git, url, commit); err != nil {
		return "", err
	}
	if _, err := git.run(ctx, "-C", files, "read-tree", "--reset", "-u", "--no-recurse-submodules", commit); err != nil {
		return "", err
	}
	return files, removeOutwardLinks(files)
}

func fetchCommit(ctx context.Context, git program, url, commit string) error {
	if _, err := git.run(ctx, "init", "--quiet", "--template="); err != nil {
		return err
	}
	fetch := []string{"fetch", "--quiet", "--no-tags", "--no-recurse-submodules", "--no-auto-gc"}
	_, err := git.run(ctx, append(fetch, "--depth=1", "--", url, commit)...)
	if err != nil { // The commit is abbreviated, or the server gives only whole branches.
		_, err = git.run(ctx, append(fetch, "--", url, "refs/heads/*:refs/remotes/origin/*", "refs/tags/*:refs/tags/*")...)
	}
	return err
}

// removeOutwardLinks keeps only the symbolic links that lead to something in a folder.
func removeOutwardLinks(folder string) error {
	return filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type()&fs.ModeSymlink == 0 {
			return err
		}
		if target, err := filepath.EvalSymlinks(path); err == nil && outfile.IsWithin([]string{folder}, target) {
			return nil
		}
		return os.Remove(path)
	})
}
