package judges_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

const databases = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: databases.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Database, plural: databases}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {members: {type: integer}}}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
`

func databaseKind(t *testing.T) *api.Resource {
	t.Helper()
	kinds := api.NewTable()
	kubectl.ExpectDefinitions([]byte(databases), kinds)
	r, err := expressions.CustomKind(kinds, "Database")
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestTheStatusSaysWhetherACustomObjectIsReady(t *testing.T) {
	const (
		ready, unjudged = "ready", "not judged"
		running         = "self.status.phase == 'Running'"
	)
	r := databaseKind(t)
	for _, c := range []struct{ status, rule, want string }{
		{"{}", "", unjudged},
		{"{observedGeneration: 2, phase: Pending, lastBackupStatus: failed}", "", unjudged},
		{"{observedGeneration: 1}", "", "status.observedGeneration is 1"},
		{"{conditions: [{type: Ready, status: 'True'}]}", "", ready},
		{"{conditions: [{type: Ready, status: Unknown}]}", "", "Ready is Unknown"},
		{"{conditions: [{type: Reconciling, status: 'False'}]}", "", ready},
		{"{conditions: [{type: Ready, status: 'True'}, {type: Reconciling, status: 'True'}]}", "", "Reconciling is True"},
		{"{conditions: [{type: Stalled, status: 'True', reason: NoLicence}]}", "", "Stalled is True: NoLicence"},
		{"{state: failed}", "", `status.state is "failed"`},
		{"{phase: CreateFailed, conditions: [{type: Ready, status: 'True'}]}", "", `status.phase is "CreateFailed"`},
		{"{phase: Running, conditions: [{type: Ready, status: 'False'}]}", running, ready},
		{"{phase: Failed}", "self.status.phase in ['Done', 'Failed']", ready},
		{"{phase: Running, observedGeneration: 1}", running, "status.observedGeneration is 1"},
		{"{phase: Pending}", running, `is false; status.phase is "Pending"`},
		{"{members: 1}", "self.status.members == self.spec.members", "status.members is 1; spec.members is 3"},
		{"{}", running, "has no field .status.phase"},
		{"{phase: Running}", "self.status.phase", "want true or false"},
	} {
		o := &api.Custom{}
		text, err := yaml.YAMLToJSON([]byte("{kind: Database, metadata: {generation: 2}, spec: {members: 3}, status: " + c.status + "}"))
		if err == nil {
			err = o.UnmarshalJSON(text)
		}
		if err != nil {
			t.Fatal(err)
		}
		var rules judges.Readiness
		if c.rule != "" {
			rule, err := expressions.CompileRule(c.rule, r)
			if err != nil {
				t.Fatal(err)
			}
			rules = append(rules, judges.ReadyRule{Resource: r, WhyFalse: rule.WhyFalse})
		}
		why, judged := rules.State(o.As(r))
		got := why.Text
		if !why.Found() {
			got = map[bool]string{true: ready, false: unjudged}[judged]
		}
		if got != c.want && (c.want == ready || !strings.Contains(got, c.want)) {
			t.Errorf("%s with the rule %q: got %q, want %q", c.status, c.rule, got, c.want)
		}
	}
}

func TestARuleMustBeAboutItsObject(t *testing.T) {
	r := databaseKind(t)
	for rule, want := range map[string]string{
		"":                       "want an expression",
		"true":                   "does not read the object",
		"self.spec.member > 0":   "undefined field 'member'",
		"self.spec.members":      "want true or false",
		"self.status.time < now": "only self",
		"exists('Pod', 'default/' + self.metadata.name)": "only self",
	} {
		if _, err := expressions.CompileRule(rule, r); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", rule, err, want)
		}
	}
}
