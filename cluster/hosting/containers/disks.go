package containers

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/hosting/volumes"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

var slowFiles = sim.FaultWait("slow operations on files")

// fuseRoundTrip is what each operation takes during a fault, because Chaos Mesh leads it through FUSE. Assumed.
const fuseRoundTrip = 50 * time.Microsecond

// errnoIO is EIO of Linux.
const errnoIO syscall.Errno = 5

// programDisks answers what one start of a built program asks of its writable volumes.
type programDisks struct {
	program *realController
	session *volumes.Session
	mounts  []*programMount
	history syncHistory
}

// programMount is a writable volume in a container.
type programMount struct {
	path, subPath string
	source        *corev1.Volume
	volume        *programVolume
	// space is what the program was last told.
	space turns.VolumeSpace
	// shared says that another program has had the same files at the same time.
	shared bool
}

func (d *programDisks) mountAt(at string) *programMount {
	if i := slices.IndexFunc(d.mounts, func(m *programMount) bool { return m.path == at }); i >= 0 {
		return d.mounts[i]
	}
	return nil
}

// receive takes an output of the kind turns.ToDisk.
func (d *programDisks) receive(o *turns.Output) {
	k, id := d.program, o.ID
	if o.Method == spaceMethod {
		k.takeSpace(o.Body)
		return
	}
	answer := func(err error) {
		var number syscall.Errno
		if err != nil && !errors.As(err, &number) {
			number = errnoIO
		}
		k.gate.Deliver(turns.Input{Kind: turns.FromDisk, ID: id, Status: int(number)})
	}
	if m := d.mountAt(o.URL); m != nil && o.Method == turns.DiskSync {
		p := d.reach(string(o.Body), false)
		m.volume.disk.Flush(int64(o.Status), func(durable bool, err error) {
			p.fire(p.during, struckSyncDelay, func() {
				d.session.FinishSync(id, durable)
				p.fire(p.after, 0, func() { answer(err) })
			})
		})
		return
	}
	if o.Method == turns.DiskRenamed {
		p := d.reach(o.URL, true)
		p.fire(p.after, 0, func() {
			if id != 0 {
				answer(nil)
			}
		})
		return
	}
	delay, err := k.server.IO(o.Method, o.URL)
	k.process.For(slowFiles).After(delay+fuseRoundTrip, func() { answer(err) })
}

// tell sends the program news about its volumes, from any process.
func (d *programDisks) tell(in turns.Input) {
	in.Kind = turns.FromDisk
	if k := d.program; k.Running {
		k.process.After(0, func() { k.gate.Deliver(in) })
	}
}

// followSpace tells the running programs which of their volumes have grown, or have become full or free.
func (run *Runner) followSpace() {
	for _, k := range run.starts {
		if !k.Running {
			continue
		}
		for _, m := range k.disks.mounts {
			if space := k.spaceOf(m); space != m.space {
				m.space = space
				k.disks.tell(turns.Input{Status: turns.DiskSpace, URL: m.path, Data: space.Encode()})
			}
		}
	}
}

// sharedPaths returns the mounts whose files another program has had at the same time.
func (d *programDisks) sharedPaths() (paths []string) {
	for _, m := range d.mounts {
		if m.shared {
			paths = append(paths, m.path)
		}
	}
	return paths
}

// ProgramFiles are the files of a running program from fauxkube build.
type ProgramFiles struct{ disks *programDisks }

// FilesOfProgram returns nil unless a built program runs in a container.
func (run *Runner) FilesOfProgram(pod *corev1.Pod, container string) *ProgramFiles {
	for _, k := range run.starts {
		if k.Running && k.Exit == nil && k.pod.UID == pod.UID && k.Container == container {
			return &ProgramFiles{&k.disks}
		}
	}
	return nil
}

// Check returns an error unless faults can affect some methods, as Chaos Mesh names them, of the volume at a path.
func (f *ProgramFiles) Check(mountPath string, methods []string) error {
	if k := f.disks.program; f.disks.mountAt(path.Clean(mountPath)) == nil {
		return fmt.Errorf("container %s of pod %s mounts no writable volume at %s", k.Container, api.KeyOf(k.pod), mountPath)
	}
	for _, method := range methods {
		if !slices.Contains(turns.FileMethods, strings.ToLower(method)) {
			return fmt.Errorf("the method %s is not simulated for a built program: want %s", method, strings.Join(turns.FileMethods, ", "))
		}
	}
	return nil
}

// Inject applies a fault until lift is called or the container ends. The program gets EIO unless the error is a syscall.Errno of Linux.
func (f *ProgramFiles) Inject(fault *runtime.IOFault) (lift func()) {
	k := f.disks.program
	end := k.cluster.PodHost(k.pod.Spec.NodeName).Runtime.InjectIO(k.pod.UID, k.Container, fault)
	f.disks.tell(turns.Input{Status: turns.DiskFaultBegins})
	return func() {
		end()
		f.disks.tell(turns.Input{Status: turns.DiskFaultEnds})
	}
}
