// Package faketest runs a property test that may fail, and records its log.
package faketest

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// T takes the place of the test. It replaces only the methods that rapid.Check and hunttest.Property call.
type T struct {
	testing.TB
	log      strings.Builder
	failed   bool
	cleanups []func()
}

// Run runs a test and its cleanups, with rapid's seed 1 and other flags of rapid. It moves t to an empty folder.
func Run(t *testing.T, flags map[string]string, test func(testing.TB)) *T {
	t.Chdir(t.TempDir())
	setFlag(t, "test.short", "false") // rapid would divide the number of cases.
	setFlag(t, "rapid.seed", "1")
	for name, value := range flags { //sim:unordered independent flags
		setFlag(t, "rapid."+name, value)
	}
	fake := &T{TB: t}
	test(fake)
	for _, cleanup := range slices.Backward(fake.cleanups) {
		cleanup()
	}
	return fake
}

func setFlag(t *testing.T, name, value string) {
	before := flag.Lookup(name).Value.String()
	t.Cleanup(func() { _ = flag.Set(name, before) }) // The value was valid.
	if err := flag.Set(name, value); err != nil {
		t.Fatal(err)
	}
}

// RequireFailure fails the real test unless this one has failed, and its log has one text and none of the others.
func (t *T) RequireFailure(want string, never ...string) {
	t.TB.Helper()
	logged := func(text string) bool { return strings.Contains(t.String(), text) }
	if !t.failed || !logged(want) || slices.ContainsFunc(never, logged) {
		t.TB.Fatalf("failed: %v; want a failure with %q and without %q:\n%s", t.failed, want, never, t)
	}
}

// String returns the log.
func (t *T) String() string { return t.log.String() }

// Name implements testing.TB.
func (t *T) Name() string { return "TestFake" }

// Cleanup implements testing.TB.
func (t *T) Cleanup(f func()) { t.cleanups = append(t.cleanups, f) }

// Failed implements testing.TB.
func (t *T) Failed() bool { return t.failed }

// FailNow implements testing.TB, but returns.
func (t *T) FailNow() { t.failed = true }

// Logf implements testing.TB.
func (t *T) Logf(format string, args ...any) { fmt.Fprintf(&t.log, format+"\n", args...) }

// Errorf implements testing.TB.
func (t *T) Errorf(format string, args ...any) {
	t.Logf(format, args...)
	t.failed = true
}
