package controllers

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// mutexesAreIdle is set in mutexes_test.go, which says why.
var mutexesAreIdle bool

func TestNodes(t *testing.T) {
	if !mutexesAreIdle {
		t.Skip("needs -tags mutexes -ldflags=-checklinkname=0, as make oracle runs it")
	}
	judge(t, []string{"node-lifecycle-controller", "taint-eviction-controller"}, func(t *rapid.T) *scenario {
		return &scenario{
			objects: []object{drawDeployment(t), {api.DaemonSets, `{"metadata":{"name":"app-agent"},"spec":{` + selector + `,` + template("good:1") + `}}`}},
			steps: drawSteps(t, power("crash", (*cluster.Node).Crash), power("crash", (*cluster.Node).Crash), power("boot", (*cluster.Node).Boot), changeNode,
				func(t *rapid.T) step { return deleteNode(drawNode(t), true) }),
			quiet: 8 * time.Minute, // Pods stay on a silent node for 5 minutes.
			slack: 5 * time.Second, // Nodes are looked at every 5 s, beginning when the controller starts.

			monitorsNodes: true,
		}
	})
}

// power is a step that does something to the machine of a node.
func power(what string, do func(*cluster.Node)) func(*rapid.T) step {
	return func(t *rapid.T) step {
		name := drawNode(t)
		return step{what: fmt.Sprintf("%s node %s", what, name), do: func(op *operator) error {
			do(op.cluster.Node(name))
			return nil
		}}
	}
}

// deleteNode is a step that deletes a Node, whose machine has lost its power or goes on.
func deleteNode(name string, crashed bool) step {
	what := "delete node "
	if crashed {
		what = "crash and delete node "
	}
	return step{what: what + name, do: func(op *operator) error {
		if crashed {
			op.cluster.Node(name).Crash()
		}
		return client.Delete(op.Task, op.kubectl, api.Nodes, "", name, nil)
	}}
}

func drawNode(t *rapid.T) string { return fmt.Sprintf("n-%d", rapid.IntRange(0, 2).Draw(t, "node")) }
