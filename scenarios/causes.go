package scenarios

import (
	"cmp"
	"slices"
	"sync"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/explain"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/missing"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// causes is what a run keeps to follow its failures back to their origins.
type causes struct {
	record *past.Record
	// ofExpectations has the causes of the expectations that have failed, by their IDs. They are traced when they fail.
	ofExpectations map[string]*origins.Result
	// ofSteps has the causes of the failed steps of units, and firstFailed is the first of these steps.
	ofSteps     map[*step]*origins.Result
	firstFailed *step
	// outages has the time at which the first outage of each workload began.
	outages map[reports.Ref]sim.Time
}

// traceExpectation follows an expectation that fails now. unready are the findings about the present objects.
func (r *run) traceExpectation(id string, unready []reports.Finding) {
	i := slices.IndexFunc(r.plan.Scenario.Spec.Expect, func(e format.Expectation) bool { return e.ID == id })
	e := &r.plan.Scenario.Spec.Expect[i]
	c := r.conditionOf(r.plan.Expectations[i], e.Never == "")
	c.JustBroke, c.OutsideFaults = e.Always != "" || e.Never != "", e.OutsideFaults != nil
	if r.causes.ofExpectations == nil {
		r.causes.ofExpectations = map[string]*origins.Result{}
	}
	r.causes.ofExpectations[id] = r.tracer(unready).Condition(c)
}

// noteOutage keeps when a workload's first outage begins.
func (r *run) noteOutage(workload reports.Ref) {
	if r.causes.outages == nil {
		r.causes.outages = map[reports.Ref]sim.Time{}
	}
	r.causes.outages[workload] = cmp.Or(r.causes.outages[workload], r.simulation.Now())
	r.exhibits.AddOutage(workload, r.now())
}

func (r *run) conditionOf(program *expressions.Program, want bool) *origins.Condition {
	return &origins.Condition{
		Program: program, Want: want, View: r.judge.View(), Kinds: r.plan.Resources, Senders: r.sendersOf,
		InCluster: func(kind *api.Resource) *api.Resource { return api.TableOf(r.cluster.Operator()).Counterpart(kind) },
	}
}

// sendersOf returns what selects the pods that send the requests of a step.
func (r *run) sendersOf(id string) (namespace string, selector labels.Selector) {
	if s := r.byID[id]; s != nil {
		if sends, is := s.Operation.(steps.Sender); is {
			return sends.Namespace, sends.Selector
		}
	}
	return "", nil
}

// tracer returns a tracer for the present moment. unready are the findings about the present objects.
func (r *run) tracer(unready []reports.Finding) *origins.Tracer {
	run := past.Run{Record: r.causes.record, Cluster: r.cluster, Began: r.origin, Now: r.simulation.Now()}
	options := origins.Options{Unready: unready, BehaveAlike: r.behaveAlike(), Redact: r.redactor(), Traffic: r.work.Traffic}
	for _, s := range r.steps {
		if s.HasBegan {
			described := steps.DescribeStep(s.Step, options.Redact)
			run.Steps = append(run.Steps, described)
			run.Disturbances = append(run.Disturbances, faultsOf(s, described)...)
			run.Disturbances = append(run.Disturbances, r.work.DisturbancesOf(s.Step, described)...)
		}
	}
	slices.SortStableFunc(run.Disturbances, func(a, b past.Disturbance) int { return cmp.Compare(a.From, b.From) })
	return origins.New(run, options)
}

// behaveAlike returns a function that reports whether two images have the same description, and select the same applications.
func (r *run) behaveAlike() func(a, b string) bool {
	catalogue := sync.OnceValue(func() *runtime.Catalogue { return runtime.NewCatalogue(r.cluster.Topology().Images) })
	return func(a, b string) bool {
		first, _ := catalogue().Lookup(a)
		second, _ := catalogue().Lookup(b)
		return first == second && !slices.ContainsFunc(r.plan.Applications, func(app *requests.Application) bool {
			selects := func(image string) bool {
				return app.Image == runtime.Plain(image) || app.Image == runtime.Repository(image)
			}
			return selects(a) != selects(b)
		})
	}
}

// explanations returns what gives findings their causes now.
func (r *run) explanations(findings []reports.Finding) explain.Run {
	t := r.tracer(findings)
	return explain.Run{
		Trace:  func(f *reports.Finding) *origins.Result { return r.traceFinding(t, f) },
		Redact: t.Redact, FailedBefore: r.failedBefore(), FailedClients: r.controllers.FailedClients(),
	}
}

// reportCauses adds the histories of workloads, nodes and zones, and says why the run has failed.
func (r *run) reportCauses(report *reports.Report) {
	if r.store == nil {
		report.Breakdowns, report.BreakdownsLeftOut = r.history.Breakdowns(r.origin, r.exhibits.Concerned(report))
		report.Outages = health.Of(r.cluster).Outages(r.origin)
	}
	if report.Held() {
		return
	}
	run := r.explanations(report.Findings())
	if r.store == nil {
		run.Refusal = cmp.Or(r.permissions.Refusal(), r.controllers.Refusal())
	}
	r.exhibits.Explain(report, run)
	r.reportMissing(report)
}

// reportMissing adds the finding about all that is outside of the manifests, if the run has failed for some of it. The other findings
// must have their causes.
func (r *run) reportMissing(report *reports.Report) {
	p := r.plan
	if !p.Scenario.Spec.AssumeAddOns || !r.started || r.endedEarly() || r.lastFault != 0 { // A fault may have taken things away.
		return
	}
	objects := resumedIfStarted(p.AppliedObjects(), r.cluster.Store())
	list := missing.Find(missing.Run{
		Store: r.cluster.Store(), Objects: needs.Of(objects, p.IsExcused), Written: p.WrittenSecrets(),
		Namespaces: p.CheckedNamespaces(), MayLaunch: p.MayLaunch(),
	})
	list.AddTo(report, func(f reports.Finding) reports.Finding { return refs.RewordFinding(r.seenNow(f)) })
}

// resumedIfStarted replaces each CronJob that has a Job by one that is not suspended. A step may have started it by hand.
func resumedIfStarted(objects []api.Object, store *cluster.Store) []api.Object {
	for i, o := range objects {
		cronJob, isCronJob := o.(*batchv1.CronJob)
		if !isCronJob || !api.Deref(cronJob.Spec.Suspend, false) {
			continue
		}
		isOwn := func(job api.Object) bool { return health.OwnerOf(store, job).Ref == refs.Of(o) }
		if slices.ContainsFunc(store.List(api.Jobs, o.GetNamespace(), nil), isOwn) {
			resumed := cronJob.DeepCopy()
			resumed.Spec.Suspend = nil
			objects[i] = resumed
		}
	}
	return objects
}

// reportPlaces gives the findings and notes of a report their places. The findings must have their causes.
func (r *run) reportPlaces(report *reports.Report) {
	if report.Held() && !slices.ContainsFunc(report.NoteValues, func(n reports.Note) bool { return len(n.Objects) > 0 }) {
		return
	}
	l := planning.LocatorOf(r.plan, func(id string) bool { return r.byID[id] != nil && r.byID[id].HasBegan })
	if r.store == nil {
		l.Store = r.cluster.Store()
	}
	for _, s := range r.steps {
		place, inFile := l.Parts[refs.Part{Source: reports.SourceStep, ID: s.ID}]
		if all, _ := s.Operation.(steps.Commands); inFile && slices.ContainsFunc(all, createsByItself) {
			addMissing(l.Objects, s.Touched, place)
		}
	}
	report.SetPlaces(l.PlaceFinding, l.PlaceNote)
}

// createsByItself reports whether a command creates an object that has no manifest.
func createsByItself(c *kubectl.Command) bool {
	return slices.Contains([]string{"create", "run", "expose", "autoscale"}, kubectl.Scan(c.Line).Verb)
}

func addMissing(places reports.Places, objects []reports.Ref, place reports.Place) {
	for _, ref := range objects {
		if _, has := places[ref]; !has {
			places[ref] = place
		}
	}
}

// readsInCluster returns the lookups with the cluster's resources, without those of kinds that it does not know.
func readsInCluster(in *cluster.Cluster, reads []expressions.Lookup) (all []expressions.Lookup) {
	for _, l := range reads {
		if l.Resource = api.TableOf(in.Operator()).Counterpart(l.Resource); l.Resource != nil {
			all = append(all, l)
		}
	}
	return all
}
