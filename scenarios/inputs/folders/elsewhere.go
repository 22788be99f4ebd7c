package folders

import (
	"errors"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Elsewhere returns a Read that looks for each path in the place that where returns.
func Elsewhere(read Read, where func(path string) string) Read {
	return func(path string) ([]byte, error) {
		for _, suffix := range []string{listingSuffix, linkSuffix, largeSuffix} {
			if plain, ok := strings.CutSuffix(path, suffix); ok {
				return read(where(plain) + suffix)
			}
		}
		data, err := read(where(path))
		if problem, ok := errors.AsType[*format.Error](err); ok && problem.File == where(path) {
			renamed := *problem
			renamed.File = path // The other place is often a temporary folder.
			return data, &renamed
		}
		return data, err
	}
}
