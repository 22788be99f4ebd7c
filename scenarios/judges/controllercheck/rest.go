package controllercheck

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// pause is how long an object must be left alone for a series of writes to be over. It covers a period of one minute.
	pause = 65 * time.Second
	// longestWait is for how long writes keep a run from ending.
	longestWait = 10 * time.Minute
	// A series is endless if it is still going on after longestWait and has lasted for longSeries, or at once if it has manyWrites.
	longSeries, manyWrites = 5 * time.Minute, 300
	// spinTime is twice what manyWrites take at client-go's default of 5 requests a second.
	spinTime = 2 * time.Minute
	// fewWrites is how often an object can change, and still be news that a controller may react to.
	fewWrites = 4
	// shortestHeartbeat is the shortest period at which a controller may write nothing but times. It is that of a kubelet's Lease.
	shortestHeartbeat = 10 * time.Second
	// manyInVain is the number of writes in a row without an effect from which there is a note.
	manyInVain = 30
)

// Codes of notes.
const (
	codeHeartbeat   reports.Code = "controller-heartbeat"
	codeInVain      reports.Code = "writes-without-effect"
	codeRestUnknown reports.Code = "rest-unchecked"
)

// Rest checks that controllers stop writing. It is told what happens after the last step.
type Rest struct {
	accepted Exemptions
	series   map[string]*series
	// news is when an object last changed that does not do so all the time. Writes count from then on.
	news sim.Time
	// lastWrite is that of any controller, and waitingSince when the run would have ended. Both are 0 until then.
	lastWrite, waitingSince sim.Time
	endless                 *series
	heartbeats, excused     map[string]bool
	inVain                  int
}

// series are changes of one object without a pause.
type series struct {
	ref     reports.Ref
	changes int
	last    sim.Time
	// writes counts those of controllers from first to lastWrite. paths are the fields that the last one has changed.
	writes           int
	first, lastWrite sim.Time
	image            string
	paths            []string
}

// NewRest returns a check that has seen nothing.
func NewRest(accepted Exemptions) *Rest {
	return &Rest{accepted: accepted, series: map[string]*series{}, heartbeats: map[string]bool{}, excused: map[string]bool{}}
}

// Answered counts a write request of a controller that an API server has answered.
func (r *Rest) Answered() { r.inVain++ }

// Change takes a change of the store, other than of Leases and Events. image is that of the controller that made it, or empty. Unless
// the cluster has settled, the first changes of an object are not looked into.
func (r *Rest) Change(c *cluster.Change, image string, now sim.Time, settled bool) {
	ref, comesOrGoes := refs.To(c.Resource, c.Key), c.Old == nil || c.New == nil
	for _, o := range [...]api.Object{c.Old, c.New} {
		if image != "" && comesOrGoes && o != nil && o.GetGenerateName() != "" {
			ref.Name = o.GetGenerateName() + "*"
		}
	}
	name := ref.String()
	s := r.series[name]
	if s == nil || now.Sub(s.last) > pause {
		s = &series{ref: ref}
		r.series[name] = s
	}
	gap := now.Sub(s.last)
	s.last = now
	var paths []string
	if image != "" {
		r.inVain = -1 // Its answer is still to come.
		if r.accepted.cover(ref.Kind, "") {
			r.excused[kindOf(name)] = true
			return
		}
		if !comesOrGoes && (settled || s.changes >= fewWrites) {
			if paths = r.changedBy(c, kindOf(name), s.changes == 0 || gap >= shortestHeartbeat); paths == nil {
				s.changes++
				return
			}
		}
	}
	if s.changes++; s.changes <= fewWrites {
		r.news = now
	}
	if image == "" {
		return
	}
	if s.writes == 0 || s.first < r.news {
		s.writes, s.first = 0, now
	}
	s.writes, s.lastWrite, s.image, s.paths, r.lastWrite = s.writes+1, now, image, paths, now
	if s.writes >= manyWrites && r.endless == nil {
		r.endless = s
	}
}

// changedBy returns the fields that an update has changed, or nil if it is accepted or a heartbeat.
func (r *Rest) changedBy(c *cluster.Change, kind string, isSlow bool) []string {
	after := flattener{}.of(c.New)
	paths := changed(flattener{}.of(c.Old), after)
	if len(paths) == 0 {
		paths = []string{"metadata.managedFields"}
	}
	paths = slices.DeleteFunc(paths, func(path string) bool {
		accepted := r.accepted.cover(kind, path)
		if accepted {
			r.excused[subject(kind, path)] = true
		}
		return accepted
	})
	isContent := func(path string) bool { return len(after[path]) == 0 || !timestamp().MatchString(after[path][0]) }
	if len(paths) == 0 {
		return nil
	}
	if isSlow && !slices.ContainsFunc(paths, isContent) {
		r.heartbeats[subject(kind, paths[0])] = true
		return nil
	}
	return paths
}

// Endless reports whether a controller has written one object so often that there is no need to wait any longer.
func (r *Rest) Endless() bool { return r.endless != nil }

// Spins is like Endless, if those writes took at most spinTime.
func (r *Rest) Spins() bool {
	return r.endless != nil && r.endless.lastWrite.Sub(r.endless.first) <= spinTime
}

// WaitUntil returns the time before which a run must not end that otherwise could.
func (r *Rest) WaitUntil(now sim.Time) sim.Time {
	if r.waitingSince == 0 {
		r.waitingSince = now
	}
	if r.lastWrite == 0 {
		return now
	}
	return min(r.lastWrite.Add(pause), r.waitingSince.Add(longestWait))
}

// Report returns a finding if a controller keeps writing, and notes about the writes that did not count.
func (r *Rest) Report(now sim.Time) (findings []reports.Finding, notes []reports.Note) {
	goesOn := func(last sim.Time) bool { return last > 0 && now.Sub(last) < pause }
	worst := r.endless
	for _, name := range sortedKeys(r.series) {
		s := r.series[name]
		if worst == nil && r.waitingSince > 0 && goesOn(s.lastWrite) && s.lastWrite.Sub(s.first) >= longSeries {
			worst = s
		}
	}
	note := func(kind reports.NoteKind, code reports.Code, format string, args ...any) {
		notes = append(notes, reports.Note{Kind: kind, Code: code, Message: fmt.Sprintf(format, args...)})
	}
	if worst != nil {
		findings = append(findings, worst.finding())
	} else if goesOn(r.lastWrite) {
		notes = append(notes, NeverAtRest())
	}
	if len(r.excused) > 0 {
		note(reports.Accepted, reports.CodeKeepsWriting, "a controller may keep writing (spec.acceptWrites): %s", some(sortedKeys(r.excused)))
	}
	if len(r.heartbeats) > 0 {
		note(reports.Remark, codeHeartbeat, "a controller at rest writes times, which is taken for a heartbeat: %s", some(sortedKeys(r.heartbeats)))
	}
	if r.inVain >= manyInVain {
		note(reports.Remark, codeInVain, "the last %d writes of real controllers changed nothing, or were refused", r.inVain)
	}
	return findings, notes
}

// NeverAtRest is the note of a run that ended before the check could decide.
func NeverAtRest() reports.Note {
	return reports.Note{
		Kind: reports.Skipped, Code: codeRestUnknown, Message: "not checked: that the real controllers stop writing, because the run ended before the cluster was at rest",
	}
}

func (s *series) finding() reports.Finding {
	what, exempt := "creates or deletes it", subject(kindOf(s.ref.String()), "")
	if len(s.paths) > 0 {
		what, exempt = "changes "+some(s.paths), subject(exempt, s.paths[0])
	}
	return reports.Finding{
		Code: reports.CodeKeepsWriting, Subject: exempt, Object: s.ref.String(), Objects: []reports.Ref{s.ref},
		Message: fmt.Sprintf("the controller %s never stops writing it. It %s: %d writes in %v, while nothing else happened",
			s.image, what, s.writes, s.lastWrite.Sub(s.first).Round(time.Second)),
		Details: []string{"if that is intended, write spec.acceptWrites: [" + exempt + "]"},
	}
}
