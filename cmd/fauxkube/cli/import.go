package cli

import (
	"compress/gzip"
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/importer"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

type importFlags struct {
	output, kubeconfig, context, from string
	anonymize                         bool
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

Exit status: 0 the file was written; 2 it was not; 130 interrupted.`,
		Example: `  fauxkube import -o cluster.json.gz                         the current context of your kubeconfig
  fauxkube import --context prod --anonymize -o bug.json.gz  a file for a bug report
  fauxkube import --from bundle.tar.gz -o cluster.json.gz    convert and hash a dump that you have`,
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
	flags.BoolVar(&f.anonymize, "anonymize", false, "also replace names, labels, images and addresses")
	return c
}

func importCluster(ctx context.Context, a *app, f *importFlags) error {
	if f.from != "" && (f.kubeconfig != "" || f.context != "") {
		return errors.New("--from reads a dump, and --kubeconfig and --context select a live cluster: give only one of the two")
	}
	if err := a.outputs.Read(f.from); err != nil { // In a folder, an earlier import would be one of the dump's files.
		return err
	}
	out, err := a.createPrivate("--output", f.output)
	if err != nil {
		return err
	}
	defer out.discard()
	d, err := readForImport(ctx, a, f)
	var notes []reports.Note
	if err == nil {
		batch.Begin(ctx, batch.Stage{Name: "removing secrets"})
		notes = importer.Notes(d)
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

func readForImport(ctx context.Context, a *app, f *importFlags) (*dump.Dump, error) {
	if f.from != "" {
		batch.Begin(ctx, batch.Stage{Name: "reading " + f.from})
		return batch.Promptly(ctx, func(context.Context) (*dump.Dump, error) { return dump.Read(nil, f.from) })
	}
	resume := a.progress.Pause() // A credential plugin may ask questions.
	defer resume()
	cluster, err := importer.Connect(f.kubeconfig, f.context)
	if err != nil {
		return nil, err
	}
	var count func(done int)
	return cluster.Fetch(ctx, func(done, all int) {
		if done == 0 {
			count = batch.Begin(ctx, batch.Stage{Name: "reading the cluster", Unit: "kind", Total: all})
			resume()
		}
		count(done)
	})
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
