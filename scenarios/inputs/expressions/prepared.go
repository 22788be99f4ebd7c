package expressions

import "github.com/fauxkube/fauxkube/cluster/api"

// Prepared is an expression that is parsed and checked once for many runs. It is safe for concurrent use, unlike a Program.
type Prepared struct {
	text string
	// original is never evaluated. It is nil if the text does not compile with the built-in kinds.
	original *Program
}

// Prepare parses and checks an expression. Compile reports its mistakes.
func Prepare(text string) Prepared {
	original, _ := Compile(text, nil)
	return Prepared{text, original}
}

// Compile returns a new program, as the function Compile does. An expression that names a custom kind is parsed and checked again.
func (p Prepared) Compile(kinds *api.Table) (*Program, error) {
	if p.original == nil || len(customKindsIn(p.text, kinds)) > 0 {
		return Compile(p.text, kinds)
	}
	return p.original.clone()
}

// clone returns a program that shares no state of evaluations with p.
func (p *Program) clone() (*Program, error) {
	clone, err := newProgram(p.Text, p.env, p.checked, p.custom, p.shared)
	if err != nil || p.conjunction == nil {
		return clone, err
	}
	clone.conjunction = &conjunction{conditions: p.conjunction.conditions}
	for _, original := range p.conjunction.parts {
		part, err := original.clone()
		if err != nil {
			return nil, err
		}
		clone.conjunction.parts = append(clone.conjunction.parts, part)
		clone.include(part)
	}
	return clone, nil
}
