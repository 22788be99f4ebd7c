// Package importer reads a live cluster for fauxkube import, and removes from a dump what must not leave the cluster. It uses
// k8s.io/client-go v0.36.1, and loads a kubeconfig as kubectl does.
//
// Fetch sends GET requests only, one at a time. It hands the answers to package dump, which decodes them like any other input.
//
// Scrub walks the JSON of each object together with its Go type, if there is one, and hashes every string that no allow-list names:
// kept.txt has the fields of built-in kinds, annotations.go the annotations, and rules.go the settings of Karpenter. If the simulation
// begins to read another text of a dump, add it there. testdata/survivors.txt shows the result for every field.
// isValue and isStandardAnnotation choose between the two sorts of hashes that package dump describes.
//
// Anonymizing replaces each word of a name by itself, wherever it occurs. Names that were equal, or that began with another name, still
// are or do, so no list of the fields that refer to other objects is needed. Only the words in words.txt, short words and short
// numbers stay.
package importer
