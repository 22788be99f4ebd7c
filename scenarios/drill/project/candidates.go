package project

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// candidate is a kustomization, a chart with some values, or a set of manifests that could become a target. It does so unless another
// candidate deploys its files.
type candidate struct {
	Target
	folder *folder
	// own are the files that define it: its kustomization, its Chart.yaml, or its manifests.
	own []string
	// mayDeployOthers says that it seems to have objects of Argo CD or Flux.
	mayDeployOthers bool
	// deploysOwnFolder says that it is an Application for the kustomization beside it.
	deploysOwnFolder bool
	// isFallback says that it becomes a target only if no other candidate deploys it and it has a workload. It is either a part of
	// another candidate, which may be unreadable, or it seems to be out of use.
	isFallback bool
	// isExample says that its values are used only if its chart cannot be rendered with any others.
	isExample bool
	// index is that of the repository, if the candidate was found in it.
	index *index
	// isGiven says that it was a target before the search. isFixed says that the search may not replace it, for example because the user
	// has edited its entry.
	isGiven, isFixed bool
	// isSuccessor says that it takes over files of a given target that the search drops.
	isSuccessor bool

	reading
}

// index records which files of a repository refer to which others, by path. Building it renders nothing.
type index struct {
	// included are the paths that kustomizations and charts use. patches are those among them that patch or generate objects.
	included, patches map[string]bool
	// named are the folders that objects of Argo CD and Flux in other folders deploy.
	named   map[string]bool
	parts   map[string][]string
	objects map[string][]head
	// dormant are the paths to which a suspended unit or a comment leads.
	dormant []string
}

func newIndex(root *folder) *index {
	x := &index{map[string]bool{}, map[string]bool{}, map[string]bool{}, map[string][]string{}, map[string][]head{}, nil}
	for _, f := range root.all() {
		parts, patches := f.parts()
		x.parts[f.path] = parts
		for _, name := range slices.Concat(parts, patches) {
			x.included[name] = true
		}
		for _, name := range patches {
			x.patches[name] = true
		}
		for _, m := range f.manifests {
			x.objects[m.path] = m.objects
		}
		for _, h := range f.objects() {
			name := path.Clean(h.Spec.Path + h.Spec.Source.Path)
			if h.deploysOthers() && h.Metadata.Name != "flux-system" && !isBelow(f.path, name) {
				x.named[name] = true
			}
		}
	}
	x.dormant = x.dormantPaths(root)
	return x
}

func isBelow(name, folder string) bool {
	return folder == "." || strings.HasPrefix(name+"/", folder+"/")
}

func isBelowAny(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return isBelow(name, path.Clean(folder)) })
}

func areBelow(names, folders []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !isBelowAny(name, folders) })
}

// has reports whether a kustomization or its parts have a certain object.
func (x *index) has(folder string, is func(head) bool) bool {
	reached := []string{folder}
	for i := 0; i < len(reached); i++ {
		if slices.ContainsFunc(x.objects[reached[i]], is) {
			return true
		}
		for _, part := range x.parts[reached[i]] {
			if !slices.Contains(reached, part) {
				reached = append(reached, part)
			}
		}
	}
	return false
}

// candidatesIn returns the candidates below a folder. Those that are likely to deploy others come first.
func candidatesIn(root *folder) []*candidate {
	x := newIndex(root)
	all := append(x.candidates(root, false), chartCandidates(root, x.included)...)
	for _, c := range all {
		c.index = x
	}
	slices.SortStableFunc(all, func(a, b *candidate) int { return cmp.Compare(x.rank(a), x.rank(b)) })
	return all
}

// rank orders the candidates so that those come first that are likely to deploy others: GitOps roots from the top down, then overlays and
// charts, then plain manifests, and then fallbacks.
func (x *index) rank(c *candidate) int {
	const step = 1000 // No folder is as deep.
	depth := strings.Count(c.folder.path, "/")
	switch {
	case c.isFallback && len(c.Files) > 0:
		return 5 * step
	case c.isFallback:
		return 4*step + depth
	case c.Chart == ".": // It seems to have all objects of the repository if it reads files.
	case c.mayDeployOthers && x.isNamed(c.folder.path):
		return step + depth
	case c.mayDeployOthers:
		return depth
	case len(c.Files) == 0:
		return 2 * step
	}
	return 3 * step
}

func (x *index) isNamed(folder string) bool {
	return folder != "." && (x.named[folder] || x.isNamed(path.Dir(folder)))
}

// candidates returns the kustomizations and plain manifests in a folder and below it. inOverlay says that a parent folder has a
// kustomization.
func (x *index) candidates(f *folder, inOverlay bool) (all []*candidate) {
	switch {
	case f.kustomization != "":
		all = slices.Concat(x.ownApplication(f), x.overlay(f), x.looseFiles(f))
	case inOverlay && !slices.ContainsFunc(f.objects(), head.deploysOthers):
		all = x.looseFiles(f)
	case f.path != "." && x.isOneApplication(f):
		return plainCandidates(f, f.all(), nil)
	default:
		all = slices.Concat(x.cluster(f), plainCandidates(f, []*folder{f}, x.included), x.looseFiles(f))
	}
	for _, inner := range f.folders {
		all = append(all, x.candidates(inner, inOverlay || f.kustomization != "" && f.path != ".")...)
	}
	return all
}

// overlay returns the candidate for a folder's kustomization. Components, and bases that deploy no workload, have none.
func (x *index) overlay(f *folder) []*candidate {
	c := &candidate{
		Target: Target{Name: nameOf(f.path), Kustomize: Paths{f.path}},
		folder: f, own: []string{f.kustomization}, mayDeployOthers: x.has(f.path, head.deploysOthers), isFallback: x.included[f.path],
	}
	if f.tree.headOf(f.kustomization).Kind == "Component" || c.isFallback && !c.mayDeployOthers && !x.has(f.path, head.isWorkload) {
		return nil
	}
	return []*candidate{c}
}

// ownApplication returns a candidate for the one Application that deploys the kustomization beside it, if nothing lists either.
func (x *index) ownApplication(f *folder) []*candidate {
	own := slices.DeleteFunc(slices.Clone(f.manifests), func(m manifest) bool {
		deploysIt := func(h head) bool { return h.deploysFolder(f.path) }
		return x.included[m.path] || x.patches[m.path] || !slices.ContainsFunc(m.objects, deploysIt)
	})
	if len(own) != 1 || x.included[f.path] {
		return nil
	}
	c := plainCandidate(f, own)
	c.Name = strings.TrimSuffix(own[0].path, path.Ext(own[0].path))
	c.Files = Paths{own[0].path}
	c.deploysOwnFolder = true
	return []*candidate{c}
}

// looseFiles returns a candidate for the files of a folder with a workload, in case no kustomization deploys them.
func (x *index) looseFiles(f *folder) []*candidate {
	if !slices.ContainsFunc(f.manifests, func(m manifest) bool { return !x.patches[m.path] && m.hasWorkload() }) {
		return nil
	}
	all := plainCandidates(f, []*folder{f}, x.patches)
	for _, c := range all {
		c.isFallback = true
	}
	return all
}

// isOneApplication reports whether the folder and those below it have only plain manifests, and no object twice.
func (x *index) isOneApplication(f *folder) bool {
	seen := map[objectKey]bool{}
	for _, inner := range f.all() {
		isIncluded := slices.ContainsFunc(inner.manifests, func(m manifest) bool { return x.included[m.path] })
		if inner.chart+inner.kustomization != "" || isIncluded || inner != f && slices.Contains(x.dormant, inner.path) {
			return false
		}
		for _, h := range inner.objects() {
			if seen[h.key()] && h.Kind != "Namespace" || h.deploysOthers() {
				return false
			}
			seen[h.key()] = true
		}
	}
	return !slices.ContainsFunc(f.all(), (*folder).hasOthers) || slices.ContainsFunc(f.folders, (*folder).hasOnlyConfiguration)
}

// plainCandidates returns one candidate for the manifests of some folders. A file that repeats a workload of an earlier file is an
// alternative to it, and gets a further candidate. The files in without are skipped.
func plainCandidates(f *folder, folders []*folder, without map[string]bool) (all []*candidate) {
	var chosen, alternatives []manifest
	for _, inner := range folders {
		for _, m := range inner.manifests {
			switch {
			case without[m.path]:
			case slices.ContainsFunc(chosen, m.competesWith):
				alternatives = append(alternatives, m)
			default:
				chosen = append(chosen, m)
			}
		}
	}
	if len(chosen) > 0 {
		all = append(all, plainCandidate(f, chosen))
	}
	for _, m := range alternatives {
		c := plainCandidate(f, append(slices.DeleteFunc(slices.Clone(chosen), m.competesWith), m))
		c.Name = strings.TrimSuffix(m.path, path.Ext(m.path))
		c.own = []string{m.path}
		all = append(all, c)
	}
	return all
}

// plainCandidate returns a candidate that lists folders where possible, and single files where -f would read too much from their folder.
func plainCandidate(f *folder, manifests []manifest) *candidate {
	c := &candidate{Target: Target{Name: nameOf(f.path)}, folder: f}
	for _, m := range manifests {
		c.own = append(c.own, m.path)
		c.mayDeployOthers = c.mayDeployOthers || slices.ContainsFunc(m.objects, head.deploysOthers)
	}
	isWhole := true
	for _, inner := range f.all() {
		files := slices.DeleteFunc(slices.Clone(c.own), func(file string) bool { return path.Dir(file) != inner.path })
		hasOnlyThese := len(files) == len(inner.manifests) && !inner.hasOthers()
		if hasOnlyThese && len(files) > 0 {
			files = []string{inner.path}
		}
		c.Files = append(c.Files, files...)
		isWhole = isWhole && hasOnlyThese
	}
	if isWhole && !slices.Equal(c.Files, Paths{f.path}) {
		c.Files = Paths{f.path}
		c.Recursive = true
	}
	return c
}

func nameOf(folder string) string {
	if folder == "." {
		return filepath.Base(outfile.Resolved(folder))
	}
	return folder
}
