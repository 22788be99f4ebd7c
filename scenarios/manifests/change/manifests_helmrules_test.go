package change_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// deployedBy returns the options for a chart that a major version of Helm deploys as the release shop.
func deployedBy(major int, text string) options {
	return options{Chart: "shop", Helm: func(manifests.ChartRequest) (manifests.RenderedChart, error) {
		return manifests.RenderedChart{Manifests: []byte(text), Release: "shop", HelmMajor: major}, nil
	}}
}

// Helm deletes such a definition, so a project must not skip its chart as unchanged.
func TestADefinitionThatMovesToCRDsDiffers(t *testing.T) {
	old := deployedBy(4, template(definition, web))
	old.Chart = t.TempDir()
	version := change.OldVersion{Path: func(path string) string { return path }, Options: &old}
	if !scenarios.SameObjects(nil, old, version) {
		t.Error("the chart differs from itself")
	}
	moved := deployedBy(4, inCRDs(definition)+template(web))
	moved.Chart = old.Chart
	if scenarios.SameObjects(nil, moved, version) {
		t.Error("the move is no difference")
	}
}

func TestWhatHelmRefuses(t *testing.T) {
	const all, foreign = webReady + "; " + rest, "exist with other ownership metadata"
	const defined = "CustomResourceDefinition widgets.example.com is ready"
	nameless := func(policy string) string {
		return template(web, configMap("generateName: a-, "+hookOf("pre-install", policy)))
	}
	inShop := func(major int, creates bool) options {
		o := deployedBy(major, template(object("v1", "Namespace", "name: shop", ""), web))
		o.Namespace, o.CreateNamespaces = "shop", creates
		return o
	}
	owned := configMap("name: a, labels: {app.kubernetes.io/managed-by: Helm}, " +
		"annotations: {meta.helm.sh/release-name: shop, meta.helm.sh/release-namespace: default}")
	weighted := func(text, weight string) string {
		return strings.Replace(text, "metadata: {", "metadata: {"+hookOf("pre-install", "helm.sh/hook-weight: '"+weight+"'")+", ", 1)
	}
	account, kept := object("v1", "ServiceAccount", "name: default", ""), nameless("helm.sh/hook-delete-policy: hook-failed")
	lateHook := object("example.com/v1", "Widget", "name: one, "+hookOf("post-install", ""), "")
	withMap := deployedBy(4, template(web, configMap("name: a")))
	check(t, []row{
		{name: "an object of -f", app: configMap("name: a"), options: withMap, refusal: foreign},
		{name: "another object of -f", app: configMap("name: b"), options: withMap, steps: "manifests; apply", expect: all},
		{name: "an object of -f for the release", app: owned, options: withMap, steps: "manifests; apply", expect: all},
		{name: "the default account", options: deployedBy(4, template(web, account)), refusal: foreign},
		{name: "its own namespace", options: inShop(4, false), refusal: foreign},
		{name: "its own namespace with Helm 3", options: inShop(3, true), refusal: foreign},
		{name: "its own namespace with Helm 4", options: inShop(4, true), steps: "apply", expect: "Deployment shop/web is ready; " + rest},
		{name: "an object twice with Helm 3", options: deployedBy(3, template(web, settings, settings)), refusal: "twice"},
		{name: "an object twice with Helm 4", options: deployedBy(4, template(web, settings, settings)), steps: "apply", expect: all},
		{name: "a hook without a name", options: deployedBy(4, kept), refusal: "may not be empty"},
		{name: "one that Helm 3 deletes first", options: deployedBy(3, nameless("")), refusal: "may not be empty"},
		{name: "a definition beside its object", options: deployedBy(4, template(definition, widget, web)), refusal: "folder crds"},
		{
			name: "a definition in crds", options: deployedBy(4, inCRDs(definition)+template(widget, web)),
			steps: "definitions; apply", expect: defined + "; " + webReady,
		},
		{
			name: "a definition after its hook", refusal: "folder crds",
			options: deployedBy(4, template(web, weighted(definition, "5"), weighted(widget, "1"))),
		},
		{
			name:    "a definition for a later hook",
			options: deployedBy(4, template(definition, web, lateHook)),
			steps:   "definitions; apply; post-install widget default/one", expect: defined + "; " + webReady,
		},
	})
	s := row{options: deployedBy(3, kept)}.scenario(t)
	equal(t, "steps of a hook that Helm 3 only creates", len(s.Spec.Steps), 2)
}

func TestHelmStepsDoNotTakeOver(t *testing.T) {
	for name, refused := range map[string]bool{"a": true, "b": false} {
		s := &scenarios.Scenario{Read: func(string) ([]byte, error) { return nil, nil }}
		s.Metadata.Name = "takeover"
		s.Spec.Steps = []format.Step{
			{Do: steps.Kubectl{Commands: []string{"create configmap " + name}}},
			{Do: steps.Helm{Chart: "shop.tgz"}},
		}
		err := scenarios.ExpandCharts(s, deployedBy(4, template(web, configMap("name: a"))).Helm)
		if refused != (err != nil) || refused && !strings.Contains(err.Error(), "configmap default/a (of no release)") {
			t.Errorf("after the ConfigMap %s, the error is %v", name, err)
		}
	}
}

func TestAnUpgradeDoesNotTakeOverAHook(t *testing.T) {
	s := &scenarios.Scenario{Read: func(string) ([]byte, error) { return nil, nil }}
	s.Metadata.Name = "takeover"
	s.Spec.Steps = []format.Step{{Do: steps.Helm{Chart: "1.tgz"}}, {Do: steps.Helm{Chart: "2.tgz"}}}
	err := scenarios.ExpandCharts(s, func(r manifests.ChartRequest) (manifests.RenderedChart, error) {
		if len(r.Installed) == 0 {
			return deployedBy(4, template(web, configMap("name: a, "+hookOf("pre-install", "")))).Helm(r)
		}
		return deployedBy(4, template(web, configMap("name: a"))).Helm(r)
	})
	if err == nil || !strings.Contains(err.Error(), "configmap default/a (of no release)") {
		t.Errorf("the error is %v", err)
	}
}

func TestAnUpgradeRemovesADefinition(t *testing.T) {
	const owner = "labels: {app.kubernetes.io/managed-by: Helm}, " +
		"annotations: {meta.helm.sh/release-name: shop, meta.helm.sh/release-namespace: default}, "
	dump := strings.ReplaceAll(definition+settings, "metadata: {name", "metadata: {"+owner+"name")
	for text, removes := range map[string]bool{template(web, settings): true, template(web, settings, definition): false} {
		s := row{dump: dump, options: deployedBy(4, text)}.scenario(t)
		last := s.Spec.Steps[len(s.Spec.Steps)-1]
		equal(t, "removes it", strings.Contains(commandsOf(t, s, last.Name), "widgets.example.com"), removes)
	}
}

func TestAChartsNamespaceComesBeforeItsApplications(t *testing.T) {
	child := creatingShop("a")
	o := deployedBy(4, template(web, child))
	o.Namespace, o.GitOps = "shop", &gitops.Options{Skip: []string{"remote"}}
	s := row{options: o}.scenario(t)
	equal(t, "the first command", commandsOf(t, s, s.Spec.Steps[0].Name), "create namespace shop")
}
