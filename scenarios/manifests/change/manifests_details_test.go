package change_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

func TestConditionsAndTheirTimes(t *testing.T) {
	app := web + service("selector: {app: web},") + job("name: once") + configMap("name: a") + configMap("name: b")
	for _, given := range []time.Duration{0, time.Minute} {
		within := format.Duration(given)
		if given == 0 {
			within = format.Duration(10 * time.Minute)
		}
		const stable = format.Duration(30 * time.Second)
		want := []format.Expectation{
			{Eventually: "ready(get('Deployment', 'default/web'))", Within: within, Stable: stable},
			{
				Eventually: "ready(get('Service', 'default/web')) && list('EndpointSlice', 'default', 'kubernetes.io/service-name=web')" +
					".exists(s, s.endpoints.exists(e, e.conditions.ready))",
				Within: within, Stable: stable,
			},
			{Eventually: "ready(get('Job', 'default/once'))", Within: within},
			{Eventually: "exists('ConfigMap', 'default/a') && exists('ConfigMap', 'default/b')", Stable: stable},
		}
		s := row{app: app, options: options{Within: given}}.scenario(t)
		if len(s.Spec.Expect) != len(want) {
			t.Fatalf("the expectations are %+v", s.Spec.Expect)
		}
		for i, e := range s.Spec.Expect {
			want[i].Name, want[i].After.Step, want[i].Extensible = e.Name, "apply", given == 0
			equal(t, e.Name, e, want[i])
		}
		equal(t, "the timeout may be extended", s.TimeoutExtensible, given == 0)
	}
}

func TestTheClusterOfManifests(t *testing.T) {
	pool := object("karpenter.sh/v1", "NodePool", "name: p", "spec: {template: {spec: {nodeClassRef: {group: karpenter.k8s.aws, "+
		"kind: EC2NodeClass, name: c}, requirements: [{key: topology.kubernetes.io/zone, operator: In, values: [z2, z1]}]}}}")
	for _, c := range []struct {
		row
		nodes               int
		zones               []string
		isDefault, external bool
	}{
		{row: row{name: "the default", app: web}, nodes: 3, zones: format.DefaultPool.Zones, isDefault: true},
		{row: row{name: "given nodes", app: web, options: options{Nodes: 7}}, nodes: 7, zones: format.DefaultPool.Zones},
		{row: row{name: "Karpenter's zones", app: web + pool}, nodes: 3, zones: []string{"z1", "z2"}, isDefault: true},
		{
			row:   row{name: "an external control plane", app: web, options: options{ExternalControlPlane: true}},
			nodes: 3, zones: format.DefaultPool.Zones, isDefault: true, external: true,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := c.scenario(t)
			equal(t, "nodes", s.Spec.Cluster.NodePools[0].Count, c.nodes)
			equal(t, "zones", fmt.Sprint(s.Spec.Cluster.NodePools[0].Zones), fmt.Sprint(c.zones))
			equal(t, "default nodes", s.DefaultNodes, c.isDefault)
			equal(t, "external", s.Spec.Cluster.ControlPlane.External, c.external)
		})
	}
}

func TestCommands(t *testing.T) {
	old := workload("Deployment", "name: old, namespace: default", "", "")
	for _, c := range []struct {
		row
		step, want string
	}{
		{row: row{app: web, more: claim}, step: "apply", want: "apply -f app.yaml -f more.yaml"},
		{row: row{app: web, options: options{Namespace: "a", Recursive: true}}, step: "apply", want: "apply -n a -f app.yaml -R"},
		{row: row{app: web, options: options{Inline: true}}, step: "apply", want: "apply -f -"},
		{row: row{app: definition, options: options{Inline: true}}, step: "apply", want: "apply -f - --server-side"},
		{row: row{app: cronJob("")}, step: "run default/night", want: "create job night-now -n default --from=cronjob/night"},
		{row: row{app: web, options: options{Namespace: "a", CreateNamespaces: true}}, step: "namespaces", want: "create namespace a"},
		{
			row:  row{app: web, dump: old, options: options{Prune: "all"}},
			step: "remove what the manifests lack", want: "delete deployments.apps old -n default --ignore-not-found --wait=false",
		},
	} {
		equal(t, c.step, commandsOf(t, c.scenario(t), c.step), c.want)
	}
}

func TestOnlyTheUsersObjectsAreAppliedAgain(t *testing.T) {
	chart := chartOf(web + definition)
	chart.Retry = true
	for _, c := range []struct {
		row
		retried string
	}{
		{row: row{app: web}},
		{row: row{app: web, options: options{Retry: true}}, retried: "apply"},
		{row: row{app: web, options: options{Programs: []string{"shop/web"}}}, retried: "apply"},
		{row: row{app: web, options: options{Programs: []string{"shop/other"}}}},
		{row: row{app: claim, options: chart}, retried: "manifests apply"},
	} {
		var retried []string
		for _, step := range c.scenario(t).Spec.Steps {
			if step.Retry && step.Within > 0 {
				retried = append(retried, step.Name)
			}
		}
		equal(t, "retried", strings.Join(retried, " "), c.retried)
	}
}

func TestObjectsWaitUntilPoliciesApply(t *testing.T) {
	s := row{app: web + policyFor("apps", "deployments") + binding}.scenario(t)
	equal(t, "after", stepOf(t, s, "apply").After, format.After{Step: "policies", Pause: format.Duration(time.Second)})
}

func TestStarters(t *testing.T) {
	const restarts, stays, unprotected = "apply; ready; restart", "; Deployment default/web stays available", "availability-not-expected"
	const defined = "; CustomResourceDefinition widgets.example.com is ready"
	for _, r := range []row{
		{name: "a rolling update", app: web, steps: restarts, expect: webReady + stays},
		{name: "recreation", app: deployment("strategy: {type: Recreate},", ""), steps: restarts, expect: webReady, notes: unprotected},
		{
			name: "all unavailable", app: deployment("replicas: 2, strategy: {rollingUpdate: {maxUnavailable: 2}},", ""),
			steps: restarts, expect: webReady, notes: unprotected,
		},
		{name: "paused", app: deployment("paused: true,", ""), steps: "apply", expect: webReady},
		{name: "no replicas", app: deployment("replicas: 0,", ""), steps: "apply", expect: webReady},
		{
			name: "one member", app: workload("StatefulSet", "name: db", "", ""),
			steps: restarts, expect: "StatefulSet default/db is ready", notes: unprotected,
		},
		{
			name: "two members", app: workload("StatefulSet", "name: db", "replicas: 2,", ""),
			steps: restarts, expect: "StatefulSet default/db is ready; StatefulSet default/db stays available",
		},
		{name: "a policy", app: web + policyFor("apps", "deployments") + binding, steps: restarts, expect: webReady + "; " + rest + stays},
		{name: "a definition", app: web + definition, steps: "definitions; established; " + restarts, expect: webReady + defined + stays},
		{
			name: "samples", app: web + definition, more: widget, options: options{Programs: []string{"shop/web"}},
			steps: "definitions; established; apply; programs; samples; ready; restart", expect: webReady + defined + stays,
		},
	} {
		t.Run(r.name, func(t *testing.T) {
			files, o := r.inputs(t)
			all, err := compose.Starters(files, o, ".")
			if err != nil {
				t.Fatal(err)
			}
			r.compare(t, all[0])
			apply := stepOf(t, all[0], "apply")
			equal(t, "the command", commandsOf(t, all[0], "apply"), "apply -f app.yaml")
			equal(t, "the manifest and the step before", apply.Manifest+apply.After.Step, "")
		})
	}
}

// The step that writes a release's objects gets the name of the helm step, whatever that is.
func TestHelmStepsKeepTheirNames(t *testing.T) {
	for _, name := range []string{"install", "apply", "definitions"} {
		s := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}
		s.Metadata.Name = "chart"
		_, o := row{app: "a chart"}.inputs(t)
		s.Read = o.Read
		s.Spec.Steps = []format.Step{{Name: name, Do: steps.Helm{Chart: "app.yaml"}}}
		err := scenarios.ExpandCharts(s, func(manifests.ChartRequest) (manifests.RenderedChart, error) {
			return manifests.RenderedChart{Release: "shop", Manifests: []byte(definition + web)}, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		row{steps: name + ": definitions; " + name}.compare(t, s)
	}
}
