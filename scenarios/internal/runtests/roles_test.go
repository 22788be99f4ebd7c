package runtests_test

import (
	"io/fs"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

func planOfSteps(t *testing.T, rest string) (*planning.Plan, error) {
	t.Helper()
	const head = "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: s}\nspec:\n  steps:\n"
	all, err := scenarios.Decode("s.yaml", []byte(head+rest))
	if err != nil {
		t.Fatal(err)
	}
	return planning.Compile(all[0])
}

func TestAStepIsNotGivenARoleForItsNameAlone(t *testing.T) {
	const manifest = `, manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"`
	for step, want := range map[string]format.Role{
		"name: apply, kubectl: apply -f -" + manifest:                               format.RoleNone,
		"name: adopt, kubectl: apply -f -" + manifest:                               format.RoleNone,
		"name: left-alone, kubectl: delete pods --all":                              format.RoleNone,
		"name: left-alone, wait: 'true'":                                            format.RoleLeftAlone,
		"name: remove what the manifests lack, kubectl: get pods":                   format.RoleNone,
		"name: 'up: remove what the manifests lack', kubectl: delete pods a":        format.RoleRemove,
		"name: do not remove what the manifests lack, kubectl: delete pods a -n b ": format.RoleNone,
	} {
		p, err := planOfSteps(t, "  - {"+step+"}")
		if err != nil {
			t.Fatal(err)
		}
		if got := p.RoleOf(p.Steps[0].Step); got != want || p.IsLeftAlone() != (want == format.RoleLeftAlone) {
			t.Errorf("%s has the role %d, want %d", step, got, want)
		}
	}
}

func TestRolesSurviveAFile(t *testing.T) {
	const node = "apiVersion: v1\nkind: Node\nmetadata: {name: n0}\n" +
		`status: {capacity: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}` + "\n"
	service := func(name string) string {
		return "---\napiVersion: v1\nkind: Service\nmetadata: {name: " + name + ", namespace: default}\nspec: {ports: [{port: 80}]}\n"
	}
	cluster, err := compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader(node + service("web") + service("old"))})
	if err != nil {
		t.Fatal(err)
	}
	made, err := scenarios.FromManifests([]string{"-"}, manifests.Options{Stdin: []byte(service("web")), Cluster: cluster, Prune: "all",
		Inline: true})
	if err != nil {
		t.Fatal(err)
	}
	read, err := scenarios.Decode("s.yaml", format.Encode(made))
	if err != nil {
		t.Fatal(err)
	}
	read[0].Cache = made.Cache
	for _, s := range []*scenarios.Scenario{made, read[0]} {
		p, err := planning.Compile(s)
		if err != nil {
			t.Fatal(err)
		}
		isObsolete := func(name string) bool {
			return p.ObsoleteTest()(&corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}})
		}
		if first := p.RoleOf(p.Steps[0].Step); first != format.RoleAdopt || !isObsolete("old") || isObsolete("web") {
			t.Errorf("the first step has the role %d; obsolete are old: %t, web: %t", first, isObsolete("old"), isObsolete("web"))
		}
	}
}

func TestCommandsAreJudgedByWhatTheyDo(t *testing.T) {
	for _, c := range []struct {
		line                string
		awaits, startsImage bool
	}{
		{line: "-n shop rollout  status deploy/web", awaits: true},
		{line: "run a --image tool", startsImage: true},
		{line: "annotate pod a 'next=rollout status --image=tool'"},
	} {
		p, err := planOfSteps(t, `  - kubectl: "`+c.line+`"`)
		if err != nil {
			t.Fatal(err)
		}
		s := p.Steps[0]
		if s.AwaitsRollOut() != c.awaits || s.MakesOwnPods() != c.startsImage {
			t.Errorf("%s: awaits a roll-out: %t, makes pods: %t", c.line, s.AwaitsRollOut(), s.MakesOwnPods())
		}
	}
}

func TestReplicasAreSetInEverySpellingOfCreate(t *testing.T) {
	const mention = "create configmap a --from-literal 'x=create deployment db --replicas=2'"
	for line, want := range map[string]string{
		"create deployment web --image=web --replicas=2":     "create deployment web --replicas=5 --image=web",
		"create -n shop --replicas 2 deploy --image=web web": "create -n shop deploy --image=web web --replicas=5",
	} {
		p, err := planOfSteps(t, `  - kubectl: ["`+line+`", "`+mention+`"]`)
		if err == nil {
			err = compose.Set(p.Scenario, "replicas=5")
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Scenario.Spec.Steps[0].Do.(steps.Kubectl).Commands; got[0] != want || got[1] != mention {
			t.Errorf("%s becomes %q", line, got)
		}
	}
}

func TestEmbedReadsWhatTheCommandReads(t *testing.T) {
	for line, want := range map[string]string{
		"apply -f 'my app.yaml' -n shop":                   "apply -f - -n shop",
		"create job a --image=tool -- tail -f my-app.yaml": "create job a --image=tool -- tail -f my-app.yaml",
	} {
		s := &scenarios.Scenario{Spec: format.Spec{Steps: []format.Step{{Do: steps.Kubectl{Commands: format.Commands{line}}}}}}
		s.Read = func(path string) ([]byte, error) {
			if _, isListing := folders.Listed(path); isListing {
				return nil, fs.ErrNotExist
			}
			return []byte("kind: ConfigMap\n"), nil
		}
		if got := compose.Embed(s).Spec.Steps[0].Do.(steps.Kubectl).Commands[0]; got != want {
			t.Errorf("%s becomes %s", line, got)
		}
	}
}
