//go:build long && linux

package services_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// runWithin runs a command, and returns the processor time of all its processes. It interrupts the command at the limit,
// or when isDone returns true.
func runWithin(command *exec.Cmd, limit time.Duration, isDone func() bool) (time.Duration, error) {
	if err := command.Start(); err != nil {
		return 0, err
	}
	ended := make(chan error)
	go func() { ended <- command.Wait() }()
	var used time.Duration
	ticks := time.Tick(time.Second)
	for {
		select {
		case err := <-ended:
			return max(used, command.ProcessState.UserTime()+command.ProcessState.SystemTime()), err
		case <-ticks:
			used = max(used, processorTime(command.Process.Pid))
			if used > limit || isDone() {
				_ = command.Process.Signal(os.Interrupt) // It may have just ended.
				ticks = nil
			}
		}
	}
}

// processorTime includes the descendants that still run, which getrusage leaves out.
func processorTime(root int) time.Duration {
	const tick = 10 * time.Millisecond // USER_HZ
	times := map[string]time.Duration{}
	children := map[string][]string{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		stat, err := os.ReadFile(file)
		if err != nil {
			continue // The process has ended.
		}
		id := filepath.Base(filepath.Dir(file))
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		parent := fields[1]
		children[parent] = append(children[parent], id)
		for _, field := range fields[11:15] { // utime, stime, cutime and cstime
			count, _ := strconv.Atoi(field)
			times[id] += time.Duration(count) * tick
		}
	}
	var sum time.Duration
	for queue := []string{strconv.Itoa(root)}; len(queue) > 0; queue = queue[1:] {
		sum += times[queue[0]]
		queue = append(queue, children[queue[0]]...)
	}
	return sum
}

func TestTheLimitCountsRunningChildren(t *testing.T) {
	const limit = 50 * time.Millisecond
	command := exec.Command("sh", "-c", `trap 'kill $!; exit 0' INT; timeout 30 sh -c 'while :; do :; done' & wait; exit 1`)
	if used, err := runWithin(command, limit, func() bool { return false }); err != nil || used <= limit {
		t.Errorf("the command used %v, and ended with the error %v", used, err)
	}
}
