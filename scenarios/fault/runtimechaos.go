package fault

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const runtimeChaosExample = `
apiVersion: fauxkube.dev/v1alpha1
kind: RuntimeChaos
metadata: {name: no-registry}
spec: {action: image-pull-error, mode: all, images: ["registry.example.com/*"], duration: 5m}
`

// defaultPullDelay is the default delay of image-pull-slow: that of an image of 6 GB at 100 MB/s.
const defaultPullDelay = time.Minute

// crashAfter is how long a container runs in a crash-loop.
const crashAfter = time.Second

// RuntimeChaos acts on the container runtimes of nodes.
//
//	image-pull-error  pulls fail
//	image-pull-slow   pulls take longer
//	start-error       containers are created, but don't start
//	crash-loop        running containers exit with code 1, and new ones one second after their start
//	liveness-failure  liveness probes fail, although the programs work
//	oom-kill          running containers are killed once, because the node has no memory left
//	hang              containerd doesn't answer
type RuntimeChaos struct {
	Action   string          `json:"action"`
	Mode     string          `json:"mode,omitempty" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value    string          `json:"value,omitempty"`
	Selector Selector        `json:"selector,omitempty"`
	Duration format.Duration `json:"duration,omitempty"`
	// Images are patterns of the images that are affected, such as registry.example.com/*; none means all.
	Images []string `json:"images,omitempty"`
	// Delay is how much longer pulls take with image-pull-slow.
	Delay format.Duration `json:"delay,omitempty"`

	choice choice
}

func parseRuntimeChaos(d *document) (Spec, error) {
	r := &RuntimeChaos{}
	if err := d.decode(r); err != nil {
		return nil, err
	}
	switch {
	case r.Action == "hang" && len(r.Images) > 0:
		return nil, d.fail("spec.images", "not valid with action hang, which affects everything on a node")
	case r.Action == "oom-kill" && r.Duration != 0:
		return nil, d.fail("spec.duration", "oom-kill happens once")
	case r.Action == "liveness-failure" && r.Duration == 0: // The run could end between two kills, when all looks well.
		return nil, d.fail("spec.duration", "liveness-failure requires it; for probes that always fail, use failProbes of the image")
	case r.Action != "image-pull-slow" && r.Delay != 0:
		return nil, d.fail("spec.delay", "only valid with action image-pull-slow")
	}
	for _, pattern := range r.Images {
		if _, err := path.Match(pattern, ""); err != nil {
			return nil, d.fail("spec.images", "%q: %v", pattern, err)
		}
	}
	var err error
	if r.choice, err = d.parseChoice("spec.mode", r.Mode, r.Value); err != nil {
		return nil, err
	}
	return r, r.Selector.check(d, "spec.selector")
}

// affects reports whether an image matches, with or without its tag. A star also stands for slashes.
func (r *RuntimeChaos) affects(image string) bool {
	flat := func(name string) string { return strings.ReplaceAll(name, "/", "\x00") }
	name := runtime.Plain(image)
	return len(r.Images) == 0 || slices.ContainsFunc(r.Images, func(pattern string) bool {
		pattern = flat(runtime.Plain(pattern))
		whole, _ := path.Match(pattern, flat(name))
		untagged, _ := path.Match(pattern, flat(runtime.Repository(name)))
		return whole || untagged
	})
}

func (r *RuntimeChaos) inject(i *injection) error {
	names, err := i.machines(&r.Selector, r.choice)
	if err != nil {
		return err
	}
	for _, name := range names {
		node, err := i.kubelet(name)
		if err != nil {
			return err
		}
		r.act(i, node)
	}
	if len(i.done.Victims) == 0 {
		return fmt.Errorf("no container runs on %s that could be killed", strings.Join(names, ", "))
	}
	return nil
}

func (r *RuntimeChaos) act(i *injection, node *kubelet.Node) {
	name := node.Machine.Name()
	change := func(what string, o runtime.Occasion, change func(image *runtime.Image)) {
		f := &runtime.Fault{Images: r.affects, Change: change, Probes: o == runtime.Probing}
		why := map[runtime.Occasion]string{
			runtime.Pulling: "no such image was pulled meanwhile", runtime.Creating: "no container of such an image was created meanwhile",
			runtime.Probing: "no container of such an image had a liveness probe meanwhile",
		}[o]
		i.hit(what+" on "+name, waitsFor(func() bool { return f.Met(o) > 0 }, "%s", why), node.Runtime.Inject(f))
	}
	switch r.Action {
	case "image-pull-error":
		change("pulls fail", runtime.Pulling, func(image *runtime.Image) {
			image.PullError = "failed to resolve image: unexpected status from HEAD request: 503 Service Unavailable"
		})
	case "image-pull-slow":
		delay := time.Duration(r.Delay)
		if delay == 0 {
			delay = defaultPullDelay
		}
		change("pulls are slow", runtime.Pulling, func(image *runtime.Image) { image.PullDelay += delay })
	case "start-error":
		change("containers do not start", runtime.Creating, func(image *runtime.Image) {
			image.StartError = "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process"
		})
	case "crash-loop":
		change("containers crash", runtime.Creating, func(image *runtime.Image) {
			image.RunFor, image.ExitCode, image.Crashes, image.OOMKilled, image.Idle = crashAfter, 1, 0, false, false
		})
		if len(node.Runtime.KillImages(r.affects, 1, runtime.ReasonError)) > 0 {
			i.done.evidence = append(i.done.evidence, atOnce)
		}
	case "liveness-failure":
		change("liveness probes fail", runtime.Probing, func(image *runtime.Image) { image.FailLiveness = true })
	case "oom-kill":
		for _, killed := range node.Runtime.KillImages(r.affects, runtime.ExitKilled, runtime.ReasonOOMKilled) {
			i.hit("container "+killed+" on "+name+" killed for lack of memory", atOnce, nil)
		}
	case "hang":
		i.process(node.Runtime.Daemon(), "pause")
	default:
		panic("fault: RuntimeChaos does not implement the action " + r.Action)
	}
}
