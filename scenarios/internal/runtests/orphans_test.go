package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

const rateLimited = "  cluster: {controllerManager: {extraArgs: {kube-api-qps: 1, kube-api-burst: 1}}, controlPlane: {apiservers: 1, etcd: 1}}"

// everyMinute returns a step that creates a CronJob. A run with one never comes to rest, so it ends while controllers work.
func everyMinute(policy string, pods int, command string) string {
	return fmt.Sprintf(`
  steps:
  - kubectl: create -f -
    manifest: |
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: often}
      spec:
        schedule: "* * * * *"
        %s
        jobTemplate: {spec: {parallelism: %d, template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, command: [%s]}]}}}}
`, policy, pods, command)
}

func hasNoteOfCode(r *reports.Report, code reports.Code) bool {
	return slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == code })
}

func hasOrphans(r *reports.Report) bool {
	return slices.ContainsFunc(r.Findings(), func(f reports.Finding) bool { return f.Code == reports.CodeOrphaned })
}

func TestTheGarbageCollectorGetsTimeAtTheEndOfARun(t *testing.T) {
	for name, spec := range map[string]string{
		"one pod":          small + everyMinute("", 1, `"true"`) + "  timeout: 8m\n",
		"a slow collector": rateLimited + everyMinute("successfulJobsHistoryLimit: 0", 20, `"true"`) + "  timeout: 170s\n",
		"a running pod":    small + everyMinute("concurrencyPolicy: Replace", 1, `sleep, "100"`) + "  timeout: 8m\n",
	} {
		t.Run(name, func(t *testing.T) {
			for seed, mode := range []sim.Mode{sim.Benchmark, sim.Hunt, sim.Hunt, sim.Hunt, sim.Hunt} {
				r := runHeartbeats(t, spec, scenarios.Options{Seed: uint64(seed), Mode: mode})
				// A Job that runs for longer than its period never completes, which is a finding about the CronJob.
				if slices.ContainsFunc(r.Findings(), func(f reports.Finding) bool { return f.Reason != "JobsKeepBeingReplaced" && !f.Undecided }) {
					t.Errorf("seed %d: %q", seed, messages(r))
				}
			}
		})
	}
}

func TestTheGarbageCollectorGetsMoreTimeWhileItMakesProgress(t *testing.T) {
	r := runHeartbeats(t, rateLimited+`
  steps:
  - kubectl: create -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: wide}
      spec: {parallelism: 100, template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, command: ["true"]}]}}}
  - {at: 8m, kubectl: delete job wide}
  timeout: 9m10s
`, scenarios.Options{Mode: sim.Hunt})
	if r.Verdict() != reports.Held || !strings.Contains(fmt.Sprint(r.Notes), "the garbage collector removes pod") {
		t.Errorf("%s: %q, notes %v", r.Verdict(), messages(r), r.Notes)
	}
}

// The run ends before the check of the garbage collector, which waits five minutes.
func TestOrphansAreReportedAlthoughACronJobKeepsRemovingJobs(t *testing.T) {
	const revoke = "  - kubectl: delete clusterrolebinding system:controller:generic-garbage-collector\n"
	for _, spec := range []string{everyMinute("successfulJobsHistoryLimit: 0", 1, `"true"`), everyMinute("concurrencyPolicy: Replace", 1, `sleep, "100"`)} {
		if r := runHeartbeats(t, small+spec+revoke+"  timeout: 4m\n", scenarios.Options{Mode: sim.Hunt}); !hasOrphans(r) {
			t.Errorf("%q in %s", messages(r), spec)
		}
	}
}

const (
	// hourly needs a history limit, more fields of the Job, the pod's finalizers and its volumes.
	hourly = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: "1 * * * *", successfulJobsHistoryLimit: %d, jobTemplate: {spec: {%s ` +
		`template: {metadata: {finalizers: [%s]}, spec: {restartPolicy: Never, containers: [{name: a, image: a, command: ["true"]}], volumes: [%s]}}}}}}`
	slowClaim = `{name: v, ephemeral: {volumeClaimTemplate: {spec: {storageClassName: slow, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}`
	slowClass = "\n---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: slow}, provisioner: example.com/slow}"
)

func TestAClaimOfACronJobWithAWarningGetsNoTime(t *testing.T) {
	spec := fmt.Sprintf("%s\n  steps: [{kubectl: create -f -, manifest: %q}]\n  timeout: 70s", small, fmt.Sprintf(hourly, 0, "", "", slowClaim))
	r := runHeartbeats(t, spec, scenarios.Options{})
	if r.Verdict() != reports.Failed || !strings.Contains(fmt.Sprint(messages(r)), `"slow" not found`) {
		t.Errorf("%q", messages(r))
	}
}

const sidecar = `, initContainers: [{name: a2, image: a, command: ["false"], restartPolicy: Always}]`

func TestACrashLoopOfACronJobFails(t *testing.T) {
	for _, c := range []struct{ policy, command, more, timeout string }{
		{"Allow", `"false"`, "", "150s"},
		{"Replace", `"false"`, "", "150s"},
		{"Forbid", `sh, -c, "sleep 90; exit 1"`, "", "30m"},
		{"Forbid", `sh, -c, "sleep 660; exit 1"`, "", "30m"},
		{"Forbid", `sleep, "200"`, sidecar, "30m"},
	} {
		steps := strings.Replace(everyMinute("concurrencyPolicy: "+c.policy, 1, c.command), "Never", "OnFailure"+c.more, 1)
		r := runHeartbeats(t, small+steps+"  timeout: "+c.timeout, scenarios.Options{})
		if r.Verdict() != reports.Failed || !strings.Contains(fmt.Sprint(messages(r)), "container a") {
			t.Errorf("%v: %q", c, messages(r))
		}
	}
}

func TestACronJobFailsIfItsContainerIsKilledBeforeItCanExit(t *testing.T) {
	steps := strings.NewReplacer("Never", "OnFailure", "command: []", "resources: {limits: {memory: 200Mi}}").Replace(everyMinute("concurrencyPolicy: Forbid", 1, ""))
	for runFor, want := range map[string]reports.Verdict{"5m": reports.Failed, "80s": reports.Held} {
		r := runHeartbeats(t, "  cluster: {images: {a: {runFor: "+runFor+", usage: {memory: {0s: 100Mi, 3m: 300Mi}}}}}"+steps, scenarios.Options{})
		if r.Verdict() != want || hasNoteOfCode(r, "ended-before") {
			t.Errorf("%s: %s: %q, notes %v", runFor, r.Verdict(), messages(r), r.Notes)
		}
	}
}

func TestACronJobHoldsAfterKillsThatWereInjected(t *testing.T) {
	const kill = "  - {at: %s, chaos: {kind: RuntimeChaos, spec: {action: oom-kill, mode: all, selector: {namespaces: [default]}}}}\n"
	steps := strings.Replace(everyMinute("concurrencyPolicy: Forbid", 1, `sleep, "1200"`), "Never", "OnFailure", 1)
	r := runHeartbeats(t, small+steps+fmt.Sprintf(kill, "3m")+fmt.Sprintf(kill, "14m"), scenarios.Options{})
	if r.Verdict() != reports.Held {
		t.Errorf("%q", messages(r))
	}
}

func TestACronJobWithoutACompletedJobGetsANote(t *testing.T) {
	for command, want := range map[string]bool{`sleep, "25200"`: true, `sleep, "3600"`: false, `sleep, "100"`: false} {
		r := runHeartbeats(t, small+everyMinute("concurrencyPolicy: Forbid", 1, command), scenarios.Options{})
		if r.Verdict() != reports.Held || hasNoteOfCode(r, "never-completed") != want {
			t.Errorf("%s: %s, notes %v", command, r.Verdict(), r.Notes)
		}
	}
}

func TestAContainerThatUsesExactlyItsLimitIsNotExpectedToBeKilled(t *testing.T) {
	steps := strings.NewReplacer("Never", "OnFailure", "command: []", "resources: {limits: {memory: 200Mi}}").Replace(everyMinute("concurrencyPolicy: Forbid", 1, ""))
	const kill = `  - {at: 3m, chaos: {kind: PodChaos, spec: {action: container-kill, mode: all, containerNames: [a], selector: {namespaces: [default]}}}}`
	r := runHeartbeats(t, "  cluster: {images: {a: {runFor: 10m, usage: {memory: {0s: 100Mi, 1m: 200Mi}}}}}"+steps+kill, scenarios.Options{})
	if r.Verdict() != reports.Held {
		t.Errorf("%q", messages(r))
	}
}

// The container exits after the default time, before its probe can fail.
func TestACronJobIsNotExpectedToFailAProbeAfterItsExit(t *testing.T) {
	steps := strings.NewReplacer("Never", "OnFailure", "command: []", "livenessProbe: {exec: {command: [x]}}").Replace(everyMinute("concurrencyPolicy: Forbid", 1, ""))
	const fault = `  - {at: 30s, chaos: {kind: RuntimeChaos, spec: {action: crash-loop, mode: all, duration: 45s, selector: {nodes: ["node-*"]}}}}`
	for seconds := 60; seconds < 75; seconds++ {
		r := runHeartbeats(t, fmt.Sprintf("  cluster: {images: {a: {readyAfter: 60s}}}%s%s\n  timeout: %ds", steps, fault, seconds), scenarios.Options{Seed: 1})
		// The fault makes the container crash, which may be a finding. A kill by the probe would be one of these.
		foreseen := slices.ContainsFunc(r.Findings(), func(f reports.Finding) bool { return f.Code != reports.CodeNotReady || f.Undecided })
		if foreseen || hasNoteOfCode(r, "restarts-not-judged") || hasNoteOfCode(r, "restarts-ceased") {
			t.Errorf("timeout %d s: %q, notes %v", seconds, messages(r), r.Notes)
		}
	}
}

func TestCompletedPodsWithRestartedSidecarsGetOneNote(t *testing.T) {
	for command, want := range map[string]int{`"false"`: 1, "sleep, infinity": 0} {
		job := `{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {parallelism: 3, template: {spec: {restartPolicy: Never, ` +
			`containers: [{name: a, image: a, command: [sleep, "70"]}]` + strings.Replace(sidecar, `"false"`, command, 1) + `}}}}`
		r := runHeartbeats(t, fmt.Sprintf("%s\n  steps: [{kubectl: create -f -, manifest: %q}]", small, job), scenarios.Options{})
		notes := slices.DeleteFunc(slices.Clone(r.AllNotes()), func(n reports.Note) bool { return n.Code != "sidecar-restarted" })
		if r.Verdict() != reports.Held || len(notes) != want || want > 0 && len(notes[0].Objects) != 3 {
			t.Errorf("%s: %s, notes %v", command, r.Verdict(), r.Notes)
		}
	}
}

// The Job controller is behind, so it still creates pods for a Job that has gone. The runs end at several points after a replacement.
func TestPodsOfAReplacedJobGetTimeBeforeTheyAreDeleted(t *testing.T) {
	for _, timeout := range []string{"110s", "111s", "113s", "116s"} {
		r := runHeartbeats(t, rateLimited+everyMinute("concurrencyPolicy: Replace", 100, `sleep, "100"`)+"  timeout: "+timeout, scenarios.Options{})
		if r.Verdict() == reports.Failed {
			t.Errorf("timeout %s: %q", timeout, messages(r))
		}
	}
}

func TestObjectsOfACronJobGetTimeAndAreNamed(t *testing.T) {
	const stuck = "example.com/stuck"
	for object, manifest := range map[string]string{
		"pod":                   fmt.Sprintf(hourly, 0, "", stuck, ""),
		"job":                   fmt.Sprintf(hourly, 1, "ttlSecondsAfterFinished: 0,", stuck, ""),
		"persistentvolumeclaim": fmt.Sprintf(hourly, 0, "", "", slowClaim) + slowClass,
	} {
		t.Run(object, func(t *testing.T) {
			spec := fmt.Sprintf("%s\n  steps: [{kubectl: create -f -, manifest: %q}]\n  timeout: ", small, manifest)
			early := runHeartbeats(t, spec+"70s", scenarios.Options{})
			named := func(n reports.Note) bool {
				return n.Code == "turnover-unjudged" && strings.Contains(strings.ToLower(fmt.Sprint(n.Objects)), object)
			}
			if early.Verdict() != reports.Held || !slices.ContainsFunc(early.AllNotes(), named) {
				t.Errorf("%q, notes %v", messages(early), early.Notes)
			}
			late := runHeartbeats(t, spec+"2m", scenarios.Options{})
			if !slices.ContainsFunc(messages(late), func(m string) bool { return strings.HasPrefix(m, object+" ") }) {
				t.Errorf("%q", messages(late))
			}
		})
	}
}
