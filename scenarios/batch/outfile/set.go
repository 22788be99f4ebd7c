package outfile

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// Output is a file or a folder that a command is asked to write.
type Output struct {
	// Flag says in messages what asks for it, such as --json.
	Flag, Path string
	// Writes is what the file will hold.
	Writes Kind
	// IsStream is true for standard output, whatever Path calls it.
	IsStream bool
	// Stays is true if an older file is no stale result, and so is kept after an interrupt.
	Stays bool
	// Extends is true if the command keeps all that the file has. If that is of its own kind, the file may be an input too.
	Extends bool
	// Owns is set for a folder. It reports whether a file in it is one that the command writes.
	Owns func(path string) bool
}

// claim is an output with the file that it found in its place.
type claim struct {
	Output
	older place
	// refusal says why the output must not be written, or is nil.
	refusal error
	written bool
	// mayBeRead is true if the output extends a file of its kind, or an empty or new one.
	mayBeRead bool
}

// refuse keeps the first reason that is not empty.
func (c *claim) refuse(why string) {
	if c.refusal == nil && why != "" {
		c.refusal = fmt.Errorf("%s: %s %s: name another file", c.Flag, c.Path, why)
	}
}

// replacesItsKind reports whether the place of the output is free, or has a file that begins as the output does.
func (c *claim) replacesItsKind() bool {
	return !placeOf(c.older.path).hasContent() || c.Writes.IsAt(c.older.path)
}

// inspect refuses the output if its place has any other file.
func (c *claim) inspect() {
	if !c.IsStream && c.Owns == nil && !c.replacesItsKind() {
		c.refuse(fmt.Sprintf("is not %s, and would be lost", c.Writes.name))
	}
}

// owns reports whether a resolved path is this output, an earlier result in its place, or a temporary file of it.
func (c *claim) owns(path string) bool {
	switch {
	case c.Owns != nil:
		return c.older.contains(path) && c.Owns(path)
	case path == c.older.path:
		return c.refusal == nil && !c.mayBeRead
	}
	process, ok := strings.CutPrefix(path, temporaryPrefix(c.older.path))
	return ok && strings.Trim(process, "0123456789") == ""
}

// temporaryPrefix is what the name of a temporary file has before the ID of its process.
func temporaryPrefix(path string) string {
	folder, name := filepath.Split(path)
	return folder + "." + name + "."
}

// input is a file that the command reads, or a folder in which every file counts.
type input struct {
	place
	// why follows the name of an output in the message that refuses it.
	why string
}

// objection says why an output would replace or change the input, or returns "".
func (in input) objection(c *claim) string {
	switch {
	case c.IsStream, c.mayBeRead:
	case in.info != nil && in.info.IsDir() && in.contains(c.older.path):
		return "is in a folder that is read"
	case c.Owns == nil && c.older.is(in.place):
		return in.why
	}
	return ""
}

// Set is the outputs and inputs of a command. The zero value is empty. It implements inputs.Guard.
type Set struct {
	mutex  sync.Mutex
	claims []*claim
	inputs []input
	// read has the files of inputs by their paths, because each run may read them again.
	read map[string]fs.FileInfo
	// late is the refusal of the first output that was read after its claim.
	late        error
	temporaries []string
}

// Claim applies the rule to an output, and returns the refusal. The same output can be claimed again.
func (s *Set) Claim(o Output) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.claim(o).refusal
}

func (s *Set) claim(o Output) *claim {
	c := &claim{Output: o, older: placeOf(o.Path)}
	if err := CheckPath(o.Path); err != nil && (!o.IsStream || o.Path != "-") {
		c.older = place{path: o.Path} // Where it leads must not affect other outputs.
		c.refusal = fmt.Errorf("%s: %w", o.Flag, err)
		s.claims = append(s.claims, c)
		return c
	}
	isSame := func(other *claim) bool { return other.Flag == o.Flag && other.older.path == c.older.path }
	if at := slices.IndexFunc(s.claims, isSame); at >= 0 {
		return s.claims[at]
	}
	c.mayBeRead = o.Extends && c.replacesItsKind()
	for _, in := range s.inputs {
		c.refuse(in.objection(c))
	}
	c.inspect()
	for _, other := range s.claims {
		if other.Flag != c.Flag && (other.IsStream && c.IsStream || other.older.is(c.older)) {
			other.refuse(givenTo(c.Flag))
			c.refuse(givenTo(other.Flag))
		}
	}
	s.claims = append(s.claims, c)
	return c
}

func givenTo(flag string) string { return "is given to " + flag + " as well" }

// Refusal returns the refusal of the first output that has one, or nil.
func (s *Set) Refusal() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, c := range s.claims {
		if c.refusal != nil {
			return c.refusal
		}
	}
	return nil
}

// LateRefusal returns the refusal of an output that was read after its claim, or nil. It must end the command, because the reader may
// have ignored the error.
func (s *Set) LateRefusal() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.late
}

const isRead = "is read"

// Given notes the value of a flag that is no output. It need not be a file. Call it before any claim.
func (s *Set) Given(flag, value string) {
	p := placeOf(value)
	if p.info == nil || !p.info.IsDir() {
		s.add(input{place: p, why: givenTo(flag)})
	}
}

// ReadOpen notes a file that is read although it has no name, such as standard input. Call it before any claim.
func (s *Set) ReadOpen(file *os.File) {
	info, err := file.Stat()
	if err == nil && info.Mode().IsRegular() {
		s.add(input{place: place{info: info}, why: isRead})
	}
}

// Read implements inputs.Guard.
func (s *Set) Read(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return nil // The reader reports it.
	}
	in := input{place: place{info: info}, why: isRead}
	if info.IsDir() {
		in.path = Resolved(path)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.read == nil {
		s.read = map[string]fs.FileInfo{}
	}
	if !sameFile(s.read[path], info) {
		s.read[path] = info
		s.inputs = append(s.inputs, in)
	}
	return s.refuseOutputsAt(in)
}

func (s *Set) add(in input) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.inputs = append(s.inputs, in)
}

func (s *Set) refuseOutputsAt(in input) (refusal error) {
	for _, c := range s.claims {
		if why := in.objection(c); why != "" {
			c.refuse(why)
			refusal = c.refusal
		}
	}
	if s.late == nil {
		s.late = refusal
	}
	return refusal
}

// IsOutput implements inputs.Guard.
func (s *Set) IsOutput(path string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if len(s.claims) == 0 {
		return false
	}
	path = Resolved(path)
	return slices.ContainsFunc(s.claims, func(c *claim) bool { return c.owns(path) })
}

// ClaimSnapshot implements inputs.Guard.
func (s *Set) ClaimSnapshot(path string) error {
	return s.Claim(Output{Flag: "snapshotSave", Path: path, Writes: Snapshot, Stays: true})
}

// Unwritten returns the outputs to plain files that are neither refused nor written.
func (s *Set) Unwritten() (all []Output) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, c := range s.claims {
		if c.refusal == nil && !c.written && !c.IsStream && (c.older.info == nil || c.older.isPlain()) {
			all = append(all, c.Output)
		}
	}
	return all
}

// Expire removes the older files that outputs have not replaced yet, so that none can pass for the result. Outputs can still be written.
func (s *Set) Expire() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.expire()
}

// ExpireVerdicts is Expire for the files that have the verdict of an earlier command.
func (s *Set) ExpireVerdicts() { s.expireVerdicts(nil) }

// Abandon is Expire and RemoveTemporaries for a process that is about to end. Any later use of the set blocks, so that the command
// neither begins another file nor ends with an error about a removed one.
func (s *Set) Abandon() {
	s.mutex.Lock()
	s.expire()
	s.removeTemporaries()
}

func (s *Set) expire() {
	for _, c := range s.claims {
		c.expire()
	}
}

// expireVerdicts is Expire after an output could not be written. It removes only files with the verdict of an earlier command, because
// any other, such as an import, is still of use. only is the one output to look at, or nil for all.
func (s *Set) expireVerdicts(only *claim) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, c := range s.claims {
		if (only == nil || c == only) && c.Writes.isVerdict {
			c.expire()
		}
	}
}

func (c *claim) expire() {
	if c.refusal == nil && !c.Stays && !c.IsStream && c.Owns == nil && c.older.hasContent() && c.older.isUnchanged() {
		removeOrEmpty(c.older.path)
	}
}

// removeOrEmpty empties a file that cannot be removed. It leaves one that may not be written.
func removeOrEmpty(path string) {
	if checkWritable(path) == nil && os.Remove(path) != nil {
		_ = os.Truncate(path, 0) // Nothing else can be done.
	}
}

// RemoveTemporaries removes the files of outputs that were not ended.
func (s *Set) RemoveTemporaries() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.removeTemporaries()
}

func (s *Set) removeTemporaries() {
	for _, path := range s.temporaries {
		_ = os.Remove(path) // Most are gone.
	}
}
