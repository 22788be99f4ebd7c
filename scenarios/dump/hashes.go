package dump

import (
	"github.com/fauxkube/fauxkube/scenarios/internal/files/freetext"
)

// A hashed dump has two sorts of hashes, each a prefix and 16 hexadecimal digits. Neither can be compared with the text of a manifest,
// so the prefix says what to assume.
const (
	// ValueHashPrefix is for what configures a program, such as a variable. A manifest is assumed to change it.
	ValueHashPrefix = freetext.ValueHashPrefix
	// TextHashPrefix is for other text, such as the path of a probe. A manifest is assumed to repeat it.
	TextHashPrefix = freetext.TextHashPrefix
)

// IsKeyword reports whether a text is a default or a switch of Kubernetes. No hash with TextHashPrefix stands for one.
func IsKeyword(text string) bool { return freetext.IsKeyword(text) }
