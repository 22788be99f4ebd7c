// Package versions knows how other versions of Kubernetes differ from v1.36. gates.txt has the feature gates whose defaults differ, and
// Notes says which of them an input uses. newer.txt has the kinds and fields that our types lack.
//
// Convert converts objects from other versions of their API to the one that the simulated cluster serves. It follows the
// conversions in pkg/apis of Kubernetes v1.36, and the types of k8s.io/api for versions that are no longer served.
//
// # Follow a new release of Kubernetes
//
//  1. Compare upstream's test/compatibility_lifecycle/reference/versioned_feature_list.yaml with gates.txt. Add a row for each gate whose
//     default changes, and look for gates that were removed.
//  2. Read the release's whole changelog. A fix of a bug usually has no gate, so the first step cannot find it.
//  3. For each component that Fauxkube imitates, read the difference between the sources of the two releases.
//  4. Imitate each change that a run can show, from that version on: compare api.TableOf(process).Minor() with it. Add a change without a
//     gate to TestChangesWithoutAGate, which runs a scenario with both versions.
//  5. Update the table of versions in the manual's simulated-reference.md. Name the changes that stay unsimulated there.
//
// go.mod requires no higher version of a module than Kubernetes does, because our minimums become every user's. An exception needs a
// comment above its line, and cluster/oracle/versions checks this. The code also builds with v0.37 of Kubernetes' modules, without build
// tags. The larger differences are in files called modules.go.
package versions
