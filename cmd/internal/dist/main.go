// Command dist builds the files of a release from the commit that is checked out: an archive for each platform, a container image for
// each Linux platform, and their checksums. `make dist` runs it.
//
// The files depend only on the commit, its tags and the version of Go. dist builds in a fresh clone, so that no uncommitted file gets into
// them, and gives every entry of an archive the time of the commit.
package main

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// platform is a value of GOOS and one of GOARCH.
type platform struct{ os, arch string }

func (p platform) String() string { return p.os + "/" + p.arch }

// program returns the name of the program's file.
func (p platform) program() string {
	if p.os == "windows" {
		return "fauxkube.exe"
	}
	return "fauxkube"
}

var (
	host      = platform{runtime.GOOS, runtime.GOARCH}
	platforms = []platform{{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}, {"windows", "arm64"}}
)

const checksumsFile = "checksums.txt"

func main() {
	out := flag.String("out", "dist", "`FOLDER` for the files")
	flag.Parse()
	targets, err := parsePlatforms(flag.Args())
	if err == nil {
		err = release(*out, targets)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
}

// parsePlatforms returns all platforms if none is named.
func parsePlatforms(names []string) ([]platform, error) {
	for _, name := range names {
		if !slices.ContainsFunc(platforms, func(p platform) bool { return p.String() == name }) {
			return nil, fmt.Errorf("unknown platform %q: want some of %v", name, platforms)
		}
	}
	return slices.DeleteFunc(slices.Clone(platforms), func(p platform) bool { return len(names) > 0 && !slices.Contains(names, p.String()) }), nil
}

// release replaces the files of an earlier release in a folder. It writes the checksums last, so that they mark a complete release.
func release(out string, targets []platform) error {
	work, err := os.MkdirTemp("", "fauxkube-dist-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }()
	s, err := checkOut(work)
	if err != nil {
		return err
	}
	extras, err := s.extras()
	if err != nil {
		return err
	}
	f := &folder{path: out}
	if err := f.clear(); err != nil {
		return err
	}
	for _, p := range targets {
		program, err := s.build(p)
		if err != nil {
			return err
		}
		if err := f.add(program, extras); err != nil {
			return err
		}
	}
	return f.write(checksumsFile, func(w io.Writer) error {
		_, err := io.WriteString(w, strings.Join(f.sums, ""))
		return err
	})
}

// folder receives the files of a release.
type folder struct {
	path string
	// sums are lines as sha256sum prints them.
	sums []string
}

// clear removes the files of an earlier release, and no others.
func (f *folder) clear() error {
	if err := os.MkdirAll(f.path, 0o777); err != nil {
		return err
	}
	entries, err := os.ReadDir(f.path)
	for _, entry := range entries {
		if entry.Name() == checksumsFile || strings.HasPrefix(entry.Name(), "fauxkube_v") {
			err = errors.Join(err, os.Remove(filepath.Join(f.path, entry.Name())))
		}
	}
	return err
}

// add writes the archive of a program, and its image if it is for Linux.
func (f *folder) add(p *program, extras []file) error {
	name := fmt.Sprintf("fauxkube_%s_%s_%s", p.version, p.os, p.arch)
	files := append([]file{{p.program(), 0o755, p.data}}, extras...)
	if p.os == "windows" {
		return f.write(name+".zip", func(w io.Writer) error { return writeZip(w, files, p.time) })
	}
	if err := f.write(name+".tar.gz", func(w io.Writer) error { return writeTarGz(w, files, p.time) }); err != nil || p.os != "linux" {
		return err
	}
	return f.write(name+".image.tar", func(w io.Writer) error { return writeImage(w, p) })
}

func (f *folder) write(name string, fill func(io.Writer) error) error {
	path := filepath.Join(f.path, name)
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	sum := sha256.New()
	if err := errors.Join(fill(io.MultiWriter(file, sum)), file.Close()); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	f.sums = append(f.sums, fmt.Sprintf("%x  %s\n", sum.Sum(nil), name))
	fmt.Println(path)
	return nil
}
