// Package traces reads traces into tables of jobs: the Standard Workload Format, the output of Slurm's sacct, and any CSV file whose
// columns a Mapping explains. The format is recognised by the content, which may be compressed with gzip.
//
// A trace is read as a stream, and only its jobs are kept. A row that is valid but no job, such as one that never ran, is counted with
// the reason. A value that cannot be read, or can be read in two ways, is an error that names the file, the line and the column.
package traces

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// Options say how to read a trace.
type Options struct {
	// Columns explains a CSV file. If it is nil, the format is recognised.
	Columns *Mapping
	// Nodes are those on which the jobs will run, if they are not the trace's own. A job that is wider than all of them is split.
	Nodes []*corev1.Node
}

// headBytes is how much of a trace decides its format.
const headBytes = 64 << 10

// ReadFile reads a trace that the command line names.
func ReadFile(file string, o Options) (*jobs.Table, error) {
	key := inputs.Key{Kind: inputs.Disk, Name: file}
	if data, ok := inputs.Replayed(key); ok {
		return Read(file, bytes.NewReader(data), o)
	}
	f, err := inputs.Open(file)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be read: %w", file, errors.Unwrap(err))
	}
	defer func() { _ = f.Close() }()
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a folder: name a file with jobs, or use compare openb for a folder of openb's traces", file)
	}
	if !inputs.Recording() {
		return Read(file, f, o)
	}
	data, err := inputs.Read(key, func() ([]byte, error) { return io.ReadAll(io.LimitReader(f, maxTextBytes+1)) })
	if err != nil {
		return nil, err
	}
	if len(data) > maxTextBytes {
		return nil, fmt.Errorf("%s is larger than %d GiB, which is Fauxkube's limit: %s", file, maxTextBytes>>30, useAPart)
	}
	return Read(file, bytes.NewReader(data), o)
}

// Read reads a trace that has at least one job. Errors begin with name.
func Read(name string, r io.Reader, o Options) (*jobs.Table, error) {
	table, err := readTable(name, r, o, "")
	if file, ok := r.(io.ReadSeeker); ok && errors.Is(err, errTwoReadings) {
		return readInOnlyOrder(name, file, o, err)
	}
	return table, err
}

// readInOnlyOrder reads a file again in which a date has two readings. It returns unclear unless a later date rules out one of them.
func readInOnlyOrder(name string, file io.ReadSeeker, o Options, unclear error) (only *jobs.Table, onlyErr error) {
	possible := 0
	for _, order := range []dateOrder{dayFirst, monthFirst} {
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return nil, unclear // It is a pipe.
		}
		if table, err := readTable(name, file, o, order); !errors.Is(err, errOtherOrder) {
			only, onlyErr = table, err
			possible++
		}
	}
	if possible != 1 {
		return nil, unclear
	}
	return only, onlyErr
}

// readTable is Read with an order for the dates, if the options have none. It may be empty.
func readTable(name string, r io.Reader, o Options, order dateOrder) (*jobs.Table, error) {
	base := strings.TrimSuffix(filepath.Base(name), ".gz")
	b := newBuilder(strings.TrimSuffix(base, filepath.Ext(base)), o.Nodes)
	err := read(b, r, o, order)
	if err == nil {
		err = b.finish()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return b.table, nil
}

func read(b *builder, r io.Reader, o Options, order dateOrder) error {
	if err := checkSize(r); err != nil {
		return err
	}
	text, head, err := openText(r)
	if err != nil {
		return err
	}
	if o.Columns == nil && isSWF(head) {
		return readSWF(b, text)
	}
	firstLine, _, _ := strings.Cut(head, "\n")
	return readCSV(b, text, firstLine, o.Columns, order)
}

// openText returns the text of a trace, which fails at the limits of size, and its beginning.
func openText(r io.Reader) (io.Reader, string, error) {
	raw := bufio.NewReader(r)
	magic, err := raw.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, "", err
	}
	if r = raw; string(magic) == "\x1f\x8b" {
		if r, err = gzip.NewReader(raw); err != nil {
			return nil, "", err
		}
	}
	text := bufio.NewReaderSize(&limitedText{in: inputs.DecodeText(r)}, headBytes)
	head, err := text.Peek(headBytes)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, "", err
	case bytes.IndexByte(head, 0) >= 0:
		return nil, "", errors.New("this is not a text file: unpack an archive, and save a workbook as CSV")
	case bytes.Count(head, []byte("\r")) > 1 && bytes.IndexByte(head, '\n') < 0:
		return nil, "", errors.New("the lines end with a carriage return alone: save the file with the line ends of Unix or Windows")
	}
	return text, string(head), nil
}
