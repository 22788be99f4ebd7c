package kubelet

import (
	"fmt"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// hookTrip is the assumed time until the request of a hook arrives. A program that listens at once is thus ready for postStart.
	hookTrip = 10 * time.Millisecond
	// longestHook stands for the lack of a time-out.
	longestHook = 24 * time.Hour
)

// callBuilt sends the request of a hook to the container's built program, and waits for any response. If HTTPS fails, it tries HTTP, as
// runHTTPHandler in pkg/kubelet/lifecycle does.
func (h *hook) callBuilt(get corev1.HTTPGetAction) {
	k, spec := h.worker.kubelet, &h.worker.pod.Spec
	program := k.runtime.Handle(h.worker.uid, h.id).Built()
	if program == nil {
		h.failRequest("connection refused")
		return
	}
	if !program.ListensAt(portNumber(h.container, get.Port)) && len(spec.Containers)+len(spec.InitContainers) > 1 {
		k.runtime.Catalogue().AssumeHook(h.container.Image) // The port may be that of another container.
		h.end("")
		return
	}
	url, header := k.httpRequestOf(&get, portAddress(h.container, "", k.runtime.Status(h.worker.uid).IP(), get.Port), "lifecycle")
	incarnation := k.process.Incarnation()
	h.watchContainer()
	program.Get(url, header, longestHook, func(status int, err error) {
		if k.process.Incarnation() != incarnation || h.done == nil {
			return
		}
		h.next(0, func() {
			switch {
			case status == 0 && get.Scheme == corev1.URISchemeHTTPS:
				get.Scheme = corev1.URISchemeHTTP
				h.callBuilt(get)
			case status == 0:
				h.failRequest(fmt.Sprintf("Get %q: %v", url, err))
			case get.Scheme != h.handler.HTTPGet.Scheme && status == http.StatusBadRequest: // The port does speak TLS.
				h.failRequest("no response over HTTPS")
			default:
				h.end("")
			}
		})
	})
}

// watchContainer ends the hook within a second after its container, which then sends no response.
func (h *hook) watchContainer() {
	if !h.worker.kubelet.runtime.Runs(h.worker.uid, h.id) {
		h.failRequest("EOF")
		return
	}
	h.next(time.Second, h.watchContainer)
}

func (h *hook) failRequest(why string) {
	h.end(fmt.Sprintf("HTTP lifecycle hook (%s)%s %s", h.handler.HTTPGet.Path, h.failed(), why))
}
