package rollouts

import (
	"cmp"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	pods = "selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: i}]}}, "
	both = "stableService: stable, canaryService: canary, "
)

func canaryOf(fields string) string { return pods + "strategy: {canary: {" + fields + "}}" }
func stepOf(fields string) string   { return canaryOf("steps: [{" + fields + "}]") }
func blueGreenOf(fields string) string {
	return pods + "strategy: {blueGreen: {activeService: stable, " + fields + "}}"
}

func routedBy(router, step string) string {
	return canaryOf(both + "trafficRouting: {" + router + "}, steps: [{" + cmp.Or(step, "setWeight: 1") + "}]")
}

func parse[T any](t *testing.T, text string) *T {
	t.Helper()
	value := new(T)
	if err := yaml.Unmarshal([]byte(text), value); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return value
}

func custom(t *testing.T, spec string) *api.Custom {
	return &api.Custom{Fields: *parse[map[string]any](t, "spec: {"+spec+"}")}
}

// correction is an input with ? in one place. It is refused with wrong there, and accepted with right.
type correction struct{ input, wrong, right, want string }

func (c correction) check(t *testing.T, problemOf func(input string) string) {
	t.Helper()
	if got := problemOf(strings.ReplaceAll(c.input, "?", c.wrong)); !strings.Contains(got, c.want) {
		t.Errorf("%s with %s: got %q, want %q", c.input, c.wrong, got, c.want)
	}
	if got := problemOf(strings.ReplaceAll(c.input, "?", c.right)); got != "" {
		t.Errorf("%s with %s: %s", c.input, c.right, got)
	}
}

func TestSpecsAreRefusedUntilCorrected(t *testing.T) {
	const (
		nginx     = "nginx: {stableIngress: i}"
		alb       = "alb: {ingress: i, servicePort: 80}"
		istio     = "istio: {virtualService: {name: v}}"
		managed   = ", managedRoutes: [{name: r}]"
		pair      = "pingPong: {pingService: a, pongService: b}, "
		preferred = "preferredDuringSchedulingIgnoredDuringExecution"
		deployed  = "strategy: {canary: {}}, workloadRef: {kind: Deployment, name: d, "
		header    = "setHeaderRoute: {name: r, match: [{headerName: h, headerValue: {?}}]}"
		fromField = "args: [{name: a, valueFrom: {fieldRef: {fieldPath: \"metadata.?\"}}}]"
	)
	for _, c := range []correction{
		{input: stepOf("setWeight: 1?pause: {}"), wrong: ", ", right: "}, {", want: "steps[0]: want only one of"},
		{input: stepOf("analysis: {}, ?"), wrong: "pause: {}", want: "steps[0]: want only one of"},
		{input: "minReadySeconds: ?, " + canaryOf(""), wrong: "-1", right: "0", want: "minReadySeconds: must not"},
		{input: "minReadySeconds: ?, " + canaryOf(""), wrong: "600", right: "599", want: "progressDeadlineSeconds: is 600"},
		{input: "progressDeadlineSeconds: ?, " + canaryOf(""), wrong: "0", right: "1", want: "progressDeadlineSeconds: is 0"},
		{input: "revisionHistoryLimit: ?, " + canaryOf(""), wrong: "-1", right: "0", want: "revisionHistoryLimit"},
		{input: strings.Replace(canaryOf(""), "matchLabels: {app: web}", "?", 1), right: "matchLabels: {app: web}", want: "selector"},
		{
			input: strings.Replace(canaryOf(""), "matchLabels: {app: web}", "matchExpressions: [{key: app, operator: ?}]", 1),
			wrong: "Exist", right: "Exists", want: "selector",
		},
		{input: deployed + "?}", right: "apiVersion: apps/v1", want: "workloadRef.apiVersion"},
		{input: deployed + "apiVersion: apps/v1}, ?", wrong: "template: {metadata: {labels: {a: b}}}", want: "template: must be empty"},
		{input: blueGreenOf("scaleDownDelayRevisionLimit: ?"), wrong: "11", right: "10", want: "must not exceed"},
		{input: blueGreenOf("antiAffinity: {?}"), right: preferred + ": {weight: 1}", want: "antiAffinity: want either"},
		{input: canaryOf("antiAffinity: {" + preferred + ": {weight: ?}}"), wrong: "101", right: "100", want: "weight: want 1 to 100"},
		{input: canaryOf("scaleDownDelaySeconds: 0, ?"), right: "trafficRouting: {}", want: "scaleDownDelaySeconds: needs"},
		{input: canaryOf("dynamicStableScale: true, ?"), right: "trafficRouting: {}", want: "dynamicStableScale: needs"},
		{input: canaryOf("dynamicStableScale: true, trafficRouting: {}, ?"), wrong: "scaleDownDelaySeconds: 1", want: "combined"},
		{input: canaryOf("?trafficRouting: {" + nginx + "}"), wrong: "stableService: s, ", right: both, want: "canaryService: must"},
		{input: canaryOf("trafficRouting: {istio: {virtualService: {}, ?}}"), right: "destinationRule: {}", want: "stableService: must"},
		{input: routedBy("maxTrafficWeight: 9, ?", ""), wrong: alb, right: nginx, want: "maxTrafficWeight: needs"},
		{input: routedBy("nginx: {?}", ""), right: "stableIngresses: [i]", want: "nginx: want either"},
		{input: routedBy("nginx: {stableIngresses: ?}", ""), wrong: "i", right: "[i]", want: "trafficRouting: "},
		{input: routedBy("alb: {ingress: i, servicePort: 80, ?}", ""), wrong: "ingresses: [j]", want: "alb: want either"},
		{input: routedBy("alb: {ingress: i, ?}", ""), right: "servicePort: 80", want: "servicePort"},
		{input: routedBy("istio: {?}", ""), right: "virtualServices: [{name: v}]", want: "istio: want either"},
		{input: routedBy("ambassador: {mappings: [?]}", ""), right: "m", want: "mappings"},
		{input: routedBy("appMesh: {?}", ""), right: "virtualService: {name: v}", want: "appMesh.virtualService"},
		{input: routedBy("traefik: {?}", ""), right: "weightedTraefikServiceName: w", want: "weightedTraefikServiceName"},
		{input: canaryOf(both + pair + "trafficRouting: {?}"), wrong: nginx, right: istio, want: "pingPong: works only"},
		{input: canaryOf("pingPong: {pingService: a, ?}"), right: "pongService: b", want: "pingPong: needs both"},
		{input: canaryOf("pingPong: {pingService: a, pongService: ?}"), wrong: "a", right: "b", want: "must differ"},
		{input: canaryOf(pair + "trafficRouting: {alb: {ingress: i, servicePort: 1, ?}}"), right: "rootService: r", want: "rootService"},
		{input: routedBy("?"+managed, "setHeaderRoute: {name: r}"), wrong: nginx, right: alb, want: "setHeaderRoute: needs"},
		{input: routedBy("?"+managed, "setMirrorRoute: {name: r}"), wrong: alb, right: "plugins: {p: {}}", want: "setMirrorRoute: needs"},
		{input: routedBy(istio+"?", "setHeaderRoute: {name: r}"), right: managed, want: "managedRoutes must list"},
		{input: routedBy(istio+managed, "setMirrorRoute: {name: ?}"), wrong: "q", right: "r", want: "managedRoutes must list"},
		{input: routedBy(istio+managed, header), wrong: "exact: a, regex: b", right: "regex: b", want: "match[0].headerValue: want"},
		{input: routedBy(alb+managed, header), wrong: "prefix: a", right: "exact: a", want: "only exact"},
		{input: routedBy(istio+managed, "setMirrorRoute: {name: r, match: [{path: {?}}]}"), right: "prefix: /", want: "match[0].path"},
		{input: routedBy("?", "experiment: {templates: [{weight: 1}]}"), wrong: nginx, right: "smi: {}", want: "templates[0].weight"},
		{input: stepOf("analysis: {" + fromField + "}"), wrong: "labels.app", right: "labels['app']", want: "fieldPath"},
		{input: stepOf("experiment: {templates: [], analyses: [{" + fromField + "}]}"), wrong: "id", right: "uid", want: "fieldPath"},
	} {
		c.check(t, func(input string) string {
			if field, err := Validate(custom(t, input)); err != nil {
				return field + ": " + err.Error()
			}
			return ""
		})
	}
}

// referenceProblem checks a Rollout. Its spec is followed by objects, each as "| KIND NAME SPEC". The Services of both exist.
func referenceProblem(t *testing.T, input string, assumed string) string {
	parts := strings.Split(input+"| Service stable | Service canary ", "| ")
	find := func(what referenced, _, name string) api.Object {
		for _, part := range parts[1:] {
			spec, found := strings.CutPrefix(part, what.kind+" "+name+" ")
			switch {
			case !found:
			case what == services:
				return parse[corev1.Service](t, "spec: {"+spec+"}")
			case what == ingresses:
				return parse[networkingv1.Ingress](t, "spec: {"+spec+"}")
			default:
				return custom(t, spec)
			}
		}
		return nil
	}
	rollout, err := decode(custom(t, parts[0]).Fields)
	if err != nil {
		t.Fatal(err)
	}
	owners := map[Name]string{"taken": "other"}
	r := referrer{
		spec: &rollout.Spec, find: find,
		assumes: func(kind string) bool { return kind == assumed },
		owner:   func(s Name) string { return owners[s] },
	}
	if p := r.check(); p != nil {
		return p.field + ": " + p.text
	}
	return ""
}

func TestReferencesAreRefusedUntilCorrected(t *testing.T) {
	const (
		named   = "templates: [{templateName: a}], "
		ingress = "| Ingress i rules: [{http: {paths: [{backend: {service: {name: ?}}}]}}]"
		hosts   = "route: [{destination: {host: stable}}, {destination: {host: canary.default.svc}}]"
		subsets = "destinationRule: {stableSubsetName: s, canarySubsetName: c}, virtualService: {name: v}"
	)
	inStep, inBackground := stepOf("analysis: {"+named+"}")+"| AnalysisTemplate a ", canaryOf("analysis: {"+named+"?}")
	istio := func(ref string) string {
		return routedBy("istio: {virtualService: {name: v, "+ref+"}}", "") + "| VirtualService v "
	}
	mesh := routedBy("appMesh: {virtualService: {name: v}}", "") +
		"| VirtualService v provider: {virtualRouter: {virtualRouterRef: {name: r}}}"
	for _, c := range []correction{
		{input: canaryOf("stableService: ?"), wrong: "none", right: "stable", want: `stableService: service "none" not found`},
		{input: canaryOf("canaryService: s") + "| Service s selector: {?: web}", wrong: "ap", right: "app", want: "selects ap=web"},
		{input: blueGreenOf("previewService: ?") + "| Service taken ", wrong: "taken", right: "canary", want: "the Rollout other"},
		{input: canaryOf("pingPong: {pingService: stable, pongService: ?}"), wrong: "none", right: "canary", want: "pongService"},
		{input: stepOf("analysis: {"+named+"}") + "?", right: "| AnalysisTemplate a ", want: `steps[0].analysis: AnalysisTemplate "a" not`},
		{input: blueGreenOf("postPromotionAnalysis: {"+named+"}") + "?", right: "| AnalysisTemplate a ", want: "postPromotionAnalysis"},
		{input: inStep + "templates: [{templateName: a, clusterScope: ?}]", wrong: "true", right: "false", want: "ClusterAnalysisTemplate"},
		{input: inStep + "metrics: [{name: m}, {name: ?}]", wrong: "m", right: "o", want: "two metrics"},
		{input: inStep + "dryRun: [{metricName: m}, {metricName: ?}]", wrong: "m", right: "o", want: "two dryRun"},
		{input: inStep + "args: [{name: x, value: a}, {name: x, value: ?}]", wrong: "b", right: "a", want: "different values"},
		{input: inStep + "args: [{name: x, ?}]", right: "value: ''", want: `a value for the argument "x"`},
		{input: inStep + "args: [{name: x, valueFrom: {}, ?}]", wrong: "value: a", want: "both value and valueFrom"},
		{input: inStep + "metrics: [{name: m, interval: 1m, ?}]", right: "count: 3", want: "never ends"},
		{
			input: inStep + "args: [{name: x, value: '?'}], metrics: [{interval: 1m, count: '{{ args.x }}'}]",
			wrong: "0", right: "2", want: "ends",
		},
		{
			input: inStep + "args: [{name: x, value: a}], metrics: [{provider: {query: '{{args.?}}'}}]",
			wrong: "z", right: "x", want: "{{args.z}}",
		},
		{
			input: inBackground + "| AnalysisTemplate a args: [{name: x}], metrics: [{interval: 1m}]",
			right: "args: [{name: x}]", want: `"x"`,
		},
		{
			input: routedBy("nginx: {stableIngress: ?}", "") + strings.Replace(ingress, "?", "stable", 1),
			wrong: "j", right: "i", want: "not found",
		},
		{input: routedBy("nginx: {stableIngresses: [i]}", "") + ingress, wrong: "canary", right: "stable", want: "no rule for the Service"},
		{input: routedBy("alb: {ingress: i, rootService: root}", "") + ingress, wrong: "stable", right: "root", want: "no rule"},
		{input: istio("") + "?", right: "http: [{" + hosts + "}]", want: "no HTTP, TLS or TCP routes"},
		{input: istio("routes: [?]") + "http: [{name: a, " + hosts + "}, {name: b}]", wrong: "c", right: "a", want: `no HTTP route "c"`},
		{input: istio("routes: [?]") + "http: [{name: a, " + hosts + "}, {name: b}]", right: "a", want: "several HTTP routes"},
		{input: istio("routes: [?]") + "http: [{name: a, " + hosts + "}, {name: b}]", wrong: "b", right: "a", want: `Service "canary"`},
		{input: istio("tcpRoutes: [{port: ?}]") + "tcp: [{match: [{port: 1}], " + hosts + "}]", wrong: "2", right: "1", want: "tcpRoutes"},
		{
			input: istio("tlsRoutes: [?]") + "tls: [{match: [{sniHosts: [h]}], " + hosts + "}, {}]",
			right: "{sniHosts: [h]}", want: "several",
		},
		{
			input: routedBy("istio: {"+subsets+"}", "") + "| VirtualService v http: [{route: [{destination: {subset: s}}, {?}]}]",
			right: "destination: {subset: c}", want: `subset "c"`,
		},
		{input: routedBy("ambassador: {mappings: [m]}", "") + "| Mapping m ?", wrong: "weight: 5", want: "must not have a weight"},
		{input: mesh + "| VirtualRouter r routes: [{httpRoute: {action: {weightedTargets: [{}, ?]}}}]", right: "{}", want: "two weighted"},
	} {
		c.check(t, func(input string) string { return referenceProblem(t, input, "") })
	}
	if got := referenceProblem(t, stepOf("analysis: {"+named+"}"), "AnalysisTemplate"); got != "" {
		t.Errorf("an assumed template gives %q", got)
	}
}

func TestAdoptedRouterNeedsNoServices(t *testing.T) {
	table := api.NewTable()
	table.Expect(addons.Find(Group, Kind).Definition())
	spec := routedBy("istio: {virtualService: {name: v}}, managedRoutes: [{name: r}]", "setMirrorRoute: {name: r}")
	o, _, err := table.Decode([]byte("{apiVersion: " + APIVersion + ", kind: Rollout, metadata: {name: web}, spec: {" + spec + "}}"))
	if err != nil {
		t.Fatal(err)
	}
	rs := parse[appsv1.ReplicaSet](t, "spec: {"+pods+"replicas: 1, minReadySeconds: 900}")
	a := Adopt(o.(*api.Custom), []*appsv1.ReplicaSet{rs}, func(*api.Resource, string) api.Object { return nil })
	if field, err := Validate(o.(*api.Custom)); err != nil || a.DefaultStrategy || View(o).Spec.Strategy.Canary.TrafficRouting == nil {
		t.Errorf("%s: %v; %+v", field, err, a)
	}
}
