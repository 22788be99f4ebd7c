// Package ownership implements server-side apply and keeps metadata.managedFields, which records the fields that each
// client manages. The merging is done by apimachinery's managedfields. This package supplies the schemas and makes the
// results deterministic.
//
//	m := ownership.New(ownership.Kind{GroupVersionKind: kind, Type: ownership.BuiltIn(obj), ...})
//	merged, entries, err := m.Apply(live, patch, writer, force) // server-side apply
//	entries := m.Update(live, obj, writer)                      // any other write
//
// # Schemas
//
// How a list is merged is declared in comments of upstream's source, so reflection cannot find it. client-go has the
// schemas, but only behind 129 more packages. builtin.yaml therefore holds those of the served kinds. It is generated and
// checked by cluster/oracle/schemas, and parsed on first use. The schemas of custom resources come from their definitions.
// podgroup.yaml has that of PodGroups, whose version upstream no longer has.
//
// # Determinism
//
// The library stamps entries with the host's clock and orders them by it (times.go), and its errors depend on the order
// of maps (sorted.go).
//
// # Speed
//
// A manager that is Remembering replaces the values in a write by placeholders (outline.go), and runs the library once for each such outline
// (memory.go). For the status of a custom object it first sets aside what that cannot change (status.go). Events need no outline (flat.go).
//
// # Not modelled
//
// If a definition makes a part of spec atomic, the entries for it follow at the next write of the object, not at that of its status.
//
// A field is assumed to have the same path in all versions of a resource, except in Kind.Other. That is true for custom resources without a
// conversion webhook, and for those whose managers use at most two versions. It is not for Events:
// a manager of message in v1 does not conflict with one of note in events.k8s.io/v1.
package ownership
