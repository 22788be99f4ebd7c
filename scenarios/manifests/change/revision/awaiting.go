package revision

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// awaiting has what AwaitsChange has asked of git.
type awaiting struct {
	mutex sync.Mutex
	// edited is nil until a branch needs it.
	edited []string
	// isFollowed has the result of staysFollowed for each revision.
	isFollowed map[string]bool
}

// AwaitsChange reports whether a revision is a branch, and the change edits a folder that is deployed from it. Such a branch
// is expected to get the change later. It is false if the change switches to or from that branch.
func (v *Version) AwaitsChange(ctx context.Context, revision, folder string) bool {
	a := &v.awaiting
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.isFollowed == nil {
		a.isFollowed = map[string]bool{}
	}
	if _, known := a.isFollowed[revision]; !known {
		a.isFollowed[revision] = v.staysFollowed(ctx, strings.TrimPrefix(revision, "refs/heads/"))
	}
	if !a.isFollowed[revision] {
		return false
	}
	if a.edited == nil {
		a.edited, _ = v.Changes(ctx) // The drill reports that error.
	}
	return slices.ContainsFunc(a.edited, func(file string) bool { return isBelow(absolute(file), absolute(folder)) })
}

// staysFollowed reports whether a branch exists, and no edited line of an old file has it as a revision.
func (v *Version) staysFollowed(ctx context.Context, branch string) bool {
	c := v.pinned.checkout
	old := v.commits[c.root]
	if old == "" || isExpression(branch) || c.tipOf(ctx, branch) == "" {
		return false
	}
	naming := `([Rr]evision|[Bb]ranch|[Rr]ef)[^ :=]*[:=] *["']?(refs/heads/)?` + regexp.QuoteMeta(branch) + `["']?($|[ ,}])`
	switching, err := c.paths(ctx, "diff-index", "-z", "--name-only", "--no-textconv", "-M", "--diff-filter=MR", "-G"+naming, old, "--")
	return err == nil && len(switching) == 0
}
