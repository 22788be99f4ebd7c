package topology

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/amounts"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/workloads/generators"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Defaults and limits of applications.
const (
	defaultConcurrency = 200  // Tomcat's maxThreads
	defaultQueue       = 4096 // Linux' net.core.somaxconn
	// defaultKeepAlive is an assumption. Real clients range from a connection for each request to one for ever.
	defaultKeepAlive      = format.Duration(time.Minute)
	maxRequestMemory      = 16 << 30
	defaultRequestTimeout = 5 * time.Second
)

// fileMethods are the operations on files that applications can have, by their names in IOChaos.
var fileMethods = []string{"open", "read", "write", "flush", "fsync"}

// Applications returns the applications of the scenario's cluster.
func (b *Builder) Applications() ([]*requests.Application, error) {
	var all []*requests.Application
	var problems []error
	for i := range b.scenario.Spec.Cluster.Applications {
		given := &b.scenario.Spec.Cluster.Applications[i]
		reportAt := func(line int, prefix string) reporter {
			return func(field, text string, args ...any) {
				err := fmt.Errorf(text, args...)
				problems = append(problems, &format.Error{File: b.scenario.File, Line: line, Field: fmt.Sprintf("spec.cluster.applications[%d].%s%s", i, prefix, field), What: err.Error(), Cause: err})
			}
		}
		a := applicationOf(given, reportAt(given.Line, ""))
		for j, c := range given.Calls {
			a.Calls = append(a.Calls, callOf(c, reportAt(c.Line, fmt.Sprintf("calls[%d].", j))))
		}
		if given.Peers != nil {
			a.Peers = peersOf(given.Peers, reportAt(given.Peers.Line, "peers."))
		}
		all = append(all, a)
	}
	return all, errors.Join(problems...)
}

// reporter reports what is wrong with a field.
type reporter = func(field, format string, args ...any)

func millionths(part float64) uint32 { return uint32(math.Round(part * 1e6)) }

func applicationOf(given *format.Application, report reporter) *requests.Application {
	times := func(field string, of *format.Amounts) generators.Distribution {
		if of == nil {
			return nil
		}
		d, err := amounts.Distribution(of, amounts.Durations)
		if err != nil {
			report(field, "%v", err)
		}
		return d
	}
	a := &requests.Application{
		Name:  strings.Join(strings.Fields(given.Namespace+" "+given.Pods+" "+given.Image+" "+given.Container), " "),
		Image: runtime.Plain(strings.TrimSuffix(given.Image, ":*")), Namespace: given.Namespace, Container: given.Container,
		CPU: times("cpuTime", given.CPUTime), ServiceTime: times("serviceTime", given.ServiceTime),
		Concurrency: cmp.Or(given.Concurrency, defaultConcurrency), Queue: api.Deref(given.Queue, defaultQueue),
		MemoryBytes: int64(given.Memory), LeakBytes: int64(given.Leak), ErrorPPM: millionths(given.ErrorRate), Files: filesOf(given.Files, report),
		ReadyAfter: given.ReadyAfter.Duration(), OnSIGTERM: cmp.Or(requests.Shutdown(given.OnSigterm), requests.Drain), ShutdownDelay: given.ShutdownDelay.Duration(),
		MaxConnections: given.MaxConnections, WaitsAtStart: waitsAtStart(given, report),
	}
	var err error
	switch a.Pods, err = labels.Parse(given.Pods); {
	case err != nil:
		report("pods", "%v", err)
	case given.Image == "" && given.Pods == "":
		report("image", "is missing: want image or pods, to select the containers")
	case strings.Contains(a.Image, "*"):
		report("image", "%q: only a whole tag may be *, as in shop/web:*", given.Image)
	case a.MemoryBytes+a.LeakBytes > maxRequestMemory:
		report("memory", "is that of a single request: want at most 16Gi, together with leak")
	case a.OnSIGTERM == requests.Ignore && a.ShutdownDelay > 0:
		report("shutdownDelay", "has no effect with onSigterm: ignore")
	}
	return a
}

func filesOf(given map[string][]string, report reporter) (files []requests.File) {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !path.IsAbs(name) {
			report("files", "%q is not an absolute path", name)
		}
		for _, method := range given[name] {
			if !slices.Contains(fileMethods, method) {
				report("files", "%q is not one of %s", method, strings.Join(fileMethods, ", "))
			}
		}
		files = append(files, requests.File{Path: path.Clean(name), Methods: given[name]})
	}
	return files
}

// Target returns the target of a call, and reports the fields that are wrong.
func Target(c format.Call, report reporter) requests.Target {
	t, err := parseURL(c.URL)
	switch {
	case err != nil:
		report("url", "%v", err)
	case c.Backoff > 0 && c.Retries == 0:
		report("backoff", "has no effect without retries")
	case c.Backoff.Duration() > time.Hour:
		report("backoff", "%v is too long: want at most 1h", c.Backoff)
	}
	t.Timeout, t.KeepAlive = cmp.Or(c.Timeout.Duration(), defaultRequestTimeout), api.Deref(c.KeepAlive, defaultKeepAlive).Duration()
	t.Retries, t.Backoff = c.Retries, c.Backoff.Duration()
	return t
}

func parseURL(text string) (requests.Target, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" || u.Hostname() == "" {
		return requests.Target{}, fmt.Errorf("%q: want a URL such as http://web.shop:80/", freetext.PublicAddress(text))
	}
	if u.RawQuery != "" || u.User != nil {
		return requests.Target{}, fmt.Errorf("%q: a query or a user in a URL is not simulated", freetext.PublicAddress(text))
	}
	port, err := strconv.ParseUint(cmp.Or(u.Port(), "80"), 10, 16)
	if err != nil || port == 0 {
		return requests.Target{}, fmt.Errorf("%q has no valid port", text)
	}
	return requests.Target{Host: u.Hostname(), Port: int32(port), Path: cmp.Or(u.Path, "/")}, nil
}
