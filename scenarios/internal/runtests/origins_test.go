package runtests

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// failure is a scenario that fails, with the cause of its first finding.
type failure struct {
	shop
	// want has the cause's kind, the origin's kind and the step. says is a pattern for the cause's text, followed by its advice.
	want, says string
}

func (c *failure) check(t *testing.T) {
	t.Parallel()
	report := c.run(t, 1)
	f := report.Lead()
	if f == nil {
		t.Fatalf("the scenario holds:\n%s", &c.shop)
	}
	origin := api.Deref(f.Cause.Origin, reports.Origin{Kind: "none"})
	got, text := fmt.Sprint(f.Cause.Kind, " ", origin.Kind, " ", f.Cause.Step), f.Cause.Text+" => "+origin.Advice
	t.Log(text)
	if f.Cause.Evidence != nil {
		t.Log(f.Cause.Basis, f.Cause.Evidence.Summary)
	}
	if strings.TrimSpace(got) != c.want || !regexp.MustCompile(c.says).MatchString(text) || len(origin.Links) > 4 {
		t.Errorf("the cause of %q is %q, want %q and %s", f, got, c.want, c.says)
	}
}

func checkAll(t *testing.T, all map[string]*failure) {
	t.Parallel()
	for name, c := range all {
		t.Run(name, c.check)
	}
}

func steps(all ...string) []string { return all }

func eventually(condition, after, within string) []string {
	return []string{fmt.Sprintf("expect: [{name: e, eventually: %q, after: %s, within: %s}]", condition, after, within)}
}

func always(condition string) []string {
	return []string{fmt.Sprintf("expect: [{name: e, always: %q, from: ready}]", condition)}
}

func finally(condition string) []string {
	return []string{fmt.Sprintf("expect: [{name: e, finally: %q}]", condition)}
}

const (
	rolledOut = "{name: rolled, kubectl: rollout status deploy/web, within: 2m}"
	restart   = "{name: restart, kubectl: rollout restart deploy/web}"
	users     = `{name: users, after: ready+20s, requests: {url: "http://web.default:8080/", every: 200ms, for: 1m, timeout: 2s}}`
	later     = "after: users+10s"
	noneLost  = "requests('users').failed == 0"
	fast      = "requests('users').p99 < duration('100ms')"
	preStop   = ", lifecycle: {preStop: {sleep: {seconds: 10}}}"
	spread    = ", affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"
)

func budget(minAvailable int) string {
	return object("policy/v1", "PodDisruptionBudget", "web",
		fmt.Sprintf("spec: {minAvailable: %d, selector: {matchLabels: {app: web}}}", minAvailable))
}

func quota(pods int) string {
	return object("v1", "ResourceQuota", "q", fmt.Sprintf("spec: {hard: {pods: %d}}", pods))
}

func autoscaler(most int) string {
	return object("autoscaling/v2", "HorizontalPodAutoscaler", "web", fmt.Sprintf("spec: {minReplicas: 3, maxReplicas: %d, "+
		"scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, "+
		"metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}", most))
}

func webhook(resources string) string {
	return object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "policy", "webhooks: [{name: policy.example.com, "+
		"admissionReviewVersions: [v1], sideEffects: None, clientConfig: {service: {namespace: default, name: db, port: 8080}}, "+
		"rules: [{apiGroups: ['*'], apiVersions: ['*'], operations: [CREATE, UPDATE], resources: ["+resources+"]}]}]")
}

func job(name, image, spec, container string) string {
	return object("batch/v1", "Job", name, "spec: {template: {spec: {restartPolicy: Never, containers: [{name: app, image: '"+image+
		"'"+container+"}]}}"+spec+"}")
}

func cronJob(spec string) string {
	return object("batch/v1", "CronJob", "tick",
		"spec: {schedule: '* * * * *', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, "+
			"containers: [{name: app, image: task}]}}}}"+spec+"}")
}

func TestOriginsOfMeasures(t *testing.T) {
	checkAll(t, map[string]*failure{
		"convergence": {
			shop: shop{
				steps: steps(chaos("x", "NodeChaos", "action: crash, mode: one, duration: 4m, "+of("web"))),
				rest:  []string{"measure: [{metric: unavailability_seconds, max: 30}]"},
			},
			want: "node fault x", says: `tolerationSeconds.*was not ready for 3m`,
		},
		"a slow store": {
			shop: shop{
				steps: steps(chaos("y", "ControlPlaneChaos", "action: kill, component: apiserver, mode: one, duration: 10s"),
					with(chaos("x", "EtcdChaos", "action: slow-fsync, mode: all, delay: 700ms, duration: 1m"), "after: y+1m"),
					with(restart, "after: x+5s, retry: true")),
				rest: []string{"measure: [{objective: api-call-latency}]"},
			},
			want: "wait fault x", says: `went to a slow or stalled disk.*that of step x`,
		},
		"a large image": {
			shop: shop{
				steps: steps(kubectl("x", "create deployment a --image=huge", "rollout status deploy/a")),
				rest:  []string{"measure: [{metric: pod_startup, percentile: 99, max: 30s}]"},
			},
			want: "wait none", says: `went to (unpacking|downloading) images`,
		},
	})
}

// A crash has several findings, which are shown as one. A missing Secret beside it is another cause.
func TestFindingsWithOneOriginFormOneGroup(t *testing.T) {
	other := workload("Deployment", "a", "web:1", "", ", envFrom: [{secretRef: {name: key}}]")
	other = strings.Replace(other, "containers:", "nodeName: cp-0, containers:", 1) // The crash must not hit this pod.
	s := &shop{
		steps: steps(apply("other", other),
			with(chaos("x", "NodeChaos", "action: crash, mode: one, "+of("web")), "after: other+1m")),
		rest: eventually("serving("+web+") == 3", "x", "2m"),
	}
	for seed := range uint64(2) {
		var got []string
		for _, g := range reports.GroupByCause(s.run(t, seed+1).Findings()) {
			got = append(got, fmt.Sprint(g.Cause.Key().Kind, " ", g.Cause.Step, " ", len(g.Findings) > 1))
		}
		if slices.Sort(got); strings.Join(got, ", ") != "fault x true, missing other true" {
			t.Errorf("seed %d has the groups %q", seed+1, got)
		}
	}
}

// The expectation and the state at the end have one field as their origin.
func TestFindingsWithOneFieldFormOneGroup(t *testing.T) {
	s := &shop{
		steps: steps(apply("x", job("a", "task", ", activeDeadlineSeconds: 30", ""))),
		rest:  eventually("ready(get('Job', 'default/a'))", "x", "3m"),
	}
	if groups := reports.GroupByCause(s.run(t, 1).Findings()); len(groups) != 1 || len(groups[0].Findings) < 2 {
		t.Errorf("the groups are %v, want one with several findings", groups)
	}
}

// The run stops when the expectation fails. Pods that have just been deleted or created have only lacked time.
func TestARunThatStopsEarlyReportsOnlyTheFailure(t *testing.T) {
	for _, s := range []*shop{
		{steps: steps(kubectl("x", "scale deploy/web --replicas=1")), rest: always("serving(" + web + ") >= 2")},
		{steps: steps(kubectl("x", "scale deploy/web --replicas=5")), rest: always(web + ".spec.replicas == 3")},
		{steps: steps(kubectl("x", "create deployment a --image=web:1", "delete service none"))},
	} {
		if findings := s.run(t, 1).Findings(); len(findings) != 1 {
			t.Errorf("the findings are %v, want one", findings)
		}
	}
}
