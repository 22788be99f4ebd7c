package project

import (
	"slices"
	"strings"
)

// Flux deploys a folder without a kustomization together with all those below it. The setting that names this folder is often outside
// of the manifests.

// cluster returns one candidate for the kustomizations in a folder, if units of one depend on those of another. Otherwise it returns none.
func (x *index) cluster(f *folder) []*candidate {
	if f.path == "." || len(f.manifests) > 0 {
		return nil
	}
	c := &candidate{Target: Target{Name: f.path}, folder: f, mayDeployOthers: true}
	var units []head
	partOf := map[string]*folder{}
	for _, inner := range f.folders {
		if inner.kustomization == "" || x.included[inner.path] || x.named[inner.path] {
			return nil
		}
		for _, unit := range x.unitsOf(inner.path) {
			if other := partOf[unit.Metadata.Name]; other != nil && other != inner { // They are for different clusters.
				return nil
			}
			partOf[unit.Metadata.Name] = inner
			units = append(units, unit)
		}
		c.Kustomize = append(c.Kustomize, inner.path)
		c.own = append(c.own, inner.kustomization)
	}
	dependsOnOtherPart := func(unit head) bool {
		return slices.ContainsFunc(unit.Spec.DependsOn, func(d dependency) bool {
			return partOf[d.Name] != nil && partOf[d.Name] != partOf[unit.Metadata.Name]
		})
	}
	if !slices.ContainsFunc(units, dependsOnOtherPart) {
		return nil
	}
	return []*candidate{c}
}

// unitsOf returns the objects of Flux's kind Kustomization in a kustomization and its parts.
func (x *index) unitsOf(folder string) (all []head) {
	x.has(folder, func(h head) bool {
		if h.Kind == "Kustomization" && strings.Contains(h.APIVersion, "fluxcd.") {
			all = append(all, h)
		}
		return false
	})
	return all
}
