package runtime

import (
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Built is a real program with listeners and files of its own.
type Built interface {
	// ListensAt reports whether it accepts connections from outside of its pod at a TCP port.
	ListensAt(port int32) bool
	// ListensOnLoopback reports whether it has listened at a TCP port of a loopback address.
	ListensOnLoopback(port int32) bool
	// ServeAt replaces Program.Serve for requests on a connection.
	ServeAt(port int32, request any, reply func(answer any, sizeBytes int))
	// Get sends it an HTTP probe, or a gRPC probe for grpc://ADDRESS/SERVICE. done is called at most once, in the program's process.
	Get(url string, header http.Header, timeout time.Duration, done func(status int, err error))
	// Remount says that the kubelet has written a volume.
	Remount(pod *corev1.Pod, volume string)
}

func (n *container) built() Built {
	b, _ := n.program.(Built)
	return b
}

// refuses reports whether the container has a built program that does not listen at a port.
func (n *container) refuses(port int32) bool {
	b := n.built()
	return b != nil && !b.ListensAt(port)
}

// Refuses reports whether the container has a built program that does not listen at a port.
func (s *Server) Refuses(port int32) bool { return s.container.refuses(port) }

// PassToBuilt passes a request on a connection to the container's built program, and reports whether there is one.
// reply gets an answer or an error. It is not called if the container ends first.
func (s *Server) PassToBuilt(e Exchange, reply func(answer any, sizeBytes int)) bool {
	b := s.container.built()
	if b == nil || e.TargetPort() == noConnection {
		return false
	}
	b.ServeAt(e.TargetPort(), e.Content(), func(answer any, sizeBytes int) {
		if _, isResponse := answer.(*HTTPAnswer); isResponse {
			s.responded = true
		}
		reply(answer, sizeBytes)
	})
	return true
}

// handlesCall reports whether the container's program gets a call, in place of a described answer.
func (n *container) handlesCall(c *HTTPCall) bool {
	_, isProxy := n.program.(Proxy)
	return n.built() != nil || isProxy && !n.answersAt(c.Port())
}

// Built returns the container's program if it is a built one.
func (h Handle) Built() Built {
	if h.container == nil {
		return nil
	}
	return h.container.built()
}

// Probed records whether a built program has passed the latest probe that reached it.
func (h Handle) Probed(probe Probe, passed bool) {
	if s := h.container.server; s != nil {
		s.failed[probe] = !passed
	}
}

// Remount tells the built programs of a pod that a volume has been written.
func (r *Runtime) Remount(pod *corev1.Pod, volume string) {
	for _, s := range r.slots {
		if n := s.container; n != nil && n.uid == pod.UID && n.built() != nil {
			n.built().Remount(pod, volume)
		}
	}
}
