package cli

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/importer"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history/audit"
)

type importFlags struct {
	output, kubeconfig, context, from, since string
	history                                  []string
	watch                                    time.Duration
	anonymize                                bool
}

func importCommand(a *app) *cobra.Command {
	f := &importFlags{}
	c := &cobra.Command{
		Use:   "import -o FILE",
		Short: "Read your cluster into a file for --cluster",
		Long: `Read the objects of a live cluster into a file. With --cluster FILE, other commands then simulate a copy of that
cluster. import sends only get and list requests, one at a time. If it is not allowed to list a kind, it continues and
reports what is missing. Only nodes are required.

Free text, such as the values of Secrets, environment variables and annotations, is replaced with keyed hashes unless
the simulation reads it. The key is not stored. Names, keys, labels, images, addresses, the paths of volumes, Ingresses
and webhooks, and the conditions of webhooks are kept, unless you give --anonymize.

With --watch or --history, the file also has what happened afterwards, which run and compare replay. --history reads an
audit log or a trace of SimKube. It begins at the time of the dump in --from, or rewinds the cluster to --since.

Exit status: 0 the file was written; 2 it was not; 130 interrupted. An interrupt of --watch keeps what was recorded.`,
		Example: `  fauxkube import -o cluster.json.gz                         the current context of your kubeconfig
  fauxkube import --context prod --anonymize -o bug.json.gz  a file for a bug report
  fauxkube import --from bundle.tar.gz -o cluster.json.gz    convert and hash a dump that you have
  fauxkube import --watch 8h -o day.json.gz                  also record the next 8 hours
  fauxkube import --history logs --since 24h -o day.json.gz  the last 24 hours, from an audit log`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 || f.output == "" {
				return errors.New("import takes no arguments and requires -o FILE, such as -o cluster.json.gz; see `fauxkube import --help`")
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error { return importCluster(c.Context(), a, f) },
	}
	flags := c.Flags()
	flags.StringVarP(&f.output, "output", "o", "", "`FILE` to write, compressed if its name ends in .gz; - is standard output")
	flags.StringVar(&f.kubeconfig, "kubeconfig", "", "kubeconfig `FILE` (default: $KUBECONFIG, or ~/.kube/config)")
	flags.StringVar(&f.context, "context", "", "`NAME` of the context in the kubeconfig (default: its current one)")
	flags.StringVar(&f.from, "from", "", "read this `PATH` instead of a live cluster: kubectl's output, a support bundle, or an earlier import")
	flags.DurationVar(&f.watch, "watch", 0, "also record what happens in the cluster for this `DURATION`, such as 8h")
	flags.StringArrayVar(&f.history, "history", nil, "read what happened from this `PATH`: an audit log, a folder of them, "+
		"or a trace of SimKube; repeatable")
	flags.StringVar(&f.since, "since", "", "rewind the cluster with --history to this `TIME`, such as 24h or 2026-01-31T08:00:00Z")
	flags.BoolVar(&f.anonymize, "anonymize", false, "also replace names, labels, images and addresses")
	return c
}

func (f *importFlags) check() error {
	switch {
	case f.from != "" && (f.kubeconfig != "" || f.context != ""):
		return errors.New("--from reads a dump, and --kubeconfig and --context select a live cluster: give only one of the two")
	case f.watch < 0:
		return errors.New("--watch: want a positive duration, such as 8h")
	case f.watch > 0 && (f.from != "" || len(f.history) > 0):
		return errors.New("--watch records a live cluster from now on: give it without --from and --history")
	case f.since != "" && len(f.history) == 0:
		return errors.New("--since rewinds the cluster with an audit log: give that with --history")
	}
	return nil
}

func importCluster(ctx context.Context, a *app, f *importFlags) error {
	if err := f.check(); err != nil {
		return err
	}
	for _, path := range append([]string{f.from}, f.history...) {
		if err := a.outputs.Read(path); err != nil { // In a folder, an earlier import would be one of the input's files.
			return err
		}
	}
	out, err := a.createPrivate("--output", f.output)
	if err != nil {
		return err
	}
	defer out.discard()
	d, notes, err := readWithHistory(ctx, a, f)
	if err == nil && f.watch > 0 { // An interrupt only ends the recording.
		ctx = context.WithoutCancel(ctx)
	}
	if err == nil {
		batch.Begin(ctx, batch.Stage{Name: "removing secrets"})
		notes = append(notes, importer.Notes(d)...)
		err = importer.Scrub(ctx, d, f.anonymize)
	}
	if err == nil {
		batch.Begin(ctx, batch.Stage{Name: "writing " + out.path})
		err = writeDump(out, d)
	}
	if ctx.Err() != nil {
		return errInterrupted
	}
	if err != nil {
		return err
	}
	if err := out.commitPrivate(); err != nil {
		return err
	}
	return printSheet(a, importer.Sheet(d, notes, out.path, out.replaces()))
}

func readWithHistory(ctx context.Context, a *app, f *importFlags) (*dump.Dump, []reports.Note, error) {
	if len(f.history) == 0 {
		d, err := readForImport(ctx, a, f)
		return d, nil, err
	}
	h := importer.History{Paths: f.history, Since: f.since, IsLive: f.from == ""}
	d, notes, err := h.Read(ctx, func() (*dump.Dump, error) { return readForImport(ctx, a, f) })
	if errors.Is(err, audit.ErrPolicy) { // Each line of an error gets a prefix, so the policy could not be copied from there.
		defer a.progress.Pause()()
		fmt.Fprintf(a.err, "%s\n\n", audit.Policy)
		err = fmt.Errorf("%w. The audit policy above records what a history needs", err)
	}
	return d, notes, err
}

func readForImport(ctx context.Context, a *app, f *importFlags) (*dump.Dump, error) {
	if f.from != "" {
		batch.Begin(ctx, batch.Stage{Name: "reading " + f.from})
		return batch.Promptly(ctx, func(context.Context) (*dump.Dump, error) { return dump.Read(nil, f.from) })
	}
	if f.watch > 0 {
		return watchForImport(ctx, a, f)
	}
	_, d, err := fetchForImport(ctx, a, f)
	return d, err
}

func fetchForImport(ctx context.Context, a *app, f *importFlags) (*importer.Cluster, *dump.Dump, error) {
	resume := a.progress.Pause() // A credential plugin may ask questions.
	defer resume()
	cluster, err := importer.Connect(f.kubeconfig, f.context)
	if err != nil {
		return nil, nil, err
	}
	var count func(done int)
	d, err := cluster.Fetch(ctx, func(done, all int) {
		if done == 0 {
			count = batch.Begin(ctx, batch.Stage{Name: "reading the cluster", Unit: "kind", Total: all})
			resume()
		}
		count(done)
	})
	return cluster, d, err
}

// writeDump leaves an error of the file to commit.
func writeDump(out *output, d *dump.Dump) (err error) {
	if strings.HasSuffix(out.path, ".gz") {
		compressed := gzip.NewWriter(out)
		err = errors.Join(d.Write(compressed), compressed.Close())
	} else {
		err = d.Write(out)
	}
	if out.Err() != nil {
		return nil
	}
	return err
}
