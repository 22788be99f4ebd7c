package batch

import (
	"cmp"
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

// Build returns a text that is equal only for programs that were built from the same source. If that is a commit without changes, it is
// its tag or its abbreviated hash, on every platform and however the program was installed. Otherwise it is Version with a checksum of
// the program's file.
func Build() string { return build() }

var build = sync.OnceValue(func() string {
	version, source := readVersion()
	if source != "" {
		return source
	}
	return version + ", checksum " + checksum()
})

func readVersion() (version, source string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "of an unknown build", ""
	}
	return describeBuild(info)
}

// pseudoVersion matches the version that the go command gives to a commit without a tag. It ends with the abbreviated hash.
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})(\+\w+)?$`)

// describeBuild returns the version for people, and a name of the source, which is empty if the source is not known exactly.
func describeBuild(info *debug.BuildInfo) (version, source string) {
	version, source = info.Main.Version, info.Main.Version
	var commit string
	if version == "" || version == "(devel)" {
		version, source = "development build", ""
	} else if m := pseudoVersion.FindStringSubmatch(version); m != nil {
		commit, source = m[1], "" // The rest depends on which tags the clone has.
	}
	exact, changes := info.Main.Sum != "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit, exact = s.Value, true
		case s.Key == "vcs.modified" && s.Value == "true":
			changes = " with changes"
		}
	}
	if commit != "" {
		version, source = version+", commit "+commit, cmp.Or(source, fmt.Sprintf("commit %.12s", commit))
	}
	for _, dependency := range info.Deps {
		// A folder, named by replace or go.work, can change without a commit.
		exact = exact && dependency.Version != "(devel)" && (dependency.Replace == nil || dependency.Replace.Sum != "")
	}
	if !exact || changes != "" {
		source = ""
	}
	return version + changes, source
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
