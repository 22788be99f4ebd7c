package runtime

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/sim/host"
)

// Main is a Program that decides when its container ends, by calling Server.End. Its methods are called in its process.
type Main interface {
	Program
	Built
	// Begin is called when the container runs.
	Begin()
	// Terminate is SIGTERM.
	Terminate()
}

// SetMains makes containers run programs. find is asked once for each image, and returns nil if the image has none.
func (c *Catalogue) SetMains(find func(image string) func(*host.Process, *Server) Program) {
	c.findMain, c.mains = find, map[string]*Image{}
}

// withMain returns the behaviour of an image that has a Main, or nil.
func (c *Catalogue) withMain(name string) *Image {
	image, known := c.mains[name]
	if known {
		return image
	}
	if program := c.findMain(name); program != nil {
		described, _ := c.described(name)
		image = new(*described)
		image.Program, image.Idle, image.Observed = program, false, false
		if image.RunFor == 0 {
			image.RunFor = -1
		}
	}
	c.mains[name] = image
	return image
}

// tellMain calls a method of the container's Main, and reports whether there is one.
func (n *container) tellMain(method func(Main)) bool {
	m, ok := n.program.(Main)
	if ok {
		n.slot.process.After(0, func() { method(m) })
	}
	return ok
}

// PodUID returns the UID of the container's pod.
func (s *Server) PodUID() types.UID { return s.pod.uid }

// End makes the container exit at this instant.
func (s *Server) End(exitCode int32) {
	n, shims := s.container, s.runtime.shims
	if n.killAt == 0 {
		n.endsBy(EndedByProgram)
	}
	shims.After(0, func() { n.exit(shims.Wall(), exitCode, reasonOf(exitCode)) })
}
