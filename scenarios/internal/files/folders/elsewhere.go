package folders

import "strings"

// Elsewhere returns a Read that looks for each path in the place that where returns.
func Elsewhere(read Read, where func(path string) string) Read {
	return func(path string) ([]byte, error) {
		for _, suffix := range []string{listingSuffix, linkSuffix, largeSuffix} {
			if plain, ok := strings.CutSuffix(path, suffix); ok {
				return read(where(plain) + suffix)
			}
		}
		return read(where(path))
	}
}
