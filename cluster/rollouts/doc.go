// Package rollouts imitates the controller of Argo Rollouts (github.com/argoproj/argo-rollouts). It keeps a ReplicaSet for each template
// of a Rollout, sizes them by the steps of a canary or a blue-green update, and points Services at them.
//
// Nobody watches a simulated update, so analyses pass at once and pauses without an end are promoted. Assumptions lists these for a
// Rollout, together with the fields that have no effect.
package rollouts
