package change_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

const (
	webReady = "Deployment default/web is ready"
	rest     = "everything else exists"
)

func TestWhatMustBecomeReady(t *testing.T) {
	const mounts = "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],"
	selecting := service("selector: {app: web},")
	check(t, []row{
		{name: "a workload", app: web, steps: "apply", expect: webReady},
		{name: "an accepted workload", app: web, options: options{AcceptUnready: []string{"deployment/default/web"}}, steps: "apply"},
		{
			name: "another accepted workload", app: web, options: options{AcceptUnready: []string{"deployment/default/db"}},
			steps: "apply", expect: webReady,
		},
		{name: "a Job", app: job("name: once"), steps: "apply", expect: "Job default/once is ready"},
		{name: "a ConfigMap", app: web + configMap("name: a"), steps: "apply", expect: webReady + "; " + rest},
		{
			name: "a Service with pods", app: web + selecting,
			steps: "apply", expect: webReady + "; Service default/web has a ready endpoint",
		},
		{name: "a Service of other pods", app: web + service("selector: {app: db},"), steps: "apply", expect: webReady + "; " + rest},
		{name: "a Service without a selector", app: web + service(""), steps: "apply", expect: webReady + "; " + rest},
		{name: "a Service of no replicas", app: deployment("replicas: 0,", "") + selecting, steps: "apply", expect: webReady + "; " + rest},
		{
			name: "a Service of an accepted workload", app: web + selecting,
			options: options{AcceptUnready: []string{"deployment/default/web"}},
			steps:   "apply", expect: rest,
		},
		{
			name:  "a Service in another namespace",
			app:   workload("Deployment", "name: web, namespace: kube-system", "", "") + selecting,
			steps: "apply", expect: "Deployment kube-system/web is ready; " + rest,
		},
		{
			name: "a load balancer", app: web + service("type: LoadBalancer,"),
			steps: "apply", expect: webReady + "; Service default/web is ready",
		},
		{
			name: "a mounted claim", app: deployment("", mounts) + claim,
			steps: "apply", expect: webReady + "; PersistentVolumeClaim default/data is ready",
		},
		{name: "an unused claim", app: web + claim, steps: "apply", expect: webReady + "; " + rest},
		{name: "a claim of no replicas", app: deployment("replicas: 0,", mounts) + claim, steps: "apply", expect: webReady + "; " + rest},
		{
			name: "a CronJob", app: cronJob(""),
			steps: "apply; run default/night", expect: rest + "; CronJob default/night can run", notes: "cronjob-run-once",
		},
		{name: "a suspended CronJob", app: cronJob("suspend: true,"), steps: "apply", expect: rest},
		{name: "a suspended Job", steps: "apply", expect: rest, app: `{apiVersion: batch/v1, kind: Job, metadata: {name: j},
  spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: c, image: a}]}}}}`},
		{name: "an accepted CronJob", app: cronJob(""), options: options{AcceptUnready: []string{"cronjob/default/night"}}, steps: "apply"},
	})
}

func TestWhatComesBeforeTheObjects(t *testing.T) {
	const defined = "CustomResourceDefinition widgets.example.com is ready"
	inShop, namespace := configMap("name: a, namespace: shop"), object("v1", "Namespace", "name: shop", "")
	scaled := func(least string) string {
		return object("keda.sh/v1alpha1", "ScaledObject", "name: web", "spec: {scaleTargetRef: {name: web}, minReplicaCount: "+least+
			", triggers: [{type: prometheus, metadata: {serverAddress: 'http://p', query: q, threshold: '5'}}]}")
	}
	check(t, []row{
		{name: "a missing namespace", app: inShop, steps: "apply", expect: rest, notes: "missing-namespace"},
		{name: "a namespace before its objects", app: namespace + inShop, steps: "apply", expect: rest},
		{name: "a namespace after its objects", app: inShop + namespace, steps: "apply", expect: rest, notes: "missing-namespace"},
		{
			name: "created namespaces", app: inShop, options: options{CreateNamespaces: true},
			steps: "namespaces; accounts; apply", expect: rest,
		},
		{name: "no namespace to create", app: web, options: options{CreateNamespaces: true}, steps: "apply", expect: webReady},
		{
			name: "a policy with a binding", app: web + policyFor("apps", "deployments") + binding,
			steps: "policies; apply", expect: webReady + "; " + rest,
		},
		{name: "a policy without a binding", app: web + policyFor("apps", "deployments"), steps: "apply", expect: webReady + "; " + rest},
		{
			name: "a policy for created namespaces", app: inShop + policyFor("", "namespaces") + binding,
			options: options{CreateNamespaces: true},
			steps:   "namespaces; accounts; policies; apply", expect: rest, notes: "policies-not-applied",
		},
		{
			name: "a policy for other namespaces", app: web + policyFor("", "namespaces") + binding,
			steps: "policies; apply", expect: webReady + "; " + rest,
		},
		{name: "a definition in a file", app: web + definition, steps: "apply", expect: webReady + "; " + defined},
		{
			name: "a definition in the scenario", app: web + definition, options: options{Inline: true},
			steps: "definitions; apply", expect: webReady + "; " + defined,
		},
		{
			name: "a workload that may rest", app: web + scaled("0"),
			steps: "work for default/web; apply", expect: webReady, notes: "assumed-active",
		},
		{name: "a workload that keeps a replica", app: web + scaled("1"), steps: "apply", expect: webReady},
	})
}

func TestWhatIsNotedAboutTheFiles(t *testing.T) {
	const both = "Job default/first is ready; " + webReady
	waves := job("name: first, annotations: {argocd.argoproj.io/sync-wave: '-1'}") + web
	check(t, []row{
		{
			name: "two versions of an object", app: web, more: deployment("replicas: 2,", ""),
			steps: "apply", expect: webReady + "; " + webReady, notes: "object-given-twice",
		},
		{name: "two copies of an object", app: web, more: web, steps: "apply", expect: webReady + "; " + webReady},
		{
			name: "a hook outside of a chart", app: configMap("name: a, " + hookOf("pre-install", "")),
			steps: "apply", expect: rest, notes: "hooks-ignored",
		},
		{name: "waves without GitOps", app: waves, steps: "apply", expect: both, notes: "hooks-ignored"},
		{
			name: "a needed Secret of a running workload", app: needsSecret + "status: {availableReplicas: 1}\n",
			steps: "apply", expect: webReady + "; " + rest, notes: "server-fields-dropped; assumed-references",
		},
		{name: "a needed Secret of a new workload", app: needsSecret, steps: "apply", expect: webReady},
		{
			name: "a skipped kind in the scenario", app: web + widget, options: options{Inline: true, SkipUnknownKinds: true},
			steps: "apply", expect: webReady, notes: "kinds-skipped",
		},
		{
			name: "a named kind in the scenario", app: web + widget,
			options: options{Inline: true, AcceptInactive: []string{"Widget"}},
			steps:   "apply", expect: webReady,
		},
	})
}

var needsSecret = deployment("", "volumes: [{name: v, secret: {secretName: tls}}],")

func TestSecretsThatProgramsCreate(t *testing.T) {
	const all, rbac = webReady + "; Job default/certs is ready; " + rest, "rbac.authorization.k8s.io"
	creator := func(argument string) string {
		return object("batch/v1", "Job", "name: certs", "spec: "+jobSpec("serviceAccountName: certs,", "args: ['"+argument+"'],"))
	}
	may := func(verb string) string {
		return object(rbac+"/v1", "Role", "name: r", "rules: [{apiGroups: [''], resources: [secrets], verbs: ["+verb+"]}]") +
			object(rbac+"/v1", "RoleBinding", "name: r",
				"roleRef: {apiGroup: "+rbac+", kind: Role, name: r}\nsubjects: [{kind: ServiceAccount, name: certs, namespace: default}]")
	}
	check(t, []row{
		{
			name: "a Job that may create it", app: needsSecret + creator("") + may("create"),
			steps: "apply; programs in default; secrets of default", expect: all, notes: "assumed-secrets",
		},
		{name: "a Job that may only read it", app: needsSecret + creator("") + may("get"), steps: "apply", expect: all},
		{
			name: "a Job that names it", app: needsSecret + creator("--secret-name=tls") + may("create"),
			steps: "apply; programs in default; secrets of default", expect: all, notes: "assumed-secrets",
		},
		{
			name: "a Job that names another", app: needsSecret + creator("--secret-name=other") + may("create"),
			steps: "apply", expect: all, notes: "missing-secrets",
		},
		{
			name:  "a Secret in the manifests",
			app:   needsSecret + creator("") + may("create") + object("v1", "Secret", "name: tls", ""),
			steps: "apply", expect: all,
		},
	})
}

func TestOperatorsGetTheirSamplesWhenTheyAreReady(t *testing.T) {
	const ready = webReady + "; CustomResourceDefinition widgets.example.com is ready"
	runs := options{Programs: []string{"shop/web"}}
	check(t, []row{
		{
			name: "samples in a file of their own", app: web + definition, more: widget, options: runs,
			steps: "definitions; apply; programs; samples", expect: ready,
		},
		{name: "samples beside the operator", app: web + definition + widget, options: runs, steps: "apply", expect: ready},
		{name: "no samples", app: web + definition, options: runs, steps: "apply", expect: ready, notes: "operator-idle"},
		{name: "no program", app: web + definition, more: widget, steps: "apply", expect: ready},
	})
}

func TestChartsRunTheirHooks(t *testing.T) {
	hook := func(name, event, more string) string { return job("name: " + name + ", " + hookOf(event, more)) }
	setting := func(name, more string) string { return configMap("name: " + name + ", " + hookOf("pre-install", more)) }
	check(t, []row{
		{name: "no hooks", options: chartOf(web), steps: "apply", expect: webReady},
		{
			name: "manifests beside the chart", app: configMap("name: a"), options: chartOf(web),
			steps: "manifests; apply", expect: webReady + "; " + rest,
		},
		{
			name: "a hook before", options: chartOf(web + hook("a", "pre-install", "")),
			steps: "pre-install job default/a; pre-install job default/a succeeds; apply", expect: webReady,
		},
		{
			name: "a hook after", options: chartOf(web + hook("a", "post-install", "")),
			steps: "apply; post-install job default/a; post-install job default/a succeeds", expect: webReady,
		},
		{name: "a hook of a test", options: chartOf(web + hook("a", "test", "")), steps: "apply", expect: webReady, notes: "hooks-not-run"},
		{
			name: "hooks by name", options: chartOf(web + setting("b", "") + setting("a", "")),
			steps: "pre-install configmap default/a; pre-install configmap default/b; apply", expect: webReady + "; " + rest,
		},
		{
			name: "hooks by weight", options: chartOf(web + setting("b", "") + setting("a", "helm.sh/hook-weight: '1'")),
			steps: "pre-install configmap default/b; pre-install configmap default/a; apply", expect: webReady + "; " + rest,
		},
		{
			name: "a deleted hook", options: chartOf(web + setting("a", "helm.sh/hook-delete-policy: hook-succeeded")),
			steps: "pre-install configmap default/a; delete pre-install hooks; apply", expect: webReady,
		},
	})
}

func TestWavesWaitForEachOther(t *testing.T) {
	const both = "Job default/first is ready; " + webReady
	gitOps := options{GitOps: &gitops.Options{}}
	check(t, []row{
		{name: "without waves", app: job("name: first") + web, options: gitOps, steps: "apply", expect: both},
		{
			name: "with waves", app: job("name: first, annotations: {argocd.argoproj.io/sync-wave: '-1'}") + web, options: gitOps,
			steps: "Sync wave -1; Sync wave -1 is healthy; apply", expect: both,
		},
	})
}

func TestChangesToAnImportedCluster(t *testing.T) {
	const applied = "annotations: {kubectl.kubernetes.io/last-applied-configuration: '{}'},"
	inDefault := func(text, metadata string) string {
		return strings.Replace(text, "metadata: {", "metadata: {namespace: default, "+metadata+" ", 1)
	}
	other, fixed := inDefault(configMap("name: a"), applied), object("v1", "Secret", "name: key", "immutable: true")
	check(t, []row{
		{name: "a new object", app: web, dump: other, steps: "apply", expect: webReady, notes: "objects-matched"},
		{name: "an object that exists", app: service(""), dump: inDefault(service(""), applied), steps: "apply", notes: "objects-matched"},
		{
			name: "an object that kubectl has not applied", app: service(""), dump: inDefault(service(""), ""),
			steps: "adopt; apply", notes: "objects-matched; assumed-last-applied",
		},
		{
			name: "a namesake", app: web, dump: workload("Deployment", "name: web, namespace: shop", "", ""),
			steps: "apply", expect: webReady, notes: "name-in-other-namespace; objects-matched",
		},
		{
			name: "an immutable Secret", app: web + fixed, dump: inDefault(fixed, ""),
			steps: "apply", expect: webReady, notes: "objects-matched; immutable-kept",
		},
		{name: "only an immutable Secret", app: fixed, dump: inDefault(fixed, ""), refusal: "there is nothing to apply"},
		{
			name: "pruned", app: web, dump: other, options: options{Prune: "all"},
			steps: "apply; remove what the manifests lack", expect: webReady, notes: "objects-matched; objects-removed",
		},
		{
			name: "not selected for pruning", app: web, dump: other, options: options{Prune: "app=shop"},
			steps: "apply", expect: webReady, notes: "objects-removed; objects-matched",
		},
		{
			name: "perhaps made by a controller", app: web, dump: inDefault(configMap("name: a"), ""), options: options{Prune: "all"},
			steps: "apply", expect: webReady, notes: "objects-removed; objects-matched",
		},
		{name: "a wrong selector", app: web, dump: other, options: options{Prune: "a b c"}, refusal: "want a label selector"},
		{name: "nodes too", app: web, dump: other, options: options{Nodes: 2}, refusal: "both a number of nodes and a cluster"},
	})
}

func TestRefusals(t *testing.T) {
	check(t, []row{
		{name: "too many nodes", app: web, options: options{Nodes: format.MaxNodes + 1}, refusal: "which is Fauxkube's limit"},
		{name: "pruning without a cluster", app: web, options: options{Prune: "all"}, refusal: "--prune goes with"},
		{name: "no object", app: "# nothing\n", refusal: "no object"},
		{name: "a kind that is not served", app: web + widget, refusal: "Widget"},
		{
			name: "a skipped kind beside a workload", app: web + widget, options: options{SkipUnknownKinds: true},
			steps: "apply", expect: webReady,
		},
		{
			name: "a skipped kind that may be the workload", app: configMap("name: a") + widget,
			options: options{SkipUnknownKinds: true},
			refusal: "Widget",
		},
		{name: "no name", app: configMap("labels: {a: b}"), refusal: "has no name"},
		{name: "a generated name", app: job("generateName: once-"), refusal: "cannot use generate name with apply"},
		{
			name: "another namespace than that of -n", app: configMap("name: a, namespace: b"), options: options{Namespace: "default"},
			refusal: "namespace",
		},
		{name: "a chart without a renderer", options: options{Chart: "shop"}, refusal: "neither Helm nor RenderChart"},
	})
}
