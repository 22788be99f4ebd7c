package gitops

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

const (
	gitRef    = "sourceRef: {kind: GitRepository, name: flux-system}"
	repoURL   = "repoURL: 'https://example.com/shop'"
	inCluster = "project: default, destination: {name: in-cluster}, "
	pod       = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: c, image: 'web:1'}]}\n"
)

// document returns an object of a tool, with the fields that are required and do not matter here.
func document(group, kind, spec string) string {
	version, required := "v1", "interval: 1m, "
	switch kind {
	case Kustomization:
		required += "prune: true, "
	case HelmRelease:
		version = "v2"
	case Application:
		version, required = "v1alpha1", inCluster
	case applicationSet:
		version, required = "v1alpha1", ""
		spec = strings.Replace(spec, "spec: {", "spec: {"+inCluster, 1)
	case "ArtifactGenerator", "AppProject":
		version, required = "v1alpha1", ""
	}
	return fmt.Sprintf("apiVersion: %s/%s\nkind: %s\nmetadata: {name: a}\nspec: {%s}\n---\n", group, version, kind, required+spec)
}
func flux(spec string) string { return document("kustomize.toolkit.fluxcd.io", Kustomization, spec) }
func argo(spec string) string { return document("argoproj.io", Application, spec) }

func repository(t *testing.T) string {
	root := filepath.Join(t.TempDir(), "repo")
	for _, file := range append([][2]string{
		{"../outside.yaml", pod},
		{"plain/deep/pod.yaml", pod},
		{"plain/.sops.yaml", "creation_rules: []"},
		{"built/pod.yaml", pod},
		{"built/kustomization.yaml", "resources: [pod.yaml]"},
		{"leaves/kustomization.yaml", "resources: [../../outside.yaml]"},
		{"part/kustomization.yaml", "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nnameSuffix: -part"},
		{"self/all.yaml", named("a, namespace: default", flux(gitRef+", path: self")) + pod},
		{"apps/child.yaml", strings.Replace(argo("source: {path: built, "+repoURL+"}"), "name: a", "name: child", 1)},
		{"hosts/i.yaml", "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: i}\nsops: {mac: x}\n" +
			"spec: {rules: [{host: 'ENC[a,type:str]'}], defaultBackend: {service: {name: s, port: {number: 'ENC[b,type:int]'}}}}"},
		{"secret/s.yaml", "apiVersion: v1\nkind: Secret\nmetadata: {name: '${A}-${B:=b}'}\nstringData: {key: 'ENC[x]'}\nsops: {mac: x}"},
		{"edited/kustomization.yaml", "resources: [../built]\ncommonLabels: {env: base}\nimages: [{name: web, newTag: v2}]"},
		{"ignores/old/pod.yml", strings.ReplaceAll(pod, "web", "old")},
		{"chart/Chart.yaml", "name: chart"},
		{"values.yaml", "from: file"},
	}, moreFiles...) {
		name := filepath.Join(root, file[0])
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(file[1]), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("..", filepath.Join(root, "link")); err != nil {
		t.Skip(err)
	}
	return root
}

// transcript returns the charts that were rendered, the notes, and then the error or the objects.
func transcript(t *testing.T, root, text string, skip ...string) (out string) {
	given, err := Parse(folders.File{Path: filepath.Join(root, "cluster", "in.yaml"), Data: []byte(text)}, false)
	if err != nil {
		t.Fatal(err)
	}
	e := Environment{Read: folders.Disk, Exists: func(reports.Ref) bool { return false }, Note: func(n ...reports.Note) { out += n[0].Message }}
	e.Checkout = func() (string, []string) { return root, []string{"git@example.com:shop.git"} }
	e.Skip = skip
	e.Render = func(c Chart) ([]byte, error) {
		out += fmt.Sprintf("%s in %s %s %s", c.Release, c.Namespace, c.Values, c.Flags)
		if c.Version != "" || len(c.Subcharts)+len(c.Without) > 0 {
			out += fmt.Sprintf(" version %q with %d without %s ", c.Version, len(c.Subcharts), c.Without)
		}
		if c.Release == "twins" {
			return []byte(pod + "---\n" + strings.Replace(pod, "name: web", "name: web, annotations: {helm.sh/hook: pre-install}", 1)), nil
		}
		if c.Release == "hooked" {
			return []byte(pod + "---\n" + strings.Replace(pod, "name: web", "name: hook, annotations: {helm.sh/hook: pre-install}", 1)), nil
		}
		return []byte(pod), nil
	}
	units, err := Follow(given, e)
	if err != nil {
		return out + "ERROR " + errors.Join(err, Advice(units, false)).Error()
	}
	for _, u := range units {
		out += string(encode(u.Objects))
		if u.NewNamespace != nil {
			out += " creates " + u.NewNamespace.GetName()
		}
	}
	return out
}

func TestUnitsAreFollowedToTheirObjects(t *testing.T) {
	root := repository(t)
	const values = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: v}\ndata: {A: x, values.yaml: 'from: map'}"
	variable := strings.Replace(values, ", values.yaml: 'from: map'", "", 1)
	for _, c := range []struct{ name, given, want string }{
		{"generated kustomization", flux(gitRef + ", path: plain, targetNamespace: shop, components: [../part], images: [{name: web, newTag: '2'}]"), `^\[.*"web-part","namespace":"shop".*web:2`},
		{"patch", flux(gitRef + `, path: built, patches: [{target: {kind: Pod}, patch: '[{"op": "add", "path": "/spec/hostname", "value": "h"}]'}]`), `^\[.*"hostname":"h"`},
		{"self-reference", flux(gitRef + ", path: self"), `^\[{"apiVersion":"v1","kind":"Pod"[^P]*$`},
		{"variables and SOPS", flux(gitRef+", path: secret, "+sops+"postBuild: {substituteFrom: [{kind: ConfigMap, name: v}]}") + variable,
			`SOPS.*"x-b"},"stringData":{"key":"redacted"}`},
		{"SOPS in other fields", flux(gitRef + ", " + sops + "path: hosts"), `"number":1}.*"host":"redacted-[0-9a-f]{4}"`},
		{"missing variables", flux(gitRef+", path: built, postBuild: {substituteFrom: [{kind: ConfigMap, name: w}]}") + values,
			`not in the manifests and assumed to exist.*configmap default/w`},
		{"missing dependency", flux(gitRef + ", path: built, dependsOn: [{name: b}]"), `kustomization default/b is not in`},
		{"suspended", flux(gitRef + ", suspend: true"), `suspended.*null`},
		{"other field", flux(gitRef + ", path: built, serviceAccountName: x"), `spec.serviceAccountName is not followed`},
		{"wrong type", flux(gitRef + ", dependsOn: 3"), `in.yaml:4: spec.dependsOn: `},
		{"path outside", flux(gitRef + ", path: .."), `leads out of its source`},
		{"link outside", flux(gitRef + ", path: link"), `leads out of its source`},
		{"resource outside", flux(gitRef + ", path: leaves"), `leads out of its source`},
		{"artifact", flux("path: x, sourceRef: {kind: ExternalArtifact, name: e}") + document("source.extensions.fluxcd.io", "ArtifactGenerator",
			"sources: [{alias: r, kind: GitRepository, name: flux-system}], artifacts: [{name: e, copy: [{from: '@r/built/**', to: '@artifact/x/'}]}]"), `^\[.*web:1`},
		{"release", document("helm.toolkit.fluxcd.io", HelmRelease, "targetNamespace: shop, chart: {spec: {chart: chart, "+gitRef+"}}, values: {a: 1}, "+
			"valuesFrom: [{kind: ConfigMap, name: v}, {kind: ConfigMap, name: v, valuesKey: A, targetPath: b.c}], "+
			"postRenderers: [{kustomize: {images: [{name: web, newTag: '3'}]}}]") + values, `shop-a in shop \[from: map {"a":1}\] \[--set=b.c=x\]\[.*web:3`},
		{"app of apps", argo("source: {path: apps, " + repoURL + "}"), `^null\[.*web:1`},
		{"flat directory", argo("source: {path: plain, " + repoURL + "}"), `gives no objects.*null$`},
		{"deep directory", argo("source: {path: plain, directory: {recurse: true, include: '{*.yml,*.yaml}'}, " + repoURL + "}"), `^\[.*web:1`},
		{"kustomize options", argo("source: {path: built, kustomize: {namePrefix: x-, images: ['web=r:5000/w:2']}, " + repoURL + "}"), `^\[.*x-web.*r:5000/w:2`},
		{"values of another source", argo("sources: [{ref: v, " + repoURL + "}, {path: chart, " + repoURL +
			", helm: {valueFiles: [$v/values.yaml], values: 'a: 1', parameters: [{name: p, value: 'x,$ARGOCD_APP_NAME'}]}}]"), `\[from: file a: 1\] \[--set=p=x\\,a\]`},
		{"values from the root", argo("source: {path: chart, " + repoURL + ", helm: {valueFiles: [$v/values.yaml]}}"), `\[from: file \]`},
		{"list", document("argoproj.io", "ApplicationSet", "goTemplate: true, generators: [{list: {elements: [{p: BUILT}]}}], "+
			"template: {metadata: {name: b}, spec: {source: {path: '{{lower .p}}', "+repoURL+"}}}"), `^null\[.*web:1`},
	} {
		if got := transcript(t, root, c.given); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %s, want a match of %s", c.name, got, c.want)
		}
	}
}

func TestOptionsWorkAsInTheTools(t *testing.T) {
	root := repository(t)
	err := errors.Join(os.WriteFile(filepath.Join(root, "ignores", ".sourceignore"), []byte("old/"), 0o600),
		os.WriteFile(filepath.Join(root, ".sourceignore"), []byte(".sops.yaml"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	source := func(s string) string { return argo("source: {" + s + ", " + repoURL + "}") }
	ignore := func(path, rules string) string {
		return flux("sourceRef: {kind: GitRepository, name: a}, path: "+path) + document("source.toolkit.fluxcd.io", "GitRepository", `url: 'https://example.com/shop', ignore: "`+rules+`"`)
	}
	copies := func(rules string) string {
		return flux("sourceRef: {kind: ExternalArtifact, name: e}") + document("source.extensions.fluxcd.io", "ArtifactGenerator",
			"sources: [{alias: r, kind: GitRepository, name: flux-system}], artifacts: [{name: e, copy: [{from: '@r/built/kustomization.yaml', to: '@artifact/x/'}, "+
				"{from: '@r/built/pod.yaml', to: '@artifact/x'}, "+rules+"]}]")
	}
	hooked := func(s string) string {
		return document("helm.toolkit.fluxcd.io", HelmRelease, s+"releaseName: hooked, chart: {spec: {chart: chart, "+gitRef+"}}, postRenderers: [{kustomize: {images: [{name: web, newTag: '3'}]}}]")
	}
	set := func(s, path string) string {
		return document("argoproj.io", "ApplicationSet", s+"generators: [{list: {elements: [{p: Built_here, count: 1}]}}], template: {metadata: {name: b}, spec: {source: {path: '"+path+"', "+repoURL+"}}}")
	}
	for _, c := range [][2]string{
		{flux(gitRef + ", path: secret, " + sops + "postBuild: {substitute: {C: c}}"), `undefined.*: \${A} in kustomization default/a\[`},
		{flux(gitRef + ", path: edited, images: [{name: web, newName: mirror/web}]"), `mirror/web:v2`},
		{flux(gitRef + ", path: ignores"), `gives no objects`},
		{ignore("ignores", "!*.yml"), `^\[.*old:1`},
		{ignore("plain", `/*\n!/plain/**/pod.yaml`), `^\[.*web:1`},
		{ignore("plain", `!/plain/\n/plain/*`), `gives no objects`},
		{ignore("built", "pod.yaml"), `pod.yaml`},
		{copies("{from: '@r/plain', to: '@artifact/', exclude: [deep]}, {from: '@r/ignores', to: '@artifact/'}"), `^\[[^P]*Pod[^P]*$`},
		{flux(gitRef + ", path: built, kubeConfig: {secretRef: {name: spoke}}"), `another cluster.*web:1`},
		{hooked(""), `web:3.*web:3`},
		{hooked("postRenderStrategy: separate, "), `web:3.*web:3`},
		{hooked("postRenderStrategy: nohooks, "), `web:3.*web:1`},
		{source("path: built, kustomize: {commonLabels: {app: '${ARGOCD_APP_NAME}'}, images: ['web:$ARGOCD_APP_NAME']}"), `"app":"a".*web:a`},
		{source("path: edited, kustomize: {commonLabels: {env: prod}, forceCommonLabels: true}"), `"env":"prod"`},
		{source("path: edited, kustomize: {commonLabels: {env: prod}}"), `in.yaml:4.*already has env`},
		{source("path: built, helm: {valueFiles: []}"), `^\[.*web:1`},
		{source("path: chart, helm: {releaseName: r}, directory: {recurse: true}"), `only one of`},
		{set("", "built"), `only strings`},
		{set("goTemplate: true, ", "{{(toYaml . | fromYaml).p | slugify 8}}"), `^null\[.*web:1`},
	} {
		if got := transcript(t, root, c[0]); !regexp.MustCompile(c[1]).MatchString(got) {
			t.Errorf("%s: got %s, want a match of %s", c[0], got, c[1])
		}
	}
}

func TestOtherDocumentsKeepTheirLines(t *testing.T) {
	const app, other = `{"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"}`, `{"kind": "Pod"}`
	for _, c := range [][2]string{
		{strings.TrimSuffix(argo(""), "\n---\n"), "\n\n\n\n"},
		{argo("") + strings.TrimSpace(pod), "\n\n\n\n---\n" + pod},
		{" \t\n" + pod + "---\n \n" + argo("") + pod, "\n" + pod + "---\n\n\n\n\n\n---\n" + pod},
		{other + app + "\n" + other, other + "\n" + other},
		{app + "\n---\n" + pod, "\n---\n" + pod},
	} {
		if got, found := Without(folders.File{Data: []byte(c[0])}, nil); !found || string(got) != c[1] {
			t.Errorf("%q: got %q, want %q", c[0], got, c[1])
		}
	}
}
