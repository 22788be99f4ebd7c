package versions

import (
	"cmp"
	"strconv"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Minor is a minor version of Kubernetes, such as 34. Zero means that none is known.
type Minor int

// The versions that gates.txt covers. It is complete up to Complete.
const (
	Oldest   Minor = format.OldestMinor
	Default  Minor = 36
	Complete Minor = 37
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

// Simulated returns the nearest version that can be simulated.
func (m Minor) Simulated() Minor { return min(max(cmp.Or(m, Default), Oldest), Newest) }

func (m Minor) String() string { return "v1." + strconv.Itoa(int(m)) }
