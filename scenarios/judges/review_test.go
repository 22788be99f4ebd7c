package judges

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	jt "github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

func service(spec string) string { return jt.Manifest("v1", "Service", "web", "spec: {"+spec+"}") }

func budgetManifest(name, spec string) string {
	return jt.Manifest("policy/v1", "PodDisruptionBudget", name, "spec: {"+spec+"}")
}

func quota(hard string) string {
	return jt.Manifest("v1", "ResourceQuota", "limit", "spec: {hard: {"+hard+"}}")
}

func ingressTo(backend string) string {
	return jt.Manifest("networking.k8s.io/v1", "Ingress", "web", "spec: {defaultBackend: {service: {"+backend+"}}}")
}

// spread returns a Deployment that must spread the pods with a label over a key.
func spread(key, label string) string {
	const rule = "maxSkew: 1, whenUnsatisfiable: DoNotSchedule"
	constraint := "{" + rule + ", topologyKey: " + key + ", labelSelector: {matchLabels: {app: " + label + "}}}"
	return jt.Deployment(jt.Container("web", "") + ", topologySpreadConstraints: [" + constraint + "]")
}

const (
	selectsWeb = "selector: {app: web}, "
	protects   = "selector: {matchLabels: {app: web}}, "
	listens    = "ports: [{name: http, containerPort: 8080}]"
	// twice are two containers. The port of the second must follow.
	twice = "containers: [{name: a, image: web, ports: [{containerPort: 80}]}, {name: b, image: web, ports: [{containerPort: "
)

var (
	web    = jt.Deployment(jt.Container("web", listens))
	served = service(selectsWeb + "ports: [{port: 80, targetPort: http}]")
)

// reviewCase has the objects of a run, and what the review finds at its end.
type reviewCase struct {
	name      string
	manifests []string
	// deletesWeb deletes the Deployment web before the end. isObsolete says that a new version of the manifests lacks it.
	deletesWeb, isObsolete bool
	assumesAddOns          bool
	accepted               []*api.Resource
	tolerated              string
	findings, notes        string
}

func (c reviewCase) check(t *testing.T) {
	cluster := jt.NewCluster(t)
	i := NewInactive(cluster.Cluster, cluster.Now, c.accepted, nil)
	i.SetObsolete(func(api.Object) bool { return c.isObsolete })
	if c.assumesAddOns {
		i.AssumeAddOns()
	}
	cluster.Follow(i.Commit)
	cluster.Create(c.manifests...)
	cluster.Wait(30 * time.Second)
	if c.deletesWeb {
		cluster.Delete(api.Deployments, "web")
		cluster.Wait(30 * time.Second)
	}
	findings, notes := i.Report(NewTolerated(cluster.Store(), c.patterns(t)))
	if jt.Findings(findings) != c.findings || jt.Notes(notes) != c.notes {
		t.Errorf("got %q and the notes %q, want %q and %q: %v %v",
			jt.Findings(findings), jt.Notes(notes), c.findings, c.notes, findings, notes)
	}
}

func (c reviewCase) patterns(t *testing.T) []Pattern {
	if c.tolerated == "" {
		return nil
	}
	pattern, err := ParsePattern(c.tolerated, nil)
	if err != nil {
		t.Fatal(err)
	}
	return []Pattern{pattern}
}

func TestServices(t *testing.T) {
	const selectsNothing = "ineffective Service SelectsNothing"
	for _, c := range []reviewCase{
		{name: "with pods", manifests: []string{web, served}},
		{name: "without pods", manifests: []string{served}, findings: selectsNothing},
		{name: "without pods, accepted", manifests: []string{served}, tolerated: "service/default/web"},
		{name: "misspelt", manifests: []string{web, service("selector: {app: wbe}, ports: [{port: 80}]")}, findings: selectsNothing},
		{name: "scaled to zero", manifests: []string{jt.Workload("Deployment", "replicas: 0", jt.Container("web", listens)), served}},
		{name: "without a selector", manifests: []string{service("ports: [{port: 80}]")}, findings: "ineffective Service NoSelector"},
		{name: "workload deleted", manifests: []string{web, served}, deletesWeb: true, notes: "workload-deleted"},
		{
			name: "workload dropped by a new version", manifests: []string{web, served}, deletesWeb: true, isObsolete: true,
			findings: selectsNothing,
		},
		{
			name: "unknown name of a port", manifests: []string{web, service(selectsWeb + "ports: [{port: 80, targetPort: https}]")},
			findings: "ineffective Service UnknownPort",
		},
		{
			name:      "one of two ports is unknown",
			manifests: []string{web, service(selectsWeb + "ports: [{name: a, port: 8080}, {name: b, port: 81, targetPort: b}]")},
			notes:     "unknown-port",
		},
		{name: "undeclared number", manifests: []string{web, service(selectsWeb + "ports: [{port: 80}]")}, notes: "undeclared-port"},
		{name: "declared number", manifests: []string{web, service(selectsWeb + "ports: [{port: 8080}]")}},
	} {
		t.Run(c.name, c.check)
	}
}

func TestBudgetsAndQuotas(t *testing.T) {
	allowsOne := protects + "maxUnavailable: 1"
	for _, c := range []reviewCase{
		{name: "allows an eviction", manifests: []string{web, budgetManifest("a", allowsOne)}},
		{name: "allows none", manifests: []string{web, budgetManifest("a", protects+"minAvailable: 2")}, notes: "budget-blocks-drains"},
		{name: "without pods", manifests: []string{budgetManifest("a", allowsOne)},
			findings: "ineffective PodDisruptionBudget SelectsNothing"},
		{name: "workload deleted", manifests: []string{web, budgetManifest("a", allowsOne)}, deletesWeb: true},
		{
			name: "without a selector", manifests: []string{web, budgetManifest("a", "maxUnavailable: 1")},
			findings: "ineffective PodDisruptionBudget NoSelector",
		},
		{name: "two for one pod", manifests: []string{web, budgetManifest("a", allowsOne), budgetManifest("b", allowsOne)},
			notes: "budgets-overlap"},
		{name: "quota reached", manifests: []string{web, quota("count/deployments.apps: 1")}},
		{
			name: "quota exceeded", manifests: []string{web, quota("count/deployments.apps: 0")},
			findings: "ineffective ResourceQuota QuotaExceeded",
		},
	} {
		t.Run(c.name, c.check)
	}
}

func TestWorkloads(t *testing.T) {
	plain := jt.Container("web", "")
	probed := func(port string) string {
		return jt.Deployment(jt.Container("web", listens+", livenessProbe: {tcpSocket: {port: "+port+"}}"))
	}
	for _, c := range []reviewCase{
		{name: "spread over nodes", manifests: []string{spread("kubernetes.io/hostname", "web")}},
		{
			name: "spread of other pods", manifests: []string{spread("kubernetes.io/hostname", "wbe")},
			findings: "ineffective Deployment SelectsNothing",
		},
		{
			name: "spread over an unknown key", manifests: []string{spread("hostname", "web")},
			findings: "ineffective Deployment UnknownTopologyKey",
		},
		{name: "probe of a port", manifests: []string{probed("http")}},
		{name: "probe of an unknown port", manifests: []string{probed("https")}, findings: "ineffective Deployment InvalidHandler"},
		{name: "two ports", manifests: []string{jt.Deployment(twice + "81}]}]")}},
		{name: "one port twice", manifests: []string{jt.Deployment(twice + "80}]}]")}, findings: "ineffective Deployment PortInUse"},
		{name: "DaemonSet", manifests: []string{jt.Workload("DaemonSet", "", plain)}},
		{
			name: "DaemonSet without nodes", manifests: []string{jt.Workload("DaemonSet", "", plain+", nodeSelector: {disk: other}")},
			findings: "ineffective DaemonSet NoNodes",
		},
		{
			name: "StatefulSet without its Service", manifests: []string{jt.Workload("StatefulSet", "serviceName: db", plain)},
			notes: "no-governing-service",
		},
		{name: "suspended Job", manifests: []string{jt.Job("work", "suspend: true")}, notes: "never-ran"},
		{name: "CronJob that is not due", manifests: []string{jt.CronJob("work", `schedule: "0 12 * * *"`)}, notes: "never-ran"},
	} {
		t.Run(c.name, c.check)
	}
}

// The Ingresses have no class, which gives the note route-unchecked.
func TestIngresses(t *testing.T) {
	routed := []string{web, served, ingressTo("name: web, port: {number: 80}")}
	closed := jt.Manifest("networking.k8s.io/v1", "NetworkPolicy", "closed", "spec: {podSelector: {}, policyTypes: [Ingress]}")
	for _, c := range []reviewCase{
		{name: "without a controller", manifests: routed, findings: "inactive Ingress"},
		{name: "accepted", manifests: routed, accepted: []*api.Resource{api.Ingresses}, notes: "inactive"},
		{name: "reaches pods", manifests: routed, assumesAddOns: true, notes: "route-unchecked, route-reaches-pods"},
		{
			name: "missing Service", manifests: []string{ingressTo("name: web, port: {number: 80}")}, assumesAddOns: true,
			findings: "ineffective Ingress NoBackend", notes: "route-unchecked",
		},
		{
			name: "closed port", assumesAddOns: true,
			manifests: []string{web, service(selectsWeb + "ports: [{port: 80}]"), ingressTo("name: web, port: {number: 80}")},
			findings:  "ineffective Ingress PortClosed", notes: "undeclared-port, route-unchecked",
		},
		{
			name: "denied by a policy", manifests: append([]string{closed}, routed...), assumesAddOns: true,
			findings: "ineffective Ingress DeniedByPolicy", notes: "route-unchecked, policies-not-enforced",
		},
	} {
		t.Run(c.name, c.check)
	}
}
