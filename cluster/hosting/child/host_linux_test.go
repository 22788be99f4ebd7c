package child_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

func TestAControllerMayNotTakeAllMemory(t *testing.T) {
	t.Setenv("FAUXKUBE_CONTROLLER_MEMORY", "150Mi")
	if all, _ := run(t, start(t, "memory", child.Options{})); len(all) != 1 || all[0].Failure != turns.Swelled || !strings.Contains(all[0].Message, "150Mi") {
		t.Errorf("breakdowns: %+v", all)
	}
}

// A process that is stopped gets no processor, like one on a host that is overloaded.
func TestAProcessWithoutAProcessorDoesNotHang(t *testing.T) {
	t.Parallel()
	p := start(t, "tidy", child.Options{Patience: time.Second})
	if err := syscall.Kill(p.ID(), syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(1500*time.Millisecond, func() { _ = syscall.Kill(p.ID(), syscall.SIGCONT) }) // The turn does not end without it.
	if all, exit := run(t, p); len(all) > 0 || exit != nil {
		t.Errorf("breakdowns %+v, exit %+v", all, exit)
	}
}

func TestAControllerThatHangsEndsWithItsParent(t *testing.T) {
	const variable = "TEST_IS_PARENT"
	if os.Getenv(variable) != "" {
		p := start(t, "loop", child.Options{})
		time.AfterFunc(200*time.Millisecond, func() { fmt.Println(p.ID()) })
		run(t, p)
		return
	}
	t.Parallel()
	start(t, "tidy", child.Options{}) // It skips the test if there is no program.
	parent := exec.Command(os.Args[0], "-test.run="+t.Name())
	parent.Env = append(os.Environ(), variable+"=1", folderVariable+"="+folder, "TMPDIR="+t.TempDir())
	out, err := parent.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	var id int
	_, err = fmt.Fscanln(bufio.NewReader(out), &id)
	_, _ = parent.Process.Kill(), parent.Wait() // It is meant to fail.
	if err != nil {
		t.Fatal(err)
	}
	for range 600 {
		if status, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", id)); err != nil || strings.Contains(string(status), ") Z ") {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Errorf("the controller still runs; ending it: %v", syscall.Kill(id, syscall.SIGKILL))
}
