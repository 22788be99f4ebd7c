package gitops

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

const (
	sops   = "decryption: {provider: sops}, "
	remote = "'https://example.com/remote.yaml'"

	removesHostname = `{target: {kind: Pod}, patch: '[{"op": "remove", "path": "/spec/hostname"}]'}`
)

func named(name, text string) string {
	return strings.Replace(text, "{name: a}", "{name: "+name+"}", 1)
}
func release(spec string) string    { return document("helm.toolkit.fluxcd.io", HelmRelease, spec) }
func from(kind, spec string) string { return document("source.toolkit.fluxcd.io", kind, spec) }
func built(spec string) string      { return flux(gitRef + ", path: built, " + spec) }
func app(source string) string      { return argo("source: {" + repoURL + ", " + source + "}") }

func set(spec string) string {
	return document("argoproj.io", applicationSet, "template: {metadata: {name: b}, spec: {source: {path: built, "+repoURL+"}}}, "+spec)
}

func configMap(name, data string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + "}\ndata: {" + data + "}\n---\n"
}

func patch(name string) string {
	return "{patch: '{apiVersion: v1, kind: Pod, metadata: {name: " + name + "}, spec: {hostname: patched}}'}"
}

func installs(version string) string {
	return "apiVersion: fluxcd.controlplane.io/v1\nkind: FluxInstance\nmetadata: {name: flux}\n" +
		"spec: {distribution: {version: " + version + "}}\n---\n"
}

const mergingGenerator = "apiVersion: builtin\nkind: ConfigMapGenerator\nmetadata: {name: of-db}\nbehavior: merge\n"

const ownGenerator = "apiVersion: builtin\nkind: ConfigMapGenerator\nmetadata: {name: own}\n"

var patchedAndPatcher = named("a, namespace: default", built("force: true")) + named("entry, namespace: default", flux(gitRef+
	", path: entry, patches: [{target: {kind: Kustomization, name: a}, patch: '- {op: replace, path: /spec/path, value: edited}'}]"))

var moreFiles = [][2]string{
	{"text/rules.yaml", configMap("rules", `stage: '${stage}', folder: 'C:\\temp\/', pattern: "digits \n^\\d+\n"`)},
	{"logo/kustomization.yaml", "configMapGenerator: [{name: logo, files: [logo.png]}]"},
	{"logo/logo.png", "image"},
	{"partial/kustomization.yaml", "resources: [../built, " + remote + "]\nhelmCharts: [{name: db}]\ngenerators: [plugin.yaml]\n" +
		"patches: [" + patch("remote") + ", " + patch("web") + "]\nconfigMapGenerator: [{name: settings, behavior: merge}]"},
	{"partial/plugin.yaml", "apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata: {name: secrets}"},
	{"merging/kustomization.yaml", "resources: [../built]\nhelmCharts: [{name: db}]\ngenerators: [settings.yaml]"},
	{"merging/settings.yaml", "---\n" + mergingGenerator},
	{"several/kustomization.yaml", "helmCharts: [{name: db}]\ngenerators: [settings.yaml]"},
	{"several/settings.yaml", mergingGenerator + "---\n" + ownGenerator + "literals: [a=second]"},
	{"no-file/kustomization.yaml", "resources: [../built]\nhelmCharts: [{name: db}]\ngenerators: [settings.yaml]"},
	{"no-file/settings.yaml", mergingGenerator + "files: [absent.conf]"},
	{"entry/units.yaml", patchedAndPatcher},
	{"lost/kustomization.yaml", "resources: [../built, " + remote + "]\npatches: [{path: absent.yaml}]"},
	{"beside/kustomization.yaml", "resources: [inner, " + remote + "]"},
	{"beside/inner/kustomization.yaml", "resources: [../../built]\npatches: [" + patch("wbe") + "]"},
	{"field/kustomization.yaml", "resources: [../built, " + remote + "]\npatches: [" + removesHostname + "]"},
	{"later/kustomization.yaml", "resources: [../built]\npatches: [{path: " + remote + "}, " + removesHostname + "]"},
	{"typed/pod.yaml", strings.Replace(pod, "'web:1'", "'web:${TAG}', tty: '${TTY}', ports: [{containerPort: '${PORT}'}]", 1)},
	{"sized/pod.yaml", strings.Replace(pod, "'web:1'", "'web:1', resources: {limits: {memory: '${SIZE}'}}", 1)},
	{"cluster-wide/namespace.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}"},
	{"system/map.yaml", configMap("x, namespace: kube-system", "")},
	{"jsonnet/main.jsonnet", "{}"},
	{"jsonnet/pod.yaml", pod},
	{"versioned/Chart.yaml", "name: versioned\nversion: 1.0.0"},
	{"umbrella/Chart.yaml", "name: umbrella\ndependencies: [{name: db, repository: 'https://example.com/charts'}, " +
		"{name: chart, repository: 'file://../chart'}]"},
	{"configs/one/config.json", `{"app": {"path": "built"}, "use": true}`},
	{"configs/two/config.json", `{"app": {"path": "absent"}, "use": false}`},
	{"setup/variables.yaml", configMap("from-setup", "stage: live")},
	{"own/all.yaml", named("a, namespace: default", flux(gitRef+", path: own, postBuild: {substitute: {stage: live}}")) +
		configMap("own", "stage: '${stage}'")},
	{"child/unit.yaml", named("child, namespace: shop", built("targetNamespace: shop"))},
}

// Each row has an input that the real tool refuses, and a change that corrects it.
func TestWhatTheToolsRefuseIsAnError(t *testing.T) {
	root := repository(t)
	const chart = "chart: {spec: {chart: db, sourceRef: {kind: HelmRepository, name: a}}}"
	charts, project := from("HelmRepository", "url: 'https://example.com/charts'"), "argoproj.io"
	own := "sourceRef: {kind: GitRepository, name: a}, path: "
	ignoring := from("GitRepository", "url: 'https://example.com/shop', ignore: '# docs'")
	undefined := flux(gitRef + ", path: text, postBuild: {substitute: {other: x}}")
	const onlyWeb = `'[{"op": "test", "path": "/metadata/name", "value": "web"}]'`
	const hookPatch = "postRenderers: [{kustomize: {patches: [{target: {kind: Pod}, patch: " + onlyWeb + "}]}}]"
	reads := func(path, kind string) string {
		return flux(gitRef + ", path: " + path + ", postBuild: {substituteFrom: [{kind: " + kind + ", name: values}]}")
	}
	secret := func(name string) string {
		return strings.Replace(configMap(name, "SIZE: MUdp"), "ConfigMap", "Secret", 1)
	}
	const anyRepository, anywhere = "sourceRepos: ['*'], ", "destinations: [{server: '*', namespace: '*'}], "
	inTeam := func(source, rules string) string {
		team := named("team", document(project, "AppProject", anyRepository+anywhere+rules))
		return strings.Replace(app(source), "project: default", "project: team", 1) + team
	}
	toShop := func(source, destinations string) string {
		given := strings.Replace(inTeam(source, ""), "in-cluster}", "in-cluster, namespace: shop}", 1)
		return strings.Replace(given, anywhere, "destinations: ["+destinations+"]", 1)
	}
	const onlyShop = "{server: '*', namespace: shop}"
	creating := strings.Replace(inTeam("path: built", "clusterResourceWhitelist: []"), "in-cluster}",
		"in-cluster, namespace: shop}, syncPolicy: {syncOptions: [CreateNamespace=true]}", 1)
	const allKinds = "[{group: '*', kind: '*'}]"
	for _, c := range []struct{ given, want, old, new string }{
		{given: reads("built", "Secret") + secret("values-2t4bk9mh7c"), want: `kustomize has named it`, old: "-2t4bk9mh7c"},
		{given: reads("built", "Secret") + secret("values, namespace: b"), want: `in the namespace b`, old: ", namespace: b"},
		{given: reads("built", "Secret") + secret("values, namespace: b"), want: `in the namespace b`,
			old: "namespace: b", new: "namespace: b, annotations: {reflector.v1.k8s.emberstack.com/reflection-allowed: 'true'}"},
		{given: reads("built", "ConfigMap") + configMap("values, namespace: b", ""), want: `in the namespace b`,
			old: "values, n", new: "x, n"},
		{given: release(chart+", valuesFrom: [{kind: Secret, name: v}]") + charts + secret("v-2t4bk9mh7c"), want: `named`,
			old: "-2t4bk9mh7c"},
		{given: reads("sized", "Secret") + secret("other"), want: `\${SIZE} must be a quantity.*stub`, old: "other", new: "values"},
		{given: inTeam("path: cluster-wide", "clusterResourceWhitelist: []"), want: `Namespace shop .not in cluster`,
			old: "[]", new: allKinds},
		{given: inTeam("path: cluster-wide", "clusterResourceWhitelist: "+allKinds+", clusterResourceBlacklist: [{kind: '*', name: sh*}]"),
			want: `in clusterResourceBlacklist`, old: "sh*", new: "kube-*"},
		{given: creating, want: `Namespace shop .not in cluster`, old: "[]", new: allKinds},
		{given: inTeam("path: built", "namespaceResourceBlacklist: [{kind: Pod}]"), want: `Pod web .in namespace`,
			old: "Pod", new: "Secret"},
		{given: inTeam("path: built", "namespaceResourceWhitelist: [{kind: Secret}]"), want: `Pod web .not in`, old: "Secret", new: "Pod"},
		{given: inTeam("path: built", "namespaceResourceWhitelist: [{kind: Secret}]") +
			named("all", document(project, "AppProject", "namespaceResourceWhitelist: [{kind: Pod}]")) +
			configMap("argocd-cm", "globalProjects: '[{projectName: all, labelSelector: {matchLabels: {a: b}}}]'"),
			want: `Pod web .not in`, old: "matchLabels: {a: b}"},
		{given: release("releaseName: twins, chart: {spec: {chart: chart, "+gitRef+"}}") + installs("2.9.0"),
			want: `postRenderStrategy`, old: "releaseName", new: "postRenderStrategy: nohooks, releaseName"},
		{given: named("b", built("dependsOn: [{name: wbe}]")) + named("web", built("")), want: `mean \w+ default/web`,
			old: "wbe", new: "web"},
		{given: built("postBuild: {substitute: {cluster-name: x}}"), want: `"cluster-name" is no valid name`, old: "r-n", new: "r_n"},
		{given: built("postBuild: {substitute: {count: 3}}"), want: `substitute.count: .*quotes`, old: "3", new: "'3'"},
		{given: flux(gitRef + ", path: secret"), want: `spec.decryption: .*encrypted`, old: "path:", new: sops + "path:"},
		{given: undefined + installs("2.9.x"), want: `\${stage} is undefined`, old: "other", new: "stage"},
		{given: undefined + installs("2.9.x"), want: `\${stage} is undefined`, old: "2.9.x", new: "2.x"},
		{given: strings.Replace(built(""), "/v1", "/v1beta2", 1) + installs("2.8.1"), want: `has removed`, old: "2.8", new: "2.7"},
		{given: strings.Replace(built(""), "/v1", "/v2", 1), want: `v2 is not served`, old: "/v2", new: "/v1"},
		{given: strings.Replace(built(""), "Kustomization", "Kustomisation", 1), want: `no such kind`, old: "isation", new: "ization"},
		{given: built("dependOn: []"), want: `in.yaml:4: spec.dependOn: .*did you mean dependsOn`, old: "dependOn", new: "dependsOn"},
		{given: strings.Replace(built(""), "prune", "wait", 1), want: `spec.prune: .*required`, old: "wait", new: "prune"},
		{given: built("timeout: 1d"), want: `spec.timeout: .*a duration`, old: "1d", new: "24h"},
		{given: flux(own+"logo") + ignoring, want: `logo.png`, old: "# docs", new: "docs"},
		{given: flux(own+"plain") + strings.Replace(ignoring, "# ", "", 1), want: `\.sops\.yaml`, old: "docs", new: ".sops.yaml"},
		{given: flux(gitRef + ", path: child"), want: `gitrepository shop/flux-system is not in`, old: "child", new: "built"},
		{given: release(chart) + named("b", charts), want: `did you mean helmrepository default/b`, old: "e: b}", new: "e: a}"},
		{given: release(chart) + strings.Replace(charts, "https", "oci", 1), want: `the type oci`, old: "url:", new: "type: oci, url:"},
		{given: release(chart) + strings.Replace(charts, "https://", "", 1), want: `spec.url`, old: "url: '", new: "url: 'https://"},
		{given: release(chart+", install: {crds: create}") + charts, want: `want one of Skip`, old: "create", new: "Create"},
		{given: release(chart+", chartRef: {kind: HelmChart, name: a}") + charts, want: `either chart or`,
			old: ", chartRef: {kind: HelmChart, name: a}"},
		{given: release(chart+", valuesFrom: [{kind: ConfigMap, name: v}]") + charts + configMap("v", "values.yml: ''"),
			want: `has no key values.yaml`, old: ".yml", new: ".yaml"},
		{given: release("releaseName: hooked, chart: {spec: {chart: chart, "+gitRef+"}}, "+hookPatch) + installs("2.9.0"),
			want: `postRenderStrategy`, old: "releaseName", new: "postRenderStrategy: nohooks, releaseName"},
		{given: strings.Replace(app("path: built"), "project", "porject", 1), want: `spec.project: .*required`, old: "por", new: "pro"},
		{given: strings.Replace(app("path: built"), "{name: in", "{server: s, name: in", 1), want: `either a server`, old: "server: s, "},
		{given: app("targetRevision: HEAD"), want: `want a path or a chart`, old: "targetRevision: HEAD", new: "path: built"},
		{given: app("chart: db"), want: `targetRevision: .*required`, old: "db", new: "db, targetRevision: 1.0.0"},
		{given: app("chart: db, targetRevision: v1, helm: {values: 'a: [1'}"), want: `values are no YAML map`, old: "[1", new: "[1]"},
		{given: argo("sources: [{ref: v, " + repoURL + "}, {chart: db, targetRevision: v1, repoURL: r, helm: {valueFiles: [$v/x.yaml]}}]"),
			want: `valueFiles: .*x.yaml`, old: "x.yaml", new: "values.yaml"},
		{given: app("path: built") + named("default", document(project, "AppProject", "sourceRepos: ['https://example.org/*']")),
			want: `not among the sourceRepos`, old: ".org", new: ".com"},
		{given: strings.Replace(inTeam("path: built", ""), "['*']", "['!https://example.com/s*', '*']", 1),
			want: `not among the sourceRepos`, old: "/s*", new: "/t*"},
		{given: toShop("path: built", ""), want: `not among the destinations`, old: "[]", new: "[" + onlyShop + "]"},
		{given: toShop("path: built", "{server: '*', namespace: '!sh*'}, "+onlyShop), want: `not among the dest`, old: "!sh*", new: "!x*"},
		{given: toShop("path: built", "{server: 'https://prod', namespace: shop}"), want: `not among the dest`, old: "prod", new: "kube*"},
		{given: toShop("path: system", onlyShop), want: `ConfigMap x in kube-system`,
			old: "'*', namespace: shop", new: "'*', namespace: '*'"},
		{given: app("path: lost"), want: `absent.yaml`, old: "lost", new: "partial"},
		{given: built("") + named("b", strings.Replace(built(""), "system", "systm", 1)), want: `systm is not in`, old: "stm", new: "stem"},
		{given: built("dependsOn: [{name: db}]") + named("more", built("suspend: true")) + named("db", release(chart)) + charts,
			want: `the name of a HelmRelease`, old: "[{name: db}]", new: "[{name: cache}]"},
		{given: app("path: field"), want: `hostname`, old: "field", new: "later"},
		{given: app("path: no-file"), want: `absent.conf`, old: "no-file", new: "merging"},
		{given: app("path: beside"), want: `wbe`, old: "beside", new: "partial"},
		{given: app("path: absent, targetRevision: main"), want: `no folder`, old: "main", new: "v1"},
		{given: app("path: absent, plugin: {name: p}"), want: `no folder`, old: "absent", new: "built"},
		{given: set("generators: [{matrix: {generators: [{clusters: {}}]}}]"), want: `two generators`, old: "{}}", new: "{}}, {list: {}}"},
	} {
		if got := transcript(t, root, c.given, Remote); !regexp.MustCompile(`(?s)ERROR .*` + c.want).MatchString(got) {
			t.Errorf("%s: got %s, want an error that matches %s", c.given, got, c.want)
		}
		corrected := strings.Replace(c.given, c.old, c.new, 1)
		if got := transcript(t, root, corrected, Remote); strings.Contains(got, "ERROR") {
			t.Errorf("%s: got %s, want no error", corrected, got)
		}
	}
}

func TestAllThatIsAvailableIsRead(t *testing.T) {
	root := repository(t)
	local := func(chart, spec string) string {
		return release(spec + "chart: {spec: {chart: " + chart + ", " + gitRef + "}}")
	}
	files := "{git: {" + repoURL + ", revision: HEAD, files: [{path: 'configs/**/config.json'}]}, selector: {matchLabels: {use: 'true'}}}"
	variables := func(name string) string {
		return flux(gitRef + ", path: text, postBuild: {substituteFrom: [{kind: ConfigMap, name: " + name + "}]}")
	}
	for _, c := range []struct{ given, want string }{
		{given: flux(gitRef + ", path: text, postBuild: {substitute: {stage: live}}"),
			want: regexp.QuoteMeta(`{"folder":"C:\\\\temp\\/","pattern":"digits \n^\\d+\n","stage":"live"}`)},
		{given: flux(gitRef + ", path: own"), want: `^\[.*"stage":"live"`},
		{given: strings.Replace(variables("absent"), "text", "typed", 1), want: `"web:redacted".*"containerPort":1}\],"tty":false`},
		{given: local("chart", "valuesFrom: [{kind: ConfigMap, name: absent}], "), want: `assumed to exist.*web:1`},
		{given: app("path: built") + app("path: edited"), want: `application default/a is given twice.*web:v2`},
		{given: variables("from-setup"), want: `setup.variables.yaml.*"stage":"live"`},
		{given: variables("from-terraform"), want: `assumed to exist.*"stage":"redacted"`},
		{given: local("chart", "install: {createNamespace: true}, "), want: `\]$`},
		{given: local("chart", "install: {createNamespace: true}, targetNamespace: shop, "), want: `creates shop$`},
		{given: local("versioned", ""), want: `^a in default \[null\] \[\]\[`},
		{given: local("versioned, reconcileStrategy: Revision", ""), want: `version "1.0.0\+0123456789ab"`},
		{given: app("path: umbrella"), want: `with 1 without \[db\].*only example.com/charts/db.*web:1`},
		{given: app("path: partial"), want: `only https://example.com/remote.yaml and plugins of kustomize and helmCharts.*"patched"`},
		{given: strings.Replace(app("path: built"), "default", "team", 1), want: `assumed to exist.*appproject default/team.*web:1`},
		{given: app("path: merging"), want: `only helmCharts.*web:1`},
		{given: app("path: several"), want: `only helmCharts.*second`},
		{given: patchedAndPatcher, want: `web:v2`},
		{given: app("path: jsonnet"), want: `only Jsonnet.*web:1`},
		{given: app("path: built, plugin: {name: kustomize-with-helm}"), want: `in place of the plugin.*web:1`},
		{given: app("path: built, plugin: {name: vault-kustomize}"), want: `not tested.*null$`},
		{given: set("generators: [{scmProvider: {}}, {clusters: {}}]"), want: `only generators that ask a server.*web:1`},
		{given: set("generators: [{clusters: {selector: {matchLabels: {a: b}}}}]"), want: `not tested.*null$`},
		{given: strings.Replace(set("generators: [{matrix: {generators: [{clusters: {}}, "+files+"]}}]"), "built", "'{{app.path}}'", 1),
			want: `^null\[.*web:1`},
		{given: set("goTemplate: true, generators: [{merge: {mergeKeys: [k], generators: [{list: {elements: [{k: 1, p: x}]}}, " +
			"{list: {elements: [{k: 1, p: edited}]}}]}}], templatePatch: 'spec: {source: {path: {{.p}} } }'"), want: `web:v2`},
		{given: app("path: built") + named("b", strings.Replace(app("path: edited"), "in-cluster", "spoke", 1)),
			want: `one cluster, here in-cluster.*spoke.*web:1.*null$`},
		{given: installs("2.x}, sync: {kind: GitRepository, url: 'https://example.com/shop', path: built"), want: `^\[.*web:1`},
	} {
		if got := transcript(t, root, c.given, Remote); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %s, want a match of %s", c.given, got, c.want)
		}
	}
}

func TestTheFlagsOfTheFirstAttemptGetPastAllErrors(t *testing.T) {
	root := repository(t)
	given := built("dependsOn: [{name: bb}]") + named("b", flux(gitRef+", path: absent")) + named("c", app("path: partial")) +
		named("b", release("chart: {spec: {chart: db, sourceRef: {kind: HelmRepository, name: b}}}")) + from("GitRepository", "")
	_, flags, _ := strings.Cut(transcript(t, root, given), "add: ")
	const want = "--skip-source remote --skip-source kustomization/default/b --skip-source gitrepository/default/a"
	if flags != want {
		t.Errorf("got %s, want %s", flags, want)
	}
	if got := transcript(t, root, given, strings.Fields(flags)...); strings.Contains(got, "ERROR") {
		t.Errorf("with these flags: %s", got)
	}
}

func TestAForkIsAdvisedAsTheSource(t *testing.T) {
	root := repository(t)
	got := transcript(t, root, strings.Replace(app("path: built"), "/shop", "/upstream", 1))
	if !strings.HasSuffix(got, "add: --source "+quote("example.com/upstream="+root)) {
		t.Errorf("got %s", got)
	}
}

func TestAChartOfAnOCIRepositoryGetsADigestAndItsVersionIsCompared(t *testing.T) {
	chart := filepath.Join(repository(t), "versioned")
	for _, c := range []struct{ tag, want string }{
		{tag: "1.0.0", want: "1.0.0+0123456789ab"},
		{tag: "2.0.0", want: "1.0.0+0123456789ab versioned 1.0.0 in place of 2.0.0 for helmrelease default/a"},
	} {
		text := release("chartRef: {kind: OCIRepository, name: a}") + from("OCIRepository", "url: 'oci://r/db', ref: {tag: "+c.tag+"}")
		given, _ := Parse(folders.File{Data: []byte(text)}, false)
		got := ""
		e := Environment{Read: folders.Disk, Note: func(n ...reports.Note) { got += strings.TrimPrefix(n[0].Message, n[0].Subject+":") }}
		e.Sources = map[string]string{"r/db": chart}
		e.Render = func(c Chart) ([]byte, error) {
			got += c.Version
			return []byte(pod), nil
		}
		if _, err := Follow(given, e); err != nil || got != c.want {
			t.Errorf("got %q and %v, want %q", got, err, c.want)
		}
	}
}
