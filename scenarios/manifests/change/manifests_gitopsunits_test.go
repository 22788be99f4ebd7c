package change_test

import (
	"strings"
	"testing"
)

type files = map[string]string

var (
	invalid   = object("v1", "Service", "name: bad, namespace: default", "spec: {type: ExternalName}")
	settings  = configMap("name: settings, namespace: default")
	aWidget   = object("example.com/v1", "Widget", "name: one, namespace: default", "")
	reader    = app("reader", "", "envFrom: [{configMapRef: {name: settings}}],")
	stuckHook = object("batch/v1", "Job", "name: migrate, annotations: {argocd.argoproj.io/hook: PreSync}",
		"spec: "+jobSpec("", "envFrom: [{configMapRef: {name: settings}}],"))
)

func TestOneFailureStaysOneFailure(t *testing.T) {
	const otherReady = "Deployment default/other is ready"
	other, tooLarge := app("other", "", ""), app("large", "", "resources: {requests: {cpu: '100'}},")
	checkRepositories(t, []repository{
		{
			name: "a stuck hook", root: application("a", "") + application("b", ""),
			files:  files{"a/all.yaml": stuckHook + settings, "b/all.yaml": other},
			causes: []string{"only the later step “application argocd/a: Sync” creates it"}, ready: otherReady,
		},
		{
			name: "a hook that gets its object from another Application", root: application("a", "") + application("b", ""),
			files: files{"a/all.yaml": stuckHook, "b/all.yaml": other + settings},
		},
		{
			name: "Argo CD applies the objects beside an invalid one", root: application("a", "") + application("b", ""),
			files:  files{"a/all.yaml": invalid + settings, "b/all.yaml": reader},
			causes: []string{"spec.externalName"}, ready: "Deployment default/reader is ready",
		},
		{
			name: "Flux applies none of them", root: kustomization("a", "") + kustomization("b", "") + kustomization("c", ""),
			files:  files{"a/all.yaml": invalid + settings, "b/all.yaml": reader, "c/all.yaml": other},
			causes: []string{"spec.externalName"}, ready: otherReady,
		},
		{
			name:   "dependsOn holds back",
			root:   kustomization("a", "wait: true,") + kustomization("b", "dependsOn: [{name: a}],") + kustomization("c", ""),
			files:  files{"a/all.yaml": tooLarge, "b/all.yaml": settings, "c/all.yaml": other},
			causes: []string{"Insufficient cpu"}, waiting: "kustomization default/b", ready: otherReady,
		},
		{
			name: "the first failure comes first", root: kustomization("a", "wait: true,") + kustomization("b", "dependsOn: [{name: a}],") +
				kustomization("c", ""),
			files:  files{"a/all.yaml": tooLarge, "b/all.yaml": settings, "c/all.yaml": invalid},
			causes: []string{"spec.externalName", "Insufficient cpu"},
		},
		{
			name: "a Service of a failed unit's pods", root: kustomization("a", "") + kustomization("b", ""),
			files: files{
				"a/all.yaml": invalid + other,
				"b/all.yaml": object("v1", "Service", "name: s, namespace: default", "spec: {selector: {app: other}, ports: [{port: 80}]}"),
			},
			causes: []string{"spec.externalName"},
		},
	})
}

func TestDefinitionsMustComeInTime(t *testing.T) {
	const late = "needs customresourcedefinition widgets.example.com"
	operator := template(definition, app("operator", "", ""))
	const firstWave = "annotations: {argocd.argoproj.io/sync-wave: '-1'}"
	skipping := "syncPolicy: {syncOptions: [SkipDryRunOnMissingResource=true]},"
	checkRepositories(t, []repository{
		{
			name: "a Kustomization with a release and its object", root: kustomization("a", ""),
			files:  files{"a/all.yaml": helmRelease("op", "default", "") + aWidget, "op/rendered.yaml": operator},
			causes: []string{late}, waiting: "helmrelease default/op",
		},
		{
			name: "the object in another Kustomization", root: kustomization("a", "") + kustomization("b", ""),
			files: files{"a/all.yaml": helmRelease("op", "default", ""), "b/all.yaml": aWidget, "op/rendered.yaml": operator},
		},
		{
			name: "dependsOn in the wrong direction", root: kustomization("a", "dependsOn: [{name: b}],") + kustomization("b", ""),
			files:  files{"a/all.yaml": definition + app("operator", "", ""), "b/all.yaml": aWidget},
			causes: []string{late}, waiting: "kustomization default/a",
		},
		{
			name: "a root Application with an object of its child", root: application("a", ""),
			files:  files{"a/all.yaml": application("b", "") + aWidget, "b/all.yaml": definition + web},
			causes: []string{late}, waiting: "application argocd/b",
		},
		{
			name: "the same without the dry run", root: application("a", skipping),
			files: files{"a/all.yaml": application("b", "") + aWidget, "b/all.yaml": definition + web},
		},
		{
			name: "a release with a definition and its object", root: helmRelease("op", "default", ""),
			files:   files{"op/rendered.yaml": template(definition, aWidget, web)},
			refusal: "move widgets.example.com to the folder crds",
		},
		{
			name: "the definition in crds", root: helmRelease("op", "default", ""),
			files: files{"op/rendered.yaml": inCRDs(definition) + template(aWidget, web)},
		},
		{
			name: "Argo CD moves a definition before its object", root: application("a", ""),
			files: files{"a/all.yaml": web + definition + strings.Replace(aWidget, "name: one", "name: one, "+firstWave, 1)},
		},
		{
			name:   "its own definition, which a later release has too",
			root:   helmRelease("a", "default", "") + helmRelease("op", "default", "dependsOn: [{name: a}],"),
			files:  files{"a/rendered.yaml": template(definition, aWidget, web), "op/rendered.yaml": operator},
			causes: []string{late}, waiting: "helmrelease default/op",
		},
		{
			name: "releases that race", root: helmRelease("shop", "default", "") + helmRelease("op", "default", ""),
			files: files{"op/rendered.yaml": operator, "shop/rendered.yaml": template(aWidget)},
			note:  "assumed-definition",
		},
	})
}

func TestArgoCDAppliesClientSide(t *testing.T) {
	padding := strings.Repeat("x", 300_000)
	large := map[string]string{
		"a ConfigMap":  object("v1", "ConfigMap", "name: large", "data: {text: "+padding+"}"),
		"a definition": strings.Replace(definition, "type: object,", "type: object, description: "+padding+",", 1),
	}
	for name, text := range large {
		source := files{"a/all.yaml": web + text}
		checkRepositories(t, []repository{
			{name: name, root: application("a", ""), files: source, causes: []string{"Too long"}},
			{name: name + " server-side", root: application("a", "syncPolicy: {syncOptions: [ServerSideApply=true]},"), files: source},
			{name: name + " replaced", root: application("a", "syncPolicy: {syncOptions: [Replace=true]},"), files: source},
		})
	}
}

func TestFluxLimitsItsReleases(t *testing.T) {
	slow := files{"a/rendered.yaml": template(app("slow", "", "readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 420},"))}
	nested := func(more string) files {
		release := helmRelease("a", "shop", "install: {createNamespace: true},")
		return files{"k/all.yaml": release + more, "a/rendered.yaml": template(web)}
	}
	checkRepositories(t, []repository{
		{name: "slower than the default", root: helmRelease("a", "default", ""), files: slow, causes: []string{"initialDelaySeconds"}},
		{
			name: "a retry begins anew", root: helmRelease("a", "default", "install: {remediation: {retries: 3}},"), files: slow,
			causes: []string{"initialDelaySeconds"},
		},
		{name: "a longer timeout", root: helmRelease("a", "default", "timeout: 10m,"), files: slow},
		{name: "no wait", root: helmRelease("a", "default", "install: {disableWait: true},"), files: slow},
		{name: "a retry that resumes", root: helmRelease("a", "default", "install: {strategy: {name: RetryOnFailure}},"), files: slow},
		{
			name: "its own namespace is missing", root: kustomization("k", ""), files: nested(""),
			causes: []string{"shop"}, waiting: "helmrelease shop/a",
		},
		{name: "its own namespace is there", root: kustomization("k", ""), files: nested(object("v1", "Namespace", "name: shop", ""))},
		{
			name: "an object twice", root: helmRelease("a", "default", ""),
			files:   files{"a/rendered.yaml": template(web, settings, settings)},
			refusal: "configmap default/settings twice",
		},
		{
			name: "a hook without a name", root: helmRelease("a", "default", ""),
			files:   files{"a/rendered.yaml": template(web, job("generateName: a-, "+hookOf("pre-install", "")))},
			refusal: "resource name may not be empty",
		},
	})
}

// creatingShop returns an Application that creates its namespace, shop.
func creatingShop(name string) string {
	text := application(name, "syncPolicy: {syncOptions: [CreateNamespace=true]},")
	return strings.Replace(text, "namespace: default", "namespace: shop", 1)
}

func TestApplicationsShareANamespace(t *testing.T) {
	var root string
	source := files{}
	for _, name := range []string{"a", "b", "c"} {
		root += creatingShop(name)
		source[name+"/all.yaml"] = workload("Deployment", "name: "+name, "", "")
	}
	checkRepositories(t, []repository{{name: "each creates it", root: root, files: source, ready: "Deployment shop/c is ready"}})
}

func TestWhatAUnitNeedsMustComeFirst(t *testing.T) {
	const variables, after = "postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]},", "dependsOn: [{name: a}],"
	other, shop := app("other", "", ""), object("v1", "Namespace", "name: shop", "")
	checks := func(name string) string {
		return kustomization("a", "healthChecks: [{kind: Deployment, name: "+name+"}],")
	}
	inShop := workload("Deployment", "name: web, namespace: shop", "", "")
	checkRepositories(t, []repository{
		{
			name: "variables from a later unit", root: kustomization("a", variables) + kustomization("b", after),
			files: files{"a/all.yaml": other, "b/all.yaml": settings}, refusal: "only kustomization default/b applies that",
		},
		{
			name:    "secret variables from a later unit",
			root:    kustomization("a", strings.Replace(variables, "ConfigMap", "Secret", 1)) + kustomization("b", after),
			files:   files{"a/all.yaml": other, "b/all.yaml": object("v1", "Secret", "name: settings, namespace: default", "")},
			refusal: "only kustomization default/b applies that",
		},
		{
			name: "variables from another unit", root: kustomization("a", variables) + kustomization("b", ""),
			files: files{"a/all.yaml": other, "b/all.yaml": settings},
		},
		{
			name: "a namespace from a later unit", root: kustomization("a", "") + kustomization("b", after),
			files:  files{"a/all.yaml": inShop, "b/all.yaml": shop},
			causes: []string{"needs namespace shop"}, waiting: "kustomization default/b",
		},
		{
			name: "a namespace from another unit", root: kustomization("a", "") + kustomization("b", ""),
			files: files{"a/all.yaml": inShop, "b/all.yaml": shop},
		},
		{name: "a misspelled health check", root: checks("ohter"), files: files{"a/all.yaml": other}, refusal: "nothing creates"},
		{name: "a health check", root: checks("other"), files: files{"a/all.yaml": other}},
	})
}

func TestWhatAReleaseWaitsForAndTakesOver(t *testing.T) {
	class := func(mode string) string {
		return object("storage.k8s.io/v1", "StorageClass", "name: disks", "provisioner: ebs.csi.aws.com\nvolumeBindingMode: "+mode)
	}
	unused := files{"a/rendered.yaml": template(web, strings.Replace(claim, "spec: {", "spec: {storageClassName: disks, ", 1))}
	shared := files{"a/rendered.yaml": template(web, settings)}
	checkRepositories(t, []repository{
		{
			name: "a claim that waits for a pod", root: class("WaitForFirstConsumer") + helmRelease("a", "default", ""), files: unused,
			causes: []string{"persistentvolumeclaim default/data"},
		},
		{name: "a claim that is bound at once", root: class("Immediate") + helmRelease("a", "default", ""), files: unused},
		{
			name: "a missing storageNamespace", root: helmRelease("a", "default", "storageNamespace: helm,"), files: shared,
			causes: []string{"helm"},
		},
		{
			name: "a storageNamespace", files: shared,
			root: object("v1", "Namespace", "name: helm", "") + helmRelease("a", "default", "storageNamespace: helm,"),
		},
		{name: "an object of others", root: settings + helmRelease("a", "default", ""), files: shared},
		{
			name:  "the same with disableTakeOwnership",
			root:  settings + helmRelease("a", "default", "install: {disableTakeOwnership: true},"),
			files: shared, refusal: "Helm refuses configmap default/settings",
		},
	})
}
