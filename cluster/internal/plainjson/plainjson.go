// Package plainjson decodes the JSON that controllers usually send, several times faster than package json and the YAML parser do.
//
// It accepts only what those two read alike, and without warnings: printable ASCII without spaces between values, the most common escapes,
// integers, and short keys that are not repeated. For everything else its caller uses a complete decoder, which therefore words every error.
package plainjson

import (
	"strconv"
	"strings"
)

const (
	// longestKey leaves room for escapes, which take six characters. YAML allows 1024.
	longestKey = 160
	maxDepth   = 64
)

// Decode returns the tree of an object, with numbers as int64, or nil if the data is not plain. A line break may follow the object.
func Decode(data []byte) map[string]any {
	tree, _ := DecodeExcept(data, "")
	return tree
}

// DecodeExcept is like Decode, but leaves one field of the object out. It returns the JSON of that, which it has hardly checked and which
// must be an object too.
func DecodeExcept(data []byte, field string) (tree map[string]any, raw string) {
	d := decoder{rest: strings.TrimSuffix(string(data), "\n"), except: field}
	if tree = d.object(); d.failed || d.rest != "" {
		return nil, ""
	}
	return tree, d.raw
}

type decoder struct {
	rest, except, raw string
	depth             int
	failed            bool
}

// fail ends all loops, because nothing is left to read.
func (d *decoder) fail() { d.rest, d.failed = "", true }

func (d *decoder) take(prefix string) (found bool) {
	d.rest, found = strings.CutPrefix(d.rest, prefix)
	return found
}

func (d *decoder) expect(prefix string) {
	if !d.take(prefix) {
		d.fail()
	}
}

func (d *decoder) value() any {
	switch {
	case d.rest == "" || d.depth > maxDepth:
		d.fail()
		return nil
	case d.rest[0] == '"':
		return d.text()
	case d.rest[0] == '{':
		return d.object()
	case d.take("["):
		return d.list()
	case d.take("true"):
		return true
	case d.take("false"):
		return false
	case d.take("null"):
		return nil
	}
	return d.integer()
}

func (d *decoder) object() map[string]any {
	fields := map[string]any{}
	if d.expect("{"); d.take("}") {
		return fields
	}
	d.depth++
	for more := true; more; more = d.take(",") {
		key, before := d.text(), len(fields)
		if d.expect(":"); d.depth == 1 && key == d.except && key != "" {
			d.keepRaw()
		} else if fields[key] = d.value(); len(fields) == before || len(key) > longestKey {
			d.fail()
		}
	}
	d.depth--
	d.expect("}")
	return fields
}

func (d *decoder) list() []any {
	items := []any{}
	if d.take("]") {
		return items
	}
	d.depth++
	for more := true; more; more = d.take(",") {
		items = append(items, d.value())
	}
	d.depth--
	d.expect("]")
	return items
}

func (d *decoder) integer() int64 {
	digits := d.rest[:max(strings.IndexAny(d.rest, ",]}"), 0)]
	n, err := strconv.ParseInt(digits, 10, 64)
	var room [len("-9223372036854775808")]byte
	if d.rest = d.rest[len(digits):]; err != nil || string(strconv.AppendInt(room[:0], n, 10)) != digits {
		d.fail()
	}
	return n
}

func (d *decoder) text() string {
	all, escaped := d.rest, false
	for i := 1; i < len(all) && all[0] == '"' && all[i] >= ' ' && all[i] <= '~'; i++ {
		switch all[i] {
		case '\\':
			if i++; !hasPlainEscape(all[i:]) {
				i = len(all)
			}
			escaped = true
		case '"':
			if d.rest = all[i+1:]; !escaped {
				return all[1:i]
			}
			text, err := strconv.Unquote(all[:i+1])
			if err != nil {
				d.fail()
			}
			return text
		}
	}
	d.fail()
	return ""
}

func hasPlainEscape(rest string) bool {
	return strings.HasPrefix(rest, "u00") || rest != "" && strings.IndexByte(`"\nt`, rest[0]) >= 0
}

// keepRaw takes an object without decoding it.
func (d *decoder) keepRaw() {
	all, open, quoted := d.rest, 0, false
	for i := 0; i < len(all) && all[0] == '{' && d.raw == ""; i++ {
		switch c := all[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case c == '{' && !quoted:
			open++
		case c == '}' && !quoted:
			if open--; open == 0 {
				d.raw, d.rest = all[:i+1], all[i+1:]
				return
			}
		}
	}
	d.fail()
}
