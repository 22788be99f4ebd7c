package cli

import (
	"context"
	"fmt"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/importer"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// watchForImport reads a live cluster, and records its history. After an interrupt of the recording, it returns what it has.
func watchForImport(ctx context.Context, a *app, f *importFlags) (*dump.Dump, error) {
	if f.watch > history.Longest.Duration() {
		return nil, fmt.Errorf("--watch: %s is longer than 31 days, which is the most that a history may last", units.ShortClock(f.watch))
	}
	cluster, d, err := fetchForImport(ctx, a, f)
	if err != nil {
		return nil, err
	}
	var count func(done int)
	return d, cluster.Watch(ctx, d, importer.WatchOptions{
		Length: f.watch,
		Began: func() {
			fmt.Fprintf(a.err, "recording for %s. Ctrl-C ends the recording early and writes the file.\n", units.ShortClock(f.watch))
			count = batch.Begin(ctx, batch.Stage{Name: "recording", Unit: "event", For: f.watch})
		},
		Progress: func(events int, broken error) {
			note := ""
			if broken != nil {
				note = broken.Error()
			}
			count(events)
			a.progress.Note(note)
		},
		Warn: func(text string) { fmt.Fprintln(a.err, layout.OneLine("warning: "+text)) },
	})
}
