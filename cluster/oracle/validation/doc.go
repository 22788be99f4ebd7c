// Package validation compares our defaults, validation, warnings and field selectors with kube-apiserver's own code,
// k8s.io/kubernetes v1.37 with its default feature gates.
//
// It is in a module of its own, cluster/oracle, so that nothing else depends on k8s.io/kubernetes. Nothing here runs in the simulator.
//
//	go test .                              everything, with samples of pod templates, of pairs, and of mutations that seeds share
//	go test . -run TestKinds/^services$    one kind
//	go test . -tags long                   all mutations, and many more pairs
//
// `make generate` writes upstream's errors into cluster/internal/manifests/cases.txt.
//
// # Mutations
//
// Each kind has seeds in testdata/RESOURCE.yaml, which together set every field. TestKinds changes each field of each seed in many ways
// (mutate_test.go), and sends the result as a create, an update, and an update of each subresource: to our registry without admission,
// and to upstream's strategy. Both must store the same object and return the same warnings, or return the same errors. Kinds with a
// pod template also get the specs of the pods' seeds.
//
// A seed must be valid on create, and its status as an update, unless its first line is one of these comments:
//
//	# stored    It cannot be created, like a pod with ephemeral containers. It is only the old object of updates.
//	# as is     It may be invalid, and is not mutated. This is for cases that mutations do not reach.
//
// To add a kind, write its seeds and call register: see core_test.go.
//
// # Not compared
//
// The order and repetitions of errors and warnings, the warnings of a refused request, managedFields, and two parts of messages in which
// upstream prints its internal Go types: a bad value that is a struct, and the diff after the first line. Reviews are not stored and
// have no strategy.
package validation
