// Package versions tests that Fauxkube's go.mod asks no more of its users than Kubernetes' own does.
package versions
