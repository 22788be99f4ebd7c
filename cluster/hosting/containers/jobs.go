package containers

import (
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/cluster/invariants"
)

// jobs is the gate.Jobs of one start of a real program, in a pod or on a host of the control plane. It tells the checks what they learn
// from the clients of models: whose job a request does, for which candidate of an election, and which writes got no answer.
type jobs struct {
	runner *Runner
	image  string
	// marked has the users of its requests, so that each keeps one address.
	marked map[jobOfUser]*api.User
	// candidate is its identity in the Lease of a component, once it has written that.
	candidate string
}

type jobOfUser struct {
	user *api.User
	job  string
}

func newJobs(run *Runner, image string) *jobs {
	return &jobs{runner: run, image: image, marked: map[jobOfUser]*api.User{}}
}

// Mark implements gate.Jobs. Kubernetes' programs end their User-Agent with the name of the controller, whatever their credentials are.
func (j *jobs) Mark(r *api.Request) {
	if r.User == nil {
		return
	}
	j.noteCandidate(r)
	job := invariants.JobOf(r.UserAgent[strings.LastIndexByte(r.UserAgent, '/')+1:])
	if job == "" && j.candidate == "" {
		return
	}
	key := jobOfUser{r.User, job}
	if j.marked[key] == nil {
		user := *r.User
		user.Job, j.marked[key] = job, &user
		j.runner.noteJob(j.image, job)
	}
	r.User = j.marked[key]
	r.User.Candidate = j.candidate
}

func (j *jobs) noteCandidate(r *api.Request) {
	lease, writes := r.Object.(*coordinationv1.Lease)
	if !writes || j.candidate != "" {
		return
	}
	if key := api.Key(r.Namespace, lease.Name); j.runner.cluster.IsComponentLease(key) {
		j.candidate = api.Deref(lease.Spec.HolderIdentity, "")
	}
}

// Lost implements gate.Jobs.
func (j *jobs) Lost(r *api.Request) {
	if proxy.Stores(r) {
		j.runner.cluster.Checks().Lost(r)
	}
}

// jobOfImage says that the program of an image has done work of a component.
type jobOfImage struct {
	image     string
	component foreign.Component
}

func (run *Runner) noteJob(image, job string) {
	if job == "" {
		return
	}
	if run.jobs == nil {
		run.jobs = map[jobOfImage]bool{}
	}
	component := foreign.ControllerManager
	if job == invariants.SchedulerJob {
		component = foreign.Scheduler
	}
	run.jobs[jobOfImage{image, component}] = true
}

// blind pauses the checks that depend on what the programs of a fault see, as HoldWatches does, until end is called.
func (run *Runner) blind(f *proxy.Fault) (end func()) {
	if !f.HoldsBack() {
		return func() {}
	}
	var resources []*api.Resource
	for _, name := range f.Resources {
		if r := api.TableOf(run.cluster.Simulation).ForName(name); r != nil {
			resources = append(resources, r)
		}
	}
	var ends []func()
	for _, component := range foreign.Components() {
		if (len(resources) > 0 || len(f.Resources) == 0) && run.hits(f, component) {
			ends = append(ends, run.cluster.Checks().BlindComponent(component.Program(), resources))
		}
	}
	return func() {
		for _, end := range ends {
			end()
		}
	}
}

// hits reports whether a fault selects a program that does the work of a component.
func (run *Runner) hits(f *proxy.Fault, component foreign.Component) bool {
	if run.Program(component.Program()) != nil && f.Selects(component.Program(), true) {
		return true
	}
	return slices.ContainsFunc(run.images, func(image string) bool {
		return f.Selects(image, false) && run.jobs[jobOfImage{image, component}]
	})
}
