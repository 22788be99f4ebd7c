package drill

import (
	"strings"
	"testing"
)

func TestAVariableMustBeDefinedBeforeItsUse(t *testing.T) {
	const user, url = `{name: USER, value: a}`, `{name: URL, value: "db://$(USER)@db.example.com"}`
	const source = "\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: env, namespace: default}, data: {USER: a}}"
	defining := func(variables ...string) string {
		return with(shop, "env: []", "env: ["+strings.Join(variables, ", ")+"]")
	}
	fromSource := with(defining(url), "env: [", "envFrom: [{configMapRef: {name: env}}]\n        env: [") + source
	right := plain(defining(user, url))
	checkFirstRuns(t, nil, []changeCase{
		{name: "later", old: plain(shop), present: plain(defining(url, user)), says: "$(USER) in the variable URL of container web"},
		{name: "dropped", old: right, present: plain(defining(url)), says: "is no longer defined"},
		{name: "moved to a ConfigMap", old: right, present: plain(fromSource)},
		{name: "renamed key", old: plain(fromSource), present: plain(with(fromSource, "USER: a", "NAME: a")), says: "is no longer defined"},
		{name: "moved to a Secret", old: right, present: plain(with(fromSource, "configMapRef", "secretRef", "ConfigMap", "Secret",
			"data: {USER: a}", "stringData: {USER: a}"))},
		{name: "old mistake", old: plain(defining(url, user)), present: plain(with(defining(url, user), "web:1", "web:2"))},
		{name: "for a shell", old: plain(shop), present: plain(with(shop, "env: []", `args: [sh, -c, "web $(hostname)"]`))},
		{name: "escaped", old: plain(shop), present: plain(defining(with(url, "$(", "$$("), user))},
	})
}

func TestANamedFileMustBeMounted(t *testing.T) {
	const scripts = "\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: scripts, namespace: default}, data: {run.sh: web}}"
	naming := func(setting string) string {
		mounting := with(shop, "env: []", setting+"\n        volumeMounts: [{name: v, mountPath: /scripts}]")
		return withPodField(mounting, "volumes: [{name: v, configMap: {name: scripts}}]") + scripts
	}
	runs, reads := naming("args: [sh, /scripts/run.sh]"), naming("env: [{name: HOOK, value: /scripts/run.sh}]")
	const lacks = "configmap default/scripts does not provide it"
	checkFirstRuns(t, nil, []changeCase{
		{name: "right", old: plain(shop), present: plain(runs)},
		{name: "directory", old: plain(shop), present: plain(naming("args: [--hooks=/scripts/]"))},
		{name: "new flag", old: plain(shop), present: plain(naming("args: [--hook=/scripts/start.sh]")), says: lacks},
		{name: "renamed key", old: plain(runs), present: plain(with(runs, "{run.sh", "{start.sh")), says: lacks},
		{name: "renamed key of a variable", old: plain(reads), present: plain(with(reads, "{run.sh", "{start.sh")), says: lacks},
		{name: "renamed in both", old: plain(runs), present: plain(with(runs, "run.sh", "start.sh"))},
		{name: "optional file", old: plain(shop), present: plain(with(reads, "/run.sh", "/local.sh"))},
		{name: "moved mount", old: plain(runs), present: plain(with(runs, "/scripts}", "/opt}")), says: "is now mounted elsewhere"},
		{name: "copied from the new place", old: plain(runs),
			present: plain(with(runs, "/scripts}", "/opt}", "/scripts/run.sh]", "-c, 'cp /opt/* /scripts; sh /scripts/run.sh']"))},
		{name: "moved into the image", old: plain(runs), present: plain(with(runs, "/scripts}", "/opt}", "web:1", "web:2"))},
		{name: "second mount", old: plain(runs),
			present: plain(with(runs, "/run.sh]", "/b/run.sh]", "/scripts}", "/scripts}, {name: v, mountPath: /scripts/b}"))},
	})
}

func TestAFileInAConfigMapMustStayReadable(t *testing.T) {
	having := func(key, text string) tree {
		const head = "\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: config, namespace: default}\ndata:\n  "
		return plain(shop + head + key + ": |\n    " + strings.ReplaceAll(text, "\n", "\n    ") + "\n")
	}
	editing := func(name, key, old, present, says string) changeCase {
		return changeCase{name: name, old: having(key, old), present: having(key, present), says: says}
	}
	const server = "server:\n  port: 80\n"
	checkFirstRuns(t, nil, []changeCase{
		editing("indentation", "a.yaml", server, server+" name: a", "has a syntax error in its key a.yaml"),
		editing("beside a placeholder", "a.yaml", server, server+"  user: {{ user }}\n name: a", "has a syntax error"),
		editing("placeholder", "a.yaml", server, server+"  name: {{ name }} web", ""),
		editing("template", "a.yaml", server, server+"{{ if .Debug }}\n  debug: true\n{{ end }}", ""),
		editing("old mistake", "a.yaml", server+" name: a", server+" name: b", ""),
		editing("other format", "a.conf", server, server+" name: a", ""),
		editing("comma", "a.json", `{"a": 1}`, `{"a": 1 "b": 2}`, "has a syntax error in its key a.json"),
		editing("no extension", "config", "{\n\"a\": 1}", "a{\n\"a\": 1}", "has a syntax error in its key config"),
		editing("converted", "config", "{\n\"a\": 1}", "a: 1", ""),
		editing("variable", "a.json", `{"a": 1}`, `{"a": ${A}}`, ""),
		editing("comment", "a.json", `{"a": 1}`, `{"a": 1} // one`, ""),
		{name: "new file", old: plain(shop), present: having("a.json", "{a: 1}")},
	})
}

func TestTwoObjectsMustNotAskForOneThing(t *testing.T) {
	const balancer = `
---
{apiVersion: v1, kind: Service, metadata: {name: one, namespace: default},
  spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.1, selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}`
	const secret = `
---
{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: one, namespace: default},
  spec: {secretStoreRef: {name: vault}, target: {name: login}, data: [{secretKey: a, remoteRef: {key: a}}]}}`
	const route = `
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: one, namespace: default}, spec: {rules: [{host: example.com,
  http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}`
	base := shop + "\n---" + with(shop, "web", "api")
	adding := func(name, first, says string, edits ...string) changeCase {
		second := with(first, append(edits, "name: one", "name: two")...)
		return changeCase{name: name, old: plain(base + first), present: plain(base + first + second), says: says}
	}
	both := base + secret + with(secret, "name: one", "name: two")
	checkFirstRuns(t, nil, []changeCase{
		adding("address", balancer, "service/two: after the change it asks for the port 80/TCP of the address 192.0.2.1"),
		adding("shared address", balancer, "", "port: 80,", "port: 81,"),
		adding("Secret", secret, "asks for secret default/login, as externalsecret default/one does"),
		adding("merged Secret", secret, "", "name: login", "name: login, creationPolicy: Merge"),
		adding("path", route, "asks for the requests to example.com/", "name: web", "name: api"),
		adding("same backend", route, ""),
		adding("canary", route, "", "name: web", "name: api", "default}", "default, annotations: {example.com/canary: 'true'}}"),
		{name: "renamed", old: plain(base + balancer), present: plain(base + with(balancer, "name: one", "name: two"))},
		{name: "old mistake", old: plain(both), present: plain(with(both, "web:1", "web:2"))},
	})
}

func TestAServiceMonitorMustNameAPort(t *testing.T) {
	const monitored = `
---
{apiVersion: v1, kind: Service, metadata: {name: metrics, namespace: default, labels: {scrape: web}},
  spec: {selector: {app: web}, ports: [{name: metrics, port: 8080}]}}
---
{apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: {name: web, namespace: default},
  spec: {selector: {matchLabels: {scrape: web}}, endpoints: [{port: metrics}]}}`
	renamed := with(monitored, "name: metrics, port", "name: http, port")
	checkFirstRuns(t, nil, []changeCase{
		{name: "right", old: plain(shop), present: plain(shop + monitored)},
		{name: "renamed port", old: plain(shop + monitored), present: plain(shop + renamed), says: "collects no metrics"},
		{name: "number", old: plain(shop), present: plain(shop + with(monitored, "{port: metrics}", "{port: 8080}")), says: "no metrics"},
		{name: "lost label", old: plain(shop + monitored), present: plain(shop + with(monitored, " labels: {scrape", " labels: {a")),
			says: "no longer has the labels of its selector"},
		{name: "target port", old: plain(shop), present: plain(shop + with(renamed, "{port: metrics}", "{targetPort: 8080}"))},
		{name: "other Service", old: plain(shop), present: plain(shop + with(renamed, "matchLabels: {scrape: web", "matchLabels: {a: b"))},
		{name: "old mistake", old: plain(shop + renamed), present: plain(with(shop, "web:1", "web:2") + renamed)},
	})
}

func TestAPullSecretMustNotBeMisspelled(t *testing.T) {
	const secret = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: registry, namespace: default}}"
	pulling := func(name string) tree {
		return plain(withPodField(shop, "imagePullSecrets: [{name: "+name+"}]") + secret)
	}
	checkFirstRuns(t, nil, []changeCase{
		{name: "misspelled", old: pulling("registry"), present: pulling("rgeistry"), says: "did you mean secret default/registry?"},
		{name: "from outside", old: pulling("registry"), present: pulling("mirror")},
	})
}

func TestANewCustomObjectNeedsAValidName(t *testing.T) {
	invalid := with(widget, "name: w}", "name: a_b}")
	_, err := changeOfKustomizations(t, kustomized(shop+widget), kustomized(shop+invalid))
	if err == nil || !strings.Contains(err.Error(), "has an invalid name") {
		t.Errorf("got %v, want an error about the name", err)
	}
	if _, err := changeOfKustomizations(t, kustomized(shop+invalid), kustomized(with(shop, "web:1", "web:2")+invalid)); err != nil {
		t.Errorf("an old mistake gave %v", err)
	}
}

func TestAnErrorInAnObjectOfAnAddOnNamesItsFile(t *testing.T) {
	const scaled = `
---
{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web, namespace: default},
  spec: {scaleTargetRef: {name: web}, triggers: [{type: cpu, metricType: Utilization, metadata: {value: "50"}}]}}`
	s, err := changeOfKustomizations(t, kustomized(shop), kustomized(shop+scaled))
	if err == nil {
		_, err = Run(t.Context(), s, Options{Seed: 1, Skip: allBut()})
	}
	if err == nil || !strings.Contains(err.Error(), "app.yaml:24: scaledobject.keda.sh/web: spec.minReplicaCount") {
		t.Errorf("got %v, want an error with the file and line", err)
	}
}

func TestABindingMustFollowItsAccount(t *testing.T) {
	bound := func(account, subject string) tree {
		return plain(withPodField(shop, "serviceAccountName: "+account) + `
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: ` + account + `, namespace: default}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: web, namespace: default},
  roleRef: {kind: ClusterRole, name: view}, subjects: [{kind: ServiceAccount, name: ` + subject + `}]}`)
	}
	checkFirstRuns(t, nil, []changeCase{
		{name: "forgotten", old: bound("web", "web"), present: bound("shop", "web"), says: "the deleted serviceaccount default/web"},
		{name: "followed", old: bound("web", "web"), present: bound("shop", "shop")},
	})
}

func TestAServiceMustKeepWhatOthersName(t *testing.T) {
	const alias = `
---
{apiVersion: v1, kind: Service, metadata: {name: alias, namespace: default}, spec: {type: ExternalName, externalName: web.default.svc}}`
	const middleware = `
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: auth, namespace: default},
  spec: {forwardAuth: {address: "http://web.default.svc.cluster.local/verify"}}}`
	client := func(variables string) string {
		return "\n---" + with(shop, "web", "client", "env: []", "env: ["+variables+"]")
	}
	self := with(shop, "env: []", `env: [{name: WEB_HOST, value: web}, {name: WEB_PORT, value: "80"}]`)
	renaming := func(name, user, says string) changeCase {
		renamed := with(shop, "Service\nmetadata: {name: web", "Service\nmetadata: {name: shop")
		return changeCase{name: name, old: plain(shop + user), present: plain(renamed + user), says: says}
	}
	movingPort := func(name, user, says string) changeCase {
		return changeCase{name: name, old: plain(shop + user), present: plain(with(shop, "port: 80,", "port: 81,") + user), says: says}
	}
	checkFirstRuns(t, nil, []changeCase{
		renaming("external name", alias, "still names it in spec.externalName"),
		renaming("authentication", middleware, "still names it in spec.forwardAuth"),
		movingPort("port of the scheme", client(`{name: API, value: "http://web/v1"}`), "deletes its port 80"),
		movingPort("two variables", client(`{name: API_HOST, value: web}, {name: API_PORT, value: "80"}`), "in API_HOST and API_PORT"),
		movingPort("host with a scheme", client(`{name: API_HOST, value: "http://web"}`), ""),
		renaming("name with a namespace", with(middleware, ".svc.cluster.local", ""), "still names it in spec.forwardAuth"),
		{name: "own port", old: plain(self), present: plain(with(self, "port: 80,", "port: 81,"))},
		movingPort("only the host", client(`{name: API_HOST, value: web}`), ""),
	})
}

func TestANameIsNotAlwaysAServer(t *testing.T) {
	base := shopNamespace + inShop(shop) + "\n---"
	client := with(shop, "web", "client")
	setting := func(name, text, says string) changeCase {
		return changeCase{name: name, old: plain(base + client), present: plain(base + with(client, "env: []", text)), says: says}
	}
	const host = "env: [{name: API_HOST, value: web}]"
	checkFirstRuns(t, nil, []changeCase{
		setting("server", host, "did you mean service shop/web?"),
		setting("virtual host", "env: [{name: RABBITMQ_VHOST, value: web}]", ""),
		setting("own name", "env: [{name: TS_HOSTNAME, value: web}]", ""),
		setting("label", "args: [backup, --host=web]", ""),
		{name: "alias", old: plain(base + client),
			present: plain(base + withPodField(with(client, "env: []", host), "hostAliases: [{ip: 192.0.2.1, hostnames: [web]}]"))},
	})
}

func TestAnEntryAcceptsAMistakeOnce(t *testing.T) {
	parse := func(entry string) *Accepted {
		accepted, err := ParseAccepted("accept.yaml", []byte("accept: ["+entry+"]"))
		if err != nil {
			t.Fatal(err)
		}
		return accepted
	}
	const once = `{workload: deployment/web, trial: Change, reason: the program replaces it}`
	mistaken := plain(with(shop, "env: []", `env: [{name: A, value: "$(B)"}, {name: B, value: b}]`))
	check := func(name string, accepted *Accepted, says string) {
		checkFirstRuns(t, accepted, []changeCase{{name: name, old: plain(shop), present: mistaken, says: says}})
	}
	check("new entry", parse(once), "")
	check("old entry", parse(once).Since(parse(once)), `add to accept: - {workload: "deployment/web", trial: Change, reason: WHY}`)
	check("entry for weaknesses", parse(`{workload: deployment/web, reason: one zone}`), "is defined later")
}

func TestARenamedWorkloadIsComparedWithItsOldSelf(t *testing.T) {
	pair := with(shop, "replicas: 3", "replicas: 2")
	renamed := with(pair, "Deployment\nmetadata: {name: web", "Deployment\nmetadata: {name: shop")
	worker := "\n---" + with(shop, "replicas: 3", "replicas: 1", "name: web,", "name: worker,", "app: web", "app: worker")
	renamedWorker := with(worker, "Deployment\nmetadata: {name: worker", "Deployment\nmetadata: {name: a")
	for name, c := range map[string]struct {
		old, present string
		fails        bool
	}{
		"same replicas":  {pair, renamed, false},
		"fewer replicas": {pair, with(renamed, "replicas: 2", "replicas: 1"), true},
		"same image":     {pair + worker, renamed + renamedWorker, false},
	} {
		r := drillChange(t, changeOfTrees(t, plain(c.old), plain(c.present)), Options{Skip: allBut(NodeLoss)})
		if r.Failed() != c.fails || c.fails && strings.Contains(textOf(t, r), "before the change: new") {
			t.Errorf("%s: want a failure: %t\n%s", name, c.fails, textOf(t, r))
		}
	}
}

func TestOneFaultDoesNotHideAnother(t *testing.T) {
	const route = `
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: site, namespace: default},
  spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}`
	const other = `
---
{apiVersion: v1, kind: Service, metadata: {name: other, namespace: default},
  spec: {selector: {track: one}, ports: [{port: 80, targetPort: 8080}]}}`
	wrongPort := with(route, "number: 80", "number: 81")
	late := with(shop, "env: []", "env: [{name: A, value: $(B)}, {name: B, value: b}]")
	checkFirstRuns(t, nil, []changeCase{
		{name: "variable", old: plain(shop + route), present: plain(late + wrongPort), says: "$(B)"},
		{name: "target port", old: plain(shop + other + route), present: plain(shop + with(other, "8080", "9090") + wrongPort),
			says: "service/other has a targetPort"},
	})
}

func TestAServiceMustNotCaptureAnotherProgram(t *testing.T) {
	const search = `
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: search, namespace: default}, spec: {selector: {matchLabels: {role: search}},
  template: {metadata: {labels: {app: web, role: search}}, spec: {containers: [{name: c, image: index, ports: [{containerPort: 8080}]}]}}}}`
	const own = `
---
{apiVersion: v1, kind: Service, metadata: {name: search, namespace: default},
  spec: {selector: {role: search}, ports: [{port: 80, targetPort: 8080}]}}`
	checkFirstRuns(t, nil, []changeCase{
		{name: "own Service", old: plain(shop), present: plain(shop + search + own), says: "also sends requests to deployment"},
		{name: "canary", old: plain(shop), present: plain(shop + with(search, "index", "'web:2'") + own)},
		{name: "successor", old: plain(shop), present: plain(shop + search)},
		{name: "as before", old: plain(shop + search + own), present: plain(with(shop, "web:1", "web:2") + search + own)},
	})
}
