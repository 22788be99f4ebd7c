package bounds

import (
	"bytes"
	"fmt"

	"go.yaml.in/yaml/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Exceeded returns the error for input that is beyond a limit. Its status is 413.
func Exceeded(format string, args ...any) error {
	return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(format, args...) + " (a limit of Fauxkube, not of Kubernetes)")
}

const (
	// maxDepth limits nesting: a merge patch copies each value once for each level above it.
	maxDepth = 200
	// maxValues limits all entries of lists and maps together. Each takes about 10 µs from decoding to managedFields.
	maxValues = 150_000
	// MaxEntries limits a single list or map, and MaxMergedEntries one in a strategic merge patch. Upstream's libraries take quadratic
	// time for them: merging two lists of 2,000 entries takes 0.6 s.
	MaxEntries       = 7_000
	MaxMergedEntries = 2_000
	// maxExpandedBytes limits YAML with its aliases expanded. It is the limit for bodies.
	maxExpandedBytes = 3 << 20
)

// Shape describes the structure of a JSON document.
type Shape struct {
	Depth, Values int
	// Squares is the sum of the squared lengths of all lists and maps.
	Squares int64
}

// ShapeOf measures JSON without decoding it. Empty lists and maps count as one entry.
func ShapeOf(data []byte) (s Shape) {
	var open []int64 // the number of entries so far, for each level
	for i := 0; i < len(data) && s.Depth <= maxDepth; i++ {
		switch c := data[i]; {
		case c == '"':
			for i++; i < len(data) && data[i] != '"'; i++ {
				if data[i] == '\\' {
					i++
				}
			}
		case c == '[' || c == '{':
			open = append(open, 1)
			s.Depth, s.Values = max(s.Depth, len(open)), s.Values+1
		case len(open) == 0:
		case c == ',':
			open[len(open)-1]++
			s.Values++
		case c == ']' || c == '}':
			n := open[len(open)-1]
			open, s.Squares = open[:len(open)-1], s.Squares+n*n
		}
	}
	return s
}

// Check returns an error if the document is too deep, has too many values, or takes longer to process than one list of the given length.
func (s Shape) Check(entries int64) error {
	switch {
	case s.Depth > maxDepth:
		return Exceeded("lists and maps are nested more than %d deep", maxDepth)
	case s.Values > maxValues:
		return errTooManyValues()
	case s.Squares > entries*entries:
		return Exceeded("lists and maps are too long: one must have fewer than %d entries, and several long ones fewer still", entries)
	}
	return nil
}

func errTooManyValues() error { return Exceeded("there are more than %d values", maxValues) }

// Aliases returns an error if the aliases in a YAML document make it enormous. The YAML parser limits their number, but not their size.
func Aliases(data []byte) error {
	if !bytes.Contains(data, []byte("&")) || !bytes.Contains(data, []byte("*")) {
		return nil
	}
	var root yaml.Node
	if err := yaml.Unmarshal(data, &root); err != nil {
		return apierrors.NewBadRequest("error decoding YAML: " + err.Error())
	}
	if left := maxExpandedBytes; !fits(&root, 0, &left) {
		return Exceeded("with its aliases expanded, the YAML has more than %d bytes or %d levels", maxExpandedBytes, maxDepth)
	}
	return nil
}

// fits subtracts the size of a node from left. The limit of the depth also ends aliases that refer to themselves.
func fits(n *yaml.Node, depth int, left *int) bool {
	if *left -= 1 + len(n.Value); *left < 0 || depth > maxDepth {
		return false
	}
	if n.Alias != nil {
		return fits(n.Alias, depth+1, left)
	}
	for _, child := range n.Content {
		if !fits(child, depth+1, left) {
			return false
		}
	}
	return true
}
