package dump

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// A hashed dump has two sorts of hashes, each a prefix and 16 hexadecimal digits. Neither can be compared with the text of a manifest,
// so the prefix says what to assume.
const (
	// ValueHashPrefix is for what configures a program, such as a variable. A manifest is assumed to change it.
	ValueHashPrefix = "hash-"
	// TextHashPrefix is for other text, such as the path of a probe. A manifest is assumed to repeat it.
	TextHashPrefix = "hash-text-"
)

// IsKeyword reports whether a text is a default or a switch of Kubernetes. No hash with TextHashPrefix stands for one.
func IsKeyword(text string) bool {
	return slices.Contains([]string{
		"", "true", "false", "/", corev1.TerminationMessagePathDefault, "ext3", "ext4", "xfs", "runtime/default", "docker/default", "unconfined",
	}, strings.ToLower(text))
}
