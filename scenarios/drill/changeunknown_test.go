package drill

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// changeOfKustomizations returns the change between the kustomizations at the roots of two trees. Remote parts are skipped.
func changeOfKustomizations(t *testing.T, old, present tree) (*scenarios.Scenario, error) {
	t.Helper()
	oldRoot, root := old.write(t), present.write(t)
	options := manifests.Options{Kustomizations: []string{root}, GitOps: &gitops.Options{Skip: []string{"remote"}}}
	inOld := func(path string) string { return strings.Replace(path, root, oldRoot, 1) }
	return scenarios.FromChange(nil, options, change.OldVersion{Name: "main", Path: inOld})
}

func kustomized(text string) tree {
	return tree{"kustomization.yaml": "resources: [app.yaml]", "app.yaml": text}
}

func TestANewCustomKindIsNotJudged(t *testing.T) {
	const reason = "the manifests do not define its kind"
	checkChanges(t, []changeCase{
		{name: "first kind", old: plain(shop), present: plain(shop + widget), says: reason},
		{name: "further kind", old: plain(shop + widget), present: plain(shop + widget + with(widget, "Widget", "Gadget")), says: reason},
		{name: "in a unit", old: withFlux(pruning, shop), present: withFlux(pruning, shop+widget), says: reason},
		{name: "beside harm", old: plain(shop), present: plain(with(shop, "8080", "9090") + widget), want: []string{"service-cut-off"}},
	})
}

func TestANewKindThatLooksLikeAMistakeIsAnError(t *testing.T) {
	const definition = `
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: things.example.com},
  spec: {group: example.com, scope: Namespaced, names: {kind: Thing, plural: things},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`
	for name, c := range map[string]struct{ old, added string }{
		"misspelled group": {"", with(widget, "example.com", "networking.k8s.oi", "Widget", "Ingress")},
		"built-in group":   {"", with(widget, "example.com", "networking.k8s.io")},
		"defined group":    {definition, widget},
		"old version":      {"", with(widget, "example.com/v1", "cert-manager.io/v1alpha2", "Widget", "Certificate")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := changeOfKustomizations(t, kustomized(shop+c.old), kustomized(shop+c.old+c.added))
			if err == nil || !strings.Contains(err.Error(), "no matches for kind") {
				t.Errorf("got %v, want an error about the kind", err)
			}
		})
	}
}

// These objects have kinds that the table of products knows.
var (
	pgCluster  = with(widget, "example.com", "postgresql.cnpg.io", "Widget", "Cluster")
	sopsSecret = with(widget, "example.com", "isindir.github.com", "Widget", "SopsSecret", "size: 1", "secretTemplates: [{name: login}]")
)

func TestOperatorsAndSkippedChartsMayCreateWhatAChangeNeeds(t *testing.T) {
	const secret = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: w-app, namespace: default}}"
	const monitor = "\n---\n{apiVersion: monitoring.coreos.com/v1, kind: PodMonitor, metadata: {name: w}, spec: {selector: {}}}"
	reads := func(name string) string { return with(shop, "env: []", "envFrom: [{secretRef: {name: "+name+"}}]") }
	vault := with(widget, "example.com", "secrets.hashicorp.com", "Widget", "VaultStaticSecret", "size: 1", "destination: {name: login}")
	withClass := func(name string) tree {
		claim := "\n---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: default},\n" +
			"  spec: {storageClassName: " + name + ", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"
		if name == "" {
			claim = ""
		}
		return withSecondUnit(withFlux(pruning, shop+claim), "prune: true, suspend: true, targetNamespace: rook-ceph", settings)
	}
	for name, c := range map[string]struct {
		old, present tree
		// creator is empty if the change must fail.
		creator string
	}{
		"named after it":    {plain(shop), plain(reads("w-app") + pgCluster), "cluster/w"},
		"named in a field":  {plain(shop), plain(reads("login") + vault), "vaultstaticsecret/w"},
		"taken over":        {plain(reads("w-app") + secret), plain(reads("w-app") + pgCluster), "cluster/w"},
		"class":             {withClass(""), withClass("ceph-block"), "kustomization/"},
		"another name":      {plain(shop), plain(reads("web") + pgCluster), ""},
		"another namespace": {plain(shop), plain(reads("w-app") + with(pgCluster, "name: w", "name: w, namespace: kube-system")), ""},
		"known kind":        {plain(shop), plain(reads("w-app") + monitor), ""},
		"misspelled":        {plain(reads("w-app") + pgCluster), plain(reads("w-ap") + pgCluster), ""},
		"unknown operator":  {plain(shop), plain(reads("w-app") + widget), ""},
		"deleted":           {plain(reads("w-app") + pgCluster + secret), plain(with(reads("w-app"), "web:1", "web:2") + pgCluster), ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := drillChange(t, changeOfTrees(t, c.old, c.present), Options{Skip: allBut()})
			names := func(row *diff.Object) bool { return strings.Contains(row.NotJudged, "check that "+c.creator) }
			if r.Failed() != (c.creator == "") || !r.Failed() && !slices.ContainsFunc(r.Diff.Objects, names) {
				t.Errorf("want the creator %q, got:\n%s", c.creator, textOf(t, r))
			}
		})
	}
}

func TestACopyMayBeReplacedByItsOriginal(t *testing.T) {
	const original, other = "https://example.com/v1/tool.yaml", "https://example.com/v1/other.yaml"
	for name, c := range map[string]struct{ copied, old, present, says string }{
		"original":       {shop, "tool.yaml", original, "its new version cannot be read"},
		"another file":   {shop, "tool.yaml", other, "deleted: "},
		"same original":  {shop, "tool.yaml, " + original, original, "deleted: "},
		"copy with data": {withSharedClaim(shop, "files"), "tool.yaml", original, "deletes it with the data"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			listing := func(resources string) tree {
				return tree{"kustomization.yaml": "resources: [more.yaml, " + resources + "]", "tool.yaml": c.copied, "more.yaml": settings}
			}
			s, err := changeOfKustomizations(t, listing(c.old), listing(c.present))
			if err != nil {
				t.Fatal(err)
			}
			text := textOf(t, drillChange(t, s, Options{Skip: allBut()}))
			if !strings.Contains(text, c.says) || name == "original" && strings.Contains(text, "deleted: ") {
				t.Errorf("want %q, got:\n%s", c.says, text)
			}
		})
	}
}

func TestAKindWithAnotherSingularNameIsAssumedToWork(t *testing.T) {
	const defined = `
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: small-widgets.example.com},
  spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: small-widgets, singular: small-widget},
    versions: [{name: v1, served: true, storage: true,
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`
	old := shop + defined + widget
	checkChanges(t, []changeCase{
		{name: "new image", old: plain(old), present: plain(with(old, "web:1", "web:2")), says: "the drill passes, and assumes"},
	})
}

func TestAChangeOfOnlyAChartOfK3sIsNotJudged(t *testing.T) {
	const chart = "{apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: {name: proxy}, spec: {chart: proxy, version: v1.0}}"
	checkChanges(t, []changeCase{
		{name: "new version", old: plain(chart), present: plain(with(chart, "v1.0", "v1.1")), says: "its kind is not simulated"},
	})
}

func TestTheResultSaysWhyAnOldWorkloadDoesNotWork(t *testing.T) {
	stuck := with(shop, "      containers:", "      schedulerName: other\n      containers:")
	checkChanges(t, []changeCase{
		{name: "scheduler", old: plain(stuck), present: plain(with(stuck, "web:1", "web:2")), says: "does not work here either: "},
	})
}

func TestAUnitThatRunsIsAssumedToDecrypt(t *testing.T) {
	const secret = `
---
{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: default},
  stringData: {key: "ENC[AES256_GCM,data:YQ==,type:str]"}, sops: {mac: "ENC[AES256_GCM,data:Yg==,type:str]"}}`
	const decrypting = pruning + ", decryption: {provider: sops}"
	old, refused := withFlux(pruning, shop+secret), []string{"harmed-by-change"}
	checkDeployments(t, []changeCase{
		{name: "new image", old: old, present: withFlux(pruning, with(shop, "web:1", "web:2")+secret),
			says: "judged 1 of 1 changed object"},
		{name: "further Secret", old: old, present: withFlux(pruning, shop+secret+with(secret, "login", "other")), says: "spec.decryption"},
		{name: "first Secret", old: withFlux(pruning, shop), present: old, want: refused},
		{name: "field removed", old: withFlux(decrypting, shop+secret), present: old, want: refused},
	})
}

func TestKubeletsAllowTheSysctlsOfTheOldVersion(t *testing.T) {
	setting := func(name string) string {
		return with(shop, "      containers:", "      securityContext: {sysctls: [{name: "+name+", value: '1'}]}\n      containers:")
	}
	old := setting("net.ipv4.ip_forward")
	checkDeployments(t, []changeCase{
		{name: "new image", old: plain(old), present: plain(with(old, "web:1", "web:2")), says: "judged 1 of 1 changed object"},
	})
	const namespace = `
---
{apiVersion: v1, kind: Namespace, metadata: {name: default, labels: {pod-security.kubernetes.io/enforce: baseline}}}`
	checkFirstRun(t, "Pod Security", plain(old), plain(with(old, "web:1", "web:2")+namespace), true)
	checkFirstRun(t, "host network", plain(old), plain(with(old, "      containers:", "      hostNetwork: true\n      containers:")), true)
	r := drillChange(t, changeOfTrees(t, plain(old), plain(setting("net.core.somaxconn"))), Options{Skip: allBut()})
	if text := textOf(t, r); !r.Failed() || !strings.Contains(text, "net.core.somaxconn") {
		t.Errorf("want a failure for another sysctl:\n%s", text)
	}
}

func TestTheFirstObjectOfAnOperatorIsNotJudged(t *testing.T) {
	const reason = "widget/default/w (the effect of its kind is not tested)"
	defined := shop + widgetDefinition
	inNamespace := with(widget, "name: w", "name: w, namespace: default")
	checkDeployments(t, []changeCase{
		{name: "old definition", old: plain(defined), present: plain(defined + widget), says: reason},
		{name: "in a unit", old: withFlux(pruning, shop), present: withFlux(pruning, defined+inNamespace), says: reason},
		{name: "new target", old: tree{}, present: plain(defined + widget), says: reason},
		{name: "beside harm", old: plain(defined), present: plain(with(defined, "8080", "9090") + widget),
			want: []string{"service-cut-off"}},
	})
	r := drillChange(t, changeOfTrees(t, plain(shop), plain(shop+brokenObjects["unknown scheduler"])), Options{Skip: allBut()})
	if !r.Failed() {
		t.Errorf("want a failure for an unknown scheduler:\n%s", textOf(t, r))
	}
}

func TestARemoteBaseMayCreateANamespace(t *testing.T) {
	withBase := func(text string) tree {
		return tree{"kustomization.yaml": "resources: [app.yaml, 'https://example.com/board.yaml']", "app.yaml": text}
	}
	in := func(namespace string) string {
		return shop + with(settings, "namespace: default", "namespace: "+namespace)
	}
	for name, c := range map[string]struct {
		old, present tree
		fails        bool
	}{
		"new base": {old: kustomized(shop), present: withBase(in("board"))},
		"old base": {old: withBase(shop), present: withBase(in("board"))},
		"no base":  {old: kustomized(shop), present: kustomized(in("board")), fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			change, err := changeOfKustomizations(t, c.old, c.present)
			if err != nil {
				t.Fatal(err)
			}
			r := drillChange(t, change, Options{Skip: allBut()})
			if text := textOf(t, r); r.Failed() != c.fails || !c.fails && !strings.Contains(text, "remote base") {
				t.Errorf("want a failure: %t\n%s", c.fails, text)
			}
		})
	}
}

func TestAGeneratorWithoutItsFilesIsSetAside(t *testing.T) {
	reads := with(shop, "env: []", "env: [{name: A, valueFrom: {secretKeyRef: {name: login, key: a}}}]")
	generating := func(file, text string) tree {
		kustomization := "{resources: [app.yaml], secretGenerator: [{name: login, envs: [" + file + "]}]}"
		return tree{"kustomization.yaml": kustomization, "app.yaml": text}
	}
	change, err := changeOfKustomizations(t, generating("login.env", reads), generating("login.env", with(reads, "web:1", "web:2")))
	if err != nil {
		t.Fatal(err)
	}
	r := drillChange(t, change, Options{Skip: allBut()})
	if text := textOf(t, r); r.Failed() || !strings.Contains(text, "judged 1 of 1 changed object") || !strings.Contains(text, "login.env") {
		t.Errorf("want a judged workload, and the name of the file:\n%s", text)
	}
	if _, err := changeOfKustomizations(t, generating("login.env", reads), generating("other.env", reads)); err == nil {
		t.Error("another missing file is no error")
	}
}

func TestAChangeMayAddTheDefinitionOfAnOldKind(t *testing.T) {
	const monitor = "\n---\n{apiVersion: monitoring.coreos.com/v1, kind: PodMonitor, metadata: {name: w}, spec: {selector: {}}}"
	const definition = `
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
  spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: widgets}, versions: [{name: v1, served: true, storage: true,
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`
	ofMonitor := with(definition, "example.com", "monitoring.coreos.com", "Widget", "PodMonitor", "widgets", "podmonitors")
	checkFirstRun(t, "kind of an add-on", withArgo("", "", shop+monitor), withArgo("", "", shop+monitor+ofMonitor), false)
	checkFirstRun(t, "unknown kind", withArgo("", "", shop+widget), withArgo("", "", shop+widget+definition), false)
}

func TestAWorkloadThatIsScaledUpMayHaveItsSecret(t *testing.T) {
	reads := func(name string) string { return with(shop, "env: []", "envFrom: [{secretRef: {name: "+name+"}}]") }
	old := with(reads("login"), "replicas: 3", "replicas: 0")
	backToZero := []string{"defect going-back-fails"}
	checkDeployments(t, []changeCase{
		{name: "same Secret", old: plain(old), present: plain(reads("login")), want: backToZero, says: "check that it exists"},
	})
	checkFirstRun(t, "other Secret", plain(old), plain(reads("token")), true)
}

func TestAChangeMayShowWhereItsSecretComesFrom(t *testing.T) {
	reads := with(shop, "env: []", "envFrom: [{secretRef: {name: login}}]")
	creating := func(name string) tree {
		return plain(reads + "\n# kubectl create secret generic " + name + " --from-literal=a=b")
	}
	source := func(annotations string) tree {
		return plain(reads + "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: kube-system, annotations: {" +
			annotations + "}}}")
	}
	checkDeployments(t, []changeCase{
		{name: "copy", old: plain(shop), present: source("kubed.appscode.com/sync: ''"),
			says: "check that secret/kube-system/login creates"},
	})
	checkFirstRun(t, "command in a comment", plain(shop), creating("login"), true)
	checkFirstRun(t, "wrong namespace", plain(shop), source(""), true)
}

func TestAMistakeOfTheOldVersionMayBeRenamed(t *testing.T) {
	const route = `
---
{apiVersion: v1, kind: Service, metadata: {name: old-front, namespace: default}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: old-front, namespace: default},
  spec: {defaultBackend: {service: {name: old-front, port: {number: 4318}}}}}`
	renamed := strings.ReplaceAll(route, "old-front", "front")
	checkFirstRun(t, "renamed", plain(shop+route), plain(shop+renamed), false)
	checkFirstRun(t, "another mistake", plain(shop+route), plain(shop+with(renamed, "4318", "4317")), true)
	const idle = `
---
{apiVersion: v1, kind: Service, metadata: {name: old-idle, namespace: default}, spec: {selector: {app: none}, ports: [{port: 80}]}}`
	checkFirstRun(t, "same selector", plain(shop+idle), plain(shop+with(idle, "old-idle", "idle")), false)
	checkFirstRun(t, "another selector", plain(shop+idle), plain(shop+with(idle, "old-idle", "idle", "none", "wbe")), true)
	checkFirstRun(t, "a new mistake", plain(shop+with(route, "4318", "80")), plain(shop+renamed), true)
}

func TestANewSourceOfASecretIsNamedAsUntested(t *testing.T) {
	const external = `
---
{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: login, namespace: default},
  spec: {secretStoreRef: {kind: ClusterSecretStore, name: vault}, data: [{secretKey: password, remoteRef: {key: a}}]}}`
	reads := with(shop, "env: []", "envFrom: [{secretRef: {name: login}}]")
	checkDeployments(t, []changeCase{
		{
			name: "added", old: plain(shop), present: plain(reads + external),
			says: "real store, key or issuer: externalsecret/default/login",
		},
	})
}
