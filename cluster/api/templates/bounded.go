package templates

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	text "text/template"
	"text/template/parse"
)

// The limits of one rendering are Fauxkube's own. The API server accepts requests of at most 3 MiB.
const (
	maxBytes = 4 << 20
	maxTurns = 200_000 // of all loops and calls of templates together
)

// ErrTooLarge is wrapped by the error of a template that is beyond a limit.
var ErrTooLarge = errors.New("beyond Fauxkube's limit for a template")

// Source is the text of a template, with the name that errors give.
type Source struct{ Name, Text string }

// Bounded is a template whose rendering ends with an error at the common mistakes that would take long or use much memory.
// It is for one thread.
type Bounded struct {
	parsed *text.Template
	turns  int
}

// The names of the functions that Parse inserts into templates.
const (
	turnFunction = "_turn"
	sizeFunction = "_size"
)

// Parse parses a template, and libraries that define templates for it. functions must include those of Sprig. Keys that are missing
// in the data are errors unless allowMissing is true.
func Parse(functions text.FuncMap, allowMissing bool, source Source, libraries ...Source) (*Bounded, error) {
	b := &Bounded{parsed: text.New(source.Name).Option("missingkey=error")}
	if allowMissing {
		b.parsed.Option("missingkey=zero")
	}
	b.parsed.Funcs(functions).Funcs(limited(functions)).Funcs(limitedMerges(functions)).Funcs(limitedReplacements(functions))
	if _, err := b.parsed.Parse(source.Text); err != nil {
		return nil, err
	}
	for _, l := range libraries {
		if _, err := b.parsed.New(l.Name).Parse(l.Text); err != nil {
			return nil, err
		}
	}
	return Bound(b.parsed), nil
}

// Bound limits the loops and variables of a parsed template, which it changes.
func Bound(parsed *text.Template) *Bounded {
	b := &Bounded{parsed: parsed}
	parsed.Funcs(text.FuncMap{turnFunction: b.turn, sizeFunction: checkSize})
	for _, t := range parsed.Templates() {
		if t.Tree != nil {
			insertChecks(t.Root, true)
		}
	}
	return b
}

// Render executes the template.
func (b *Bounded) Render(data any) ([]byte, error) {
	var out boundedBuffer
	err := b.RenderTo(&out, data)
	return out.text.Bytes(), err
}

// RenderTo is Render for a writer that limits the size of the result itself.
func (b *Bounded) RenderTo(w io.Writer, data any) error {
	b.turns = 0
	return b.parsed.Execute(w, data)
}

func (b *Bounded) turn() (string, error) {
	if b.turns++; b.turns > maxTurns {
		return "", fmt.Errorf("more than %d turns of loops are %w", maxTurns, ErrTooLarge)
	}
	return "", nil
}

// checkSize returns a value that is given to a variable, a template or with, where it could double with each turn of a loop.
func checkSize(v any) (any, error) {
	if r := reflect.ValueOf(v); (r.Kind() == reflect.String || r.Kind() == reflect.Slice) && r.Len() > maxBytes {
		return nil, fmt.Errorf("a value of length %d is %w", r.Len(), ErrTooLarge)
	}
	if left := maxBytes; countLists(v, &left) {
		return nil, fmt.Errorf("lists in lists with more than %d values are %w", maxBytes, ErrTooLarge)
	}
	return v, nil
}

// countLists subtracts the lengths of a list and of the lists in it from left. It stops and returns true when that is negative.
func countLists(v any, left *int) bool {
	list, _ := v.([]any)
	*left -= len(list)
	return *left < 0 || slices.ContainsFunc(list, func(part any) bool { return countLists(part, left) })
}

// insertChecks makes the loops in a list count their turns, and its assignments check their values. counted says that the list itself is a turn.
func insertChecks(list *parse.ListNode, counted bool) {
	if list == nil {
		return
	}
	call := func(name string, at parse.Pos) *parse.CommandNode {
		return &parse.CommandNode{NodeType: parse.NodeCommand, Pos: at, Args: []parse.Node{parse.NewIdentifier(name).SetPos(at)}}
	}
	for _, n := range list.Nodes {
		switch n := n.(type) {
		case *parse.ActionNode:
			if len(n.Pipe.Decl) > 0 {
				n.Pipe.Cmds = append(n.Pipe.Cmds, call(sizeFunction, n.Pos))
			}
		case *parse.TemplateNode:
			if n.Pipe != nil {
				n.Pipe.Cmds = append(n.Pipe.Cmds, call(sizeFunction, n.Pos))
			}
		case *parse.IfNode:
			insertChecks(n.List, false)
			insertChecks(n.ElseList, false)
		case *parse.WithNode:
			n.Pipe.Cmds = append(n.Pipe.Cmds, call(sizeFunction, n.Pos))
			insertChecks(n.List, false)
			insertChecks(n.ElseList, false)
		case *parse.RangeNode:
			insertChecks(n.List, true)
			insertChecks(n.ElseList, false)
		}
	}
	if counted {
		pipe := &parse.PipeNode{NodeType: parse.NodePipe, Pos: list.Pos, Cmds: []*parse.CommandNode{call(turnFunction, list.Pos)}}
		list.Nodes = append([]parse.Node{&parse.ActionNode{NodeType: parse.NodeAction, Pos: list.Pos, Pipe: pipe}}, list.Nodes...)
	}
}

type boundedBuffer struct{ text bytes.Buffer }

func (b *boundedBuffer) Write(p []byte) (int, error) {
	if b.text.Len()+len(p) > maxBytes {
		return 0, fmt.Errorf("a result of more than %d bytes is %w", maxBytes, ErrTooLarge)
	}
	return b.text.Write(p)
}
