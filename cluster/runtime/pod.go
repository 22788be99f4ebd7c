package runtime

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/host"
)

// pod contains the sandboxes and containers of a pod, oldest first.
type pod struct {
	uid             types.UID
	namespace, name string
	key             string // namespace/name
	sandboxes       []*SandboxStatus
	containers      []*container
	devices         []Device               // in use while a sandbox is ready
	hostPorts       []corev1.ContainerPort // forwarded while a sandbox is ready
	volumes         []VolumeUsage          // see Runtime.VolumesOf
}

func (p *pod) snapshot(s *PodStatus) {
	s.Namespace, s.Name = p.namespace, p.name
	for _, b := range slices.Backward(p.sandboxes) {
		s.Sandboxes = append(s.Sandboxes, *b)
	}
	for _, c := range slices.Backward(p.containers) {
		s.Containers = append(s.Containers, c.ContainerStatus)
	}
}

func (p *pod) sandbox(id string) *SandboxStatus {
	for _, s := range p.sandboxes {
		if s.ID == id {
			return s
		}
	}
	return nil
}

func (p *pod) container(id string) *container {
	for _, c := range p.containers {
		if c.ID == id {
			return c
		}
	}
	return nil
}

// Sandbox describes a sandbox to create.
type Sandbox struct {
	UID             types.UID
	Namespace, Name string
	Attempt         uint32
	HostNetwork     bool
	// Devices are the devices that the pod's containers may use.
	Devices []Device
	// MemoryLimit is the memory limit of the pod's cgroup in bytes; 0 means no limit.
	MemoryLimit int64
	// HostPorts are the ports of the node that are forwarded to the pod; see HostPortsOf.
	HostPorts []corev1.ContainerPort
}

// The ports follow from the pod's UID.
var _ = content.Leave[Sandbox]("HostPorts")

// RunSandbox creates a sandbox and its network.
func (r *Runtime) RunSandbox(caller *host.Process, s Sandbox, done func(id string, err error)) {
	c := r.begin(caller, "run sandbox", content.Hash(&s), func(err error) { done("", err) })
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.sandbox, 1, func() {
		if s.HostNetwork {
			r.sandboxed(c, s, done)
			return
		}
		luck := r.daemon.Draw(sim.NewKey("sandbox").Text(string(s.UID)).Number(uint64(s.Attempt)))
		r.daemon.For(sandboxNetwork).After(luck.Duration(sandboxWait), func() { r.sandboxed(c, s, done) })
	})
}

func (r *Runtime) sandboxed(c *call, s Sandbox, done func(string, error)) {
	if c.answered || c.cancelled() {
		return
	}
	if tooLittleMemory(s.MemoryLimit) {
		c.end(errors.New("rpc error: code = Unknown desc = failed to start sandbox: " + memoryTooLow))
		return
	}
	p := r.pods[s.UID]
	if p == nil {
		p = &pod{uid: s.UID, namespace: s.Namespace, name: s.Name, key: api.Key(s.Namespace, s.Name)}
	}
	status := &SandboxStatus{
		ID: r.identifier("sandbox", s.UID, fmt.Sprint(s.Attempt)), Attempt: s.Attempt, Ready: true,
		HostNetwork: s.HostNetwork, CreatedAt: r.daemon.Wall(),
	}
	if !s.HostNetwork {
		ip, ok := r.addresses.take()
		if !ok {
			c.end(fmt.Errorf("rpc error: code = Unknown desc = failed to setup network for sandbox %q: plugin type=\"bridge\" failed (add): failed to allocate for range 0: no IP addresses available in range set: %s", status.ID, r.addresses.prefix))
			return
		}
		status.IP, r.byIP[ip], p.hostPorts = ip, p, s.HostPorts
	}
	r.pods[s.UID], r.sorted = p, nil
	p.sandboxes = append(p.sandboxes, status)
	r.takeDevices(p, s.Devices)
	r.tell(s.UID)
	c.answer(func() { done(status.ID, nil) })
}

// StopSandbox kills the containers of a sandbox and removes its network.
func (r *Runtime) StopSandbox(caller *host.Process, uid types.UID, id string, done func(error)) {
	c := r.begin(caller, "stop sandbox", content.Text(0, id), done)
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.stop, 1, func() {
		if p := r.pods[uid]; p != nil {
			if s := p.sandbox(id); s != nil {
				r.stopSandbox(p, s)
			}
		}
		c.end(nil)
	})
}

func (r *Runtime) stopSandbox(p *pod, s *SandboxStatus) {
	for _, c := range p.containers {
		if c.Sandbox == s.ID && c.State == Running {
			c.exit(r.shims.Wall(), ExitKilled, ReasonError)
		}
	}
	if !s.Ready {
		return
	}
	s.Ready = false
	r.addresses.release(s.IP)
	delete(r.byIP, s.IP)
	s.IP = ""
	r.giveDevicesBack(p)
	r.tell(p.uid)
}

// RemovePod deletes all sandboxes and containers of a pod. It kills running containers.
func (r *Runtime) RemovePod(caller *host.Process, uid types.UID, done func(error)) {
	c := r.begin(caller, "remove pod", content.Text(0, string(uid)), done)
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.remove, 1, func() {
		if p := r.pods[uid]; p != nil {
			for _, s := range p.sandboxes {
				r.stopSandbox(p, s)
			}
			for _, c := range p.containers {
				c.forget()
			}
			delete(r.pods, uid)
			r.sorted = nil
			r.tell(uid)
		}
		c.end(nil)
	})
}

// bury marks containers as terminated that were running when the machine crashed.
func (r *Runtime) bury(now sim.Wall) {
	r.ended = nil
	for _, p := range r.sortedPods() {
		for _, c := range p.containers {
			c.onStart, c.onEnd = nil, nil
			c.endProgram()
			if c.State == Running {
				c.endsBy(EndedByFault)
				c.exit(now, ExitUnknown, ReasonUnknown)
				c.ended = r.lostAt
			}
		}
		for _, s := range p.sandboxes {
			r.stopSandbox(p, s)
		}
	}
}

// killAll kills all running and starting containers.
func (r *Runtime) killAll(now sim.Wall) {
	for _, p := range r.sortedPods() {
		for _, c := range p.containers {
			if c.onStart != nil {
				c.onStart(ErrUnavailable)
				c.onStart = nil
				c.endProgram()
			}
			if c.State == Running {
				c.endsBy(EndedByFault)
				c.exit(now, ExitKilled, ReasonError)
			}
		}
	}
}

// identifier returns a new ID of 64 hexadecimal digits.
func (r *Runtime) identifier(kind string, uid types.UID, detail string) string {
	r.ids++
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%s/%s/%d", r.machine.Name(), kind, uid, detail, r.ids))
	return hex.EncodeToString(sum[:])
}
