// Package kubectl simulates a subset of kubectl. It parses command lines, calls the API server through cluster/client, and
// prints what kubectl prints.
//
// The table in verbs.go has the supported commands, and get and describe print through package show. There is also evict, which
// kubectl lacks: it evicts a single pod. Command lines are validated when a scenario is loaded, before anything runs.
//
// ParseManifests is the reader of manifests for all commands. Each part of a file is used, named in a note, or refused.
//
// What the real kubectl computes on the client side is computed here, too: the last-applied annotation and the three-way patch of
// apply, the revision that rollout undo restores, the pods that drain evicts, and its retries if a disruption budget forbids an
// eviction.
//
// # Add a command
//
// A command has a file here, a row in verbs.go, and a row in scenarios/internal/selftest/generated/kubectl.go. Also add it to
// cluster/oracle/kubectl/testdata/commands.txt, which make long-oracle compares with the real kubectl.
package kubectl
