package playback

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/sim"
)

// stretchPercent is how much longer or shorter a seed makes a pod's run.
const stretchPercent = 10

// phase is a part of a pod's life.
type phase int

const (
	starting phase = iota // from its binding until it runs
	readying              // from then until it is ready
	running               // from then, too, until it has ended by itself
	stopping              // from its deletion until it has ended
	phases
)

// The lengths that are not measured.
const (
	unknown time.Duration = -1
	endless               = runtime.ForEver
)

// entry has the lengths of the phases of one pod.
type entry struct {
	takes    [phases]time.Duration
	exitCode int32
	// cut says of each phase that the recording or the pod ended first, so that it would have taken longer.
	cut [phases]bool
	// unfinished says that it still ran at the end, and deleted that it was deleted before its end without being disrupted.
	unfinished, deleted bool
}

func unknownEntry() *entry {
	return &entry{takes: [phases]time.Duration{unknown, unknown, unknown, unknown}}
}

// entryOf measures a pod that was bound or has run. What it has done before the dump does not count.
func entryOf(p *history.Pod, end history.Moment) *entry {
	e, at := unknownEntry(), p.At
	for _, s := range []history.Stage{history.Deleted, history.Ended} {
		if at[s] != history.Never {
			end = min(end, at[s])
		}
	}
	if p.RanToItsEnd() { // A short run may have ended before a status showed it.
		e.exitCode = p.ExitCode
		if at[history.Running] == history.Never {
			at[history.Running] = at[history.Ended]
		}
		if at[history.Ready] == history.Never {
			at[history.Ready] = at[history.Running]
		}
	} else {
		at[history.Ended] = history.Never
	}
	measure := func(ph phase, from, to history.Stage) {
		until := at[to]
		if e.cut[ph] = until == history.Never; e.cut[ph] {
			until = end
		}
		e.takes[ph] = max(until.Duration()-at[from].Duration(), 0)
	}
	if measure(starting, history.Bound, history.Running); !e.cut[starting] {
		measure(readying, history.Running, history.Ready)
		measure(running, history.Running, history.Ended)
		e.takes[stopping] = stopOf(p)
	}
	if at[history.Bound] == history.Never { // A trace says only when its pods ran.
		e.takes[starting], e.takes[readying], e.cut[readying] = unknown, unknown, false
	}
	if e.cut[running] && p.Disruption == "" {
		e.deleted = at[history.Deleted] != history.Never
		e.unfinished = !e.deleted
	}
	return e
}

// wasStranded reports whether a pod was on a node that had failed, so that its times are not its own.
func wasStranded(p *history.Pod) bool {
	return p.Disruption == "DeletionByTaintManager" || p.Disruption == "DeletionByPodGC"
}

func stopOf(p *history.Pod) time.Duration {
	deleted, ended := p.At[history.Deleted], p.At[history.Ended]
	if ended == history.Never {
		ended = p.At[history.Gone]
	}
	if !deleted.IsRecorded() || ended <= deleted || wasStranded(p) {
		return unknown
	}
	return (ended - deleted).Duration()
}

// template stands for the pods that are alike.
type template struct {
	owner history.Ref
	image string
}

// records has the entries that no pod of the run has taken.
type records struct {
	// first has those of the pods that were bound at the start, by their key.
	first  map[string]*entry
	queues map[template][]*entry
	// typical has the medians of each image. images has that of each owner's last pod.
	typical map[string]*entry
	images  map[history.Ref]string
}

func newRecords(h *history.History, draws *sim.Stream) *records {
	r := &records{
		first: map[string]*entry{}, queues: map[template][]*entry{}, typical: map[string]*entry{}, images: map[history.Ref]string{},
	}
	pods := slices.DeleteFunc(slices.Clone(h.Pods), func(p *history.Pod) bool {
		return p.At[history.Bound] == history.Never && p.At[history.Running] == history.Never
	})
	// The replacement of a Job's disrupted pod has an entry of its own, and this run may not need both.
	isSpare := func(p *history.Pod) int {
		if kind := p.Owner.Kind; p.Disruption != "" && (kind == api.Jobs.Kind || kind == api.CronJobs.Kind) {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(pods, func(a, b *history.Pod) int {
		return cmp.Or(isSpare(a)-isSpare(b), cmp.Compare(placedAt(a), placedAt(b)))
	})
	entries, samples := make([]*entry, len(pods)), map[string]*sample{}
	for i, p := range pods {
		if entries[i] = entryOf(p, h.End); samples[p.Image] == nil {
			samples[p.Image] = &sample{}
		}
		samples[p.Image].add(p, entries[i])
	}
	for image, s := range samples { //sim:unordered builds another map
		r.typical[image] = s.typical()
	}
	for i, p := range pods {
		e, key := entries[i], template{owner: p.Owner, image: p.Image}
		e.complete(r.typical[p.Image], wasStranded(p))
		if percent := 100 - stretchPercent + draws.Int63n(purposeStretch, 2*stretchPercent+1); e.isFinite(running) {
			e.takes[running] = e.takes[running] / 100 * time.Duration(percent)
		}
		if r.images[p.Owner] = p.Image; p.At[history.Bound] == history.Before {
			r.first[api.Key(p.Owner.Namespace, p.Name)] = e
		} else {
			r.queues[key] = append(r.queues[key], e)
		}
	}
	return r
}

// placedAt returns when a pod was bound, or else when it began to run.
func placedAt(p *history.Pod) history.Moment {
	if p.At[history.Bound] == history.Never {
		return p.At[history.Running]
	}
	return p.At[history.Bound]
}

func (e *entry) isFinite(ph phase) bool { return e.takes[ph] != unknown && e.takes[ph] != endless }

// complete fills in what was not measured. A phase that was cut takes at least as long as it has lasted.
func (e *entry) complete(typical *entry, stranded bool) {
	for ph := range phases {
		switch {
		case ph == running && (e.unfinished || e.deleted):
			e.takes[ph] = endless
		case e.takes[ph] == unknown, e.cut[ph] && stranded:
			e.takes[ph] = typical.takes[ph]
		case e.cut[ph]:
			e.takes[ph] = max(e.takes[ph], typical.takes[ph])
		}
	}
}

// sample has what the pods of an image show about each phase.
type sample struct {
	took [phases][]time.Duration
	cut  [phases]bool
}

func (s *sample) add(p *history.Pod, e *entry) {
	for ph := range phases {
		switch isWhole := p.At[history.Bound] != history.Before || ph == stopping; {
		case e.cut[ph]:
			s.cut[ph] = s.cut[ph] || (isWhole || ph == running) && !wasStranded(p)
		case isWhole && e.takes[ph] != unknown:
			s.took[ph] = append(s.took[ph], e.takes[ph])
		}
	}
}

// typical returns the medians. A phase is endless if pods have begun it, and none has completed it.
func (s *sample) typical() *entry {
	e := unknownEntry()
	for ph, took := range s.took {
		if slices.Sort(took); len(took) > 0 {
			e.takes[ph] = took[len(took)/2]
		} else if s.cut[ph] {
			e.takes[ph] = endless
		}
	}
	return e
}

// templateOf returns the queue of a pod. A webhook of the real cluster may have put another container first.
func (r *records) templateOf(pod *corev1.Pod, owner history.Ref) template {
	image := pod.Spec.Containers[0].Image
	if r.typical[image] == nil {
		image = r.images[owner]
	}
	return template{owner: owner, image: image}
}

// take returns the next entry for a pod. If there is none, it returns the medians of the image, and false.
func (r *records) take(pod *corev1.Pod, t template) (e *entry, isOwn bool) {
	if e := r.first[api.KeyOf(pod)]; e != nil {
		delete(r.first, api.KeyOf(pod))
		return e, true
	}
	if queue := r.queues[t]; len(queue) > 0 {
		r.queues[t] = queue[1:]
		return queue[0], true
	}
	return cmp.Or(r.typical[t.image], unknownEntry()), false
}

func (r *records) giveBack(t template, e *entry) { r.queues[t] = slices.Insert(r.queues[t], 0, e) }
