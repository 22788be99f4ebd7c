package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/calibrate"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const calibrateLong = `Fit the table of CPU costs to your own control plane. Each FILE is one scrape of /metrics from an API server, a
scheduler, a controller manager or etcd. Two scrapes of one component are enough if there was load between them. More
scrapes give a finer fit, and show how good it is. The time of a scrape is the Unix time in the file's name, or else the
time when the file was modified.

Exit status: 0 the table was written; 2 bad files, a restart between scrapes, or nothing could be fitted.`

// maxScrapes is a day of scrapes of twelve processes, one a minute.
const maxScrapes = 20_000

func calibrateCommand(a *app) *cobra.Command {
	var output string
	var o calibrate.Options
	c := &cobra.Command{
		Use:   "calibrate FILE... -o TABLE",
		Short: "Fit the cost table to scrapes of a real control plane's metrics",
		Long:  calibrateLong,
		Example: `  kubectl get --raw /metrics > apiserver-$(date +%s).txt      before, during and after some load
  fauxkube calibrate apiserver-*.txt --name prod -o prod-costs.yaml
  fauxkube run -f app.yaml --cost-table prod-costs.yaml`,
		RunE: func(_ *cobra.Command, args []string) error {
			w, err := openResult(a)
			if err != nil {
				return err
			}
			defer w.discard()
			r, err := fitCostTable(a, args, output, o)
			if err != nil {
				return w.abort(a.newSummary(), err)
			}
			return w.write(r)
		},
	}
	c.Flags().StringVarP(&output, "output", "o", "", "write the table to `FILE`, or - for standard output; without it, the fit is only shown")
	c.Flags().StringVar(&o.Name, "name", "calibrated", "`NAME` of the table in reports")
	c.Flags().IntVar(&o.Nodes, "nodes", 0, "`NUMBER` of nodes in the cluster, if the scrapes do not say")
	return c
}

// fitCostTable fits the table and writes it to path.
func fitCostTable(a *app, files []string, path string, o calibrate.Options) (result, error) {
	if err := format.CheckCostTableName(o.Name); err != nil {
		return result{}, fmt.Errorf("--name: %w", err)
	}
	if o.Nodes < 0 || o.Nodes > format.MaxNodes {
		return result{}, fmt.Errorf("--nodes %d: want a number from 1 to %d", o.Nodes, format.MaxNodes)
	}
	table, err := a.create("--output", path)
	if err != nil {
		return result{}, err
	}
	defer table.discard()
	scrapes, err := readScrapes(a, files)
	if err != nil {
		return result{}, err
	}
	fitted, err := calibrate.Calibrate(scrapes, o)
	if err != nil {
		return result{}, err
	}
	r := result{sheet: fitted.Sheet(), summary: a.newSummary(), json: fitted.WriteJSON}
	r.summary.Tallies = []*reports.Tally{{Name: o.Name, Findings: []*reports.Tallied{}, Notes: fitted.Warnings()}}
	if table == nil {
		r.sheet.Also = []string{"-o FILE writes the table"}
	} else if r.sheet.Also = []string{"the table was written to " + table.path}; table.replaces() {
		r.sheet.Question = layout.Command("--cost-table", table.path) + " selects it. Rely on it only where the error of the fit is known and small; more scrapes, under varied load, show that error."
	}
	return r, table.write(fitted.File())
}

func readScrapes(a *app, files []string) (scrapes []*calibrate.Scrape, _ error) {
	if len(files) == 0 {
		return nil, errors.New("calibrate requires FILES with scrapes of /metrics; see `fauxkube calibrate --help`")
	}
	if len(files) > maxScrapes {
		return nil, fmt.Errorf("%d files: want at most %d", len(files), maxScrapes)
	}
	for _, file := range files {
		if a.ctx.Err() != nil {
			return nil, errInterrupted
		}
		data, err := format.ReadReports(file)
		info, statErr := os.Stat(file)
		if err := cmp.Or(err, statErr); err != nil {
			return nil, err
		}
		s, err := calibrate.Parse(file, data, info.ModTime())
		if err != nil {
			return nil, err
		}
		scrapes = append(scrapes, s)
	}
	return scrapes, nil
}
