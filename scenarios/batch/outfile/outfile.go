package outfile

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
)

// File is what a flag such as --json writes to. A plain file appears under its name when it is whole, or not at all:
// until then it has another name in the same folder. What a symbolic link names is written, not the link. Devices, pipes
// and sockets are written as they are.
type File struct {
	// to is nil until the temporary file is needed, so that a command that is killed leaves no empty one.
	to io.WriteCloser
	// path is the name that the user gave.
	path string
	// plain is the file to replace, and temporary what it is called until then; empty where there is nothing to replace.
	plain, temporary string
	// mode is that of the file to replace, or 0 if there is none. newMode is the one with which the temporary file is created.
	mode, newMode os.FileMode
	// err is the first error of a write.
	err  error
	done bool
	// set and claim are nil for a stream.
	set   *Set
	claim *claim
}

// Open claims an output and begins to write it. On a nil File, all methods but Write and Err do nothing.
func (s *Set) Open(out Output) (*File, error) {
	s.mutex.Lock()
	o := &File{path: out.Path, set: s, claim: s.claim(out)}
	refusal := o.claim.refusal
	s.mutex.Unlock()
	if refusal != nil {
		return nil, refusal
	}
	err := o.open() // A pipe waits for its reader.
	if err != nil {
		s.expireVerdicts(o.claim)
		return nil, fmt.Errorf("%s: %s cannot be written: %w", out.Flag, out.Path, Reason(err))
	}
	return o, nil
}

// WriteNew writes a file that does not exist, and the folders above it.
func WriteNew(path string, data []byte) error {
	var file *os.File
	err := MakeFolder(filepath.Dir(path), 0o777)
	if err == nil {
		file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	}
	if err == nil {
		_, err = file.Write(data)
		if err = errors.Join(err, file.Close()); err != nil {
			_ = os.Remove(path) // Half a file would stand in the way of the next attempt.
		}
	}
	if err != nil {
		return fmt.Errorf("%s cannot be written: %w", path, Reason(err))
	}
	return nil
}

// To returns a File that writes to a stream, and leaves it open. name is for errors.
func To(name string, w io.Writer) *File { return &File{path: name, to: keepOpen{w}} }

// Err returns the first error of a write, which Commit reports.
func (o *File) Err() error { return o.err }

func (o *File) open() error {
	info, err := os.Stat(o.path)
	switch {
	case err == nil && info.Mode()&os.ModeSocket != 0:
		o.to, err = net.Dial("unix", o.path)
		return err
	case err == nil && !info.Mode().IsRegular():
		o.to, err = os.OpenFile(o.path, os.O_WRONLY, 0)
		return err
	case err == nil:
		return o.replace(info.Mode().Perm())
	case errors.Is(err, os.ErrNotExist):
		return o.replace(0)
	}
	return err
}

// replace begins a file that takes a plain file's place. mode is that file's; 0 where there is none.
func (o *File) replace(mode os.FileMode) error {
	path, err := linked(o.path)
	if err != nil {
		return err
	}
	if mode != 0 { // A file that may not be written must not be replaced either.
		if err := checkWritable(path); err != nil {
			return err
		}
	}
	o.plain, o.temporary = path, temporaryPrefix(path)+strconv.Itoa(os.Getpid())
	o.mode, o.newMode = mode, 0o666
	err = o.probe()
	if err != nil && mode != 0 { // The folder is closed, its file is not.
		o.temporary, o.newMode = filepath.Join(os.TempDir(), filepath.Base(o.temporary)), PrivateMode
		err = o.probe()
	}
	return err
}

// probe finds out whether the temporary file can be created.
func (o *File) probe() error {
	file, err := o.createTemporary(o.newMode)
	if err != nil {
		return err
	}
	return errors.Join(file.Close(), os.Remove(o.temporary))
}

// begin creates the temporary file, unless there is something to write to. It returns the first error of a write.
func (o *File) begin() error {
	if o.to != nil || o.err != nil {
		return o.err
	}
	if o.done {
		return os.ErrClosed
	}
	file, err := o.createTemporary(o.newMode)
	if err == nil {
		o.to = file
	}
	if err == nil && o.mode != 0 {
		err = file.Chmod(o.mode)
	}
	o.err = err
	return err
}

func checkWritable(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return file.Close()
}

func (o *File) createTemporary(mode os.FileMode) (*os.File, error) {
	o.set.mutex.Lock()
	defer o.set.mutex.Unlock()
	file, err := os.OpenFile(o.temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err == nil {
		o.set.temporaries = append(o.set.temporaries, o.temporary)
	}
	return file, err
}

// discardIfRefused applies the rule again: since the claim, the file may have been read, or another one put in its place.
func (o *File) discardIfRefused() error {
	if !o.Replaces() || o.done {
		return nil
	}
	o.set.mutex.Lock()
	if !o.claim.older.isUnchanged() {
		o.claim.inspect()
	}
	refusal := o.claim.refusal
	o.set.mutex.Unlock()
	if refusal != nil {
		o.Discard()
	}
	return refusal
}

// takePlace moves the temporary file with a function. It excludes Set.Expire, which could otherwise remove the new file.
func (o *File) takePlace(move func() error) error {
	o.set.mutex.Lock()
	defer o.set.mutex.Unlock()
	err := move()
	o.claim.written = err == nil
	return err
}

func (o *File) rename() error { return os.Rename(o.temporary, o.plain) }

// Replaces reports whether this is a plain file.
func (o *File) Replaces() bool { return o != nil && o.plain != "" }

// keepOpen lets others go on writing.
type keepOpen struct{ io.Writer }

func (keepOpen) Close() error { return nil }

// Reason is what the system said, without the names of temporary files.
func Reason(err error) error {
	var pathError *os.PathError
	var linkError *os.LinkError
	switch {
	case errors.As(err, &pathError):
		return pathError.Err
	case errors.As(err, &linkError):
		return linkError.Err
	}
	return err
}

// Write implements io.Writer. An error is kept for commit, so that it cannot be missed.
func (o *File) Write(data []byte) (int, error) {
	if err := o.begin(); err != nil {
		return 0, err
	}
	n, err := o.to.Write(data)
	o.err = err
	return n, err
}

// Fill has the whole content rendered and gives the file its name.
func (o *File) Fill(render func(io.Writer) error) error {
	if o == nil {
		return nil
	}
	if err := render(o); err != nil && o.err == nil {
		o.err = err
	}
	return o.Commit()
}

// Commit ends the output, and gives the file its name.
func (o *File) Commit() error {
	if o == nil || o.done {
		return nil
	}
	if err := o.discardIfRefused(); err != nil {
		return err
	}
	err := o.begin()
	if err == nil {
		err = o.to.Close()
	}
	if err == nil && o.plain != "" {
		err = o.takePlace(o.renameOrCopy)
	}
	if err == nil {
		o.done = true
		return nil
	}
	o.Discard()
	if o.set != nil {
		o.set.expireVerdicts(nil) // The command may end before it writes its other outputs.
	}
	return fmt.Errorf("%s cannot be written: %w", o.path, Reason(err))
}

// Restrict lets only the owner read a plain file, because it will contain the values of Secrets.
func (o *File) Restrict() error {
	if !o.Replaces() {
		return nil
	}
	err := o.begin()
	if err == nil {
		err = os.Chmod(o.temporary, PrivateMode)
	}
	if err != nil {
		o.err = err // Nothing is written then.
		return fmt.Errorf("%s cannot be written: %w", o.path, Reason(err))
	}
	return nil
}

// Publish gives a plain file its name before it is whole, so that it outlasts a kill or a bug. Only its owner may read it.
func (o *File) Publish() error {
	if !o.Replaces() {
		return nil
	}
	if err := o.discardIfRefused(); err != nil {
		return err
	}
	if err := o.Restrict(); err != nil {
		return err
	}
	err := o.takePlace(o.rename)
	if err == nil { // Otherwise commit copies it.
		o.plain, o.temporary = "", ""
	}
	return nil
}

func (o *File) renameOrCopy() error {
	err := o.rename()
	if err != nil {
		return o.copy() // Its folder is closed, or it is mounted on its own, as a container's files may be.
	}
	return nil
}

// copy writes the content into the file that is there.
func (o *File) copy() error {
	defer func() { _ = o.remove() }()
	from, err := os.Open(o.temporary)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.OpenFile(o.plain, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o666)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	if err = errors.Join(err, to.Close()); err != nil {
		removeOrEmpty(o.plain) // Half a file could pass for a whole one.
	}
	return err
}

// Discard leaves no file behind; after commit it does nothing.
func (o *File) Discard() {
	if o == nil || o.done {
		return
	}
	o.done = true
	if o.to != nil {
		_ = o.to.Close()
		_ = o.remove()
	}
}

func (o *File) remove() error {
	if o.plain == "" {
		return nil
	}
	return os.Remove(o.temporary)
}

// PrivateMode is the mode of files that can contain the values of Secrets.
const PrivateMode = 0o600

// CommitPrivate is commit. It first restricts an existing file, because commit copies into a file that it cannot replace.
func (o *File) CommitPrivate() error {
	if err := o.discardIfRefused(); err != nil {
		return err
	}
	if o.Replaces() && o.begin() == nil {
		err := os.Chmod(o.plain, PrivateMode)
		if errors.Is(err, os.ErrNotExist) {
			err = nil
		}
		if err != nil && o.takePlace(o.rename) != nil {
			return fmt.Errorf("%s can contain Secrets, but others cannot be kept from reading it: %w", o.path, Reason(err))
		} else if err != nil { // It belonged to another user, and is replaced now.
			o.plain, o.temporary = "", ""
		}
	}
	return o.Commit()
}
