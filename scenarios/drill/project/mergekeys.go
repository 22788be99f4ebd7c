package project

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// maxMergedFields limits what the merge keys of a file expand to. It is the decoder's limit on values.
const maxMergedFields = 1_000_000

func isMergeKey(n *yaml.Node) bool { return n.Tag == "!!merge" }

// expandMerges replaces the merge keys in a tree. It need not follow aliases, because an anchor comes before its uses.
func (c *checker) expandMerges(n *yaml.Node, field string) {
	at := -1
	for i, inner := range n.Content {
		switch {
		case n.Kind == yaml.SequenceNode:
			c.expandMerges(inner, fmt.Sprintf("%s[%d]", field, i))
		case i%2 == 1:
			c.expandMerges(inner, join(field, n.Content[i-1].Value))
		case isMergeKey(inner) && at >= 0:
			c.failAt(inner.Line, join(field, "<<"), "duplicate field: merge several mappings with <<: [*first, *second]")
		case isMergeKey(inner):
			at = i
		}
	}
	if at < 0 || len(c.problems) > 0 {
		return
	}
	if err := c.merge(n, at); err != nil {
		c.failAt(n.Content[at].Line, join(field, "<<"), err.Error())
	}
}

// merge replaces the merge key at an index of a mapping. Its own fields take precedence, and then those of earlier sources.
func (c *checker) merge(n *yaml.Node, at int) error {
	sources := []*yaml.Node{unaliased(n.Content[at+1])}
	if sources[0].Kind == yaml.SequenceNode {
		sources = sources[0].Content
	}
	own := &yaml.Node{Kind: yaml.MappingNode, Content: slices.Concat(n.Content[:at], n.Content[at+2:])}
	var content []*yaml.Node
	sourceOf := map[string]int{}
	for i, source := range append([]*yaml.Node{own}, sources...) {
		source = unaliased(source)
		c.mergedFields += 1 + len(source.Content)/2
		switch {
		case source.Kind != yaml.MappingNode || source == n:
			return errors.New("want another mapping, such as *name, or a list of mappings")
		case c.mergedFields > maxMergedFields:
			return fmt.Errorf("too large: want at most %d merged fields", maxMergedFields)
		}
		for pair := range slices.Chunk(source.Content, 2) {
			if first, isSet := sourceOf[pair[0].Value]; !isSet || first == i { // A duplicate within one source is reported later.
				sourceOf[pair[0].Value] = i
				content = append(content, pair...)
			}
		}
	}
	n.Content = content
	return nil
}

// withoutRepetitions keeps one of the joined errors about a field that several mappings have merged.
func withoutRepetitions(err error) error {
	var joined interface{ Unwrap() []error }
	if !errors.As(err, &joined) {
		return err
	}
	var kept []error
	seen := map[format.Error]bool{}
	for _, one := range joined.Unwrap() {
		e, ok := errors.AsType[*format.Error](one)
		if !ok {
			return err
		}
		key := format.Error{Line: e.Line, Field: e.Field[strings.LastIndex(e.Field, ".")+1:], What: e.What}
		if !seen[key] {
			kept = append(kept, one)
		}
		seen[key] = true
	}
	return errors.Join(kept...)
}
