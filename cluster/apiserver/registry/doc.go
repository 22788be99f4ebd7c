// Package registry defines the behaviour of each resource in the API server: defaulting, validation, admission,
// updates, deletion, and conversion for responses. It only makes decisions. The server performs the writes.
//
// # Entries
//
// Table returns an Entry for each *api.Resource. An entry consists of hooks for defaulting, preparation, validation and
// field selectors. The order of steps is the same for all resources and follows upstream:
//
//	create:  copy -> defaults -> system fields, name -> mutating admission -> prepare -> validate -> validating admission
//	update:  (patch ->) copy -> defaults -> keep metadata -> admission -> prepare -> validate -> unchanged? last finalizer removed?
//	delete:  preconditions -> grace period -> finalizers -> policies and webhooks -> write, remove, both or nothing
//
// create.go, update.go, patch.go, delete.go, scale.go, binding.go and eviction.go each implement one verb or
// subresource. The resources are in kind_*.go, and the admission plugins in admission_*.go. Policies and webhooks
// (Context.Dynamic) come after the built-in plugins of each phase, but before quotas.
//
// # Validation
//
// validate_*.go, defaults_*.go and warnings*.go give upstream's results, including its odd field paths: cluster/oracle/validation compares
// them for mutations of every field. Frequent writes skip what the stored object shares (isSameMap), and build paths only for errors. An
// update is forgiven the rules that older versions did not have, if the stored object breaks them too (forgive). Warnings are computed
// only for clients that read them.
//
// # No side effects
//
// A decision depends only on the objects and the Context, which contains the time, random UIDs and name suffixes, the
// user, and a Lookup for other objects in the server's cache. The package performs no I/O, so a decision can be
// repeated if the conditional write fails. The resulting Outcome tells the server what to write. If another object must
// change first, such as a quota's usage or a disruption budget's status, Outcome.Before contains that conditional
// write.
//
// # Copying
//
// Objects in requests and stored objects are shared, so neither may be modified. For frequent resources (Pod, Event,
// Lease, Node, Endpoints, EndpointSlice, ReplicaSet), hooks copy only the parts that they change. For all others, Entry.deep
// requests a deep copy, which the hooks may modify freely. The versions of a CustomResourceDefinition are the exception: all
// simulations of a process share them, with their compiled schemas (definition_cache.go).
//
// # Managed fields
//
// Keeping managedFields takes far longer than the rest of a write. An object therefore has them only if its creator named a
// field manager, or once it is the target of a server-side apply (apply.go). From then on all writes to it are recorded,
// including those of controllers. As upstream, the first apply to an object without managedFields assigns the existing
// fields to the manager before-first-apply.
//
// # Versions
//
// The code follows v1.37. gated_fields.go has the fields that other versions refuse, drop or store, and gated_rules.go adjusts the errors
// of validation to them. Where only the wording of an error has changed, most are worded as in v1.37 for all versions.
package registry
