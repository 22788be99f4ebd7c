// Package operatortest is the root of a module for operators that are built with controller-runtime. It is a module of its own so that
// Fauxkube does not depend on controller-runtime.
//
// Package envtest runs a Go test and its manager on virtual time. Package wiki is the operator of the tutorial,
// cmd/fauxkube/docs/operators.md.
package operatortest
