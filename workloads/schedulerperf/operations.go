package schedulerperf

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/sim"
)

// operation is an opcode with its fields. prepare applies the workload's parameters and reads the files to which the
// fields refer.
type operation interface {
	prepare(e *environment) (step, error)
}

// step is an operation that is ready to run.
type step func(r *runner, t *sim.Task) error

// environment is passed to prepare.
type environment struct {
	*files
	run    *Run
	params *params
}

// operations contains a constructor for each opcode.
var operations = map[string]func() operation{
	"createNodes":            func() operation { return &createNodes{} },
	"createNamespaces":       func() operation { return &createNamespaces{} },
	"createPods":             func() operation { return &createPods{} },
	"createPodSets":          func() operation { return &createPodSets{} },
	"createPodGroups":        func() operation { return &createPodGroups{} },
	"createAny":              func() operation { return &createAny{} },
	"updateAny":              func() operation { return &updateAny{} },
	"deletePods":             func() operation { return &deletePods{} },
	"churn":                  func() operation { return &churn{} },
	"barrier":                func() operation { return &barrier{} },
	"sleep":                  func() operation { return &sleep{} },
	"startCollectingMetrics": func() operation { return &startCollecting{} },
	"stopCollectingMetrics":  func() operation { return &stopCollecting{} },
}

const needsHook = "needs a Go hook (dynamic resource allocation)"

// unsupported says why the other opcodes of upstream are refused.
var unsupported = map[string]string{
	"allocResourceClaims":      needsHook,
	"createResourceClaims":     needsHook,
	"createResourceDriver":     needsHook,
	"createCompositePodGroups": "needs the CompositePodGroups of Kubernetes v1.37",
	"startCollectingProfile":   "profiles the real scheduler",
	"stopCollectingProfile":    "profiles the real scheduler",
}

// readOperation decodes an item of a workload template with the type for its opcode.
func readOperation(file string, opcode, item *yaml.Node) (operation, error) {
	if reason := unsupported[opcode.Value]; reason != "" {
		return nil, &Error{file, opcode.Line, fmt.Sprintf("opcode %s %s and is not supported", opcode.Value, reason)}
	}
	create := operations[opcode.Value]
	if create == nil {
		known := strings.Join(sortedKeys(operations), ", ")
		return nil, &Error{file, opcode.Line, fmt.Sprintf("unknown opcode %q; want one of %s", opcode.Value, known)}
	}
	op := create()
	return op, decode(file, item, op)
}

// collects reports whether an operation reports metrics.
func collects(op operation) bool {
	switch op := op.(type) {
	case *createPods:
		return op.CollectMetrics
	case *createPodSets:
		return op.CreatePodsOp.CollectMetrics
	case *stopCollecting:
		return true
	}
	return false
}
