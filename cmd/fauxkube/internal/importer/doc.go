// Package importer reads a live cluster for fauxkube import, and removes from a dump what must not leave the cluster. It uses
// k8s.io/client-go v0.36.1, and loads a kubeconfig as kubectl does.
//
// Fetch sends GET requests only, one at a time. It hands the answers to package dump, which decodes them like any other input.
//
// Scrub walks the JSON of each object together with its Go type, if there is one. The type says what a string is: a quantity, the value
// of an environment variable, a name. Where there is no type, as in most custom objects, a string is hashed unless its key is known to
// hold a name.
//
// Anonymizing replaces each word of a name by itself, wherever it occurs. Names that were equal, or that began with another name, still
// are or do, so no list of the fields that refer to other objects is needed. Only the words in words.txt, short words and short
// numbers stay.
package importer
