package topology

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// defaultPoolKeepAlive is maxLifetime of HikariCP.
const defaultPoolKeepAlive = format.Duration(30 * time.Minute)

// activities has the values of madeBy and neededBy.
var activities = map[string]requests.Activities{
	"requests": requests.Serving, "start": requests.Starting,
	"startupProbe": requests.StartupProbe, "readinessProbe": requests.ReadinessProbe, "livenessProbe": requests.LivenessProbe,
}

// ConnectsUnasked reports whether an application opens connections even if it gets no requests.
func ConnectsUnasked(a format.Application) bool {
	return a.Peers != nil || slices.ContainsFunc(a.Calls, func(c format.Call) bool {
		return c.Pool != nil || activitiesOf(api.Deref(c.MadeBy, nil))&^requests.Serving != 0
	})
}

func activitiesOf(names []string) (all requests.Activities) {
	for _, name := range names {
		all |= activities[name]
	}
	return all
}

// callOf returns one of an application's calls.
func callOf(given format.Call, report reporter) requests.Call {
	if given.Pool != nil {
		given.KeepAlive = cmp.Or(given.KeepAlive, new(defaultPoolKeepAlive))
	}
	madeBy := activitiesOf(api.Deref(given.MadeBy, []string{"requests"}))
	c := requests.Call{Target: Target(given, report), Optional: given.Optional, Checks: madeBy &^ requests.Serving}
	switch {
	case madeBy == 0:
		report("madeBy", "is empty: want requests, start or a probe")
	case madeBy&requests.Serving != 0:
		c.PPM = millionths(cmp.Or(given.Probability, 1))
	case given.Optional:
		report("optional", "has no effect unless madeBy has requests")
	case given.Probability > 0:
		report("probability", "has no effect unless madeBy has requests")
	}
	if given.Pool != nil {
		setPool(&c, given.Pool, report)
	}
	return c
}

func setPool(c *requests.Call, given *format.ConnectionPool, report reporter) {
	c.PoolMax, c.PoolMin = given.Max, api.Deref(given.Min, given.Max)
	switch {
	case c.PoolMax == 0:
		report("pool.max", "is missing: want the largest number of connections")
	case c.PoolMin > c.PoolMax:
		report("pool.min", "%d is more than max, which is %d", c.PoolMin, c.PoolMax)
	case c.KeepAlive == 0:
		report("keepAlive", "is 0s, but a pool keeps its connections: want a longer time, or no pool")
	}
}

func peersOf(given *format.Peers, report reporter) *requests.Peers {
	p := &requests.Peers{
		Host: given.Service, Port: int32(given.Port), Quorum: cmp.Or(given.AtLeast, given.MajorityOf/2+1),
		NeededBy: activitiesOf(given.NeededBy),
	}
	if given.NeededBy == nil {
		p.NeededBy = requests.ReadinessProbe | requests.Serving
	}
	switch {
	case given.Service == "":
		report("service", "is missing: want the name of the members' headless Service")
	case len(validation.IsDNS1123Subdomain(strings.TrimSuffix(given.Service, "."))) > 0:
		report("service", "%q is not a name in DNS: want one such as db or db.shop", given.Service)
	case given.Port == 0:
		report("port", "is missing: want the port at which members connect to each other")
	case given.AtLeast == 0 && given.MajorityOf == 0:
		report("majorityOf", "is missing: want majorityOf or atLeast")
	case given.AtLeast > 0 && given.MajorityOf > 0:
		report("atLeast", "cannot be combined with majorityOf")
	case p.NeededBy == 0:
		report("neededBy", "is empty: want requests or a probe")
	}
	return p
}

// waitsAtStart returns whether an application repeats the calls of its start.
func waitsAtStart(given *format.Application, report reporter) bool {
	isOfStart := func(c format.Call) bool { return activitiesOf(api.Deref(c.MadeBy, nil))&requests.Starting != 0 }
	if given.OnFailedStart != "" && !slices.ContainsFunc(given.Calls, isOfStart) {
		report("onFailedStart", "has no effect unless the madeBy of a call has start")
	}
	return given.OnFailedStart == "wait"
}
