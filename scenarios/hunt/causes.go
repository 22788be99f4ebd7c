package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
	"github.com/fauxkube/fauxkube/sim/host"
)

// teller lists what led to a finding: the trail of its report, the faults, and the deeds of controllers. It adds the changes of which a
// program had not been told, because no trail leads through something that did not happen.
type teller struct {
	log     *runlog.Recorder
	cluster *cluster.Cluster
	objects []object
	finding *findings.Finding
	end     time.Duration
	// wrong is what else was not as desired in the end.
	wrong []reports.Finding
	deeds *deeds
	told  []story.Event
}

const (
	// mostEffects is how many effects of a fault are shown.
	mostEffects = 3
	// mostWrites is how many writes are shown of each object that the finding names, and mostNamed of how many of them.
	mostWrites, mostNamed = 3, 3
	// mostUnknown is how many changes are named that a program does not know of.
	mostUnknown = 3
	// late is from when on it is unusual that a program does not know of a change.
	late = time.Second
)

// tell returns everything in the order in which it happened, and in the end what broke. timeline has the faults.
func (t *teller) tell(trail []reports.Cause, timeline []story.Event) []story.Event {
	t.told = t.deeds.tell(t.finding)
	var requests []runlog.Line
	if t.finding.Class == findings.Promise || len(trail) == 0 {
		requests = t.requests()
	} else {
		t.addTrail(trail)
	}
	for _, l := range requests {
		t.add(l, false)
	}
	for i := range timeline {
		if e := &timeline[i]; e.Fault {
			t.addFault(e)
		} else if e.Key {
			t.told = append(t.told, *e)
		}
	}
	slices.SortStableFunc(t.told, func(a, b story.Event) int { return int(a.At - b.At) })
	t.addUnknown(t.related(requests))
	for _, f := range t.wrong[:min(len(t.wrong), mostNamed)] {
		t.told = append(t.told, story.Event{At: t.end, Text: f.Object + ": " + f.Message, Key: true})
	}
	return append(t.told, story.Event{
		At: t.end, Text: "so it broke: " + strings.TrimPrefix(t.finding.Object+": ", ": ") + t.finding.Message, Key: true,
	})
}

// addTrail takes over the links up to the failure. A run goes on after an outage.
func (t *teller) addTrail(trail []reports.Cause) {
	for _, link := range trail {
		if at := timeline.Seconds(link.At); at <= t.end+time.Microsecond {
			t.told = append(t.told, story.Event{At: at, Text: link.Text, Key: true})
		}
	}
}

// requests returns the last writes of the objects concerned. For a violated guarantee, it begins with all requests that led to it.
func (t *teller) requests() (all []runlog.Line) {
	if t.finding.Class == findings.Promise {
		all = t.log.Broke(t.names())
	}
	for _, name := range t.named() {
		all = append(all, t.log.Writes(name, t.end, mostWrites)...)
	}
	return all
}

// names are those of the objects concerned.
func (t *teller) names() (all []string) {
	for _, o := range t.objects {
		all = append(all, o.String())
	}
	return all
}

// named lists the first objects concerned, and the finding's other objects.
func (t *teller) named() (all []string) {
	all = t.names()
	for _, name := range t.log.Existed(findings.Reported(t.finding).Objects) {
		if !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all[:min(len(all), mostNamed)]
}

// add takes over a line that has not been told yet.
func (t *teller) add(l runlog.Line, key bool) {
	if !t.deeds.hasTold(l) && !slices.ContainsFunc(t.told, func(e story.Event) bool { return isLine(e, l) }) {
		t.told = append(t.told, story.Event{At: l.At, Text: l.Text, Key: key})
	}
}

//wording:allow It only finds the copy of a line that was told already.
func isLine(e story.Event, l runlog.Line) bool { return e.At == l.At && e.Text == l.Text }

// addFault tells of a fault and of its first effects.
func (t *teller) addFault(e *story.Event) {
	if start, ok := t.log.Start(e.Step); ok {
		t.told = slices.DeleteFunc(t.told, func(other story.Event) bool { return isLine(other, start) })
	}
	t.told = append(t.told, story.Event{At: e.At, Text: "FAULT: " + e.Text, Fault: true, Key: true, Until: e.Until})
	for _, l := range withoutRepetitions(t.log.Effects(e.Step, mostEffects)) {
		t.add(l, true)
	}
}

// related are the objects concerned, those in the story so far, and their controllers.
func (t *teller) related(lines []runlog.Line) map[string]bool {
	all := map[string]bool{}
	add := func(name string) {
		if name != "" {
			all[name] = true
			all[t.log.OwnerOf(name)] = true
		}
	}
	for _, o := range t.objects {
		add(o.String())
	}
	for _, l := range lines {
		add(l.Object)
	}
	delete(all, "")
	return all
}

// addUnknown tells which changes of related objects the control plane's programs did not know of when it broke.
func (t *teller) addUnknown(related map[string]bool) {
	byText := map[string][]string{}
	var texts []string
	for _, p := range slices.Concat(t.cluster.ControllerManagerProcesses(), t.cluster.SchedulerProcesses()) {
		text := t.unknownTo(p, related)
		if text == "" {
			continue
		}
		text = p.Program() + " has not been told: " + text
		if byText[text] == nil {
			texts = append(texts, text)
		}
		byText[text] = append(byText[text], p.Machine().Name())
	}
	for _, text := range texts {
		t.told = append(t.told, story.Event{At: t.end, Text: "on " + strings.Join(byText[text], ", ") + ", " + text, Key: true})
	}
}

// unknownTo lists the changes of related objects that a program does not know of, "" if there are none.
func (t *teller) unknownTo(p *host.Process, related map[string]bool) string {
	var missed []string
	for _, known := range client.KnownTo(p) {
		for _, turn := range t.log.After(known.Resource, known.Revision, t.end-late) {
			if related[turn.Object] || related[turn.Owner] {
				missed = append(missed, fmt.Sprintf("%s (%s)", turn.Text, units.Clock(turn.At)))
			}
		}
	}
	more := ""
	if n := len(missed) - mostUnknown; n > 0 {
		missed, more = missed[:mostUnknown], fmt.Sprintf(", and %d more", n)
	}
	return strings.Join(missed, ", ") + more
}

// withoutRepetitions keeps the last of several lines that say the same.
func withoutRepetitions(lines []runlog.Line) (kept []runlog.Line) {
	seen := map[string]bool{}
	for _, l := range slices.Backward(lines) {
		if !seen[l.Text] {
			seen[l.Text] = true
			kept = append(kept, l)
		}
	}
	slices.Reverse(kept)
	return kept
}
