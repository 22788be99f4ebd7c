package revision

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"sync"
)

// pinned has the revisions that units of Argo CD and Flux have asked for.
type pinned struct {
	checkout checkout
	mutex    sync.Mutex
	// folders has the result of findPinned for each revision.
	folders map[string]string
}

// Pinned returns a folder with the files that the checkout in root has at a tag, commit or branch. It returns root for the branch
// that the change goes to, and "" if the revision is not at hand.
func (v *Version) Pinned(ctx context.Context, root, revision string) string {
	p := &v.pinned
	if withoutAnyLink(absolute(root)) != p.checkout.root {
		return ""
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	folder, known := p.folders[revision]
	if !known {
		folder = v.findPinned(ctx, revision)
		p.folders[revision] = folder
	}
	if folder == p.checkout.root {
		return root
	}
	return folder
}

func (v *Version) findPinned(ctx context.Context, revision string) string {
	if isExpression(revision) {
		return ""
	}
	c := v.pinned.checkout
	branch := strings.TrimPrefix(revision, "refs/heads/")
	target := v.targetBranch(ctx)
	if slices.Contains([]string{target, c.branchOf(ctx, "HEAD"), c.branchOf(ctx, "origin/HEAD")}, branch) {
		return c.root
	}
	commit := c.tipOf(ctx, branch)
	if commit != "" && target == "" && v.mayGoTo(ctx, commit) {
		return ""
	}
	commit = cmp.Or(commit, c.commitOf(ctx, revision))
	if commit == "" || v.temporary == "" {
		return ""
	}
	files, err := c.export(ctx, revision, commit, v.temporary)
	if err != nil {
		return ""
	}
	v.gaps = append(v.gaps, files.gaps...)
	return files.root
}

// isExpression reports whether git would read a name as more than that of a revision.
func isExpression(name string) bool {
	return strings.ContainsAny(name, "~^:*? {") || strings.Contains(name, "..")
}

// targetBranch returns the branch that the change goes to, if --from or the job of GitHub or GitLab names it.
func (v *Version) targetBranch(ctx context.Context) string {
	c := v.pinned.checkout
	name, _, _ := strings.Cut(v.Name, mergeBaseSuffix)
	if end := strings.IndexAny(name, "~^"); end >= 0 {
		name = name[:end]
	}
	branch := c.branchOf(ctx, name)
	if branch == c.branchOf(ctx, "HEAD") && branch != "main" && branch != "master" { // It may be merged into any other.
		branch = ""
	}
	return cmp.Or(branch, os.Getenv("GITHUB_BASE_REF"), os.Getenv("CI_MERGE_REQUEST_TARGET_BRANCH_NAME"))
}

// mayGoTo reports whether the tip of a branch has as much of the old version's history as the default branch.
func (v *Version) mayGoTo(ctx context.Context, tip string) bool {
	c := v.pinned.checkout
	old := cmp.Or(v.commits[c.root], "HEAD")
	usual := cmp.Or(c.commitOf(ctx, "refs/remotes/origin/HEAD"), c.tipOf(ctx, "main"), c.tipOf(ctx, "master"))
	return usual == "" || c.countLacked(ctx, tip, old) <= c.countLacked(ctx, usual, old)
}

// branchOf returns the branch that a name stands for, without its remote, or "".
func (c checkout) branchOf(ctx context.Context, name string) string {
	full := c.answer(ctx, []string{offline}, "rev-parse", "--verify", "--quiet", "--symbolic-full-name", "--end-of-options", name)
	if rest, isRemote := strings.CutPrefix(full, "refs/remotes/"); isRemote {
		_, branch, _ := strings.Cut(rest, "/")
		return branch
	}
	if branch, isLocal := strings.CutPrefix(full, "refs/heads/"); isLocal {
		return branch
	}
	return ""
}

// tipOf returns the commit of a branch, or "". That of the remote is the one that is deployed.
func (c checkout) tipOf(ctx context.Context, branch string) string {
	return cmp.Or(c.commitOf(ctx, "refs/remotes/origin/"+branch), c.commitOf(ctx, "refs/heads/"+branch))
}
