package download

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// formatVersion names the layout of the cache:
//
//	ADDRESS/DIGEST/          the files of one version
//	ADDRESS/VERSION.digest   the DIGEST of a commit, or of an exact version of a chart
//
// All three names are hashes. Entries appear by renaming, so several processes can share the cache without a lock.
const formatVersion = "v1"

// Only their owner may read the files, which can come from private repositories.
const (
	privateFile   = 0o600
	privateFolder = 0o700
)

// hashBytes is the part of SHA-256 that a name has.
const hashBytes = 16

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:hashBytes])
}

// filler downloads files into a temporary folder, and returns the subfolder that has them.
type filler func(temporary string) (string, error)

// cached returns the folder of a version, and calls fill if the cache lacks it. version is empty if its meaning can change.
func cached(address, version string, fill filler) (string, error) {
	folder, err := folderOf(address)
	if err != nil {
		return "", err
	}
	pointer := filepath.Join(folder, hashOf(version)+".digest")
	digest, _ := os.ReadFile(pointer) // It need not exist.
	entry := filepath.Join(folder, filepath.Base(string(digest)))
	if version != "" && len(digest) == 2*hashBytes && isIntact(entry) {
		return entry, nil
	}
	temporary, err := os.MkdirTemp(folder, "new-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(temporary) }()
	entry, err = store(temporary, fill)
	if err != nil || version == "" {
		return entry, err
	}
	return entry, outfile.ReplaceFile(pointer, privateFile, []byte(filepath.Base(entry)))
}

// folderOf creates the folder for the versions of an address.
func folderOf(address string) (string, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	folder := filepath.Join(root, "fauxkube", "downloads", formatVersion, hashOf(address))
	if err := outfile.CheckPath(folder); err != nil {
		return "", err
	}
	err = os.MkdirAll(folder, privateFolder)
	return outfile.Resolved(folder), err
}

// store makes an entry beside a temporary folder. If another process has made it meanwhile, that one stays.
func store(temporary string, fill filler) (string, error) {
	files, err := fill(temporary)
	if err != nil {
		return "", err
	}
	digest, err := digestOf(files)
	if err != nil {
		return "", err
	}
	entry := filepath.Join(filepath.Dir(temporary), digest)
	if os.Rename(files, entry) == nil || isIntact(entry) {
		return entry, nil
	}
	_ = os.Rename(entry, filepath.Join(temporary, "damaged")) // Another process may have been quicker.
	if err := os.Rename(files, entry); err != nil && !isIntact(entry) {
		return "", err
	}
	return entry, nil
}

func isIntact(entry string) bool {
	info, err := os.Lstat(entry)
	if err != nil || !info.IsDir() {
		return false
	}
	digest, err := digestOf(entry)
	return err == nil && digest == filepath.Base(entry)
}

// digestOf covers the names and contents of the files and links below a folder.
func digestOf(folder string) (string, error) {
	sum := sha256.New()
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fingerprint(path, entry)
		_, _ = fmt.Fprintf(sum, "%q %d %q\n", filepath.ToSlash(path[len(folder):]), entry.Type(), content)
		return err
	})
	return fmt.Sprintf("%x", sum.Sum(nil)[:hashBytes]), err
}

// fingerprint returns the hash of a file, or the target of a link.
func fingerprint(path string, entry fs.DirEntry) (string, error) {
	if !entry.Type().IsRegular() {
		return os.Readlink(path)
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	sum := sha256.New()
	_, err = io.Copy(sum, file)
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}
