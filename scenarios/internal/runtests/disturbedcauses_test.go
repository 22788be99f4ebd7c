package runtests_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestACauseNamesTheWeaknessBehindADisturbance(t *testing.T) {
	const cluster = `
  cluster:
    nodePools: [{name: n, count: 1}]
    controlPlane: {apiservers: 1, etcd: 1}
    images: {report: {runFor: 20s}, migrate: {runFor: 60s, ignoreSigterm: true}}
  steps:`
	for want, spec := range map[string]string{
		"cronjob default/report starts a Job while": `
  - kubectl: apply -f -
    manifest: |
      {apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: "1,2 0 * * *",
       jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: "report:1"}]}}}}}}
  - {name: cordon, at: 20s, disturbance: true, kubectl: cordon n-0}
  - {at: 150s, disturbance: true, undoes: cordon, kubectl: uncordon n-0}
  expect: [{always: "list('Job', 'default').filter(j, j.status.active > 0).size() <= 1"}]
`,
		"job default/migrate replaces a pod that is still terminating": `
  - kubectl: apply -f -
    manifest: |
      {apiVersion: batch/v1, kind: Job, metadata: {name: migrate},
       spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: "migrate:1"}]}}}}
  - {at: 15s, disturbance: true, kubectl: delete pod --all --wait=false}
  expect: [{always: "list('Pod', 'default').filter(p, p.status.phase == 'Running').size() <= 1"}]
`,
		"step reopen failed, and was not repeated": `
  - {kubectl: apply -f -, manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: site}, data: {mode: open}}"}
  - {kubectl: apply -f -, manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: site}, data: {mode: closed}}"}
  - {at: 20s, chaos: {kind: ControlPlaneChaos, spec: {action: kill, component: apiserver, mode: all, duration: 3m}}}
  - name: reopen
    at: 25s
    mayFail: true
    kubectl: apply -f -
    manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: site}, data: {mode: open}}"
  expect: [{finally: "get('ConfigMap', 'default/site').data['mode'] == 'open'"}]
`,
	} {
		r, err := scenarios.Run(t.Context(), decode(t, cluster+spec), scenarios.Options{Seed: 1, Trail: true})
		if err != nil || r.Held() {
			t.Fatalf("%s: it does not fail: %v", want, err)
		}
		if got, _ := wording.CauseLines(r.Lead().Cause); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
