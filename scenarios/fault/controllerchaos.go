package fault

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

const controllerChaosExample = `
apiVersion: fauxkube.dev/v1alpha1
kind: ControllerChaos
metadata: {name: half-done}
spec: {action: kill-after-write, resources: [configmaps], afterWrites: 2}
`

// ControllerChaos acts on real controllers (package cluster/foreign), also on those that start later.
//
//	kill              the containers are killed at once
//	kill-after-write  a container is killed when a write has taken effect, before it learns of that
//	lose-answer       a write takes effect, and its connection is reset, at once or after the delay
//	refuse-write      a write that would succeed has no effect, and is answered with the status 500
//	freeze-watch      changes arrive when the fault ends
//	delay-watch       every change arrives later
//	miss-changes      changes never arrive: when the fault ends, the watches end with 410 Gone, and the controller lists again
//	stale-restart     the containers are killed after the delay, and then read from a cache that stopped when the fault began
//	delay-locks       goroutines of built programs sleep for up to the delay before they use a mutex or a channel
type ControllerChaos struct {
	Action string `json:"action"`
	// Image is that under which the controller is registered, or kube-controller-manager or kube-scheduler for a real program of the
	// control plane. None means all controllers in pods; if there are none, it means the control plane's programs.
	Image string `json:"image,omitempty"`
	// Resources are names such as pods or widgets.example.com. None means all, except for writes of Leases and Events.
	Resources []string `json:"resources,omitempty"`
	// AfterWrites is the number of the successful write that is hit, counted from the beginning of the fault. The default is 1.
	AfterWrites int `json:"afterWrites,omitempty" jsonschema:"minimum=1,maximum=1000000"`
	// Percent is the chance of each write to be hit during Duration. Without it, only one write is hit.
	// With delay-locks, it is the chance of each use of a mutex or a channel, and 25 by default.
	Percent  int             `json:"percent,omitempty" jsonschema:"minimum=1,maximum=100"`
	Delay    format.Duration `json:"delay,omitempty"`
	Duration format.Duration `json:"duration,omitempty"`
}

var controllerActions = map[string]proxy.Action{
	"kill": proxy.Kill, "kill-after-write": proxy.KillAfterWrite, "lose-answer": proxy.LoseAnswer,
	"freeze-watch": proxy.FreezeWatch, "delay-watch": proxy.DelayWatch, "miss-changes": proxy.MissChanges,
	"stale-restart": proxy.StaleRestart,
	"refuse-write":  proxy.RefuseWrite,
}

func (c *ControllerChaos) is(actions ...proxy.Action) bool {
	return slices.Contains(actions, controllerActions[c.Action])
}

func (c *ControllerChaos) hitsWrite() bool {
	return c.is(proxy.KillAfterWrite, proxy.LoseAnswer, proxy.RefuseWrite)
}

func parseControllerChaos(d *document) (Spec, error) {
	c := &ControllerChaos{}
	if err := d.decode(c); err != nil {
		return nil, err
	}
	if c.Action == delayLocks {
		return c, c.checkLockDelay(d)
	}
	needsDelay := c.is(proxy.DelayWatch, proxy.StaleRestart)
	switch {
	case needsDelay && c.Delay == 0:
		return nil, d.fail("spec.action", "%s requires spec.delay", c.Action)
	case !needsDelay && !c.is(proxy.LoseAnswer) && c.Delay != 0:
		return nil, d.fail("spec.delay", "only valid with the actions delay-locks, delay-watch, stale-restart and lose-answer")
	case !c.hitsWrite() && c.AfterWrites != 0:
		return nil, d.fail("spec.afterWrites", "only valid with the actions kill-after-write, lose-answer and refuse-write")
	case c.Percent != 0 && (!c.hitsWrite() || c.AfterWrites != 0 || c.Duration == 0):
		return nil, d.fail("spec.percent", "only valid with the actions that hit a write, with spec.duration, and without spec.afterWrites")
	case c.is(proxy.Kill) && c.Duration != 0:
		return nil, d.fail("spec.duration", "kill happens once")
	case c.is(proxy.Kill) && len(c.Resources) > 0:
		return nil, d.fail("spec.resources", "not valid with kill; see kill-after-write")
	case c.is(proxy.FreezeWatch, proxy.MissChanges, proxy.StaleRestart) && c.Duration == 0:
		return nil, d.fail("spec.action", "%s requires spec.duration", c.Action)
	case c.is(proxy.StaleRestart) && c.Duration <= c.Delay:
		return nil, d.fail("spec.duration", "must be longer than spec.delay: the cache catches up after the restart")
	}
	for _, name := range c.Resources {
		if len(validation.IsDNS1123Subdomain(name)) > 0 {
			return nil, d.fail("spec.resources", "%q is not a resource: want names such as pods or widgets.example.com", name)
		}
	}
	return c, nil
}

func (c *ControllerChaos) inject(i *injection) error {
	if c.Action == delayLocks {
		return c.delayLocks(i)
	}
	image, images := c.Image, i.Cluster.Containers().RegisteredControllers()
	for _, p := range i.Cluster.Containers().Programs() {
		if c.Image == string(p.Component) && !slices.Contains(images, c.Image) { // As in WatchChaos.
			image = p.Component.Program()
		}
		images = append(images, p.Component.Program())
	}
	switch {
	case len(images) == 0:
		return errors.New("no real controller runs without --program or --control-plane; see fauxkube help controllers")
	case image != "" && !slices.Contains(images, image):
		return fmt.Errorf("no real controller has the image %q: want one of %s", c.Image, strings.Join(images, ", "))
	case c.is(proxy.StaleRestart) && len(i.Cluster.APIServerProcesses()) < 2:
		return errors.New("there is only one API server, so none can be behind what the controller has seen")
	}
	f := &proxy.Fault{Action: controllerActions[c.Action], Image: image, Resources: c.Resources, Delay: time.Duration(c.Delay)}
	if c.hitsWrite() {
		i.actsLater, f.AfterWrites = true, max(c.AfterWrites, 1)
		f.Strikes = func(e *proxy.Event) {
			i.acts()(&i.done)
			i.run().Note("that is when it " + DescribeWrite(e))
		}
	}
	if c.Percent > 0 {
		f.Next = distances(i.draws, c.Percent)
		f.AfterWrites = f.Next()
	}
	lift := i.Cluster.Containers().DisturbControllers(f)
	if c.Duration == 0 && !c.is(proxy.DelayWatch) {
		lift = nil // It happens once, and nothing remains.
	}
	what, e := c.describe(f)
	i.hit(what, e, lift)
	return nil
}

// distances returns how far the next hit is away, if each write has a chance of some percent.
func distances(d draws, percent int) (next func() int) {
	var writes uint64
	return func() int {
		before := writes
		for writes++; sim.Mix(d.key, writes)%100 >= uint64(percent); {
			writes++
		}
		return int(writes - before)
	}
}

// describe says what the fault does, and how to tell whether it has.
func (c *ControllerChaos) describe(f *proxy.Fault) (string, evidence) {
	who, of := cmp.Or(c.Image, "the controller"), ""
	if len(c.Resources) > 0 {
		of = " of " + strings.Join(c.Resources, ", ")
	}
	first, which := f.AfterWrites, fmt.Sprintf("write %d", f.AfterWrites)
	hasHit := func() bool { return f.Writes >= first }
	wrote := func() string {
		return waitsFor(hasHit, "%s has made only %d of %d writes%s", who, f.Writes, first, of)()
	}
	if c.Percent > 0 {
		which = fmt.Sprintf("%d %% of its writes", c.Percent)
		wrote = func() string {
			return waitsFor(hasHit, "%s has made %d writes%s, and none of them was hit", who, f.Writes, of)()
		}
	}
	withheld := waitsFor(func() bool { return f.Changes > 0 }, "no change%s was to be told to %s meanwhile", of, who)
	killed := waitsFor(func() bool { return f.Kills > 0 }, "%s was not running", who)
	switch f.Action {
	case proxy.KillAfterWrite:
		return fmt.Sprintf("%s is killed after %s%s", who, which, of), wrote
	case proxy.LoseAnswer:
		if c.Delay > 0 {
			return fmt.Sprintf("%s gets no answer to %s%s, and an error after %v", who, which, of, c.Delay), wrote
		}
		return fmt.Sprintf("%s gets no answer to %s%s", who, which, of), wrote
	case proxy.RefuseWrite:
		return fmt.Sprintf("%s is refused %s%s", who, which, of), wrote
	case proxy.FreezeWatch:
		return fmt.Sprintf("%s is not told of changes%s for now", who, of), withheld
	case proxy.DelayWatch:
		return fmt.Sprintf("%s is told of changes%s %v late", who, of, c.Delay), withheld
	case proxy.MissChanges:
		return fmt.Sprintf("%s misses changes%s, and then lists again", who, of), withheld
	case proxy.StaleRestart:
		listed := waitsFor(func() bool { return f.Lists > 0 }, "after its restart, %s made no list%s with resourceVersion=0, and no other may be stale", who, of)
		return fmt.Sprintf("%s restarts in %v, and lists the state%s of now", who, c.Delay, of), func() string { return cmp.Or(killed(), listed()) }
	}
	return who + " is killed", killed
}

// DescribeWrite says what a write of a real controller does, such as "updates the status of widget/default/a".
func DescribeWrite(e *proxy.Event) string {
	r, name := e.Request, e.Request.Name
	for _, o := range []api.Object{e.Object, r.Object} {
		if name == "" && o != nil {
			name = cmp.Or(o.GetName(), o.GetGenerateName()+"*")
		}
	}
	verb := map[api.Verb]string{api.VerbCreate: "creates", api.VerbUpdate: "updates", api.VerbPatch: "patches"}[r.Verb]
	if verb = cmp.Or(verb, "deletes"); r.Subresource != "" {
		verb += " the " + r.Subresource + " of"
	}
	return verb + " " + r.Resource.ObjectName(r.Namespace, cmp.Or(name, "*"))
}
