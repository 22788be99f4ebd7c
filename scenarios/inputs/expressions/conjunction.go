package expressions

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	// partLength is the length up to which conditions are compiled together. Each part costs memory, and CEL's compile time grows
	// faster than the length.
	partLength = 4000
	// maxNesting is how many levels of parentheses are opened in search of &&.
	maxNesting = 8
	// quotedConditions is the number of conditions that Text and explanations show.
	quotedConditions = 5
)

// conjunction is an expression that is longer than maxLength and consists of conditions joined by &&, such as the one that says that
// thousands of objects exist. It is compiled and evaluated in parts, so that both take linear time.
type conjunction struct {
	parts []*Program
	// conditions are those of each part.
	conditions [][]string
	// next is the part with which an evaluation begins: the one that was false last time.
	next int
}

func compileConjunction(text string, kinds *api.Table) (*Program, error) {
	conditions := splitConditions(text, maxNesting)
	c := &conjunction{}
	length := partLength
	for _, condition := range conditions {
		if len(condition) > maxLength {
			return nil, fmt.Errorf("%d characters long: want at most %d, or conditions of that length joined by &&", len(condition), maxLength)
		}
		if length += len(condition) + len("() && "); length > partLength {
			c.conditions, length = append(c.conditions, nil), len(condition)
		}
		last := &c.conditions[len(c.conditions)-1]
		*last = append(*last, condition)
	}
	p, err := compile("true", nil)
	if err != nil {
		return nil, err
	}
	p.conjunction, p.Text = c, text
	if more := len(conditions) - quotedConditions; more > 0 {
		p.Text = fmt.Sprintf("%s && ... (%d more conditions)", joinConditions(conditions[:quotedConditions]), more)
	}
	for _, group := range c.conditions {
		part, err := compilePart(group, kinds)
		if err != nil {
			return nil, err
		}
		c.parts = append(c.parts, part)
		p.include(part)
	}
	return p, nil
}

// compilePart compiles conditions together. An error quotes the condition that its column refers to.
func compilePart(conditions []string, kinds *api.Table) (*Program, error) {
	part, err := compile(joinConditions(conditions), kinds)
	if err == nil {
		return part, nil
	}
	for _, condition := range conditions {
		if _, err := compile(condition, kinds); err != nil {
			return nil, fmt.Errorf("in %.200s: %w", condition, err)
		}
	}
	return nil, err
}

func joinConditions(conditions []string) string {
	joined := slices.Clone(conditions)
	for i, condition := range joined {
		if strings.ContainsAny(condition, "|?") { // || and ?: have a lower precedence than &&.
			joined[i] = "(" + condition + ")"
		}
	}
	return strings.Join(joined, " && ")
}

// include adds what a part reads to what p reads.
func (p *Program) include(part *Program) {
	p.ReadsTime, p.ReadsMetrics = p.ReadsTime || part.ReadsTime, p.ReadsMetrics || part.ReadsMetrics
	p.ReadsServing, p.ReadsStatus = p.ReadsServing || part.ReadsServing, p.ReadsStatus || part.ReadsStatus
	p.ReadsLastHeartbeat = p.ReadsLastHeartbeat || part.ReadsLastHeartbeat
	p.AsksPermissions = p.AsksPermissions || part.AsksPermissions
	p.ComputesMetricName = p.ComputesMetricName || part.ComputesMetricName
	p.Steps, p.Requests = append(p.Steps, part.Steps...), append(p.Requests, part.Requests...)
	p.Metrics, p.Labels = append(p.Metrics, part.Metrics...), append(p.Labels, part.Labels...)
	for _, n := range part.reaches {
		if !slices.Contains(p.Reads, n.resource) {
			p.Reads = append(p.Reads, n.resource)
		}
		p.reachOf(n.resource).include(n)
	}
}

// eval follows the rule of CEL's &&: the result is false if any part is false, even if another one has an error.
func (c *conjunction) eval(v View, found *Lookups) (bool, error) {
	var failed error
	for range c.parts {
		ok, err := c.parts[c.next].evalNoting(v, found)
		if err == nil && !ok || errors.Is(err, ErrInterrupted) {
			return false, err
		}
		if absent := new(AbsentError); failed == nil || err != nil && errors.As(failed, &absent) {
			failed = cmp.Or(err, failed) // An error that is not an absence must not be hidden by one.
		}
		c.next = (c.next + 1) % len(c.parts)
	}
	return failed == nil, failed
}

func (c *conjunction) constant() (value, constant bool) {
	all := true
	for _, part := range c.parts {
		v, ok := part.Constant()
		if ok && !v {
			return false, true
		}
		all = all && ok
	}
	return true, all
}

// explain returns lines for the first conditions that are not true.
func (c *conjunction) explain(v View) (lines []string) {
	for i, part := range c.parts {
		if ok, _ := part.evalNoting(v, &Lookups{}); ok {
			continue
		}
		for _, condition := range c.conditions[i] {
			s, ok := part.compileOperand(condition)
			if !ok {
				continue
			}
			s.program.ctx = part.program.ctx
			if value, err := s.program.eval(v, &Lookups{}); err != nil {
				lines = append(lines, fmt.Sprintf("%s: %v", condition, err))
			} else if holds, _ := value.Value().(bool); !holds {
				lines = append(lines, condition+" is false")
			}
			if len(lines) == quotedConditions {
				return lines
			}
		}
	}
	return lines
}

// splitConditions returns the operands of an expression's outermost && operators, or the expression itself if it has none. It
// also splits operands that are in parentheses, up to the given nesting.
func splitConditions(text string, nesting int) []string {
	text = strings.TrimSpace(text)
	var operands []string
	depth, start, enclosed := 0, 0, strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")")
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\'' || c == '"':
			i = endOfString(text, i)
		case strings.HasPrefix(text[i:], "//"), depth == 0 && (c == '|' || c == '?'):
			return []string{text}
		case c == '(' || c == '[' || c == '{':
			depth++
		case c == ')' || c == ']' || c == '}':
			depth--
			enclosed = enclosed && (depth > 0 || i == len(text)-1)
		case depth == 0 && strings.HasPrefix(text[i:], "&&"):
			operands, start = append(operands, text[start:i]), i+2
			i++
		}
	}
	switch {
	case enclosed && depth == 0 && nesting > 0:
		return splitConditions(text[1:len(text)-1], nesting-1)
	case operands == nil:
		return []string{text}
	}
	var all []string
	for _, operand := range append(operands, text[start:]) {
		all = append(all, splitConditions(operand, nesting)...)
	}
	return all
}

// endOfString returns the index of the last character of the string literal whose first quote is at start.
func endOfString(text string, start int) int {
	quote := text[start : start+1]
	if triple := strings.Repeat(quote, 3); strings.HasPrefix(text[start:], triple) {
		quote = triple
	}
	raw := start > 0 && (text[start-1] == 'r' || text[start-1] == 'R')
	for i := start + len(quote); i < len(text); i++ {
		if strings.HasPrefix(text[i:], quote) {
			return i + len(quote) - 1
		}
		if text[i] == '\\' && !raw {
			i++
		}
	}
	return len(text)
}
