package drill

import (
	"fmt"
	"strings"
	"testing"
)

const chartRepository = `
---
{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: charts, namespace: default},
  spec: {interval: 1m, url: "https://charts.example.com"}}`

// remoteRelease returns a HelmRelease whose values are on a line of their own.
func remoteRelease(name, chart, version, values string) string {
	const text = `
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %s, namespace: default}
spec:
  interval: 1m
  chart: {spec: {chart: %s, sourceRef: {kind: HelmRepository, name: charts}, version: %s}}
  values: {%s}`
	return fmt.Sprintf(text, name, chart, version, values)
}

func cacheWith(values string) string { return remoteRelease("cache", "cache", "1.0.0", values) }

func releases(text string) tree { return withFlux(pruning, shop+chartRepository+text) }

// checkWithoutRemotes expects a change to fail with the text in says, or not to fail if that is empty.
func checkWithoutRemotes(t *testing.T, cases []changeCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := drillChange(t, changeWithoutRemotes(t, c.old, c.present), Options{Skip: allBut()})
			if text := textOf(t, r); r.Failed() != (c.says != "") || !strings.Contains(strings.Join(strings.Fields(text), " "), c.says) {
				t.Errorf("want %q:\n%s", c.says, text)
			}
		})
	}
}

func TestValuesOfASkippedChartMustBeValidForPods(t *testing.T) {
	const fine = "resources: {requests: {memory: 2Gi}, limits: {memory: 3Gi}}"
	low := with(fine, "3Gi", "2000Mi")
	old := releases(cacheWith(fine))
	application := func(values string) tree {
		const text = `{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: cache, namespace: argocd},
  spec: {project: default,
  destination: {server: "https://kubernetes.default.svc", namespace: default},
  source: {repoURL: "https://charts.example.com", chart: cache, targetRevision: 1.0.0, helm: {valuesObject: {%s}}}}}`
		return plain(shop + "\n---\n" + fmt.Sprintf(text, values))
	}
	withParameter := func(files tree, limit string) tree {
		return plain(with(files["app.yaml"], "helm: {", "helm: {parameters: [{name: resources.limits.memory, value: "+limit+"}], "))
	}
	const fromSecret = "\n  valuesFrom: [{kind: Secret, name: sizes, valuesKey: a, targetPath: resources.limits.memory}]"
	checkWithoutRemotes(t, []changeCase{
		{
			name: "low limit", old: old, present: releases(cacheWith(low)),
			says: "a limit below its request in the value resources.limits.memory",
		},
		{name: "with Argo CD", old: application(fine), present: application(low), says: "a limit below its request"},
		{name: "unit", old: old, present: releases(cacheWith(with(fine, "3Gi", "3GB"))), says: "a quantity that Kubernetes cannot read"},
		{name: "short digest", old: old, present: releases(cacheWith("image: {tag: '1@sha256:abc'}")), says: "does not have 64 digits"},
		{name: "whole digest", old: old, present: releases(cacheWith("image: {tag: '1@sha256:" + strings.Repeat("a", 64) + "'}"))},
		{name: "raised by a parameter", old: application(fine), present: withParameter(application(low), "3Gi")},
		{name: "lowered by a parameter", old: application(fine), present: withParameter(application(fine), "1Gi"), says: "a limit below"},
		{name: "set from a Secret", old: old, present: releases(cacheWith(low) + fromSecret)},
		{name: "equal limit", old: old, present: releases(cacheWith(with(fine, "3Gi", "2048Mi")))},
		{name: "template", old: old, present: releases(cacheWith(with(fine, "3Gi", "'{{ .Values.size }}'")))},
		{name: "turned off", old: old, present: releases(cacheWith("metrics: {enabled: false, " + low + "}"))},
		{name: "in both", old: releases(cacheWith(low)), present: releases(cacheWith(low + ", a: b"))},
		{name: "moved", old: releases(cacheWith(low)), present: releases(cacheWith("server: {" + low + "}"))},
	})
}

func secretNamed(name string) string {
	return "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: " + name + ", namespace: default}, stringData: {password: a}}"
}

func TestValuesOfASkippedChartMustNameWhatExists(t *testing.T) {
	const external = `
---
{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: login, namespace: default},
  spec: {secretStoreRef: {kind: ClusterSecretStore, name: vault}, target: {}, data: [{secretKey: password, remoteRef: {key: a}}]}}`
	login, empty := secretNamed("login"), releases(cacheWith(""))
	names := cacheWith("auth: {existingSecret: login}")
	reads := cacheWith("env: {A: {secretKeyRef: {name: login, key: password}}}")
	const inValues, elsewhere = "extraDeploy: [{kind: Secret, metadata: {name: login}}]", "\n  targetNamespace: kube-system"
	besides := func(values string) tree { return releases(with(names, "auth:", values+", auth:")) }
	unlisted := releases(names)
	unlisted["other/login.yaml"] = login
	checkWithoutRemotes(t, []changeCase{
		{name: "exists", old: empty, present: releases(names + login)},
		{name: "from outside", old: empty, present: releases(names)},
		{name: "misspelled", old: empty, present: releases(names + secretNamed("loign")), says: "did you mean secret default/loign?"},
		{
			name: "other ending", old: empty, present: releases(names + secretNamed("login-secret")),
			says: "names a missing Secret in the value auth",
		},
		{
			name: "both are used", old: empty,
			present: releases(cacheWith("existingSecret: login, b: login-secret") + secretNamed("login-secret")),
		},
		{name: "optional", old: empty, present: releases(cacheWith("secretRef: {name: login, optional: true}") + secretNamed("loign"))},
		{name: "not deployed", old: empty, present: unlisted, says: "the change adds its manifest, but nothing deploys that"},
		{
			name: "wrong key", old: empty, present: releases(with(reads, "password", "token") + login),
			says: "names a key that secret default/login",
		},
		{name: "lost key", old: releases(reads + external), present: releases(reads + with(external, "password", "token")), says: "lacks"},
		{name: "right key", old: empty, present: releases(reads + external)},
		{
			name: "unknown keys", old: empty,
			present: releases(reads + with(external, "data: [{secretKey: password, remoteRef", "dataFrom: [{extract")),
		},
		{
			name: "deleted", old: releases(names + login), present: releases(names),
			says: "still names that in the value auth.existingSecret",
		},
		{name: "source deleted", old: releases(names + external), present: releases(names), says: "deletes its Secret login, although"},
		{name: "replaced", old: releases(names + login), present: releases(names + external)},
		{name: "moved into the values", old: releases(names + login), present: besides(inValues)},
		{name: "other kind in the values", old: releases(names + login), present: besides(with(inValues, "Secret", "Role")), says: "still"},
		{name: "not created", old: releases(names + login), present: besides("secret: {create: false, name: login}"), says: "still"},
		{name: "left behind", old: releases(names + login), present: releases(names + elsewhere + login), says: "has stayed in the old"},
		{name: "no longer named", old: releases(names + login), present: empty},
	})
}

func TestARepositoryWithAllItsSecretsLacksANewOne(t *testing.T) {
	var all strings.Builder
	for i := range 10 {
		name := fmt.Sprintf("app%d", i)
		all.WriteString(remoteRelease(name, "common", "1.0.0", "secretRef: {name: "+name+"}") + secretNamed(name))
	}
	adding := func(text string) tree { return releases(all.String() + text) }
	outside, needs := remoteRelease("mail", "mail", "1.0.0", "existingSecret: smtp"), cacheWith("existingSecret: vault-login")
	own := remoteRelease("shop", "common", "1.0.0", "secretRef: {name: shop}")
	checkWithoutRemotes(t, []changeCase{
		{name: "missing", old: adding(""), present: adding(needs), says: "the manifests have all others"},
		{name: "same chart", old: adding(""), present: adding(own), says: "the manifests have all others"},
		{name: "other chart", old: adding(""), present: adding(with(own, "common", "shop"))},
		{name: "own section", old: adding(""), present: adding(with(own, "secretRef", "secrets: {a: {b: c}}, secretRef"))},
		{name: "other release", old: adding(""), present: adding(needs + remoteRelease("vault", "vault", "1.0.0", ""))},
		{name: "one from outside", old: adding(outside), present: adding(outside + needs)},
	})
}

func TestFluxCannotApplyObjectsTogetherWithTheChartThatDefinesThem(t *testing.T) {
	const pool = "\n---\n{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: pool, namespace: default}, spec: {}}"
	operator, empty := remoteRelease("metallb", "metallb", "1.0.0", ""), releases("")
	const rule = "\n---\n{apiVersion: monitoring.coreos.com/v1, kind: PrometheusRule, metadata: {name: a, namespace: default}, spec: {}}"
	definitions := remoteRelease("prometheus-operator-crds", "prometheus-operator-crds", "1.0.0", "")
	bootstrapped := releases(operator + pool)
	bootstrapped["bootstrap/helmfile.yaml"] = "releases: [{name: metallb}]"
	checkWithoutRemotes(t, []changeCase{
		{
			name: "together", old: empty, present: releases(operator + pool),
			says: "is applied together with the new helmrelease default/metallb",
		},
		{name: "chart of definitions", old: empty, present: releases(definitions + rule), says: "before that defines its kind"},
		{
			name: "other unit of definitions", old: empty,
			present: releases(operator + pool + remoteRelease("metallb-crds", "b", "1.0.0", "")),
		},
		{name: "later", old: releases(operator), present: releases(operator + pool)},
		{name: "kind in use", old: releases(pool), present: releases(operator + pool)},
		{name: "other chart", old: empty, present: releases(cacheWith("") + pool)},
		{
			name: "without definitions", old: empty,
			present: releases(with(operator, "values: {}", "values: {crds: {enabled: false}}") + pool),
		},
		{name: "bootstrapped", old: empty, present: bootstrapped},
	})
}

func TestAChartMustSupportTheAPIVersionsOfItsObjects(t *testing.T) {
	const beta = `
---
{apiVersion: external-secrets.io/v1beta1, kind: SecretStore, metadata: {name: vault, namespace: default}, spec: {provider: {}}}`
	at := func(version, values, objects string) tree {
		return releases(remoteRelease("operator", "external-secrets", version, values) + objects)
	}
	stable := with(beta, "v1beta1", "v1")
	checkWithoutRemotes(t, []changeCase{
		{
			name: "raised", old: at("0.16.2", "", beta), present: at("0.17.0", "", beta),
			says: "0.17.0 of its chart, which does not support the external-secrets.io/v1beta1",
		},
		{
			name: "old object", old: at("1.0.0", "", ""), present: at("1.0.0", "", beta),
			says: "has the API version external-secrets.io/v1beta1",
		},
		{
			name: "too early", old: at("0.15.1", "", beta), present: at("0.15.1", "", stable),
			says: "has the API version external-secrets.io/v1,",
		},
		{name: "migrated", old: at("0.16.2", "", beta), present: at("0.17.0", "", stable)},
		{name: "in both", old: at("0.17.0", "", beta), present: at("0.18.0", "", beta)},
		{name: "range", old: at("0.16.2", "", beta), present: at("0.x", "", beta)},
		{name: "restored", old: at("0.16.2", "", beta), present: at("1.3.0", "crds: {unsafeServeV1Beta1: true}", beta)},
		{name: "own definitions", old: at("0.16.2", "", beta), present: at("0.17.0", "installCRDs: false", beta)},
	})
}

func TestAWrongValueIsPlacedAtItsLine(t *testing.T) {
	const release = `
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  namespace: default
  name: login
spec:
  interval: 1m
  chart: {spec: {chart: a, sourceRef: {kind: HelmRepository, name: charts}}}
  values:
    secretRef:
      name: login`
	old, present := releases(""), releases("")
	present["apps/login.yaml"] = release + secretNamed("loign")
	checkWithoutRemotes(t, []changeCase{{name: "new file", old: old, present: present, says: "apps/login.yaml:13)"}})
}

func TestANewReleaseWithItsClaimNeedsNoTrials(t *testing.T) {
	const claim = `
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: default},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`
	r := drillChange(t, changeWithoutRemotes(t, releases(""), releases(cacheWith("existingClaim: data")+claim)), Options{Full: true})
	if r.Failed() || r.Trials > 0 {
		t.Errorf("want no trials:\n%s", textOf(t, r))
	}
}
