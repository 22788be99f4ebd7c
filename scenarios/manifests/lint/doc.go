// Package lint finds the mistakes of a change that no simulated run shows, such as a shell script with a syntax error, or a route of
// Traefik to a deleted Service. No shell and no Traefik run in a simulation, but the objects alone show these mistakes.
//
// A [Rule] is a function of a [Change], which has the old and the new objects. It reads no files, and reports only what the old version
// does not have too. [Rules] lists all rules, and [Check] applies them. The drill turns each [Mistake] into a finding or a warning.
// Without an old version, runs and drills of manifests use [CheckVersion].
//
// A rule has the level [Fail] only if it is exact: Kubernetes, or the tool that it is about, would certainly refuse the object, or
// break. A rule that rests on an assumption, for example about what a program does with its settings, has the level [Warn].
//
// To add a rule, give it a row in rules.go, cases in rules_test.go, and a row in reports/internal/codes. If it only says that a field
// of another product names an object, add a row to cluster/addons/products instead.
//
// Three other checks read the same objects. [Change.Losses] finds the deletions that destroy data, [Change.Endangered] the claims that
// may go with a deleted Application or Kustomization, and [Change.StrayProbes] the probes that a run cannot judge.
package lint
