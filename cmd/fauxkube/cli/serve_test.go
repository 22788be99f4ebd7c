package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"io"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/serve"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// testServer is fauxkube serve in a process of its own.
type testServer struct {
	*exec.Cmd
	program, config, recording string
	out                        io.Reader
	problems                   bytes.Buffer
}

func startServer(t *testing.T, args ...string) *testServer {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	s := &testServer{program: filepath.Join(folder, "fauxkube"), config: filepath.Join(folder, "kubeconfig"), recording: filepath.Join(folder, "session")}
	if err := os.Symlink(self, s.program); err != nil {
		t.Skip(err)
	}
	s.Cmd = exec.Command(s.program, append([]string{"serve", "--kubeconfig", s.config, "--record", s.recording}, args...)...)
	s.Stderr = &s.problems
	if s.out, err = s.StdoutPipe(); err != nil {
		t.Fatal(err)
	}
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Process.Kill() })
	for lines := bufio.NewScanner(s.out); lines.Scan(); {
		if strings.Contains(lines.Text(), "ctrl-C") {
			return s
		}
	}
	t.Fatalf("it does not become ready: %s", &s.problems)
	return nil
}

// expect runs another command of the program.
func (s *testServer) expect(t *testing.T, status int, want string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, s.program, args...)
	if output, _ := c.CombinedOutput(); c.ProcessState.ExitCode() != status || !strings.Contains(string(output), want) {
		t.Errorf("%s: %v, want status %d and %q in:\n%s", args[0], c.ProcessState, status, want, output)
	}
}

// A cluster that cannot settle says why, its kubeconfig is not taken by a second one, and its recording outlasts a kill.
func TestServeWithProblems(t *testing.T) {
	manifest := filepath.Join(t.TempDir(), "pod.yaml")
	const pod = "{apiVersion: v1, kind: Pod, metadata: {name: big}, spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 999}}}]}}"
	if err := os.WriteFile(manifest, []byte(pod), 0o600); err != nil {
		t.Fatal(err)
	}
	s := startServer(t, "-f", manifest, "--nodes", "1")
	s.expect(t, statusFailed, "Insufficient cpu", "clock", "--kubeconfig", s.config, "--until", "settled")
	s.expect(t, 0, "1s has passed", "clock", "--kubeconfig", s.config, "--until", "1s")
	s.expect(t, statusBadInput, "still running", "serve", "--kubeconfig", s.config)
	if err := s.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = s.Wait()
	if info, err := os.Stat(s.recording); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("the recording: %v, %v", info, err)
	}
	s.expect(t, 0, "cut off", "replay", s.recording, "--scenario", s.recording+".yaml")
	s.expect(t, statusBadInput, "could be a scenario", "replay", s.recording, "--scenario", manifest)
}

// Moments that can be found only by running again without the clients are refused, unless they were before any client.
func TestMomentsDoNotLeaveOutClients(t *testing.T) {
	sources, err := new(serveFlags).emptyCluster()
	if err != nil {
		t.Fatal(err)
	}
	s := &served{job: newJob(sources[0], scenarios.Options{Seed: 1})}
	for _, moment := range []string{"end", "revision 200"} {
		if _, err := s.again(t.Context(), moment, nil); err == nil || !strings.Contains(err.Error(), "only a time") {
			t.Errorf("%s: %v", moment, err)
		}
	}
}

func TestStandInForEtcdIsForThisMachine(t *testing.T) {
	if err := new(app).standInEtcd([]string{"--listen-client-urls=http://192.0.2.1:2379"}); err == nil || !strings.Contains(err.Error(), "loopback") {
		t.Error(err)
	}
}

// The commands of the README work, as far as there is a kubectl, and what was recorded repeats. Closing the terminal ends the server.
func TestServe(t *testing.T) {
	s := startServer(t, "quickstart")
	now, err := serve.SetClock(t.Context(), s.config, url.Values{"for": {"1m"}})
	if err != nil || !now.Settled {
		t.Errorf("clock: %v %v", now, err)
	}
	kubectl, err := exec.LookPath("kubectl")
	for _, line := range []string{"get pods -n shop", "--context before-crash get pods -n shop"} {
		if err != nil {
			t.Log("there is no kubectl")
			break
		}
		c := exec.Command(kubectl, strings.Fields(line)...)
		c.Env = append(os.Environ(), "KUBECONFIG="+s.config, "HOME="+t.TempDir())
		if output, err := c.CombinedOutput(); err != nil || strings.Count(string(output), "Running") != 4 {
			t.Errorf("kubectl %s: %v\n%s", line, err, output)
		}
	}
	end := os.Signal(syscall.SIGHUP)
	if signal.Ignored(end) { // The tests run under nohup.
		end = os.Interrupt
	}
	if err := s.Process.Signal(end); err != nil {
		t.Fatal(err)
	}
	last, _ := io.ReadAll(s.out)
	if err := s.Wait(); err != nil {
		t.Errorf("serve: %v\n%s", err, &s.problems)
	}
	if _, err := os.Stat(s.config); err == nil {
		t.Error("the kubeconfig stays behind")
	}
	_, digest, _ := strings.Cut(string(last), "digest: ")
	s.expect(t, 0, "digest: "+cmp.Or(digest, "none was printed"), "replay", s.recording)
}

// The head start of quickstart is enough for it, and little is left over, which would cost start-up time.
func TestHeadStart(t *testing.T) {
	s, err := library.Load("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	served := &served{job: newJob(source{s, nil}, scenarios.Options{Seed: 1}), toItsEnd: true}
	defer served.close()
	opened, err := served.start(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if left := headStartOf(s) - opened.Now().Duration(); left < 0 || left > headStart {
		t.Errorf("%v are left", left)
	}
}
