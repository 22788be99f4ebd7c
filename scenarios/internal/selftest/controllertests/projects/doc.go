// Package projects tests the examples in scenarios/controllers, with the programs of `make controllers`. All its tests have the build tag
// long. `make long-controllers` and `make long-karpenter` run them.
package projects
