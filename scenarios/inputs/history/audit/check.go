package audit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Policy is an audit policy with all that a history needs. Its last rule shows what is not replayed, and where a log has holes.
const Policy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
- level: RequestResponse
  verbs: [create, update, patch, delete, deletecollection]
  resources:
  - group: ""
    resources: [namespaces, namespaces/*, nodes, nodes/*, pods, pods/*, services,
      persistentvolumeclaims, resourcequotas, limitranges,
      replicationcontrollers, replicationcontrollers/*]
  - {group: apps}
  - {group: batch}
  - {group: policy}
  - {group: node.k8s.io}
  - {group: scheduling.k8s.io}
  - {group: storage.k8s.io, resources: [storageclasses]}
- level: Metadata
  verbs: [create, update, patch, delete, deletecollection]`

// ErrPolicy is the cause of the error for a log that lacks what Policy would have recorded.
var ErrPolicy = errors.New("the audit policy records too little")

const (
	codeDamaged    reports.Code = "history-log-damaged"
	codeIncomplete reports.Code = "history-log-incomplete"
	codeSkipped    reports.Code = "history-files-skipped"
)

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func rounded(d time.Duration) time.Duration { return d.Round(time.Second) }

// Span returns the times of the first and the last entry of any sort.
func (l *Log) Span(ctx context.Context) (first, last time.Time, err error) {
	if err := l.read(ctx); err != nil {
		return first, last, err
	}
	spans := l.times.spans()
	return spans[0].from, spans[len(spans)-1].to, nil
}

// Silence returns the longest time without an entry that is no hole in the log. Call Span first.
func (l *Log) Silence() time.Duration { return l.times.silence() }

// Check returns an error if no history from a time on can be made of the log. The time must be before the log's end.
func (l *Log) Check(ctx context.Context, from time.Time) error {
	first, last, err := l.Span(ctx)
	switch {
	case err != nil:
		return err
	case first.Sub(from) > l.Silence():
		return l.errorf("the log begins at %s, which is %v after the start of the history", stamp(first), rounded(first.Sub(from)))
	case last.Sub(from) > history.Longest.Duration():
		return l.errorf("the log ends at %s, more than 31 days after the start of the history at %s", stamp(last), stamp(from))
	}
	return l.checkBodies(ctx, from, last)
}

// checkBodies refuses a log whose policy leaves out something without which a replay means nothing.
func (l *Log) checkBodies(ctx context.Context, from, end time.Time) error {
	all, lacking := map[string]int{}, map[string]int{}
	var hasBindings, hasStatus bool
	for w, err := range l.Writes(ctx) {
		if err != nil {
			return err
		}
		if w.At.Before(from) || !slices.Contains(essential, w.Resource) || w.tooLarge || w.Verb == verbDelete || w.Verb == verbDeleteAll {
			continue
		}
		path := w.Resource.Name
		if w.Subresource != "" {
			path += "/" + w.Subresource
		}
		if all[path]++; w.lacksBody() {
			lacking[path]++
		}
		hasBindings = hasBindings || w.Subresource == binding && end.Sub(w.At) > requestTimeout
		hasStatus = hasStatus || w.Resource == api.Pods && w.Subresource == status && (w.isOfKubelet() || !w.isOfComponent())
	}
	paths := slices.DeleteFunc(api.SortedKeys(lacking), func(path string) bool { return 2*lacking[path] < all[path] })
	switch {
	case len(paths) > 0:
		return l.refusal("the bodies of the writes to " + some(paths))
	case hasBindings && !hasStatus:
		return l.refusal("the kubelets' writes to pods/status, which GKE logs only with DATA_WRITE")
	}
	return nil
}

func (l *Log) refusal(what string) error {
	return &format.Error{File: l.name, What: "the log lacks " + what, Cause: ErrPolicy}
}

// flaws returns what is wrong with the files, and counts it among the omissions of a history that begins at a time.
func (l *Log) flaws(from time.Time, omit func(what string)) (notes []reports.Note) {
	add := func(code reports.Code, count int, what, message string) {
		for range count {
			omit(what)
		}
		if count > 0 {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: code, Subject: what, Message: message})
		}
	}
	add(codeDamaged, len(l.cut), "ends of the log's files that are cut off",
		"files of the log are cut off, and were read up to their last whole entries: "+some(l.cut))
	add(codeDamaged, l.damaged, "damaged entries of the log",
		fmt.Sprintf("the log has %s that could not be read, first in %s", units.Count(l.damaged, "damaged line"), some(l.damagedAt)))
	var holes []string
	var silent time.Duration
	spans := l.times.spans()
	for i, next := range spans[1:] {
		if hole := (span{from: spans[i].to, to: next.from}); hole.to.After(from) {
			silent += hole.length()
			holes = append(holes, fmt.Sprintf("for %v from %s", rounded(hole.length()), stamp(hole.from)))
		}
	}
	add(codeIncomplete, int(silent.Seconds()), "seconds that are missing in the log",
		"the log has no entries "+some(holes)+", so files or changes may be missing")
	if len(l.skipped) > 0 {
		message := "files without entries of an audit log were skipped: " + some(l.skipped)
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeSkipped, Message: message})
	}
	return notes
}
