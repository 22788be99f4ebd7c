package fault

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// parse reads a chaos document as part of a scenario, so that lines are those of the file.
func parse(t *testing.T, document string) (*Fault, error) {
	t.Helper()
	text := "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: x}\nspec:\n  steps:\n  - chaos:\n"
	for line := range strings.SplitSeq(strings.Trim(document, "\n"), "\n") {
		text += "      " + line + "\n"
	}
	all, err := format.Decode("x.yaml", []byte(text), []format.Action{step{}})
	if err != nil {
		t.Fatal(err)
	}
	s := all[0].Spec.Steps[0].Do.(step)
	return Parse("x.yaml", "spec.steps[0].chaos", (*format.Chaos)(&s))
}

// step is the only kind of step that these tests need.
type step format.Chaos

func (step) Field() string                                    { return "chaos" }
func (step) Description() string                              { return "" }
func (step) Validate(func(field, format string, args ...any)) {}

func TestEveryEntryHasAnExampleThatParses(t *testing.T) {
	for _, k := range Kinds() {
		f, err := parse(t, k.Example)
		if err != nil {
			t.Errorf("%s: %v", k.Name, err)
		} else if f.Kind != k.Name || len(k.Actions) > 0 && !slices.Contains(k.Actions, f.Action) {
			t.Errorf("the example of %s is a %v", k.Name, f)
		}
	}
}

// Each mistake is one message that names file, line and field, and says what would be right.
func TestMistakesAreNamed(t *testing.T) {
	cases := []struct{ document, want string }{
		{"kind: JVMChaos\nspec: {action: x}", `x.yaml:7: spec.steps[0].chaos.kind: JVMChaos is refused: programs inside of containers are not simulated`},
		{"kind: StatusCheck\nspec: {type: HTTP}", `StatusCheck is refused: use an expectation`},
		{"kind: PodChao\nspec: {action: x}", `"PodChao" is not a kind of fault: want one of PodChaos, NetworkChaos`},
		{"apiVersion: chaos-mesh.org/v1alpha1\nkind: NodeChaos\nspec: {action: crash}", `NodeChaos has apiVersion fauxkube.dev/v1alpha1, not chaos-mesh.org/v1alpha1`},
		{"kind: NodeChaos\nspec: {mode: one}", `spec.action: is missing: want one of crash, reboot`},
		{"kind: NodeChaos\nspec:\n  mode: one\n  action: explode", `x.yaml:10: spec.steps[0].chaos.spec.action: NodeChaos has no action "explode": want one of`},
		{"kind: NodeChaos\nspec:\n  action: crash\n  modus: one", `x.yaml:10: spec.steps[0].chaos.spec.modus: unknown field; did you mean mode?`},
		{"kind: NodeChaos\nspec: {action: crash, mode: some}", `"some" is not one of one, all, fixed, fixed-percent, random-max-percent`},
		{"kind: NodeChaos\nspec: {action: crash, mode: fixed, value: many}", `mode fixed has the value "many": want a number of 0 or more`},
		{"kind: NodeChaos\nspec: {action: crash, mode: fixed-percent, value: '101'}", `want a percentage from 0 to 100`},
		{"kind: NodeChaos\nspec: {action: crash, mode: all, value: '3'}", `mode all takes no value`},
		{"kind: NodeChaos\nspec: {action: crash, duration: -5s}", `a duration must not be negative: -5s`},
		{"kind: NodeChaos\nspec: {action: zone-outage}", `zone-outage requires spec.zone`},
		{"kind: NodeChaos\nspec: {action: crash, zone: a}", `only valid with action zone-outage`},
		{"kind: PodChaos\nspec: {action: pod-kill, selector: {}}", `mode is missing`},
		{"kind: PodChaos\nspec: {action: pod-kill, mode: one, selector: {fieldSelectors: {spec.color: red}}}", `"spec.color" is not a field that pods are selected by`},
		{"kind: PodChaos\nspec: {action: pod-kill, mode: one, selector: {expressionSelectors: [{key: a, operator: Near}]}}", `"Near" is not one of In, NotIn, Exists, DoesNotExist`},
		{"kind: NetworkChaos\nspec: {action: delay, mode: all, selector: {}}", `action delay requires the field spec.delay`},
		{"kind: NetworkChaos\nspec: {action: loss, mode: all, selector: {}, loss: {loss: most}}", `"most" is not a percentage from 0 to 100`},
		{"kind: NetworkChaos\nspec: {action: loss, mode: all, selector: {}, loss: {loss: '3', correlation: '150'}}", `"150" is not a percentage from 0 to 100`},
		{"kind: NetworkChaos\nspec: {action: netem, mode: all, selector: {}}", `netem requires one or more of the fields delay, loss`},
		{"kind: NetworkChaos\nspec: {action: netem, mode: all, selector: {}, bandwidth: {rate: 1mbps, limit: 1, buffer: 1}}", `netem requires one or more of the fields`},
		{"kind: NetworkChaos\nspec: {action: bandwidth, mode: all, selector: {}, bandwidth: {rate: fast, limit: 1, buffer: 1}}", `spec.bandwidth: "fast" is not a rate: want a number with bit`},
		{"kind: NetworkChaos\nspec: {action: bandwidth, mode: all, selector: {}, bandwidth: {rate: 1mbps, limit: 0, buffer: 1}}", `0 is out of range: want at least 1`},
		{"kind: NetworkChaos\nspec: {action: bandwidth, mode: all, selector: {}, bandwidth: {rate: 1mbps, limit: 9, buffer: 9, peakrate: 9}}", `want minburst 9, or no peakrate`},
		{"kind: NetworkChaos\nspec: {action: partition, mode: all, selector: {}, device: eth1}", `spec.device: eth1: simulated pods and machines have a single network device`},
		{"kind: TimeChaos\nspec: {mode: all, selector: {}, timeOffset: soon}", `spec.timeOffset: "soon": want a duration other than 0`},
		{"kind: TimeChaos\nspec: {mode: all, selector: {}, timeOffset: 1s, clockIds: [CLOCK_MONOTONIC]}", `CLOCK_MONOTONIC is not simulated: want CLOCK_REALTIME`},
		{"kind: PodChaos\nspec: {action: pod-kill, mode: one, selector: {}, remoteCluster: far}", `spec.remoteCluster: other clusters are not simulated`},
		{"kind: NetworkChaos\nspec: {action: delay, mode: all, selector: {}, delay: {latency: 0s}, loss: {loss: '0'}}", `delay changes nothing`},
		{"kind: StressChaos\nspec: {mode: all, selector: {}, stressngStressors: --cpu 1}", `spec.stressngStressors: is not simulated`},
		{"kind: StressChaos\nspec: {mode: all, selector: {}, stressors: {memory: {workers: 1, size: 256Mi}}}", `Chaos Mesh rejects "256Mi": want 256MiB`},
		{"kind: StressChaos\nspec: {mode: all, selector: {}, stressors: {memory: {workers: 1, size: 1G, options: [--vm-keep]}}}", `memory.options: --vm-keep is not simulated`},
		{"kind: Workflow\nspec: {entry: a, templates: [{name: a, templateType: Schedule, schedule: {schedule: '@daily', type: Workflow}}]}", `templates[0].schedule.type: "Workflow": want the kind of a fault`},
		{"kind: TimeChaos\nspec: {action: jump}", `spec.action: unknown field`},
		{"kind: StressChaos\nspec: {mode: all, selector: {}, stressors: {}}", `spec.stressors: changes nothing`},
		{"kind: StressChaos\nspec: {mode: all, selector: {}, stressors: {cpu: {workers: 1, options: ['--hdd 1']}}}", `cpu.options: --hdd 1 is not simulated`},
		{"kind: StressChaos\nspec: {mode: all, selector: {}, stressors: {memory: {workers: 1, size: much}}}", `memory.size: "much" is not a size`},
		{"kind: IOChaos\nspec: {action: latency, mode: all, selector: {}, volumePath: /x}", `action latency requires the field spec.delay`},
		{"kind: IOChaos\nspec: {action: attrOverride, mode: all, selector: {}, volumePath: /x}", `attrOverride: this version does not simulate it`},
		{"kind: IOChaos\nspec: {action: fault, errno: 13, mode: all, selector: {}, volumePath: /var/lib/etcd}", `13 is not simulated: want 5 (input/output error) or 28`},
		{"kind: IOChaos\nspec: {action: latency, delay: 1s, methods: [read], mode: all, selector: {}, volumePath: /var/lib/etcd}", `read: latency affects only fsync`},
		{"kind: DNSChaos\nspec: {action: error, mode: all, selector: {}, patterns: ['chaos-*.org']}", `"chaos-*.org" is not a pattern of names`},
		{"kind: Schedule\nspec: {schedule: often, type: PodChaos, podChaos: {action: pod-kill, mode: one, selector: {}}}", `spec.schedule: "often" is not a cron expression`},
		{"kind: Schedule\nspec: {schedule: 'TZ=', type: PodChaos, podChaos: {action: pod-kill, mode: one, selector: {}}}", `time zones are not simulated`},
		{"kind: RuntimeChaos\nspec: {action: liveness-failure}", `spec.duration: liveness-failure requires it`},
		{"kind: Schedule\nspec: {schedule: '0 0 30 2 *', type: PodChaos, podChaos: {action: pod-kill, mode: one, selector: {}}}", `"0 0 30 2 *" never happens`},
		{"kind: Schedule\nspec: {schedule: '@every 5s', type: PodChaos}", `x.yaml:8: spec.steps[0].chaos.spec.podChaos: is missing`},
		{"kind: Schedule\nspec:\n  schedule: '@every 5s'\n  type: JVMChaos", `spec.steps[0].chaos.spec.type: JVMChaos is refused: programs inside`},
		{"kind: Schedule\nspec:\n  schedule: '@every 5s'\n  type: PodChaos\n  podChaos:\n    mode: one\n    action: explode", `x.yaml:13: spec.steps[0].chaos.spec.podChaos.action: PodChaos has no action "explode"`},
		{"kind: Workflow\nspec: {entry: a, templates: [{name: b, templateType: Suspend, deadline: 1s}]}", `spec.entry: no template is named "a"`},
		{"kind: Workflow\nspec: {entry: a, templates: [{name: a, templateType: Task, task: {}}]}", `spec.templates[0].templateType: Task is refused: it runs a container`},
		{"kind: Workflow\nspec: {entry: a, templates: [{name: a, templateType: StatusCheck}]}", `StatusCheck is refused: it sends requests to the outside: use an expectation`},
		{"kind: Workflow\nspec: {entry: a, templates: [{name: a, templateType: Suspend}]}", `spec.templates[0].deadline: is required for Suspend`},
		{"kind: Workflow\nspec: {entry: a, templates: [{name: a, templateType: Serial, children: [a]}]}", `a contains itself: a > a`},
		{"kind: Workflow\nspec: {entry: a, templates: [{name: a, deadline: 1s, templateType: DNSChaos, dnsChaos: {action: error, mode: all, selector: {}, duration: 3s}}]}", `templates[0].dnsChaos.duration: faults in a workflow last until their deadline`},
		{"kind: NodeChaos\nspec: {action: swizzle-clog}", `swizzle-clog requires spec.duration`},
		{"kind: NetworkChaos\nspec: {action: delay, direction: from, mode: all, selector: {}, externalTargets: [example.com]}", `they need the direction to`},
		{"kind: ControlPlaneChaos\nspec: {action: kill}", `spec.component: is missing`},
		{"kind: ControlPlaneChaos\nspec: {action: kill, component: kubelet}", `"kubelet" is not one of apiserver, scheduler, controller-manager`},
		{"kind: ControlPlaneChaos\nspec: {action: leader-kill, component: apiserver}", `API servers have no leader`},
		{"kind: ControlPlaneChaos\nspec: {action: leader-kill, component: scheduler, mode: all}", `leader-kill always affects the leader`},
		{"kind: EtcdChaos\nspec: {action: leader-kill, mode: all}", `leader-kill always affects the leader`},
		{"kind: EtcdChaos\nspec: {action: disk-stall}", `disk-stall requires spec.duration`},
		{"kind: EtcdChaos\nspec: {action: kill, selector: {labelSelectors: {a: b}}}", `members are selected by nodes`},
		{"kind: EtcdChaos\nspec: {action: kill, delay: 3ms}", `only valid with action slow-fsync`},
		{"kind: EtcdChaos\nspec: {action: compact, mode: all}", `compact always affects the whole store: remove selector and mode`},
		{"kind: EtcdChaos\nspec: {action: bit-rot, duration: 3s}", `bit-rot cannot be undone`},
		{"kind: EtcdChaos\nspec: {action: clock-skew}", `is required for clock-skew and not allowed otherwise`},
		{"kind: EtcdChaos\nspec: {action: clock-skew, driftPPM: 900000}", `900000 is out of range: want at most 100000`},
		{"kind: ControlPlaneChaos\nspec: {action: stale-cache, component: scheduler}", `spec.component: only an apiserver has a watch cache, not a scheduler`},
		{"kind: ControlPlaneChaos\nspec: {action: pause, component: scheduler, afterWrites: 3}", `spec.afterWrites: only valid with the actions kill and restart`},
		{"kind: ControlPlaneChaos\nspec: {action: kill, component: apiserver, afterWrites: 3}", `spec.afterWrites: only valid for a scheduler or controller-manager`},
		{"kind: ControlPlaneChaos\nspec: {action: kill, component: scheduler, afterWrites: 3, mode: all}", `spec.mode: not valid with afterWrites`},
		{"kind: WatchChaos\nspec: {action: freeze}", `spec.component: is missing`},
		{"kind: WatchChaos\nspec: {action: delay, component: all}", `delay requires spec.delay`},
		{"kind: WatchChaos\nspec: {action: freeze, component: all, delay: 3s}", `spec.delay: only valid with the actions delay and coalesce`},
		{"kind: WatchChaos\nspec: {action: expire, component: all, duration: 3s}", `spec.duration: expire happens once`},
		{"kind: WatchChaos\nspec: {action: freeze, component: all, resources: [pods, bananas]}", `spec.resources: "bananas" is not a resource`},
		{"kind: WatchChaos\nspec: {action: freeze, component: all, selector: {labelSelectors: {a: b}}}", `components are selected by nodes`},
		{"kind: RuntimeChaos\nspec: {action: hang, images: [a]}", `spec.images: not valid with action hang`},
		{"kind: RuntimeChaos\nspec: {action: oom-kill, duration: 3s}", `spec.duration: oom-kill happens once`},
		{"kind: RuntimeChaos\nspec: {action: crash-loop, delay: 3s}", `spec.delay: only valid with action image-pull-slow`},
		{"kind: RuntimeChaos\nspec: {action: crash-loop, images: ['[']}", `spec.images: "[": syntax error in pattern`},
		{"kind: VolumeChaos\nspec: {action: attach-fail, delay: 3s}", `spec.delay: only valid with the actions attach-slow and detach-slow`},
	}
	for _, c := range cases {
		_, err := parse(t, c.document)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\ngot  %v\nwant %s", c.document, err, c.want)
		}
	}
}

// A spec that was parsed gives a document that is parsed to the same spec.
func TestSpecsBecomeDocuments(t *testing.T) {
	for _, k := range Kinds() {
		f, err := parse(t, k.Example)
		if err != nil {
			t.Fatal(err)
		}
		c := Document(f.spec)
		again, err := Parse("x.yaml", "chaos", &c)
		if err != nil || !reflect.DeepEqual(f, again) {
			t.Errorf("%s became %+v, %v", k.Name, again, err)
		}
	}
}

func names(n int) []string {
	var all []string
	for i := range n {
		all = append(all, fmt.Sprintf("web-%02d", i))
	}
	return all
}

func TestModes(t *testing.T) {
	for _, c := range []struct {
		choice         choice
		of, least, max int
	}{
		{choice{mode: "one"}, 10, 1, 1}, {choice{}, 10, 1, 1}, {choice{mode: "one"}, 0, 0, 0}, {choice{mode: "all"}, 10, 10, 10},
		{choice{"fixed", 3}, 10, 3, 3}, {choice{"fixed", 30}, 10, 10, 10}, {choice{"fixed-percent", 50}, 9, 5, 5}, {choice{"fixed-percent", 50}, 3, 2, 2}, {choice{"fixed-percent", 10}, 3, 1, 1},
		{choice{"fixed-percent", 100}, 9, 9, 9}, {choice{"random-max-percent", 50}, 10, 1, 5}, {choice{"random-max-percent", 50}, 3, 1, 2}, {choice{"random-max-percent", 0}, 10, 0, 0},
	} {
		seen := map[int]bool{}
		for seed := range uint64(200) {
			got := c.choice.of(names(c.of), newDraws(seed, "cut"))
			if len(got) < c.least || len(got) > c.max || !slices.IsSorted(got) {
				t.Fatalf("%v of %d took %v", c.choice, c.of, got)
			}
			seen[len(got)] = true
		}
		if len(seen) != c.max-c.least+1 {
			t.Errorf("%v of %d took only these numbers: %v", c.choice, c.of, seen)
		}
	}
}

// Who is hit depends on seed, ID and candidates; a candidate that comes or goes changes at most one of the chosen.
func TestChoicesAreStable(t *testing.T) {
	all := names(20)
	taken := map[string]int{}
	for seed := range uint64(2000) {
		d := newDraws(seed, "crash")
		before := choice{"fixed", 5}.of(all, d)
		if again := (choice{"fixed", 5}).of(all, newDraws(seed, "crash")); !slices.Equal(before, again) {
			t.Fatal("the same draws chose differently")
		}
		gone := all[seed%20]
		after := choice{"fixed", 5}.of(slices.DeleteFunc(slices.Clone(all), func(n string) bool { return n == gone }), d)
		kept := 0
		for _, n := range before {
			if slices.Contains(after, n) {
				kept++
			}
		}
		if want := 5; slices.Contains(before, gone) && kept != want-1 || !slices.Contains(before, gone) && kept != want {
			t.Fatalf("without %s %v became %v", gone, before, after)
		}
		for _, n := range before {
			taken[n]++
		}
	}
	for _, n := range all { // 500 expected, standard deviation 19.4.
		if taken[n] < 400 || taken[n] > 600 {
			t.Errorf("%s was chosen %d times of 2000", n, taken[n])
		}
	}
}

func TestFaultsSayWhatTheyAre(t *testing.T) {
	f, err := parse(t, networkChaosExample)
	if err != nil {
		t.Fatal(err)
	}
	if f.String() != "NetworkChaos delay for 1m0s" || f.Duration != time.Minute {
		t.Errorf("got %v, %v", f, f.Duration)
	}
}
