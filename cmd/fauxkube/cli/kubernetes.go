package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/importer"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/kubejob"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/listing"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// onKubernetes adds --on and its flags to a command that can be split.
func onKubernetes(a *app, c *cobra.Command) *cobra.Command {
	f, here := newKubeFlags(c), c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if !slices.ContainsFunc(kubeFlagNames, c.Flags().Changed) {
			return here(c, args)
		}
		line, err := a.commandLine(c)
		if err != nil {
			return err
		}
		if err := cmp.Or(f.check(c), checkShardable(c)); err != nil {
			return err
		}
		r := &remote{app: a, flags: f, line: line, jobs: int(*c.Flags().Lookup("jobs").Value.(*count))}
		r.bundle = inputs.Bundle{Args: line.shared, Flags: only(line.local, "timeout", "allow-files"), Set: inputs.Set{}}
		return r.run(c.Context())
	}
	return c
}

// remote is a command with --on kubernetes. It runs here as the merge of its shards: it opens its outputs and reads its inputs as always.
// Where it would begin to simulate, what it has read is shipped, and it waits for the parts. So every mistake shows before a Job exists,
// and every failure of the Job is in the outputs.
type remote struct {
	app    *app
	flags  *kubeFlags
	line   commandLine
	jobs   int
	bundle inputs.Bundle
	stdin  bytes.Buffer

	client *kubejob.Client
	// job is nil unless it exists in the cluster. collected is true once the merge has all its parts.
	job       *kubejob.Job
	collected bool
}

// errPrinted ends a command after --dry-run.
var errPrinted = errors.New("the objects were printed")

func (r *remote) run(ctx context.Context) error {
	a := r.app
	defer inputs.Record(nil)
	defer inputs.Replay(nil)
	var problem error
	if r.flags.attach != "" {
		problem = r.attach(ctx)
	} else {
		a.in = io.TeeReader(a.in, &r.stdin)
		inputs.Record(r.bundle.Set)
	}
	split, outputs := new(batch.Split), r.line.outputs
	if r.flags.dryRun { // A shard writes no outputs.
		split, outputs = batch.NewShard(r.line.shared, batch.Shard{Number: 1, Of: 1}, ""), nil
	}
	a.loadedAll = func() error {
		if problem == nil {
			problem = r.fill(ctx, split)
		}
		if ctx.Err() != nil {
			problem = errInterrupted
		}
		return problem
	}
	err := runSplit(ctx, a, split, r.line.shared, outputs)
	switch {
	case errors.Is(problem, errPrinted):
		return nil
	case r.job == nil:
	case r.collected && status(err) != statusInterrupted && status(err) != statusBadInput:
		r.deleteJob(ctx)
	default:
		r.say(fmt.Sprintf("The Job stays in the cluster. The same command attaches to it again; if its files change, add --attach %s. To stop it:", r.job.Name()))
		words := []string{"kubectl", "delete", "job", r.job.Name(), "--namespace", r.client.Namespace, "--context", r.flags.context}
		if r.flags.kubeconfig != "" {
			words = append(words, "--kubeconfig", r.flags.kubeconfig)
		}
		fmt.Fprintln(a.err, "  "+layout.Command(words...))
	}
	return errors.Join(problem, err)
}

func (r *remote) say(text string) {
	for _, line := range layout.Wrap(layout.OneLine(text), "", "  ", r.app.err.width()) {
		fmt.Fprintln(r.app.err, line)
	}
}

func (r *remote) connect() error {
	loaded, err := importer.LoadContext(r.flags.kubeconfig, r.flags.context)
	if err != nil {
		return err
	}
	if r.client, err = kubejob.NewClient(loaded.Config, cmp.Or(r.flags.namespace, loaded.Namespace, "default")); err != nil {
		return fmt.Errorf("the context %q cannot be used: %w", loaded.Name, err)
	}
	r.flags.context, r.client.Notify = loaded.Name, r.say
	return nil
}

// attach finds the Job of --attach, and makes the command read the files that were shipped.
func (r *remote) attach(ctx context.Context) error {
	if err := r.connect(); err != nil {
		return err
	}
	job, err := r.client.Attach(ctx, r.flags.attach, batch.Build())
	if err != nil {
		return fmt.Errorf("--attach: %w", err)
	}
	data, err := job.Inputs(ctx)
	if err == nil {
		r.bundle, err = inputs.Decode(data)
	}
	if err != nil {
		return fmt.Errorf("--attach: %w", err)
	}
	if !slices.Equal(r.bundle.Args, r.line.shared) {
		return fmt.Errorf("--attach: the Job %s was started by a different command: fauxkube %s", job.Name(), layout.Command(r.bundle.Args...))
	}
	r.job = job
	readFrom(r.app, r.bundle)
	return nil
}

// spec ends the recording of the inputs.
func (r *remote) spec() (s *kubejob.Spec, err error) {
	f := r.flags
	inputs.Record(nil)
	host, _ := os.Hostname() // Without it, the folder alone tells users apart.
	s = &kubejob.Spec{
		Command: r.line.shared[0], Origin: host + " " + listing.Absolute("."), Image: f.image, Build: batch.Build(),
		Shards: int(f.shards), Parallelism: int(f.parallelism), Jobs: r.jobs, CPU: f.cpu.value, Memory: f.memory.value,
		Deadline: time.Duration(f.deadline),
	}
	if f.template != "" {
		if s.PodTemplate, err = format.ReadFile(f.template); err != nil {
			return nil, fmt.Errorf("--pod-template: %w", err)
		}
	}
	if r.stdin.Len() > 0 {
		r.bundle.Set[stdinKey] = r.stdin.Bytes()
	}
	inputs.Replay(r.bundle.Set) // The merge comes hours later, and the files may have changed by then.
	s.Inputs, err = r.bundle.Encode()
	return s, err
}

// start creates the Job, finds it, or prints it.
func (r *remote) start(ctx context.Context) error {
	s, err := r.spec()
	switch {
	case err != nil:
	case r.flags.dryRun:
		err = cmp.Or(s.Print(r.app.data, r.flags.namespace), errPrinted)
	default:
		if err = r.connect(); err == nil {
			r.job, err = r.client.Start(ctx, s)
		}
	}
	if errors.As(err, new(*kubejob.TemplateError)) {
		return fmt.Errorf("--pod-template: %s: %w", r.flags.template, err)
	}
	return err
}

// fill runs the Job, and makes split the merge of its parts.
func (r *remote) fill(ctx context.Context, split *batch.Split) error {
	if r.job == nil {
		if err := r.start(ctx); err != nil {
			return err
		}
	}
	verb := "started"
	if r.job.Attached {
		verb = "attached to"
	}
	r.say(fmt.Sprintf("%s the Job %s with %s, in the namespace %s of the context %s",
		verb, r.job.Name(), units.Count(r.job.Shards(), "shard"), r.client.Namespace, r.flags.context))
	outcome, err := r.job.Wait(ctx, time.Duration(r.flags.startTimeout), r.showProgress(ctx))
	if errors.Is(err, kubejob.ErrDeleted) {
		r.job = nil
	}
	if err != nil {
		return err
	}
	var parts []*batch.Part
	for _, shard := range outcome.Done {
		data, err := r.job.Result(ctx, shard)
		if err != nil && !errors.Is(err, kubejob.ErrLost) {
			return err
		}
		var part *batch.Part
		if err == nil {
			part, err = batch.ReadPart(fmt.Sprintf("result %d of the Job", shard), bytes.NewReader(data))
		}
		if outcome.Failure = errors.Join(outcome.Failure, err); err == nil {
			parts = append(parts, part)
		}
	}
	if outcome.Bug {
		outcome.Failure = errors.Join(outcome.Failure, &batch.Bug{Code: batch.CodeWorkerDied, What: "a pod has ended with status 3"})
	}
	if outcome.Failure != nil {
		return errors.Join(outcome.Failure, r.giveUp(ctx, parts))
	}
	merge, shared, err := batch.NewMerge(parts, nil)
	if err == nil && !slices.Equal(shared, r.line.shared) {
		err = fmt.Errorf("the results of the Job are from a different command: fauxkube %s", layout.Command(shared...))
	}
	if err != nil {
		return err
	}
	*split, r.collected = *merge, true
	return nil
}

// showProgress returns the function that shows the state of the Job. A log always gets the last state.
func (r *remote) showProgress(ctx context.Context) func(kubejob.Progress) {
	batch.Begin(ctx, batch.Stage{})
	return func(p kubejob.Progress) {
		r.app.progress.Note(p.String())
		if p.Done == p.Shards && r.app.progress != nil && !isTerminal(r.app.err.file) {
			fmt.Fprintln(r.app.err, p)
		}
	}
}

// giveUp deletes a Job that has failed, after it has saved the parts that there are.
func (r *remote) giveUp(ctx context.Context, parts []*batch.Part) error {
	folder, shards := r.job.Name(), r.job.Shards()
	for _, p := range parts {
		if err := r.savePart(folder, p); err != nil {
			return fmt.Errorf("the parts of the other shards cannot be saved: %w", err)
		}
	}
	if r.deleteJob(ctx); len(parts) == 0 {
		return nil
	}
	return fmt.Errorf("%d of %d parts are in %s. To finish, run each missing shard I with --shard I/%[2]d --part %[3]s/I.part in place of --on, then fauxkube merge %[3]s/*.part",
		len(parts), shards, folder)
}

func (r *remote) savePart(folder string, p *batch.Part) error {
	if err := outfile.MakeFolder(folder, 0o700); err != nil {
		return err
	}
	path := filepath.Join(folder, fmt.Sprintf("%d.part", p.Shard.Number))
	file, err := r.app.outputs.Open(outfile.Output{Flag: "--on", Path: path, Writes: outfile.Part})
	if err != nil {
		return err
	}
	defer file.Discard()
	if err := file.Restrict(); err != nil {
		return err
	}
	return file.Fill(p.Write)
}

// deleteJob does not change the verdict if it fails.
func (r *remote) deleteJob(ctx context.Context) {
	if err := r.job.Delete(ctx); err != nil {
		r.say(fmt.Sprintf("note: %v; the cluster deletes it %.0f hours after its end", err, kubejob.TTL.Hours()))
	}
	r.job = nil
}
