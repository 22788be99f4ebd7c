package drill

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

func finished(t *testing.T, s *scenarios.Scenario) *reports.Report {
	t.Helper()
	run, err := scenarios.Start(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	r, err := run.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func slowPodSpec(seconds int) string {
	return fmt.Sprintf(`containers: [{name: c, image: "app:1", readinessProbe: {exec: {command: [ok]}, initialDelaySeconds: %d}}]`, seconds)
}

func TestImportedWorkloadGetsTimeToRecover(t *testing.T) {
	tolerant := func(seconds int) string {
		return podSpec("100m", fmt.Sprintf("tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: %d}]", seconds))
	}
	for spec, recovers := range map[string]bool{slowPodSpec(900): true, tolerant(4000): true, tolerant(86400): false} {
		r := twoZones().deployment("web", spec, "a", "b").drill(t, "", Options{NoRepair: true}, NodeLoss)
		if o := r.Workloads[0].outcomeOf(nodeLoss); o.Recovered != recovers || o.Never {
			t.Errorf("%s: %+v", spec, o)
		}
	}
}

func TestSlowChangeOfAnImportedWorkloadHolds(t *testing.T) {
	twin := twoZones().deployment("web", podSpec("100m", ""), "a", "b", "b").scenario(t)
	for within, holds := range map[time.Duration]bool{0: true, 10 * time.Minute: false} {
		s := fromManifest(t, deploymentOf("web", 3, slowPodSpec(500)), manifests.Options{Cluster: twin, Within: within})
		if found := finished(t, s).Findings(); (len(found) == 0) != holds {
			t.Errorf("within %v: %v", within, found)
		}
	}
}

func TestStarterGivesSlowWorkloadsTime(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, "app.yaml")
	if err := os.WriteFile(path, []byte(asStatefulSet(deployment("replicas: 3", "", readyAfter(400)))), 0o600); err != nil {
		t.Fatal(err)
	}
	starters, err := compose.Starters([]string{path}, manifests.Options{}, folder)
	if err != nil {
		t.Fatal(err)
	}
	saved, err := scenarios.Decode(filepath.Join(folder, "scenario.yaml"), format.Encode(starters[0]))
	if err != nil {
		t.Fatal(err)
	}
	if found := finished(t, saved[0]).Findings(); len(found) > 0 {
		t.Error(found)
	}
}

func TestTrialsWaitForReadinessBeyondAnHour(t *testing.T) {
	r := tryKinds(t, asStatefulSet(deployment("replicas: 1", "", readyAfter(4000))), 1, allBut(RollOut))
	if r.Failed() || !r.Workloads[0].outcomeOf(rollOut).Recovered {
		t.Errorf("%+v", r.Findings)
	}
}

func TestOnlyTheUsersTimeoutCutsADoubt(t *testing.T) {
	cronJob := func(schedule, command string) string {
		return fmt.Sprintf(`{apiVersion: batch/v1, kind: CronJob, metadata: {name: c}, spec: {schedule: "%s", jobTemplate: {spec: {backoffLimit: 0,
  template: {spec: {restartPolicy: Never, containers: [{name: c, image: busybox, command: [%s]}]}}}}}}`, schedule, command)
	}
	leak := deploymentOf("web", 1, "containers: [{name: c, image: leak, resources: {limits: {memory: 256Mi}}}]")
	for _, c := range []struct {
		manifest, timeout, finding string
		longest                    time.Duration
	}{
		{leak, "", "OOMKilled", time.Hour},
		{leak, "timeout: 30m,", "reaches its memory limit", 31 * time.Minute},
		{cronJob("45 * * * *", `"false"`), "", "BackoffLimitExceeded", time.Hour},
		{cronJob("45 * * * *", `"true"`), "", "", time.Hour},
		{cronJob("*/5 * * * *", "sleep, infinity"), "", "", 35 * time.Minute},
	} {
		all, err := scenarios.Decode("doubt.yaml", fmt.Appendf(nil, `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: doubt}, spec: {%s
  cluster: {images: {leak: {usage: {memory: {0s: 56Mi, 40m: 456Mi}}}}}, steps: [{kubectl: apply -f -, manifest: %q}]}}`, c.timeout, c.manifest))
		if err != nil {
			t.Fatal(err)
		}
		r := finished(t, all[0])
		if found := r.Findings(); (len(found) == 0) != (c.finding == "") || !strings.Contains(fmt.Sprint(found), c.finding) || r.SimulatedSeconds > c.longest.Seconds() {
			t.Errorf("%s %s: after %v s: %v", c.timeout, c.manifest, r.SimulatedSeconds, found)
		}
	}
}
