package generated_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/internal/selftest/generated"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// drawn is how many scenarios must have everything between them.
const drawn = 4000

// notDrawn are the fields of the format that are never given: they change nothing about a run, or break promises on purpose.
var notDrawn = []string{"Spec.bugs", "Spec.controllers", "Spec.hunt", "Hunt.ignore", "Hunt.acceptUnready", "Hunt.without", "Hunt.faults", "Hunt.acceptDifferences", "Metadata.labels", "Metadata.annotations", "ChaosMetadata.labels", "ChaosMetadata.annotations"}

// neverHold are the fields with which no run holds. The tests of package hunttest use them.
var neverHold = []string{"FailedCheck.inGo"}

// needControllers are choices that only work with a real controller, such as one that creates nodes. The tests in
// scenarios/internal/selftest/controllertests use them.
var needControllers = []string{"Jobs.kueue", "ClusterSpec.autoscaler external", "ClusterSpec.autoscaler real-karpenter"}

// needHelm are the fields that need the program helm. They become kubectl and wait steps before a run.
var needHelm = []string{"Step.helm", "Helm.chart", "Helm.values", "Helm.release", "Helm.namespace", "Helm.rollback"}

// needHistory are the fields that need a dump with a history. The tests in scenarios/internal/runtests record some.
var needHistory = []string{"Step.history", "ClusterSpec.withoutHistory"}

// goneWhenLoaded are the fields that no run sees, because loading turns them into plain steps and settings.
var goneWhenLoaded = []string{"Step.include", "Step.with", "Spec.vary"}

// Whatever the format, the table of faults or that of kubectl's commands has, some scenario has it too. Where this fails for
// something new, let the generator draw it.
func TestEverythingIsDrawn(t *testing.T) {
	missing := map[string]bool{}
	seen := map[reflect.Type]bool{}
	wantFields(missing, reflect.TypeFor[format.Scenario](), seen)
	for _, kind := range steps.Kinds() {
		missing["Step."+kind.Field()] = true
		wantFields(missing, reflect.TypeOf(kind), seen)
	}
	for _, name := range slices.Concat(notDrawn, neverHold, needControllers, needHelm, needHistory, goneWhenLoaded) {
		delete(missing, name)
	}
	for _, a := range fault.Actions() {
		if !a.OnController { // Only a program can register one. The tests of package hunt draw these.
			missing[a.Kind+" "], missing[a.Kind+" "+a.Name] = true, true
		}
	}
	for _, v := range kubectl.Verbs() {
		missing["kubectl "+v] = true
	}
	draw := rapid.Custom(generated.Draw)
	for seed := range drawn {
		source := draw.Example(seed).Source
		all, err := scenarios.Decode("scenario.yaml", []byte(source))
		if err != nil {
			t.Fatal(err)
		}
		s := all[0]
		seeFields(missing, reflect.ValueOf(s).Elem())
		for i := range s.Spec.Steps {
			seeStep(missing, &s.Spec.Steps[i])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		t.Errorf("%d scenarios, and none has %s", drawn, name)
	}
}

// wantFields notes every field of a type that files can have, and each of its choices.
func wantFields(missing map[string]bool, t reflect.Type, seen map[reflect.Type]bool) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		wantFields(missing, t.Elem(), seen)
	case reflect.Struct:
		if seen[t] {
			return
		}
		seen[t] = true
		for i := range t.NumField() {
			name := fieldName(t, i)
			if name == "" {
				continue
			}
			missing[name] = true
			for part := range strings.SplitSeq(t.Field(i).Tag.Get("jsonschema"), ",") {
				if choice, is := strings.CutPrefix(part, "enum="); is {
					missing[name+" "+choice] = true
				}
			}
			wantFields(missing, t.Field(i).Type, seen)
		}
	}
}

// fieldName is a field's type and its name in files; empty for those that files don't have.
func fieldName(t reflect.Type, i int) string {
	name, _, _ := strings.Cut(t.Field(i).Tag.Get("json"), ",")
	if name == "" || name == "-" {
		return ""
	}
	return t.Name() + "." + name
}

// seeFields takes off the list what a value has.
func seeFields(missing map[string]bool, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			seeFields(missing, v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			seeFields(missing, v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			seeFields(missing, v.MapIndex(key))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			name := fieldName(v.Type(), i)
			if name == "" || v.Field(i).IsZero() {
				continue
			}
			delete(missing, name)
			if v.Field(i).Kind() == reflect.String {
				delete(missing, name+" "+v.Field(i).String())
			}
			if list, ok := reflect.TypeAssert[[]string](reflect.Indirect(v.Field(i))); ok {
				for _, choice := range list {
					delete(missing, name+" "+choice)
				}
			}
			seeFields(missing, v.Field(i))
		}
	}
}

func seeStep(missing map[string]bool, s *format.Step) {
	if s.Do == nil {
		return
	}
	delete(missing, "Step."+s.Do.Field())
	seeFields(missing, reflect.ValueOf(s.Do))
	switch do := s.Do.(type) {
	case steps.Chaos:
		var spec struct {
			Action string `yaml:"action"`
		}
		if do.Spec.Node != nil && do.Spec.Node.Decode(&spec) == nil {
			delete(missing, do.Kind+" ")
			delete(missing, do.Kind+" "+spec.Action)
		}
	case steps.Kubectl:
		for _, line := range do.Commands {
			words := strings.Fields(line)
			delete(missing, "kubectl "+words[0])
			delete(missing, "kubectl "+strings.Join(words[:min(2, len(words))], " "))
		}
	}
}
