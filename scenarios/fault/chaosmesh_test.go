package fault

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

func mustParse(t *testing.T, document string) *Fault {
	t.Helper()
	f, err := parse(t, document)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// listed returns the code and subject of each note.
func listed(notes []reports.Note) string {
	var all []string
	for _, n := range notes {
		all = append(all, string(n.Code)+" "+strings.TrimPrefix(n.Subject, "spec.steps[0].chaos."))
	}
	return strings.Join(all, ", ")
}

func (w *world) add(objects ...api.Object) {
	w.t.Helper()
	w.task(func(task *sim.Task) {
		for _, o := range objects {
			if _, err := client.Create(task, w.Cluster.Kubectl(), api.ResourceOf(o), o); err != nil {
				w.t.Error(err)
			}
		}
	})
}

// What Chaos Mesh accepts loads, and so does what earlier releases accepted. Notes name the difference.
func TestDocumentsThatLoadWithNotes(t *testing.T) {
	const (
		web  = "mode: all, selector: {labelSelectors: {app: web}}"
		kill = "podChaos: {action: pod-kill, " + web + "}"
	)
	for _, c := range []struct {
		kind, metadata, spec, notes string
		inert                       bool
	}{
		{kind: "PodChaos", spec: "action: pod-kill, duration: '', remoteCluster: '', value: '', " + web},
		{kind: "PodChaos", spec: "action: pod-kill, duration: 0s, " + web},
		{kind: "PodChaos", spec: "action: pod-failure, duration: 0s, " + web, inert: true},
		{kind: "PodChaos", metadata: "annotations: {experiment.chaos-mesh.org/pause: 'true'}", spec: "action: pod-failure, " + web, inert: true},
		{kind: "PodChaos", metadata: "annotations: {experiment.chaos-mesh.org/pause: 'true'}", spec: "action: pod-kill, " + web, notes: "chaos-field-ignored metadata.annotations"},
		{kind: "PodChaos", spec: "action: pod-kill, value: '2', containerNames: [a], " + web, notes: "chaos-field-ignored spec.containerNames, chaos-field-ignored spec.value"},
		{kind: "PodChaos", spec: "action: container-kill, gracePeriod: 3, " + web, notes: "chaos-mesh-rejects spec.containerNames, chaos-field-ignored spec.gracePeriod"},
		{kind: "PodChaos", spec: "action: pod-kill, mode: fixed, value: '0', selector: {}", notes: "chaos-mesh-rejects spec.value"},
		{kind: "PodChaos", spec: "action: pod-kill, mode: one, selector: {pods: {a: [b]}, namespaces: [a]}"},
		{kind: "PodChaos", spec: "action: pod-kill, mode: one, selector: {pods: {a: [b]}, labelSelectors: {a: b}}", notes: "chaos-field-ignored spec.selector"},
		{kind: "PodChaos", spec: "action: pod-kill, mode: one, selector: {annotationSelectors: {a: 'http://b'}}", notes: "chaos-mesh-rejects spec.selector.annotationSelectors"},
		{kind: "NetworkChaos", spec: "action: delay, device: eth0@if7, delay: {latency: 1s, reorder: {reorder: '0'}}, loss: {loss: '5'}, rate: {rate: 1mbit}, " + web},
		{kind: "NetworkChaos", spec: "action: partition, direction: both, loss: {loss: '5'}, " + web, notes: "chaos-field-ignored spec.loss"},
		{kind: "NetworkChaos", spec: "action: delay, direction: both, delay: {latency: 1s}, " + web, notes: "chaos-mesh-rejects spec.direction"},
		{kind: "NetworkChaos", spec: "action: delay, direction: both, delay: {latency: 1s}, mode: all, selector: {nodes: [n-*]}"},
		{kind: "NetworkChaos", metadata: "name: cut", spec: "action: partition, mode: all, selector: {nodeSelectors: {a: b}}", notes: "chaos-mesh-differs spec.selector"},
		{kind: "IOChaos", spec: "action: latency, delay: 1s, errno: 5, methods: [FSYNC], volumePath: /var/lib/etcd, " + web, notes: "chaos-field-ignored spec.errno"},
		{kind: "DNSChaos", spec: "action: error, containerNames: [a], " + web, notes: "chaos-field-ignored spec.containerNames"},
		{kind: "StressChaos", spec: "stressors: {memory: {workers: 1}}, " + web, notes: "fault-weakened spec.stressors.memory.size", inert: true},
		{kind: "StressChaos", spec: "stressors: {memory: {workers: 1}, cpu: {workers: 1}}, " + web, notes: "fault-weakened spec.stressors.memory.size"},
		{kind: "Schedule", spec: "schedule: 'CRON_TZ=UTC 0 * * * *', startingDeadlineSeconds: 5, type: PodChaos, dnsChaos: {}, " + kill, notes: "chaos-field-ignored spec.dnsChaos"},
		{kind: "Schedule", spec: "schedule: '@every 1m', startingDeadlineSeconds: 59, type: PodChaos, " + kill, inert: true},
		{kind: "Schedule", spec: "schedule: '@every 1m', startingDeadlineSeconds: 0, type: PodChaos, " + kill, notes: "chaos-mesh-rejects spec.startingDeadlineSeconds"},
		{kind: "Schedule", spec: "schedule: '@every 1m', type: PodChaos, podChaos: {action: pod-failure, value: '1', " + web + "}", notes: "chaos-field-ignored spec.podChaos.value, fault-weakened spec.historyLimit"},
		{kind: "Schedule", spec: "schedule: '@every 1m', historyLimit: 0, type: PodChaos, " + kill, notes: "chaos-mesh-rejects spec.historyLimit"},
		{kind: "Workflow", spec: "entry: a, templates: [{name: a, templateType: Serial, abortWithStatusCheck: false}]"},
		{kind: "Workflow", spec: "entry: a, templates: [{name: a, templateType: PodChaos, " + kill + "}]", notes: "fault-weakened spec.templates/a"},
		{kind: "Workflow", spec: "entry: A, templates: [{name: A, templateType: Suspend, deadline: 0s}, {name: b, templateType: Serial, children: [c]}]",
			notes: "chaos-mesh-rejects spec.templates[0].name, chaos-field-ignored spec.templates[1], chaos-mesh-rejects spec.templates[1].children"},
		{kind: "Workflow", metadata: "annotations: {workflow.chaos-mesh.org/abort: 'true'}", spec: "entry: a, templates: [{name: a, templateType: Serial}]", inert: true},
	} {
		f, err := parse(t, "kind: "+c.kind+"\nmetadata: {"+c.metadata+"}\nspec: {"+c.spec+"}")
		if err != nil {
			t.Errorf("%s: %v", c.spec, err)
		} else if got := listed(f.Notes()); got != c.notes || (f.inert != "") != c.inert {
			t.Errorf("%s\nhas the notes %q and is inert: %q\nwant %q, %v", c.spec, got, f.inert, c.notes, c.inert)
		}
	}
}

func TestStressorsMeanWhatTheirProgramsDo(t *testing.T) {
	type amounts struct {
		memory, percent, cpuMilli int64
		growth, timeout           time.Duration
	}
	for stressors, want := range map[string]amounts{
		"memory: {workers: 4, size: 256M}":                                  {memory: 256e6},
		"memory: {workers: 1, size: 256mb}":                                 {memory: 256e6},
		"memory: {workers: 1, size: 1.5GiB}":                                {memory: 3 << 29},
		"memory: {workers: 1, size: '1024'}":                                {memory: 1024},
		"memory: {workers: 1, size: 50%, options: [--time, 1m]}":            {percent: 50, growth: time.Minute},
		"memory: {workers: 1, options: ['-time=5s --size 2k']}":             {memory: 2000, growth: 5 * time.Second},
		"cpu: {workers: 1, load: 50, options: [--cpu 2, --timeout, '600']}": {cpuMilli: 1000, timeout: 10 * time.Minute},
		"cpu: {workers: 3, options: ['-l 10 -t 2m --cpu-method=all']}":      {cpuMilli: 300, timeout: 2 * time.Minute},
	} {
		c := mustParse(t, "kind: StressChaos\nspec: {mode: all, selector: {}, stressors: {"+stressors+"}}").spec.(*StressChaos)
		if got := (amounts{c.memory, c.memoryPercent, c.cpuMilli, c.growth, c.timeout}); got != want {
			t.Errorf("%s: got %+v, want %+v", stressors, got, want)
		}
	}
}

func TestSelectorsOfPods(t *testing.T) {
	w := newWorld(t)
	pod := func(name, node string) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name, Labels: map[string]string{"app": "x"}, Annotations: map[string]string{"name": name}},
			Spec:       corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "c", Image: "web"}}},
		}
	}
	rejected := pod("failed", "n-2")
	rejected.Spec.NodeSelector = map[string]string{"no": "such"}
	w.add(pod("a", "n-0"), pod("b", "n-1"), pod("c", "n-2"), rejected)
	w.run(20 * time.Second)
	const x, zoneB = "labelSelectors: {app: x}, ", "nodeSelectors: {topology.kubernetes.io/zone: b}"
	for _, c := range []struct{ selector, chaosMesh, ours string }{
		{x, "a b c failed", "a b c"},
		{x + "nodes: [n-0], " + zoneB, "a b", ""},
		{x + "nodes: [n-*], " + zoneB, "a b c failed", "b"},
		{x + "nodeSelectors: {no: such}", "", ""},
		{x + "pods: {default: [a, db-0, gone]}", "a db-0", "a"},
		{"namespaces: [other], pods: {default: [a]}", "a", ""},
		{x + "podPhaseSelectors: ['!Running']", "failed", ""},
		{x + "podPhaseSelectors: [Running, Failed, '!Failed']", "a b c", "a b c"},
		{x + "fieldSelectors: {spec.serviceAccountName: default, spec.nodeName: n-1}", "b", "b"},
		{"annotationSelectors: {name: c}", "c", "c"},
	} {
		chaosMesh := mustParse(t, "kind: PodChaos\nspec: {action: pod-kill, mode: all, selector: {"+c.selector+"}}").spec.(*PodChaos)
		ours := mustParse(t, "kind: NodeChaos\nspec: {action: crash, selector: {"+c.selector+"}}").spec.(*NodeChaos)
		for s, want := range map[*Selector]string{&chaosMesh.Selector: c.chaosMesh, &ours.Selector: c.ours} {
			var got []string
			for _, pod := range s.pods(w.World, "default") {
				got = append(got, pod.Name)
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%s (Chaos Mesh: %v) selects %q, want %q", c.selector, s.chaosMesh, got, want)
			}
		}
	}

	if _, err := mustParse(t, "kind: PodChaos\nspec: {action: pod-kill, mode: all, selector: {nodes: [n-0, n-9]}}").Inject(nil, w.World, "step", ""); err == nil {
		t.Error("a selector with a node that does not exist selects pods")
	}
	done := w.inject("kind: StressChaos\nspec: {mode: all, stressors: {cpu: {workers: 1}}, selector: {" + x + "}}")
	if got := listed(done.Notes()); len(done.Victims) != 3 || got != "fault-weakened ended-pod" {
		t.Errorf("stress for running and failed pods: %q, %s", done.Victims, got)
	}
	if done := w.inject("kind: PodChaos\nspec: {action: pod-kill, mode: all, selector: {pods: {default: [failed]}}}"); !done.ChangedNothing() {
		t.Error("killing a pod that has failed counts as an effect")
	}
}

// A filter for a target sees the address of a Service in requests, but that of the client in answers.
func TestNetworkFaultsAndServices(t *testing.T) {
	w := newWorld(t)
	w.add(&corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "db"},
		Spec:       corev1.ServiceSpec{Selector: map[string]string{"app": "db"}, Ports: []corev1.ServicePort{{Port: 80}}},
	})
	w.run(5 * time.Second)
	service, _ := w.Cluster.Store().Get(api.Services, "default/db")
	const delay, target = "action: delay, delay: {latency: 100ms}, ", "target: {mode: all, selector: {labelSelectors: {app: db}}}"
	for _, c := range []struct {
		spec     string
		delays   time.Duration // of 100ms each; -1 for a time-out
		bypassed bool
	}{
		{delay + target, 0, true},
		{delay + "direction: both, " + target, 2, true},
		{delay + "direction: from, " + target, 2, false},
		{delay, 2, false},
		{delay + "externalTargets: [db.default.svc.cluster.local]", 2, false},
		{delay + "externalTargets: [0.0.0.0/0]", 2, false},
		{"action: partition, " + target, -1, false},
	} {
		done := w.inject("kind: NetworkChaos\nspec: {mode: all, selector: {pods: {default: [web-0]}}, " + c.spec + "}")
		from, began, delays := w.pod("web-0"), w.Simulation.Now(), time.Duration(-1)
		w.Cluster.PodHost(from.Spec.NodeName).Do(podnetwork.Request{
			Client: from.Status.PodIP, Address: service.(*corev1.Service).Spec.ClusterIP, Port: 80, Bytes: 100, Timeout: time.Second,
		}, func(_ any, err error) {
			if err == nil {
				delays = w.Simulation.Now().Sub(began) / (100 * time.Millisecond)
			}
		})
		w.run(2 * time.Second)
		done.Lift()
		if bypassed := listed(done.Notes()) == "fault-weakened service"; delays != c.delays || bypassed != c.bypassed || done.ChangedNothing() != (c.delays == 0) {
			t.Errorf("%s: %d delays, notes %q, idle %q", c.spec, delays, listed(done.Notes()), done.Idle())
		}
	}
}

// A probe waits for its time-out, and the next one begins after it. It succeeds if the network heals in time.
func TestProbesWaitForAFaultyNetwork(t *testing.T) {
	w := newWorld(t)
	http := corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Port: intstr.FromInt32(80)}}
	tcp := corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(80)}}
	const loss, delay = "action: loss, loss: {loss: '100'}", "action: delay, delay: {latency: 600ms}"
	for _, c := range []struct {
		name, fault     string
		handler         corev1.ProbeHandler
		period, timeout int32
		lasts           time.Duration
		restarts        bool
	}{
		{"short-cut", loss, http, 2, 10, 15 * time.Second, false},
		{"heals-in-the-last-probe", loss, http, 2, 10, 24 * time.Second, false},
		{"long-cut", loss, http, 2, 10, 33 * time.Second, true},
		{"catches-up", loss, http, 9, 10, 40 * time.Second, true},
		{"short-timeout", loss, http, 2, 1, 8 * time.Second, true},
		{"two-round-trips", delay, http, 2, 1, 10 * time.Second, true},
		{"one-round-trip", delay, tcp, 2, 1, 10 * time.Second, false},
	} {
		probe := &corev1.Probe{ProbeHandler: c.handler, PeriodSeconds: c.period, TimeoutSeconds: c.timeout, FailureThreshold: 3}
		w.add(&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: c.name},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "web", LivenessProbe: probe}}},
		})
		w.run(10 * time.Second)
		done := w.inject("kind: NetworkChaos\nspec: {mode: all, selector: {pods: {default: [" + c.name + "]}}, " + c.fault + "}")
		w.run(c.lasts)
		done.Lift()
		w.run(15 * time.Second)
		if n := w.pod(c.name).Status.ContainerStatuses[0].RestartCount; (n > 0) != c.restarts || done.ChangedNothing() {
			t.Errorf("%s: %d restarts, idle %q", c.name, n, done.Idle())
		}
	}
}

func TestDNSPatternsAndAnswers(t *testing.T) {
	for pattern, want := range map[string]bool{
		"db.example.com": true, "db.example.com.": true, "db.example.com.*": true, "db.*": true, "db.example.co?": true, "db.example": false, "example.*": false,
	} {
		if got := (&DNSChaos{Patterns: []string{pattern}}).matches("db.example.com"); got != want {
			t.Errorf("%s matches: %v", pattern, got)
		}
	}
	if r := (&DNSChaos{Action: "random"}).answer(dns.Question{Name: "a", Type: dns.SRV}, 1); r.Code != dns.ServerFailure {
		t.Errorf("the answer to SRV is %+v", r)
	}
	w := newWorld(t)
	w.inject("kind: DNSChaos\nspec: {action: random, mode: all, selector: {}}")
	if a, b := w.resolve("web-0", "db"), w.resolve("web-0", "db"); a == "" || a == b {
		t.Errorf("two lookups got %q and %q", a, b)
	}
}

// firings returns the seconds at which a Schedule fires within a time, and for how many seconds one of its faults lasts.
func (w *world) firings(spec string, within time.Duration) (at []int, lasting int, done *Injected) {
	w.Run = &recorder{}
	w.run(time.Minute - w.Simulation.Now().Duration()%time.Minute)
	done = w.inject("kind: Schedule\nspec: {" + spec + "}")
	for second := 1; second <= int(within/time.Second); second++ {
		if w.run(time.Second); len(done.firings) > len(at) {
			at = append(at, second)
		}
		if slices.ContainsFunc(done.firings, (*Injected).Lasts) {
			lasting++
		}
	}
	done.Lift()
	return at, lasting, done
}

func TestWhenSchedulesFire(t *testing.T) {
	w := newWorld(t)
	dnsChaos := func(more string) string {
		return "type: DNSChaos, dnsChaos: {action: error, mode: all, selector: {}, " + more + "}"
	}
	const workflow = "type: Workflow, workflow: {entry: a, templates: [{name: a, templateType: DNSChaos, deadline: 15s, dnsChaos: {action: error, mode: all, selector: {}}}]}"
	for _, c := range []struct {
		spec    string
		at      []int
		lasting int
	}{
		{"schedule: '@every 10s', " + dnsChaos("duration: 15s"), []int{10, 25, 40}, 36},
		{"schedule: '@every 10s', " + dnsChaos("duration: 10s"), []int{10, 20, 30, 40}, 36},
		{"schedule: '*/10 * * * * *', startingDeadlineSeconds: 3, " + dnsChaos("duration: 15s"), []int{10, 30}, 30},
		{"schedule: '*/10 * * * * *', startingDeadlineSeconds: 6, " + dnsChaos("duration: 15s"), []int{10, 25, 40}, 36},
		{"schedule: '@every 10s', " + dnsChaos(""), []int{10, 20, 30, 40}, 0},
		{"schedule: '@every 10s', historyLimit: 1, " + dnsChaos(""), []int{10}, 36},
		{"schedule: '@every 10s', " + workflow, []int{10, 25, 40}, 36},
	} {
		if at, lasting, _ := w.firings(c.spec, 45*time.Second); !slices.Equal(at, c.at) || lasting != c.lasting {
			t.Errorf("%s\nfired at %v and lasted %d s, want %v and %d s", c.spec, at, lasting, c.at, c.lasting)
		}
	}
	at, _, done := w.firings("schedule: '@every 1s', "+dnsChaos("duration: 102s"), 110*time.Second)
	if len(at) != 1 || listed(done.Notes()) != "fault-weakened schedule" {
		t.Errorf("after more than 100 missed times, it fired at %v with the notes %q", at, listed(done.Notes()))
	}
}

// A fault without a deadline goes on, but neither keeps the run from ending nor lets the next one begin.
func TestWorkflowsWithoutAnEnd(t *testing.T) {
	w := newWorld(t)
	r := &recorder{}
	w.Run = r
	done := w.inject(`
kind: Workflow
spec:
  entry: all
  templates:
  - {name: all, templateType: Serial, children: [both, kill]}
  - {name: both, templateType: Parallel, children: [pause, names]}
  - {name: pause, templateType: Suspend, deadline: 10s}
  - {name: names, templateType: DNSChaos, dnsChaos: {action: error, mode: all, selector: {}}}
  - {name: kill, templateType: PodChaos, deadline: 1s, podChaos: {action: pod-kill, mode: all, selector: {}}}`)
	w.run(time.Minute)
	if len(done.parts) != 1 || !done.parts[0].Lasts() || r.held != 0 || !done.ChangedNothing() {
		t.Errorf("%d faults began, %d holds, idle %q", len(done.parts), r.held, done.Idle())
	}
}
