package compose

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/edit"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
)

// codeSet is the code of a note that says what Set has changed, where the name alone does not say it.
const codeSet reports.Code = "set"

// CodeSetInFiles is the code of a note that says that Set has made the scenario read changed copies of files. The encoded scenario lacks
// that change.
const CodeSetInFiles reports.Code = "set-in-files"

// Set changes a scenario as the flag --set does. text is NAME=VALUE, with one of these names:
//
//	nodes                      the nodes that the cluster begins with; several pools keep their proportions
//	replicas, replicas.NAME    those with which the only workload, or the named one, is created
//	rate, rate.STEP            requests or arrivals in a second, of the only such step or the named one
//	kubernetes-version         spec.kubernetes
//	costScale                  spec.cluster.costScale
//	spec.PATH                  any field, such as spec.steps.grow.within
//	LABEL:TEXT                 the word TEXT, wherever it stands in a value of the spec
//	COMPONENT.NAME             a setting; see Scenario.Set
//
// It returns an error if the name stands for nothing in the scenario.
func Set(s *format.Scenario, text string) error {
	name, value, hasValue := strings.Cut(text, "=")
	head, rest, _ := strings.Cut(name, ".")
	label, word, isWord := strings.Cut(name, ":")
	var told []string
	var change func(spec *yaml.Node) error
	switch {
	case !hasValue:
		return s.Set(text)
	case name == reports.KubernetesSetting:
		return setKubernetes(s, value)
	case name == "nodes":
		change = func(spec *yaml.Node) (err error) { told, err = edit.Nodes(spec, value); return err }
	case name == topology.CostScaleSetting:
		change = func(spec *yaml.Node) error { return edit.Path(spec, ".cluster."+topology.CostScaleSetting, value) }
	case head == "rate":
		change = func(spec *yaml.Node) error { return edit.Rate(spec, rest, value) }
	case head == "replicas":
		change = func(spec *yaml.Node) error { return setReplicas(s, spec, rest, value) }
	case head == "spec" && rest != "":
		change = func(spec *yaml.Node) error { return edit.Path(spec, "."+rest, value) }
	case isWord && !strings.Contains(label, "."):
		change = func(spec *yaml.Node) (err error) { told, err = edit.Word(spec, word, value); return err }
	case rest == "" && name != "autoscaler":
		return &format.Error{Field: "--set " + text, What: "write it as COMPONENT.NAME=VALUE, e.g. controllerManager.node-monitor-grace-period=20s; " +
			"other names are nodes, replicas, rate, costScale, spec.PATH and LABEL:TEXT"}
	default:
		return s.Set(text)
	}
	before := encodedPools(s)
	if err := s.Change(steps.Kinds(), change); err != nil {
		return &format.Error{Field: "--set " + text, What: err.Error(), Cause: err}
	}
	if name == "nodes" || name == "spec.cluster" || strings.HasPrefix(name, "spec.cluster.nodePools") || encodedPools(s) != before {
		s.DefaultNodes = false
	}
	s.Source = fmt.Appendf(slices.Clip(s.Source), "\n# --set %s", text) // It is another scenario now.
	if len(told) > 0 {
		s.AddNote(reports.Note{Kind: reports.Remark, Code: codeSet, Subject: name, Message: name + " is set: " + strings.Join(told, ", ")})
	}
	return nil
}

// encodedPools returns the fields that say which nodes a scenario begins with.
func encodedPools(s *format.Scenario) string {
	c := format.ClusterSpec{From: s.Spec.Cluster.From, NodePools: s.Spec.Cluster.NodePools}
	return string(format.Encode(&format.Scenario{Spec: format.Spec{Cluster: c}}))
}

// setReplicas changes a spec, and makes the scenario read changed copies of its files.
func setReplicas(s *format.Scenario, spec *yaml.Node, workload, value string) error {
	replicas, err := edit.NewReplicas(workload, value)
	if err != nil {
		return err
	}
	files := map[string][]byte{}
	unusable := planning.Check(planning.Remember(s, files))
	replicas.Steps(spec)
	changed := map[string][]byte{}
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if data := replicas.File(files[path]); !slices.Equal(data, files[path]) {
			changed[path] = data
		}
	}
	if err := replicas.Err(); err != nil {
		return errors.Join(err, unusable) // The workload may be in a file that cannot be read.
	}
	if len(changed) == 0 {
		return nil
	}
	s.AddNote(reports.Note{
		Kind: reports.Remark, Code: CodeSetInFiles, Subject: workload,
		Message: "the replicas are set in a copy of " + strings.Join(slices.Sorted(maps.Keys(changed)), ", "),
	})
	before := *s
	s.Read = func(path string) ([]byte, error) {
		if data, ok := changed[path]; ok {
			return data, nil
		}
		return folders.ReadFor(&before, path)
	}
	return nil
}

// setKubernetes sets spec.kubernetes.
func setKubernetes(s *format.Scenario, version string) error {
	if err := format.CheckKubernetes(version); err != nil {
		return &format.Error{Field: "--set " + reports.KubernetesSetting + "=" + version, What: err.Error()}
	}
	s.Spec.Kubernetes = version
	if s.Source != nil {
		s.Source = fmt.Appendf(slices.Clip(s.Source), "\n# --kubernetes-version %s", version)
	}
	return nil
}
