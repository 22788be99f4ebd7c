package revision

import (
	"crypto/sha256"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// Same reports whether a file, or all files below a folder, have the same bytes in both versions.
func (v *Version) Same(path string) bool { return sameFiles(path, v.Path(path)) }

// sameFiles does not follow links to folders below the paths, and counts them as different.
func sameFiles(present, old string) bool {
	if !isFolder(present) || !isFolder(old) {
		return sameBytes(present, old)
	}
	entries, err := os.ReadDir(present)
	others, oldErr := os.ReadDir(old)
	return err == nil && oldErr == nil && slices.EqualFunc(entries, others, func(a, b os.DirEntry) bool {
		same := sameBytes
		if a.IsDir() {
			same = sameFiles
		}
		return a.Name() == b.Name() && same(filepath.Join(present, a.Name()), filepath.Join(old, b.Name()))
	})
}

func sameBytes(present, old string) bool {
	digest := digestOf(present)
	return digest != "" && digest == digestOf(old)
}

// digestOf returns "" for anything but a plain file that can be read.
func digestOf(path string) string {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()
	sum := sha256.New()
	_, err = io.Copy(sum, file)
	if err != nil {
		return ""
	}
	return string(sum.Sum(nil))
}
