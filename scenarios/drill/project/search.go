package project

import (
	"bytes"
	"context"
	"maps"
	"path"
	"regexp"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
)

// search is a discovery in a version that already has targets, which are called given. Given folders of plain manifests are searched
// again, because their files may have been regrouped. The other given targets are roots from the start.
type search struct {
	discovery
	given []*candidate
}

// searchIn returns the given targets that stay, in their order, and then the found ones.
func searchIn(ctx context.Context, b *Boundary, tree *Tree, targets []Target, except []string) *contents {
	root := tree.readFolder(".", revision.Ignored(ctx))
	s := &search{discovery: discovery{boundary: b, load: tree.Load}, given: givenCandidates(root, targets, except)}
	root.hide(except)
	candidates := candidatesIn(root)
	s.followMovedCharts(candidates)
	for _, c := range s.given {
		if c.isFixed || len(c.Files) == 0 && len(c.own) > 0 {
			s.addGiven(c, candidates)
		}
	}
	s.add(ctx, slices.DeleteFunc(candidates, func(c *candidate) bool { return s.skips(c) || c.hasValuesIn(except) }))
	kept := slices.DeleteFunc(slices.Clone(s.given), func(c *candidate) bool { return !s.keeps(c) })
	found := &contents{}
	found.choose(append(kept, slices.DeleteFunc(s.roots, func(c *candidate) bool { return c.isGiven })...))
	makeNamesUnique(found.targets)
	found.markFound()
	return found
}

// followMovedCharts recognizes a listed chart that has moved to another folder. It stays a target, even if another chart depends on it.
func (s *search) followMovedCharts(candidates []*candidate) {
	for _, c := range candidates {
		wasIt := func(given *candidate) bool { return path.Base(given.Chart) == path.Base(c.Chart) && !given.exists() }
		if c.Chart != "" && c.Chart != "." && !c.isExample && slices.ContainsFunc(s.given, wasIt) {
			c.isFallback = false
		}
	}
}

// hide takes some paths out of the folder and those below it.
func (f *folder) hide(paths []string) {
	for _, inner := range f.all() {
		count := len(inner.manifests)
		inner.manifests = slices.DeleteFunc(inner.manifests, func(m manifest) bool { return isBelowAny(m.path, paths) })
		inner.hasHidden = inner.hasHidden || len(inner.manifests) < count
		if file := inner.chart + inner.kustomization; file != "" && isBelowAny(file, paths) {
			*inner = folder{tree: f.tree, path: inner.path, folders: inner.folders, hasHidden: true}
		}
	}
}

func (c *candidate) hasValuesIn(paths []string) bool {
	return len(c.Values) > 0 && areBelow(c.Values, paths)
}

// addGiven makes a given target a root, and loads it without its cluster to learn which files it deploys. A listed chart that can deploy
// no other files is not rendered.
func (s *search) addGiven(c *candidate, candidates []*candidate) {
	s.roots = append(s.roots, c)
	c.mayDeployOthers = slices.ContainsFunc(candidates, func(other *candidate) bool { return other.mayDeployOthers && c.overlaps(other) })
	origins := c.Origins()
	if len(origins) == 0 || slices.Equal(origins, []string{c.Chart}) && !c.mayDeployOthers && !c.Search.Found {
		return
	}
	local := c.Target
	local.Cluster = ""
	local.Prune = ""
	local.SkipSources = append(slices.Clip(c.SkipSources), "remote")
	c.reading = s.read(&local)
}

// samplePath matches the paths of documentation and test fixtures. A folder named test is often an environment, so it does not match.
var samplePath = regexp.MustCompile(`(?i)(^|/)_?(docs?|examples?|samples?|templates?|tests|e2e|(test[_-]|_)?fixtures_*|skeleton)/|` +
	`[._-](example|sample|template|tmpl)\.\w+$`)

// isSample reports whether a candidate consists of documentation or test fixtures, to judge by its paths.
func (c *candidate) isSample() bool { return c.consistsOf(samplePath.MatchString) }

// consistsOf reports whether a function is true for all of a candidate's own files, or for its file of values.
func (c *candidate) consistsOf(is func(file string) bool) bool {
	return !slices.ContainsFunc(c.own, func(file string) bool { return !is(file) }) || len(c.Values) > 0 && is(c.Values[0])
}

var hasPlaceholder = regexp.MustCompile(`(?m)^[ -]*(image|name|namespace|replicas|host): [^#\n]*(\$\{?[A-Z]|\{\{|<[\w -]+>|__[A-Z])`)

// needsValues reports whether manifests have a placeholder. The descriptions in definitions can look like one.
func needsValues(text []byte) bool {
	return slices.ContainsFunc(bytes.Split(text, []byte("\n---")), func(document []byte) bool {
		return hasPlaceholder.Match(document) && !bytes.Contains(document, []byte("\nkind: CustomResourceDefinition"))
	})
}

// skips reports whether the search ignores a candidate: it is listed already, is a sample, seems retired, or has placeholders.
func (s *search) skips(c *candidate) bool {
	isListed := func(root *candidate) bool {
		if c.Chart != "" {
			return path.Join(root.Chart) == c.Chart && (c.isSpareTest() || areBelow(c.Values, root.Values))
		}
		return len(c.Kustomize) > 0 && slices.Contains(root.Kustomize, c.Kustomize[0])
	}
	if slices.ContainsFunc(s.roots, isListed) || c.Chart != "" && c.isFallback {
		return true
	}
	if len(c.Values) == 0 && slices.ContainsFunc(s.given, c.overlaps) {
		return false
	}
	isUnused := func(file string) bool { return samplePath.MatchString(file) || c.isRetired(file) }
	isUnfilled := func(file string) bool { return !c.mayDeployOthers && needsValues(c.folder.tree.text(file)) }
	return c.consistsOf(isUnused) || slices.ContainsFunc(c.own, isUnfilled)
}

// isRetired reports whether a file is in a folder with a name such as archive or backup. A word does not count if the application has it
// in its name, as the CronJob db-backup does.
func (c *candidate) isRetired(file string) bool {
	isUnexplained := func(word string) bool { return !c.isNamedWith(word) }
	return slices.ContainsFunc(RetiredWords(path.Dir(file)), isUnexplained)
}

// isNamedWith reports whether the chart of a candidate, or one of its workloads, has a word in its name.
func (c *candidate) isNamedWith(word string) bool {
	hasWord := func(name string) bool { return slices.Contains(RetiredWords(name), word) }
	if c.Chart != "" {
		return hasWord(c.folder.tree.headOf(c.folder.chart).Name)
	}
	isSuch := func(h head) bool { return h.isWorkload() && hasWord(h.Metadata.Name) }
	return slices.ContainsFunc(slices.Concat(c.own, c.Kustomize), func(name string) bool { return c.index.has(name, isSuch) })
}

// keeps decides whether a given target stays.
func (s *search) keeps(c *candidate) bool {
	switch {
	case c.isFixed:
		return true
	case !c.exists():
		return !c.Search.Found // A warning asks the user to remove the entry.
	case len(c.own) == 0:
		return !s.markSuccessors(c, func(r *candidate) bool { return !r.isGiven && areBelow(r.own, c.Origins()) }) && !c.Search.Found
	case len(c.Files) > 0:
		return s.keepsFiles(c)
	case !slices.Contains(s.roots, c):
		return !s.markSuccessors(c, c.isDeployedBy)
	}
	return c.outline.Units > 0 || !slices.ContainsFunc(s.roots, func(r *candidate) bool { return r.mayReplace(c) && c.isDeployedBy(r) })
}

// keepsFiles decides whether a given target of plain manifests stays. It does not if the roots deploy all its files in another form. If
// it stays, the roots that repeat it are dropped.
func (s *search) keepsFiles(c *candidate) bool {
	isLost := func(file string) bool {
		isBuilt := slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(file)) // The target can no longer read it.
		return !slices.ContainsFunc(s.roots, func(r *candidate) bool { return (isBuilt || r.mayReplace(c)) && r.has(file) })
	}
	i := slices.IndexFunc(s.roots, c.hasInputsOf)
	if i < 0 && !slices.ContainsFunc(c.own, isLost) {
		return !s.markSuccessors(c, func(r *candidate) bool { return slices.ContainsFunc(c.own, r.has) })
	}
	if i >= 0 {
		c.learnFrom(s.roots[i])
	}
	repeats := func(r *candidate) bool { return !r.isGiven && (c.hasInputsOf(r) || !r.isSuccessor && c.overlaps(r)) }
	s.roots = append(slices.DeleteFunc(s.roots, repeats), c)
	return true
}

func (c *candidate) has(file string) bool { return slices.Contains(c.own, file) || c.deploys(file) }

// mayReplace reports whether a root may take the place of a given target. A listed overlay does not replace its listed base, because the
// user wants both.
func (c *candidate) mayReplace(given *candidate) bool {
	return !c.isGiven || c.isGitOpsRoot() || given.Search.Found && !c.overlaps(given)
}

// learnFrom copies the result of loading a candidate with the same inputs. It also copies the settings for sources, which a folder needs
// once it gets its first unit.
func (c *candidate) learnFrom(same *candidate) {
	c.reading = same.reading
	c.mayDeployOthers = same.mayDeployOthers
	if len(c.Sources)+len(c.SkipSources) == 0 && len(same.outline.OtherClusters) == 0 {
		c.Sources = same.Sources
		c.SkipSources = same.SkipSources
	}
}

// markSuccessors marks the roots that replace a given target, and reports whether there are any. A root with the same name takes over its
// settings.
func (s *search) markSuccessors(c *candidate, isSuccessor func(*candidate) bool) (hasSuccessor bool) {
	for _, r := range s.roots {
		if !isSuccessor(r) {
			continue
		}
		hasSuccessor = true
		r.isSuccessor = true
		if !r.isGiven && r.Name == c.Name {
			r.CreateNamespaces = c.CreateNamespaces // Otherwise a misspelled namespace would be created.
			sources := maps.Collect(maps.All(r.Sources))
			maps.Copy(sources, c.Sources)
			r.Sources = sources
		}
	}
	return hasSuccessor
}

// markFound fills in Target.Search for the targets that were not given.
func (c *contents) markFound() {
	hasGitOps := slices.ContainsFunc(c.targets, (*candidate).isGitOpsRoot)
	for _, t := range c.targets {
		if !t.isGiven {
			t.AllowEmpty = true
			t.Search = Search{Found: true, Stray: !t.isSuccessor && (t.isFallback || hasGitOps && !t.isGitOpsRoot())}
			t.Search.Base = t.isFallback && len(t.Kustomize) > 0 && !hasGitOps
		}
	}
}
