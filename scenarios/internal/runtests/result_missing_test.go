package runtests_test

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/missing"
)

type options = manifests.Options

func object(apiVersion, kind, metadata, rest string) string {
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {%s}\n%s\n", apiVersion, kind, metadata, rest)
}

// workloadText returns a workload whose key is NAME or NAMESPACE/NAME. The other parts end in a comma if they are given.
func workloadText(kind, key, spec, pod, container string) string {
	namespace, name, found := strings.Cut(key, "/")
	if !found {
		namespace, name = "default", key
	}
	return object("apps/v1", kind, "name: "+name+", namespace: "+namespace, fmt.Sprintf(
		"spec: {%s selector: {matchLabels: {app: %s}}, template: {metadata: {labels: {app: %[2]s}}, "+
			"spec: {%s containers: [{%s name: c, image: web}]}}}", spec, name, pod, container))
}

func deployment(key, pod, container string) string {
	return workloadText("Deployment", key, "", pod, container)
}

func claim(name, spec string) string {
	return object("v1", "PersistentVolumeClaim", "name: "+name, "spec: {"+spec+" resources: {requests: {storage: 1Gi}}}")
}

func mounts(claim string) string {
	return "volumes: [{name: v, persistentVolumeClaim: {claimName: " + claim + "}}],"
}

func reads(secret, key string) string {
	return "env: [{name: A, valueFrom: {secretKeyRef: {name: " + secret + ", key: " + key + "}}}],"
}

func ingress(backend string) string {
	return object("networking.k8s.io/v1", "Ingress", "name: in",
		"spec: {defaultBackend: {service: {name: "+backend+", port: {name: http}}}}")
}

// routeTo returns a route to a Service in another namespace.
func routeTo(namespace string) string {
	return object("gateway.networking.k8s.io/v1", "HTTPRoute", "name: login",
		"spec: {parentRefs: [{name: public}], rules: [{backendRefs: [{name: sso, namespace: "+namespace+", port: 80}]}]}")
}

// runSpec runs manifests, after a file of stubs if there are any.
func runSpec(t *testing.T, app, stubs string, o options) *reports.Report {
	t.Helper()
	texts, files := map[string]string{"app.yaml": app, "stubs.yaml": stubs}, []string{"stubs.yaml", "app.yaml"}
	o.Read = func(path string) ([]byte, error) {
		if texts[path] == "" {
			return nil, fs.ErrNotExist
		}
		return []byte(texts[path]), nil
	}
	s, err := scenarios.FromManifests(slices.DeleteFunc(files, func(name string) bool { return texts[name] == "" }), o)
	if err != nil {
		t.Fatal(err)
	}
	report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// listed returns the details of the finding, and its stubs.
func listed(r *reports.Report) (details []string, stubs string) {
	for _, f := range r.Findings() {
		if f.Code == missing.Code {
			details = f.Details
		}
		for _, m := range f.Missing {
			stubs += "---\n" + string(m.Stubs)
		}
	}
	return details, stubs
}

func isNoted(r *reports.Report, code reports.Code) bool {
	return slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == code })
}

const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
	"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: label}}}]}},"

// needy has one object for each kind of need, with the line that names it.
var needy = []struct{ app, want string }{
	{
		app:  deployment("secret", "", reads("db", "password")),
		want: "secret default/db with the key password, for deployment default/secret",
	},
	{
		app: deployment("file", "volumes: [{name: v, configMap: {name: conf}}],",
			"volumeMounts: [{name: v, mountPath: /a, subPath: a.ini}],"),
		want: "configmap default/conf with the key a.ini, for deployment default/file",
	},
	{app: deployment("account", "serviceAccountName: robot,", ""), want: "serviceaccount default/robot, for deployment default/account"},
	{app: deployment("priority", "priorityClassName: high,", ""), want: "priorityclass high, for deployment default/priority"},
	{app: deployment("runtime", "runtimeClassName: gvisor,", ""), want: "runtimeclass gvisor, for deployment default/runtime"},
	{app: deployment("claim", mounts("data"), ""), want: "persistentvolumeclaim default/data, for deployment default/claim"},
	{
		app: claim("media", "accessModes: [ReadWriteMany], storageClassName: manual, volumeName: nas,") +
			deployment("media", mounts("media"), ""),
		want: "persistentvolume nas, for persistentvolumeclaim default/media",
	},
	{
		app:  claim("shared", "accessModes: [ReadWriteMany], storageClassName: cephfs,") + deployment("shared", mounts("shared"), ""),
		want: "storageclass cephfs, for persistentvolumeclaim default/shared",
	},
	{
		app: workloadText("StatefulSet", "class", "volumeClaimTemplates: [{metadata: {name: v}, spec: {storageClassName: fast, "+
			"accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}],", "", ""),
		want: "storageclass fast, for statefulset default/class",
	},
	{app: routeTo("kube-system"), want: "service kube-system/sso, for httproute default/login"},
	{app: ingress("portal"), want: "service default/portal, for ingress default/in"},
	{
		app:  workloadText("Deployment", "label", "replicas: 4,", "nodeSelector: {disk: ssd}, "+apart, ""),
		want: "nodes with the label disk=ssd, for deployment default/label",
	},
	{
		app:  deployment("gpu", "", "resources: {limits: {nvidia.com/gpu: 2, cpu: 12}},"),
		want: "nodes with the resource nvidia.com/gpu, for deployment default/gpu",
	},
	{
		app:  workloadText("DaemonSet", "agent", "", "nodeSelector: {zigbee: 'true', kubernetes.io/arch: arm64},", ""),
		want: "nodes with the labels kubernetes.io/arch=arm64, zigbee=true, for daemonset default/agent",
	},
	{app: deployment("pinned", "nodeSelector: {kubernetes.io/hostname: abel},", ""), want: "node abel, for deployment default/pinned"},
}

func TestOneAttemptListsAllAndTheSecondHolds(t *testing.T) {
	var all string
	var want []string
	for _, n := range needy {
		all, want = all+n.app, append(want, n.want)
	}
	for name, c := range map[string]struct {
		app  string
		want []string
	}{
		"pods fail": {app: all, want: want},
		"the step fails": {
			app: deployment("shop/web", "", reads("key", "a")) + all,
			want: append([]string{
				"namespace shop, for deployment shop/web", "secret shop/key with the key a, for deployment shop/web",
			}, want...),
		},
	} {
		t.Run(name, func(t *testing.T) {
			first := runSpec(t, c.app, "", options{})
			got, stubs := listed(first)
			if !slices.Equal(got, c.want) {
				t.Errorf("missing:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(c.want, "\n"))
			}
			if causes := wording.SheetFindings(first, first.Findings()); len(causes) != 1 {
				t.Errorf("%d causes, want one: %+v", len(causes), causes)
			}
			if second := runSpec(t, c.app, stubs, options{}); !second.Held() || second.Scenario.Name != "app" {
				t.Errorf("with stubs, %s has the findings %v", second.Scenario.Name, second.Findings())
			}
		})
	}
}

func TestWhatIsNotMissing(t *testing.T) {
	app := deployment("web", "", reads("db", "password")) +
		deployment("optional", "", "envFrom: [{secretRef: {name: a, optional: true}}],") +
		deployment("accepted", "", reads("b", "k")) +
		workloadText("Deployment", "idle", "replicas: 0,", "nodeSelector: {disk: ssd},", reads("c", "k")) +
		deployment("external", "", reads("d", "k")) +
		object("external-secrets.io/v1", "ExternalSecret", "name: d", "spec: {dataFrom: [{extract: {key: d}}]}") +
		deployment("typo", "", reads("own", "pasword")) + object("v1", "Secret", "name: own", "stringData: {password: ''}") +
		deployment("large", "", "resources: {requests: {cpu: 500}},")
	r := runSpec(t, app, "", options{AcceptUnready: []string{"deployment/default/accepted"}})
	if got, _ := listed(r); !slices.Equal(got, []string{"secret default/db with the key password, for deployment default/web"}) {
		t.Errorf("missing: %q", got)
	}
	if causes := wording.SheetFindings(r, r.Findings()); len(causes) != 3 {
		t.Errorf("%d causes, want the Secret, the key and the size: %+v", len(causes), causes)
	}
}

func TestNoListIfNothingFailedForIt(t *testing.T) {
	r := runSpec(t, object("v1", "ConfigMap", "name: Bad_Name", "")+deployment("web", "", reads("db", "password")), "", options{})
	if got, _ := listed(r); r.Held() || got != nil {
		t.Errorf("missing: %q; findings: %v", got, r.Findings())
	}
}

func TestStubs(t *testing.T) {
	const marked = ", annotations: {fauxkube.dev/stub: 'true'}"
	secret := object("v1", "Secret", "name: db, namespace: shop"+marked, "stringData: {user: ''}")
	namespace := object("v1", "Namespace", "name: shop", "")
	for name, c := range map[string]struct{ app, stubs, want string }{
		"in a namespace of the manifests": {app: namespace + deployment("shop/web", "", reads("db", "user")), stubs: secret},
		"without a namespace or a user":   {app: deployment("web", "", ""), stubs: secret},
		"a namespace that the manifests create too late": {
			app: deployment("shop/web", "", "") + namespace, stubs: object("v1", "Namespace", "name: shop"+marked, ""),
		},
		"not judged": {
			app:   deployment("web", "", ""),
			stubs: strings.Replace(deployment("broken", "", reads("a", "k")), "namespace: default", "namespace: default"+marked, 1),
		},
		"replaced by a manifest": {
			app:   namespace + object("v1", "Secret", "name: db, namespace: shop", "type: example.com/own") + deployment("web", "", ""),
			stubs: secret,
		},
		"a key is lacking": {
			app: namespace + deployment("shop/web", "", reads("db", "password")), stubs: secret,
			want: "secret shop/db with the key password, for deployment shop/web",
		},
		"the namespace has no stub": {
			app: deployment("shop/web", "", reads("db", "user")), stubs: secret, want: "namespace shop, for deployment shop/web",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := runSpec(t, c.app, c.stubs, options{})
			if got, _ := listed(r); strings.Join(got, "; ") != c.want || r.Held() != (c.want == "") {
				t.Errorf("missing: %q, want %q; findings: %v", got, c.want, r.Findings())
			}
		})
	}
}

func TestTheDefaultClusterGrowsForWellKnownLabels(t *testing.T) {
	for _, c := range []struct {
		selector string
		nodes    int
		grows    bool
	}{
		{selector: "kubernetes.io/arch: arm64, node-role.kubernetes.io/worker: ''", grows: true},
		{selector: "topology.kubernetes.io/zone: eu-1a, topology.kubernetes.io/region: eu-1, kubernetes.io/os: windows", grows: true},
		{selector: "kubernetes.io/arch: arm46"},
		{selector: "node-role.kubernetes.io/master: ''"},
		{selector: "kubernetes.io/arch: arm64", nodes: 3},
	} {
		r := runSpec(t, deployment("web", "nodeSelector: {"+c.selector+"},", ""), "", options{Nodes: c.nodes})
		if got, _ := listed(r); r.Held() != c.grows || isNoted(r, "nodes-added") != c.grows || (got == nil) != c.grows {
			t.Errorf("%+v: the findings are %v", c, r.Findings())
		}
	}
}

func TestWhatASkippedSourceWouldCreate(t *testing.T) {
	app := object("source.toolkit.fluxcd.io/v1", "HelmRepository", "name: charts", "spec: {url: 'https://charts.example.com'}") +
		object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "name: forge",
			"spec: {interval: 1m, chart: {spec: {chart: forge, sourceRef: {kind: HelmRepository, name: charts}}}}") +
		object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "name: sso",
			"spec: {interval: 1m, targetNamespace: auth, "+
				"chart: {spec: {chart: sso, sourceRef: {kind: HelmRepository, name: charts}}}}") +
		routeTo("auth") +
		deployment("web", "serviceAccountName: forge, "+mounts("forge"), reads("forge", "token")) + ingress("forge") +
		object("v1", "Service", "name: metrics", "spec: {selector: {app: forge}, ports: [{port: 80}]}") +
		object("autoscaling/v2", "HorizontalPodAutoscaler", "name: forge",
			"spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: forge}}") +
		object("keda.sh/v1alpha1", "ScaledObject", "name: runner", "spec: {scaleTargetRef: {name: runner}, minReplicaCount: 1, "+
			"triggers: [{type: cpu, metricType: Utilization, metadata: {value: '50'}}]}")
	o := options{GitOps: &gitops.Options{Skip: []string{"remote"}}}
	r := runSpec(t, app, "", o)
	if !r.Held() || !isNoted(r, "source-assumed") || isNoted(r, reports.CodeNotReady) || isNoted(r, "accepted-in-vain") {
		t.Errorf("the findings are %v, and the notes %v", r.Findings(), r.AllNotes())
	}
	r = runSpec(t, app+deployment("kube-system/other", "", reads("forge", "token")), "", o)
	if got, _ := listed(r); !slices.Equal(got, []string{"secret kube-system/forge with the key token, for deployment kube-system/other"}) {
		t.Errorf("missing in another namespace: %q", got)
	}
}

func TestWhatASkippedSourceMayCreateIsNamedWhateverItResembles(t *testing.T) {
	known := object("source.toolkit.fluxcd.io/v1", "HelmRepository", "name: charts", "spec: {url: 'https://charts.example.com'}") +
		object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "name: forge",
			"spec: {interval: 1m, chart: {spec: {chart: forge, sourceRef: {kind: HelmRepository, name: charts}}}}") +
		object("v1", "Secret", "name: web-ui", "stringData: {token: a}") +
		object("v1", "Secret", "name: login", "stringData: {token: a}")
	service := func(app string) string {
		return deployment("web", "", "") + object("v1", "Service", "name: s", "spec: {selector: {app: "+app+"}, ports: [{port: 80}]}")
	}
	for _, c := range []struct {
		app     string
		assumed bool
	}{
		{app: deployment("web", "", reads("lgoin", "token")), assumed: true},
		{app: deployment("web", "", reads("login", "token"))},
		{app: deployment("web", "", reads("web-db", "token")), assumed: true},
		{app: service("wbe"), assumed: true},
		{app: service("forge"), assumed: true},
	} {
		r := runSpec(t, known+c.app, "", options{GitOps: &gitops.Options{Skip: []string{"remote"}}})
		assumed := slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == "source-assumed" })
		if !r.Held() || assumed != c.assumed {
			t.Errorf("%s: the findings are %v, and the notes %v", c.app, r.Findings(), r.AllNotes())
		}
	}
}

func TestAMissingKeyIsNoMissingSecret(t *testing.T) {
	secret := object("v1", "Secret", "name: login", "stringData: {token: a}")
	for key, want := range map[string]bool{"tokne": true, "token": false} {
		r := runSpec(t, secret+deployment("web", "", reads("login", key)), "", options{})
		advises := slices.ContainsFunc(r.Findings(), func(f reports.Finding) bool {
			return f.Cause != nil && f.Cause.Origin != nil &&
				strings.HasPrefix(f.Cause.Origin.Advice, "add the key to secret default/login")
		})
		if advises != want {
			t.Errorf("%s: the findings are %v", key, r.Findings())
		}
	}
}

func TestAClassThatComesAfterItsClaimIsNoCause(t *testing.T) {
	class := object("storage.k8s.io/v1", "StorageClass", "name: late",
		"provisioner: ebs.csi.aws.com\nvolumeBindingMode: WaitForFirstConsumer")
	app := claim("data", "accessModes: [ReadWriteOnce], storageClassName: late,") +
		deployment("web", "nodeSelector: {disk: ssd}, "+mounts("data"), "") +
		object("batch/v1", "CronJob", "name: backup", "spec: {schedule: '@daily', jobTemplate: {spec: {template: {spec: "+
			"{restartPolicy: Never, nodeSelector: {disk: ssd}, containers: [{name: c, image: web}]}}}}}")
	for i := range 100 { // They take time to apply.
		app += object("v1", "ConfigMap", fmt.Sprint("name: c", i), "")
	}
	r := runSpec(t, app+class, "", options{})
	missing := slices.ContainsFunc(r.Findings(), func(f reports.Finding) bool {
		return f.Cause != nil && f.Cause.Kind == reports.CauseMissing
	})
	if causes := wording.SheetFindings(r, r.Findings()); len(causes) != 1 || missing {
		t.Errorf("%d causes, want only the label: %+v", len(causes), causes)
	}
}

func TestANameWithoutItsHashGetsNoStub(t *testing.T) {
	app := object("v1", "Secret", "name: db-2t4bk9mh7c", "stringData: {password: x}") + deployment("web", "", reads("db", "password"))
	r := runSpec(t, app, "", options{})
	if got, _ := listed(r); r.Held() || got != nil {
		t.Errorf("missing: %q; findings: %v", got, r.Findings())
	}
}

func TestJobsThatWaitUntilTheirDeadlineAreNoFurtherCause(t *testing.T) {
	job := func(name, pod, container string) string {
		return object("batch/v1", "Job", "name: "+name, "spec: {activeDeadlineSeconds: 60, template: {spec: "+
			"{restartPolicy: Never, "+pod+" containers: [{"+container+" name: c, image: web}]}}}")
	}
	app := claim("data", "accessModes: [ReadWriteOnce], storageClassName: fast,") +
		job("backup", mounts("data"), "") + job("migrate", "", reads("db", "password"))
	r := runSpec(t, app, "", options{})
	if causes := wording.SheetFindings(r, r.Findings()); len(causes) != 1 {
		t.Errorf("%d causes, want one: %+v", len(causes), causes)
	}
}
