package containers

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/terms"
	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

var failpointWait = sim.FaultWait("a failpoint of a program")

// failpointDelay is what an armed site takes. So a loop that repeats a failed call at once does not stop the clock.
const failpointDelay = 200 * time.Microsecond

// ProgramFailpoint is a site of pingcap/failpoint in a built program. Its Value is none, bool, int, string, or empty if that is unknown.
type ProgramFailpoint struct {
	turns.FailpointSite
	// Evaluations is rounded down to thousands from 1,000 on. First and Last are the times of the counted ones.
	Evaluations int64
	First, Last sim.Time
}

// programFailpoints are those of one start.
type programFailpoints struct {
	sites []ProgramFailpoint
	// computesNames says that there may be more sites.
	computesNames bool
	// crashed is the last instant in which a fault made the program panic, or 0.
	crashed sim.Time
}

func (f *programFailpoints) declare(text string) {
	var all []turns.FailpointSite
	_ = json.Unmarshal([]byte(text), &all) // The build has encoded it.
	for _, s := range all {
		if s.Name == "" {
			f.computesNames = true
			continue
		}
		known := f.site(s)
		known.Ends = known.Ends || s.Ends
		if known.Value == turns.NoValue {
			known.Value = s.Value
		} else if s.Value != turns.NoValue && s.Value != known.Value {
			known.Value = ""
		}
	}
}

// site returns the entry with a site's name, which it adds if necessary.
func (f *programFailpoints) site(s turns.FailpointSite) *ProgramFailpoint {
	i := slices.IndexFunc(f.sites, func(known ProgramFailpoint) bool { return known.Name == s.Name })
	if i < 0 {
		i = len(f.sites)
		f.sites = append(f.sites, ProgramFailpoint{FailpointSite: s})
	}
	return &f.sites[i]
}

func (f *programFailpoints) count(e turns.ProcessEvent, now sim.Time) {
	s := f.site(turns.FailpointSite{Name: e.Text})
	if s.Evaluations == 0 {
		s.First = now
	}
	s.Evaluations = int64(e.Number)
	s.Last = now
}

// noteBreakdown reports whether a breakdown is the work of a fault. Deferred functions can delay the end of an injected panic.
func (f *programFailpoints) noteBreakdown(b turns.Breakdown, now sim.Time) (injected bool) {
	if b.Failure == turns.Panicked && b.Reason == traceback.InjectedPanic {
		f.crashed = now
	}
	return f.explains(b.Failure, now)
}

func (f *programFailpoints) explains(failure turns.Failure, now sim.Time) bool {
	return f.crashed != 0 && f.crashed == now && (failure == "" || failure == turns.Panicked || failure == turns.GaveUp)
}

// CheckProgramTerms returns an error unless a text has valid terms for the failpoint of a built program.
func CheckProgramTerms(text string) error {
	_, err := terms.Parse(text)
	return err
}

// FailpointFault arms a failpoint of some built programs. They share the counts of its terms.
type FailpointFault struct {
	Programs ProgramSelection
	// Name may lack the first elements of the package's path.
	Name, Terms string
	// Seed decides the percentages.
	Seed uint64
	// OnFire is called when a term other than off applies.
	OnFire func(pod string, crashes bool)
	// Reached and Fired count the evaluations so far.
	Reached, Fired int

	runner *Runner
	chain  terms.Chain
	// held has a function for each goroutine that was put to sleep. It lets the goroutine go on, if that still waits.
	held []func()
}

// Arm begins the fault.
func (f *FailpointFault) Arm(run *Runner) (err error) {
	f.runner = run
	if f.chain, err = terms.Parse(f.Terms); err != nil {
		return err
	}
	if err := f.Check(); err != nil {
		return err
	}
	run.processes.failpoints = append(run.processes.failpoints, f)
	f.announce(turns.FailpointArm)
	return nil
}

// Check returns an error if the selected programs that have started lack the site, or expect another value there.
func (f *FailpointFault) Check() error {
	var names []string
	started, mayExist := false, false
	for _, k := range f.runner.starts {
		if !f.Programs.has(k) || k.Began == k.cluster.Simulation.Now() { // Its first turn may be still to come.
			continue
		}
		started = true
		mayExist = mayExist || k.failpoints.computesNames
		for _, s := range k.failpoints.sites {
			names = append(names, s.Name)
			if !turns.NamesFailpoint(f.Name, s.Name) {
				continue
			}
			mayExist = true
			if err := f.chain.Fit(s.FailpointSite); err != nil {
				return err
			}
		}
	}
	switch {
	case mayExist || !started:
		return nil
	case len(names) == 0:
		return fmt.Errorf("unknown failpoint %q: the selected programs use pingcap/failpoint nowhere outside of the module cache", f.Name)
	}
	slices.Sort(names)
	return fmt.Errorf("unknown failpoint %q: want one of %s", f.Name, strings.Join(slices.Compact(names), ", "))
}

// Lift ends the fault, with its sleeps and pauses.
func (f *FailpointFault) Lift() {
	armed := &f.runner.processes.failpoints
	*armed = slices.DeleteFunc(*armed, func(other *FailpointFault) bool { return other == f })
	f.announce(turns.FailpointDisarm)
	for _, release := range f.held {
		release()
	}
	f.held = nil
}

func (f *FailpointFault) announce(verb turns.FailpointVerb) {
	for _, p := range f.runner.RunningPrograms(f.Programs) {
		k := p.start
		k.process.After(0, func() { k.gate.Deliver(turns.FailpointOrder{Verb: verb, Text: f.Name}.Input()) })
	}
}

// answerFailpoint lets the first fault with a term that applies decide what a site does.
func (k *realController) answerFailpoint(e turns.ProcessEvent) {
	for _, f := range k.runner.processes.failpoints {
		if !f.Programs.has(k) || !turns.NamesFailpoint(f.Name, e.Text) {
			continue
		}
		site := k.failpoints.site(turns.FailpointSite{Name: e.Text}).FailpointSite
		f.Reached++
		if t := f.chain.Next(sim.Mix(f.Seed, uint64(f.Reached))); t.Action != terms.Off && f.chain.Fit(site) == nil {
			f.fire(k, t, site, e.Number)
			return
		}
	}
	k.gate.Deliver(turns.FailpointOrder{Verb: turns.FailpointPass, ID: e.Number}.Input())
}

func (f *FailpointFault) fire(k *realController, t terms.Term, site turns.FailpointSite, question uint64) {
	crashes := t.Action == terms.Panic || t.Action == terms.Return && site.Ends
	if crashes {
		k.failpoints.crashed = k.cluster.Simulation.Now()
	}
	f.Fired++
	f.OnFire(k.Pod, crashes)
	answered := false
	answer := func(verb turns.FailpointVerb) {
		if !answered && k.Running {
			answered = true
			k.gate.Deliver(turns.FailpointOrder{Verb: verb, ID: question, Text: t.Argument}.Input())
		}
	}
	release := func() { answer(turns.FailpointPass) }
	switch t.Action {
	case terms.Return:
		answer(turns.FailpointReturn)
	case terms.Panic:
		answer(turns.FailpointPanic)
	case terms.Sleep:
		k.process.For(failpointWait).After(t.Delay, release)
		f.held = append(f.held, release)
	default:
		f.held = append(f.held, release)
	}
}
