package cli

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// imitateGoDownloads writes a curl that answers from files. The archive's go writes its environment in place of the program.
func (r *actionRunner) imitateGoDownloads() {
	r.write("curl", "#!/bin/sh\nfor url; do :; done\ncase $url in *mode=json*) cat releases.json ;; *) cat \"${url##*/}\" ;; esac\n")
	if err := os.MkdirAll(r.folder+"/go/bin", 0o755); err != nil {
		r.t.Fatal(err)
	}
	r.write("go/bin/go", "#!/bin/sh\nwhile [ \"$1\" != -o ]; do shift; done\nenv >\"$2\"\n")
	archive := r.folder + "/go1.27.10.linux-amd64.tar.gz"
	if out, err := exec.Command("tar", "-czf", archive, "-C", r.folder, "go").CombinedOutput(); err != nil {
		r.t.Fatalf("%v: %s", err, out)
	}
	r.write("go1.27.10.linux-arm64.tar.gz", "truncated")
	var releases []string
	for _, version := range []string{"go1.28.11", "go1.27.9", "go1.27.10", "go1.27.0", "go1.27rc1"} {
		var files []string
		for _, target := range [][2]string{{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "arm64"}} {
			files = append(files, fmt.Sprintf(`{"filename": "%s.%s-%s.tar.gz", "version": %[1]q, "os": %[2]q, "arch": %[3]q, "kind": "archive", "sha256": "%[4]x"}`,
				version, target[0], target[1], sha256.Sum256(read(r.t, archive))))
		}
		releases = append(releases, fmt.Sprintf(`{"version": %q, "stable": %t, "files": [%s]}`,
			version, version != "go1.27rc1", strings.Join(files, ",")))
	}
	r.write("releases.json", "["+strings.Join(releases, ",")+"]")
}

func TestActionBuildsWithAPrivateGoOfTheNewestPatch(t *testing.T) {
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip(err)
	}
	r := newActionRunner(t)
	r.imitateGoDownloads()
	for _, c := range []struct {
		os, arch, printed string
		status            int
	}{
		{"Linux", "X64", "", 0},
		{"Linux", "ARM64", "wrong checksum", 2},
		{"macOS", "ARM64", "cannot be downloaded", 2},
		{"macOS", "X64", "lists no Go 1.27 for darwin/amd64", 2},
		{"Windows", "X64", "want a runner with Linux or macOS", 2},
	} {
		temp, build := t.TempDir(), exec.Command("bash", r.script+"/action.sh", "build")
		build.Dir, build.Env = r.folder, []string{
			"PATH=" + r.folder + ":" + os.Getenv("PATH"), "RUNNER_OS=" + c.os, "RUNNER_ARCH=" + c.arch, "PROGRAM=built",
			"RUNNER_TEMP=" + temp, "GITHUB_PATH=" + temp + "/path", "GITHUB_ENV=" + temp + "/env", "GOPROXY=off",
			"GOROOT=of-the-job", "GOFLAGS=of-the-job", "GOOS=of-the-job", "GOTOOLCHAIN=of-the-job", "GOCACHE=of-the-job", "GOMODCACHE=of-the-job",
		}
		printed, _ := build.CombinedOutput()
		if left, _ := os.ReadDir(temp); build.ProcessState.ExitCode() != c.status || !strings.Contains(string(printed), c.printed) || len(left) > 0 {
			t.Errorf("%+v: %v, files left: %v\n%s", c, build.ProcessState, left, printed)
		}
	}
	if env := string(read(t, r.folder+"/built")); strings.Contains(env, "of-the-job") || !strings.Contains(env, "GOPROXY=off") {
		t.Errorf("the build has the environment:\n%s", env)
	}
}

func TestActionUsesOnlyCheckedActions(t *testing.T) {
	checked := []string{"actions/cache/restore@v6", "actions/cache/save@v6", "actions/upload-artifact@v7"}
	for _, step := range newActionRunner(t).file.Runs.Steps {
		if step.Uses != "" && !slices.Contains(checked, step.Uses) {
			t.Errorf("%s: check that it runs on Node 24 or later and changes neither PATH nor a variable of the job, then list it here", step.Uses)
		}
	}
}
