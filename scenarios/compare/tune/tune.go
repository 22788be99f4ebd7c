package tune

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/sim"
)

// DefaultBudget is the number of runs that takes about a minute on two cores for a dozen nodes and 100 pods.
// MinBudget is enough for the usual configurations.
const (
	DefaultBudget = 180
	MinBudget     = reserved + 9*searchSeeds
)

// Options say what to search for.
type Options struct {
	// Minimize or Maximize names a metric of package compare. Without either, the one that would decide a comparison is optimised.
	Minimize, Maximize string
	// Require are constraints, such as "unplaced<=0" or "imbalance<=today+10%".
	Require []string
	// Today and Placement are as in compare.Options. Everything in today's configuration but its Scoring stays as it is.
	Today     string
	Placement compare.Placement
	// Budget is the largest number of runs. 0 means DefaultBudget.
	Budget int
	// Seed seeds the optimiser. The runs have this seed and the following ones.
	Seed uint64
	// Jobs is the largest number of runs at once. 0 means one for each processor.
	Jobs int
	// Started is called with every simulation before its first step, and Ended after each run.
	Started func(*sim.Simulation)
	Ended   func()
}

// search is the state of Run.
type search struct {
	Options
	scenario      *scenarios.Scenario
	newSubject    func(compare.Options) (compare.Subject, error)
	base          compare.Scheduler
	configuration *configuration
	space         space
	goal          comparison.Metric
	constraints   []constraint
	today         *candidate
	// tried begins with today.
	tried     []*candidate
	byScoring map[string]*candidate
	runs      int
}

// Run searches for a better configuration on a scenario, which may be one of compose.FromCluster without steps. If ctx ends or a run has an
// error, it returns that error, and an incomplete result if today's configuration was measured.
func Run(ctx context.Context, scenario *scenarios.Scenario, o Options) (*Result, error) {
	return run(ctx, planning.WithoutHistory(scenario), o, compare.NewClusters)
}

func run(ctx context.Context, scenario *scenarios.Scenario, o Options, newSubject func(compare.Options) (compare.Subject, error)) (*Result, error) {
	s, err := newSearch(scenario, o, newSubject)
	if err != nil {
		return nil, err
	}
	if err := s.measureToday(ctx); err != nil {
		return nil, err
	}
	var winner *candidate
	var confirmation *comparison.Document
	if err = s.explore(ctx); err == nil {
		winner, err = s.choose(ctx)
	}
	if winner != nil {
		confirmation, err = s.confirm(ctx, winner)
	}
	if err != nil {
		return s.incomplete(), err
	}
	return s.result(winner, confirmation)
}

func newSearch(scenario *scenarios.Scenario, o Options, newSubject func(compare.Options) (compare.Subject, error)) (*search, error) {
	if o.Budget = cmp.Or(o.Budget, DefaultBudget); o.Budget < MinBudget {
		return nil, fmt.Errorf("a budget of %d runs is too small: want at least %d, of which %d are for choosing and confirming the winner", o.Budget, MinBudget, reserved)
	}
	if own := &scenario.Spec.Cluster.Scheduler; o.Today == "" && own.Config+own.Policy != "" {
		return nil, fmt.Errorf("scenario %s has a scheduler of its own: name today's configuration with --today", scenario.Metadata.Name)
	}
	s := &search{Options: o, scenario: scenario, newSubject: newSubject}
	var err error
	if s.base, err = compare.FindScheduler(s.todayName()); err != nil {
		return nil, err
	}
	if s.configuration, err = readConfiguration(s.base.Configuration); err != nil {
		return nil, fmt.Errorf("%s: %w", s.todayName(), err)
	}
	s.space, s.today = s.configuration.space(), &candidate{scoring: s.configuration.scoring}
	s.tried, s.byScoring = []*candidate{s.today}, map[string]*candidate{s.today.scoring.String(): s.today}
	subject, err := s.subject(nil, s.seeds(0, finalSeeds+confirmationSeeds))
	if err != nil {
		return nil, err
	}
	return s, s.readGoal(subject)
}

func (s *search) todayName() string { return cmp.Or(s.Today, "default") }

// readGoal sets the goal and the constraints.
func (s *search) readGoal(subject compare.Subject) (err error) {
	if s.Minimize != "" && s.Maximize != "" {
		return errors.New("only one metric can be optimised: make the other a constraint with --require")
	}
	metrics := subject.Metrics()
	if s.goal, err = findMetric(cmp.Or(s.Minimize, s.Maximize, subject.Header().Scenarios[0].Decides), metrics); err != nil {
		return err
	}
	switch {
	case s.goal.Better == catalogue.Neither:
		return fmt.Errorf("%s only describes a run and can't be optimised; it can be a constraint", s.goal.Name)
	case s.goal.Better == catalogue.Higher && s.Minimize != "":
		return fmt.Errorf("higher values of %s are better: use --maximize", s.goal.Name)
	case s.goal.Better == catalogue.Lower && s.Maximize != "":
		return fmt.Errorf("lower values of %s are better: use --minimize", s.goal.Name)
	}
	for _, text := range append([]string{unplaced + "<=today"}, s.Require...) {
		c, err := parseConstraint(text, metrics)
		if err != nil {
			return fmt.Errorf("--require %q: %w", text, err)
		}
		if !slices.ContainsFunc(s.constraints, func(other constraint) bool { return other.text == c.text }) {
			s.constraints = append(s.constraints, c)
		}
	}
	s.constraints[0].everySeed = true
	return nil
}

// addSafeguards keeps a search from saving nodes by putting all replicas of a workload on one node or in one zone. It applies to the metrics
// that today's runs have, unless the user has a constraint on them.
func (s *search) addSafeguards() {
	for _, name := range []string{"single_node_workloads", "single_zone_workloads"} {
		m := comparison.Metric{Name: name}
		if valuesOf(s.today.runs, &m) != nil && !slices.ContainsFunc(s.constraints, func(c constraint) bool { return c.metric.Name == name }) {
			s.constraints = append(s.constraints, constraint{text: name + "<=today", metric: m, factor: 1})
		}
	}
	s.judge(s.today)
}

// measureToday runs today's configuration, and checks that the runs have the metrics.
func (s *search) measureToday(ctx context.Context) error {
	if err := s.measure(ctx, s.tried, 0, searchSeeds); err != nil {
		return err
	}
	s.addSafeguards()
	metrics := []comparison.Metric{s.goal}
	for _, c := range s.constraints {
		metrics = append(metrics, c.metric)
	}
	for _, r := range s.today.runs {
		for _, m := range metrics {
			switch {
			case valuesOf([]comparison.Run{r}, &m) != nil:
			case len(r.Findings) > 0:
				return fmt.Errorf("%s was not measured with today's scheduler and seed %d: %s", m.Name, r.Seed, r.Findings[0])
			default:
				return fmt.Errorf("%s has no value in %s%s", m.Name, s.scenario.Metadata.Name, whyNotMeasured(r.Notes))
			}
		}
	}
	return nil
}

// whyNotMeasured continues a sentence with the first note about a measure without a value, if there is one.
func whyNotMeasured(notes []reports.Note) string {
	if i := slices.IndexFunc(notes, func(n reports.Note) bool { return n.Code == reports.CodeNotMeasured }); i >= 0 {
		return ": " + notes[i].Message
	}
	return ""
}

// seeds returns those from one index up to another.
func (s *search) seeds(from, to int) (all []uint64) {
	for i := from; i < to; i++ {
		all = append(all, s.Seed+uint64(i))
	}
	return all
}

// subject returns a comparison of today's scheduler and others, by name.
func (s *search) subject(others map[string]*candidate, seeds []uint64) (compare.Subject, error) {
	o := compare.Options{
		Scenarios: []string{s.scenario.Metadata.Name}, Load: func(string) ([]*scenarios.Scenario, error) { return []*scenarios.Scenario{s.scenario}, nil },
		Schedulers: []string{s.todayName()}, Today: s.Today, Defined: map[string]compare.Scheduler{s.todayName(): s.base},
		Placement: s.Placement, Seeds: seeds, Decides: s.goal.Name, Started: s.Started,
		Further: []string{s.Minimize, s.Maximize}, WithoutSplits: true,
	}
	for _, text := range s.Require {
		name, _, _ := cutConstraint(text)
		o.Further = append(o.Further, name)
	}
	for _, name := range api.SortedKeys(others) {
		changed := s.base
		var err error
		if changed.Configuration, err = s.configuration.with(others[name].scoring); err != nil {
			return nil, err
		}
		changed.About = others[name].scoring.String()
		o.Schedulers, o.Defined[name] = append(o.Schedulers, name), changed
	}
	return s.newSubject(o)
}

// only runs some schedulers of a subject, and spares the statistics of a comparison.
type only struct {
	compare.Subject
	schedulers []string
}

func (o only) Header() comparison.Header {
	h := o.Subject.Header()
	h.Schedulers = o.schedulers
	return h
}

func (only) Metrics() []comparison.Metric { return nil }

// measure adds the runs with a range of seeds to candidates. If today is one of them, it must be the first.
func (s *search) measure(ctx context.Context, all []*candidate, from, to int) error {
	var names []string
	others := map[string]*candidate{}
	for _, c := range all {
		name := s.todayName()
		if c != s.today {
			name = c.scoring.String()
			others[name] = c
		}
		names = append(names, name)
	}
	if len(names) == 0 {
		return nil
	}
	subject, err := s.subject(others, s.seeds(from, to))
	if err != nil {
		return err
	}
	d, err := s.run(ctx, only{subject, names})
	if err != nil {
		return err
	}
	for i, c := range all {
		c.runs = append(c.runs, runsOf(d, names[i])...)
		s.judge(c)
	}
	return nil
}

func (s *search) run(ctx context.Context, subject compare.Subject) (*comparison.Document, error) {
	return compare.Run(ctx, subject, compare.RunOptions{Jobs: s.Jobs, Ended: func() {
		if s.runs++; s.Ended != nil {
			s.Ended()
		}
	}})
}

func runsOf(d *comparison.Document, scheduler string) []comparison.Run {
	return slices.DeleteFunc(slices.Clone(d.Runs()), func(r comparison.Run) bool { return r.Scheduler != scheduler })
}

// tunedName is the name of the winner in the confirmation.
const tunedName = "tuned"

// confirm compares the winner with today's on new seeds.
func (s *search) confirm(ctx context.Context, winner *candidate) (*comparison.Document, error) {
	subject, err := s.subject(map[string]*candidate{tunedName: winner}, s.seeds(finalSeeds, finalSeeds+confirmationSeeds))
	if err != nil {
		return nil, err
	}
	return s.run(ctx, subject)
}
