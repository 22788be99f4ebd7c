package attachdetach

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

func exclusive(name string) *corev1.PersistentVolume {
	v := &corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}}}
	v.Name, v.Spec.CSI = name, &corev1.CSIPersistentVolumeSource{Driver: "disk", VolumeHandle: "handle"}
	return v
}

// in runs a task of a machine that has a controller.
func in(t *testing.T, run func(*sim.Task, *Controller)) {
	t.Helper()
	s := sim.New(sim.Config{})
	defer s.Close()
	done := false
	host.NewMachine(s, host.Config{Name: "m", Cores: 1}).Spawn("controller", func(p *host.Process) {
		c := New().(*Controller)
		c.env = &controller.Env{Process: p}
		c.queue = client.NewWorkQueue[string](p, "attachdetach", client.QueueConfig{})
		p.Go("test", func(t *sim.Task) {
			run(t, c)
			done = true
		})
	})
	if err := s.Run(sim.Time(time.Hour)); err != nil || !done {
		t.Fatal(err, done)
	}
}

func TestTheDriverIsLookedAtMoreAndMoreRarely(t *testing.T) {
	in(t, func(task *sim.Task, c *Controller) {
		start := c.env.Process.Monotonic()
		last, pause, looks := start, 500*time.Millisecond, 0
		err := c.await(task, exclusive("v"), attaching, func() (bool, error) {
			now := c.env.Process.Monotonic()
			if gap := now.Sub(last); gap < pause || gap > pause*11/10 {
				t.Errorf("look %d after %v, want %v and up to a tenth more", looks, gap, pause)
			}
			last, pause, looks = now, min(pause*105/100, 7*time.Second), looks+1
			return false, nil
		})
		if took := c.env.Process.Monotonic().Sub(start); took != 2*time.Minute || err == nil ||
			!strings.HasPrefix(err.Error(), "timed out waiting for external-attacher of disk CSI driver to attach volume handle") {
			t.Errorf("after %v and %d looks: %v", took, looks, err)
		}
	})
}

// An operation that failed makes the next one of its kind wait, for twice as long each time, but not one of the other kind.
func TestFailedOperationsPause(t *testing.T) {
	in(t, func(task *sim.Task, c *Controller) {
		volume := exclusive("v")
		fail := func(k kind) {
			c.begin(volume, "n", k, func(*sim.Task) error { return errors.New("no") })
			if !c.isPending(volume, "other") {
				t.Error("an exclusive volume is free for another node")
			}
			task.Sleep(0)
		}
		left := func() time.Duration { return c.operations["v"].left(c.env.Process.Monotonic()) }
		for _, pause := range []time.Duration{500 * time.Millisecond, time.Second, 2 * time.Second} {
			if fail(attaching); c.isPending(volume, "n") || left() != pause {
				t.Errorf("pending %v, pause %v, want %v", c.isPending(volume, "n"), left(), pause)
			}
			task.Sleep(pause)
		}
		fail(attaching)
		if fail(detaching); left() != 500*time.Millisecond {
			t.Errorf("the first failure of another kind pauses %v", left())
		}
	})
}
