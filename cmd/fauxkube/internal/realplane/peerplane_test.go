//go:build long && linux

package realplane

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/controller/manager"
)

// peerPlane is the cluster of cmd/internal/speed/scenarios/peer/cluster.yaml, with the real programs. Each workload gets a new one.
type peerPlane struct {
	*plane
	t *testing.T
	// lost silences the stand-in for the kubelet of lostNode.
	lost atomic.Bool
}

// startPeerPlane returns when all nodes are ready for pods, and the programs have finished starting.
func startPeerPlane(t *testing.T, programs string) *peerPlane {
	t.Helper()
	p := &peerPlane{plane: &plane{programs: programs, folder: t.TempDir(), exited: make(chan error, 4)}, t: t}
	t.Cleanup(p.close)
	// Without fsync, the figures don't depend on the disk.
	check(t, p.startServer([]string{"--unsafe-no-fsync"}, nil))
	check(t, p.launch("kube-scheduler", "--kubeconfig", p.path("kube-scheduler"), "--secure-port=0",
		"--kube-api-qps=5000", "--kube-api-burst=5000"))
	check(t, p.launch("kube-controller-manager", "--kubeconfig", p.path("kube-controller-manager"), "--secure-port=0",
		"--kube-api-qps=1000", "--kube-api-burst=1000", "--controllers="+strings.Join(simulatedControllers(), ","),
		"--use-service-account-credentials", "--allocate-node-cidrs", "--cluster-cidr=10.128.0.0/10",
		"--root-ca-file", p.path("certs/apiserver.crt"), "--service-account-private-key-file", p.path("accounts.key"),
		"--flex-volume-plugin-dir", p.path("flex")))
	p.startNodes()
	check(t, p.poll("the control plane has started", p.started))
	check(t, p.poll("the programs are quiet", p.quiet))
	return p
}

// simulatedControllers returns the controllers of kube-controller-manager that Fauxkube has. The real one runs no others.
func simulatedControllers() (names []string) {
	for _, row := range manager.Table() {
		if !manager.IsOfCloud(row.Name) {
			names = append(names, row.Name)
		}
	}
	return names
}

func (p *peerPlane) started() error {
	ctx := p.t.Context()
	_, noAccount := p.client.CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{})
	if err := errors.Join(noAccount, p.nodesAtRest(ctx)); err != nil {
		return err
	}
	return p.passScheduler(ctx)
}

// measure returns the time that the four programs take during the work, and the sum of their peak memory since they started.
func (p *peerPlane) measure(work func()) usage {
	before := p.cpu()
	began := time.Now()
	work()
	u := usage{elapsed: time.Since(began)}
	after := p.cpu()
	for _, c := range p.processes {
		program := filepath.Base(c.Path)
		peak, err := peakBytes(c.Process.Pid)
		check(p.t, err)
		seconds := after[program] - before[program]
		p.t.Logf("%s: %.1f s, %d MB", program, seconds, peak/1e6)
		u.cpu += time.Duration(seconds * float64(time.Second))
		u.peakBytes += peak
	}
	p.t.Logf("not counted: %.1f s of the client", after["client"]-before["client"])
	return u
}

// peakBytes returns the peak resident size of a running process.
func peakBytes(pid int) (int64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	found := regexp.MustCompile(`VmHWM:\s*(\d+) kB`).FindSubmatch(status)
	if found == nil {
		return 0, fmt.Errorf("process %d has no peak resident size", pid)
	}
	kibibytes, err := strconv.ParseInt(string(found[1]), 10, 64)
	return kibibytes << 10, err
}
