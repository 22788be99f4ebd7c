package revision

import (
	"context"
	"fmt"
	"strconv"
	"strings"
)

// mergeBaseSuffix follows a revision to name the last commit that it shares with HEAD, as for git diff.
const mergeBaseSuffix = "..."

// resolve returns the commit that --from names.
func (c checkout) resolve(ctx context.Context, from string) (string, error) {
	if c.err != nil {
		return "", fmt.Errorf("--from: %s is no folder, and the manifests are in no checkout of git (%w)", from, c.err)
	}
	revision, other, wantsBase := strings.Cut(from, mergeBaseSuffix)
	if wantsBase && (revision == "" || other != "" && other != "HEAD") {
		return "", fmt.Errorf("--from: %s: want one revision before the dots, such as origin/main..., and none after them", from)
	}
	named := c.answer(ctx, nil, "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")
	commit := named
	if wantsBase && named != "" {
		commit = c.mergeBase(ctx, named)
	}
	switch {
	case commit != "":
		return commit, nil
	case c.answer(ctx, nil, "rev-parse", "--is-shallow-repository") == "true":
		return "", c.shallowError(ctx, revision, wantsBase)
	case named != "":
		return "", fmt.Errorf("--from: %s and HEAD have no commit in common; without the dots, %[1]s itself is the old version", revision)
	}
	return "", fmt.Errorf("--from: %s is neither a folder nor a revision of the repository %s; git fetch may bring it", revision, c.root)
}

func (c checkout) shallowError(ctx context.Context, revision string, wantsBase bool) error {
	const text = "--from: this shallow clone does not have %s; fetch it with: %s"
	if wantsBase {
		return fmt.Errorf(text, "the commit at which HEAD has left "+revision, c.fetchCommand(ctx, revision, "--unshallow"))
	}
	return fmt.Errorf(text, revision, c.fetchCommand(ctx, revision, "--depth=1"))
}

// commitOf returns the commit of a revision, or "". It fetches nothing.
func (c checkout) commitOf(ctx context.Context, revision string) string {
	return c.answer(ctx, []string{offline}, "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")
}

// mergeBase returns that of a commit and HEAD, or "". A shallow clone may have the parents of HEAD only in the commit's text.
func (c checkout) mergeBase(ctx context.Context, commit string) string {
	header, _, _ := strings.Cut(c.answer(ctx, nil, "cat-file", "commit", "HEAD"), "\n\n")
	if strings.Contains(header, "\nparent "+commit+"\n") {
		return commit
	}
	return c.answer(ctx, nil, "merge-base", "HEAD", commit)
}

// countLacked returns how many commits a revision lacks of the history of another.
func (c checkout) countLacked(ctx context.Context, revision, of string) int {
	count, _ := strconv.Atoi(c.answer(ctx, nil, "rev-list", "--count", revision+".."+of, "--")) // Both are known to exist.
	return count
}
