package judges

// The review finds the objects that have no effect, although nothing about them is unready. It only reads the store.
//
// [Inactive] follows a run and reports at its end. Some objects have no effect because no simulated component acts on them
// (review_inactive.go, review_addons.go, review_custom.go). Others are acted on in vain:
//
//	review_selectors.go    Services that select no pod or port
//	review_budgets.go      disruption budgets that protect nothing or block drains, and exceeded quotas
//	review_constraints.go  affinities, spread constraints and probes of pods
//	review_ports.go        ports at which a container cannot listen
//	review_paths.go        Ingresses and routes whose requests reach no pod
//	review_webhooks.go     webhooks that no call can reach
//
// What is allowed but probably not intended becomes a note, and so does what a run has to assume (review_assumed.go).
