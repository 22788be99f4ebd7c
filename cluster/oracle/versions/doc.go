// Package versions tests that go install accepts Fauxkube's go.mod.
package versions
