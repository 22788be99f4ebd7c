package batch

import (
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"regexp"
	"runtime/debug"
	"sync"
)

// Version returns the version of the main module, and its commit if the program knows it.
func Version() string {
	version, _ := readVersion()
	return version
}

// Build returns a text that is equal only for programs that were built from the same source. It is Version if that names the source
// exactly. Otherwise it also contains a checksum of the program's file.
func Build() string { return build() }

var build = sync.OnceValue(func() string {
	version, exact := readVersion()
	if exact {
		return version
	}
	return version + ", checksum " + checksum()
})

func readVersion() (version string, exact bool) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "of an unknown build", false
	}
	version, exact = info.Main.Version, info.Main.Sum != ""
	if version == "" || version == "(devel)" {
		version = "development build"
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			version, exact = version+", commit "+s.Value, true
		case s.Key == "vcs.modified" && s.Value == "true":
			version, exact = version+" with changes", false
		}
	}
	for _, dependency := range info.Deps {
		exact = exact && (dependency.Replace == nil || dependency.Replace.Sum != "") // A folder can change without a commit.
	}
	return version, exact
}

// The go command writes a build ID, which contains a hash of the whole program, near the start of the file.
const (
	buildID   = `(Go build ID: "|Go\x00\x00)[\w-]{20}(/[\w-]{20}){3}`
	headBytes = 32 << 10
)

// checksum returns a random text if the program cannot be read, so that the build is equal to no other.
func checksum() string {
	path, err := os.Executable()
	if err != nil {
		return rand.Text()
	}
	file, err := os.Open(path)
	if err != nil {
		return rand.Text()
	}
	defer file.Close()
	sum := crc32.NewIEEE()
	if head, err := io.ReadAll(io.TeeReader(io.LimitReader(file, headBytes), sum)); err == nil && regexp.MustCompile(buildID).Match(head) {
		return fmt.Sprintf("%08x", sum.Sum32())
	}
	if _, err := io.Copy(sum, file); err != nil {
		return rand.Text()
	}
	return fmt.Sprintf("%08x", sum.Sum32())
}
