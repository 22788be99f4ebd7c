package main

import (
	"archive/tar"
	"archive/zip"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// pack writes the files of all platforms, with a text in place of each program.
func pack(t *testing.T) *folder {
	t.Helper()
	f := &folder{path: t.TempDir()}
	for _, p := range platforms {
		built := &program{platform: p, source: &source{commit: "abc", time: time.Unix(1e9, 0).UTC()}, version: "v1.2.3", data: []byte(p.String())}
		if err := f.add(built, []file{{"completions/_fauxkube", 0o644, []byte("script")}}); err != nil {
			t.Fatal(err)
		}
	}
	return f
}

func TestChecksumsCoverAllFilesAndRepeat(t *testing.T) {
	f := pack(t)
	entries := must(os.ReadDir(f.path))
	if len(entries) != 8 || len(f.sums) != 8 {
		t.Errorf("%d files and %d checksums, want six archives and two images", len(entries), len(f.sums))
	}
	for _, entry := range entries {
		if line := fmt.Sprintf("%x  %s\n", sha256.Sum256(must(os.ReadFile(filepath.Join(f.path, entry.Name())))), entry.Name()); !slices.Contains(f.sums, line) {
			t.Errorf("the checksums lack %s", line)
		}
	}
	if again := pack(t); !slices.Equal(again.sums, f.sums) {
		t.Errorf("the files differ between two runs:\n%s\n%s", f.sums, again.sums)
	}
}

func TestWindowsGetsAZipFile(t *testing.T) {
	archive := must(zip.OpenReader(filepath.Join(pack(t).path, "fauxkube_v1.2.3_windows_arm64.zip")))
	defer archive.Close()
	for name, want := range map[string]string{"fauxkube.exe": "windows/arm64", "completions/_fauxkube": "script"} {
		if got := must(io.ReadAll(must(archive.Open(name)))); string(got) != want {
			t.Errorf("%s contains %q, want %q", name, got, want)
		}
	}
}

func TestImageRunsTheProgramWithoutRoot(t *testing.T) {
	image := must(tarball.ImageFromPath(filepath.Join(pack(t).path, "fauxkube_v1.2.3_linux_arm64.image.tar"), nil))
	file := must(image.ConfigFile())
	if file.OS != "linux" || file.Architecture != "arm64" || file.Config.User != "65532:65532" || len(file.RootFS.DiffIDs) != 1 {
		t.Errorf("configuration: %+v", file)
	}
	entries := map[string]string{}
	root := tar.NewReader(mutate.Extract(image))
	for header, err := root.Next(); err == nil; header, err = root.Next() {
		entries["/"+strings.Trim(header.Name, "/")] = fmt.Sprintf("%o %s", header.Mode, must(io.ReadAll(root)))
	}
	for path, want := range map[string]string{file.Config.Entrypoint[0]: "755 linux/arm64", file.Config.WorkingDir: "1777 "} {
		if entries[path] != want {
			t.Errorf("%s has mode and content %q, want %q", path, entries[path], want)
		}
	}
}

func TestOnlyAnEarlierReleaseIsRemoved(t *testing.T) {
	f := pack(t)
	if err := os.WriteFile(filepath.Join(f.path, "notes.txt"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := f.clear(); err != nil {
		t.Fatal(err)
	}
	if left := must(os.ReadDir(f.path)); len(left) != 1 || left[0].Name() != "notes.txt" {
		t.Errorf("left: %v", left)
	}
}

func TestPlatformsAreChosen(t *testing.T) {
	if all := must(parsePlatforms(nil)); len(all) != 6 {
		t.Errorf("by default: %v", all)
	}
	if one := must(parsePlatforms([]string{"darwin/arm64", "darwin/arm64"})); !slices.Equal(one, []platform{{"darwin", "arm64"}}) {
		t.Errorf("chosen: %v", one)
	}
	if _, err := parsePlatforms([]string{"macos/arm64"}); err == nil {
		t.Error("an unknown platform is accepted")
	}
}
