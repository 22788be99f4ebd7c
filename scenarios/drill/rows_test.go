package drill

import (
	"maps"
	"strings"
	"testing"
)

const (
	nightly = `
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: 0 3 * * *
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "web:1"}]}}}}`
	readerRole = `
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]`
)

func withoutTrials(TrialKind) bool { return true }

func TestEachChangedObjectIsJudgedOrSaysWhyNot(t *testing.T) {
	t.Parallel()
	workload, _, _ := strings.Cut(shop, "\n---")
	idle := "\n---" + with(workload, ": web,", ": idle,", "app: web", "app: idle", "replicas: 3", "replicas: 0")
	old := with(shop, "env: []", "env: []\n        resources: {requests: {cpu: 100m}}")
	old += idle + scaler + settings + widget + nightly + readerRole
	present := with(old, "web:1", "web:2", "env: []", "env: [{name: MODE, value: hunter2}]", "maxReplicas: 9", "maxReplicas: 8",
		"a: b", "a: c", "size: 1", "size: 2", "[get]", "[list]")
	r := drillChange(t, changeOfTrees(t, plain(old+migration), plain(present)), Options{Skip: withoutTrials})
	got := map[string]string{}
	for _, row := range r.Diff.Objects {
		got[row.Ref.Kind+" "+row.Ref.Name] = row.NotJudged
	}
	want := map[string]string{
		"Deployment web": "", "HorizontalPodAutoscaler web": "", "CronJob nightly": "", "Job migrate": "",
		"Deployment idle":    "none of its pods has run",
		"ConfigMap settings": "only the application reads the changed values",
		"Widget w":           "its kind is not simulated",
		"Role reader":        "the programs that need permissions do not run",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	text := textOf(t, r)
	for _, part := range []string{
		"held  ", "deleted: job/default/migrate\n", "restarted: deployment/default/web\n", "deployment/default/web (MODE)",
		"judged 4 of 8 changed objects and 1 of 1 file", "role/default/reader", "widget/w", "deployment/default/idle",
	} {
		if !strings.Contains(text, part) {
			t.Errorf("the result lacks %q:\n%s", part, text)
		}
	}
}

func TestAChangeOfWhichNothingIsJudgedDoesNotHold(t *testing.T) {
	t.Parallel()
	old := with(shop, "env: []", "envFrom: [{configMapRef: {name: settings}}]") + settings
	r := drillChange(t, changeOfTrees(t, plain(old), plain(with(old, "a: b", "a: c"))), Options{Skip: withoutTrials})
	if text := textOf(t, r); r.Failed() || !strings.HasPrefix(text, "done  ") {
		t.Errorf("got:\n%s", text)
	}
}

func TestAChangeOfACanarysShareIsNotJudged(t *testing.T) {
	t.Parallel()
	const primary = `
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: site, namespace: default, annotations: {}},
  spec: {ingressClassName: nginx, rules: [{host: shop.example,
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}`
	base := shop + "\n---" + with(shop, "web", "next") + primary
	canary := with(primary, "site", "trial", "web", "next",
		"{}", "{nginx.ingress.kubernetes.io/canary: 'true', nginx.ingress.kubernetes.io/canary-weight: '100'}")
	for _, old := range []string{base + with(canary, "100", "0"), base} {
		r := drillChange(t, changeOfTrees(t, plain(old), plain(base+canary)), Options{Skip: withoutTrials})
		if text := textOf(t, r); r.Failed() || !strings.HasPrefix(text, "done  ") || !strings.Contains(text, "canaries") {
			t.Errorf("got:\n%s", text)
		}
	}
}

func TestASkippedSourceExcusesNoNewNeed(t *testing.T) {
	const release = `
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: cache, namespace: default}
spec: {interval: 1m, suspend: true, chart: {spec: {chart: cache, sourceRef: {kind: GitRepository, name: shop, namespace: flux-system}}}}`
	user := with(shop, "env: []", "envFrom: [{configMapRef: {name: settings}}]")
	beside := func(text string) tree { return withFlux("prune: true", text+release) }
	checkChanges(t, []changeCase{
		{name: "new", old: beside(shop), present: beside(user), says: "it now needs configmap default/settings"},
		{name: "deleted release", old: beside(shop), present: withFlux("prune: true", shop), says: "deleted: helmrelease/default/cache"},
	})
	r := drillChange(t, changeOfTrees(t, beside(user+settings), beside(user)), Options{Skip: allBut(RollOut)})
	if !r.Failed() {
		t.Errorf("a ConfigMap that pods need is deleted:\n%s", textOf(t, r))
	}
}

func TestHarmThatNoRunShows(t *testing.T) {
	const namespace = "\n---\n{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"
	late := with(shop, "namespace: default", "namespace: shop")
	const client = shop + `
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: client, namespace: default}, spec: {selector: {matchLabels: {app: client}},
  template: {metadata: {labels: {app: client}}, spec: {containers: [{name: c, image: client, env: [{name: PEER, value: 'web:80'}]}]}}}}`
	keyed := with(shop, "env: []", "env: [{name: A, valueFrom: {configMapKeyRef: {name: settings, key: absent}}}]")
	secret := with(keyed+widget, "configMapKeyRef: {name: settings", "secretKeyRef: {name: w", "Widget", "VaultSecret")
	mounted := withSharedClaim(shop, "files")
	const attributes = `
---
{apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: a}, driverName: csi.example.com, parameters: {a: b}}`
	for _, c := range []struct{ name, old, present, says string }{
		{"a late namespace", late + namespace, with(late, "Labels: {app: web}", "Labels: {track: one}") + namespace, "immutable"},
		{"a named port", client, with(client, "{port: 80,", "{port: 81,"), "names service default/web"},
		{"a claim", mounted, with(mounted, "persistentVolumeClaim: {claimName: files}", "emptyDir: {}"), "no longer mounts"},
		{"a repair", with(shop, "replicas: 3", "replicas: -3"), shop, "judged 1 of 1 changed object"},
		{"a key", shop + settings, keyed + settings, "give configmap/settings the keys"},
		{"a key of an operator", secret, with(secret, "key: absent", "key: other"), "check that it has that"},
		{"a repaired image", with(shop, "web:1", "WEB::1"), shop, "judged 1 of 1 changed object"},
		{"a repaired Service", with(shop, "selector: {app: web}, ports", "selector: {app: none}, ports"), shop, "judged 1 of 1 changed"},
		{"attributes of volumes", shop, shop + attributes, "the attributes of volumes have no simulated effect"},
		{"an unknown kind", shop + widget, shop, "deleted, but not judged: widget/w"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := drillChange(t, changeOfTrees(t, plain(c.old), plain(c.present)), Options{Skip: withoutTrials})
			if text := textOf(t, r); !strings.Contains(text, c.says) {
				t.Errorf("the result lacks %q:\n%s", c.says, text)
			}
		})
	}
}

func TestAnImageInArgosOverridesIsDeployed(t *testing.T) {
	t.Parallel()
	withTag := func(tag string) tree {
		files := withArgo("", "", shop)
		files["apps/kustomization.yaml"] = "resources: [shop.yaml]"
		files["apps/.argocd-source-shop.yaml"] = "kustomize: {images: ['web:" + tag + "']}"
		return files
	}
	r := drillChange(t, changeOfTrees(t, withTag("2"), withTag("3")), Options{Skip: withoutTrials})
	if rows := r.Diff.Objects; len(rows) != 1 || !rows[0].Restarted || rows[0].Fields[0].New != "web:3" {
		t.Errorf("got:\n%s", textOf(t, r))
	}
}

func TestAFindingPointsAtTheChangedObject(t *testing.T) {
	t.Parallel()
	const namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {pod-security.kubernetes.io/enforce: baseline}}}"
	old := namespace + "\n---" + with(shop, "namespace: default", "namespace: shop")
	present := with(old, "env: []", "securityContext: {privileged: true}")
	r := drillChange(t, changeOfTrees(t, plain(old), plain(present)), Options{Skip: withoutTrials})
	if text := textOf(t, r); !r.Failed() || r.Findings[0].Place.Line != 3 || strings.Contains(text, "app.yaml:1)") {
		t.Errorf("got:\n%s", text)
	}
}

func TestAResultSaysWhatOnlyTheRealClusterShows(t *testing.T) {
	t.Parallel()
	secured := func(fields string) string {
		return with(shop, "env: []", "env: []\n        securityContext: {"+fields+"}")
	}
	const sidecar = "      containers:\n      - {name: proxy, image: proxy, securityContext: {runAsNonRoot: true, runAsUser: 7}}"
	named := with(shop, "targetPort: 8080", "targetPort: http")
	for _, c := range []struct{ old, present, says string }{
		{shop, secured("runAsNonRoot: true"), "not judged: deployment/default/web (it now has runAsNonRoot"},
		{shop, secured("runAsNonRoot: true, runAsUser: 7"), "new settings are not tested"},
		{secured("runAsNonRoot: true"), with(secured("runAsNonRoot: true"), "      containers:", sidecar), "judged 1 of 1"},
		{with(shop, "web:1", "shop/web:1"), with(shop, "web:1", "sha-1234"), "assumed to exist: sha-1234"},
		{named, with(named, "8080", "9090"), "new settings are not tested"},
		{shop, with(shop, "track: one", "track: one, track: one"), "not judged"},
		{teamNamespace + with(shop, "default", "team") + "\n---" + shop, shop, "the change deletes a namespace"},
	} {
		r := drillChange(t, changeOfTrees(t, plain(c.old), plain(c.present)), Options{Skip: withoutTrials})
		if text := textOf(t, r); !strings.Contains(text, c.says) {
			t.Errorf("the result lacks %q:\n%s", c.says, text)
		}
	}
}

func TestRowsOfWhatAnUpgradeTreatsDifferently(t *testing.T) {
	const password = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: key}, stringData: {password: secret$REVISION}}"
	numbered := with(migration, "name: migrate, namespace", "name: migrate-$REVISION, namespace")
	asHook := func(job, event string) string {
		return with(job, "namespace: default", "annotations: {helm.sh/hook: "+event+"}")
	}
	manual := with(database, "replicas: 2", "replicas: 2\n  updateStrategy: {type: OnDelete}", "db:1", "web:1")
	for name, c := range map[string]struct{ other, says string }{
		"numbered Job":           {numbered, "judged 2 of 2 changed objects"},
		"numbered hook":          {asHook(numbered, "pre-upgrade"), "judged 2 of 2 changed objects"},
		"unchanged numbered Job": {with(numbered, "web:1", "tool:1"), "judged 1 of 1 changed object"},
		"hook for installations": {asHook(migration, "post-install"), "judged 2 of 2 changed objects"},
		"hook for tests":         {asHook(migration, "test"), "judged 1 of 2 changed objects"},
		"OnDelete":               {"\n---" + manual, "judged 2 of 2 changed objects"},
		"generated value":        {password, "its chart generates new values"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old := shop + c.other
			s := changeOfTrees(t, tree{"chart": old}, tree{"chart": with(old, "web:1", "web:2")})
			if text := textOf(t, drillChange(t, s, Options{Skip: withoutTrials})); !strings.Contains(text, c.says) {
				t.Errorf("the result lacks %q:\n%s", c.says, text)
			}
		})
	}
}

func TestAChangeSuitsTheClusterOfTheOldVersion(t *testing.T) {
	local := with(shop, "env: []", "imagePullPolicy: Never")
	exposed := with(shop, "ports: [{port: 80,", "type: NodePort, ports: [{nodePort: 8080, port: 80,")
	const key = "{name: A, valueFrom: {secretKeyRef: {name: outside, key: first}}}"
	reader := with(shop, "env: []", "env: ["+key+"]")
	const ingress = `
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a}, spec: {defaultBackend: {service: {name: a, port: {number: 81}}}}}`
	const encrypted = `
apiVersion: v1
kind: Secret
metadata: {name: outside}
data: {first: "ENC[AES256_GCM,a]"}
sops: {mac: b}
---`
	misspelled := with(shop, "env: []", "envv: []")
	generated := with(shop, "env: []", "envFrom: [{configMapRef: {name: settings}}]") + settings
	for name, c := range map[string]struct{ old, present, says string }{
		"preloaded image":  {local, with(local, "web:1", "web:2"), "restarted: deployment/default/web"},
		"no longer pulled": {shop, with(local, "web:1", "web:2"), "cannot get its image"},
		"pulled again":     {local, with(local, "Never", "IfNotPresent"), "1 changed object"},
		"further ports":    {exposed, with(exposed, "nodePort: 8080", "nodePort: 8081"), "its nodePort is outside"},
		"first such port":  {shop, exposed, "the change is refused"},
		"further key":      {reader, with(reader, key, key+", "+with(key, "A", "B", "first", "second")), "it now needs the key second"},
		"replaced key":     {reader, with(reader, "first", "other"), "it now needs the key other"},
		"assumed Service":  {shop + ingress, shop + with(ingress, "81", "82"), "it now needs the port 82"},
		"SOPS":             {shop, encrypted + reader, "it is encrypted with SOPS"},
		"unknown field":    {misspelled, with(shop, "env: []", ""), "judged 1 of 1 changed object"},
		"generated name": {
			with(generated, "settings", "s-bbbbbbbbbb"), with(generated, "settings", "s-cccccccccc", "a: b", "a: c"), "s-cccccccccc (a)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := drillChange(t, changeOfTrees(t, plain(c.old), plain(c.present)), Options{Skip: withoutTrials})
			if text := textOf(t, r); !strings.Contains(text, c.says) {
				t.Errorf("the result lacks %q:\n%s", c.says, text)
			}
		})
	}
}

func TestAWhollyEncryptedFileMayBeAnySecret(t *testing.T) {
	const secret = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: default}}"
	const opaque = "\n---\n{apiVersion: 'ENC[a]', kind: 'ENC[b]', metadata: {name: 'ENC[c]'}, sops: {mac: 'ENC[d]'}}"
	reader := with(shop, "env: []", "envFrom: [{secretRef: {name: login}}]")
	decrypted := func(text string) tree { return withFlux("prune: true, decryption: {provider: sops}", text) }
	checkChanges(t, []changeCase{{name: "encrypted later", old: decrypted(reader + secret), present: decrypted(reader + opaque)}})
	checkFirstRun(t, "new", decrypted(shop), decrypted(reader+opaque), false)
	checkFirstRun(t, "deleted beside it", decrypted(reader+secret+opaque), decrypted(with(reader, "web:1", "web:2")+opaque), true)
}

func TestOneRunOfACronJobDoesNotJudgeItsTiming(t *testing.T) {
	for fields, first := range map[string]string{
		"0 4 * * *":                               "done",
		"0 4 * * *\n  timeZone: Etc/UTC":          "done",
		"0 3 * * *\n  concurrencyPolicy: Replace": "done",
		"0 3 * * *\n  startingDeadlineSeconds: 1": "done",
		"0 25 * * *":                              "failed",
	} {
		t.Run(fields, func(t *testing.T) {
			t.Parallel()
			change := changeOfTrees(t, plain(shop+nightly), plain(shop+with(nightly, "0 3 * * *", fields)))
			if text := textOf(t, drillChange(t, change, Options{Skip: withoutTrials})); !strings.HasPrefix(text, first) {
				t.Errorf("want %s, got:\n%s", first, text)
			}
		})
	}
}

func TestTheResultNamesWhatARunCannotShow(t *testing.T) {
	twoPorts := with(shop, "[{port: 80, targetPort: 8080}]", "[{name: a, port: 80, targetPort: 8080}, {name: b, port: 80, protocol: UDP}]")
	twice := with(shop, "env: []", "env: [{name: A, value: a}, {name: A, value: b}]")
	probed := with(shop, "env: []", "livenessProbe: {tcpSocket: {port: 8080}, initialDelaySeconds: 30}")
	for name, c := range map[string]struct{ old, present, begins, says, omits string }{
		"lost port":         {twoPorts, with(twoPorts, ", {name: b, port: 80, protocol: UDP}", ""), "done", "its old ports", "removed"},
		"renamed port":      {twoPorts, with(twoPorts, "name: b", "name: c"), "held", "judged 1 of 1", "removed"},
		"renamed container": {probed, with(probed, "- name: web", "- name: server"), "held", "judged 1 of 1", "removed"},
		"repeated variable": {twice, with(twice, "value: a", "value: c"), "held", "deployment/default/web (A)", "(0"},
		"new image":         {shop, with(shop, "web:1", "web:2"), "held", "assumes that the new images work", "worse"},
		"new workload":      {shop, shop + nightly, "held", "not tested with the real programs: cronjob/default/nightly", "without harm"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text := textOf(t, drillChange(t, changeOfTrees(t, plain(c.old), plain(c.present)), Options{Skip: withoutTrials}))
			if !strings.HasPrefix(text, c.begins) || !strings.Contains(text, c.says) || strings.Contains(text, c.omits) {
				t.Errorf("want %s with %q, and without %q:\n%s", c.begins, c.says, c.omits, text)
			}
		})
	}
}
