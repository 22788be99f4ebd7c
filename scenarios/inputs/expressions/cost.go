package expressions

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/checker"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
)

const (
	// costLimit is the cost limit of one evaluation, in the units of meter. It is reached in about a second.
	costLimit = 1_000_000
	// totalLimit is the cost limit of all evaluations of an expression in a run. On a CountingView, each change raises it by
	// unitsPerChange, which take about as long as simulating the change. So does each evaluation that time causes.
	totalLimit     = 5 * costLimit
	unitsPerChange = 1000
	// interruptFrequency is the cost between two checks for an interruption.
	interruptFrequency = 100
	// assumedItems is the assumed length of lists, maps and strings in objects for the cost estimate.
	assumedItems = 10
)

// CostError is returned when an expression exceeds a cost limit.
type CostError struct {
	// Cost is the cost when the limit was exceeded, and Evaluations the number of evaluations until then.
	Cost        uint64
	Evaluations int
}

func (e *CostError) Error() string {
	cost := fmt.Sprintf("it costs more than %d units", e.Cost)
	once := ""
	if e.Evaluations > 1 {
		once = "; if only the end matters, use finally"
		cost = fmt.Sprintf("its %d evaluations have cost more than %d units", e.Evaluations, e.Cost)
	}
	return cost + "; a loop over a list within another loop multiplies their sizes: ask list for fewer objects, or take a loop away" + once
}

// ErrInterrupted is returned by evaluations that were interrupted because the context has ended.
var ErrInterrupted = errors.New("expressions: interrupted")

// evaluator evaluates a compiled expression. If the cost of the expression may grow faster than the cluster, evaluations
// have limits and can be interrupted.
type evaluator struct {
	program     cel.Program
	costly      bool
	ctx         context.Context
	spent       uint64
	evaluations int
	exceeded    bool
	// fields is nil unless the expression is costly or has nested chains. Its evaluations on a CountingView then have a memory.
	fields map[*api.Resource]*fieldsRead
}

// newEvaluator keeps the estimate of the cost in shared, which may be nil.
func newEvaluator(env *cel.Env, checked *cel.Ast, shared *memo.Cache) (*evaluator, error) {
	e := &evaluator{ctx: context.Background()}
	options := []cel.ProgramOption{cel.EvalOptions(cel.OptOptimize)}
	tree := checked.NativeRep()
	e.costly, _ = memo.Get(shared, checked, func() (bool, error) { return outgrows(env, checked), nil })
	if all := chainsOf(tree); e.costly || slices.ContainsFunc(all, (*chain).isNested) {
		e.fields = fieldsReadBy(tree)
		options = append(options, all.decorator())
	} else {
		options = append(options, withAggregates(checked))
	}
	if e.costly {
		options = append(options, withMeter(tree))
	}
	var err error
	e.program, err = env.Program(checked, options...)
	return e, err
}

// outgrows estimates whether the cost of an expression grows faster than the number of objects, or exceeds the limit even
// for one object.
func outgrows(env *cel.Env, checked *cel.Ast) bool {
	var costs [3]float64
	for i, objects := range []uint64{0, 1000, 2000} {
		estimate, err := env.EstimateCost(checked, sizes{objects})
		if err != nil {
			return true
		}
		costs[i] = float64(estimate.Max)
	}
	forOne := costs[0] + (costs[1]-costs[0])/1000
	return forOne > costLimit || costs[2] >= math.MaxUint64 || costs[2]-costs[0] > 2.5*(costs[1]-costs[0])
}

func (e *evaluator) eval(v View, found *Lookups) (ref.Val, error) {
	return e.evalWith(activation{view: v, found: found})
}

func (e *evaluator) evalWith(a activation) (ref.Val, error) {
	switch {
	case e.costly:
		return e.evalWithLimits(a)
	case e.fields != nil:
		a.meter = &meter{limit: math.MaxUint64, nextCheck: math.MaxUint64}
	}
	return e.run(a)
}

func (e *evaluator) evalWithLimits(a activation) (ref.Val, error) {
	e.evaluations++
	limit := uint64(totalLimit)
	if counting, ok := a.view.(*CountingView); ok {
		limit += max(counting.changes, uint64(e.evaluations)) * unitsPerChange
	}
	if e.spent > limit {
		e.exceeded = true
		return nil, &CostError{Cost: limit, Evaluations: e.evaluations}
	}
	a.meter = &meter{ctx: e.ctx, limit: costLimit, nextCheck: interruptFrequency, firstSizes: map[int64]int{}}
	value, err := e.run(a)
	e.spent += a.meter.spent
	var cancelled interpreter.EvalCancelledError
	switch {
	case errors.As(err, &cancelled) && cancelled.Cause == interpreter.CostLimitExceeded:
		e.exceeded = true
		return nil, &CostError{Cost: costLimit, Evaluations: 1}
	case err != nil && e.ctx.Err() != nil:
		return nil, ErrInterrupted
	}
	return value, err
}

func (e *evaluator) run(a activation) (ref.Val, error) {
	if counting, ok := a.view.(*CountingView); ok && e.fields != nil {
		return counting.evalFromMemory(e, a)
	}
	value, _, err := e.program.Eval(a)
	return value, err
}

// ExceededCost reports whether an evaluation has ended with a *CostError.
func (p *Program) ExceededCost() bool {
	return p.program.exceeded || p.conjunction != nil && slices.ContainsFunc(p.conjunction.parts, (*Program).ExceededCost)
}

// Until makes evaluations return ErrInterrupted once ctx has ended.
func (p *Program) Until(ctx context.Context) {
	p.program.ctx = ctx
	if p.conjunction != nil {
		for _, part := range p.conjunction.parts {
			part.Until(ctx)
		}
	}
	for _, s := range p.sides {
		s.program.ctx = ctx
	}
	for _, o := range p.objects {
		o.program.ctx = ctx
	}
}

// sizes provides the assumed lengths of lists for the cost estimate of CEL.
type sizes struct{ objects uint64 }

var _ checker.CostEstimator = sizes{}

// EstimateSize implements checker.CostEstimator. A list in a variable, or in another list, may have an item for each object.
func (s sizes) EstimateSize(node checker.AstNode) *checker.SizeEstimate {
	e := node.Expr()
	if e != nil && node.Type().Kind() == types.ListKind && (e.Kind() == ast.IdentKind || e.AsCall().FunctionName() == operators.Index) {
		return &checker.SizeEstimate{Max: max(s.objects, assumedItems)}
	}
	return &checker.SizeEstimate{Max: assumedItems}
}

// EstimateCallCost implements checker.CostEstimator.
func (s sizes) EstimateCallCost(function, _ string, _ *checker.AstNode, _ []checker.AstNode) *checker.CallEstimate {
	if !strings.HasPrefix(function, "list@") && !strings.HasPrefix(function, "events@") {
		return nil
	}
	return &checker.CallEstimate{
		CostEstimate: checker.CostEstimate{Min: 1, Max: 1 + s.objects}, ResultSize: &checker.SizeEstimate{Max: s.objects},
	}
}
