package runlog

import (
	"io"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/trace"
)

// The groups of tracks in the viewer.
const (
	componentTracks uint32 = iota + 1
	podTracks
)

// entryMicros is how wide an entry is drawn: it has no duration of its own.
const entryMicros = 1000

// WritePerfetto converts the selected entries to JSON for ui.perfetto.dev: a track for each component with what it did,
// arrows from causes to effects, and a track for each pod that shows how long it existed.
func (r *Recorder) WritePerfetto(w io.Writer, s *Selection) error {
	p := &perfetto{recorder: r, out: trace.NewPerfettoWriter(w), tracks: map[string]uint32{}}
	p.group(componentTracks, "components")
	p.group(podTracks, "pods")
	for c := sim.Cause(1); int(c) <= r.log.Len(); c++ {
		if e := r.log.Entry(c); s.has(r.since(e.Time), e) {
			p.entry(c, e)
		}
	}
	p.pods(s)
	return p.out.Close()
}

type perfetto struct {
	recorder *Recorder
	out      *trace.PerfettoWriter
	tracks   map[string]uint32
}

func (p *perfetto) group(id uint32, name string) {
	p.out.Emit(trace.PerfettoEvent{Name: "process_name", Phase: "M", Process: id, Arguments: map[string]any{"name": name}})
}

// track returns the number of a named track, which exists from its first use on.
func (p *perfetto) track(group uint32, name string) uint32 {
	id, known := p.tracks[name]
	if !known {
		id = uint32(len(p.tracks)) + 1
		p.tracks[name] = id
		p.out.Emit(trace.PerfettoEvent{Name: "thread_name", Phase: "M", Process: group, Thread: id, Arguments: map[string]any{"name": name}})
	}
	return id
}

func micros(t sim.Time) float64 { return float64(t) / 1000 }

func (p *perfetto) entry(c sim.Cause, e *sim.LogEntry) {
	name := e.Text
	if e.Verb != "" {
		name = e.Verb + " " + e.Object
	}
	event := trace.PerfettoEvent{
		Name: name, Phase: "X", Timestamp: micros(e.Time), Duration: entryMicros, Process: componentTracks,
		Thread: p.track(componentTracks, e.Component), Arguments: map[string]any{"entry": sentence(e)},
	}
	p.out.Emit(event)
	if e.Cause == 0 {
		return
	}
	cause := p.recorder.log.Entry(e.Cause)
	if from, drawn := p.tracks[cause.Component]; drawn && from != event.Thread {
		flow := trace.PerfettoEvent{Name: "cause", Category: "cause", ID: uint64(c), Process: componentTracks}
		start, end := flow, flow
		start.Phase, start.Timestamp, start.Thread = "s", micros(cause.Time), from
		end.Phase, end.Binding, end.Timestamp, end.Thread = "f", "e", event.Timestamp, event.Thread
		p.out.Emit(start)
		p.out.Emit(end)
	}
}

// pods draws each selected pod from its creation to its removal, or to the end of the run.
func (p *perfetto) pods(s *Selection) {
	created := map[string]sim.Time{}
	var names []string
	draw := func(name string, until sim.Time) {
		p.out.Emit(trace.PerfettoEvent{
			Name: name, Phase: "X", Timestamp: micros(created[name]), Duration: micros(until - created[name]),
			Process: podTracks, Thread: p.track(podTracks, name),
		})
		delete(created, name)
	}
	for _, t := range p.recorder.turns {
		switch _, exists := created[t.object]; {
		case !allPods.matches(t.object) || !s.hasObject(t.object):
		case t.what == wasCreated:
			created[t.object] = t.at
			names = append(names, t.object)
		case t.what == wasRemoved && exists:
			draw(t.object, t.at)
		}
	}
	for _, name := range names {
		if _, exists := created[name]; exists {
			draw(name, p.recorder.end)
		}
	}
}

var allPods = &Pattern{kind: "pod", name: "*"}
