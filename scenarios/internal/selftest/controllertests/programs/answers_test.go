//go:build linux

package programs_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

const answersManifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: %s, args: [%s], lifecycle: {preStop: {%s}}, %s}%s]
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {%s}}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80, %s}]}
%s`

const answersIngress = `---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/rewrite-target: /v1/$2}}
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http: {paths: [{path: "/api(/|$)(.*)", pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}
`

const answersPermission = `---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: web}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: default, namespace: default}]
`

// answersRestart makes the program's mistakes begin with a roll-out.
const answersRestart = `env: [{name: BROKEN, valueFrom: {fieldRef: {
        fieldPath: "metadata.annotations['kubectl.kubernetes.io/restartedAt']"}}}]`

const answersScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: answers}
spec:
  cluster: {%s}
  steps:
  - {name: apply, kubectl: apply -f -, manifest: %q}
  - {name: users, after: apply+90s, requests: {url: %q, every: 200ms, for: 15s, timeout: 20s}}
  - {after: users+3s, kubectl: rollout restart deployment/web}
  expect:
  - finally: requests('users').failed == 0
`

const answersHunt = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: answers}
spec:
  hunt: {faults: [new disk, controller]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
       volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}],
       template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: %s}]}}}}
`

type answersCase struct {
	name, args, hook, container, annotation, port, objects string
	// sibling is a second container, in which IMAGE stands for the program.
	sibling string
	// url and cluster are not for drills.
	url, cluster string
	want, never  []string
}

func (c *answersCase) manifest(image string) string {
	hook, port := cmp.Or(c.hook, "sleep: {seconds: 3}"), cmp.Or(c.port, "targetPort: 8080")
	sibling := ", " + strings.ReplaceAll(c.sibling, "IMAGE", image)
	return fmt.Sprintf(answersManifest, image, c.args, hook, c.container, sibling, c.annotation, port, c.objects)
}

var answersToSteps = []answersCase{
	{name: "graceful", args: "-takes=8s", want: []string{"held true"}},
	{name: "abrupt", args: "-takes=8s, -abrupt", want: []string{"held false", "connection reset"}},
	{name: "hook", args: "-takes=8s, -abrupt", hook: "httpGet: {path: /stop, port: 8080}", want: []string{"held true"}},
	{name: "status", args: "-status=500, -only=web.default/a", url: "http://web.default/a", want: []string{"held false", "HTTP 500"}},
	{name: "too slow", args: "-takes=25s", want: []string{"held false", "timed out"}},
	{name: "other protocol", port: "targetPort: 4222", want: []string{"held true", "answers-assumed"}},
	{
		name: "ingress", args: "-status=418, -only=shop.example/v1/a", objects: answersIngress, url: "http://shop.example/api/a",
		cluster: "ingress: {}", want: []string{"held false", "HTTP 418"},
	},
	{
		name: "call through an ingress", args: "'-post=http://ingress-nginx-controller.ingress-nginx/api/echo'", cluster: "ingress: {}",
		objects: strings.NewReplacer("/v1/", "/", "shop.example", "''").Replace(answersIngress), want: []string{"got 200 hello"},
	},
	{name: "described time", cluster: "applications: [{pods: app=web, serviceTime: 8s}]", want: []string{"held true"}},
	{name: "described CPU", args: "-status=500", cluster: "applications: [{pods: app=web, cpuTime: 1ms}]", want: []string{"HTTP 500"}},
	{name: "capacity", args: "-takes=1s", cluster: "applications: [{pods: app=web, concurrency: 1, queue: 0}]", want: []string{"HTTP 503"}},
	{name: "healthy", container: "readinessProbe: {grpc: {port: 8080, service: up}}", want: []string{"held true"}},
	{
		name: "probe of a built sibling", sibling: "{name: b, image: IMAGE, args: [-idle], livenessProbe: {httpGet: {port: 8080}}}",
		want: []string{"held true"}, never: []string{"probe failed", "controller-exited"},
	},
	{
		name: "probe from a sibling", sibling: "{name: b, image: other, readinessProbe: {grpc: {port: 8080, service: up}}}",
		want: []string{"held true"},
	},
	{
		name: "failed probe from a sibling", sibling: "{name: b, image: other, readinessProbe: {grpc: {port: 8080}}}",
		want: []string{"held false", "NOT_SERVING"},
	},
	{
		name: "probe of another sibling", container: "readinessProbe: {httpGet: {port: 99}}",
		sibling: "{name: b, image: proxy, ports: [{containerPort: 99}]}", want: []string{"held true"},
	},
	{
		name: "probe with a stalled body", container: "livenessProbe: {httpGet: {port: 8080, path: /stall}}",
		want: []string{"held true", "probe errored"}, never: []string{"failed liveness probe"},
	},
	{name: "loopback", port: "targetPort: 6060", want: []string{"held false", "only on a loopback address"}},
	{name: "wrong port", port: "targetPort: 1", want: []string{"listens only at 4222"}, never: []string{"declares only"}},
	{name: "unhealthy", container: "readinessProbe: {grpc: {port: 8080}}", want: []string{"held false", "NOT_SERVING"}},
	{
		name: "proxy", args: "'-post=https://kubernetes.default/api/v1/namespaces/default/services/https:web:80/proxy/echo'",
		port: "targetPort: 8443", objects: answersPermission, want: []string{"got 200 hello"},
	},
}

var answersToDrills = []answersCase{
	{name: "graceful", args: "-takes=8s, -status=404", want: []string{"answers a sample"}, never: []string{"finding", "cause:"}},
	{name: "abrupt", args: "-takes=8s, -abrupt", want: []string{"cause: open-requests"}},
	{name: "late", args: "-late=8s", hook: "sleep: {seconds: 15}", want: []string{"cause: early-ready"}, never: []string{"finding"}},
	{name: "status", args: "-status=500", want: []string{"finding program-fails-requests", "HTTP 500"}},
	{name: "crash", args: "-crash=1", want: []string{"finding program-fails-requests", "ended before it had answered"}},
	{name: "status after a trial", args: "-status=500", container: answersRestart, want: []string{"after all workloads have recovered"}},
	{name: "crash in a trial", args: "-crash=1", container: answersRestart, want: []string{"exits at a request"}},
	{name: "errors at first", args: "-warm=15s", want: []string{"cause: error-answers", "HTTP 503"}, never: []string{"finding"}},
	{name: "two defects", args: "-warm=15s, -takes=8s, -abrupt", want: []string{"of them through this defect"}},
	{name: "stalled body", annotation: "fauxkube.dev/drill-path: '/stall?length=9'", want: []string{"finding", "Content-Length"}},
	{name: "stream", annotation: "fauxkube.dev/drill-path: /stall", want: []string{"assumed to be a stream"}, never: []string{"finding"}},
	{name: "loopback", port: "targetPort: 6060", want: []string{"other pods cannot reach"}, never: []string{"drill-path"}},
	{name: "hang", args: "-takes=1h", want: []string{"finding program-fails-requests", "timed out"}},
	{name: "wrong port", port: "targetPort: 1", want: []string{"finding program-fails-requests", "does not listen"}},
	{name: "TLS", args: "-status=500", port: "targetPort: 8443", want: []string{"HTTP 500"}},
	{name: "mutual TLS", port: "targetPort: 8444", want: []string{"answers-assumed"}, never: []string{"finding"}},
	{name: "other protocol", port: "targetPort: 4222", want: []string{"answers-assumed"}, never: []string{"finding"}},
	{name: "metrics", args: "-status=500", port: "targetPort: 8080, name: metrics", never: []string{"finding", "answers-assumed"}},
	{name: "ingress", args: "-status=500, -only=shop.example/v1/", objects: answersIngress, want: []string{"HTTP 500"}},
	{name: "path", args: "-status=500, -only=web.default/a", annotation: "fauxkube.dev/drill-path: /a", want: []string{"HTTP 500"}},
	{name: "no path", args: "-status=500", annotation: "fauxkube.dev/drill-path: none", never: []string{"finding"}},
	{name: "bad path", annotation: "fauxkube.dev/drill-path: a", want: []string{"web.yaml:12", "want a path"}},
}

func TestAProgramsAnswersDecide(t *testing.T) {
	folder := t.TempDir()
	file, image := filepath.Join(folder, "answers"), strings.ToLower(filepath.Base(filepath.Dir(folder)))
	err := foreign.Build(t.Context(), foreign.BuildRequest{Folder: "testdata/answers", Package: ".", Output: file, Log: t.Output()})
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err := errors.Join(err, foreign.RegisterProgram(image, file)); err != nil {
		t.Fatal(err)
	}
	for _, c := range answersToSteps {
		t.Run("step/"+c.name, func(t *testing.T) {
			text := fmt.Appendf(nil, answersScenario, c.cluster, c.manifest(image), cmp.Or(c.url, "http://web.default/"))
			requireTexts(t, playPod(t, text, scenarios.Options{Seed: 1}), c.want, c.never)
		})
	}
	for _, c := range answersToDrills {
		t.Run("drill/"+c.name, func(t *testing.T) { requireTexts(t, drillRollOut(t, c.manifest(image)), c.want, c.never) })
	}
	t.Run("an early exit is an established cause", func(t *testing.T) {
		c := answersCase{args: "-takes=8s, -abrupt"}
		o := scenarios.Options{Seed: 1, Trail: true, NoExperiments: true}
		r := runDiskScenario(t, fmt.Appendf(nil, answersScenario, "", c.manifest(image), "http://web.default/"), o)
		requireTexts(t, fmt.Sprint(wording.RunSheet(r)), []string{"without answering its open requests"}, []string{"not established"})
	})
	t.Run("a hunt keeps its claims", func(t *testing.T) {
		all, err := scenarios.Decode("hunt.yaml", fmt.Appendf(nil, answersHunt, image))
		if err != nil {
			t.Fatal(err)
		}
		ground, report, err := plans.Survey(t.Context(), all[0], 1)
		if err != nil || !report.Held() {
			t.Fatal(err, report)
		}
		omitted := fmt.Sprint(hunt.New(ground, hunt.Options{}).Omissions())
		requireTexts(t, omitted, []string{`not tried: "new disk"`}, []string{"this controller"})
	})
}

// drillRollOut returns the findings, causes and notes of a drill, or its error.
func drillRollOut(t *testing.T, manifest string) string {
	file := filepath.Join(t.TempDir(), "web.yaml")
	if err := os.WriteFile(file, []byte(manifest), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.FromManifests([]string{file}, manifests.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := drill.Run(t.Context(), s, drill.Options{Seed: 1, Skip: func(k drill.TrialKind) bool { return k != drill.RollOut }})
	if err != nil {
		return "finding " + err.Error()
	}
	var got strings.Builder
	for _, f := range r.Findings {
		fmt.Fprintln(&got, "finding", f.Code, f.Message, f.Details)
	}
	for _, c := range r.Causes {
		fmt.Fprintln(&got, "cause:", c.Kind, c.Effect)
	}
	for _, n := range r.Notes {
		fmt.Fprintln(&got, n.Code, n.Message)
	}
	return got.String()
}
