package revision

import (
	"context"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

const (
	codeBehind    reports.Code = "branch-behind"
	codeNotAtHand reports.Code = "input-not-at-hand"
)

// gap says that an input is not the one that a version asks for.
type gap struct {
	// folder is the present path of what is affected.
	folder, text string
	// isRemote says that it is a dependency in a repository of charts.
	isRemote bool
}

// Gaps returns a note for each input that is not at hand, if it affects one of the paths that the present version uses.
func (v *Version) Gaps(used []string) (notes []reports.Note) {
	for _, g := range v.gaps {
		if g.isRemote && v.Downloads {
			continue
		}
		if slices.ContainsFunc(used, func(path string) bool { return isBelow(absolute(path), g.folder) }) {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeNotAtHand, Subject: g.text, Message: g.text})
		}
	}
	return notes
}

// Behind returns a note if the old version has commits that HEAD lacks. A shallow clone may not show that. v may be nil.
func (v *Version) Behind(ctx context.Context) []reports.Note {
	if v == nil || v.isPart {
		return nil
	}
	c, commit := checkout{root: v.base}, v.commits[v.base]
	if base := c.mergeBase(ctx, commit); base == "" || base == commit {
		return nil
	}
	const text = "HEAD is %s behind %s, so the change seems to undo that work; to judge only your own, use %s"
	count := units.Count(c.countLacked(ctx, "HEAD", commit), "commit")
	message := fmt.Sprintf(text, count, v.Name, "--from "+layout.Command(v.Name+mergeBaseSuffix))
	return []reports.Note{{Kind: reports.Remark, Code: codeBehind, Message: message}}
}
