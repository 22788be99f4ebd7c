package expressions

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/interpreter"
)

// A unit of cost is one iteration of a short loop, which takes about a microsecond. These amounts of other work take about as long.
const (
	nodesPerUnit   = 50  // of the syntax tree of a loop's body
	objectsPerUnit = 8   // that are listed
	itemsPerUnit   = 32  // of a list or string that a function reads
	pairsPerUnit   = 128 // of items that a function compares
)

// unitsPerComparison is the cost of comparing two objects, lists or maps.
const unitsPerComparison = 4

// meterName is the variable that holds the meter of an evaluation.
const meterName = "meter@"

// meter counts the cost of one evaluation. CEL's own tracker takes quadratic time in the length of a loop.
type meter struct {
	ctx          context.Context
	spent, limit uint64
	nextCheck    uint64
	// firstSizes has the size of the first argument of each function of two sets, by the ID of the call.
	firstSizes map[int64]int
}

// charge cancels the evaluation at the limit, or if the context has ended. Unlike an error value, || cannot absorb the panic.
// CEL recovers from it.
func (m *meter) charge(units int) {
	m.spent += uint64(units)
	if m.spent > m.limit {
		panic(interpreter.EvalCancelledError{Cause: interpreter.CostLimitExceeded})
	}
	if m.spent < m.nextCheck {
		return
	}
	m.nextCheck = m.spent + interruptFrequency
	if m.ctx.Err() != nil {
		panic(interpreter.EvalCancelledError{Cause: interpreter.ContextCancelled})
	}
}

// toll charges for the value of a node, and returns the value to go on with.
type toll func(m *meter, value ref.Val) ref.Val

// metered is a node with a toll.
type metered struct {
	interpreter.InterpretableV2
	toll toll
}

// Eval implements interpreter.Interpretable.
func (n *metered) Eval(vars interpreter.Activation) ref.Val { return n.Exec(interpreter.AsFrame(vars)) }

// Exec implements interpreter.InterpretableV2.
func (n *metered) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	m, _ := frame.ResolveName(meterName)
	return n.toll(m.(*meter), n.InterpretableV2.Exec(frame))
}

// tolls are those of an expression, by the ID of their node.
type tolls map[int64][]toll

// withMeter makes loops, and functions of lists and strings, charge the meter.
func withMeter(tree *ast.AST) cel.ProgramOption {
	all := tolls{}
	for _, e := range nodesOf(tree.Expr()) {
		switch e.Kind() {
		case ast.ComprehensionKind:
			all.addLoop(e.AsComprehension())
		case ast.CallKind:
			all.addCall(tree, e)
		}
	}
	return cel.CustomDecoratorV2(func(i interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
		for _, t := range all[i.ID()] {
			i = &metered{i, t}
		}
		delete(all, i.ID()) // CEL gives the same ID to what it wraps around a node.
		return i, nil
	})
}

func (all tolls) add(e ast.Expr, units func(m *meter, length int) int) {
	all[e.ID()] = append(all[e.ID()], func(m *meter, value ref.Val) ref.Val {
		m.charge(units(m, lengthOf(value)))
		return value
	})
}

func (all tolls) addLoop(loop ast.ComprehensionExpr) {
	units := 1 + len(nodesOf(loop.LoopStep()))/nodesPerUnit
	all.add(loop.LoopCondition(), func(*meter, int) int { return units })
	over := loop.IterRange().ID()
	all[over] = append(all[over], sortKeys)
}

// constantTime are the functions whose cost does not depend on the length of their operands.
var constantTime = []string{size, operators.Index, operators.Conditional}

func (all tolls) addCall(tree *ast.AST, e ast.Expr) {
	function, operands := e.AsCall().FunctionName(), operandsOf(e.AsCall())
	switch {
	case isListCall(e), function == "lists.range":
		all.add(e, func(_ *meter, n int) int { return n / objectsPerUnit })
	case function == "distinct":
		cost := costOfPairs(tree, operands[0], pairsPerUnit)
		all.add(operands[0], func(_ *meter, n int) int { return cost(n * n) })
	case strings.HasPrefix(function, "sets."):
		all.add(operands[0], func(m *meter, n int) int {
			m.firstSizes[e.ID()] = n
			return 0
		})
		cost := costOfPairs(tree, operands[0], pairsPerUnit)
		all.add(operands[1], func(m *meter, n int) int { return cost(n * m.firstSizes[e.ID()]) })
	case !slices.Contains(constantTime, function):
		for _, operand := range operands {
			cost := func(n int) int { return n / itemsPerUnit }
			if slices.Contains(comparing, function) {
				cost = costOfPairs(tree, operand, itemsPerUnit)
			}
			if mayBeLong(tree, operand) {
				all.add(operand, func(_ *meter, n int) int { return cost(n) })
			}
		}
	}
}

// comparing are the functions that compare each item of a list once.
var comparing = []string{operators.In, operators.Equals, operators.NotEquals, "indexOf", "lastIndexOf"}

// costOfPairs returns the cost of a number of comparisons among the items of a list.
func costOfPairs(tree *ast.AST, list ast.Expr, simplePerUnit int) func(pairs int) int {
	compound := []types.Kind{types.StructKind, types.ListKind, types.MapKind}
	if t := tree.GetType(list.ID()); t.Kind() == types.ListKind && slices.Contains(compound, t.Parameters()[0].Kind()) {
		return func(pairs int) int { return pairs * unitsPerComparison }
	}
	return func(pairs int) int { return pairs / simplePerUnit }
}

// mayBeLong reports whether an operand is a list or a computed string. What a loop has collected so far is never read as a whole.
func mayBeLong(tree *ast.AST, e ast.Expr) bool {
	if e.Kind() == ast.LiteralKind || e.Kind() == ast.ListKind || e.AsIdent() == "@result" || e.AsIdent() == "view@" {
		return false
	}
	switch tree.GetType(e.ID()).Kind() {
	case types.StringKind, types.BytesKind:
		return e.Kind() != ast.SelectKind
	case types.ListKind, types.DynKind:
		return true
	}
	return false
}

// lengthOf returns 0 for a value without a length.
func lengthOf(value ref.Val) int {
	switch v := value.(type) {
	case types.String:
		return len(v)
	case traits.Sizer:
		n, _ := v.Size().(types.Int)
		return int(n)
	}
	return 0
}

// sortKeys makes a loop over a map take its keys in order. Otherwise the cost of a loop that ends early would differ from run to run.
func sortKeys(_ *meter, value ref.Val) ref.Val {
	entries, isMap := value.(traits.Mapper)
	if !isMap {
		return value
	}
	var keys []ref.Val
	for it := entries.Iterator(); it.HasNext() == types.True; {
		keys = append(keys, it.Next())
	}
	slices.SortFunc(keys, func(a, b ref.Val) int { return strings.Compare(fmt.Sprint(a.Value()), fmt.Sprint(b.Value())) })
	return types.NewRefValList(adapter{}, keys)
}
