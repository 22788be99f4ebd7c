package session

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"unicode/utf8"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// A recording is a file with a JSON value a line: a Header, then the operations, and at the end the digest. One that was cut off has no
// digest, and is good up to where it ends.

// recordingVersion is that of the file's form.
const recordingVersion = "fauxkube session v1"

// Header says what run a session was about.
type Header struct {
	Recording string `json:"recording"`
	// Build is the batch.Build of the program that wrote the recording. Older recordings have none.
	Build string `json:"build,omitempty"`
	// Warning is for people who open the file.
	Warning string `json:"warning,omitempty"`
	// Scenario is the run's scenario as YAML, and Files are those that it reads, by path.
	Scenario string            `json:"scenario"`
	Files    map[string]string `json:"files,omitempty"`
	Seed     uint64            `json:"seed"`
	Mode     sim.Mode          `json:"mode,omitempty"`
	// ToItsEnd says that clients found the cluster at the end of the scenario, and not at the beginning of its steps.
	ToItsEnd         bool `json:"toItsEnd"`
	SkipUnknownKinds bool `json:"skipUnknownKinds,omitempty"`
	// KeepJudging says that the scenario's expectations were not decided before clients connected.
	KeepJudging bool `json:"keepJudging,omitempty"`
	// FromCluster and Notes are those of the scenario, and Bugs those of the run's options. The scenario's YAML does not contain them.
	FromCluster bool           `json:"fromCluster,omitempty"`
	Notes       []reports.Note `json:"notes,omitempty"`
	Bugs        []string       `json:"bugs,omitempty"`
	// Cluster is the dump that the scenario reads at ClusterPath: see planning.ClusterFile.
	ClusterPath string `json:"clusterPath,omitempty"`
	Cluster     []byte `json:"cluster,omitempty"`
	// Webhooks is nil in the recordings of builds that called no webhook.
	Webhooks *Webhooks `json:"webhooks,omitempty"`
	// Controllers are the images of the real controllers that had programs. A replay needs them all.
	Controllers []string `json:"controllers,omitempty"`
	// ControlPlane are the components whose models real programs had replaced. A replay needs the same.
	ControlPlane []foreign.Component `json:"controlPlane,omitempty"`
}

// IsOfThisBuild reports whether this program, or one built from the same source, wrote the recording. Only then does it repeat exactly.
func (h *Header) IsOfThisBuild() bool { return h.Build == batch.Build() }

// line is one after the header.
type line struct {
	*Operation
	Text   string `json:"body,omitempty"`
	Bytes  []byte `json:"bytes,omitempty"` // a body that is no text
	Digest string `json:"digest,omitempty"`
}

// Recorder writes a recording.
type Recorder struct {
	to  *json.Encoder
	err error
}

// NewHeader describes a scenario. It holds the files that the scenario has read, which are complete once it has been started.
func NewHeader(s *scenarios.Scenario, files map[string][]byte, o scenarios.Options, toItsEnd bool) Header {
	h := Header{
		Recording: recordingVersion, Scenario: string(format.Encode(s)), Seed: o.Seed, Mode: o.Mode, ToItsEnd: toItsEnd,
		SkipUnknownKinds: s.SkipUnknownKinds || o.SkipUnknownKinds, FromCluster: s.FromCluster, Notes: s.AllNotes(), Bugs: o.Bugs,
		Controllers: foreign.Images(), Build: batch.Build(), Warning: "This file can contain the values of Secrets.",
		ControlPlane: replacedComponents(),
	}
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if h.Files == nil {
			h.Files = map[string]string{}
		}
		h.Files[path] = string(files[path])
	}
	return h
}

// Record writes everything that clients do from now on.
func (s *Session) Record(to io.Writer, h Header) *Recorder {
	r := &Recorder{to: json.NewEncoder(to)}
	r.err = r.to.Encode(h)
	s.recorder = r
	return r
}

func (r *Recorder) write(l line) {
	if r.err == nil {
		r.err = r.to.Encode(l)
	}
}

func (r *Recorder) add(o *Operation) {
	l := line{Operation: o, Text: o.Body}
	if !utf8.ValidString(o.Body) {
		l.Text, l.Bytes = "", []byte(o.Body)
	}
	r.write(l)
}

// End writes how far the session has come, and its digest. The error is the first of writing.
func (s *Session) End() error {
	s.Pause()
	if s.recorder == nil {
		return nil
	}
	s.recorder.write(line{Digest: s.digestText()})
	return s.recorder.err
}

func (s *Session) digestText() string { return fmt.Sprintf("%016x", s.Digest()) }

// Recording is what a file holds.
type Recording struct {
	Header
	Operations []Operation
	// Digest is empty if the recording was cut off.
	Digest string
}

// ReadRecording reads a file that a Recorder has written.
func ReadRecording(from io.Reader) (*Recording, error) {
	r := &Recording{}
	d := json.NewDecoder(bufio.NewReader(from))
	if err := d.Decode(&r.Header); err != nil || r.Recording != recordingVersion {
		return nil, errors.New("this is not a recorded session, or it was cut off in its first line")
	}
	for {
		l := line{Operation: &Operation{}}
		err := d.Decode(&l)
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF): // The latter: it was cut off in the middle of a line.
			return r, nil
		case err != nil:
			return nil, fmt.Errorf("after %d operations: %w", len(r.Operations), err)
		case l.Digest != "":
			r.Digest = l.Digest
			continue
		}
		if err := r.checkNext(l.Operation); err != nil {
			return nil, fmt.Errorf("operation %d: %w", len(r.Operations)+1, err)
		}
		if l.Body = l.Text; l.Bytes != nil {
			l.Body = string(l.Bytes)
		}
		r.Operations = append(r.Operations, *l.Operation)
	}
}

// checkNext refuses what no session can have recorded.
func (r *Recording) checkNext(o *Operation) error {
	methods := []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
	switch n := len(r.Operations); {
	case o.At <= 0 || n > 0 && o.At < r.Operations[n-1].At:
		return errors.New("its time is missing, or earlier than that of the one before")
	case o.Request != 0 && !slices.Contains(methods, o.Method):
		return fmt.Errorf("%q is not a method", o.Method)
	}
	return nil
}

func replacedComponents() []foreign.Component {
	return slices.DeleteFunc(foreign.Components(), func(c foreign.Component) bool { return foreign.RegisteredControlPlane().File(c) == "" })
}

// ScenarioOf returns the scenario of a recording, ready to be started with the options.
func (r *Recording) ScenarioOf() (*scenarios.Scenario, scenarios.Options, error) {
	options := scenarios.Options{Seed: r.Seed, Mode: r.Mode, Bugs: r.Bugs}
	hasProgram := func(image string) bool { return slices.Contains(foreign.Images(), image) }
	if missing := slices.DeleteFunc(slices.Clone(r.Controllers), hasProgram); len(missing) > 0 {
		return nil, options, fmt.Errorf("the session was recorded with the controllers %q: give each a --program IMAGE=FILE, "+
			"or record the session again; `fauxkube build` and `make controllers` make such files", missing)
	}
	if !slices.Equal(r.ControlPlane, replacedComponents()) {
		return nil, options, fmt.Errorf("the session was recorded with real programs for %v: give the same --control-plane", r.ControlPlane)
	}
	all, err := scenarios.Decode("recording", []byte(r.Header.Scenario))
	if err != nil || len(all) != 1 {
		return nil, options, fmt.Errorf("the scenario in the recording cannot be read: %w", err)
	}
	s := all[0]
	s.SkipUnknownKinds, s.FromCluster = r.SkipUnknownKinds, r.FromCluster
	if r.Webhooks == nil && !r.IsOfThisBuild() {
		options.Topology = withoutWebhooks
	}
	for _, note := range r.Notes {
		s.AddNote(note)
	}
	if len(r.Files) > 0 || r.Cluster != nil {
		s.Read = func(path string) ([]byte, error) {
			if r.Cluster != nil && path == r.ClusterPath {
				return r.Cluster, nil
			}
			data, ok := r.Files[path]
			if !ok {
				return nil, fmt.Errorf("%s is not in the recording", path)
			}
			return []byte(data), nil
		}
	}
	return s, options, nil
}

// Repeat replays all operations, and checks the digest.
func (s *Session) Repeat(ctx context.Context, r *Recording) error {
	s.writes = map[int]*api.Request{}
	if err := s.Replay(ctx, r.Operations); err != nil {
		return err
	}
	if got := s.digestText(); r.Digest != "" && got != r.Digest {
		return fmt.Errorf("the digest is %s, and that of the recording %s", got, r.Digest)
	}
	return nil
}

// RepeatByTime replays a recording of another build: it makes each request at its recorded time, and compares nothing. If this run is
// already past the first operation, because the scenario now takes longer, all operations are delayed by the difference, and their
// times in r are changed. refused lists the requests that this build does not send to an API server. A webhook gives its
// recorded answers in order, each to the next review with the same subject, and takes no time.
func (s *Session) RepeatByTime(ctx context.Context, r *Recording) (refused []string, err error) {
	s.writes = map[int]*api.Request{}
	if len(r.Operations) == 0 {
		return nil, nil
	}
	delay := max(s.Now().Duration()-r.Operations[0].At, 0)
	cancels := map[int]func(){}
	s.answerFrom(r)
	for i := range r.Operations {
		o := &r.Operations[i]
		o.At += delay
		if err := s.advanceTo(ctx, sim.Time(o.At)); err != nil {
			return refused, err
		}
		if err := s.apply(o, cancels); err != nil {
			if o.Request == 0 {
				return refused, fmt.Errorf("operation %d: %w", i+1, err)
			}
			refused, cancels[o.Request] = append(refused, err.Error()), func() {}
		}
	}
	return refused, nil
}
