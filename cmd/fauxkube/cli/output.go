package cli

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
)

// output is what a flag such as --json writes to. A plain file appears under its name when it is whole, or not at all:
// until then it has another name in the same folder. What a symbolic link names is written, not the link. Devices, pipes
// and sockets are written as they are.
type output struct {
	to io.WriteCloser
	// path is the name that the user gave.
	path string
	// plain is the file to replace, and temporary what it is called until then; empty where there is nothing to replace.
	plain, temporary string
	// err is the first error of a write.
	err  error
	done bool
}

// standardOutput is how a flag names it.
const standardOutput = "-"

// create opens what a flag names for writing. An empty path gives nil, on which every method does nothing. Where it is
// standard output, everything for people goes to standard error from then on.
func (a *app) create(flag, path string) (*output, error) {
	if path == "" {
		return nil, nil
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s: %s is a folder: name a file", flag, path)
	}
	if err := a.taken(flag, path); err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	o := &output{path: path}
	if err := o.open(a); err != nil {
		return nil, fmt.Errorf("%s: %s cannot be written: %w", flag, path, reason(err))
	}
	a.files++
	return o, nil
}

func (o *output) open(a *app) (err error) {
	if a.isStandardOutput(o.path) {
		o.path, o.to = "standard output", keepOpen{a.data}
		a.out = &screen{stream: &stream{file: a.err.file}}
		return nil
	}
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
func (o *output) replace(mode os.FileMode) error {
	path, err := linked(o.path)
	if err != nil {
		return err
	}
	if mode != 0 { // A file that may not be written must not be replaced either.
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		if err := file.Close(); err != nil {
			return err
		}
	}
	name := fmt.Sprintf(".%s.%d", filepath.Base(path), os.Getpid())
	o.plain, o.temporary = path, filepath.Join(filepath.Dir(path), name)
	file, err := os.OpenFile(o.temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil && mode != 0 { // The folder is closed, its file is not.
		o.temporary = filepath.Join(os.TempDir(), name)
		file, err = os.OpenFile(o.temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	}
	if err != nil {
		return err
	}
	o.to = file
	if mode != 0 {
		err = file.Chmod(mode)
	}
	if err != nil {
		o.discard()
	}
	return err
}

// maxLinks is how many symbolic links may follow one another, as in Linux.
const maxLinks = 40

// linked follows symbolic links to the file, which need not exist.
func linked(path string) (string, error) {
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			return path, nil // It is no link.
		}
		if !filepath.IsAbs(target) {
			target = filepath.Join(filepath.Dir(path), target)
		}
		path = target
	}
	return "", errors.New("too many symbolic links")
}

// replaces reports whether this is a plain file.
func (o *output) replaces() bool { return o != nil && o.plain != "" }

// keepOpen lets others go on writing.
type keepOpen struct{ io.Writer }

func (keepOpen) Close() error { return nil }

// reason is what the system said, without the names of temporary files.
func reason(err error) error {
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
func (o *output) Write(data []byte) (int, error) {
	if o.err != nil {
		return 0, o.err
	}
	n, err := o.to.Write(data)
	o.err = err
	return n, err
}

// write writes the whole content and gives the file its name.
func (o *output) write(data []byte) error {
	if o == nil {
		return nil
	}
	_, _ = o.Write(data) // commit returns the error.
	return o.commit()
}

// fill has the whole content rendered and gives the file its name.
func (o *output) fill(render func(io.Writer) error) error {
	if o == nil {
		return nil
	}
	if err := render(o); err != nil && o.err == nil {
		o.err = err
	}
	return o.commit()
}

// commit ends the output, and gives the file its name.
func (o *output) commit() error {
	if o == nil || o.done {
		return nil
	}
	if o.err != nil {
		o.discard()
		return fmt.Errorf("%s cannot be written: %w", o.path, reason(o.err))
	}
	o.done = true
	err := o.to.Close()
	if err == nil && o.plain != "" && os.Rename(o.temporary, o.plain) != nil {
		err = o.copy() // Its folder is closed, or it is mounted on its own, as a container's files may be.
	}
	if err != nil {
		return fmt.Errorf("%s cannot be written: %w", o.path, reason(err))
	}
	return nil
}

// restrict lets only the owner read a plain file, because it will contain the values of Secrets.
func (o *output) restrict() error {
	if !o.replaces() {
		return nil
	}
	if err := os.Chmod(o.temporary, 0o600); err != nil {
		o.err = err // Nothing is written then.
		return fmt.Errorf("%s cannot be written: %w", o.path, reason(err))
	}
	return nil
}

// publish gives a plain file its name before it is whole, so that it outlasts a kill or a bug. Only its owner may read it.
func (o *output) publish() error {
	if !o.replaces() {
		return nil
	}
	if err := o.restrict(); err != nil {
		return err
	}
	if os.Rename(o.temporary, o.plain) == nil { // Otherwise commit copies it.
		o.plain, o.temporary = "", ""
	}
	return nil
}

// copy writes the content into the file that is there.
func (o *output) copy() error {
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
	return errors.Join(err, to.Close())
}

// discard leaves no file behind; after commit it does nothing.
func (o *output) discard() {
	if o == nil || o.done {
		return
	}
	o.done = true
	_ = o.to.Close()
	_ = o.remove()
}

func (o *output) remove() error {
	if o.plain == "" {
		return nil
	}
	return os.Remove(o.temporary)
}
