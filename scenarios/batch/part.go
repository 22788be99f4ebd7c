package batch

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// PartVersion is the version of the format of parts: a Part as JSON, compressed with gzip.
const PartVersion = "fauxkube.dev/part/v1"

const (
	// MaxShards is the largest number of shards that can be merged.
	MaxShards = 10_000
	// maxResultBytes limits the results of a part before compression, because a merge holds all parts in memory. maxPartBytes leaves
	// room for everything else.
	maxResultBytes = 1 << 30
	maxPartBytes   = maxResultBytes + maxResultBytes/4
)

// Part has the results of a complete shard. It has no verdict, and of the inputs only hashes.
type Part struct {
	Version string `json:"version"`
	Build   string `json:"build"`
	// Command is the command line that all shards have in common, without the program's name.
	Command []string `json:"command"`
	Shard   Shard    `json:"shard"`
	Inputs  []Input  `json:"inputs"`
	// Batches has the results by the name of their batch. A hunt has one or two batches for each scenario, other commands have one.
	Batches map[string]*partBatch `json:"batches"`

	// name is where the part was read from.
	name string
}

// Input is something on which results depend, such as a scenario with the files that it reads.
type Input struct {
	Name string `json:"name"`
	Hash string `json:"hash"`
	// OfBuild is true if each build may derive another hash from the same files. The parts of another build then only have to agree
	// with each other.
	OfBuild bool `json:"-"`
}

// partBatch has the results of a batch, by the keys of their jobs.
type partBatch struct {
	// Plan identifies the jobs. It differs only if the same inputs lead to other jobs on another machine.
	Plan    string                     `json:"plan"`
	Results map[string]json.RawMessage `json:"results"`
	// Errors has the jobs that ended with an error, with the code of their Bug or else "". The text of an error can have paths of the
	// host and values of Secrets, so the merge runs these jobs again.
	Errors map[string]reports.Code `json:"errors,omitempty"`
}

// String names the part in messages.
func (p *Part) String() string { return fmt.Sprintf("%s (shard %s)", p.name, p.Shard) }

// Runs returns the number of the part's runs, and how many of them ended with an error.
func (p *Part) Runs() (all, withError int) {
	for _, b := range p.Batches { //sim:unordered a sum
		all, withError = all+len(b.Results)+len(b.Errors), withError+len(b.Errors)
	}
	return all, withError
}

// Write writes the part. The bytes do not depend on the order in which its runs ended.
func (p *Part) Write(w io.Writer) error {
	compressed := gzip.NewWriter(w)
	return errors.Join(json.NewEncoder(compressed).Encode(p), compressed.Close())
}

// gzipMagic begins every part; see RFC 1952.
const gzipMagic = "\x1f\x8b"

// ErrNoPart is wrapped by the error of ReadPart for a file that does not even begin like a part.
var ErrNoPart = errors.New("is not a part that --part has written")

// ReadPart reads a part. name is for messages.
func ReadPart(name string, r io.Reader) (*Part, error) {
	data, err := decompress(r)
	if err != nil {
		return nil, fmt.Errorf("%s %w", name, err)
	}
	p := &Part{name: name}
	err = json.Unmarshal(data, p)
	switch {
	case !strings.HasPrefix(p.Version, "fauxkube.dev/part/"):
		return nil, fmt.Errorf("%s %w", name, ErrNoPart)
	case p.Version != PartVersion:
		return nil, fmt.Errorf("%s has the unknown version %q: want %s", name, p.Version, PartVersion)
	case err != nil || !p.valid():
		return nil, fmt.Errorf("%s %w", name, errDamaged)
	}
	return p, nil
}

var (
	errDamaged   = errors.New("is damaged: copy it again, or run its shard again")
	errTruncated = errors.New("is truncated: copy it again, or run its shard again")
)

func decompress(r io.Reader) ([]byte, error) {
	buffered := bufio.NewReader(r)
	journalStart := `{"version":"` + JournalVersion + `"`
	switch start, err := buffered.Peek(len(journalStart)); {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, fmt.Errorf("cannot be read: %w", withoutPath(err))
	case strings.HasPrefix(gzipMagic, string(start)):
		return nil, errTruncated
	case string(start) == journalStart:
		return nil, errors.New("is the journal of runs that were not finished: run its shard again")
	case !bytes.HasPrefix(start, []byte(gzipMagic)):
		return nil, ErrNoPart
	}
	// The first pass keeps only the compressed bytes, so that a file that is refused is never held uncompressed.
	var compressed bytes.Buffer
	var size int64
	plain, err := gzip.NewReader(io.TeeReader(io.LimitReader(buffered, maxPartBytes), &compressed))
	if err == nil {
		size, err = measurePart(plain)
	}
	switch {
	case errors.Is(err, ErrNoPart):
		return nil, err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errTruncated
	case err != nil:
		return nil, errDamaged
	case size > maxPartBytes:
		return nil, fmt.Errorf("has more than %d MiB, which is the most that is read", maxPartBytes>>20)
	}
	data := make([]byte, size)
	if err = plain.Reset(&compressed); err == nil {
		_, err = io.ReadFull(plain, data)
	}
	return data, err
}

// measurePart returns the size of a part, up to one byte beyond the limit. It gives up on a long text that does not begin like a part.
func measurePart(plain io.Reader) (int64, error) {
	const startBytes = 1 << 20
	start, err := io.ReadAll(io.LimitReader(plain, startBytes))
	if err != nil {
		return 0, err
	}
	if len(start) == startBytes && !bytes.Contains(start, []byte(`"fauxkube.dev/part/`)) {
		return 0, ErrNoPart
	}
	rest, err := io.Copy(io.Discard, io.LimitReader(plain, maxPartBytes+1-startBytes))
	return int64(len(start)) + rest, err
}

func (p *Part) valid() bool {
	for _, b := range p.Batches { //sim:unordered all must be there
		if b == nil {
			return false
		}
	}
	return len(p.Command) > 0 && 1 <= p.Shard.Number && p.Shard.Number <= p.Shard.Of && p.Shard.Of <= MaxShards
}
