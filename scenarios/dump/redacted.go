package dump

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"regexp"
	"sync"
)

// The redactors of troubleshoot.sh write this mask, or a token for each distinct value (pkg/redact). They add no quotes, so YAML takes
// a mask at the start of a value for an alias.
const hiddenMask = "***HIDDEN***"

var masks = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\*\*\*(?:HIDDEN|TOKEN_\w+)\*\*\*`) })

// replaceMasks replaces each mask by a word that is valid in YAML, in a name and as base64. Different tokens get different words.
func replaceMasks(text []byte) (_ []byte, found bool) {
	if !bytes.Contains(text, []byte(hiddenMask)) && !bytes.Contains(text, []byte("***TOKEN_")) {
		return text, false
	}
	text = masks().ReplaceAllFunc(text, func(mask []byte) []byte {
		if found = true; string(mask) == hiddenMask {
			return []byte("redacted")
		}
		return fmt.Appendf(nil, "redacted%08x", crc32.ChecksumIEEE(mask))
	})
	return text, found
}
