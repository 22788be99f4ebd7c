package dump_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

func TestBundlesAsFoldersAndArchives(t *testing.T) {
	const namespaces = `{"kind": "NamespaceList", "apiVersion": "v1", "items": [{"metadata": {"name": "shop"}}, {"metadata": {"name": "bank"}}]}`
	emptyList := func(kind string) string { return `{"kind": "` + kind + `List", "apiVersion": "v1", "items": null}` }
	for _, c := range []struct {
		name  string
		files map[string]string
		want  string
	}{
		{"cluster-info dump", map[string]string{
			"nodes.json": nodeList, "shop/pods.json": podList, "shop/web/logs.txt": logs, "notes.json": `{"a": 1}`,
			"shop/events.json": emptyList("Event"), "shop/replication-controllers.json": emptyList("ReplicationController"),
		}, "pod/shop/web node/a; version ; gaps []; partial true; skipped [notes.json]"},
		{"troubleshoot.sh", map[string]string{
			"b/cluster-info/cluster_version.json":                        `{"info": {}, "string": "v1.31.2"}`,
			"b/cluster-resources/nodes.json":                             `[{"metadata": {"name": "a"}}]`,
			"b/cluster-resources/namespaces.json":                        namespaces,
			"b/cluster-resources/pods/shop.json":                         podList,
			"b/cluster-resources/pods/logs/shop/web/c.log":               logs,
			"b/cluster-resources/pvs.json":                               "",
			"b/cluster-resources/pvs-errors.json":                        `["timeout"]`,
			"b/cluster-resources/pod-disruption-budgets-errors.json":     `{"shop": "poddisruptionbudgets.policy is forbidden: User"}`,
			"b/cluster-resources/custom-resources/a.example.com/ns.yaml": "- apiVersion: example.com/v1\n  kind: A\n  metadata:\n    name: x\n",
			"b/run/collector.json":                                       strings.Replace(podJSON, "web", "collector", 1),
		}, "pod/shop/web node/a namespace/bank namespace/shop A/x; version v1.31.2; " +
			"gaps [{ PersistentVolume  false} { Pod bank false} {policy PodDisruptionBudget shop true}]; partial false; " +
			"skipped [b/cluster-resources/pvs.json b/run/collector.json]"},
		{"must-gather", map[string]string{
			"m/image/cluster-scoped-resources/core/nodes/a.yaml": "---\n" + nodeJSON,
			"m/image/namespaces/shop/core/pods.yaml":             "---\n" + strings.Replace(listYAML(podYAML), "List", "PodList", 1),
			"m/image/namespaces/shop/pods/web/web.yaml":          "---\n" + podJSON,
			"m/image/etcd_info/broken.json":                      "{",
		}, "pod/shop/web node/a; version ; gaps []; partial true; skipped [m/image/etcd_info/broken.json]"},
		{"support-bundle-kit", map[string]string{
			"s/metadata.yaml":                      "kubernetesversion: v1.32.4+rke2r1\nbundlecreatedat: \"2026-01-01T00:00:00Z\"\n",
			"s/bundleGenerationError.log":          "Failed to get /apis/apps/v1/namespaces/shop/daemonsets: timeout\n",
			"s/yamls/cluster/v1/nodes.yaml":        listYAML(nodeYAML + "    creationTimestamp: \"null\"\n"),
			"s/yamls/cluster/v1/namespaces.yaml":   namespaces,
			"s/yamls/namespaced/shop/v1/pods.yaml": strings.Replace(listYAML(podYAML), "resourceVersion: \"\"", "continue: \"null\"", 1),
		}, "pod/shop/web node/a namespace/bank namespace/shop; version v1.32.4+rke2r1; gaps [{ Pod bank false} {apps DaemonSet shop false}]; partial false; skipped []"},
	} {
		for form, read := range map[string]func() (*dump.Dump, error){
			"folder": func() (*dump.Dump, error) { return dump.Read(nil, folder(t, c.files)) },
			"tar.gz": func() (*dump.Dump, error) { return readText(gzipped(t, tarred(t, c.files))) },
			"zip":    func() (*dump.Dump, error) { return readText(zipped(t, c.files)) },
		} {
			d, err := read()
			if err != nil {
				t.Errorf("%s as %s: %v", c.name, form, err)
			} else if got := fmt.Sprintf("%s; version %s; gaps %v; partial %v; skipped %v", names(d), d.ServerVersion, d.Gaps, d.Partial, d.Skipped); got != c.want {
				t.Errorf("%s as %s:\ngot  %s\nwant %s", c.name, form, got, c.want)
			}
		}
	}
}

func TestObjectsAreRepairedAndConverted(t *testing.T) {
	for _, c := range []struct{ apiVersion, kind, fields, want string }{
		{"v1", "Service", `spec: {selector: {role: "null", quote: 'a "b"null'}, externalIPs: "null"}`, `spec: {selector: {role: "", quote: 'a "b"'}}`},
		{"v1", "PersistentVolumeClaim", `spec: {storageClassName: "null"}`, `spec: {storageClassName: ""}`},
		{"autoscaling/v1", "HorizontalPodAutoscaler", "spec: {targetCPUUtilizationPercentage: 70}",
			"spec: {metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}"},
		{"autoscaling/v2beta1", "HorizontalPodAutoscaler", "spec: {metrics: [{type: Resource, resource: {name: cpu, targetAverageUtilization: 70}}]}",
			"spec: {metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}"},
		{"policy/v1beta1", "PodDisruptionBudget", "spec: {minAvailable: 1, selector: {}}", "spec: {minAvailable: 1}"},
		{"batch/v1beta1", "CronJob", "spec: {schedule: '@daily'}", "spec: {schedule: '@daily'}"},
		{"extensions/v1beta1", "Ingress", "spec: {backend: {serviceName: web, servicePort: 80}}", "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}"},
		{"resource.k8s.io/v1beta1", "ResourceSlice", "spec: {devices: [{name: d, basic: {attributes: {a: {int: 1}}}}]}", "spec: {devices: [{name: d, attributes: {a: {int: 1}}}]}"},
		{"resource.k8s.io/v1beta1", "ResourceClaim", "spec: {devices: {requests: [{name: r, deviceClassName: gpu, count: 2}]}}",
			"spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, count: 2}}]}}"},
	} {
		text := fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: x}\n%s\n", c.apiVersion, c.kind, c.fields)
		d, err := readText(tarred(t, map[string]string{"yamls/cluster/x.yaml": text}))
		check(t, err)
		got := d.Objects[0]
		want := api.ResourceOf(got).New()
		check(t, yaml.UnmarshalStrict([]byte("metadata: {name: x}\n"+c.want), want))
		if !api.EqualObjects(got, want) {
			t.Errorf("%s %s:\ngot  %v\nwant %v", c.apiVersion, c.kind, got, want)
		}
	}
}
