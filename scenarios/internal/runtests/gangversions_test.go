package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// betaGang is gang for v1.37.
var betaGang = strings.NewReplacer("1.36", "1.37", "GENERIC, GangScheduling: GANG", "true", "v1alpha2", "v1beta1",
	"spec: {", "spec: {disruptionMode: {single: {}}, workloadRef: {workloadName: w, templateName: t}, ").Replace(gang)

func TestGenericWorkloadAloneTurnsGangsOnFromVersion37(t *testing.T) {
	for minCount, placed := range map[int]int{3: 4, 5: 0} { // The nodes have room for four pods.
		spec := strings.Replace(betaGang, "minCount: 3", fmt.Sprint("minCount: ", minCount), 1) + gangPods("a", "b", "c", "d", "e") + `
  - {at: 1m, wait: "true"}
  acceptUnready: [pod/default/*]
  expect:
  - finally: list('Pod', 'default').filter(p, has(p.spec.nodeName)).size() == ` + fmt.Sprint(placed)
		r := run(t, spec, scenarios.Options{Seed: 1, NoExperiments: true})
		warned := slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Subject == "GenericWorkload" })
		if !r.Held() || !warned {
			t.Errorf("minCount %d: %s, warned: %v: %v", minCount, r.Verdict(), warned, r.Findings())
		}
	}
}

func TestMistakesInGangsOfVersion37(t *testing.T) {
	for _, c := range []struct{ old, text, want string }{
		{"v1beta1", "v1alpha2", "write it as scheduling.k8s.io/v1beta1"},
		{"1.37", "1.36", "serves it as scheduling.k8s.io/v1alpha2"},
		{"GenericWorkload: true", "GenericWorkload: true, GangScheduling: true", "no feature gate GangScheduling in Kubernetes v1.37"},
		{"single", "all", "spec.disruptionMode of a PodGroup is not simulated"},
		{"workloadRef:", "priorityClassName: high, workloadRef:", "spec.priorityClassName of a PodGroup is not simulated"},
		{"workloadRef:", "podGroupTemplateRef:", "unknown field"},
	} {
		err := planning.Check(decode(t, strings.Replace(betaGang, c.old, c.text, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", c.text, err, c.want)
		}
	}
}

// "run -f" reads manifests, and writes them into steps that are read again.
func TestPodGroupOfVersion37IsEncodedAsWritten(t *testing.T) {
	text := "{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g}, spec: {schedulingPolicy: {basic: {}}}}"
	all, err := kubectl.ParseManifests("-", []byte(text), "default", false, kubectl.Files{Minor: 37})
	if err != nil {
		t.Fatal(err)
	}
	if text, err = kubectl.Encode(all); err != nil || !strings.Contains(text, "apiVersion: scheduling.k8s.io/v1beta1") {
		t.Errorf("got %s, %v", text, err)
	}
}
