// Package review finds the objects that have no effect, although nothing about them is unready. It only reads the store.
//
// [Inactive] follows a run and reports at its end. Some objects have no effect because no simulated component acts on them (inactive.go,
// addons.go, custom.go). Others are acted on in vain:
//
//	selectors.go    Services that select no pod or port
//	budgets.go      disruption budgets that protect nothing or block drains, and exceeded quotas
//	constraints.go  affinities, spread constraints and probes of pods
//	ports.go        ports at which a container cannot listen
//	paths.go        Ingresses and routes whose requests reach no pod
//	webhooks.go     webhooks that no call can reach
//
// What is allowed but probably not intended becomes a note, and so does what a run has to assume (assumed.go).
package review
