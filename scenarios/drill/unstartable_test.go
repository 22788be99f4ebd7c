package drill

import "testing"

func TestAFileCannotBeMountedInsideTheVolumeOfAConfigMap(t *testing.T) {
	const workload = `
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default}, spec: {selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {
    volumes: [{name: outer, configMap: {name: files}}, {name: inner, configMap: {name: files}}],
    containers: [{name: c, image: "web:1", volumeMounts: [{name: outer, mountPath: /etc/web}]}]}}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: files, namespace: default}, data: {a.py: a}}`
	nested := with(workload, "/etc/web}", "/etc/web}, {name: inner, mountPath: /etc/web/b.py, subPath: a.py}")
	checkFirstRuns(t, nil, []changeCase{
		{name: "file", old: plain(workload), present: plain(nested), says: "mounts the file /etc/web/b.py in container c inside the volume outer"},
		{name: "directory", old: plain(workload), present: plain(with(nested, ", subPath: a.py", ""))},
		{name: "beside it", old: plain(workload), present: plain(with(nested, "/etc/web/b.py", "/etc/web2/b.py"))},
		{name: "in an emptyDir", old: plain(workload), present: plain(with(nested, "outer, configMap: {name: files}", "outer, emptyDir: {}"))},
		{name: "in both", old: plain(nested), present: plain(with(nested, "web:1", "web:2"))},
	})
}

func TestAServiceMayNotGetADeadPort(t *testing.T) {
	const service = `
---
{apiVersion: v1, kind: Service, metadata: {name: front, namespace: default}, spec: {selector: {app: web}, ports: [{name: a, port: 8080}]}}`
	dead := with(service, "8080}", "8080}, {name: b, port: 4317, targetPort: otlp}")
	for name, c := range map[string]struct {
		old, present string
		fails        bool
	}{
		"added":       {shop + service, shop + dead, true},
		"in both":     {shop + dead, with(shop, "web:1", "web:2") + dead, false},
		"new Service": {shop, shop + dead, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if r := drillChange(t, changeOfTrees(t, plain(c.old), plain(c.present)), Options{Skip: allBut()}); r.Failed() != c.fails {
				t.Errorf("want a failure: %v\n%s", c.fails, textOf(t, r))
			}
		})
	}
}

func TestAValueThatStandsForAnUnknownOneFailsNothing(t *testing.T) {
	const volume = `
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: files},
  spec: {accessModes: [ReadWriteMany], capacity: {storage: 1Gi}, nfs: {server: nas, path: "${EXPORT}/files"}}}`
	version := func(text string) tree {
		return withFlux("prune: true, postBuild: {substituteFrom: [{kind: Secret, name: settings}]}", shop+text)
	}
	checkFirstRun(t, "any name", version(""), version(volume), false)
	checkFirstRun(t, "a path", version(""), version(with(volume, "EXPORT", "NFS_PATH")), false)
	checkFirstRun(t, "another mistake", version(""), version(with(volume, "server: nas, ", "")), true)
}
