package cli

import (
	"encoding/json"
	"errors"
	"io"
	"runtime"
	"runtime/pprof"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/cpuprofile"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// profiles are the hidden flags for finding out where host time and memory go.
type profiles struct {
	cpu, memory, work             string
	cpuFile, memoryFile, workFile *output
	// running is nil without --cpuprofile.
	running *cpuprofile.Profile
	// totals are what the file of --workprofile gets.
	totals batch.Totals
}

func (p *profiles) addFlags(f *pflag.FlagSet) {
	f.StringVar(&p.cpu, "cpuprofile", "", "write a CPU profile of Fauxkube itself and its worker processes to `FILE`")
	f.StringVar(&p.memory, "memprofile", "", "write a heap profile of Fauxkube itself to `FILE` before exiting")
	f.StringVar(&p.work, "workprofile", "", "write the numbers of kernel events and writes of all runs in this process to `FILE`")
	for _, name := range []string{"cpuprofile", "memprofile", "workprofile"} {
		if err := f.MarkHidden(name); err != nil {
			panic(err)
		}
	}
}

func (p *profiles) start(a *app) (err error) {
	if p.memoryFile, err = a.create("--memprofile", p.memory); err != nil {
		return err
	}
	if p.workFile, err = a.create("--workprofile", p.work); err != nil {
		return err
	}
	if p.cpuFile, err = a.create("--cpuprofile", p.cpu); err != nil || p.cpuFile == nil {
		return err
	}
	p.running, err = cpuprofile.Start()
	return err
}

// stop writes what was asked for.
func (p *profiles) stop() error {
	var err error
	if p.running != nil {
		err = p.cpuFile.fill(p.running.Stop)
	}
	if p.memoryFile != nil {
		runtime.GC() // So that the profile shows what is in use, not what waits for collection.
	}
	return errors.Join(err, p.memoryFile.fill(pprof.WriteHeapProfile), p.workFile.fill(p.writeTotals))
}

func (p *profiles) writeTotals(w io.Writer) error { return json.NewEncoder(w).Encode(p.totals.Sum()) }
