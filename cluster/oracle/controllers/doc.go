// Package controllers compares our controllers with those of kube-controller-manager v1.37. A random case (a workload, edits and
// failures) runs twice on the same simulated cluster: once with our controllers, once with upstream's in their place. Final
// objects, Events and timings must agree.
//
// Upstream's controllers are ordinary Go programs with goroutines, timers and client-go. They run in a bubble of testing/synctest,
// whose clock the simulation shares (bubble_test.go), and send their HTTP requests through the simulated network (transport_test.go).
// Everything else is simulated in both runs: API server, scheduler, kubelets, and all controllers that are not compared.
//
//   - upstream_test.go: upstream's controllers, as kube-controller-manager starts them; by group in upstream_*_test.go
//   - discovery_test.go: the kinds that they find
//   - case_test.go, operator_test.go: how a cluster runs a case, and what can happen in one
//   - cases_*_test.go: the property tests, and their random cases
//   - shape_test.go: what is compared, and what is not because it is random in a real cluster, too
//   - mutexes_test.go: why the tests need a flag of the linker
//
// The cases also show that the always-on checks are not too strict: upstream's controllers must not violate them.
package controllers
