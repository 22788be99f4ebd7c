package outfile

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// RepositoryOf returns the nearest folder at or above a resolved path that has .git, or "". The workspace of GitHub Actions counts too,
// because a runner without git gets the files alone.
func RepositoryOf(path string) string {
	workspace := os.Getenv("GITHUB_WORKSPACE")
	for {
		_, err := os.Lstat(filepath.Join(path, ".git"))
		if err == nil || workspace != "" && path == Resolved(workspace) {
			return path
		}
		if path == filepath.Dir(path) {
			return ""
		}
		path = filepath.Dir(path)
	}
}

// RepositoryLink returns the first symbolic link on the way to a file that is in a repository, or "". It follows the other links.
func RepositoryLink(path string) string {
	at, rest := startOf(Resolved("."), path)
	for links := 0; len(rest) > 0 && links <= maxLinks; {
		next := filepath.Join(at, rest[0])
		target, err := os.Readlink(next)
		switch {
		case err != nil:
			at, rest = next, rest[1:]
		case RepositoryOf(at) != "":
			return next
		default:
			links++
			at, rest = startOf(at, target+"/"+strings.Join(rest[1:], "/"))
		}
	}
	return ""
}

// startOf returns the folder in which a path begins, and the names that follow.
func startOf(current, path string) (folder string, names []string) {
	if !filepath.IsAbs(path) {
		return current, namesOf(path)
	}
	volume := filepath.VolumeName(path)
	return volume + string(filepath.Separator), namesOf(path[len(volume):])
}

func namesOf(path string) []string { return strings.Split(filepath.ToSlash(path), "/") }

// isInGit ignores case, as some file systems do.
func isInGit(path string) bool {
	return slices.ContainsFunc(namesOf(path), func(name string) bool { return strings.EqualFold(name, ".git") })
}

// IsWithin reports whether a path leads into one of the resolved folders, and not into its .git, which can have credentials.
func IsWithin(folders []string, path string) bool { return IsResolvedWithin(folders, Resolved(path)) }

// IsResolvedWithin is IsWithin for a result of Resolved.
func IsResolvedWithin(folders []string, path string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		relative, err := filepath.Rel(folder, path)
		return err == nil && filepath.IsLocal(relative) && !isInGit(relative)
	})
}

// descriptor matches the names of files that the caller of the program has opened.
var descriptor = regexp.MustCompile(`^/(dev/std(out|err)|(dev|proc/self)/fd/\d+)$`)

// CheckPath refuses a file or a folder to write that is in .git, or whose place a repository could choose with a link.
func CheckPath(path string) error {
	switch link := RepositoryLink(path); {
	case descriptor.MatchString(path):
	case link != "":
		name, _ := filepath.Rel(RepositoryOf(filepath.Dir(link)), link) // Both are absolute.
		return fmt.Errorf("%s would be written through the repository's symbolic link %s: remove it, or name another path", path, name)
	case isInGit(Resolved(path)):
		return fmt.Errorf("%s is in .git, where nothing is written: name another path", path)
	}
	return nil
}

// CheckFolder is CheckPath for a folder, and for those of its entries whose names match.
func CheckFolder(folder string, written *regexp.Regexp) error {
	err := CheckPath(folder)
	entries, _ := os.ReadDir(folder) // The writer reports a folder that it cannot use.
	for _, entry := range entries {
		if err == nil && written.MatchString(entry.Name()) {
			err = CheckPath(filepath.Join(folder, entry.Name()))
		}
	}
	return err
}

// MakeFolder is os.MkdirAll after CheckPath.
func MakeFolder(folder string, mode os.FileMode) error {
	if err := CheckPath(folder); err != nil {
		return err
	}
	return os.MkdirAll(folder, mode)
}
