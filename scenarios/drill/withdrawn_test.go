package drill

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

func TestAChangeMayNotTakeASecretFromItsUsers(t *testing.T) {
	const external = `
---
{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: login, namespace: default},
  spec: {secretStoreRef: {kind: ClusterSecretStore, name: vault}, target: {}, data: [{secretKey: password, remoteRef: {key: a}}]}}`
	const sealed = `
---
{apiVersion: bitnami.com/v1alpha1, kind: SealedSecret, metadata: {name: login, namespace: default},
  spec: {encryptedData: {password: AgBy}}}`
	const secret = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: default}, stringData: {password: a}}"
	reads := with(shop, "env: []", "env: [{name: A, valueFrom: {secretKeyRef: {name: login, key: password}}}]")
	orphaning := with(external, "target: {}", "target: {creationPolicy: Orphan}")
	patching := with(sealed, "namespace: default}", `namespace: default, annotations: {sealedsecrets.bitnami.com/patch: "true"}}`)
	const gone, lacks = "deletes its Secret login, although deployment default/web", "deletes the key password of its Secret login"
	checkFirstRuns(t, nil, []changeCase{
		{name: "deleted", old: plain(reads + external), present: plain(reads), says: gone},
		{name: "other target", old: plain(reads + external), present: plain(reads + with(external, "{}", "{name: b}")), says: gone},
		{name: "other key", old: plain(reads + sealed), present: plain(reads + with(sealed, "password", "token")), says: lacks},
		{name: "further key", old: plain(reads + sealed), present: plain(reads + with(sealed, "AgBy", "AgBy, token: AgBy"))},
		{name: "no longer read", old: plain(reads + external), present: plain(shop)},
		{name: "other add-on", old: plain(reads + sealed), present: plain(reads + external)},
		{name: "other operator", old: plain(reads + sealed), present: plain(reads + sopsSecret)},
		{name: "own Secret", old: plain(reads + sealed), present: plain(reads + secret)},
		{name: "not owned", old: plain(reads + orphaning), present: plain(reads)},
		{name: "patched", old: plain(reads + patching), present: plain(reads + with(patching, "password", "token"))},
		{name: "not pruned", old: withFlux("prune: false", reads+external), present: withFlux("prune: false", reads)},
	})
}

func TestAnOperatorMayTakeOverASecret(t *testing.T) {
	const secret = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: default}}"
	reads := with(shop, "env: []", "envFrom: [{secretRef: {name: login}}]")
	r := drillChange(t, changeOfTrees(t, plain(reads+secret), plain(reads+sopsSecret)), Options{Full: true, Skip: allBut(RollOut)})
	if text := textOf(t, r); r.Failed() || !strings.Contains(text, "check that sopssecret/w creates it again") {
		t.Errorf("want the Secret not to be judged:\n%s", text)
	}
}

func TestADroppedObjectOfAnOperatorNamesWhatIsStillNeeded(t *testing.T) {
	reads := with(shop, "env: []", "envFrom: [{secretRef: {name: w-app}}]")
	checkDeployments(t, []changeCase{
		{name: "needed", old: plain(reads + pgCluster), present: plain(reads), says: "still needs secret/default/w-app"},
	})
}

func TestTheUserOfASecretThatAJobMayCreateIsNotJudged(t *testing.T) {
	const job = `
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: keys, namespace: default},
  rules: [{apiGroups: [""], resources: [secrets], verbs: [create]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: keys, namespace: default},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: keys}, subjects: [{kind: ServiceAccount, name: keys}]}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: keys, namespace: default}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: keys, namespace: default},
  spec: {template: {spec: {serviceAccountName: keys, restartPolicy: Never, containers: [{name: c, image: keys}]}}}}`
	reads := with(shop, "env: []", "envFrom: [{secretRef: {name: login}}]")
	checkDeployments(t, []changeCase{
		{name: "new", old: plain(shop), present: plain(reads + job), says: "check that a program creates that"},
	})
}

func TestASkippedReleaseMayCreateWhatIsNeededButNotItsValues(t *testing.T) {
	const release = `
---
{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: charts, namespace: default},
  spec: {interval: 1m, url: "https://charts.example.com"}}
---
{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: db, namespace: default}, spec: {interval: 1m,
  valuesFrom: [{kind: ConfigMap, name: values}], chart: {spec: {chart: db, sourceRef: {kind: HelmRepository, name: charts}}}}}`
	const values = "\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: values, namespace: default}, data: {values.yaml: 'a: 1'}}"
	reads := with(shop, "env: []", "envFrom: [{secretRef: {name: login}}]")
	routed := func(service string) string {
		return "\n---" + with(shop, "web", "wiki") + "\n---\n" +
			"{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: ui, namespace: default},\n" +
			"  spec: {defaultBackend: {service: {name: " + service + ", port: {number: 80}}}}}"
	}
	old, optional := shop+release+values, with(release, "name: values", "name: values, optional: true")
	for name, c := range map[string]struct{ old, present, says string }{
		"deleted values":       {old, shop + release, "still names it in valuesFrom"},
		"optional values":      {shop + optional + values, shop + optional, ""},
		"Secret of the chart":  {old, reads + release + values, ""},
		"Service of the chart": {old, old + routed("db-admin"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			oldRoot, root := plain(c.old).write(t), plain(c.present).write(t)
			file := filepath.Join(root, "app.yaml")
			options := manifests.Options{GitOps: &gitops.Options{Skip: []string{"remote"}}}
			s, err := scenarios.FromChange([]string{file}, options, change.OldVersion{
				Name: "main", Path: func(path string) string { return strings.Replace(path, root, oldRoot, 1) },
				Edits: []diff.Edit{{Path: file, Old: []byte(c.old), Present: []byte(c.present)}},
			})
			if err != nil {
				t.Fatal(err)
			}
			r := drillChange(t, s, Options{Skip: allBut()})
			if text := textOf(t, r); r.Failed() != (c.says != "") || !strings.Contains(text, c.says) {
				t.Errorf("want %q:\n%s", c.says, text)
			}
		})
	}
}

func TestASuspendedJobDoesNotExpire(t *testing.T) {
	old := shop + with(migration, "spec: {template", "spec: {suspend: true, ttlSecondsAfterFinished: 60, template")
	checkFirstRuns(t, nil, []changeCase{
		{name: "new image", old: plain(old), present: plain(with(old, "web:1", "web:2")), says: "field is immutable"},
	})
}

func TestADeletedUnitIsMissedBesideASkippedSource(t *testing.T) {
	const remote = `
---
{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: other, namespace: flux-system},
  spec: {interval: 1m, url: "https://example.org/other"}}
---
{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: other, namespace: flux-system},
  spec: {interval: 1m, prune: true, sourceRef: {kind: GitRepository, name: other}}}
---
{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: charts, namespace: default},
  spec: {interval: 1m, url: "https://charts.example.com"}}`
	const cache = `
---
{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: cache, namespace: default},
  spec: {interval: 1m, chart: {spec: {chart: cache, sourceRef: {kind: HelmRepository, name: charts}}}}}`
	free := with(cache, "cache", "login")
	user := with(free, "interval: 1m", "interval: 1m, dependsOn: [{name: cache}]")
	moved := with(remote, "prune: true", "prune: true, path: ./with-cache")
	for name, c := range map[string]struct{ fields, present, says string }{
		"still named":     {pruning, remote + user, "helmrelease default/login still names it in dependsOn"},
		"no longer named": {pruning, remote + free, ""},
		"not pruned":      {"prune: false", remote + user, ""},
		"moved":           {pruning, moved + user, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old := withFlux(c.fields, shop+remote+cache+user)
			r := drillChange(t, changeWithoutRemotes(t, old, withFlux(c.fields, shop+c.present)), Options{Skip: allBut()})
			if text := textOf(t, r); r.Failed() != (c.says != "") || !strings.Contains(strings.Join(strings.Fields(text), " "), c.says) {
				t.Errorf("want %q:\n%s", c.says, text)
			}
		})
	}
}

// changeWithoutRemotes is changeOfTrees with --skip-source remote, and with the edits of the files that remain.
func changeWithoutRemotes(t *testing.T, old, present tree) *scenarios.Scenario {
	t.Helper()
	oldRoot, root := old.write(t), present.write(t)
	gitOps := &gitops.Options{Sources: map[string]string{"shop": root}, Skip: []string{"remote"}}
	files := []string{filepath.Join(root, "app.yaml")}
	var edits []diff.Edit
	for _, name := range slices.Sorted(maps.Keys(present)) {
		if old[name] != present[name] {
			file := filepath.Join(root, name)
			edits = append(edits, diff.Edit{Path: file, Old: []byte(old[name]), Present: []byte(present[name])})
		}
	}
	s, err := scenarios.FromChange(files, manifests.Options{GitOps: gitOps}, change.OldVersion{
		Name: "main", Path: func(path string) string { return strings.Replace(path, root, oldRoot, 1) }, Edits: edits,
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}
