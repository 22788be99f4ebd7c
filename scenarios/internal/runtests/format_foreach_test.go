package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

func parseSpec(spec string) (*format.Scenario, error) {
	all, err := scenarios.Decode("test.yaml", []byte("apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: test}\nspec:\n"+spec))
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

const upgrade = `
    steps:
    - {name: drain, kubectl: drain $node}
    - {name: reboot, after: drain+5s, nodes: {reboot: [$node]}}
    - {name: back on $node, wait: "ready(get('Node', '$node'))"}
`

func TestStepsRepeatOverNodes(t *testing.T) {
	const pools = "  cluster: {nodePools: [{name: a, count: 2, zones: [x, y]}, {name: b, count: 1, labels: {disk: ssd}}]}\n  steps:\n"
	for choice, want := range map[string]string{
		"a-*":                           "a-0 a-1",
		"[b-0, a-1]":                    "a-1 b-0",
		"{pool: a}":                     "a-0 a-1",
		"{labels: disk=ssd}":            "b-0",
		"{names: '*', labels: '!disk'}": "a-0 a-1",
		"{labels: topology.kubernetes.io/zone=y}": "a-1",
		"cp-*": "cp-0 cp-1 cp-2",
		"'*'":  "a-0 a-1 b-0",
	} {
		s, err := parseSpec(pools + "  - {name: before, wait: now > now}\n  - name: upgrade\n    after: before+1m\n    forEach: " +
			choice + upgrade + "  - {name: later, after: upgrade+1m, wait: now > now}\n" +
			"  expect: [{always: \"exists('Node', 'a-0')\", from: upgrade, until: drain " + strings.Fields(want)[0] + "}]\n")
		if err != nil {
			t.Errorf("%s: %v", choice, err)
			continue
		}
		expanded, err := s.ExpandSteps(steps.Kinds())
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, step := range expanded {
			k, _ := step.Do.(steps.Kubectl)
			got = append(got, fmt.Sprintf("%s after %q %v", step.ID, step.After, k.Commands))
		}
		expected := []string{`before after "" []`}
		for i, node := range strings.Fields(want) {
			after := ""
			if i == 0 {
				after = "before+1m0s"
			}
			expected = append(expected, fmt.Sprintf("drain %s after %q [drain %[1]s]", node, after),
				fmt.Sprintf("reboot %s after %q []", node, "drain "+node+"+5s"), fmt.Sprintf("back on %s after %q []", node, ""))
		}
		expected = append(expected, `later after "upgrade+1m0s" []`)
		if !slices.Equal(got, expected) {
			t.Errorf("%s:\ngot  %q\nwant %q", choice, got, expected)
		}
		if first, last := expanded[1], expanded[len(expanded)-2]; first.BeginsGroup != "upgrade" || last.EndsGroup != "upgrade" {
			t.Errorf("the repetition is from %+v to %+v", first, last)
		}
	}
}

func TestMistakesInRepetitions(t *testing.T) {
	for spec, want := range map[string]string{
		"  - forEach: m-*" + upgrade:                                                "test.yaml:6: spec.steps[0].forEach: matches no node; the nodes are node-0, node-1, node-2",
		"  - {forEach: node-*}\n":                                                   "test.yaml:6: spec.steps[0]: a repetition needs both forEach and steps, and has no action of its own",
		"  - {forEach: node-*, wait: x, steps: [{wait: x}]}\n":                      "test.yaml:6: spec.steps[0]: a repetition needs both forEach and steps, and has no action of its own",
		"  - {steps: [{wait: x}]}\n":                                                "test.yaml:6: spec.steps[0]: a repetition needs both forEach and steps, and has no action of its own",
		"  - {forEach: {}, steps: [{wait: x}]}\n":                                   "test.yaml:6: spec.steps[0].forEach: want names, a pool or labels",
		"  - {forEach: {labels: 'a in'}, steps: [{wait: x}]}\n":                     "test.yaml:6: spec.steps[0].forEach.labels: ",
		"  - {forEach: '*', steps: [{at: 5s, wait: x}]}\n":                          "test.yaml:6: spec.steps[0].steps[0].at: repeated steps follow one another: want after, or nothing",
		"  - {forEach: '*', steps: [{forEach: '*', steps: [{wait: x}]}]}\n":         "test.yaml:6: spec.steps[0].steps[0].forEach: repetitions cannot be nested",
		"  - {forEach: '*', steps: [{waits: x}]}\n":                                 "test.yaml:6: spec.steps[0].steps[0].waits: unknown field; did you mean wait?",
		"  - {forEach: '*', steps: [{wait: x}, {name: a, after: b, wait: x}]}\n":    `test.yaml:6: spec.steps[0].steps[1] for node-0.after: no earlier step is called "b"`,
		"  - {forEach: '*', steps: [{after: b, wait: x}]}\n":                        "test.yaml:6: spec.steps[0].steps[0].after: the first repeated step follows the node before it",
		"  - {name: a, wait: x}\n  - {name: a, forEach: '*', steps: [{wait: x}]}\n": `test.yaml:7: spec.steps[1].steps[0] for node-2: duplicate step name "a"`,
	} {
		_, err := parseSpec("  steps:\n" + spec)
		if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Count(err.Error(), "\n") > 1 {
			t.Errorf("%s:\ngot  %v\nwant %s", spec, err, want)
		}
	}
}
