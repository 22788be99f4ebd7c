package steps

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/amounts"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Requests is a step that sends requests to a URL. With a count, the step is done when the last one has been answered or has failed.
// Otherwise, it is done at once, and requests are sent until the time is over or the run ends.
type Requests struct {
	URL       string          `json:"url" jsonschema_description:"The URL to call, such as http://web.shop:80/. From outside the cluster, the host is a node, a Service of type LoadBalancer as NAME.NAMESPACE, or a host of an Ingress."`
	From      string          `json:"from,omitempty" jsonschema_description:"A label selector for the pods that take turns sending. Default: clients outside the cluster."`
	Namespace string          `json:"namespace,omitempty" jsonschema_description:"The namespace of those pods. Default: default."`
	Every     format.Duration `json:"every,omitempty" jsonschema_description:"A fixed time between two requests. Default: 100ms, unless rate, trace or users is given."`
	Timeout   format.Duration `json:"timeout,omitempty" jsonschema_description:"The time limit of each attempt, including the DNS lookup. Default: 5s."`
	For       format.Duration `json:"for,omitempty" jsonschema_description:"How long requests are sent. Default: until the run ends."`
	Count     int             `json:"count,omitempty" jsonschema:"minimum=1,maximum=100000000" jsonschema_description:"Stop after this number of requests."`

	Rate   format.Course[format.Thousandths] `json:"rate,omitempty" jsonschema_description:"The mean number of requests per second, sent at random times. It can change linearly between times since the step began, as in {0s: 100, 8h: 5k}."`
	Trace  *RateTrace                        `json:"trace,omitempty" jsonschema_description:"Instead of rate: read the rates from a file."`
	Period format.Duration                   `json:"period,omitempty" jsonschema_description:"The time after which the rates repeat, such as 24h."`
	Bursts *Bursts                           `json:"bursts,omitempty" jsonschema_description:"Multiply the rate for short periods that begin at random."`
	Users  int                               `json:"users,omitempty" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"The number of users in a closed loop. Each sends a request, waits for the answer, pauses, and sends the next."`
	Think  format.Duration                   `json:"think,omitempty" jsonschema_description:"With users: the mean pause between an answer and the next request. Default: 1s."`

	Retries   int             `json:"retries,omitempty" jsonschema:"minimum=0,maximum=10" jsonschema_description:"How many times a failed request is retried."`
	Backoff   format.Duration `json:"backoff,omitempty" jsonschema_description:"The longest wait before the first retry. The wait is random, and this limit doubles with each retry. Default: no wait."`
	KeepAlive format.Duration `json:"keepAlive,omitempty" jsonschema_description:"How long a connection is reused. By default, each request looks up the name and connects."`
	Exact     bool            `json:"exact,omitempty" jsonschema_description:"Simulate every request, instead of estimating calm periods from samples."`
}

// RateTrace names a file with rates of requests.
type RateTrace struct {
	File  string  `json:"file" jsonschema_description:"A CSV file with the columns seconds,rate, or in the format of Azure Functions 2019 or of Alibaba's microservice call rates."`
	Name  string  `json:"name,omitempty" jsonschema_description:"Use only the rows with this HashFunction, HashApp or msname. Default: all rows."`
	Scale float64 `json:"scale,omitempty" jsonschema:"minimum=0.000001,maximum=1000000000" jsonschema_description:"Multiply the rates by this factor."`
}

// Bursts multiply a rate of requests at random times.
type Bursts struct {
	Factor float64         `json:"factor" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"The factor by which the rate is multiplied during a burst."`
	For    format.Duration `json:"for" jsonschema_description:"How long each burst lasts."`
	Every  format.Duration `json:"every" jsonschema_description:"The mean time between the beginnings of two bursts."`
}

// SendsRequests reports whether a step sends requests. Only such scenarios have CoreDNS, and those whose images answer HTTP or whose
// applications connect by themselves.
func SendsRequests(steps []format.Step) bool {
	return slices.ContainsFunc(steps, func(s format.Step) bool {
		_, sends := s.Do.(Requests)
		_, looksUp := s.Do.(Lookup)
		return sends || looksUp || SendsRequests(s.Steps)
	})
}

// Defaults of Requests.
const (
	defaultEvery = 100 * time.Millisecond
	defaultThink = time.Second
)

// Field implements format.Action.
func (Requests) Field() string { return "requests" }

// Description implements format.Action.
func (Requests) Description() string {
	return "Send requests from pods or from outside the cluster. Expectations read the results with requests('STEP')."
}

// Validate implements format.Action.
func (q Requests) Validate(report func(field, format string, args ...any)) {
	q.target(report)
	q.validateArrivals(report)
	if _, err := labels.Parse(q.From); err != nil {
		report("from", "%v", err)
	}
	if q.From == "" && q.Namespace != "" {
		report("namespace", "has no effect without from")
	}
	if every := q.Every.Duration(); every != 0 && every < shortestGap {
		report("every", "%v is too short: want %v at least", every, shortestGap)
	}
}

func (q Requests) validateArrivals(report reporter) {
	given := slices.DeleteFunc([]bool{q.Every > 0, q.Rate != nil, q.Trace != nil, q.Users > 0}, func(is bool) bool { return !is })
	switch hasRate := q.Rate != nil || q.Trace != nil; {
	case len(given) > 1:
		report("", "has %d of every, rate, trace and users: want one", len(given))
	case q.Period > 0 && !hasRate:
		report("period", "has no effect without rate or trace")
	case q.Bursts != nil && !hasRate:
		report("bursts", "has no effect without rate or trace")
	case q.Bursts != nil && (q.Bursts.For.Duration() < time.Second || q.Bursts.Every <= q.Bursts.For):
		report("bursts", "for must be at least 1s, and every must be longer")
	case q.Bursts != nil && (q.Count > 0 || q.For > 0 && q.For < q.Bursts.Every):
		report("bursts", "might not occur before the step ends: want no count, and a for of at least %v", q.Bursts.Every)
	case q.Think > 0 && q.Users == 0:
		report("think", "has no effect without users")
	case q.Think > 0 && q.Think.Duration() < shortestGap:
		report("think", "%v is too short: want %v at least", q.Think, shortestGap)
	}
}

func (q Requests) target(report reporter) requests.Target {
	return topology.Target(format.Call{URL: q.URL, Timeout: q.Timeout, Retries: q.Retries, Backoff: q.Backoff, KeepAlive: &q.KeepAlive}, report)
}

// rate returns the step's rate over time, or nil if it is not valid.
func (q Requests) rate(p *Preparation, report reporter) *requests.Rate {
	r, field := &requests.Rate{Course: amounts.Course(q.Rate), Period: q.Period.Duration()}, "rate"
	if t := q.Trace; t != nil {
		field = "trace"
		data, err := p.read(t.File)
		if err != nil {
			report(field, "%v", err)
			return nil
		}
		var notes []string
		if r.Course, notes, err = requests.ReadTrace(bytes.NewReader(data), t.Name, cmp.Or(t.Scale, 1)); err != nil {
			report(field, "%s: %v", t.File, err)
			return nil
		}
		if len(notes) > 0 {
			p.Scenario.AddNote(reports.Note{Kind: reports.Assumed, Code: "trace-read", Subject: t.File,
				Message: t.File + ": " + strings.Join(notes, "; ")})
		}
	}
	if b := q.Bursts; b != nil {
		r.Bursts = requests.Bursts{Factor: b.Factor, For: b.For.Duration(), Every: b.Every.Duration()}
	}
	switch last, peak := r.Course[len(r.Course)-1].After, peakOf(r); {
	case peak == 0 || peak > requests.MaxRate:
		report(field, "is %.0f requests a second at its peak: want more than 0 and at most %d", peak, requests.MaxRate)
	case r.Period > 0 && r.Period < last:
		report("period", "%v is shorter than the %s, which lasts %v", r.Period, field, last)
	case r.Period > last && q.Trace == nil:
		r.Course = append(r.Course, runtime.Point{After: r.Period, Amount: r.Course[0].Amount})
	}
	return r
}

// peakOf returns the highest rate in requests a second.
func peakOf(r *requests.Rate) float64 {
	peak := slices.MaxFunc(r.Course, func(a, b runtime.Point) int { return cmp.Compare(a.Amount, b.Amount) })
	return float64(peak.Amount) * max(r.Bursts.Factor, 1) / 1000
}

func (q Requests) prepare(p *Preparation, s *Planned) (Operation, error) {
	var err error
	report := func(field, format string, args ...any) {
		err = p.Problem(s.Line, s.Field+".requests."+field, fmt.Errorf(format, args...))
	}
	c := &requests.Config{Name: s.ID, Namespace: q.Namespace, Target: q.target(report), For: q.For.Duration(), Count: q.Count, Exact: q.Exact}
	switch {
	case q.Users > 0:
		c.Users, c.Think = q.Users, cmp.Or(q.Think.Duration(), defaultThink)
	case len(q.Rate) > 0 || q.Trace != nil:
		c.Rate = q.rate(p, report)
	default:
		c.Every = cmp.Or(q.Every.Duration(), defaultEvery)
	}
	if err != nil {
		return nil, err
	}
	if q.From != "" {
		if c.Selector, err = labels.Parse(q.From); err != nil {
			return nil, p.Problem(s.Line, s.Field+".requests.from", err)
		}
		if c.Namespace == "" {
			c.Namespace = metav1.NamespaceDefault
		}
		if !p.Cluster.HasDNS() && p.Dump != nil && !p.Scenario.Spec.Cluster.DNS.Disabled {
			return nil, p.Problem(s.Line, s.Field+".requests.from",
				errors.New("pods cannot look names up, since the DNS server of the dump is not simulated: send the requests from outside"))
		}
		if !p.Cluster.HasDNS() {
			return nil, p.Problem(s.Line, s.Field+".requests.from",
				errors.New("pods cannot look names up, since the cluster has no CoreDNS"))
		}
	}
	return Sender{c, q.URL}, nil
}

// Sender is a step with requests that is ready to run.
type Sender struct {
	*requests.Config
	url string
}

func (s Sender) String() string {
	switch {
	case s.Users > 0:
		return fmt.Sprintf("requests to %s from %d users", s.url, s.Users)
	case s.Rate != nil:
		return fmt.Sprintf("requests to %s, up to %g a second", s.url, peakOf(s.Rate))
	}
	return fmt.Sprintf("requests to %s every %v", s.url, s.Every)
}

func (Sender) Disturbs() bool { return false }

func (s Sender) lasts() (time.Duration, string) {
	switch {
	case s.For > 0:
		return s.For + s.Longest(), "requests are sent"
	case s.Rate != nil && s.Count == 0:
		return max(s.Rate.Course[len(s.Rate.Course)-1].After, s.Rate.Bursts.Every), "the rate of requests changes"
	}
	return 0, ""
}

func (s Sender) Perform(r Run, t *sim.Task, of *Step) (string, error) {
	var done sim.Signal
	c := r.Work().Traffic.Send(s.Config, r.Judge().RequestsChanged, done.Set)
	r.Work().Clients = append(r.Work().Clients, SendingStep{of.ID, c})
	r.Sends(c)
	s.recordTraffic(r, c)
	if s.Count == 0 {
		return "", nil
	}
	t.Wait(sim.Forever, &done)
	return c.Stats().String(), nil
}

// SendingStep is what a step with requests has started.
type SendingStep struct {
	Step string
	*requests.Client
}

// RequestsOf returns what became of the requests of a step; see expressions.View.
func (w *Work) RequestsOf(step, since string) (*requests.Stats, bool) {
	for _, c := range w.Clients {
		switch {
		case c.Step != step:
		case since == "":
			return c.Stats(), true
		default:
			stats := c.StatsSince(since)
			return stats, stats != nil
		}
	}
	return nil, false
}

// checkRequests refuses names in a call of requests that are not those of steps.
func (p *Preparation) checkRequests(call expressions.RequestsCall) error {
	s := p.ByID[call.Step]
	if s == nil {
		return fmt.Errorf("requests(%q): no step is called that", call.Step)
	}
	_, meant := s.Do.(Requests) // A step with a mistake has no operation.
	if _, sends := s.Operation.(Sender); !sends && !meant {
		return fmt.Errorf("requests(%q): the step sends none", call.Step)
	}
	p.Judged[call.Step], p.CountedSince = true, append(p.CountedSince, call.Since)
	if call.Since != "" && p.ByID[call.Since] == nil {
		return fmt.Errorf("requests(%q, %q): no step is called %s", call.Step, call.Since, call.Since)
	}
	return nil
}
