// Package inputs records what a command reads, so that the same command can run on a machine that does not have the files.
//
// Code that reads a user's file does so through [Read] or [Derive]. Normally these only call the function that they are given. While a
// [Set] is being recorded, they also keep the result under the name by which it was asked for. While one is replayed, they return what
// was kept, and read only what is not in the set. No path is translated, so absolute paths, links and pipes need no special care, and
// outputs name the files as the user did.
//
// Files are opened with [Open], so that a [Guard] can keep the command from replacing them.
//
// Like the file system, the set and the guard are each one for the whole process.
//
// The package is for the fauxkube program. It is not internal only because several layers read files.
package inputs

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"sync"
)

// Kind says who asks for a name. The same name can mean different things to them.
type Kind string

// The kinds.
const (
	// Text is a file that the command line names, converted to UTF-8.
	Text Kind = "text"
	// Disk is a file, a folder's entries or a link's target that the command line leads to, as it is.
	Disk Kind = "disk"
	// Named is the same for what a scenario names.
	Named Kind = "named"
	// Suite is the list of the scenarios in a folder.
	Suite Kind = "suite"
	// Chart is a rendered Helm chart.
	Chart Kind = "chart"
	// Stdin is the standard input.
	Stdin Kind = "stdin"
)

// Key identifies an input. From is the folder to which Name is relative, if that is not the current one.
type Key struct {
	Kind Kind   `json:"kind"`
	From string `json:"from,omitempty"`
	Name string `json:"name"`
}

func (k Key) portable() Key { return Key{k.Kind, filepath.ToSlash(k.From), filepath.ToSlash(k.Name)} }

// Set is what a command has read.
type Set map[Key][]byte

var current struct {
	sync.Mutex
	recorded, replayed Set
	guard              Guard
}

// Record adds all that is read from now on to a set. nil ends that.
func Record(s Set) { swap(&current.recorded, s) }

// Replay has all that is in a set read from there from now on. nil ends that.
func Replay(s Set) { swap(&current.replayed, s) }

func swap(place *Set, s Set) {
	current.Lock()
	defer current.Unlock()
	*place = s
}

// Recording reports whether a set is being recorded.
func Recording() bool {
	current.Lock()
	defer current.Unlock()
	return current.recorded != nil
}

// Replaying returns the set that is being replayed, or nil. The caller must not change it.
func Replaying() Set {
	current.Lock()
	defer current.Unlock()
	return current.replayed
}

// Replayed returns an input of the set that is being replayed.
func Replayed(k Key) (data []byte, ok bool) {
	current.Lock()
	defer current.Unlock()
	data, ok = current.replayed[k.portable()]
	return slices.Clone(data), ok
}

// Read returns an input. Errors are not recorded: where the set is replayed, the file is missing as well.
func Read(k Key, read func() ([]byte, error)) ([]byte, error) {
	if data, ok := Replayed(k); ok {
		return data, nil
	}
	data, err := read()
	current.Lock()
	defer current.Unlock()
	if err == nil && current.recorded != nil {
		current.recorded[k.portable()] = slices.Clone(data)
	}
	return data, err
}

// Derive is Read for a value that is computed from files. Only the value is recorded, as JSON, and not the files that compute reads.
func Derive[T any](k Key, compute func() (T, error)) (value T, err error) {
	if data, ok := Replayed(k); ok {
		err = json.Unmarshal(data, &value)
		return value, err
	}
	current.Lock()
	before := maps.Clone(current.recorded)
	current.Unlock()
	if value, err = compute(); err != nil || before == nil {
		return value, err
	}
	current.Lock()
	defer current.Unlock()
	if current.recorded != nil {
		maps.DeleteFunc(current.recorded, func(k Key, _ []byte) bool { _, was := before[k]; return !was })
		current.recorded[k.portable()], err = json.Marshal(value)
	}
	return value, err
}
