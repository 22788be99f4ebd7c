// Package expressions compiles and evaluates the CEL expressions of a scenario.
//
// An expression reads the cluster through a View: the committed state of the store, or the cache of one API server.
//
//	get(kind, 'namespace/name')       one object; just 'name' for cluster-scoped kinds
//	exists(kind, 'namespace/name')    whether the object exists
//	list(kind, namespace, selector)   objects, sorted by key; '' means all namespaces or all labels
//	events()                          all Events
//	ready(get(kind, name))            whether the object is ready, by the rule that cluster/api has for its kind; a Service with a
//	                                  selector also needs a ready endpoint
//	serving(get(kind, name))          how many of a workload's pods can really serve
//	metric(name), metric(name, 'label=value,...')   a counter, a gauge or a histogram's count, summed over the matching series
//	file('namespace/claim', 'path')   the content of a file on a claim's volume
//	file('pod/namespace/name', '/path')   that of a file that a pod has mounted: from a ConfigMap, a Secret, the downward API or a claim
//	requests('step'), requests('step', 'since')
//	                                  what became of a step's requests: sent, succeeded, failed, successRate, causes, moments, p99 and more; all, or
//	                                  those since another step began
//	can('namespace/account', verb, resource), can(who, verb, resource, 'namespace/name')
//	                                  whether roles allow something (can.go)
//	quantity('100m')                  a quantity as a number
//	now, since('step')                the wall time, and the simulated time since a step ended
//
// Compile type-checks field names against the Go types of k8s.io/api, which is why kinds must be string literals. An optional
// number, string or bool that is not set reads as its zero value, and an optional struct as an empty one. Quantities read as
// numbers in their base unit, times as CEL timestamps, and an IntOrString as whichever it is.
//
// Custom kinds are checked against the schemas of their definitions. A field below
// x-kubernetes-preserve-unknown-fields has no type, and is absent if it is not set.
//
// CompileRule compiles an expression about one custom object, for spec.readyWhen.
//
// Compile rejects arguments that can never match anything, such as a key without a namespace for a namespaced kind.
// Expressions whose cost may grow faster than the cluster are evaluated with a cost limit (meter.go).
//
// Readers finds the programs that a change touches. On a CountingView, all, exists, exists_one and size over a list look only at the
// objects that have changed since the last evaluation (aggregate.go). Nested loops keep a result for each object and each value of the
// outer variables (chain.go, results.go), and ignore changes of fields that they do not read (fields.go, memory.go).
//
// Reading an object that does not exist returns an *AbsentError. For eventually and wait it means "not yet", for always it is
// a violation.
package expressions
