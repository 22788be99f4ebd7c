// Package importer reads a live cluster for fauxkube import, and removes from a dump what must not leave the cluster. It uses
// k8s.io/client-go v0.36.1, and loads a kubeconfig as kubectl does.
//
// Fetch sends GET requests only, one at a time. It hands the answers to package dump, which decodes them like any other input.
//
// Watch then records a history. It watches each list of the kinds that a history needs, from the resource version that Fetch has read.
// The watches are separate, so their versions of objects wait in a buffer, and are put in the order of etcd's revisions. A version has
// the time of its arrival. If its watch was broken, it has the time that the object's own timestamps show.
//
// Scrub hashes a dump with a new key. The allow-lists are in scenarios/inputs/freetext.
package importer
