package stream

import (
	"bytes"
	"errors"
	"io"

	"go.yaml.in/yaml/v3"
)

// Overflow returns the line at which the aliases of a text make it longer than a number of bytes, or 0. YAML parsers limit the number of
// aliases, but not their size. YAML within a string counts too, as a manifest in a scenario does. Text that is no YAML counts as nothing.
func Overflow(text []byte, mostBytes int) (line int) {
	if !mayHaveAlias(text) {
		return 0
	}
	e := expansion{most: mostBytes, sizes: map[*yaml.Node]int{}}
	_, line = e.ofText(text)
	return line
}

// mayHaveAlias reports whether a name follows both a & and a *. It spares most texts the parser.
func mayHaveAlias(text []byte) bool {
	anchors := namesAfter('&', text)
	if len(anchors) == 0 {
		return false
	}
	for name := range namesAfter('*', text) { //sim:unordered any one will do
		if anchors[name] {
			return true
		}
	}
	return false
}

func namesAfter(sign byte, text []byte) map[string]bool {
	names := map[string]bool{}
	for at := bytes.IndexByte(text, sign); at >= 0; at = bytes.IndexByte(text, sign) {
		text = text[at+1:]
		end := 0
		for end < len(text) && isInName(text[end]) {
			end++
		}
		if end > 0 {
			names[string(text[:end])] = true
		}
	}
	return names
}

func isInName(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-'
}

// expansion measures YAML without expanding it.
type expansion struct {
	most int
	// level is the number of strings around the text.
	level int
	// sizes are those of the nodes with anchors.
	sizes map[*yaml.Node]int
}

// ofText returns the size of all documents, and the line at which it exceeds the limit, or 0.
func (e expansion) ofText(text []byte) (size, line int) {
	size, line, isWhole := e.ofStream(text, 0) // In a file of scenarios, an alias may refer to an earlier document.
	if isWhole || line > 0 {
		return size, line
	}
	apart := 0
	for _, d := range Split(text) { // The documents after a broken one are still read.
		if apart, line, _ = e.ofStream(d.Text, apart); line > 0 {
			return apart, line + d.Line - 1
		}
	}
	return max(size, apart), 0
}

// ofStream adds the documents of a text to a size, up to the first that is no YAML.
func (e expansion) ofStream(text []byte, before int) (size, line int, isWhole bool) {
	size = before
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); line == 0; {
		var document yaml.Node
		if err := decoder.Decode(&document); err != nil {
			return size, 0, errors.Is(err, io.EOF)
		}
		line = e.add(&document, &size)
	}
	return size, line, false
}

// add adds a node to a size. It returns the line at which that exceeds the limit, or 0.
func (e expansion) add(n *yaml.Node, size *int) (line int) {
	before := *size
	switch {
	case n.Alias != nil:
		*size += e.sizes[n.Alias] // It is 0 within the node itself, which the decoders refuse.
	case len(n.Value) > 1 && mayHaveAlias([]byte(n.Value)):
		*size += e.ofString(n)
	default:
		*size += max(len(n.Value), 1)
	}
	if *size > e.most {
		return n.Line
	}
	for _, child := range n.Content {
		if line = e.add(child, size); line > 0 {
			return line
		}
	}
	if n.Anchor != "" {
		e.sizes[n] = *size - before
	}
	return 0
}

// mostLevels limits how deep strings within strings are parsed. A plain string is YAML for itself.
const mostLevels = 4

func (e expansion) ofString(n *yaml.Node) int {
	if e.level++; e.level > mostLevels {
		return len(n.Value)
	}
	size, _ := e.ofText([]byte(n.Value))
	return max(size, len(n.Value))
}
