//go:build long && linux

package realplane

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/realplane/accuracy"
)

var (
	recordings = flag.String("recordings", "", "folder to whose files TestMeasure adds its results")
	scrapes    = flag.String("scrapes", "", "folder in which TestMeasure keeps the /metrics of all programs from before and after each load")
)

// TestMeasure needs a machine on which nothing else runs.
func TestMeasure(t *testing.T) {
	programs := os.Getenv(programsVariable)
	if programs == "" || *recordings == "" {
		t.Skip("measures only for make measure")
	}
	for _, set := range []struct {
		name     string
		clusters []accuracy.Cluster
	}{{"fitting", accuracy.Fitting}, {"validation", accuracy.Validation}} {
		for _, c := range set.clusters {
			t.Run(set.name+"/"+c.Name, func(t *testing.T) {
				p := &plane{programs: programs, folder: t.TempDir(), exited: make(chan error, 4)}
				defer p.close()
				r, err := describe(p)
				check(t, err)
				check(t, p.startServer(nil, []string{"--disable-admission-plugins=TaintNodesByCondition"}))
				r.Results, err = accuracy.Run(newTimedPlane(t.Context(), p, c), c)
				check(t, err)
				check(t, r.Append(filepath.Join(*recordings, set.name+".jsonl")))
			})
		}
	}
}

// describe returns a recording without results.
func describe(p *plane) (accuracy.Recording, error) {
	r := accuracy.Recording{Cores: runtime.NumCPU()}
	cpu, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return r, err
	}
	var facts []string
	for _, key := range []string{"model name", "cpu family", "model", "cpu MHz"} {
		if found := regexp.MustCompile(`(?m)^` + key + `\s*: (.*)$`).FindSubmatch(cpu); found != nil {
			facts = append(facts, fmt.Sprintf("%s %s", key, found[1]))
		}
	}
	r.Machine = strings.Join(facts, ", ")
	var versions []string
	for _, program := range []string{"kube-scheduler", "etcd"} {
		out, err := exec.Command(filepath.Join(p.programs, program), "--version").Output()
		if err != nil {
			return r, err
		}
		line, _, _ := strings.Cut(string(out), "\n")
		versions = append(versions, line)
	}
	r.Programs = strings.Join(versions, ", ")
	r.FsyncP50, r.FsyncP99, err = timeFlushes(p.path("flushes"))
	return r, err
}

// timeFlushes writes as etcd writes its log: in small pieces, to a file whose space is allocated.
func timeFlushes(path string) (p50, p99 float64, err error) {
	const flushes, bytes = 500, 2300
	file, err := os.Create(path)
	if err != nil {
		return 0, 0, err
	}
	err = syscall.Fallocate(int(file.Fd()), 0, 0, flushes*bytes)
	millis := make([]float64, flushes)
	for i := range millis {
		_, failed := file.Write(make([]byte, bytes))
		began := time.Now()
		err = errors.Join(err, failed, syscall.Fdatasync(int(file.Fd())))
		millis[i] = float64(time.Since(began).Microseconds()) / 1000
	}
	slices.Sort(millis)
	return millis[flushes/2], millis[flushes*99/100], errors.Join(err, file.Close())
}
