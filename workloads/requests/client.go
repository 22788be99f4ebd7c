package requests

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

var (
	arrivalWait = sim.GivenWait("the time between requests", "rate")
	serviceWait = sim.GivenWait("the application's work on a request", "serviceTime")
)

// Config configures a client. It has one of Every, Rate and Users.
type Config struct {
	Name string
	// Selector and Namespace select the pods that send, in turn. Without a selector, requests come from outside of the cluster.
	Selector  labels.Selector
	Namespace string
	Target

	Every time.Duration
	Rate  *Rate
	// Users each wait for their answer, and then for a random time with the mean Think.
	Users int
	Think time.Duration

	// For is how long requests are sent, and Count how many; 0 means no limit.
	For   time.Duration
	Count int
	// Exact prevents aggregation while the client sends.
	Exact bool
}

// Client sends requests. A request that fails after its own pod has ended is not counted.
type Client struct {
	config  *Config
	traffic *Traffic
	draws   *sim.Stream
	began   sim.Time
	// links are those of the pods that may send, in order; stale is set when they may have changed.
	links []*link
	stale bool
	turn  int
	made  int
	// idle is the time since which no pod can send what is due; 0 if one can.
	idle  sim.Time
	open  []*request
	free  freeList[request]
	ended bool
	// endedAt is when the client stopped sending.
	endedAt sim.Time
	done    func()
	// lastSuccess is when the last successful answer came.
	lastSuccess sim.Time
	// recorded is the part of all requests that the history has.
	recorded  Interval
	estimates estimates
	// unloggedUntil is when the log can get the next lost request.
	unloggedUntil sim.Time

	// rate is the present value of Config.Rate, and next the timer of its next request.
	rate     float64
	next     sim.Timer
	burstEnd time.Duration
	sample   sample

	// tallies begins with that of all requests.
	tallies    []*tally
	selections []*Selection
	changed    func()
	// quietUntil is when changed is next called for a success; unreported is set if one has been left out.
	quietUntil sim.Time
	unreported bool
}

// Address returns the host, the port and the path that the client calls.
func (c *Client) Address() string {
	return net.JoinHostPort(c.config.Host, strconv.Itoa(int(c.config.Port))) + cmp.Or(c.config.Path, "/")
}

// reportPeriod limits how often successes are reported, because evaluating an expectation costs more than a request.
const reportPeriod = 10 * time.Millisecond

// request is a request of a Client.
type request struct {
	client  *Client
	began   sim.Time
	index   int // in client.open
	tallies int // how many the client had when it began
	// incarnation is that of the host's process when the request was sent.
	incarnation uint32
	call        call
}

// Send starts a client. changed is called when its Stats have changed, and done when its last request has been decided.
func (t *Traffic) Send(config *Config, changed, done func()) *Client {
	s := t.simulation
	c := &Client{
		config: config, traffic: t, draws: s.StreamFromNow("requests/" + config.Name), began: s.Now(), stale: true,
		changed: changed, done: done, tallies: []*tally{{}},
	}
	t.Disturb()
	t.clients = append(t.clients, c)
	t.history.start(s.Now())
	t.keepTicking()
	if config.For > 0 {
		s.World().After(config.For, c.stop)
	}
	for user := range config.Users {
		c.think(user)
	}
	if config.Every > 0 {
		c.arriveIn(0, 0)
	}
	c.tick()
	return c
}

// CountSince begins to count requests on their own, for Stats.
func (c *Client) CountSince(step string) {
	c.tallies = append(c.tallies, &tally{step: step})
}

// Stats returns what became of all requests.
func (c *Client) Stats() *Stats { return c.tallies[0].snapshot() }

// Answered returns the latencies of the successful requests, of which there must be some.
func (c *Client) Answered() Latencies { return c.tallies[0].latencies.summary(1) }

// AnsweredWithin returns the time within which a share of the successful requests was answered.
func (c *Client) AnsweredWithin(share float64) time.Duration {
	return c.tallies[0].latencies.quantile(share)
}

// SendsFrom reports whether a pod is one of those that send.
func (c *Client) SendsFrom(pod api.Object) bool {
	return c.config.Selector != nil && c.config.Namespace == pod.GetNamespace() && c.config.Selector.Matches(labels.Set(pod.GetLabels()))
}

// Began returns when the client began to send.
func (c *Client) Began() sim.Time { return c.began }

// Ended returns when the client stopped sending, or false if it has not.
func (c *Client) Ended() (sim.Time, bool) { return c.endedAt, c.ended }

// Lasted returns for how long the client has sent requests or got successful answers.
func (c *Client) Lasted() time.Duration {
	if !c.ended {
		return c.traffic.simulation.Now().Sub(c.began)
	}
	return max(c.endedAt, c.lastSuccess).Sub(c.began)
}

// StatsSince returns what became of the requests since a call of CountSince; nil before it.
func (c *Client) StatsSince(step string) *Stats {
	for _, t := range c.tallies {
		if t.step == step {
			return t.snapshot()
		}
	}
	return nil
}

// Losses returns the failed requests by cause and moment, the most frequent first.
func (c *Client) Losses() []Loss {
	return slices.SortedStableFunc(slices.Values(c.tallies[0].losses), func(a, b Loss) int { return int(b.Count - a.Count) })
}

// IdleSince returns since when no pod has been there to send requests, up to the last that was due; false if one was.
func (c *Client) IdleSince() (sim.Time, bool) { return c.idle, c.idle > 0 }

// arriveIn schedules a request. visitor numbers the sender, and decides its address if it is outside of the cluster.
func (c *Client) arriveIn(d time.Duration, visitor int) {
	c.next = c.traffic.simulation.World().For(arrivalWait).At(d, 0, c.traffic.kinds.arrival, uint64(visitor), c)
}

// think schedules the next request of a user.
func (c *Client) think(user int) { c.arriveIn(c.gap(purposeGap, c.config.Think.Seconds()), user) }

// draw schedules the next request of a Poisson process. Since it has no memory, that can be done again whenever the rate changes.
func (c *Client) draw() {
	if c.config.Rate == nil || c.ended {
		return
	}
	c.traffic.simulation.Cancel(c.next)
	if rate := c.rate * c.traffic.aggregator.simulatedPart(); rate > 0 {
		c.arriveIn(c.gap(purposeGap, 1/rate), c.made) // Each request is from somebody else.
	}
}

func arrive(visitor uint64, ref any) {
	c := ref.(*Client)
	if c.ended || c.config.For > 0 && c.traffic.simulation.Now().Sub(c.began) >= c.config.For {
		return
	}
	switch sent := c.send(int(visitor)); {
	case c.config.Count > 0 && c.made >= c.config.Count:
		c.stop()
	case c.config.Every > 0:
		c.arriveIn(c.config.Every, 0)
	case c.config.Rate != nil:
		c.draw()
	case !sent:
		c.think(int(visitor))
	}
}

// tick follows the rate, and takes back requests whose machine has lost power: nobody saw what became of them.
func (c *Client) tick() {
	if c.config.Rate != nil && !c.ended {
		c.rate = c.currentRate()
		c.draw()
	}
	for _, r := range slices.Backward(c.open) {
		if h := r.call.link.host; !h.Machine.Up() || h.Process().Incarnation() != r.incarnation {
			r.each(func(t *tally) { t.sent-- })
			c.close(r)
		}
	}
	if c.record(); c.unreported {
		c.report()
	}
}

func (c *Client) report() {
	c.unreported, c.quietUntil = false, c.traffic.simulation.Now().Add(reportPeriod)
	c.changed()
}

func (c *Client) stop() {
	c.traffic.Disturb()
	if !c.ended {
		c.ended, c.endedAt = true, c.traffic.simulation.Now()
	}
	c.finish()
}

// finish calls done if no request is left.
func (c *Client) finish() {
	if done := c.done; c.ended && len(c.open) == 0 && done != nil {
		c.done = nil
		for _, s := range c.traffic.servers {
			s.receivedEarlier = s.work.Received
		}
		c.record()
		c.report()
		done()
	}
}

// send starts the next request. Nothing is sent while no pod can.
func (c *Client) send(visitor int) bool {
	r, l := c.free.take(), c.nextLink()
	r.client, r.began, r.tallies = c, c.traffic.simulation.Now(), len(c.tallies)
	if !l.canSend() {
		unsent := func(t *tally) { t.unsent++ }
		r.each(unsent)
		c.countSelected(r.began, 1, unsent)
		if c.unreported = true; c.idle == 0 && !slices.ContainsFunc(c.links, (*link).canSend) {
			c.idle = r.began
		}
		c.traffic.Disturb()
		return false
	}
	r.index, r.incarnation = len(c.open), l.host.Process().Incarnation()
	c.idle, c.open = 0, append(c.open, r)
	c.made++
	r.each(func(t *tally) { t.sent++ })
	r.call.visitor = visitor
	r.call.start(l, r)
	return true
}

func (l *link) canSend() bool { return l != nil && l.host != nil && l.host.Machine.Up() }

// nextLink returns the link of the sender whose turn it is, nil if none runs.
func (c *Client) nextLink() *link {
	if c.stale {
		c.stale = false
		c.findSenders()
	}
	if len(c.links) == 0 {
		return nil
	}
	c.turn++
	return c.links[c.turn%len(c.links)]
}

func (c *Client) findSenders() {
	on, old := c.traffic.cluster, make(map[string][]*link, len(c.links))
	for _, l := range c.links {
		old[l.request.Client] = append(old[l.request.Client], l)
	}
	c.links = nil
	add := func(s sender, address string) {
		i := slices.IndexFunc(old[address], func(l *link) bool { return l.pod == nil || l.pod.UID == s.pod.UID })
		if i >= 0 {
			c.links = append(c.links, old[address][i])
			return
		}
		l := s.link(address, &c.config.Target)
		c.links = append(c.links, &l)
	}
	if c.config.Selector == nil {
		add(sender{c.traffic, on.Outside(), nil, c.draws}, on.Outside().IP)
		return
	}
	for _, o := range on.Store().List(api.Pods, c.config.Namespace, c.config.Selector) {
		if pod := o.(*corev1.Pod); pod.Status.Phase == corev1.PodRunning && pod.Status.PodIP != "" && pod.DeletionTimestamp == nil {
			add(sender{c.traffic, on.PodHost(pod.Spec.NodeName), pod, c.draws}, pod.Status.PodIP)
		}
	}
}

// close forgets a request that has ended.
func (c *Client) close(r *request) {
	last := c.open[len(c.open)-1]
	c.open[r.index], last.index = last, r.index
	c.open = c.open[:len(c.open)-1]
	if c.config.Users > 0 {
		c.think(r.call.visitor)
	}
	c.finish()
}

// each calls f for every tally to which the request belongs.
func (r *request) each(f func(t *tally)) {
	for _, t := range r.client.tallies[:r.tallies] {
		f(t)
	}
}

// orphaned reports whether the pod that has sent the request has ended.
func (r *request) orphaned() bool {
	pod := r.call.link.pod
	if pod == nil {
		return false
	}
	o, ok := r.client.traffic.cluster.Store().Get(api.Pods, api.KeyOf(pod))
	return !ok || o.GetUID() != pod.UID || o.(*corev1.Pod).Status.Phase != corev1.PodRunning
}

func (r *request) retrying() bool { return !r.orphaned() }

func (r *request) called(err error) {
	c := r.client
	now := c.traffic.simulation.Now()
	count := func(t *tally) { t.count(r, now, err) }
	if err != nil && r.orphaned() {
		count = func(t *tally) { t.sent-- }
	} else {
		if err != nil {
			c.recordLoss(r, err)
		} else {
			c.traffic.history.latenciesAt(now).observe(now.Sub(r.began))
		}
		c.countSelected(r.began, 1, func(t *tally) {
			t.sent++
			t.count(r, now, err)
		})
	}
	r.each(count)
	if err == nil {
		c.lastSuccess = now
	}
	if c.traffic.aggregator.phase == sampling {
		count(&c.sample.tally)
	}
	if c.unreported = true; err != nil || now >= c.quietUntil {
		c.report()
	}
	c.close(r)
	c.free = append(c.free, r)
}
