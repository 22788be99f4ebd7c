package project

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"reflect"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
)

// Change is two versions of a repository.
type Change struct {
	Old, Present *Tree
	// Edited are the absolute paths of the files that differ, in both versions.
	Edited []string
}

// UpdateTargets gives both versions of a project the targets that init would write for them, and returns notes about the changed ones
// that it leaves out. The boundary must be enforced. old may be nil.
func (c Change) UpdateTargets(ctx context.Context, b *Boundary, p, old *Project) (notes []reports.Note) {
	if len(c.Edited) == 0 {
		return nil
	}
	c.Present.edited = c.Edited
	before := &contents{}
	given := p.Targets
	if old.IsReadable() {
		before = searchIn(ctx, b, c.Old, old.Targets, p.Discover.Except)
		given = before.carriedInto(p, old)
	}
	after := searchIn(ctx, b, c.withoutIncomplete(ctx), given, p.Discover.Except)
	c.addBroken(ctx, before, after)
	after.dropPartsOfIncomplete(ctx)
	notes = append(notes, after.dropUnlistedUnits()...)
	p.Targets = nil
	for _, t := range after.targets {
		wasTouched := func(earlier *candidate) bool { return t.Name == earlier.Name && c.touches(earlier) }
		t.Search.Touched = c.touches(t) || slices.ContainsFunc(before.targets, wasTouched)
		p.Targets = append(p.Targets, t.Target)
	}
	if !slices.ContainsFunc(after.targets, (*candidate).isGitOpsRoot) { // Otherwise nothing seems to deploy them.
		for _, t := range after.idle {
			p.Idle = append(p.Idle, t.Target)
		}
	}
	if old.IsReadable() {
		c.updateOld(p, old, before, &Project{Targets: given})
	}
	for _, t := range after.unreadable {
		if c.touches(t) {
			message := t.Name + " is not judged, because it is no target and cannot be read: " + layout.OneLine(t.err.Error())
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeLeftOut, Subject: t.Name, Message: message})
		}
	}
	return notes
}

// withoutIncomplete returns the present version, in which a new kustomization is unreadable if it lacks an ignored file.
// No old version would excuse that.
func (c Change) withoutIncomplete(ctx context.Context) *Tree {
	present := *c.Present
	present.Load = func(t *Target) (manifests.Outline, error) {
		outline, err := c.Present.Load(t)
		wasThere := func(name string) bool { return c.Old.has(path.Join(t.Kustomize[0], name)) }
		isNew := len(t.Kustomize) == 1 && !slices.ContainsFunc(konfig.RecognizedKustomizationFileNames(), wasThere)
		if isNew && lacksIgnoredFile(ctx, err) {
			return manifests.Outline{}, err
		}
		return outline, err
	}
	return &present
}

// addBroken makes targets of unreadable new kustomizations and tests of charts, of charts with a newly broken template, and of the
// folders without a workload that the change has made unreadable. Their errors then count.
func (c Change) addBroken(ctx context.Context, before, after *contents) {
	after.unreadable = slices.DeleteFunc(after.unreadable, func(t *candidate) bool {
		isNew := len(t.Kustomize) > 0 && !slices.ContainsFunc(t.own, c.Old.has) || t.IsTest() && !c.Old.has(t.Values[0])
		needsOutsideInput := errors.As(t.err, new(*api.ErrNotServed)) || lacksIgnoredFile(ctx, t.err)
		wasBroken := func(old *candidate) bool { return old.Chart == t.Chart && old.hasBrokenTemplate() }
		isNewlyBroken := t.hasBrokenTemplate() && !slices.ContainsFunc(before.unreadable, wasBroken)
		isBroken := c.touches(t) && (isNew || isNewlyBroken || slices.Contains(before.idleNames(), t.Name)) && !needsOutsideInput
		if isBroken && !slices.ContainsFunc(after.targets, (*candidate).isGitOpsRoot) { // Otherwise nothing seems to deploy it.
			after.targets = append(after.targets, t)
			makeNamesUnique(after.targets)
			after.markFound()
			return true
		}
		return false
	})
}

// dropPartsOfIncomplete drops the new targets that are only the files of a kustomization which lacks an ignored file.
// They would fail for what it generates.
func (c *contents) dropPartsOfIncomplete(ctx context.Context) {
	for _, whole := range c.unreadable {
		isPart := func(t *candidate) bool { return t.isFallback && !t.isGiven && t.folder == whole.folder }
		if slices.ContainsFunc(c.targets, isPart) && lacksIgnoredFile(ctx, whole.err) {
			c.targets = slices.DeleteFunc(c.targets, isPart)
		}
	}
}

// dropUnlistedUnits drops the new targets whose units cannot be read alone, and that are below a kustomization of another root.
// They need the sources and units of that root, which does not list them.
func (c *contents) dropUnlistedUnits() (notes []reports.Note) {
	roots := slices.Clone(c.targets)
	c.targets = slices.DeleteFunc(c.targets, func(t *candidate) bool {
		isAbove := func(root *candidate) bool { return root != t && root.isGitOpsRoot() && root.buildsAbove(t.folder) }
		isUnlisted := !t.isGiven && t.isGitOpsRoot() && t.err != nil && slices.ContainsFunc(roots, isAbove)
		if isUnlisted {
			message := t.Name + " is not judged, because no target deploys its units; check that a kustomization lists them"
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeLeftOut, Subject: t.Name, Message: message})
		}
		return isUnlisted
	})
	return notes
}

// buildsAbove reports whether a candidate reads the kustomization of a folder's parent.
func (c *candidate) buildsAbove(f *folder) bool {
	isRead := func(name string) bool {
		file := path.Join(path.Dir(f.path), name)
		return f.tree.has(file) && c.files[f.tree.resolved(file)]
	}
	return slices.ContainsFunc(konfig.RecognizedKustomizationFileNames(), isRead)
}

// lacksIgnoredFile reports whether an error is about a missing file that git ignores.
func lacksIgnoredFile(ctx context.Context, err error) bool {
	missing, ok := errors.AsType[*format.Error](err)
	return ok && errors.Is(missing, fs.ErrNotExist) && revision.Ignores(ctx, missing.File)
}

// carriedInto returns the entries of the present file, updated with what the search has found or dropped in the old version. A target
// that was found there stays a target, so a change that breaks it fails.
func (c *contents) carriedInto(p, old *Project) []Target {
	given := slices.DeleteFunc(slices.Clone(p.Targets), func(t Target) bool {
		wasKept := slices.ContainsFunc(c.targets, func(earlier *candidate) bool { return earlier.isGiven && earlier.Name == t.Name })
		return !wasKept && reflect.DeepEqual(old.Target(t.Name), &t)
	})
	listed := slices.Clone(given)
	for _, earlier := range c.targets {
		isListed := func(t Target) bool {
			return t.Name == earlier.Name || earlier.hasInputsOf(&candidate{Target: t})
		}
		if earlier.Search.Found && !slices.ContainsFunc(listed, isListed) {
			given = append(given, earlier.Target)
		}
	}
	return given
}

// updateOld sets the targets of the old version. A found target without a predecessor gets the same entry in both versions, so that it
// can be compared.
func (c Change) updateOld(p, old *Project, before *contents, given *Project) {
	old.Targets = nil
	for _, t := range before.targets {
		t.Search.Replaced = given.Target(t.Name) != nil && p.Target(t.Name) == nil
		t.Search.Emptied = t.Search.Replaced && !slices.ContainsFunc(t.own, c.Present.has)
		old.Targets = append(old.Targets, t.Target)
	}
	for _, t := range p.Targets {
		if t.Search.Found && p.Predecessor(&t, old) == nil {
			old.Targets = append(old.Targets, t)
		}
	}
}

func (c Change) touches(t *candidate) bool {
	isEdited := func(file string) bool { return slices.Contains(c.Edited, t.folder.tree.resolved(file)) }
	isRead := func(file string) bool {
		return t.files[file] || t.Chart != "" && isBelow(file, t.folder.tree.resolved(t.Chart))
	}
	return slices.ContainsFunc(slices.Concat(t.own, t.Values), isEdited) || slices.ContainsFunc(c.Edited, isRead)
}
