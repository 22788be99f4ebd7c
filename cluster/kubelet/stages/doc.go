// Package stages simulates KWOK, which replaces kubelets. It changes the status of nodes and pods according to
// templates in Stage files, without running containers. It is used to compare the simulation with recordings of
// clusters that used KWOK.
//
// How a pod is processed:
//
//	Load        parses a Stage file and compiles its jq queries, selectors and templates
//	Controller  a process that watches nodes and pods, and holds the leases of all nodes
//	Match       selects the stage for each version of an object; if several match, it selects one at random by weight
//	Delay       the stage waits for its delay with jitter, and then in a queue with four workers
//	Compute     renders the stage's templates with the object, and returns a patch if anything changes
//
// The behaviour is that of KWOK 0.9 (sigs.k8s.io/kwok, pkg/kwok/controllers and pkg/utils/lifecycle), including effects
// visible in audit logs. For example, a pod is deleted twice, and the second request fails, because the update caused
// by the first deletion matches the stage again.
//
// Two optimisations produce the same results as the libraries, which tests verify: common jq queries read the field
// directly (getter.go), and templates read and patch objects without encoding them (package typedjson).
//
// Templates have KWOK's functions, including sprig's. Time and random numbers come from the simulation, and the keys and values of a
// map are sorted (package templates). Functions that read the machine or the network, or generate keys, are rejected with an error.
//
// Stages for other resources, CEL expressions and apply steps are rejected with an error.
//
// The directory testdata contains the Stage files shipped with KWOK (Apache-2.0, kubernetes-sigs/kwok), with the
// changes made in the recorded cluster, and the patches that KWOK sent there.
package stages
