package expressions

import (
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const lastHeartbeat = "lastHeartbeatTime"

// inspect records what the expression reads.
func (p *Program) inspect(e ast.Expr) {
	ast.PostOrderVisit(e, ast.NewExprVisitor(func(e ast.Expr) {
		switch e.Kind() {
		case ast.IdentKind:
			p.ReadsTime = p.ReadsTime || e.AsIdent() == "now"
		case ast.SelectKind:
			p.ReadsStatus = p.ReadsStatus || slices.Contains([]string{"status", "endpoints", "subsets"}, e.AsSelect().FieldName())
			p.ReadsLastHeartbeat = p.ReadsLastHeartbeat || e.AsSelect().FieldName() == lastHeartbeat
		case ast.LiteralKind: // It may be an index.
			p.ReadsLastHeartbeat = p.ReadsLastHeartbeat || e.AsLiteral().Value() == lastHeartbeat
		case ast.CallKind:
			p.ReadsStatus = p.ReadsStatus || isReadyCall(e)
			p.inspectCall(e.AsCall())
		}
	}))
	if slices.ContainsFunc(nodesOf(e), func(e ast.Expr) bool { return isCall(e, readyInView) }) {
		p.reachEndpoints()
	}
}

func (p *Program) inspectCall(call ast.CallExpr) {
	function, id, ours := strings.Cut(call.FunctionName(), "@")
	if !ours {
		return
	}
	switch function {
	case "get", "exists", "list", "events":
		r := builtInKinds()[id]
		if r == nil {
			r = p.custom[slices.IndexFunc(p.custom, func(r *api.Resource) bool { return kindID(r) == id })]
		}
		if !slices.Contains(p.Reads, r) {
			p.Reads = append(p.Reads, r)
		}
		p.noteReach(function, r, call.Args())
	case "can":
		p.AsksPermissions = true
		for _, r := range canReads {
			if p.reachOf(r).everything = true; !slices.Contains(p.Reads, r) {
				p.Reads = append(p.Reads, r)
			}
		}
	case "metric":
		p.ReadsMetrics = true
		p.noteMetric(call.Args())
	case "requests":
		p.ReadsMetrics = true
		p.noteRequests(call.Args())
	case "serving":
		p.ReadsServing = true
	case "file":
		p.ReadsMetrics = true // Like metrics, files change without a commit.
	case "since":
		p.ReadsTime = true
		if step := call.Args()[1]; step.Kind() == ast.LiteralKind {
			if name, ok := step.AsLiteral().Value().(string); ok {
				p.Steps = append(p.Steps, name)
			}
		}
	}
}
