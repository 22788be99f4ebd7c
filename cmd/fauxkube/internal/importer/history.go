package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/rewind"
	"github.com/fauxkube/fauxkube/scenarios/dump/simkube"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history/audit"
)

const codeLogUnused reports.Code = "history-log-unused"

// History is what the flags --history and --since ask for.
type History struct {
	Paths []string
	// Since is empty, a duration before the dump, or a time.
	Since string
	// IsLive says that the dump will be read from a live cluster.
	IsLive bool
}

// Read returns the cluster at the start of the history, with the history. It checks what it can before it calls readDump.
func (h History) Read(ctx context.Context, readDump func() (*dump.Dump, error)) (*dump.Dump, []reports.Note, error) {
	if slices.ContainsFunc(h.Paths, isTrace) {
		d, err := h.readTrace(readDump)
		return d, nil, err
	}
	if _, err := h.start(time.Time{}); err != nil {
		return nil, nil, err
	}
	if h.IsLive && h.Since == "" {
		return nil, nil, errors.New("the live cluster is newer than its audit log: give --since, such as --since 24h, to rewind it, " +
			"or a dump from the start of the log with --from")
	}
	log, err := audit.Open(h.Paths...)
	if err != nil {
		return nil, nil, err
	}
	defer log.Close()
	d, err := readDump()
	if err != nil {
		return nil, nil, err
	}
	return h.record(ctx, log, d)
}

// isTrace does not read from a pipe, which could not be read again.
func isTrace(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, 4096)) // The file's reader reports an error.
	return simkube.Is(head)
}

func (h History) readTrace(readDump func() (*dump.Dump, error)) (*dump.Dump, error) {
	if len(h.Paths) > 1 || h.Since != "" {
		return nil, errors.New("a trace of SimKube is replayed as a whole: give it without --since, and as the only --history")
	}
	d, err := readDump()
	if err != nil {
		return nil, err
	}
	return simkube.Read(h.Paths[0], d)
}

// start returns time 0 for a dump of some time.
func (h History) start(ofDump time.Time) (time.Time, error) {
	if h.Since == "" {
		return ofDump, nil
	}
	if ago, err := time.ParseDuration(h.Since); err == nil && ago > 0 {
		return ofDump.Add(-ago), nil
	}
	at, err := time.Parse(time.RFC3339, h.Since)
	if err != nil {
		return at, fmt.Errorf("--since: want a positive duration such as 24h, or a time such as 2026-01-31T08:00:00Z, got %q", h.Since)
	}
	return at.UTC(), nil
}

func (h History) record(ctx context.Context, log *audit.Log, d *dump.Dump) (*dump.Dump, []reports.Note, error) {
	switch {
	case d.Anonymized:
		return nil, nil, fmt.Errorf("%s is anonymized, so its names match none in the log: give the dump from which it was made", d.Source)
	case d.Time.IsZero():
		return nil, nil, fmt.Errorf("%s does not say when it was taken, so it has no place in the log", d.Source)
	}
	batch.Begin(ctx, batch.Stage{Name: "reading the audit log"})
	first, last, err := log.Span(ctx)
	if err != nil {
		return nil, nil, err
	}
	start, notes, err := h.place(d.Time, first, last, log.Silence())
	if err == nil {
		err = log.Check(ctx, start)
	}
	isHashed := d.Hashed // A rewound dump has values from the log too.
	if err == nil && h.Since != "" {
		batch.Begin(ctx, batch.Stage{Name: "rewinding the cluster"})
		d, err = rewind.To(ctx, d, log.Writes(ctx), start)
	}
	if err != nil {
		return nil, nil, err
	}
	batch.Begin(ctx, batch.Stage{Name: "finding the changes"})
	recorded, flaws, err := log.Record(ctx, audit.Start{Time: d.Time, Objects: d.Objects, Hashed: isHashed, Rewound: h.Since != ""})
	if err != nil {
		return nil, nil, err
	}
	isNew := func(p *history.Pod) bool { return p.At[history.Created].IsRecorded() }
	if len(notes) > 0 && len(recorded.Changes) == 0 && !slices.ContainsFunc(recorded.Pods, isNew) { // The log ends just after the dump.
		return nil, nil, errors.New("nothing is left to replay: " + notes[0].Message)
	}
	d.History = recorded
	return d, append(notes, flaws...), nil
}

// place returns time 0, given the times of the dump and of the log's first and last entry, and how long the log may be silent.
// Its note says that most of the log is from before that.
func (h History) place(ofDump, first, last time.Time, silence time.Duration) (start time.Time, notes []reports.Note, err error) {
	if start, err = h.start(ofDump); err != nil {
		return start, nil, err
	}
	stamp := func(t time.Time) string { return t.UTC().Format(time.RFC3339) }
	between := func(from, to time.Time) time.Duration { return to.Sub(from).Round(time.Second) }
	earliest := later(earlier(first.Add(time.Second), last.Add(-time.Second)), last.Add(time.Second-history.Longest.Duration()))
	whole := "give --since " + stamp(earliest)
	if earliest.After(ofDump) { // A dump cannot be rewound to a later time.
		whole = "leave --since out"
	}
	switch {
	case first.Sub(ofDump) > silence:
		err = fmt.Errorf("the dump is from %s, and the log begins only at %s: add the log's earlier files, or give a newer dump",
			stamp(ofDump), stamp(first))
	case first.Sub(start) > silence:
		err = fmt.Errorf("--since is %s, and the log begins only at %s: add its earlier files, or %s", stamp(start), stamp(first), whole)
	case h.Since == "" && !ofDump.Before(last):
		err = fmt.Errorf("the dump is from %s, and the log ends at %s: %s to rewind the dump to the start of the log",
			stamp(ofDump), stamp(last), whole)
	case !start.Before(last):
		err = fmt.Errorf("--since is %s, and the log ends at %s: %s", stamp(start), stamp(last), whole)
	case start.After(ofDump):
		err = fmt.Errorf("--since is %s, and the dump is from %s: leave it out to begin at the dump's time", stamp(start), stamp(ofDump))
	case h.Since == "" && ofDump.Sub(first) > last.Sub(ofDump):
		message := fmt.Sprintf("the log has only %v after the dump: %s for the %v before it too",
			between(ofDump, last), whole, between(first, ofDump))
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: codeLogUnused, Message: message})
	}
	return start, notes, err
}
