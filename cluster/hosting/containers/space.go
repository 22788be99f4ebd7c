package containers

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/kubelet/eviction"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

const (
	// spaceMethod is the Method of an output of the kind turns.ToDisk whose body is a runtime.Files in JSON. No guest sends it itself.
	spaceMethod = "space"
	// spacePeriod is the least time between two measurements. The kubelet looks every ten seconds.
	spacePeriod = time.Second
)

// spaceWatch adds the space of a program's files to its replies, so that a replay has it too.
type spaceWatch struct {
	turns.Guest
	program *realController
	// readsLayer says that the pod limits its ephemeral storage. given is the space of the files that the container has begun with.
	readsLayer bool
	given      int64
	// due is the earliest time of the next measurement, and last the result of the previous one.
	due  time.Duration
	last runtime.Files
}

// watchSpace returns the guest as it is unless its files count against a limit.
func (k *realController) watchSpace(g turns.Guest) turns.Guest {
	if !eviction.HasLimits(k.pod) && (k.memoryLimit().IsZero() || !slices.ContainsFunc(k.disks.mounts, (*programMount).takesMemory)) {
		return g
	}
	w := &spaceWatch{Guest: g, program: k}
	if _, w.readsLayer = resource.PodLimits(k.pod, resource.PodResourcesOptions{})[corev1.ResourceEphemeralStorage]; w.readsLayer {
		w.given = k.disks.session.LayerBytes()
	}
	return w
}

func (m *programMount) takesMemory() bool {
	return m.source.EmptyDir != nil && m.source.EmptyDir.Medium == corev1.StorageMediumMemory
}

// Step implements turns.Guest.
func (w *spaceWatch) Step(t *turns.Turn) (*turns.Reply, error) {
	own, err := w.Guest.Step(t)
	if err != nil || t.Last {
		return own, err
	}
	reply := *own
	if t.At < w.due && reply.Exit == nil {
		reply.Next = min(reply.Next, w.due) // The program may never need another turn.
		return &reply, nil
	}
	w.due = t.At + spacePeriod
	if files := w.measure(); !reflect.DeepEqual(files, w.last) {
		w.last = files
		body, _ := json.Marshal(files) // It has only numbers and strings.
		reply.Outputs = append(slices.Clip(reply.Outputs), turns.Output{Kind: turns.ToDisk, Method: spaceMethod, Body: body})
	}
	return &reply, nil
}

func (w *spaceWatch) measure() (files runtime.Files) {
	k := w.program
	if w.readsLayer {
		files.LayerBytes = max(k.disks.session.LayerBytes()-w.given, 0)
	}
	var counted []*programVolume
	for _, m := range k.disks.mounts {
		switch {
		case m.source.EmptyDir == nil || slices.Contains(counted, m.volume):
		case m.takesMemory():
			files.MemoryBytes += m.volume.files.BytesWrittenBy(k.disks.session)
		case !m.volume.inMemory:
			files.Volumes = append(files.Volumes, runtime.VolumeUsage{Name: m.source.Name, Bytes: k.bytesIn(m.source.Name)})
		}
		counted = append(counted, m.volume)
	}
	return files
}

// bytesIn returns the space that a volume of the pod takes, including the parts that have a subPathExpr.
func (k *realController) bytesIn(volume string) (bytes int64) {
	for key, v := range k.runner.programVolumesOf() { //sim:unordered commutative sum
		if key.owner == k.pod.UID && key.name == volume {
			bytes += v.files.Bytes()
		}
	}
	return bytes
}

// takeSpace passes the body of an output with spaceMethod to the container runtime.
func (k *realController) takeSpace(body []byte) {
	var files runtime.Files
	if err := json.Unmarshal(body, &files); err != nil {
		k.cluster.Simulation.Stop(fmt.Errorf("the recorded space of the files of %s: %w", k.Controller, err))
		return
	}
	k.server.SetFiles(files)
}
