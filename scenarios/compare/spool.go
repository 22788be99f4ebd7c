package compare

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// rowFormat is a CSV file with many rows for each run, which a comparison itself does not keep.
type rowFormat struct {
	// of names what a row is about, and where says which comparisons have such rows.
	of, where string
	header    string
	// expects reports whether a run can have rows, and has whether it still carries them.
	expects, has func(*comparison.Run) bool
	write        func(io.Writer, Cell, *comparison.Run) error
}

var podsCSV = rowFormat{
	of: "pods", header: wording.PodsCSVHeader, where: "a scenario, an imported cluster, or with --whole-cluster",
	expects: func(r *comparison.Run) bool { return r.Latency != nil },
	has:     func(r *comparison.Run) bool { return r.Pods != nil },
	write: func(to io.Writer, c Cell, r *comparison.Run) error {
		return wording.WritePodRows(to, c.Scenario, c.Scheduler, c.Seed, r.Pods)
	},
}

// spool keeps the CSV rows of finished runs in a temporary file, because runs end in any order and their rows may not fit in memory.
// A nil spool keeps nothing.
type spool struct {
	rowFormat
	to    io.Writer
	mutex sync.Mutex
	file  *os.File
	size  int64
	parts map[Cell]*io.SectionReader
	// err is the first error of the file. It is no failure of a candidate, so only flush reports it.
	err error
}

// openSpool returns nil if nobody wants the rows.
func openSpool(f rowFormat, to io.Writer) (*spool, error) {
	if to == nil {
		return nil, nil
	}
	file, err := os.CreateTemp("", "fauxkube-"+f.of+"-*.csv")
	if err != nil {
		return nil, fmt.Errorf("the CSV of %s: %w", f.of, err)
	}
	_ = os.Remove(file.Name()) // Where open files can be removed, even a killed process leaves nothing behind.
	return &spool{rowFormat: f, to: to, file: file, parts: map[Cell]*io.SectionReader{}}, nil
}

func (s *spool) discard() {
	if s != nil {
		_ = s.file.Close()
		_ = os.Remove(s.file.Name())
	}
}

func (s *spool) add(c Cell, r *comparison.Run) {
	if s == nil || !s.has(r) {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.err == nil {
		s.err = s.write(s.file, c, r)
	}
	if from := s.size; s.err == nil {
		s.size, s.err = s.file.Seek(0, io.SeekCurrent)
		s.parts[c] = io.NewSectionReader(s.file, from, s.size-from)
	}
}

// flush writes the rows of all runs. Journals and parts have no rows, so it repeats the runs that come from them with do,
// which must call add.
func (s *spool) flush(ctx context.Context, runs []comparison.Run, do func(context.Context, Cell) (comparison.Run, error)) error {
	all := []io.Reader{strings.NewReader(s.header)}
	for i := range runs {
		r, c := &runs[i], cellOf(&runs[i])
		if s.expects(r) && s.parts[c] == nil && s.err == nil {
			if again, err := do(ctx, c); err != nil {
				return err
			} else if !agree(r, &again) {
				return fmt.Errorf("%s was resumed, and gives other values when it is repeated: remove the journal and run all again", c)
			}
		}
		if part := s.parts[c]; part != nil {
			all = append(all, part)
		}
	}
	if s.err != nil {
		return s.err
	}
	if len(all) == 1 {
		return fmt.Errorf("no run has %s: compare on %s", s.of, s.where)
	}
	_, err := io.Copy(s.to, io.MultiReader(all...))
	return err
}
