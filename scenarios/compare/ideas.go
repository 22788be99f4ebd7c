package compare

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/compare/internal/userpolicy"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// CodeSchedulerFailed is the code of a finding that says that a candidate's plugin, expression or program ended its run.
const CodeSchedulerFailed reports.Code = "scheduler-failed"

// expressionSuffix ends the name of a file with a CEL expression.
const expressionSuffix = ".cel"

const (
	queueProfile = `
  plugins:
    multiPoint: {enabled: [{name: GPUShare}, {name: ` + jobqueue.Name + `}]}`
	scoreProfile = `
  percentageOfNodesToScore: 100
  plugins:
    multiPoint: {enabled: [{name: GPUShare}]}
    preScore: {disabled: [{name: "*"}]}
    score: {disabled: [{name: "*"}], enabled: [{name: ` + userpolicy.ScoreName + `}]}`
)

// idea returns a scheduler with one plugin of package userpolicy. The hash becomes a comment, and so a part of the candidate's own hash.
func idea(about, settings, hash, plugin string, factory config.Factory) Scheduler {
	return Scheduler{About: about, Configuration: profile(settings) + "# " + hash + "\n", Plugins: map[string]config.Factory{plugin: factory}, idea: true}
}

// findExpression reads a file with a CEL expression.
func (o *Options) findExpression(file string) (*resolved, error) {
	text, err := format.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("scheduler %w", err)
	}
	e, err := userpolicy.Compile(file, string(text))
	if err != nil {
		return nil, err
	}
	hash := fmt.Sprintf("%x", sha256.Sum256(text))
	s := idea("a queue order: the job with the highest value starts first", queueProfile, hash, jobqueue.Name, e.Plugin)
	s.reads = &e.Reads
	if e.Scores {
		s = idea("a score in place of all others: the node with the highest value wins", scoreProfile, hash, userpolicy.ScoreName, e.Plugin)
		s.reads = &kubeSchedulerReads
	}
	return s.resolve(file, o.Ties)
}

// AddProgram adds a candidate that is a program, under the name of its command. No shell reads the command, but quotes hold words together.
// If it ends with " + PLACEMENT", the program only orders the jobs, and the nodes that it names are not used.
// Only Run and All run the command; a program that cannot be started is an error here.
// split may be nil. A merge starts nothing, so it needs only the files that the command names.
func (o *Options) AddProgram(name string, split *batch.Split) error {
	command, placed := o.withoutPlacement(name)
	words, err := kubectl.Split(command)
	if err != nil || len(words) == 0 {
		return errors.New("want a command whose quotes are closed, such as 'python3 mine.py'")
	}
	program := userpolicy.Program(words)
	if split.Merged() == 0 {
		if err := program.Check(); err != nil {
			return err
		}
	}
	hash, err := program.Hash()
	if err != nil {
		return err
	}
	s := idea("a program decides which jobs start", queueProfile, hash, jobqueue.Name, program.Plugin)
	s.program = true
	defined := map[string]Scheduler{}
	maps.Copy(defined, o.Defined)
	if placed {
		s.Plugins[jobqueue.Name] = program.OrderPlugin
		command += orderSuffix
	}
	defined[command] = s
	o.Defined, o.Schedulers = defined, append(slices.Clip(o.Schedulers), name)
	return nil
}

// orderSuffix marks the entry of Options.Defined for a program whose nodes are not used.
const orderSuffix = "\x00order"

// withoutPlacement returns a program's command, and whether a scheduler followed it.
func (o *Options) withoutPlacement(name string) (command string, placed bool) {
	at := strings.LastIndex(name, programMark)
	if at < 0 {
		return name, false
	}
	placement := name[at+len(programMark):]
	file, _ := splitProfile(placement)
	if slices.Contains(SchedulerNames(), placement) || isFile(file) || strings.HasSuffix(placement, expressionSuffix) {
		return name[:at], true
	}
	return name, false
}

// findPlacedProgram returns nil if a name is not that of a program with a placement.
func (o *Options) findPlacedProgram(name string) (*resolved, error) {
	command, placed := o.withoutPlacement(name)
	s, isDefined := o.Defined[command+orderSuffix]
	if !placed || !isDefined {
		return nil, nil
	}
	order, err := s.resolve(command, o.Ties)
	if err != nil {
		return nil, err
	}
	placement, err := o.findSingle(name[len(command)+len(programMark):])
	if err != nil {
		return nil, err
	}
	return combine(name, order, placement)
}

// configureKernel keeps the kernel from taking a slow answer for an endless loop. A program has a time limit of its own.
func (r *resolved) configureKernel(c *sim.Config) { c.NoWatchdog = c.NoWatchdog || r.source.idea }

// blameCandidate turns the error of a candidate's own code into a failed run, so that the comparison goes on.
func blameCandidate(ctx context.Context, c Cell, r comparison.Run, err error) (comparison.Run, error) {
	var failure *framework.PluginError
	switch {
	case !errors.As(err, &failure):
		return r, err
	case ctx.Err() != nil: // The interrupt has killed the program.
		return r, ctx.Err()
	}
	return failedRun(c, reports.Finding{Source: reports.SourceRun, Code: CodeSchedulerFailed, Object: c.Scheduler, Message: failure.Error()}), nil
}
