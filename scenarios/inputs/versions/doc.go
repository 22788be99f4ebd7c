// Package versions knows how the versions of Kubernetes differ. gates.txt has the feature gates whose defaults differ, and the changes
// that are not simulated. Notes says which of them an input uses. lifetimes.txt says which versions have a gate, and newer.txt has the
// kinds and fields that we lack.
//
// Convert converts objects from other versions of their API to the one that the simulated cluster serves. It follows the
// conversions in pkg/apis of Kubernetes v1.36, and the types of k8s.io/api for versions that are no longer served.
//
// # Follow a new release of Kubernetes
//
//  1. Compare upstream's test/compatibility_lifecycle/reference/versioned_feature_list.yaml with gates.txt. Add a row for each gate whose
//     default changes, and put those that are added or removed into lifetimes.txt.
//  2. Read the release's whole changelog. A fix of a bug usually has no gate, so the first step cannot find it.
//  3. For each component that Fauxkube imitates, read the difference between the sources of the two releases.
//  4. Imitate each change that a run can show, from that version on: compare api.TableOf(process).Minor() with it, and test both versions.
//     Give each other change that a run can show a row in gates.txt, so that a run which uses it gets a warning.
//  5. Add the new fields of pod templates to cluster/api/hashfields.go, because the names of pods depend on them.
//  6. Update the table of versions in the manual's simulated-reference.md.
//  7. When controller-runtime has a release for the new modules, raise them, the oracles and api.DefaultMinor together.
package versions
