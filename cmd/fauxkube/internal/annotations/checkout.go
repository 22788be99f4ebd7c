package annotations

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// checkout has absolute paths without symbolic links.
type checkout struct {
	// root is empty if the current folder is in no work tree of git.
	root, current string
}

func currentCheckout() checkout {
	current := outfile.Resolved(".")
	return checkout{root: outfile.RepositoryOf(current), current: current}
}

// pathOf returns the path of a file from the root of the checkout, with slashes. If the command does not run in a checkout, that of
// the file counts, or else the current folder. The path of a file outside of the root is absolute.
func (c checkout) pathOf(file string) string {
	if file == "" {
		return ""
	}
	path := outfile.Resolved(file)
	relative, err := filepath.Rel(cmp.Or(c.root, outfile.RepositoryOf(filepath.Dir(path)), c.current), path)
	if err == nil && filepath.IsLocal(relative) {
		path = relative
	}
	return filepath.ToSlash(path)
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
