package generated

import (
	"slices"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// actions returns the actions that the scenario can have. A part of a composed fault is not composed itself, and
// no scenario has a real controller.
func (d *draft) actions(isPart bool) []fault.Action {
	return slices.DeleteFunc(fault.Actions(), func(a fault.Action) bool {
		losesData := a.LosesData || d.failsSyncs && cutsPower(a)
		return d.store && !a.OnStore || d.mends && losesData || isPart && a.Composed || a.OnController
	})
}

// drawAction draws one of the actions that the scenario can have.
func (d *draft) drawAction(isPart bool) fault.Action {
	a := pick(d, d.actions(isPart)...)
	if cutsPower(a) {
		d.cutsPower = true
		d.countLostSyncs()
	}
	return a
}

// cutsPower reports whether an action makes a machine lose its page cache.
func cutsPower(a fault.Action) bool {
	switch a.Kind {
	case "NodeChaos":
		return slices.Contains([]string{"crash", "reboot", "shutdown", "zone-outage"}, a.Name)
	case "EtcdChaos":
		return a.Name == "torn-write"
	}
	return false
}

// countLostSyncs counts failed syncs and a loss of power as a disk that lies.
func (d *draft) countLostSyncs() {
	if d.failsSyncs && d.cutsPower {
		d.harm.Forgetful += d.members
	}
}

// chaos draws a fault: any action of any kind.
func (d *draft) chaos() steps.Chaos {
	if !d.store && !d.mends && d.oneIn(20) {
		return steps.Chaos{File: "faults.yaml"}
	}
	a := d.drawAction(false)
	document := fault.Document(specs[a.Kind](&chaos{draft: d, action: a.Name, losesData: a.LosesData, duration: d.duration()}))
	if !d.maybe() {
		document.APIVersion = ""
	}
	if d.maybe() {
		document.Metadata = format.ChaosMetadata{Name: "chaos", Namespace: "default"}
	}
	return steps.Chaos(document)
}

// chaos is a fault on its way.
type chaos struct {
	*draft
	action    string
	losesData bool
	duration  format.Duration // 0 is for ever.
}

// specs is the table of what each kind wants beside action and duration.
var specs = map[string]func(*chaos) fault.Spec{
	"PodChaos":          (*chaos).podChaos,
	"NetworkChaos":      (*chaos).networkChaos,
	"NodeChaos":         (*chaos).nodeChaos,
	"ControlPlaneChaos": (*chaos).controlPlaneChaos,
	"EtcdChaos":         (*chaos).etcdChaos,
	"IOChaos":           (*chaos).ioChaos,
	"DNSChaos":          (*chaos).dnsChaos,
	"TimeChaos":         (*chaos).timeChaos,
	"StressChaos":       (*chaos).stressChaos,
	"WatchChaos":        (*chaos).watchChaos,
	"RuntimeChaos":      (*chaos).runtimeChaos,
	"VolumeChaos":       (*chaos).volumeChaos,
	"FailpointChaos":    (*chaos).failpointChaos,
}

func init() { // They refer to the table themselves.
	specs["Schedule"], specs["Workflow"] = (*chaos).schedule, (*chaos).workflow
}

func (d *draft) duration() format.Duration {
	all := []int{1, 5, 10, 20, 30, 45, 60, 90, 120, 0}
	if d.mends {
		all = all[:len(all)-1]
	}
	return seconds(pick(d, all...))
}

// victims is how many of a number of candidates are hit: the mode with its value, and the most that it can take.
func (d *draft) victims(candidates int) (mode, value string, most int) {
	modes := []string{"one", "all", "fixed", "fixed-percent", "random-max-percent"}
	if candidates < 2 {
		modes = modes[:3]
	}
	switch mode = pick(d, modes...); mode {
	case "all":
		return mode, "", candidates
	case "fixed":
		n := d.number(1, max(candidates, 1))
		return mode, strconv.Itoa(n), min(n, candidates)
	case "fixed-percent":
		percent := pick(d, 100, 67, 50)
		return mode, strconv.Itoa(percent), (candidates*percent + 99) / 100
	case "random-max-percent":
		return mode, "100", candidates
	}
	return mode, "", 1
}

func (f *chaos) podChaos() fault.Spec {
	p := &fault.PodChaos{Action: f.action, Duration: f.duration}
	p.Mode, p.Value, _ = f.victims(1)
	p.Selector = f.podSelector()
	if grace := pick(f.draft, 0, 5); f.action == "pod-kill" && f.maybe() {
		p.GracePeriod = grace
	}
	if f.action == "container-kill" && f.maybe() {
		p.ContainerNames = []string{"main"}
	}
	return p
}

// podSelector chooses among pods in one of the ways that there are.
func (d *draft) podSelector() fault.Selector {
	if len(d.deployments) == 0 || d.oneIn(6) {
		return pick(d, fault.Selector{Namespaces: []string{"kube-system"}}, fault.Selector{Pods: map[string][]string{"kube-system": {"kube-apiserver-cp-0"}}})
	}
	inDefault := []string{"default"}
	return pick(d,
		fault.Selector{LabelSelectors: map[string]string{"app": pick(d, d.deployments...)}},
		fault.Selector{Namespaces: inDefault},
		fault.Selector{Namespaces: []string{"kube-system", "default"}},
		fault.Selector{PodPhaseSelectors: []string{"Running"}},
		fault.Selector{ExpressionSelectors: []fault.Expression{{Key: "app", Operator: "Exists"}}},
		fault.Selector{FieldSelectors: map[string]string{"status.phase": "Running"}},
		fault.Selector{Namespaces: []string{"kube-system"}, AnnotationSelectors: map[string]string{"kubernetes.io/config.source": "file"}},
		fault.Selector{Namespaces: inDefault, Nodes: []string{"node-*"}},
		fault.Selector{Namespaces: inDefault, NodeSelectors: map[string]string{"pool": "node"}},
	)
}

func (f *chaos) networkChaos() fault.Spec {
	n := &fault.NetworkChaos{Action: f.action, Duration: f.duration}
	selector, candidates, _ := f.machines()
	mode, value, most := f.victims(candidates)
	n.Selector, n.Mode, n.Value = selector, mode, value
	if direction := pick(f.draft, "to", "from", "both"); f.maybe() {
		n.Direction = direction
	}
	if f.oneIn(3) {
		other, candidates, _ := f.machines()
		n.Target = &fault.Target{Selector: other}
		n.Target.Mode, n.Target.Value, _ = f.victims(candidates)
	}
	share := pick(f.draft, "1", "20", "100")
	switch f.action {
	case "delay":
		const ms = format.Duration(time.Millisecond)
		n.Delay = pick(f.draft, &fault.Delay{Latency: 100 * ms, Jitter: 100 * ms}, &fault.Delay{Latency: 2000 * ms}, &fault.Delay{Latency: 10 * ms, Jitter: ms, Correlation: "0"})
	case "loss":
		n.Loss = &fault.Share{Loss: share}
	case "duplicate":
		n.Duplicate = &fault.Share{Duplicate: share}
	case "corrupt":
		n.Corrupt = &fault.Share{Corrupt: share, Correlation: pick(f.draft, "", "25")}
	case "bandwidth":
		n.Bandwidth = &fault.Bandwidth{Rate: pick(f.draft, "1mbps", "100kbit"), Limit: pick(f.draft, 100_000, 100), Buffer: 10_000}
	case "netem":
		n.Loss, n.Rate = &fault.Share{Loss: "10"}, &fault.Rate{Rate: "10mbit"}
		n.Delay = &fault.Delay{Latency: format.Duration(50 * time.Millisecond), Reorder: &fault.Reorder{Reorder: "25", Gap: f.number(0, 5)}}
	}
	if f.action != "duplicate" {
		f.staysAway(most) // Workers count too: who is hit is not known yet.
	}
	return n
}

// failpointChaos only delays members of the store, and briefly, so that it cannot cost the quorum.
func (f *chaos) failpointChaos() fault.Spec {
	c := &fault.FailpointChaos{Failpoint: pick(f.draft, "etcd/before-wal-write", "etcd/before-apply"), Terms: "50%5*sleep(20)", Duration: f.duration}
	if !f.store && f.maybe() {
		c.Failpoint = pick(f.draft, "apiserver/before-answer", "controller/between-writes", "scheduler/before-bind")
		c.Terms = pick(f.draft, `1*off->1*return("crash")`, `2*sleep("3s")`)
	}
	if f.maybe() {
		c.Selector.Nodes = []string{"cp-0"}
	}
	return c
}

func (f *chaos) controlPlaneChaos() fault.Spec {
	c := &fault.ControlPlaneChaos{Action: f.action, Duration: f.duration}
	c.Mode, c.Value, _ = f.victims(min(f.hosts, 3))
	c.Component = pick(f.draft, "apiserver", "scheduler", "controller-manager")
	switch {
	case f.action == "leader-kill":
		return &fault.ControlPlaneChaos{Action: f.action, Duration: f.duration, Component: pick(f.draft, "scheduler", "controller-manager")}
	case f.action == "stale-cache":
		c.Component = "apiserver"
	case c.Component != "apiserver" && (f.action == "kill" || f.action == "restart") && f.maybe():
		c.Mode, c.Value, c.AfterWrites = "", "", pick(f.draft, 1, 2, 10)
	}
	if f.maybe() {
		c.Selector.Nodes = []string{"cp-0"}
	}
	return c
}
