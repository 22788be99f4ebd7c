package project_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// ruleCase is a change, as YAML of the old and the new objects.
type ruleCase struct {
	name, old, present string
	// says is a part of the text of the rule's only mistake. If it is empty, the rule must find none.
	says string
	// adjust may be nil. It sets the other fields of the change.
	adjust func(*testing.T, *lint.Change)
}

func TestRules(t *testing.T) {
	tables := map[reports.Code]func() []ruleCase{
		"reference-deleted": deletedTargetCases, "reference-port-missing": missingPortCases, "reference-missing": missingTargetCases,
		"port-name-removed": portNameCases, "ports-merged": mergedPortCases, "variable-not-expanded": variableCases,
		"script-syntax": scriptCases, "mount-nested": mountCases, "config-syntax": configCases,
		"address-refused": refusedAddressCases, "address-conflict": addressConflictCases, "address-outside-pools": poolCases,
		"ingress-conflict": ingressConflictCases, "ingress-emptied": emptiedIngressCases, "secret-conflict": secretConflictCases,
		"sealed-secret-moved": sealCases, "monitor-broken": brokenMonitorCases, "monitor-idle": idleMonitorCases,
		"flux-variable-shadowed": shadowedCases, "flux-variable-undefined": undefinedCases, "account-deleted": accountCases,
		"host-deleted": deletedHostCases, "host-port-missing": hostPortCases, "host-blocked": blockedHostCases,
	}
	for _, rule := range lint.Rules {
		if tables[rule.Code] == nil {
			t.Fatalf("%s has no cases", rule.Code)
		}
		for _, c := range tables[rule.Code]() {
			t.Run(string(rule.Code)+"/"+c.name, func(t *testing.T) {
				d := lint.Between(objectsOf(t, c.old), objectsOf(t, c.present))
				if c.adjust != nil {
					c.adjust(t, d)
				}
				found := slices.DeleteFunc(lint.Check(d), func(m lint.Mistake) bool { return m.Rule.Code != rule.Code })
				if c.says == "" && len(found) > 0 || c.says != "" && (len(found) != 1 || !strings.Contains(found[0].Text, c.says)) {
					t.Errorf("got %+v, want %q", found, c.says)
				}
			})
		}
	}
}

func TestEachMistakeOfAnObjectHasItsOwnPart(t *testing.T) {
	present := having(`command: [sh, -c, "if a"], livenessProbe: {exec: {command: [sh, -c, "if b"]}}`)
	var parts []string
	for _, m := range lint.Check(lint.Between(objectsOf(t, web), objectsOf(t, present))) {
		parts = append(parts, m.Part)
	}
	if want := []string{"main/command", "main/livenessProbe"}; !slices.Equal(parts, want) {
		t.Errorf("got %q, want %q", parts, want)
	}
}

// objectsOf reads documents of YAML. It defines their custom kinds, and puts all objects that have a namespace into shop.
func objectsOf(t *testing.T, text string) (all []api.Object) {
	t.Helper()
	table := api.NewTable()
	for document := range strings.SplitSeq(text, "\n---") {
		var u unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(document), &u.Object); err != nil {
			t.Fatal(err)
		} else if u.Object == nil {
			continue
		}
		kind, scope := u.GroupVersionKind(), apiextensionsv1.ClusterScoped
		if !strings.HasPrefix(kind.Kind, "Cluster") {
			scope = apiextensionsv1.NamespaceScoped
			u.SetNamespace("shop")
		}
		if strings.Contains(kind.Group, ".") && !strings.HasSuffix(kind.Group, ".k8s.io") {
			d := &apiextensionsv1.CustomResourceDefinition{}
			d.Spec.Group, d.Spec.Scope = kind.Group, scope
			d.Spec.Names.Kind, d.Spec.Names.Plural = kind.Kind, strings.ToLower(kind.Kind)+"s"
			d.Spec.Versions = []apiextensionsv1.CustomResourceDefinitionVersion{{Name: kind.Version, Served: true, Storage: true}}
			d.Name = d.Spec.Names.Plural + "." + kind.Group
			table.Expect(d)
		}
		data, _ := u.MarshalJSON()
		o, _, err := table.Decode(data)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, o)
	}
	return all
}

// object returns a document. metadata begins with the name.
func object(apiVersion, kind, metadata, fields string) string {
	return "\n---\n{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: " + metadata + "}, " + fields + "}"
}

// with replaces pairs of texts.
func with(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }

var (
	web = object("apps/v1", "Deployment", "web", `spec: {template: {metadata: {labels: {app: web}}, spec: {
  containers: [{name: main, env: [], ports: [{name: http, containerPort: 8080}]}]}}}`)
	service = object("v1", "Service", "web", "spec: {selector: {app: web}, ports: [{name: a, port: 80, targetPort: http}]}")
	ingress = object("networking.k8s.io/v1", "Ingress", "site", `spec: {rules: [{host: example.com,
  http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}`)
	traefik = object("traefik.io/v1alpha1", "IngressRoute", "site",
		"spec: {routes: [{services: [{name: web, port: 80}, {kind: TraefikService, name: api@internal}]}]}")
	istio = object("networking.istio.io/v1", "VirtualService", "site", `spec: {http: [{route: [
  {destination: {host: web.shop.svc.cluster.local, port: {number: 80}}}, {destination: {host: example.com}}]}]}`)
	forwarding = object("traefik.io/v1alpha1", "Middleware", "auth", `spec: {forwardAuth: {address: "http://web.shop.svc/verify"}}`)
	external   = object("external-secrets.io/v1", "ExternalSecret", "one", "spec: {secretStoreRef: {name: vault}, target: {name: login}}")
	store      = object("external-secrets.io/v1", "SecretStore", "vault", "spec: {}")
)

// having gives the container of web other fields.
func having(fields string) string { return with(web, "env: []", fields) }

func client(value string) string {
	return with(web, "web", "client", "env: []", "env: [{name: URL, value: "+strconv.Quote(value)+"}]")
}

func annotated(annotation string) string {
	return with(ingress, "site", "site, annotations: {"+annotation+"}")
}

// inOtherTarget gives objects to another target of the project.
func inOtherTarget(text string) func(*testing.T, *lint.Change) {
	return func(t *testing.T, d *lint.Change) {
		d.Remaining = func(reports.Ref) change.Remaining { return change.Remaining{Objects: objectsOf(t, text)} }
	}
}

func deletedTargetCases() []ruleCase {
	deleting := func(name, target, user, says string) ruleCase {
		return ruleCase{name: name, old: target + user, present: user, says: says}
	}
	const says = "still names the deleted service shop/web"
	issuer := object("cert-manager.io/v1", "ClusterIssuer", "acme", "spec: {}")
	clusterStore := with(store, "SecretStore", "ClusterSecretStore")
	widget := object("example.com/v1", "Widget", "w", "spec: {backend: web}")
	return []ruleCase{
		deleting("Traefik", service, traefik, says),
		deleting("Istio", service, istio, says),
		deleting("Contour", service, with(traefik, "traefik.io/v1alpha1", "projectcontour.io/v1", "IngressRoute", "HTTPProxy"), says),
		deleting("OpenShift", service, object("route.openshift.io/v1", "Route", "site", "spec: {to: {kind: Service, name: web}}"), says),
		deleting("forwardAuth", service, forwarding, says),
		deleting("short host", service, with(forwarding, ".shop.svc", ""), ""),
		deleting("auth-url", service, annotated(`nginx.ingress.kubernetes.io/auth-url: "http://web.shop/a"`), says),
		deleting("externalName", service, object("v1", "Service", "alias", "spec: {externalName: web.shop.svc}"), says),
		deleting("Middleware", forwarding,
			annotated("traefik.ingress.kubernetes.io/router.middlewares: shop-auth@kubernetescrd"), "shop/auth"),
		deleting("Middleware of a route", forwarding, with(traefik, "[{services", "[{middlewares: [{name: auth}], services"), "shop/auth"),
		deleting("issuer of an Ingress", issuer, annotated("cert-manager.io/cluster-issuer: acme"), "clusterissuer acme"),
		deleting("issuer", issuer,
			object("cert-manager.io/v1", "Certificate", "a", "spec: {issuerRef: {kind: ClusterIssuer, name: acme}}"), "acme"),
		deleting("store", store, external, "secretstore shop/vault"),
		deleting("store of another kind", clusterStore, external, ""),
		deleting("unknown kind", service, widget, ""),
		{name: "row of the user", old: service + widget, present: widget, says: says, adjust: func(_ *testing.T, d *lint.Change) {
			d.Products = products.Table{{Kind: "Widget.example.com", Names: "Service", Field: "spec.backend"}}
		}},
		{name: "deleted together", old: service + traefik},
		{name: "moved to another target", old: service + traefik, present: traefik, adjust: inOtherTarget(service)},
		{name: "route of another target", old: service, adjust: inOtherTarget(traefik), says: says},
	}
}

func missingPortCases() []ruleCase {
	const says = "of service shop/web, which lacks it"
	moved, wrong := with(service, "port: 80", "port: 81"), with(traefik, "port: 80", "port: 82")
	return []ruleCase{
		{name: "right", present: service + traefik + istio + forwarding},
		{name: "named", present: service + with(traefik, "port: 80", "port: a")},
		{name: "route changes", old: service + traefik, present: service + wrong, says: "the port 82 " + says},
		{name: "Service changes", old: service + istio, present: moved + istio, says: says},
		{name: "port of the scheme", old: service + forwarding, present: moved + forwarding, says: says},
		{name: "headless", present: with(moved, "spec: {", "spec: {clusterIP: None, ") + forwarding},
		{name: "old mistake", old: service + wrong, present: service + wrong},
	}
}

func missingTargetCases() []ruleCase {
	return []ruleCase{
		{name: "Service", old: service, present: service + with(traefik, "web", "wbe"), says: "names the Service wbe"},
		{name: "store", old: web, present: external, says: "names the SecretStore vault"},
		{name: "exists", old: web, present: service + traefik + istio + external + store},
		{name: "named before", old: external, present: with(external, "one", "two")},
		{name: "in another target", old: web, present: external, adjust: inOtherTarget(store)},
		{name: "other provider", old: web, present: annotated("traefik.ingress.kubernetes.io/router.middlewares: auth@file")},
	}
}

func portNameCases() []ruleCase {
	renamed := with(web, "http", "main")
	return []ruleCase{
		{name: "renamed", old: web, present: renamed, adjust: inOtherTarget(service), says: "has no port called http"},
		{name: "in both targets", old: web, present: renamed, adjust: inOtherTarget(with(service, "http", "main"))},
		{name: "another workload", old: web, present: renamed, adjust: inOtherTarget(service + with(web, "name: web", "name: canary"))},
	}
}

func mergedPortCases() []ruleCase {
	twice := with(service, "http}", "http}, {name: b, port: 80, protocol: UDP}")
	updated := func(text string) string { return with(text, "name: web", `name: web, resourceVersion: "2"`) }
	written := func(t *testing.T, d *lint.Change) { d.Written = objectsOf(t, twice) }
	return []ruleCase{
		{name: "merged", old: service, present: updated(service), adjust: written, says: "merges the ports with the number 80"},
		{name: "both stored", old: service, present: updated(twice), adjust: written},
		{name: "not applied", old: service, present: service, adjust: written},
	}
}

func variableCases() []ruleCase {
	const user, url = `{name: USER, value: a}`, `{name: URL, value: "db://$(USER)@db"}`
	right, later := having("env: ["+user+", "+url+"]"), having("env: ["+url+", "+user+"]")
	fromSource := having("envFrom: [{configMapRef: {name: env}}], env: ["+url+"]") + object("v1", "ConfigMap", "env", "data: {USER: a}")
	return []ruleCase{
		{name: "later", old: web, present: later, says: "$(USER) in the variable URL of container main"},
		{name: "dropped", old: right, present: having("env: [" + url + "]"), says: "is no longer defined"},
		{name: "moved to a ConfigMap", old: right, present: fromSource},
		{name: "renamed key", old: fromSource, present: with(fromSource, "USER: a", "NAME: a"), says: "is no longer defined"},
		{name: "moved to a Secret", old: right, present: with(fromSource, "configMapRef", "secretRef")},
		{name: "old mistake", old: later, present: later},
		{name: "for a shell", old: web, present: having(`args: [sh, -c, "web $(hostname)"]`)},
		{name: "escaped", old: web, present: with(later, "$(", "$$(")},
	}
}

func scriptCases() []ruleCase {
	script := func(name, text, says string) ruleCase {
		return ruleCase{name: name, old: web, present: having("command: [/bin/sh, -ec, " + strconv.Quote(text) + "]"), says: says}
	}
	command := func(name, words, says string) ruleCase {
		return ruleCase{name: name, old: web, present: having("command: [" + words + `, "if true; then a"]`), says: says}
	}
	return []ruleCase{
		script("right", "serve \\\n  --port=80", ""),
		script("lost backslash", "serve\n  --key=secret", "line 2 runs the option --key as a command"),
		script("unclosed quote", "serve 'a", "with a syntax error in its line 1"),
		script("array", "flags=(\n  --a\n)\nserve \"${flags[@]}\"", ""),
		script("dollars of the kubelet", "serve $$(date) $(PORT)", ""),
		script("open here-document", "serve <<END\n--a\n  END", ""),
		script("empty branch", "if true; then\n  # serve\nfi", "`then` must be followed by a statement"),
		script("comment in a command", "serve \\\n  # -v \\\n  --a", "line 3 runs the option --a"),
		script("here-string", "if true; then serve <<< a", "with a syntax error"),
		script("associative array", "declare -A m; m[/var/log]=y", ""),
		script("nested subshells", "((dump db || exit 1) | gzip)", ""),
		script("apostrophe in a default", `serve "${A:-it's unset}"`, ""),
		command("options", "/usr/bin/env, bash, -eo, pipefail, -c, --", "with a syntax error"),
		command("Python", "python, manage.py, shell, -c", ""),
		command("argument of a file", "bash, /wait.sh, --, psql, -c", ""),
		{name: "hook", present: having(`lifecycle: {postStart: {exec: {command: [sh, -c, "if a"]}}}`), says: "in the postStart"},
		{name: "old mistake", old: having(`command: [sh, -c, "if a"]`), present: having(`command: [sh, -c, "if b"]`)},
	}
}

func mountCases() []ruleCase {
	nested := with(having("volumeMounts: [{name: outer, mountPath: /etc/web}, {name: inner, mountPath: /etc/web/b.py, subPath: a.py}]"),
		"containers:", "volumes: [{name: outer, configMap: {name: files}}, {name: inner, configMap: {name: files}}], containers:") +
		object("v1", "ConfigMap", "files", "data: {a.py: a}")
	return []ruleCase{
		{name: "file", old: web, present: nested, says: "mounts the file /etc/web/b.py in container main inside the volume outer"},
		{name: "directory", present: with(nested, ", subPath: a.py", "")},
		{name: "beside it", present: with(nested, "/etc/web/b.py", "/etc/web2/b.py")},
		{name: "in an emptyDir", present: with(nested, "outer, configMap: {name: files}", "outer, emptyDir: {}")},
		{name: "in both", old: nested, present: nested},
	}
}

func configCases() []ruleCase {
	file := func(key, text string) string {
		return object("v1", "ConfigMap", "config", "data: {"+key+": "+strconv.Quote(text)+"}")
	}
	const server = "server:\n  port: 80\n"
	return []ruleCase{
		{name: "YAML", old: file("a.yaml", server), present: file("a.yaml", server+" name: a"), says: "in its key a.yaml"},
		{name: "JSON", old: file("a.json", `{"a": 1}`), present: file("a.json", `{"a": 1 "b": 2}`), says: "in its key a.json"},
		{name: "other format", old: file("a.conf", server), present: file("a.conf", server+" name: a")},
		{name: "old template", old: file("a.json", `{"a": $A}`), present: file("a.json", `{"a": $B}`)},
		{name: "new file", present: file("a.json", "{a: 1}")},
	}
}

func balancer(name, annotations, spec string) string {
	return object("v1", "Service", name+", annotations: {"+annotations+"}", "spec: {type: LoadBalancer, "+spec+"}")
}

func asking(addresses string) string {
	return balancer("one", `metallb.io/loadBalancerIPs: "`+addresses+`"`, "")
}

func refusedAddressCases() []ruleCase {
	return []ruleCase{
		{name: "both families", present: asking("10.0.2.1, 2001:db8::1")},
		{name: "invalid", present: asking("10.0.2.300"), says: "not a valid IP address"},
		{name: "one family", present: asking("10.0.2.1,10.0.2.2"), says: "one address of each IP family"},
		{name: "two ways", present: balancer("one", "metallb.io/loadBalancerIPs: 10.0.2.1", "loadBalancerIP: 10.0.2.1"), says: "both"},
		{name: "placeholder", present: asking("${IP}")},
		{name: "old mistake", old: asking("10.0.2.300"), present: asking("10.0.2.300")},
	}
}

func addressConflictCases() []ruleCase {
	const at80, at81 = "loadBalancerIP: 10.0.2.1, ports: [{port: 80}]", "loadBalancerIP: 10.0.2.1, ports: [{port: 81}]"
	const key = "metallb.io/allow-shared-ip: a"
	one, two, sharing := balancer("one", "", at80), balancer("two", "", at80), balancer("one", key, at80)
	return []ruleCase{
		{name: "same port", old: one, present: one + two, says: "the port 80/TCP of the address 10.0.2.1, as service shop/one does"},
		{name: "other port", old: one, present: one + balancer("two", "", at81)},
		{name: "shared", old: sharing, present: sharing + balancer("two", key, at81)},
		{name: "other key", old: sharing, present: sharing + balancer("two", key+"b", at81), says: "allow-shared-ip"},
		{name: "local", old: sharing, present: sharing + balancer("two", key, "selector: {a: b}, externalTrafficPolicy: Local, "+at81),
			says: "Local"},
		{name: "other target", present: two, adjust: inOtherTarget(one), says: "as service shop/one does"},
		{name: "renamed", old: one, present: two},
		{name: "old mistake", old: one + two, present: one + two},
	}
}

func poolCases() []ruleCase {
	pool := object("metallb.io/v1beta1", "IPAddressPool", "lan", "spec: {addresses: [10.0.2.10-10.0.2.20, 10.0.3.0/24]}")
	return []ruleCase{
		{name: "outside", present: pool + asking("10.0.2.21"), says: "10.0.2.21, which is in no pool"},
		{name: "end of a range", present: pool + asking("10.0.2.20")},
		{name: "in a network", present: pool + asking("10.0.3.7")},
		{name: "no pool", present: asking("10.0.2.21")},
		{name: "old mistake", old: pool + asking("10.0.2.21"), present: pool + asking("10.0.2.21")},
	}
}

func ingressConflictCases() []ruleCase {
	return []ruleCase{
		{name: "other Service", old: ingress, present: ingress + with(ingress, "site", "two", "web", "api"), says: "to example.com/"},
		{name: "same Service", old: ingress, present: ingress + with(ingress, "site", "two")},
		{name: "canary", old: ingress, present: ingress + with(annotated("example.com/canary: a"), "site", "two", "web", "api")},
	}
}

func emptiedIngressCases() []ruleCase {
	empty := object("networking.k8s.io/v1", "Ingress", "site", "spec: {rules: [{host: example.com}]}")
	return []ruleCase{
		{name: "emptied", old: ingress, present: empty, says: "has no backend"},
		{name: "empty before", old: empty, present: empty},
	}
}

func secretConflictCases() []ruleCase {
	second := with(external, "one", "two")
	return []ruleCase{
		{name: "owned", old: external, present: external + second, says: "asks for secret shop/login, as externalsecret shop/one does"},
		{name: "merged", old: external, present: external + with(second, "login", "login, creationPolicy: Merge")},
		{name: "old mistake", old: external + second, present: external + second},
	}
}

func sealCases() []ruleCase {
	sealed := func(name, sealedFor, annotations, letter string) string {
		notes := ", namespace: shop, annotations: {" + annotations + "}"
		return object("bitnami.com/v1alpha1", "SealedSecret", name+notes,
			"spec: {encryptedData: {key: "+strings.Repeat(letter, 700)+"}, template: {metadata: {name: "+sealedFor+notes+"}}}")
	}
	const wide, says = `sealedsecrets.bitnami.com/namespace-wide: "true"`, "cannot be decrypted"
	old := sealed("login", "login", "", "A")
	return []ruleCase{
		{name: "renamed", old: old, present: sealed("auth", "auth", "", "A"), says: says},
		{name: "wider scope", old: old, present: sealed("login", "login", wide, "A"), says: says},
		{name: "sealed again", old: old, present: sealed("auth", "auth", "", "B")},
		{name: "for the namespace", old: sealed("login", "login", wide, "A"), present: sealed("auth", "auth", wide, "A")},
		{name: "repaired", old: sealed("auth", "login", "", "A"), present: old},
	}
}

var monitored = with(service, "name: web", "name: web, labels: {scrape: web}") +
	object("monitoring.coreos.com/v1", "ServiceMonitor", "web", "spec: {selector: {matchLabels: {scrape: web}}, endpoints: [{port: a}]}")

func brokenMonitorCases() []ruleCase {
	renamed := with(monitored, "name: a", "name: b")
	return []ruleCase{
		{name: "renamed port", old: monitored, present: renamed, says: "has no port with a name from its endpoints"},
		{name: "lost label", old: monitored, present: with(monitored, " labels: {scrape", " labels: {a"), says: "no longer has the labels"},
		{name: "other Service", old: monitored, present: with(monitored, "matchLabels: {scrape", "matchLabels: {a")},
		{name: "old mistake", old: renamed, present: renamed},
	}
}

func idleMonitorCases() []ruleCase {
	return []ruleCase{
		{name: "right", present: monitored},
		{name: "number", present: with(monitored, "{port: a}", "{port: 80}"), says: "collects no metrics"},
		{name: "target port", present: with(monitored, "{port: a}", "{targetPort: 8080}")},
	}
}

func replacing(variable, meant string) func(*testing.T, *lint.Change) {
	return func(_ *testing.T, d *lint.Change) { d.Shadowed = []change.Shadowed{{Variable: variable, Meant: meant}} }
}

func shadowedCases() []ruleCase {
	return []ruleCase{
		{name: "own", adjust: replacing("OUT", ""), says: "write $${OUT}"},
		{name: "misspelled", adjust: replacing("OTU", "OUT")},
	}
}

func undefinedCases() []ruleCase {
	return []ruleCase{
		{name: "own", adjust: replacing("OUT", "")},
		{name: "misspelled", adjust: replacing("OTU", "OUT"), says: "mean ${OUT}?"},
	}
}

func accountCases() []ruleCase {
	account := object("v1", "ServiceAccount", "web", "")
	binding := object("rbac.authorization.k8s.io/v1", "RoleBinding", "view", "subjects: [{kind: ServiceAccount, name: web}]")
	return []ruleCase{
		{name: "forgotten", old: account + binding, present: with(account, "web", "shop") + binding, says: "serviceaccount shop/web"},
		{name: "followed", old: account + binding, present: with(account+binding, "web", "shop")},
	}
}

func deletedHostCases() (all []ruleCase) {
	redis := with(service, "web", "redis", "port: 80", "port: 6379")
	naming := func(argument, says string) {
		user := having("args: [" + strconv.Quote(argument) + "]")
		all = append(all, ruleCase{name: argument, old: redis + user, present: user, says: says})
	}
	for _, host := range []string{
		"redis.shop.svc.cluster.local", "redis-0.redis.shop.svc", "a:1,redis:6379", "redis://redis/0", "tcp://u:p@redis.shop", "-h redis",
		`"host": "redis"`, "CACHE_HOST=redis", "until nc -z redis 6379", "u:p@tcp(redis:6379)/db",
	} {
		naming(host, "still names the deleted service shop/redis in the arguments")
	}
	for _, word := range []string{
		"redis", "DRIVER=redis", "URL=redis://other", "x://redis:secret@other", "redis:7", "http://redis.io", "redis.other.svc",
		"http://other/redis", "HOST=redis-new", "# host: redis", "s3://redis/backup", "NO_PROXY=redis.shop.svc",
	} {
		naming(word, "")
	}
	return all
}

func hostPortCases() []ruleCase {
	const says = "with a port that this Service lacks"
	right, wrong := service+client("http://web.shop.svc:80/a"), service+client("http://web:8080")
	return []ruleCase{
		{name: "right", present: right},
		{name: "port of the pods", old: right, present: wrong, says: says},
		{name: "Service changes", old: right, present: with(right, "port: 80,", "port: 81,"), says: says},
		{name: "own address", present: service + having(`args: ["http://web:8080"]`)},
		{name: "old mistake", old: wrong, present: wrong},
	}
}

func blockedHostCases() []ruleCase {
	old := web + service + client("http://web")
	policy := func(name, rules, says string) ruleCase {
		added := object("networking.k8s.io/v1", "NetworkPolicy", "p", "spec: {podSelector: {}, "+rules+"}")
		return ruleCase{name: name, old: old, present: old + added, says: says}
	}
	const ingress, egress = "policyTypes: [Ingress], ingress: ", "policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}"
	closed := policy("closed", ingress+"[]", "from reaching service shop/web")
	return []ruleCase{
		closed,
		policy("this client", ingress+"[{from: [{podSelector: {matchLabels: {app: client}}}]}]", ""),
		policy("unknown addresses", ingress+"[{from: [{ipBlock: {cidr: 172.16.0.0/12}}]}]", ""),
		policy("no DNS", egress+"]", "from asking DNS for"),
		policy("DNS", egress+", {to: [{namespaceSelector: {}}], ports: [{port: 53, protocol: UDP}]}]", ""),
		{name: "closed before", old: closed.present, present: closed.present},
	}
}
