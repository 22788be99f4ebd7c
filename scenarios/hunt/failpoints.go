package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

const (
	failpoint = "failpoint"
	// failpointPercent is the share of random plans that get up to maxFailpoints failpoints.
	failpointPercent, maxFailpoints = 20, 3
)

// failpointKinds gives failpoints their name among the kinds of faults. Plans use kindAt, because the budget depends on the site.
var failpointKinds = []faultKind{kindAt(failpoints.Find("apiserver/before-answer"))}

// frequentSnapshots are the settings with which a short run reaches the sites around snapshots. A store that runs alone
// has spec.store.snapshotEntries instead.
var frequentSnapshots = []string{"etcd.snapshot-count=20", "etcd.snapshot-catchup-entries=10"}

// kindAt returns the kind of fault that arms a site. It takes as much from the budget as killing the site's program does.
func kindAt(site *failpoints.Site) faultKind {
	k := faultKind{name: failpoint, takes: nothing, hits: onControlPlane, shortest: 30 * second, longest: 2 * minute}
	switch site.Program {
	case "etcd":
		k.takes, k.hits = aHost, onStore
	case "kube-apiserver":
		k.takes = aHost
	case "kubelet":
		k.takes, k.hits = aNode, onApplication
	}
	k.draw = func(f *drawnFault) fault.Spec {
		c, times := &fault.FailpointChaos{Failpoint: site.Name, Duration: f.lasts}, 1+f.below("times", 2)
		if k.hits == onStore {
			c.Selector = f.victim()
		} else if k.takes != nothing { // Whichever machine reaches the site is hit, so it fires only once.
			f.unknownVictim()
			times = 1
		}
		if c.Terms = fmt.Sprintf(`%d*return("crash")`, times); f.chance("sleeps", 40) {
			c.Terms = fmt.Sprintf("%d*sleep(%q)", times, f.lasting("sleep", second, 30*second))
		}
		if !installsSnapshot(site) && !needsDisks(site) && f.chance("later", 60) { // Those sites are seldom reached twice.
			c.Terms = fmt.Sprintf("%d*off->%s", pick(f.draws, "skips", 1, 1, 2, 2, 3, 5, 8), c.Terms)
		}
		return c
	}
	return k
}

func installsSnapshot(s *failpoints.Site) bool { return strings.HasSuffix(s.Name, "-snapshot-install") }
func needsSnapshots(s *failpoints.Site) bool   { return strings.Contains(s.Name, "-snapshot") }
func needsDisks(s *failpoints.Site) bool       { return strings.HasPrefix(s.Name, "attachdetach/") }

// failpointSites returns the sites that a plan may arm, each repeated by its weight. Rare events are drawn separately.
func (g *Ground) failpointSites(named bool) (sites []*failpoints.Site) {
	for _, s := range failpoints.Sites() {
		switch k := kindAt(s); {
		case s.Rare, g.lacks(s.Name), !g.has(&k), needsDisks(s) && !g.disks, installsSnapshot(s) && g.members < 3:
		case g.application && !named && k.hits != onApplication:
		case k.hits == onStore: // It has half of all sites.
			sites = append(sites, s)
		default:
			sites = append(sites, s, s, s)
		}
	}
	return sites
}

// addFailpoints arms sites in some plans, or in all if spec.hunt.faults names them. They get what the other faults have left of the budget.
func (p *plan) addFailpoints(g *Ground, l *ledger, d draws) {
	named := slices.Contains(g.scenario.Spec.Hunt.Faults, failpoint)
	if !named && (len(g.scenario.Spec.Bugs) > 0 || !d.chance("any", failpointPercent)) { // A fault pauses checks that could find a planted bug.
		return
	}
	sites, wanted := g.failpointSites(named), len(p.items)+1+d.below("count", maxFailpoints)
	for i := 0; len(sites) > 0 && len(p.items) < wanted && i < maxAttempts; i++ {
		attempt := d.of(fmt.Sprintf("attempt %d", i))
		if site := pick(attempt, "site", sites...); p.arm(g, l, site, attempt) {
			sites = slices.DeleteFunc(sites, func(s *failpoints.Site) bool { return s == site })
		}
	}
}

// arm arms a site just before a step or an operation begins, because an idle cluster reaches few sites. It reports whether that was possible.
func (p *plan) arm(g *Ground, l *ledger, site *failpoints.Site, d draws) bool {
	k := kindAt(site)
	lasts := min(d.lasting("lasts", k.shortest, k.longest), p.window)
	at := d.between("at", 0, p.window-lasts)
	if len(p.busy) > 0 && d.chance("during", 90) {
		at = min(max(pick(d, "operation", p.busy...)-second, 0).Truncate(second), p.window-lasts)
	}
	return p.armAt(g, l, site, d, at, lasts)
}

// addNamedFailpoint arms a random site. An aimed plan must repeat the run without faults until its last item begins, so it gets the
// failpoint then, and none that needs other settings.
func (p *plan) addNamedFailpoint(g *Ground, l *ledger, at time.Duration, d draws) bool {
	sites := g.failpointSites(true)
	if p.isAimed() {
		sites, at = slices.DeleteFunc(sites, needsSnapshots), 0
		for _, i := range p.items {
			at = max(at, i.when.from)
		}
	}
	k := failpointKinds[0]
	return len(sites) > 0 && p.armAt(g, l, pick(d, "site", sites...), d, at, d.lasting("lasts", k.shortest, k.longest))
}

func (p *plan) armAt(g *Ground, l *ledger, site *failpoints.Site, d draws, at, lasts time.Duration) bool {
	k := kindAt(site)
	who := g.hosts[d.below("who", min(max(g.members, 1), len(g.hosts)))]
	m := move{kind: kind{fault: &k, site: site}, draws: d, who: who, at: at, lasts: lasts}
	return (k.takes != aNode || len(g.nodesAt(at)) > 0) && p.place(l, m)
}

// addIdleFailpoints counts the plan's failpoints that never fired among the faults that did not take place.
func (r *Result) addIdleFailpoints(report *reports.Report) {
	for _, n := range report.AllNotes() {
		if m := addedStep.FindStringSubmatch(n.Subject); n.Code == reports.CodeFaultIdle && m != nil && m[1] == failpoint {
			r.Failed[n.Subject] = "it never fired"
		}
	}
}
