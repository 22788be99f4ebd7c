package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

const storeAlone = "  cluster: {controlPlane: {etcd: 3, zones: [a]}}\n  store: {duration: 1m}\n"

// While disks are stalled, members are in states of which the rest of them has not heard: runs of one seed stay equal.
func TestRunsWithStalledDisksRepeat(t *testing.T) {
	for name, spec := range map[string]string{
		"a whole cluster": `
  steps:
  - {name: up, kubectl: create deployment web --image=w:1 --replicas=3}
  - {name: s, at: 30s, chaos: {kind: EtcdChaos, spec: {action: disk-stall, mode: all, duration: 20s}}}
  - {name: e, at: 90s, wait: "true"}
`,
		"the store alone": storeAlone + `
  steps:
  - {name: s, at: 10s, chaos: {kind: EtcdChaos, spec: {action: disk-stall, mode: all, duration: 15s}}}
`,
	} {
		t.Run(name, func(t *testing.T) {
			first := run(t, spec, scenarios.Options{Seed: 1}).Digest
			for range 3 {
				if again := run(t, spec, scenarios.Options{Seed: 1}).Digest; again != first {
					t.Fatalf("two runs of seed 1 have the digests %s and %s", first, again)
				}
			}
		})
	}
}

// However long the store cannot agree, the run goes on, and afterwards the cluster works again.
func TestAClusterSurvivesTheLossOfQuorum(t *testing.T) {
	for _, fault := range []string{
		`action: kill, mode: fixed, value: "2", duration: 60s`,
		`action: kill, mode: all, duration: 5m`,
		`action: pause, mode: fixed, value: "2", duration: 20m`,
		`action: disk-stall, mode: all, duration: 5m`,
	} {
		t.Run(fault, func(t *testing.T) {
			r := run(t, fmt.Sprintf(`
  steps:
  - {name: up, kubectl: create deployment web --image=w:1 --replicas=1}
  - {name: outage, at: 1m, chaos: {kind: EtcdChaos, spec: {%s}}}
  - {name: more, at: 22m, kubectl: scale deployment/web --replicas=3}
  - {name: ready, wait: "get('Deployment', 'default/web').status.availableReplicas == 3", within: 5m}
`, fault), scenarios.Options{Seed: 1, Mode: sim.Hunt})
			if r.Verdict() != reports.Held {
				t.Fatalf("%v: %v", r.Verdict(), r.Findings())
			}
		})
	}
}

// A member can be replaced whatever state its host is in, and whatever happens to the host meanwhile.
func TestAMemberThatIsDownIsReplaced(t *testing.T) {
	for _, fault := range []string{
		"kind: NodeChaos, spec: {action: crash, mode: one, selector: {nodes: [cp-1]}, duration: 10s}",
		"kind: NodeChaos, spec: {action: pause, mode: one, selector: {nodes: [cp-1]}, duration: 10s}",
		"kind: EtcdChaos, spec: {action: pause, selector: {nodes: [cp-1]}, duration: 10s}",
		"kind: EtcdChaos, spec: {action: disk-loss, selector: {nodes: [cp-1]}}",
		"kind: EtcdChaos, spec: {action: kill, mode: all, duration: 4m}", // The operator waits for the store.
	} {
		t.Run(fault, func(t *testing.T) {
			for seed := range uint64(5) {
				r := run(t, storeAlone+fmt.Sprintf(`
  steps:
  - {name: down, at: 20s, chaos: {%s}}
  - {name: replace, at: 25s, chaos: {kind: EtcdChaos, spec: {action: member-replace, selector: {nodes: [cp-1]}}}}
`, fault), scenarios.Options{Seed: seed})
				if r.Verdict() != reports.Held {
					t.Errorf("seed %d: %v: %v", seed, r.Verdict(), r.Findings())
				}
			}
		})
	}
}

// One disk that is lost breaks no promise of the store, but its member stays down: the report says so.
func TestAMemberThatNobodyReplacesIsNoted(t *testing.T) {
	r := run(t, storeAlone+`
  steps:
  - {name: lost, at: 20s, chaos: {kind: EtcdChaos, spec: {action: disk-loss, selector: {nodes: [cp-1]}}}}
`, scenarios.Options{Seed: 1})
	noted := slices.ContainsFunc(r.Notes, func(note string) bool { return strings.Contains(note, "it was not replaced: cp-1") })
	if r.Verdict() != reports.Held || !noted {
		t.Errorf("%v with the notes %q: %v", r.Verdict(), r.Notes, r.Findings())
	}
}

// A member of the store whose disk stalls shows its API server nothing new. Components that read from there act late, which is
// no broken promise.
func TestStalledMemberDelaysComponents(t *testing.T) {
	r := run(t, `
  cluster: {controlPlane: {etcd: 3, apiservers: 2}, nodePools: [{name: node, count: 3, zones: [a, b, c]}]}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "app:1", readinessProbe: {httpGet: {path: /, port: 80}}}]}}}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
  - {name: ready, wait: "ready(get('Deployment', 'default/web'))", within: 2m}
  - {name: stall, after: ready+6s, chaos: {kind: EtcdChaos, spec: {action: disk-stall, mode: fixed, value: "1", duration: 2m}}}
  - {name: fewer, after: ready+30s, kubectl: scale deployment/web --replicas=1}
`, scenarios.Options{Seed: 1})
	if !r.Held() {
		t.Errorf("%v", r.Findings())
	}
}

// The rate is that of the load, wherever in a window the load ends.
func TestAHealthyStoreAnswersEverything(t *testing.T) {
	for duration, windows := range map[string]int{"5s": 1, "15s": 1, "15010ms": 1, "18s": 2} {
		r := run(t, "  store: {duration: "+duration+", requestsPerSecond: 200}\n", scenarios.Options{Seed: 1})
		load := r.StoreLoad
		if load.Lost() != 0 || load.AnsweredWithError == 0 || len(wording.Harms(r)) > 0 || len(load.Windows) != windows {
			t.Errorf("for %s: harms %v, %+v", duration, wording.Harms(r), load)
		}
		for _, w := range load.Windows {
			if w.PerSecond < 170 || w.PerSecond > 230 {
				t.Errorf("for %s: %v answers a second from %v s on", duration, w.PerSecond, w.At)
			}
		}
	}
}

func TestAStoreWithoutQuorumLosesRequests(t *testing.T) {
	r := run(t, storeAlone+`
  steps:
  - {name: s, at: 10s, chaos: {kind: EtcdChaos, spec: {action: pause, mode: all, duration: 40s}}}
`, scenarios.Options{Seed: 1})
	if r.StoreLoad.Lost() == 0 || len(wording.Harms(r)) == 0 {
		t.Errorf("harms %v, %+v", wording.Harms(r), r.StoreLoad)
	}
}
