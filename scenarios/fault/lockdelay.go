package fault

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// delayLocks is the action of ControllerChaos that acts within a program, and not on its use of the API.
const delayLocks = "delay-locks"

// usualLockPercent is enough to make the revisions of etcd 3.5.0 diverge (etcd's issue 13766).
const usualLockPercent = 25

func (c *ControllerChaos) checkLockDelay(d *document) error {
	switch {
	case c.Delay <= 0 || c.Duration <= 0:
		return d.fail("spec.action", "%s requires spec.delay and spec.duration", delayLocks)
	case c.AfterWrites != 0:
		return d.fail("spec.afterWrites", "not valid with %s", delayLocks)
	case len(c.Resources) > 0:
		return d.fail("spec.resources", "not valid with %s", delayLocks)
	}
	return nil
}

func (c *ControllerChaos) delayLocks(i *injection) error {
	images := i.Cluster.Containers().RegisteredControllers()
	switch {
	case len(images) == 0:
		return errors.New(delayLocks + " needs a program from fauxkube build, given with --program")
	case c.Image != "" && !slices.Contains(images, c.Image):
		return fmt.Errorf("no built program has the image %q: want one of %s", c.Image, strings.Join(images, ", "))
	}
	who, percent := cmp.Or(c.Image, strings.Join(images, ", ")), cmp.Or(c.Percent, usualLockPercent)
	fault := i.Cluster.Containers().DelayLocks(c.Image, percent, c.Delay.Duration())
	what := fmt.Sprintf("%d %% of the uses of mutexes and channels in %s are up to %v late", percent, who, c.Delay)
	i.hit(what, waitsFor(fault.HasHit, "no use of a mutex or a channel in %s was hit meanwhile", who), fault.Lift)
	return nil
}
