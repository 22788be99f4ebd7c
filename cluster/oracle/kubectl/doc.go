// Package kubectl compares the kubectl of scenario steps (scenarios/inputs/kubectl) with the real one, k8s.io/kubectl v1.37.
//
// Each command of testdata/commands.txt runs on two equal clusters: the real kubectl talks to one over HTTP, and the simulated kubectl
// to the other. A proxy inside each simulation records the requests. Requests, bodies, output and success must be equal, except for
// the lines that the file lists. These are not compared:
//
//   - discovery and OpenAPI, which the simulated kubectl does not need;
//   - a read that the command has made before, the order of describe's reads, and the options of lists and watches other than selectors;
//   - timestamps, and ages in the output of describe, for which the real kubectl reads the host's clock.
//
// Building kubectl takes minutes, so the tests need the build tag long:
//
//	go test -tags long .                  builds kubectl from ./upstream
//	go test -tags long . -kubectl FILE    uses one that is already built
package kubectl
