package audit

import (
	"bufio"
	"cmp"
	"compress/flate"
	"container/heap"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"strings"
)

// runBytes is how much a sorter holds in memory. A run that overlaps another takes about 100 KiB while they are merged.
const runBytes = 8 << 20

// sorter sorts more entries than fit into memory. It writes sorted runs to a temporary file, and merges them.
type sorter struct {
	limit int
	// held are the entries of the next run, and size is about their number of bytes.
	held []*entry
	size int
	file *os.File
	runs []run
}

// run is a part of the file. It is compressed, and encrypted with a key of its own.
type run struct {
	offset, length int64
	key            [32]byte
	// first has only the time of its first entry.
	first *entry
}

func (r *run) stream() cipher.Stream {
	block, _ := aes.NewCipher(r.key[:]) // The key has a valid length.
	return cipher.NewCTR(block, make([]byte, aes.BlockSize))
}

// compareEntries does not depend on the order of the files. Of two copies of an entry, the one with more bodies is first.
func compareEntries(a, b *entry) int {
	if order := a.At.Compare(b.At); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(a.rank(), b.rank()), compareRequests(a, b),
		cmp.Compare(len(b.Request)+len(b.Response), len(a.Request)+len(a.Response)))
}

// compareRequests does not rely on the ID alone, since a client may choose it.
func compareRequests(a, b *entry) int {
	return cmp.Or(strings.Compare(a.ID, b.ID), strings.Compare(a.Ref.Resource, b.Ref.Resource),
		strings.Compare(a.Ref.Namespace, b.Ref.Namespace), strings.Compare(a.Ref.Name, b.Ref.Name),
		strings.Compare(a.Ref.Subresource, b.Ref.Subresource), strings.Compare(a.Verb, b.Verb))
}

// rank orders the entries of one instant: owners before their pods, and each object's writes as its life goes.
func (e *entry) rank() int {
	switch {
	case e.Verb == "": // It is the first of a run.
		return 0
	case e.Verb == verbCreate && e.Ref.Subresource == "":
		return 2 + slices.Index(replayed, e.Ref.resource())
	case e.Ref.Subresource == binding:
		return 2 + len(replayed)
	case e.Verb != verbDelete:
		return 3 + len(replayed)
	}
	return 4 + len(replayed)
}

func (s *sorter) add(e *entry) error {
	const withoutBodies = 400
	s.held = append(s.held, e)
	if s.size += withoutBodies + len(e.Request) + len(e.Response); s.size < s.limit {
		return nil
	}
	return s.flush()
}

// flush ends a run.
func (s *sorter) flush() error {
	if len(s.held) == 0 {
		return nil
	}
	slices.SortFunc(s.held, compareEntries)
	if err := s.writeRun(); err != nil {
		return fmt.Errorf("the log cannot be sorted in the folder for temporary files: %w", err)
	}
	s.held, s.size = nil, 0
	return nil
}

func (s *sorter) writeRun() (err error) {
	r := run{first: &entry{At: s.held[0].At}}
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "fauxkube-audit-"); err != nil {
			return err
		}
		os.Remove(s.file.Name()) // So it does not outlive a killed process. Windows refuses this, and close removes it there.
	} else {
		last := &s.runs[len(s.runs)-1]
		r.offset = last.offset + last.length
	}
	_, _ = rand.Read(r.key[:]) // It never fails.
	buffered := bufio.NewWriterSize(cipher.StreamWriter{S: r.stream(), W: s.file}, 64<<10)
	compressed, _ := flate.NewWriter(buffered, flate.BestSpeed) // The level is valid.
	encoder := gob.NewEncoder(compressed)
	for _, e := range s.held {
		if err := encoder.Encode(e); err != nil {
			return err
		}
	}
	if err := cmp.Or(compressed.Close(), buffered.Flush()); err != nil {
		return err
	}
	end, err := s.file.Seek(0, io.SeekCurrent)
	r.length = end - r.offset
	s.runs = append(s.runs, r)
	return err
}

func (s *sorter) close() {
	if s.file != nil {
		s.file.Close()
		os.Remove(s.file.Name())
	}
}

// cursor is a position in a run. decoder is nil until the merge reaches the run's time.
type cursor struct {
	run     *run
	next    *entry
	decoder *gob.Decoder
}

// cursors is a heap.
type cursors []*cursor

func (c cursors) Len() int           { return len(c) }
func (c cursors) Less(i, j int) bool { return compareEntries(c[i].next, c[j].next) < 0 }
func (c cursors) Swap(i, j int)      { c[i], c[j] = c[j], c[i] }
func (c *cursors) Push(x any)        { *c = append(*c, x.(*cursor)) }
func (c *cursors) Pop() any {
	*c = slices.Delete(*c, len(*c)-1, len(*c))
	return nil
}

// all yields the entries of the runs in order, and each only once.
func (s *sorter) all() iter.Seq2[*entry, error] {
	return func(yield func(*entry, error) bool) {
		var open cursors
		for i := range s.runs {
			heap.Push(&open, &cursor{run: &s.runs[i], next: s.runs[i].first})
		}
		for last := new(entry); len(open) > 0; {
			c := open[0]
			if c.decoder == nil {
				encrypted := io.NewSectionReader(s.file, c.run.offset, c.run.length)
				c.decoder = gob.NewDecoder(flate.NewReader(cipher.StreamReader{S: c.run.stream(), R: encrypted}))
			} else if !last.At.Equal(c.next.At) || compareRequests(last, c.next) != 0 {
				if last = c.next; !yield(last, nil) {
					return
				}
			}
			c.next = &entry{}
			switch err := c.decoder.Decode(c.next); {
			case err == nil:
				heap.Fix(&open, 0)
			case errors.Is(err, io.EOF):
				heap.Pop(&open)
			default:
				yield(nil, fmt.Errorf("the sorted log cannot be read from its temporary file: %w", err))
				return
			}
		}
	}
}
