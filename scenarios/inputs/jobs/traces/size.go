package traces

import (
	"bytes"
	"fmt"
	"io"
)

// The limits of a trace, after decompression. Five million jobs take about 600 MB before any run.
const (
	maxLines     = 5_000_000
	maxLineBytes = 1 << 20
	maxTextBytes = 1 << 30
)

const useAPart = "use a part of the trace"

// checkSize reads a trace without keeping anything, so that one that is too large is refused quickly. It then returns to the beginning.
// A pipe cannot be read twice, and is refused only when its rows reach a limit.
func checkSize(r io.Reader) error {
	file, ok := r.(io.Seeker)
	if !ok {
		return nil
	}
	start, err := file.Seek(0, io.SeekCurrent)
	if err != nil {
		return nil
	}
	text, _, err := openText(r)
	if err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, text); err != nil {
		return err
	}
	_, err = file.Seek(start, io.SeekStart)
	return err
}

// limitedText fails when a text has exceeded a limit.
type limitedText struct {
	in io.Reader
	// lines counts those that have ended, and length is that of the current one.
	lines, length, size int
}

func (t *limitedText) Read(p []byte) (int, error) {
	n, err := t.in.Read(p)
	t.size += n
	for rest := p[:n]; len(rest) > 0; {
		line, after, ended := bytes.Cut(rest, []byte("\n"))
		t.length += len(line)
		if exceeded := t.check(); exceeded != nil {
			return n - len(rest), fmt.Errorf("line %d: %w", t.lines+1, exceeded)
		}
		if ended {
			t.lines++
			t.length = 0
		}
		rest = after
	}
	return n, err
}

func (t *limitedText) check() error {
	switch {
	case t.lines >= maxLines:
		return fmt.Errorf("more than %d lines, which is Fauxkube's limit: %s", maxLines, useAPart)
	case t.length > maxLineBytes:
		return fmt.Errorf("a line is longer than %d MiB, which is Fauxkube's limit", maxLineBytes>>20)
	case t.size > maxTextBytes:
		return fmt.Errorf("more than %d GiB of text, which is Fauxkube's limit: %s", maxTextBytes>>30, useAPart)
	}
	return nil
}
