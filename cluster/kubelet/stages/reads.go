package stages

import (
	"text/template/parse"

	"github.com/fauxkube/fauxkube/cluster/kubelet/internal/typedjson"
)

// addReads adds the parts of the object that a node of a template can reach. Any other value, also in a template that it calls, comes from
// one of those. dotIsObject is false inside of with and range.
func addReads(parts *typedjson.Parts, node parse.Node, dotIsObject bool) {
	switch n := node.(type) {
	case *parse.DotNode:
		if dotIsObject {
			parts.Add(nil)
		}
	case *parse.FieldNode:
		if dotIsObject {
			parts.Add(n.Ident)
		}
	case *parse.VariableNode:
		if n.Ident[0] == "$" {
			parts.Add(n.Ident[1:])
		}
	case *parse.ChainNode:
		addReads(parts, n.Node, dotIsObject)
	case *parse.ActionNode:
		addReads(parts, n.Pipe, dotIsObject)
	case *parse.TemplateNode:
		addReads(parts, n.Pipe, dotIsObject)
	case *parse.IfNode:
		addBranchReads(parts, &n.BranchNode, dotIsObject)
	case *parse.WithNode:
		addBranchReads(parts, &n.BranchNode, dotIsObject)
	case *parse.RangeNode:
		addBranchReads(parts, &n.BranchNode, dotIsObject)
	case *parse.CommandNode:
		addAllReads(parts, n.Args, dotIsObject)
	case *parse.PipeNode:
		if n != nil {
			addAllReads(parts, n.Cmds, dotIsObject)
		}
	case *parse.ListNode:
		if n != nil {
			addAllReads(parts, n.Nodes, dotIsObject)
		}
	}
}

func addAllReads[N parse.Node](parts *typedjson.Parts, nodes []N, dotIsObject bool) {
	for _, n := range nodes {
		addReads(parts, n, dotIsObject)
	}
}

func addBranchReads(parts *typedjson.Parts, n *parse.BranchNode, dotIsObject bool) {
	addReads(parts, n.Pipe, dotIsObject)
	addReads(parts, n.List, dotIsObject && n.NodeType == parse.NodeIf)
	addReads(parts, n.ElseList, dotIsObject)
}
