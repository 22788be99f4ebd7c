// Package api is the vocabulary that every component of the simulated cluster shares: the API as values.
//
// A component never sees a URL, a JSON body or a socket. It builds a Request that names a Resource, a verb and
// perhaps an object; the API server answers with a Response, a status error, or a stream of WatchBatch values. The
// objects inside are the real k8s.io/api types, and this package adds only what those types leave out:
//
//   - kinds_*.go: a description of each served kind, by API group: its names, the component that acts on it, when an object
//     is ready, its pod template, selector and scale, and the columns of "kubectl get";
//   - resources.go, lookup.go: the table that they make up, one *Resource per kind, and lookup by kind, plural or short name;
//   - table.go, define.go, custom.go: the table of one simulation, to which CustomResourceDefinitions add resources while it runs;
//   - use.go: resources that cost nothing until somebody uses them;
//   - request.go: Request, Response, List, WatchEvent, and path.go, which renders a request as its REST path;
//   - scheme.go: the runtime.Scheme, and strict decoding of manifests;
//   - meta.go, copy.go: keys, resource versions, the shallow copies by which a shared object is changed;
//   - size.go: the modelled size of an object, which is its size in upstream's storage encoding;
//   - selectors.go: label and field selectors as the API spells them;
//   - pods.go, owners.go, hash.go, names.go, quantity.go: rules of Kubernetes that several components must agree on,
//     such as the hash behind pod-template-hash.
//
// # Adding a kind
//
// A kind that is built in takes two files: its declaration in kinds_GROUP.go here, which every component, report and
// "kubectl get" reads, and its entry in kind_*.go of package apiserver/registry, with defaulting, validation and what happens
// on create and update. Only an API group that is new needs more: a line in registry's table.go. What acts on the objects is
// the declaration's actor: a controller has a package of its own and a row in the controller manager's table.
//
// Entry in registry's entry.go describes the fields of an entry. In cluster/oracle/validation, write seeds that set every field of the
// kind, and register upstream's strategy; make oracle fails without them.
//
// # Sharing
//
// An object handed to anybody is immutable from then on. Whoever wants a changed one copies the structs on the path
// from the root to the change and shares everything behind other pointers, slices and maps:
//
//	pod := api.Shallow(old)                      // copies ObjectMeta, Spec and Status values, shares what they point to
//	pod.Labels = api.With(pod.Labels, "a", "b")  // a new map
//
// Nothing here reads a clock, draws at random or performs input or output.
package api
