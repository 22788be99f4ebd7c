// Package flaws tells the mistakes that a change makes from those that its old version already has.
//
// A reader that finds a mistake asks its Ledger before it reports an error. The old version is read with Any, which excuses everything.
// The present version is read with the Set of what was found there. Without an old version the ledger is nil, and excuses nothing.
package flaws

import (
	"crypto/sha256"
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// Flaw is something that is wrong in a version.
type Flaw struct {
	// Ref is the object or unit, and File the file or folder. Both may be unknown.
	Ref  reports.Ref
	File string
	Err  error
	// LeftOut is the text that is not deployed because of the flaw. It is nil if the flaw is only ignored.
	LeftOut []byte
	// Unreadable is text that a change must not edit without repairing it.
	Unreadable []byte
}

// key is equal for the same mistake in two versions.
type key struct {
	ref             reports.Ref
	file, signature string
	unreadable      [sha256.Size]byte
}

// keys returns one for each of the joined errors.
func (f Flaw) keys() (all []key) {
	k := key{ref: f.Ref, unreadable: sha256.Sum256(f.Unreadable)}
	if f.Ref.Name == "" {
		k.file = f.File
	}
	for _, err := range Split(f.Err) {
		k.signature = Signature(err)
		all = append(all, k)
	}
	return all
}

// Set says which flaws are excused. It is immutable.
type Set struct {
	all  bool
	keys map[key]bool
}

// Any returns the set of all flaws.
func Any() *Set { return &Set{all: true} }

// SetOf returns the set of some flaws.
func SetOf(found []Flaw) *Set {
	s := &Set{keys: map[key]bool{}}
	for _, f := range found {
		for _, k := range f.keys() {
			s.keys[k] = true
		}
	}
	return s
}

// Has reports whether the set has all the mistakes of a flaw.
func (s *Set) Has(f Flaw) bool {
	return s.all || !slices.ContainsFunc(f.keys(), func(k key) bool { return !s.keys[k] })
}

// Ledger collects the flaws that are excused while a version is read. It may be nil.
type Ledger struct {
	excused *Set
	found   []Flaw
}

// NewLedger returns nil for a nil set.
func NewLedger(excused *Set) *Ledger {
	if excused == nil {
		return nil
	}
	return &Ledger{excused: excused}
}

// Excuses reports whether reading goes on in spite of a flaw, and records it if so. It is false for a flaw without an error.
func (l *Ledger) Excuses(f Flaw) bool {
	if l == nil || f.Err == nil || IsOfEnvironment(f.Err) || !l.excused.Has(f) {
		return false
	}
	l.found = append(l.found, f)
	return true
}

// Remaining returns the errors that are not excused. The caller must be able to go on without leaving anything out.
func (l *Ledger) Remaining(problems ...error) error {
	if l == nil {
		return errors.Join(problems...)
	}
	isExcused := func(err error) bool { return l.Excuses(Flaw{Err: err}) }
	return errors.Join(slices.DeleteFunc(Split(errors.Join(problems...)), isExcused)...)
}

// Found returns the flaws that were excused.
func (l *Ledger) Found() []Flaw {
	if l == nil {
		return nil
	}
	return l.found
}

// Truncate forgets all but the first flaws, for a reader that begins again.
func (l *Ledger) Truncate(count int) {
	if l != nil {
		l.found = l.found[:count]
	}
}
