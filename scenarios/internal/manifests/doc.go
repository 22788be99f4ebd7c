// Package manifests makes a scenario from ordinary Kubernetes manifests, as `fauxkube run -f` does.
//
// The scenario applies the files to a default cluster and expects each object to become ready, or at least to exist. No program
// runs in a simulated container, so the scenario also creates the Secrets that a chart's Job would create, and it runs each
// CronJob once. A note tells the user about each of these assumptions.
package manifests
