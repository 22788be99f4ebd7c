//go:build unix

package userpolicy

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestProgramsThatCannotStartAreRefused(t *testing.T) {
	for _, c := range []struct {
		text string
		mode os.FileMode
		want string
	}{
		{text: "#!/bin/sh\nexit 1", mode: 0o700, want: "<nil>"},
		{text: "#!/usr/bin/env -S sh -e\nexit 1", mode: 0o700, want: "<nil>"},
		{text: "#!/bin/sh\n", mode: 0o600, want: "permission denied"},
		{text: "import sys\n", mode: 0o700, want: "no program for this machine"},
		{text: "", mode: 0o700, want: "no program for this machine"},
		{text: "\x7fELF\x00\x00", mode: 0o700, want: "no program for this machine"},
		{text: "#!sh\n", mode: 0o700, want: `its interpreter "./sh"`},
		{text: "#!\n", mode: 0o700, want: "names no interpreter"},
		{text: "#!/no/python\n", mode: 0o700, want: `its interpreter "/no/python"`},
		{text: "#!/usr/bin/env no-python\n", mode: 0o700, want: `its interpreter "no-python"`},
		{text: "#!/usr/bin/env sh\r\n", mode: 0o700, want: `its interpreter "sh\r"`},
	} {
		path := filepath.Join(t.TempDir(), "policy")
		if err := os.WriteFile(path, []byte(c.text), c.mode); err != nil {
			t.Fatal(err)
		}
		if err := (Program{path}).Check(); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q: got %v, want %s", c.text, err, c.want)
		}
	}
	if err := (Program{t.TempDir()}).Check(); !strings.Contains(fmt.Sprint(err), "is a directory") {
		t.Errorf("a folder: got %v", err)
	}
}

func TestLinuxGivesEnvOneArgument(t *testing.T) {
	want := map[bool]string{true: "python3 -u", false: "python3"}[runtime.GOOS == "linux"]
	if got := interpreters("/usr/bin/env python3 -u"); len(got) != 2 || got[1] != want {
		t.Errorf("got %q, want that env looks for %q", got, want)
	}
}

func TestALauncherKnowsThatAProgramHasNotStarted(t *testing.T) {
	l := NewLauncher(t.Context(), 1)
	defer l.Close()
	if _, err := l.launch([]string{"./removed"}); err == nil || !strings.Contains(fmt.Sprint(l.StartError()), "cannot run ./removed") {
		t.Errorf("got %v and %v", err, l.StartError())
	}
}
