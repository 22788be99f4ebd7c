package batch

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// JournalVersion is the version of the journal format: a Head, then one record in each line, all as JSON.
const JournalVersion = "fauxkube.dev/journal/v1"

// Head identifies the batch to which a journal belongs. A batch resumes only a journal with an equal head.
type Head struct {
	Version string `json:"version"`
	// Command is the name of the command, such as "hunt".
	Command string `json:"command"`
	// Subject says what was run, for example a scenario and its file.
	Subject string `json:"subject,omitempty"`
	// Inputs changes whenever the same job could have another result in the same build.
	Inputs string `json:"inputs"`
	Build  string `json:"build"`
}

// NewHead returns the head of a journal that this build writes.
func NewHead(command, subject, inputs string) Head {
	for _, p := range Programs() {
		inputs += " " + p.Name + "=" + p.Hash
	}
	return Head{Version: JournalVersion, Command: command, Subject: subject, Inputs: inputs, Build: Build()}
}

// Journal is a file with the results of a batch, so that the batch can continue after an interrupt. The methods of a nil Journal do
// nothing.
type Journal[R any] struct {
	// Resumed contains the records that an earlier attempt at the same batch wrote.
	Resumed []R
	// Replaced is the journal of another batch or build that was at the same path, or nil. It was moved to Replaced.Path.
	Replaced *Stored

	file *os.File
}

// OpenJournal continues the journal at path if it has the same head, and otherwise begins a new one. Another journal at that path is
// renamed, and any other file is an error. Only the owner can read the file, because results may quote the user's objects.
func OpenJournal[R any](path string, head Head) (*Journal[R], error) {
	stored, err := ReadJournal(path)
	if err != nil {
		return nil, err
	}
	j, size := &Journal[R]{}, int64(0)
	switch {
	case stored == nil:
	case stored.Head == head:
		size = stored.size
		j.Resumed, err = Records[R](stored)
	case len(stored.Lines) > 0:
		j.Replaced, err = stored, stored.moveAside()
	}
	if err != nil {
		return nil, err
	}
	if j.file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600); err != nil {
		return nil, fileError(path, "written", err)
	}
	err = j.file.Truncate(size) // The last line may be incomplete.
	if err == nil && size == 0 {
		err = json.NewEncoder(j.file).Encode(head)
	}
	if err != nil {
		return nil, errors.Join(fileError(path, "written", err), j.file.Close())
	}
	return j, nil
}

// Append writes a record.
func (j *Journal[R]) Append(record R) error {
	if j == nil {
		return nil
	}
	if err := json.NewEncoder(j.file).Encode(record); err != nil {
		return fileError(j.file.Name(), "written", err)
	}
	return nil
}

// Close closes the file and keeps it for the next attempt.
func (j *Journal[R]) Close() error {
	if j == nil {
		return nil
	}
	return j.file.Close()
}

// Remove closes and removes the file.
func (j *Journal[R]) Remove() error {
	if j == nil {
		return nil
	}
	return errors.Join(j.file.Close(), os.Remove(j.file.Name()))
}

// Stored is the content of a journal of any release.
type Stored struct {
	Path string
	Head Head
	// Lines are the complete records. A last line that was cut off is dropped.
	Lines []json.RawMessage

	headLines int
	size      int64 // of the head and Lines, in bytes
}

// ReadJournal reads a journal. It returns nil if the file is empty or does not exist.
func ReadJournal(path string) (*Stored, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a journal of finished runs: name another file", path)
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(data) == 0 {
		return nil, nil
	}
	if err != nil {
		return nil, fileError(path, "read", err)
	}
	data = data[:bytes.LastIndexByte(data, '\n')+1]
	s := &Stored{Path: path, size: int64(len(data))}
	for line := range bytes.Lines(data) {
		s.Lines = append(s.Lines, bytes.TrimSpace(line))
	}
	if s.Head, s.headLines, err = parseHead(s.Lines); err != nil {
		return nil, fmt.Errorf("%s %w", path, err)
	}
	s.Lines = s.Lines[s.headLines:]
	return s, nil
}

// Records decodes the lines of a journal.
func Records[R any](s *Stored) ([]R, error) {
	records := make([]R, len(s.Lines))
	for i, line := range s.Lines {
		if err := json.Unmarshal(line, &records[i]); err != nil {
			return nil, fmt.Errorf("%s: line %d is damaged: remove the file to begin anew", s.Path, s.headLines+i+1)
		}
	}
	return records, nil
}

// moveAside renames the file to the first free name of the form PATH.N.
func (s *Stored) moveAside() error {
	for n := 1; ; n++ {
		path := fmt.Sprintf("%s.%d", s.Path, n)
		if _, err := os.Lstat(path); err == nil {
			continue
		}
		if err := os.Rename(s.Path, path); err != nil {
			return fileError(s.Path, "moved", err)
		}
		s.Path = path
		return nil
	}
}

// fileError reports an error of the system with the path only once.
func fileError(path, verb string, err error) error {
	return fmt.Errorf("%s cannot be %s: %w", path, verb, withoutPath(err))
}

func withoutPath(err error) error {
	var ofPath *fs.PathError
	if errors.As(err, &ofPath) {
		return ofPath.Err
	}
	return err
}
