package serve

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/sim"
)

// rerun runs what is served once more, from its beginning to a moment. The operations are what clients have done since.
type rerun func(ctx context.Context, moment string, operations []session.Operation) (*session.Session, error)

// maxPlaces is how many moments, and how many forks, are kept. Each is a cluster in memory.
const maxPlaces = 8

// places are the moments of the cluster that clients have asked for, other than the present:
//
//	/at/MOMENT     what was there at a moment; it cannot be changed, and no time passes in it
//	/fork/MOMENT   a copy of the cluster that goes on from there by itself
type places struct {
	ctx   context.Context // ends with the server
	again rerun
	live  *driver
	mutex sync.Mutex
	all   map[string]*place
	used  []string // keys, the latest last
	// making lets one cluster be run again at a time, however many moments are asked for.
	making chan struct{}
}

// place is one of them. It is made by the first client that asks.
type place struct {
	made sync.Once
	host
	session *session.Session
	err     error
	// abandoned says that the client for which it was being made has gone.
	abandoned bool
	// ctx ends with the server, or when the place is given up.
	ctx context.Context
	end context.CancelFunc
}

// host answers requests.
type host interface {
	send(ctx context.Context, r *http.Request, body []byte) (*conversation, error)
	giveUp(c *conversation)
}

// split takes /at/MOMENT or /fork/MOMENT from the beginning of a request's path. kind is empty if there is none.
func split(r *http.Request) (kind, moment string, rest *http.Request) {
	parts := strings.SplitN(strings.TrimPrefix(r.URL.EscapedPath(), "/"), "/", 3)
	if len(parts) < 2 || parts[0] != "at" && parts[0] != "fork" {
		return "", "", r
	}
	moment, err := url.PathUnescape(parts[1])
	if err != nil {
		moment = parts[1]
	}
	moment = strings.TrimSpace(moment)
	if at, err := time.ParseDuration(moment); err == nil {
		moment = at.String() // 25s and 25000ms are one fork.
	}
	path := "/"
	if len(parts) == 3 {
		path += parts[2]
	}
	rest = r.Clone(r.Context())
	if rest.URL.Path, err = url.PathUnescape(path); err != nil {
		rest.URL.Path = path
	}
	rest.URL.RawPath = path
	return parts[0], moment, rest
}

// find returns the place of a moment.
func (p *places) find(ctx context.Context, kind, moment string) (*place, error) {
	key := kind + " " + moment
	p.mutex.Lock()
	found := p.all[key]
	if found == nil {
		if kind == "fork" && p.count(kind) >= maxPlaces {
			p.mutex.Unlock()
			return nil, fmt.Errorf("there are %d forks already: DELETE /fork/MOMENT ends one", maxPlaces)
		}
		found = &place{}
		found.ctx, found.end = context.WithCancel(p.ctx)
		p.all[key] = found
	}
	p.use(key)
	p.mutex.Unlock()
	found.made.Do(func() {
		stop := context.AfterFunc(ctx, found.end)
		p.make(found, kind, moment)
		if found.abandoned = !stop(); found.abandoned {
			found.err = ctx.Err()
		}
		if found.err != nil {
			p.forget(key, found)
		}
		if found.err != nil || kind == "at" {
			found.end()
		}
	})
	if found.abandoned && ctx.Err() == nil { // It was another client's.
		return p.find(ctx, kind, moment)
	}
	return found, cmp.Or(found.err, ctx.Err())
}

// endFork reports whether there was one.
func (p *places) endFork(moment string) bool {
	key := "fork " + moment
	p.mutex.Lock()
	found := p.all[key]
	p.mutex.Unlock()
	if found != nil {
		p.forget(key, found)
		found.end()
	}
	return found != nil
}

func (p *places) count(kind string) (n int) {
	for key := range p.all {
		if strings.HasPrefix(key, kind+" ") {
			n++
		}
	}
	return n
}

// use notes that a moment was asked for, and drops the one that has not been for the longest time. Forks stay: their state is nowhere
// else.
func (p *places) use(key string) {
	for i, k := range p.used {
		if k == key {
			p.used = append(p.used[:i], p.used[i+1:]...)
			break
		}
	}
	p.used = append(p.used, key)
	if p.count("at") <= maxPlaces {
		return
	}
	for i, k := range p.used {
		if strings.HasPrefix(k, "at ") {
			delete(p.all, k) // Its clients still have it. The session holds no goroutine that the collector cannot see.
			p.used = append(p.used[:i], p.used[i+1:]...)
			return
		}
	}
}

func (p *places) forget(key string, which *place) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.all[key] != which {
		return
	}
	delete(p.all, key)
	p.used = slices.DeleteFunc(p.used, func(k string) bool { return k == key })
}

func (p *places) make(to *place, kind, moment string) {
	select {
	case p.making <- struct{}{}:
		defer func() { <-p.making }()
	case <-to.ctx.Done():
		to.err = to.ctx.Err()
		return
	}
	var operations []session.Operation
	var unreachable error
	stopped := p.live.ask(p.ctx, func() {
		operations = p.live.session.Operations()
		if at, err := time.ParseDuration(moment); err == nil {
			unreachable = p.live.session.CheckReplayable(at)
		}
	})
	if to.err = cmp.Or(stopped, unreachable); to.err != nil {
		return
	}
	label := batch.Label{Run: "the run behind /" + kind + "/" + moment}
	to.session, to.err = batch.Guard(label, func(func(*sim.Simulation)) (*session.Session, error) { return p.again(to.ctx, moment, operations) })
	if to.err != nil {
		return
	}
	if kind == "at" {
		to.host = &past{session: to.session}
		to.session.Run().Close() // Its objects can still be read.
		return
	}
	var speed Speed
	if to.err = p.live.ask(p.ctx, func() { speed = p.live.pace.speed }); to.err != nil {
		return
	}
	fork := newDriver(to.session, speed, p.live.caller)
	fork.label, to.host = label, fork
	go func() {
		fork.run(to.ctx)               // A bug in a fork ends only the fork.
		_ = fork.session.Run().Close() // Forks write no trace, so there is no error.
	}()
}

// past is a moment in which no time passes.
type past struct {
	mutex   sync.Mutex
	session *session.Session
}

func (p *past) send(_ context.Context, r *http.Request, body []byte) (*conversation, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	call, reply := p.session.Read(r, body)
	if reply != nil {
		return &conversation{reply: reply}, nil
	}
	c := &conversation{exchange: newExchange(call.Watches(), &allowanceOf(r).backlog, func() {})}
	if c.watch {
		c.timeout = time.Duration(call.Request().TimeoutSeconds) * time.Second
	}
	p.session.Look(call, c.exchange)
	return c, nil
}

func (p *past) giveUp(*conversation) {}

// refuseMoment says why there is no such moment. Clients begin with discovery, and there client-go shows the body of an error only if it is
// plain text with status 403.
func refuseMoment(w http.ResponseWriter, r *http.Request, why error) {
	if r.URL.Path == "/api" || r.URL.Path == "/apis" {
		write(w, http.StatusForbidden, http.Header{"Content-Type": {"text/plain; charset=utf-8"}}, []byte(why.Error()))
		return
	}
	refuse(w, http.StatusBadRequest, metav1.StatusReasonBadRequest, why.Error())
}
