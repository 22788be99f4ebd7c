// Package rollouts imitates the controller of Argo Rollouts (github.com/argoproj/argo-rollouts). It keeps a ReplicaSet for each template
// of a Rollout, sizes them by the steps of a canary or a blue-green update, and points Services at them.
//
// Like the real controller, it leaves a Rollout alone and marks it as degraded while its spec, or an object that it names, is invalid.
//
// Nobody watches a simulated update, so analyses pass at once and pauses without an end are promoted. Assumptions lists these for a
// Rollout, together with the fields that have no effect.
package rollouts
