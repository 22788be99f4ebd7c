package clusterloader

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// codeThresholdExceeded is the code of the note that a threshold is exceeded and the test does not fail by it.
const codeThresholdExceeded reports.Code = "threshold-exceeded"

// apiCall is a kind of request.
type apiCall struct{ Verb, Resource, Subresource, Scope string }

func (a apiCall) String() string {
	return fmt.Sprintf("%s %s (scope %s)", a.Verb, strings.TrimSuffix(a.Resource+"/"+a.Subresource, "/"), a.Scope)
}

func byName(a, b apiCall) int { return cmp.Compare(a.String(), b.String()) }

// checkThresholds reads the parameter customThresholds, which is YAML in a string.
func checkThresholds(l *loader, c *call) error {
	var entries []struct {
		Verb, Resource, Subresource, Scope string
		Threshold                          time.Duration
	}
	if err := l.document(&document{file: "customThresholds", text: []byte(c.CustomThresholds)}, &entries); err != nil {
		return err
	}
	c.thresholds = map[apiCall]time.Duration{}
	for _, e := range entries {
		if e.Threshold == 0 {
			return errors.New("customThresholds: each entry needs a threshold above 0")
		}
		c.thresholds[apiCall{e.Verb, e.Resource, e.Subresource, e.Scope}] = e.Threshold
	}
	return nil
}

// apiResponsiveness is APIResponsivenessPrometheus. With useSimpleLatencyQuery it has the percentiles over its whole time. Otherwise it has
// the 99th percentile over time of the percentiles over one minute, without the first five minutes.
type apiResponsiveness struct {
	began time.Duration
	first map[apiCall]buckets
	rules map[apiCall]*rule
	stop  func()
}

// callResult is what was measured for a kind of request.
type callResult struct {
	apiCall
	latency
	count, slow int64
}

// watchList is ClusterLoader2's verb for the initial events of a watch. Only the simple query has their latency, and none counts as slow.
const watchList = "WATCHLIST"

func (d *driver) scrapeCalls() map[apiCall]buckets {
	all := scrape(d, "apiserver_request_sli_duration_seconds", func(s *metrics.Series) (apiCall, bool) {
		a := apiCall{s.Label("verb"), s.Label("resource"), s.Label("subresource"), s.Label("scope")}
		return a, a.Verb != "WATCH" && !slices.Contains([]string{"log", "exec", "portforward", "attach", "proxy"}, a.Subresource)
	})
	maps.Copy(all, scrape(d, "apiserver_watch_list_duration_seconds", func(s *metrics.Series) (apiCall, bool) {
		return apiCall{Verb: watchList, Resource: s.Label("resource"), Scope: s.Label("scope")}, true
	}))
	return all
}

func (m *apiResponsiveness) execute(_ *sim.Task, d *driver, c *call) error {
	if c.Action == "start" {
		if m.stop != nil {
			m.stop()
		}
		*m = apiResponsiveness{began: d.now(), first: d.scrapeCalls(), rules: map[apiCall]*rule{}, stop: d.every(ruleInterval, func() { m.look(d) })}
		return nil
	}
	results := m.results(d, c)
	data := perfData{Version: "v1"}
	for _, r := range results {
		data.DataItems = append(data.DataItems, r.item(map[string]string{
			"Verb": r.Verb, "Resource": r.Resource, "Subresource": r.Subresource, "Scope": r.Scope,
			"Count": strconv.FormatInt(r.count, 10), "SlowCount": strconv.FormatInt(r.slow, 10),
		}))
	}
	d.summary(cmp.Or(c.SummaryName, c.method), data)
	results = slices.DeleteFunc(results, func(r callResult) bool { return r.Perc99 == 0 }) // The query's time has none of these requests.
	if len(results) == 0 {
		if api.Deref(c.EnableViolations, false) {
			d.run.NotChecked(benchmark.Check(c.method))
		}
		return notMeasured("no request was answered in its time")
	}
	for _, a := range slices.SortedStableFunc(maps.Keys(c.thresholds), byName) { //sim:unordered they are sorted at once
		if !slices.ContainsFunc(results, func(r callResult) bool { return r.apiCall == a }) {
			d.run.Note(benchmark.NotMeasured(c.title()+" of "+a.String(), "it is in customThresholds, and the query has no such request"))
		}
	}
	return d.judgeCalls(c, results)
}

func (m *apiResponsiveness) look(d *driver) {
	for a, now := range d.scrapeCalls() { //sim:unordered each has its own rule
		if m.rules[a] == nil {
			m.rules[a] = &rule{states: []buckets{m.first[a]}}
		}
		m.rules[a].evaluate(now, time.Minute)
	}
}

// results returns the kinds of requests that were made, the slowest first.
func (m *apiResponsiveness) results(d *driver, c *call) (all []callResult) {
	m.look(d)
	now := d.scrapeCalls()
	for _, a := range slices.SortedStableFunc(maps.Keys(now), byName) { //sim:unordered they are sorted at once
		b := now[a].since(m.first[a])
		if b.count() == 0 {
			continue
		}
		fast := 1.0 // In seconds. Upstream counts slow calls by these bounds, whatever the thresholds are.
		if a.Verb == "LIST" && a.Scope == "cluster" {
			fast = 30
		} else if a.Verb == "LIST" {
			fast = 5
		}
		r := callResult{a, b.latency(), b.count(), b.count() - b.upTo(fast)}
		if a.Verb == watchList {
			r.slow = 0
		}
		if !c.UseSimpleLatencyQuery && a.Verb == watchList {
			r.latency = latency{}
		} else if !c.UseSimpleLatencyQuery {
			r.latency = m.rules[a].worst(max(d.now()-m.began-5*time.Minute, time.Minute))
		}
		all = append(all, r)
	}
	slices.SortStableFunc(all, func(a, b callResult) int { return cmp.Compare(b.Perc99, a.Perc99) })
	return all
}

// judgeCalls adds a row for the slowest kind of request of each threshold. If several are too slow, the slowest of those is taken.
func (d *driver) judgeCalls(c *call, results []callResult) (failure error) {
	type class struct {
		name  string
		limit time.Duration
	}
	var classes []class
	members := map[class][]callResult{}
	for _, r := range results {
		k := class{"collections", 30 * time.Second}
		if limit, custom := c.thresholds[r.apiCall]; custom {
			k = class{r.apiCall.String(), limit}
		} else if r.Scope == "resource" {
			k = class{"single objects", api.Deref(c.SingleResourceThreshold, time.Second)}
		}
		if members[k] == nil {
			classes = append(classes, k)
		}
		members[k] = append(members[k], r)
	}
	slices.SortFunc(classes, func(a, b class) int { return cmp.Compare(b.name, a.name) })
	for _, k := range classes {
		tooSlow := slices.IndexFunc(members[k], func(r callResult) bool {
			return r.Perc99 > k.limit && (c.AllowedSlowCalls == 0 || r.slow > int64(c.AllowedSlowCalls))
		})
		worst, bound := members[k][max(tooSlow, 0)], benchmark.Lower
		if api.Deref(c.EnableViolations, false) && (tooSlow >= 0 || worst.Perc99 <= k.limit) {
			bound = benchmark.Within(k.limit)
		}
		err := d.judge(c, k.name+" latency_seconds p99", worst.Perc99.Seconds(), bound)
		d.run.ExplainLatency("apiserver_request_sli_duration_seconds", worst.Perc99,
			"verb", worst.Verb, "resource", worst.Resource, "subresource", worst.Subresource, "scope", worst.Scope)
		if worst.Perc99 <= k.limit {
			continue
		}
		note := reports.Note{Kind: reports.Remark, Code: codeThresholdExceeded, Subject: c.identifier + " " + k.name}
		note.Message = fmt.Sprintf("%s: %v has a 99th percentile of %v, more than %v", c.identifier, worst.apiCall, worst.Perc99.Round(time.Millisecond), k.limit)
		if err == nil {
			note.Kind, note.Message = reports.Accepted, note.Message+", which the test allows"
		} else {
			failure = errors.Join(failure, fmt.Errorf("%v: %w", worst.apiCall, err))
		}
		d.run.Note(note)
	}
	return failure
}
