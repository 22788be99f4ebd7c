package versions

import (
	"cmp"
	"strconv"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Minor is a minor version of Kubernetes, such as 34. Zero means that none is known.
type Minor int

// The versions that gates.txt covers. What is not simulated stays as in Modelled.
const (
	Oldest   Minor = format.OldestMinor
	Modelled Minor = 36
	Default  Minor = api.DefaultMinor
	Newest   Minor = 38
)

// Parse returns the minor version in a text such as v1.34.3-eks-1234, or 0.
func Parse(text string) Minor {
	v, err := version.ParseGeneric(text)
	if err != nil || v.Major() != 1 {
		return 0
	}
	return Minor(v.Minor())
}

// PatchGates returns the gates whose defaults differ from those of the last patch release of m. The first text that names a patch
// release of m counts.
func (m Minor) PatchGates(texts ...string) map[string]bool {
	for _, text := range texts {
		if v, err := version.ParseGeneric(text); err == nil && Parse(text) == m && len(v.Components()) > 2 {
			if m == 35 && v.Patch() <= 3 { // pkg/features/kube_features.go of v1.35.3
				return map[string]bool{"MaxUnavailableStatefulSet": true}
			}
			break
		}
	}
	return nil
}

// Simulated returns the nearest version that can be simulated.
func (m Minor) Simulated() Minor { return min(max(cmp.Or(m, Default), Oldest), Newest) }

func (m Minor) String() string { return "v1." + strconv.Itoa(int(m)) }
