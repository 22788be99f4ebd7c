package scenarios

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/expressions"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Requests is a step that sends requests to a URL. With a count, the step is done when the last one has been answered or has failed.
// Otherwise, it is done at once, and requests are sent until the time is over or the run ends.
type Requests struct {
	URL       string          `json:"url" jsonschema_description:"such as http://web.shop:80/; from outside of the cluster, the host is a node, or a Service with a load balancer as name.namespace"`
	From      string          `json:"from,omitempty" jsonschema_description:"label selector of the pods that send, in turn; from outside of the cluster unless given"`
	Namespace string          `json:"namespace,omitempty" jsonschema_description:"of those pods; default unless given"`
	Every     format.Duration `json:"every,omitempty" jsonschema_description:"time between two requests; 100ms unless given"`
	Timeout   format.Duration `json:"timeout,omitempty" jsonschema_description:"how long a request may take, with looking up the name; 5s unless given"`
	For       format.Duration `json:"for,omitempty" jsonschema_description:"how long requests are sent; until the run ends unless given"`
	Count     int             `json:"count,omitempty" jsonschema:"minimum=1,maximum=100000000" jsonschema_description:"how many are sent at most"`
}

// sendsRequests reports whether a step sends requests. Only such scenarios have CoreDNS.
func sendsRequests(steps []format.Step) bool {
	return slices.ContainsFunc(steps, func(s format.Step) bool {
		_, sends := s.Do.(Requests)
		return sends || sendsRequests(s.Steps)
	})
}

// Defaults of Requests.
const (
	defaultEvery          = 100 * time.Millisecond
	defaultRequestTimeout = 5 * time.Second
)

// Field implements format.Action.
func (Requests) Field() string { return "requests" }

// Description implements format.Action.
func (Requests) Description() string {
	return "requests to a Service, from pods or from outside; expectations read requests('step')"
}

// Validate implements format.Action.
func (q Requests) Validate(report func(field, format string, args ...any)) {
	if _, _, err := q.target(); err != nil {
		report("url", "%v", err)
	}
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

// target is the URL's host and port.
func (q Requests) target() (host string, port int32, err error) {
	u, err := url.Parse(q.URL)
	if err != nil || u.Scheme != "http" || u.Hostname() == "" {
		return "", 0, fmt.Errorf("%q: want a URL such as http://web.shop:80/", q.URL)
	}
	if u.Port() == "" {
		return u.Hostname(), 80, nil
	}
	n, err := strconv.ParseInt(u.Port(), 10, 32)
	if err != nil || n < 1 || n > 65535 {
		return "", 0, fmt.Errorf("%q has no valid port", q.URL)
	}
	return u.Hostname(), int32(n), nil
}

func (q Requests) prepare(p *plan, s *plannedStep) (operation, error) {
	host, port, err := q.target()
	if err != nil {
		return nil, p.problem(s.Line, s.Field+".requests.url", err)
	}
	c := &requests.Config{
		Name: s.ID, Namespace: q.Namespace, Host: host, Port: port, Every: q.Every.Duration(), Timeout: q.Timeout.Duration(),
		For: q.For.Duration(), Count: q.Count,
	}
	if c.Every == 0 {
		c.Every = defaultEvery
	}
	if c.Timeout == 0 {
		c.Timeout = defaultRequestTimeout
	}
	if q.From != "" {
		if c.Selector, err = labels.Parse(q.From); err != nil {
			return nil, p.problem(s.Line, s.Field+".requests.from", err)
		}
		if c.Namespace == "" {
			c.Namespace = metav1.NamespaceDefault
		}
		if !p.cluster.HasDNS() {
			return nil, p.problem(s.Line, s.Field+".requests.from", errors.New("pods cannot look names up, since the cluster has no CoreDNS"))
		}
	}
	return sender{c, q.URL}, nil
}

// sender is a step with requests that is ready to run.
type sender struct {
	*requests.Config
	url string
}

func (s sender) String() string { return fmt.Sprintf("requests to %s every %v", s.url, s.Every) }

func (sender) disturbs() bool { return false }

func (s sender) lasts() (time.Duration, string) {
	if s.For == 0 {
		return 0, ""
	}
	return s.For + s.Timeout, "requests are sent"
}

func (s sender) perform(r *run, t *sim.Task, of *step) (string, error) {
	var done sim.Signal
	c := requests.New(s.Config, r.cluster, r.judge.RequestsChanged, done.Set)
	r.clients = append(r.clients, sendingStep{of.ID, c})
	c.Start()
	if s.Count == 0 {
		return "", nil
	}
	t.Wait(sim.Forever, &done)
	return c.Stats().String(), nil
}

// sendingStep is what a step with requests has started.
type sendingStep struct {
	step string
	*requests.Client
}

// countSince lets all clients count the requests since the beginning of a step.
func (r *run) countSince(step string) {
	for _, c := range r.clients {
		c.CountSince(step)
	}
}

// requestsOf returns what became of the requests of a step; see expressions.View.
func (r *run) requestsOf(step, since string) (*requests.Stats, bool) {
	for _, c := range r.clients {
		switch {
		case c.step != step:
		case since == "":
			return c.Stats(), true
		default:
			stats := c.StatsSince(since)
			return stats, stats != nil
		}
	}
	return nil, false
}

// sentRequests is a note for each client: what became of its requests.
func (r *run) sentRequests() (notes []string) {
	for _, c := range r.clients {
		notes = append(notes, fmt.Sprintf("requests of step %s: %v", c.step, c.Stats()))
	}
	if assumed := r.cluster.AssumedPorts(); len(assumed) > 0 {
		notes = append(notes, "assumed to listen at the ports that were asked for, since their pods declare none: "+strings.Join(assumed, ", "))
	}
	return notes
}

// findLostRequests finds steps all of whose requests failed, unless an expectation says what should become of them, and those whose
// clients were missing, so that nobody knows what would have become of the rest.
func (r *run) findLostRequests(report *reports.Report) {
	for _, c := range r.clients {
		if step := r.plan.byID[c.step]; step != nil && step.MayFail {
			continue
		}
		s := c.Stats()
		since, idle := c.IdleSince()
		if (idle || s.Unsent > s.Sent) && !r.expectsUnsent(c.step) {
			message := fmt.Sprintf("most of its requests were never sent, since no client ran: %v", s)
			if idle {
				message = fmt.Sprintf("no pod was left to send its requests from %v on: %v", r.since(since).Round(time.Second), s)
			}
			report.Add(reports.Finding{Object: "step " + c.step, Message: message + "; an expectation about requests('" + c.step + "').unsent can accept that"})
		}
		if s.Failed > 0 && s.Succeeded == 0 && !r.plan.judged[c.step] {
			report.Add(reports.Finding{Object: "step " + c.step, Message: fmt.Sprintf("all of its requests failed, and no expectation is about them: %v", s)})
		}
	}
}

// expectsUnsent reports whether an expectation is about the requests of a step that were not sent.
func (r *run) expectsUnsent(step string) bool {
	return slices.ContainsFunc(r.plan.expectations, func(p *expressions.Program) bool {
		return strings.Contains(p.Text, ".unsent") && slices.ContainsFunc(p.Requests, func(c expressions.RequestsCall) bool { return c.Step == step })
	})
}

// checkRequests refuses names in a call of requests that are not those of steps.
func (p *plan) checkRequests(call expressions.RequestsCall) error {
	s := p.byID[call.Step]
	if s == nil {
		return fmt.Errorf("requests(%q): no step is called that", call.Step)
	}
	if _, sends := s.operation.(sender); !sends {
		return fmt.Errorf("requests(%q): the step sends none", call.Step)
	}
	p.judged[call.Step] = true
	if call.Since != "" && p.byID[call.Since] == nil {
		return fmt.Errorf("requests(%q, %q): no step is called %s", call.Step, call.Since, call.Since)
	}
	return nil
}
