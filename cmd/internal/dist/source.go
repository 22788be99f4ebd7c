package main

import (
	"bytes"
	"cmp"
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// source is a clone of a commit.
type source struct {
	// work is a temporary folder, and clone is in it.
	work, clone string
	commit      string
	time        time.Time
}

// program is a build of the source for one platform.
type program struct {
	platform
	*source
	// version is the commit's tag, or else its pseudo-version.
	version string
	data    []byte
	license []byte
}

// output runs a command in a folder, with further environment variables.
func output(folder string, env []string, name string, args ...string) (string, error) {
	c := exec.Command(name, args...)
	c.Dir, c.Env, c.Stderr = folder, append(os.Environ(), env...), os.Stderr
	text, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", c, err)
	}
	return string(text), nil
}

// checkOut clones the commit that is checked out in the current folder.
func checkOut(work string) (*source, error) {
	s := &source{work: work, clone: filepath.Join(work, "source")}
	var failure error
	git := func(folder string, args ...string) (text string) {
		if failure == nil {
			text, failure = output(folder, nil, "git", args...)
		}
		return strings.TrimSpace(text)
	}
	root := git("", "rev-parse", "--show-toplevel")
	s.commit = git(root, "rev-parse", "HEAD")
	if git(root, "status", "--porcelain") != "" {
		fmt.Fprintf(os.Stderr, "dist: building commit %.12s, without the changes that are not committed\n", s.commit)
	}
	git(root, "clone", "--quiet", "--no-checkout", "--shared", "--config", "core.autocrlf=false", root, s.clone)
	git(s.clone, "checkout", "--quiet", "--detach", s.commit)
	seconds, err := strconv.ParseInt(git(s.clone, "log", "-1", "--no-show-signature", "--format=%ct"), 10, 64)
	s.time = time.Unix(seconds, 0).UTC()
	return s, cmp.Or(failure, err)
}

func (s *source) path(p platform) string { return filepath.Join(s.work, p.os+"_"+p.arch, p.program()) }

// build fails if the program would not name its commit.
func (s *source) build(p platform) (*program, error) {
	// These replace what the user's environment and Go's configuration file say. The Makefile explains the tag.
	env := []string{
		"GOOS=" + p.os, "GOARCH=" + p.arch, "GOAMD64=v1", "GOARM64=v8.0", "CGO_ENABLED=0", "GOWORK=off",
		"GOFLAGS=-trimpath -buildvcs=true -tags=kustomize_disable_go_plugin_support",
	}
	if _, err := output(s.clone, env, cmp.Or(os.Getenv("GO"), "go"), "build", "-ldflags=-s -w", "-o", s.path(p), "./cmd/fauxkube"); err != nil {
		return nil, fmt.Errorf("%v: %w", p, err)
	}
	data, err := os.ReadFile(s.path(p))
	if err != nil {
		return nil, err
	}
	info, err := buildinfo.Read(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	settings := map[string]string{}
	for _, setting := range info.Settings {
		settings[setting.Key] = setting.Value
	}
	if settings["vcs.revision"] != s.commit || settings["vcs.modified"] != "false" {
		return nil, fmt.Errorf("%v: the program has the version %s, which is not commit %s without changes", p, info.Main.Version, s.commit)
	}
	license, err := os.ReadFile(filepath.Join(s.clone, "LICENSE"))
	return &program{platform: p, source: s, version: info.Main.Version, data: data, license: license}, err
}

// extras returns what every archive contains besides the program. A build for this machine prints the completion scripts.
func (s *source) extras() ([]file, error) {
	p, err := s.build(host)
	if err != nil {
		return nil, err
	}
	files := []file{{"LICENSE", 0o644, p.license}}
	for _, c := range []struct{ shell, name string }{{"bash", "fauxkube.bash"}, {"fish", "fauxkube.fish"}, {"powershell", "fauxkube.ps1"}, {"zsh", "_fauxkube"}} {
		script, err := output(s.work, nil, s.path(host), "completion", c.shell)
		if err != nil {
			return nil, err
		}
		files = append(files, file{"completions/" + c.name, 0o644, []byte(script)})
	}
	return files, nil
}
