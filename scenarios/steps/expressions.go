package steps

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
)

// expressionBytes limits the texts in preparedExpressions. A syntax tree is much larger than its text.
const expressionBytes = 2 << 20

var preparedExpressions = memo.NewRecent(expressionBytes, expressions.Prepare)

// CompileExpression compiles CEL whose since() refers to steps that exist.
func (p *Preparation) CompileExpression(text string) (*expressions.Program, error) {
	program, err := preparedExpressions.Get(text).Compile(p.Resources)
	if err != nil {
		return nil, err
	}
	p.noteCustomReads(program)
	p.AsksPermissions = p.AsksPermissions || program.AsksPermissions
	p.ReadsHeartbeats = p.ReadsHeartbeats || ReadsHeartbeats(program)
	for _, id := range program.Steps {
		if p.ByID[id] == nil {
			return nil, fmt.Errorf("since(%q): no step is called that", id)
		}
	}
	for _, call := range program.Requests {
		if err := p.checkRequests(call); err != nil {
			return nil, err
		}
	}
	p.CountsRequests = p.CountsRequests || program.ComputesMetricName
	for _, call := range program.Metrics {
		p.CountsRequests = p.CountsRequests || CountsRequests(call.Name)
		if _, err := verdict.ReadableMetric(call.Name, call.Values); err != nil {
			return nil, fmt.Errorf("metric('%s'): %w", call.Name, err)
		}
	}
	return program, nil
}

// noteCustomReads remembers the custom kinds that an expression reads, and the kinds with default objects.
func (p *Preparation) noteCustomReads(program *expressions.Program) {
	for _, r := range program.Reads {
		if r.Custom && !slices.Contains(p.CustomReads, r) {
			p.CustomReads = append(p.CustomReads, r)
		}
		if r.HasDefaults {
			p.DefaultReads = append(p.DefaultReads, r)
		}
	}
}

// ReadsHeartbeats reports whether heartbeats can change the value of an expression.
func ReadsHeartbeats(p *expressions.Program) bool {
	for _, call := range p.Metrics {
		if CountsHeartbeats(call.Name) {
			return true
		}
	}
	return p.ComputesMetricName || slices.Contains(p.Reads, api.Leases) || p.ReadsLastHeartbeat
}

// CountsHeartbeats reports whether heartbeats change a metric.
func CountsHeartbeats(metric string) bool {
	return slices.ContainsFunc([]string{"apiserver_", "etcd_", "rest_client_", "store_"}, func(prefix string) bool { return strings.HasPrefix(metric, prefix) })
}

// CountsRequests reports whether a metric would be wrong with aggregation.
func CountsRequests(metric string) bool {
	return strings.HasPrefix(metric, "nginx_") || strings.HasPrefix(metric, "coredns_")
}
