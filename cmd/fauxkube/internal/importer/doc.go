// Package importer reads a live cluster for fauxkube import, and removes from a dump what must not leave the cluster. It uses
// k8s.io/client-go v0.36.1, and loads a kubeconfig as kubectl does.
//
// Fetch sends GET requests only, one at a time. It hands the answers to package dump, which decodes them like any other input.
//
// Scrub hashes a dump with a new key. The allow-lists are in scenarios/internal/files/freetext.
package importer
