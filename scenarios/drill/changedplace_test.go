package drill

import (
	"strings"
	"testing"
)

func TestAFindingIsPlacedInTheChangedFile(t *testing.T) {
	const route = `
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: default},
  spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}`
	const policy = `{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed, namespace: default},
  spec: {podSelector: {}}}`
	present := withFlux(pruning, shop+route)
	present["apps/policy.yaml"] = policy
	present["apps/settings.yaml"] = settings
	r := drillChange(t, changeOfTrees(t, withFlux(pruning, shop+route), present), Options{Skip: allBut()})
	if len(r.Findings) == 0 || !strings.HasSuffix(r.Findings[0].Place.File, "policy.yaml") {
		t.Errorf("want a finding in policy.yaml:\n%s", textOf(t, r))
	}
}

func TestAServiceWithoutPodsIsPlacedAtTheRelabeledWorkload(t *testing.T) {
	workload, service, _ := strings.Cut(shop, "\n---")
	service = with(service, "selector: {app: web}", "selector: {app: web, track: one}")
	version := func(workload, labels string) tree {
		files := withFlux(pruning, with(service, "namespace: default", "namespace: default, labels: {"+labels+"}"))
		files["apps/workload.yaml"] = workload
		return files
	}
	s := changeOfTrees(t, version(workload, "version: a"), version(with(workload, "track: one", "tier: one"), "version: b"))
	r := drillChange(t, s, Options{Skip: allBut()})
	if text := textOf(t, r); !r.Failed() || !strings.Contains(text, "workload.yaml:") || strings.Contains(text, "shop.yaml:") {
		t.Errorf("want a finding in workload.yaml:\n%s", text)
	}
}

func TestTheCauseOfAFailureIsNamed(t *testing.T) {
	twoPorts := with(shop, "containerPort: 8080}", "containerPort: 8080}, {name: quic, containerPort: 8443, protocol: UDP}",
		"[{port: 80, targetPort: 8080}]", "[{name: a, port: 80, targetPort: 8080}, {name: b, port: 443, protocol: UDP, targetPort: quic}]")
	const late = `
---
{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: default, annotations: {argocd.argoproj.io/sync-wave: "1"}}}`
	reads := with(shop, "env: []", "envFrom: [{secretRef: {name: login}}]")
	checkDeployments(t, []changeCase{
		{name: "lost port", old: plain(twoPorts), present: plain(with(twoPorts, "name: quic", "name: other")),
			want: []string{"service-cut-off", "defect unknown-port"}, says: "has a targetPort that no pod has"},
	})
	checkFirstRuns(t, nil, []changeCase{{name: "later wave", old: plain(shop), present: plain(reads + late), says: "only the later step"}})
}

func TestADeletionIsPlacedWhereItsFolderIsUnlisted(t *testing.T) {
	version := func(folders, clients string) tree {
		files := withFlux(pruning, shop)
		files["apps/kustomization.yaml"] = "resources:\n- shop.yaml\n- clients.yaml\n" + folders
		const head = "{apiVersion: v1, kind: ConfigMap, metadata: {name: clients, namespace: default}, "
		files["apps/clients.yaml"] = head + "data: {" + clients + "}}"
		files["apps/store/kustomization.yaml"] = "resources: [claim.yaml]"
		files["apps/store/claim.yaml"] = spareClaim
		return files
	}
	old, present := version("- store\n", "a: the store"), version("", "")
	r := drillChange(t, changeWithoutRemotes(t, old, present), Options{Skip: allBut()})
	if !r.Failed() || !strings.HasSuffix(r.Findings[0].Place.File, "apps/kustomization.yaml") {
		t.Errorf("want a finding in apps/kustomization.yaml:\n%s", textOf(t, r))
	}
}
