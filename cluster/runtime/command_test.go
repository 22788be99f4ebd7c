package runtime

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

func shell(text string) corev1.Container {
	return corev1.Container{Command: []string{"/bin/sh", "-c"}, Args: []string{text}}
}

func TestPlainCommands(t *testing.T) {
	const never = -1 - shellTime
	for _, c := range []struct {
		container corev1.Container
		takes     time.Duration
		code      int32
	}{
		{corev1.Container{Command: []string{"/bin/false"}}, 0, 1},
		{corev1.Container{Command: []string{"true"}}, 0, 0},
		{corev1.Container{Args: []string{"sleep", "1m", "5"}}, 65 * time.Second, 0},
		{corev1.Container{Command: []string{"sleep"}, Args: []string{"infinity"}}, never, 0},
		{corev1.Container{Image: "registry.k8s.io/pause:3.10"}, never, 0},
		{corev1.Container{Image: "registry.k8s.io/e2e-test-images/agnhost:2.55"}, never, 0},
		{corev1.Container{Command: []string{"bash", "-ec", "false; sleep 5"}}, 0, 1},
		{corev1.Container{Command: []string{"bash", "-ec", "false && true; sleep 5"}}, 5 * time.Second, 0},
		{corev1.Container{Command: []string{"bash", "-euo", "pipefail", "-c", "false; sleep 5"}}, 0, 1},
		{shell("set -eu\n# it's a comment\nsleep 1 # ; exit 2\nfalse\nsleep 5"), time.Second, 1},
		{shell("echo '#'; exit 3"), 0, 3},
		{shell("exit 257"), 0, 1},
		{shell("false; exit"), 0, 1},
		{shell("false; sleep 2"), 2 * time.Second, 0},
		{shell("false && sleep 2"), 0, 1},
		{shell("echo 'a; exit 5' && sleep 10\n  exit 42\nsleep 7\n"), 10 * time.Second, 42},
	} {
		got := CommandOf(&corev1.PodSpec{}, &c.container)
		if got == nil || got.RunFor != c.takes+shellTime || got.ExitCode != c.code {
			t.Errorf("%q %q: %+v, want code %d after %v", c.container.Command, c.container.Args, got, c.code, c.takes)
		}
	}
}

func TestOtherCommandsAreNotRead(t *testing.T) {
	for _, c := range []corev1.Container{
		{Image: "web"}, {Image: "pause/web"}, {Image: "pause", Command: []string{"/web"}}, {Command: []string{"exit", "1"}},
		{Command: []string{"sh", "script.sh"}}, {Command: []string{"sleep"}}, {Command: []string{"sleep", "$(TIME)"}}, {Command: []string{"sleep", "NaN"}},
		shell("sleep 5; ./migrate"), shell("exit $CODE"), shell("false || true"), shell("sleep 5 &"), shell(`echo "$(./check)"`), shell("true &&"),
		shell("while true; do sleep 1; done"), shell("exit -1"), shell("echo 'open; exit 1"), shell("set +e; false"),
		{Command: []string{"/app/echo", "--port", "80"}}, {Args: []string{"echo", "--listen", ":80"}},
	} {
		if got := CommandOf(&corev1.PodSpec{}, &c); got != nil {
			t.Errorf("%s %q %q: %+v", c.Image, c.Command, c.Args, got)
		}
	}
}

func TestADescriptionReplacesOnlyWhatItDescribes(t *testing.T) {
	type end struct {
		runFor, stopAfter time.Duration
		code              int32
		ignoresSIGTERM    bool
	}
	command := &Command{RunFor: time.Minute, ExitCode: 1, IgnoreSIGTERM: true}
	for name, c := range map[string]struct {
		image Image
		want  end
	}{
		"size":        {Image{Bytes: 1}, end{time.Minute, -1, 1, true}},
		"time":        {Image{RunFor: time.Hour}, end{time.Hour, -1, 1, true}},
		"work":        {Image{Work: Work{Run: time.Hour}}, end{0, -1, 1, true}},
		"code":        {Image{ExitCode: 2}, end{time.Minute, -1, 2, true}},
		"termination": {Image{StopAfter: time.Second}, end{time.Minute, time.Second, 1, false}},
		"observed":    {Image{RunFor: time.Hour, ExitCode: 2, Observed: true}, end{time.Minute, -1, 1, true}},
		"idle":        {Image{Idle: true}, end{}},
	} {
		i := NewCatalogue(map[string]Image{name: c.image}).Behaviour(name, Workload{}, command)
		if got := (end{i.RunFor, i.StopAfter, i.ExitCode, i.IgnoreSIGTERM}); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestOnlyPlainProbesFail(t *testing.T) {
	for text, fails := range map[string]bool{
		"false": true, "exit 1": true, "sleep 5": true, "sleep 1": false, "true": false, "pg_isready": false, "false || true": false,
	} {
		probe := &corev1.Probe{TimeoutSeconds: 2}
		probe.Exec = &corev1.ExecAction{Command: []string{"sh", "-c", text}}
		if got := FailingProbesOf(&corev1.Container{LivenessProbe: probe}); got != (FailingProbes{Liveness: fails}) {
			t.Errorf("%s: %v", text, got)
		}
	}
}
