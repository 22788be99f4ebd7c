package recording

import (
	"bufio"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// Reader replays a recording.
type Reader struct {
	Header
	path    string
	file    *os.File
	entries io.Reader
	hasher  hasher
	guests  int
	// ThisBuild names this program, for the error that says that the run has left the recording.
	ThisBuild string
}

// Open reads the whole file once, so that damage shows before anything runs.
func Open(path string) (*Reader, error) {
	r := &Reader{path: path}
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return nil, r.Errorf("%w: it is not a plain file", ErrOtherFile)
	}
	if err == nil {
		r.file, err = os.Open(path)
	}
	if failed := new(fs.PathError); errors.As(err, &failed) {
		err = failed.Err
	}
	if err != nil {
		return nil, r.Errorf("%w", err)
	}
	if err := r.check(); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// CheckReplayable returns an error that says how to record the run again, if one of its controllers was not a built program.
func (r *Reader) CheckReplayable() error {
	if len(r.Programs) == len(r.Images) {
		return nil
	}
	return r.Errorf("it was made with a compiled-in controller: build the controller (`fauxkube build`, or `make controllers` " +
		"for Kueue, JobSet, Karpenter and the descheduler), and record again with `--program IMAGE=FILE --record FILE`")
}

func (r *Reader) check() error {
	entries, err := r.rewind()
	if err != nil {
		return err
	}
	n, err := io.Copy(io.Discard, io.LimitReader(entries, r.Bytes+1))
	if err != nil || n != r.Bytes {
		return r.damaged()
	}
	r.entries, err = r.rewind()
	return err
}

// maxHeaderBytes leaves room for the longest command line.
const maxHeaderBytes = 1 << 20

// rewind reads the header, and returns what follows it.
func (r *Reader) rewind() (io.Reader, error) {
	if _, err := r.file.Seek(0, io.SeekStart); err != nil {
		return nil, r.Errorf("%w", err)
	}
	raw := bufio.NewReader(r.file)
	line, err := raw.ReadSlice('\n')
	written, ours := strings.CutPrefix(strings.TrimSuffix(string(line), "\n"), magic)
	switch {
	case !ours:
		return nil, r.Errorf("%w", ErrOtherFile)
	case err != nil:
		return nil, r.damaged()
	case written != version:
		return nil, r.Errorf("it has version %.20q of the format, and this program reads version %s", written, version)
	}
	members, err := gzip.NewReader(raw)
	if err != nil {
		return nil, r.damaged()
	}
	content := bufio.NewReaderSize(members, maxHeaderBytes)
	if line, err = content.ReadSlice('\n'); err != nil || json.Unmarshal(line, &r.Header) != nil {
		return nil, r.damaged()
	}
	return content, nil
}

// Errorf returns an error that says why the recording cannot be replayed.
func (r *Reader) Errorf(format string, args ...any) error {
	return fmt.Errorf("%s: %w: %w", r.path, ErrUnusable, fmt.Errorf(format, args...))
}

func (r *Reader) damaged() error { return r.Errorf("the file is cut off or damaged") }

// Misfit returns the error for a run that has left the recording. what says how.
func (r *Reader) Misfit(what string) error {
	if r.Build != r.ThisBuild {
		return r.Errorf("%s; `fauxkube replay --list` prints what is in it; it was made by another build (%s), which may simulate differently, with: %s",
			what, r.Build, r.Command)
	}
	return r.Errorf("%s; it was made with: %s", what, r.Command)
}

// Close closes the file. It may be called more than once.
func (r *Reader) Close() { _ = r.file.Close() } // It was only read.

// Start returns the next recorded guest.
func (r *Reader) Start(s *turns.Start) (turns.Guest, error) {
	g := &replayed{r, r.guests, s.Controller}
	r.guests++
	_, err := g.next(hashOf(&r.hasher, s), true)
	return g, err
}

type replayed struct {
	reader     *Reader
	index      int
	controller string
}

// Step implements turns.Guest.
func (g *replayed) Step(t *turns.Turn) (*turns.Reply, error) {
	return g.next(hashOf(&g.reader.hasher, t), false)
}

// Close implements turns.Guest.
func (*replayed) Close() {}

func (g *replayed) next(hash uint32, start bool) (*turns.Reply, error) {
	e, err := g.reader.next()
	switch {
	case errors.Is(err, io.EOF):
		return nil, g.reader.Misfit("the recorded run had ended by now")
	case err != nil:
		return nil, err
	case e.guest != g.index || e.hash != hash || start != (e.reply == nil):
		return nil, g.reader.Misfit("the cluster tells " + g.controller + " something else than in the recorded run")
	}
	return e.reply, nil
}

// entry is a turn of a guest, or its start if reply is nil.
type entry struct {
	guest int
	hash  uint32
	reply *turns.Reply
}

// next returns the next entry, or io.EOF after the last.
func (r *Reader) next() (entry, error) {
	var head [entryHeadBytes]byte
	_, err := io.ReadFull(r.entries, head[:])
	e := entry{guest: int(binary.LittleEndian.Uint32(head[:])), hash: binary.LittleEndian.Uint32(head[4:])}
	length := binary.LittleEndian.Uint32(head[8:])
	switch {
	case errors.Is(err, io.EOF):
		return e, io.EOF
	case err != nil, int64(length) > r.Bytes:
		return e, r.damaged()
	case length == 0:
		return e, nil
	}
	data := make([]byte, length)
	if _, err := io.ReadFull(r.entries, data); err != nil {
		return e, r.damaged()
	}
	if e.reply, err = turns.Decode[turns.Reply](data); err != nil {
		return e, r.damaged()
	}
	return e, nil
}
