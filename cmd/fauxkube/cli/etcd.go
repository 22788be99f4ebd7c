package cli

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/etcd/backup"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

func etcdCommand(a *app) *cobra.Command {
	snapshot := &cobra.Command{
		Use:   "snapshot",
		Short: "Save, check and restore snapshots of the simulated etcd",
		Args:  unknownCommand,
		RunE:  func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	snapshot.AddCommand(snapshotSaveCommand(a), snapshotStatusCommand(a), snapshotRestoreCommand(a))
	c := &cobra.Command{
		Use:   "etcd",
		Short: "Work with backups of the simulated etcd",
		Args:  unknownCommand,
		RunE:  func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(snapshot)
	return c
}

// snapshotFlags are the flags of snapshot save.
type snapshotFlags struct {
	output string
	at     duration
	seed   seeds
	mode   mode
	changes
}

func snapshotSaveCommand(a *app) *cobra.Command {
	f := &snapshotFlags{}
	c := &cobra.Command{
		Use:   "save SCENARIO -o FILE",
		Short: "Run a scenario and save a snapshot of etcd",
		Long: `Run a scenario until --at, or until its last step has ended, and save the state of etcd to a file: every key with its
history since the last compaction, and the leases. Objects are encoded as a real API server stores them. That includes
the values of Secrets, so only you can read the file.

The run ends with the snapshot, and the scenario's expectations are not checked.

Exit status: 0 the snapshot was saved; 1 the run ended before that; 2 bad files or flags; 3 a bug of Fauxkube.`,
		Example: `  fauxkube etcd snapshot save quickstart -o store.db --at 2m
  fauxkube etcd snapshot status store.db
  fauxkube etcd snapshot restore store.db quickstart`,
		Args:              f.scenarioOrCluster,
		ValidArgsFunction: completeOneScenario,
		RunE:              func(c *cobra.Command, args []string) error { return saveSnapshot(c.Context(), a, f, firstOf(args)) },
	}
	flags := c.Flags()
	flags.StringVarP(&f.output, "output", "o", "", "write the snapshot to `FILE`")
	flags.Var(&f.at, "at", "simulated `TIME` of the snapshot, since the first step began (default: when the last step has ended)")
	flags.Var((*oneSeed)(&f.seed), "seed", "`SEED` to use instead of the scenario's first")
	flags.Var(&f.mode, "mode", modeUsage)
	f.addCluster(flags)
	if err := c.MarkFlagRequired("output"); err != nil {
		panic(err)
	}
	return c
}

// snapshotStep is the ID of the step by which save has its snapshot taken.
const snapshotStep = "etcd snapshot save"

func saveSnapshot(ctx context.Context, a *app, f *snapshotFlags, argument string) error {
	sources, err := a.load(argument, f.changes)
	if err != nil {
		return err
	}
	if len(sources) != 1 {
		return fmt.Errorf("%s holds %d scenarios: a snapshot is of one", argument, len(sources))
	}
	out, err := a.create("--output", f.output)
	if err != nil {
		return err
	}
	defer out.discard()
	folder, err := os.MkdirTemp("", "fauxkube-snapshot-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	path := filepath.Join(folder, "store.db") // The step writes it, and knows nothing of devices and links.
	s := *sources[0].scenario
	s.Folders = append(slices.Clip(s.Folders), filepath.Dir(path)) // Whoever runs the program named it.
	step := format.Step{Name: snapshotStep, Do: steps.Etcd{SnapshotSave: path}}
	step.At, step.HasAt = format.Duration(f.at), f.at > 0 || len(s.Spec.Steps) == 0
	s.Spec.Steps = append(slices.Clip(s.Spec.Steps), step)
	saved := false
	j := newJob(source{&s, sources[0].words}, scenarios.Options{Seed: seedsOf(sources[0], f.seed)[0], Mode: sim.Mode(f.mode)})
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		taken, err := run.Moment(snapshotStep)
		if err != nil {
			return nil, err
		}
		if saved = run.RunUntil(ctx, taken) == nil; saved {
			return run.Report(), nil
		}
		return run.Finish(ctx) // The report says why.
	}
	report, err := a.execute(ctx, j)
	if err != nil {
		return err
	}
	if !saved {
		return notSaved(ctx, a, report)
	}
	data, b, err := readSnapshot(path)
	if err != nil {
		return err
	}
	if err := errors.Join(out.restrict(), out.write(data)); err != nil {
		return err
	}
	return showSnapshot(a, out.path, data, b, false)
}

// notSaved says why a run ended before its snapshot.
func notSaved(ctx context.Context, a *app, r *reports.Report) error {
	if ctx.Err() != nil {
		return errInterrupted
	}
	r.Add(reports.Finding{Object: "snapshot", Message: "the run ended before it was taken"})
	if err := wording.RunSheet(r).WriteTerminal(a.out, a.layout(true, false)); err != nil {
		return err
	}
	return errFailed
}

func snapshotStatusCommand(a *app) *cobra.Command {
	asJSON := false
	c := &cobra.Command{
		Use:     "status FILE",
		Short:   "Check a snapshot and print a summary of it",
		Long:    `Check a snapshot of etcd and print a summary of it. A truncated or corrupted file is refused.`,
		Example: "  fauxkube etcd snapshot status store.db",
		Args:    exactly(1, "a FILE"),
		RunE: func(_ *cobra.Command, args []string) error {
			data, b, err := readSnapshot(args[0])
			if err != nil {
				return err
			}
			return showSnapshot(a, args[0], data, b, asJSON)
		},
	}
	c.Flags().BoolVar(&asJSON, "json", false, "print the summary as JSON")
	return c
}

// snapshotStatus is what is known of a backup.
type snapshotStatus struct {
	File      string         `json:"file"`
	Taken     string         `json:"taken"`
	Revision  int64          `json:"revision"`
	Compacted int64          `json:"compactRevision"` // -1 is not.
	Keys      int            `json:"keys"`
	Revisions int            `json:"revisions"`
	Leases    int            `json:"leases"`
	Bytes     int            `json:"bytes"`
	SHA256    string         `json:"sha256"`
	Objects   map[string]int `json:"objects"`
	kinds     []cluster.KindCount
}

func showSnapshot(a *app, path string, data []byte, b *backup.Backup, asJSON bool) error {
	contents := cluster.ContentsOf(b)
	s := snapshotStatus{
		File: path, Taken: b.Taken.Time().UTC().Format(time.RFC3339Nano), Revision: b.Revision(), Compacted: b.Keys.CompactRevision(),
		Keys: contents.Keys, Revisions: contents.Revisions, Leases: len(b.Leases), Bytes: len(data),
		SHA256: fmt.Sprintf("%x", sha256.Sum256(data)), Objects: map[string]int{}, kinds: contents.Objects,
	}
	for _, k := range contents.Objects {
		s.Objects[k.Kind] = k.Count
	}
	if asJSON {
		text, err := json.MarshalIndent(s, "", "  ")
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(a.out, "%s\n", text)
		return err
	}
	return s.write(a)
}

func (s *snapshotStatus) write(a *app) error {
	compacted := "never"
	if s.Compacted > 0 {
		compacted = fmt.Sprintf("at revision %d", s.Compacted)
	}
	var kinds []string
	for _, k := range s.kinds {
		kinds = append(kinds, fmt.Sprintf("%d %s", k.Count, k.Kind))
	}
	return printColumns(a.out, [][]string{
		{"file", s.File}, {"bytes", fmt.Sprint(s.Bytes)}, {"sha256", s.SHA256}, {"taken", s.Taken},
		{"revision", fmt.Sprint(s.Revision)}, {"compacted", compacted}, {"keys", fmt.Sprint(s.Keys)},
		{"revisions", fmt.Sprint(s.Revisions)}, {"leases", fmt.Sprint(s.Leases)}, {"objects", strings.Join(kinds, ", ")},
	})
}

// readSnapshot reads a file with a backup and checks it.
func readSnapshot(path string) ([]byte, *backup.Backup, error) {
	var b *backup.Backup
	data, err := inputs.Read(inputs.Key{Kind: inputs.Disk, Name: path}, func() ([]byte, error) {
		file, err := inputs.Open(path)
		if err != nil {
			return nil, fmt.Errorf("%s cannot be read: %w", path, outfile.Reason(err))
		}
		defer func() { _ = file.Close() }()
		var data bytes.Buffer
		if b, err = cluster.ReadBackup(io.TeeReader(file, &data)); err != nil {
			return nil, fmt.Errorf("%s: %w", path, outfile.Reason(err))
		}
		return data.Bytes(), nil
	})
	if err == nil && b == nil { // It was shipped.
		b, err = cluster.ReadBackup(bytes.NewReader(data))
	}
	return data, b, err
}

func snapshotRestoreCommand(a *app) *cobra.Command {
	f := &runFlags{}
	c := &cobra.Command{
		Use:   "restore FILE (SCENARIO | -f MANIFEST...)",
		Short: "Run a scenario on a new cluster that starts from a snapshot",
		Long: `Run a scenario on a new cluster whose etcd starts from a snapshot. This is the same as run SCENARIO --restore FILE. The
keys, revisions, history and leases come from the file; the members, terms and log positions are new. The clock starts
at the time of the snapshot, unless the scenario has a startTime.

A Node in the snapshot that is not in the scenario's nodePools has no machine, so the cluster treats it as lost.`,
		Example: "  fauxkube etcd snapshot restore store.db quickstart",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 && !f.hasManifests() && f.cluster == "" {
				return errors.New("restore requires a SCENARIO or -f MANIFEST behind the FILE, got neither; see `fauxkube etcd snapshot restore --help`")
			}
			f.restore = args[0]
			return a.run(c.Context(), f, args[1:])
		},
	}
	f.add(c)
	return c
}
