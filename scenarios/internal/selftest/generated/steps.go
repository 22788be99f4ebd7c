package generated

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// step draws a step and adds it.
func (d *draft) step() {
	kinds := []string{"chaos", "etcd"}
	if !d.store {
		kinds = []string{"kubectl", "chaos", "nodes", "workload", "wait", "etcd", "chaos", "kubectl", "repeat", "requests", "lookup", "load", "replace"}
	}
	kind := pick(d, kinds...)
	s := map[string]func(*draft) format.Step{
		"kubectl": (*draft).kubectl, "chaos": (*draft).chaosStep, "nodes": (*draft).nodes, "workload": (*draft).workload, "wait": (*draft).wait, "etcd": (*draft).etcd,
		"repeat": (*draft).repeat, "requests": (*draft).requests, "lookup": (*draft).lookup, "load": (*draft).load, "replace": (*draft).replacePods,
	}[kind](d)
	s.Name = d.unique(kind)
	d.begins(&s)
	s.MayFail = s.ForEach == nil && d.rarely()
	s.Retry = kind == "kubectl" && s.Within > 0
	if s.ForEach == nil && d.rarely() {
		s.Disturbance, s.OutsideFaults = d.maybe(), d.outsideFaults()
		if len(d.names) > 0 && d.maybe() {
			s.Undoes = pick(d, d.names...)
		}
	}
	d.add(s)
}

func (d *draft) add(s format.Step) {
	d.names = append(d.names, s.Name)
	d.spec.Steps = append(d.spec.Steps, s)
}

// kubectl is a step with one command, or with several.
func kubectl(lines ...string) steps.Kubectl { return steps.Kubectl{Commands: lines} }

// begin gives the cluster something to run, and mostly waits for it: faults find more where something is at work.
func (d *draft) begin() {
	d.deployments = append(d.deployments, "web")
	d.add(format.Step{Name: "up", Do: kubectl("apply -f -"), Manifest: d.deploymentManifest("web", d.number(1, 6)) + "\n---\n" + d.manifest()})
	if !d.oneIn(3) {
		d.add(format.Step{Name: "ready", Do: steps.Wait("true"), After: format.After{Step: "up", Pause: seconds(20)}})
	}
}

// begins draws when a step begins: after the one before it unless told otherwise.
func (d *draft) begins(s *format.Step) {
	switch d.number(0, 3) {
	case 1, 2:
		s.At, s.HasAt = seconds(d.number(0, 150)), true
	case 3:
		if len(d.names) > 0 {
			s.After = format.After{Step: pick(d, d.names...), Pause: seconds(pick(d, 0, 1, 15))}
		}
	}
	if s.After.Pause == seconds(1) { // Some of the steps that wait for another also wait for the first, and fail by themselves.
		s.Needs, s.Unit = []string{d.names[0]}, "side"
	}
}

func (d *draft) chaosStep() format.Step { return format.Step{Do: d.chaos()} }

func (d *draft) replacePods() format.Step {
	return format.Step{Do: steps.ReplacePods(pick(d, "default", "*"))}
}

// load is work for a Deployment, or a metric of something else.
func (d *draft) load() format.Step {
	l := steps.Demand{Metrics: map[string]format.Course[format.Thousandths]{"requests": {{Amount: 90_000},
		{After: seconds(30), Amount: 900_000}}}}
	cpu := pick(d, format.Course[format.Cores]{{Amount: 700}}, format.Course[format.Cores]{{Amount: 100}, {After: minutes(1), Amount: 3000}})
	switch d.number(0, 3) {
	case 0:
		l.Object = "Service/web"
	case 1:
		l.Labels = map[string]string{"queue": "orders"}
	default:
		l.Namespace, l.Pods, l.CPU = "default", "app="+pick(d, append([]string{"web"}, d.deployments...)...), cpu
	}
	return format.Step{Do: l}
}

func (d *draft) nodes() format.Step {
	if d.spec.Cluster.Autoscaler != "" && !d.oneIn(3) {
		return d.fleetStep()
	}
	p := d.pool()
	targets := pick(d, []string{nth(p.name, 0)}, []string{p.name + "-*"}, []string{nth(p.name, 0), "cp-0"}, []string{"*-0"}, []string{"cp-0"}, []string{"cp-*"})
	if p.count == 0 { // Names that match no node are refused.
		targets = []string{"cp-0"}
	}
	var n steps.Nodes
	actions := []string{"reboot", "add", "delete", "crash", "boot", "pause", "resume"}
	if p.count > 0 {
		actions = append(actions, "upgrade")
	}
	if slices.Equal(d.spec.Cluster.ControllerManager.ExtraArgs, inCloud) && d.oneIn(2) { // Few clusters are in a cloud.
		actions = []string{"terminate"}
	}
	switch pick(d, actions...) {
	case "terminate":
		n.Terminate = targets
	case "upgrade":
		return format.Step{Do: steps.Nodes{Upgrade: &steps.PoolUpgrade{Pool: p.name, Surge: pick(d, 0, 2)}}, Within: minutes(5)}
	case "reboot":
		n.Reboot = targets
	case "add":
		more := d.nodePool(d.unique("more"), false)
		n.Add = &more
	case "delete":
		n.Delete = targets
	case "crash":
		n.Crash = targets
	case "boot":
		n.Boot = targets
	case "pause":
		n.Pause = targets
	case "resume":
		n.Resume = targets
	}
	if len(n.Crash)+len(n.Pause)+len(n.Terminate) > 0 && strings.Contains(strings.Join(targets, " "), "cp-") {
		d.harm.Away += d.members
	}
	return format.Step{Do: n}
}

// repeat does something for one node after another.
func (d *draft) repeat() format.Step {
	p := d.pool()
	if p.count == 0 {
		return d.wait()
	}
	choice := pick(d, format.Choice{Names: format.Commands{p.name + "-*"}}, format.Choice{Names: format.Commands{nth(p.name, 0), "cp-0"}},
		format.Choice{Pool: p.name, Names: format.Commands{p.name + "-*"}}, format.Choice{Labels: "pool=" + p.name})
	s := format.Step{ForEach: &choice}
	for _, part := range []format.Step{
		{Do: kubectl("drain $node --force --timeout=1m")}, {Do: steps.Nodes{Reboot: []string{"$node"}}, Within: minutes(2)},
		{Do: kubectl("uncordon $node")},
	} {
		if len(s.Steps) == 0 || d.oneIn(2) {
			part.Name = d.unique("part")
			s.Steps = append(s.Steps, part)
		}
	}
	return s
}

func (d *draft) wait() format.Step {
	condition := pick(d, "true", "list('Node', '').size() > 0", "metric('etcd_disk_wal_fsync_duration_seconds') > 100.0",
		"list('Pod', 'default').all(p, p.status.phase == 'Running')", "list('Node', '').all(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))")
	if len(d.deployments) > 0 && d.oneIn(2) {
		condition = fmt.Sprintf("exists('Deployment', 'default/%s')", pick(d, d.deployments...))
	}
	return format.Step{Do: steps.Wait(condition), Within: minutes(pick(d, 1, 3))}
}

// etcd saves a backup, or goes back to one. In a store alone there is no way back.
func (d *draft) etcd() format.Step {
	if len(d.backups) > 0 && !d.store && d.oneIn(2) {
		e := steps.Etcd{Restore: pick(d, d.backups...)}
		if d.maybe() {
			e.BumpRevision = 1_000_000
		}
		return format.Step{Do: e}
	}
	d.backups = append(d.backups, d.unique("backup")+".db")
	return format.Step{Do: steps.Etcd{SnapshotSave: d.backups[len(d.backups)-1]}}
}

// requests sends a few, from pods or from outside: to a Service that may not exist, or to a node port.
func (d *draft) requests() format.Step {
	q := steps.Requests{URL: pick(d, "http://service1/", "http://web.default:80/", "http://"+nth(d.pool().name, 0)+":30080/")}
	if from, namespace := d.app(), d.maybe(); d.oneIn(2) && d.hasDNS() {
		if q.From = "app=" + from; namespace {
			q.Namespace = "default"
		}
	}
	d.arrivalsOf(&q)
	if d.maybe() {
		q.Timeout = seconds(1)
	}
	if d.maybe() {
		q.For = seconds(20)
	}
	if q.For > 0 && q.Bursts == nil && d.maybe() {
		q.Count = d.number(1, 20)
	}
	return format.Step{Do: q}
}

// hasDNS reports whether pods can look names up. CoreDNS needs a node, and clusters with nodes of KWOK have none.
func (d *draft) hasDNS() bool {
	cluster := &d.spec.Cluster
	nodes := !cluster.ControlPlane.External || len(cluster.NodePools) == 0
	for _, p := range cluster.NodePools {
		if p.Kubelet.Stages != "" {
			return false
		}
		nodes = nodes || p.Count > 0
	}
	return nodes && !cluster.DNS.Disabled
}

func (d *draft) jobs() steps.Jobs {
	j := steps.Jobs{Trace: "jobs.csv", Columns: pick(d, "", "columns.yaml"), WithoutPodGroups: d.maybe()}
	if d.maybe() { // The jobs are short, so nodes must fail often to meet one.
		j.NodeFailures = &steps.NodeFailures{MTBF: seconds(d.number(60, 300))}
	}
	if j.NodeFailures != nil && !d.rarely() {
		j.NodeFailures.Repair = new(seconds(d.number(0, 90)))
	}
	return j
}

func (d *draft) workload() format.Step {
	if d.rarely() && !slices.ContainsFunc(d.spec.Cluster.NodePools, func(p format.NodePool) bool { return p.Kubelet.Stages != "" }) {
		return format.Step{Do: d.jobs()}
	}
	w := steps.Workload{Count: d.number(1, 20)}
	if d.oneIn(3) {
		w.Duration, w.Count = seconds(30), 0
		if d.maybe() {
			w.Count = 10
		}
	}
	cpu, memory, whole := d.amounts("500m", "2"), d.amounts("256Mi", "4Gi"), pick(d, true, false)
	if d.maybe() {
		w.Sizes.CPU = cpu
	}
	if d.maybe() {
		w.Sizes.Memory = memory
	}
	if d.maybe() {
		if whole {
			w.Sizes.GPUs = &format.Amounts{Fixed: "1"}
		} else {
			w.Sizes.GPUMilli = &format.Amounts{Fixed: "300"}
		}
	}
	w.Manifest = "{apiVersion: v1, kind: Pod, metadata: {name: job}, spec: {containers: [{name: main, image: \"app:1\"}]}}"
	if d.oneIn(4) {
		w.Manifest, w.Sizes = d.deploymentManifest(d.unique("burst"), 1), format.WorkloadSize{}
		if replicas := d.amounts("1", "3"); d.maybe() {
			w.Sizes.Replicas = replicas
		}
	}
	if d.oneIn(2) {
		w.Lifetime = d.amounts("10s", "2m")
	}
	w.Arrival = d.arrival()
	return format.Step{Do: w}
}

func (d *draft) arrival() format.Arrival {
	return pick(d,
		format.Arrival{Poisson: &format.Every{Every: seconds(2)}},
		format.Arrival{Regular: &format.Every{Every: seconds(1)}},
		format.Arrival{Bursty: &format.Bursty{Calm: format.BurstyPhase{Every: seconds(5), For: seconds(10)}, Burst: format.BurstyPhase{Every: micros(200_000), For: seconds(5)}}},
		format.Arrival{Diurnal: &format.Diurnal{Every: seconds(3), Period: minutes(1), Weights: []int{1, 5}}},
		format.Arrival{Renewal: &format.Renewal{Gaps: *d.amounts("1s", "5s")}},
	)
}

// amounts draws a distribution between two values.
func (d *draft) amounts(low, high string) *format.Amounts {
	a := pick(d,
		format.Amounts{Uniform: &format.Range{Min: low, Max: high}},
		format.Amounts{Fixed: low},
		format.Amounts{Exponential: &format.MeanOnly{Mean: low}},
		format.Amounts{LogNormal: &format.MedianAndP99{Median: low, P99: high}},
		format.Amounts{Normal: &format.Normal{Mean: high, Deviation: low}},
		format.Amounts{Pareto: &format.Pareto{Min: low, Alpha: 2.5}},
		format.Amounts{Weibull: &format.Weibull{Scale: low, Shape: 1.5}},
		format.Amounts{Gamma: &format.Gamma{Mean: low, Shape: 2}},
		format.Amounts{Values: []format.Weighted{{Value: low, Weight: 3, HasWeight: true}, {Value: high}}},
		format.Amounts{Quantiles: []format.Quantile{{At: 0, Value: low}, {At: 1, Value: high}}},
		format.Amounts{Mixture: []format.Component{{Weight: 2, HasWeight: true, Of: format.Amounts{Fixed: low}}, {Of: format.Amounts{Fixed: high}}}},
	)
	if d.maybe() {
		a.AtLeast = low
	}
	if d.maybe() {
		a.AtMost = high
	}
	return &a
}

// stepOfGoTest sometimes adds a last step such as a property test saves.
func (d *draft) stepOfGoTest() {
	if d.store || !d.rarely() {
		return
	}
	role := pick(d, format.GoTestAction, format.GoTestSettle)
	d.spec.Steps = append(d.spec.Steps, format.Step{Name: d.unique("go-test"), Do: steps.Wait("true"), GoTest: role, MayFail: true})
	d.spec.FailedCheck.Saved = true
}
