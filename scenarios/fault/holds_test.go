package fault

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// span is the time of a fault, in seconds.
type span struct{ from, length int }

var spans = rapid.Custom(func(t *rapid.T) span {
	return span{rapid.SampledFrom([]int{0, 1, 2, 3, 4, 5}).Draw(t, "from"), rapid.SampledFrom([]int{2, 3, 5, 8}).Draw(t, "length")}
})

// during injects a fault for a span, which counts from now. fault is the kind, and after a space the fields of the spec.
func (w *world) during(s span, fault string) {
	w.t.Helper()
	kind, spec, _ := strings.Cut(fault, " ")
	f, err := parse(w.t, fmt.Sprintf("kind: %s\nspec: {%s, duration: %ds}", kind, spec, s.length))
	if err != nil {
		w.t.Fatal(err)
	}
	w.Cluster.Operator().Go("test", func(task *sim.Task) {
		task.Sleep(time.Duration(s.from) * time.Second)
		done, err := f.Inject(task, w.World, "step", "")
		if err != nil {
			w.t.Errorf("%s: %v", fault, err)
			return
		}
		if why := strings.Join(done.Idle(), ", "); why != "" && !strings.Contains(why, "meanwhile") {
			w.t.Errorf("%s: %s", fault, why)
		}
		task.Sleep(f.Duration)
		done.Lift()
	})
}

func (w *world) host(name string) *host.Machine {
	_, m := Machine(w.Cluster, name)
	return m
}

func TestATargetIsBrokenDuringTheUnionOfTwoFaults(t *testing.T) {
	const (
		node, cp = ", selector: {nodes: [n-1]}", ", selector: {nodes: [cp-1]}"
		volume   = ", mode: all, volumePath: /var/lib/etcd, selector: {pods: {kube-system: [etcd-cp-1]}}"
		restart  = "ControlPlaneChaos action: restart"
		outage   = "NodeChaos action: zone-outage, zone: b"
	)
	stands := func(machine, program string) func(*world) bool {
		return func(w *world) bool { p := w.host(machine).Process(program); return !p.IsUp() || p.Paused() }
	}
	for name, c := range map[string]struct {
		faults   []string
		isBroken func(*world) bool
	}{
		"kubelet": {[]string{
			"NodeChaos action: crash" + node, "NodeChaos action: reboot" + node, "NodeChaos action: pause" + node,
			"NodeChaos action: kubelet-stop" + node, outage,
		}, stands("n-1", "kubelet")},
		"scheduler": {[]string{
			"ControlPlaneChaos action: kill, component: scheduler" + cp, "ControlPlaneChaos action: pause, component: scheduler" + cp,
			restart + ", component: scheduler" + cp, "NodeChaos action: reboot" + cp, "EtcdChaos action: torn-write" + cp,
		}, stands("cp-1", "kube-scheduler")},
		"member": {[]string{"EtcdChaos action: kill" + cp, "EtcdChaos action: pause" + cp, outage}, stands("cp-1", "etcd")},
		"cache": {
			[]string{"ControlPlaneChaos action: stale-cache, component: apiserver" + cp, restart + ", component: apiserver" + cp},
			func(w *world) bool {
				p := w.Cluster.APIServerProcesses()[1]
				return !p.IsUp() || w.Cluster.HoldsWatchCache(p)
			},
		},
		"speed": {
			[]string{"NodeChaos action: slow" + node, "NodeChaos action: slow, speedPercent: 50" + node},
			func(w *world) bool { return w.host("n-1").Speed() < 1000 },
		},
		"disk": {[]string{
			"EtcdChaos action: slow-fsync" + cp, "IOChaos action: latency, delay: 5ms" + volume, "EtcdChaos action: disk-stall" + cp,
			"EtcdChaos action: lost-fsync" + cp, "EtcdChaos action: disk-full" + cp, "NodeChaos action: disk-full" + cp,
		}, func(w *world) bool { return !w.host("cp-1").Disk().Healthy() }},
		"clock": {
			[]string{"EtcdChaos action: clock-skew, driftPPM: 1000" + cp, "EtcdChaos action: clock-skew, driftPPM: -1000" + cp},
			func(w *world) bool {
				clock := w.host("cp-1").Clock()
				before := clock.Monotonic()
				w.run(100 * time.Millisecond)
				return clock.Monotonic().Sub(before) != 100*time.Millisecond
			},
		},
		"pod": {
			[]string{"PodChaos action: pod-failure, mode: all, selector: {pods: {default: [db-0]}}"},
			func(w *world) bool { return w.pod("db-0").Spec.Containers[0].Image != "db" },
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, n := newWorld(t), len(c.faults)
			for seed := range max(n*n, 8) {
				faults := []string{c.faults[seed%n], c.faults[seed/n%n]}
				times := rapid.SliceOfN(spans, 2, 2).Example(seed)
				for k, fault := range faults {
					if strings.HasPrefix(fault, restart) {
						times[k].length = 1
					}
					w.during(times[k], fault)
				}
				began := w.Simulation.Now()
				for second := range max(times[0].from+times[0].length, times[1].from+times[1].length) + 1 {
					w.run(began.Add(time.Duration(second)*time.Second + 500*time.Millisecond).Sub(w.Simulation.Now()))
					covers := func(s span) bool { return s.from <= second && second < s.from+s.length }
					if got := c.isBroken(w); got != (covers(times[0]) || covers(times[1])) {
						t.Fatalf("%q at %v: in second %d, broken is %t", faults, times, second, got)
					}
				}
			}
		})
	}
}

func TestTheStrongestFaultSetsTheSpeed(t *testing.T) {
	w := newWorld(t)
	w.during(span{0, 4}, "NodeChaos action: slow, speedPercent: 20, selector: {nodes: [n-1]}")
	w.during(span{2, 4}, "NodeChaos action: slow, speedPercent: 50, selector: {nodes: [n-1]}")
	w.run(time.Second)
	for _, want := range []int64{200, 200, 500, 1000} {
		if got := w.host("n-1").Speed(); got != want {
			t.Errorf("the speed is %d, want %d", got, want)
		}
		w.run(2 * time.Second)
	}
}

func TestACrashOutlastsAShutdown(t *testing.T) {
	w := newWorld(t)
	w.during(span{0, 5}, "NodeChaos action: shutdown, selector: {nodes: [n-1]}")
	w.during(span{1, 8}, "NodeChaos action: crash, selector: {nodes: [n-1]}")
	w.run(1500 * time.Millisecond)
	for _, want := range []int{0, 0, 1} {
		if got := w.up("n-1"); got != want {
			t.Errorf("%d machines are up at %v, want %d", got, w.Simulation.Now(), want)
		}
		w.run(5 * time.Second)
	}
}

type repairs []*Injected

func (*repairs) Acts() func(*Injected)  { return func(*Injected) {} }
func (r *repairs) Lifts(done *Injected) { *r = append(*r, done) }

// The first fault answers all queries. The second is not idle for that, and the end of the first repairs nothing.
func TestAFaultInTheShadowOfAnEqualOne(t *testing.T) {
	w, repaired := newWorld(t), &repairs{}
	w.Observer = repaired
	const fault = "kind: DNSChaos\nspec: {action: error, mode: all, selector: {labelSelectors: {app: web}}, "
	first, second, other := w.inject(fault+"duration: 1m}"), w.inject(fault+"duration: 2m}"), w.inject(fault+"patterns: [other]}")
	if !second.ChangedNothing() {
		t.Error("the second fault has an effect before any query")
	}
	if w.resolve("web-1", "kubernetes.default"); second.ChangedNothing() || !other.ChangedNothing() {
		t.Errorf("the equal fault is idle because %q, and the other because %q", second.Idle(), other.Idle())
	}
	if first.Lift(); len(*repaired) != 0 || w.resolve("web-1", "kubernetes.default") != "" {
		t.Error("the end of the first fault is a repair")
	}
	if second.Lift(); len(*repaired) != 2 {
		t.Errorf("%d faults are repaired, want 2", len(*repaired))
	}
}
