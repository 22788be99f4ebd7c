package kubelet

import (
	"errors"
	"fmt"
	"time"

	imagereference "github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Errors if an image is not available.
var (
	errImagePull        = errors.New("ErrImagePull")
	errImagePullBackOff = errors.New("ImagePullBackOff")
	errImageNeverPull   = errors.New("ErrImageNeverPull")
	errInvalidImage     = errors.New("InvalidImageName")
)

// puller makes images available on the node. It pulls one image at a time unless the kubelet is configured otherwise.
type puller struct {
	kubelet  *Kubelet
	backoff  *backoff
	previous map[string]string   // the error of the last pull, by back-off key
	limiter  *client.TokenBucket // nil means no limit
	queue    []*pull
	running  int
}

// pull is a queued pull request.
type pull struct {
	image string
	path  sim.Path
	done  func(took time.Duration, bytes int64, err error)
}

func newPuller(k *Kubelet) puller {
	p := puller{kubelet: k, backoff: newBackoff(imageBackoff, imageBackoffMax), previous: map[string]string{}}
	if qps := k.settings.RegistryPullQPS; qps > 0 {
		p.limiter = client.NewTokenBucket(k.process, int64(qps)*1000, k.settings.RegistryBurst)
	}
	return p
}

// ensure makes the container's image available on the node, according to its pull policy.
func (p *puller) ensure(pod *corev1.Pod, c *corev1.Container, done func(podstatus.Reason, error)) {
	k := p.kubelet
	if _, err := imagereference.ParseNormalizedNamed(c.Image); err != nil {
		message := fmt.Sprintf("Failed to apply default image tag %[1]q: couldn't parse image name %[1]q: %[2]v", c.Image, err)
		k.recordBadImage(pod, c, "the name is invalid")
		k.containerEvent(pod, c, corev1.EventTypeWarning, "InspectFailed", message)
		done(podstatus.Reason{Err: errInvalidImage.Error(), Message: message}, errInvalidImage)
		return
	}
	present := k.runtime.HasImage(c.Image)
	switch {
	case present && c.ImagePullPolicy != corev1.PullAlways:
		k.containerEvent(pod, c, corev1.EventTypeNormal, "Pulled",
			fmt.Sprintf("Container image %q already present on machine and can be accessed by the pod", c.Image))
		done(podstatus.Reason{}, nil)
	case c.ImagePullPolicy == corev1.PullNever:
		message := fmt.Sprintf("Container image %q is not present with pull policy of Never", c.Image)
		k.recordBadImage(pod, c, "it is not on the node, and imagePullPolicy is Never")
		k.containerEvent(pod, c, corev1.EventTypeWarning, "ErrImageNeverPull", message)
		done(podstatus.Reason{Err: errImageNeverPull.Error(), Message: message}, errImageNeverPull)
	default:
		p.pull(pod, c, done)
	}
}

func (p *puller) pull(pod *corev1.Pod, c *corev1.Container, done func(podstatus.Reason, error)) {
	k := p.kubelet
	key := string(pod.UID) + "_" + c.Image
	if p.backoff.sinceUpdate(key, k.now()) {
		message := fmt.Sprintf("Back-off pulling image %q", c.Image)
		k.containerEvent(pod, c, corev1.EventTypeNormal, "BackOff", message)
		if before := p.previous[key]; before != "" {
			message += ": " + before
		}
		done(podstatus.Reason{Err: errImagePullBackOff.Error(), Message: message}, errImagePullBackOff)
		return
	}
	delete(p.previous, key)
	k.containerEvent(pod, c, corev1.EventTypeNormal, "Pulling", fmt.Sprintf("Pulling image %q", c.Image))
	k.recordPull(pod, c)
	asked := k.now()
	p.enqueue(&pull{image: runtime.WithDefaultTag(c.Image), done: func(took time.Duration, bytes int64, err error) {
		if err != nil {
			k.recordBadImage(pod, c, err.Error())
			k.containerEvent(pod, c, corev1.EventTypeWarning, "Failed", fmt.Sprintf("Failed to pull image %q: %v", c.Image, err))
			if w := k.workers[pod.UID]; w != nil && k.minor() >= 37 {
				k.objects.checkPullSecrets(w, true)
			}
			p.backoff.next(key, k.now(), k.now())
			p.previous[key] = fmt.Sprintf("%s: %s", errImagePull, err)
			done(podstatus.Reason{Err: errImagePull.Error(), Message: err.Error()}, errImagePull)
			return
		}
		p.backoff.forget(k.now())
		k.containerEvent(pod, c, corev1.EventTypeNormal, "Pulled", fmt.Sprintf(
			"Successfully pulled image %q in %v (%v including waiting). Image size: %v bytes.", c.Image,
			took.Truncate(time.Millisecond), k.now().Sub(asked).Truncate(time.Millisecond), bytes))
		done(podstatus.Reason{}, nil)
	}})
}

func (p *puller) enqueue(q *pull) {
	q.path = p.kubelet.process.Path()
	p.queue = append(p.queue, q)
	p.next()
}

// next starts the next pull. If the rate limit is exceeded, the pull fails immediately, as upstream.
func (p *puller) next() {
	if most := p.kubelet.settings.imagePulls(); len(p.queue) == 0 || most > 0 && p.running >= most {
		return
	}
	p.running++
	q := p.queue[0]
	p.queue = p.queue[1:]
	k := p.kubelet
	k.process.Rejoin(q.path, pullQueue)
	began, start := k.now(), k.process.Path()
	finish := func(bytes int64, err error) {
		k.process.Rejoin(start, k.process.About(nil, "image", q.image))
		p.running--
		q.done(k.now().Sub(began), bytes, err)
		p.next()
	}
	if p.limiter != nil && !p.limiter.TryAccept() {
		finish(0, errors.New("pull QPS exceeded"))
		return
	}
	k.runtime.Pull(k.process, q.image, func(_ string, bytes int64, err error) {
		if err == nil {
			k.node.imagesChanged()
		}
		finish(bytes, err)
	})
}
