package runtime

import (
	"slices"
)

// Fault changes how containers of some images behave on one machine, while it is in place. Containers that were created before
// are not affected.
type Fault struct {
	// Images reports whether an image is affected; nil means all.
	Images func(name string) bool
	// Change changes the behaviour.
	Change func(i *Image)
	// Probes says that it changes only the answers to liveness probes, of all running containers.
	Probes bool

	met [3]int64
}

// Occasion is why a machine looks an image up.
type Occasion int

// Occasions.
const (
	Pulling  Occasion = iota // The image is downloaded.
	Creating                 // A container is created.
	Probing                  // A container is asked whether it is alive.
)

// Met counts on how many occasions the fault has changed what the machine found.
func (f *Fault) Met(o Occasion) int64 { return f.met[o] }

// Inject puts a fault in place.
func (r *Runtime) Inject(f *Fault) (lift func()) {
	r.faults = append(r.faults, f)
	r.DisturbProbes()
	return func() {
		r.faults = slices.DeleteFunc(r.faults, func(other *Fault) bool { return other == f })
	}
}

// lookup returns how containers of an image behave on this machine.
func (r *Runtime) lookup(name string, of Workload, command *Command, o Occasion) *Image {
	image := r.config.Catalogue.Behaviour(name, of, command)
	for _, f := range r.faults {
		if f.Probes == (o == Probing) && (f.Images == nil || f.Images(name)) {
			f.met[o]++
			changed := *image
			f.Change(&changed)
			image = &changed
		}
	}
	return image
}

// KillImages terminates the running containers of some images, and returns them as namespace/pod/container.
func (r *Runtime) KillImages(images func(name string) bool, exitCode int32, reason string) (killed []string) {
	for _, p := range r.sortedPods() {
		for _, c := range p.containers {
			if c.State == Running && images(c.Image) {
				c.endsBy(EndedByFault)
				c.exit(r.shims.Wall(), exitCode, reason)
				killed = append(killed, p.key+"/"+c.Name)
			}
		}
	}
	return killed
}

// SetForeignFiles says how much of the disk is taken by files that belong to no container or image, such as a log of the system. The
// kubelet must be told.
func (r *Runtime) SetForeignFiles(bytes int64) { r.foreignBytes = bytes }
