package dns

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Ask sends a question to a server and calls done once: with the response, or with the error of the network. It must end by itself
// after the time-out.
type Ask func(server string, q Question, timeout time.Duration, done func(r *Response, err error))

// Transport sends packets; see podnetwork.Host.
type Transport interface {
	Ask(client, address string, port int32, payload any, bytes int, timeout time.Duration, done func(answer any, err error))
}

// AskFrom returns the function with which the client with an address asks name servers.
func AskFrom(t Transport, client string) Ask {
	return func(server string, q Question, timeout time.Duration, done func(*Response, error)) {
		t.Ask(client, server, Port, q, q.SizeBytes(), timeout, func(answer any, err error) {
			response, _ := answer.(*Response)
			if err == nil && response == nil {
				err = fmt.Errorf("%s is not a DNS server", server)
			}
			done(response, err)
		})
	}
}

// ErrNotFound means that the name does not exist, or has no address.
var ErrNotFound = errors.New("name not found")

// ErrNoAnswer means that no server could answer. Programs see "Temporary failure in name resolution".
var ErrNoAnswer = errors.New("no answer from the cluster's DNS")

// Resolve looks the addresses of a name up, as getaddrinfo does. done is called once. The error wraps ErrNotFound or ErrNoAnswer. An
// address resolves to itself.
func (c ResolvConf) Resolve(name string, ask Ask, done func(addresses []string, err error)) {
	if _, err := netip.ParseAddr(name); err == nil {
		done([]string{name}, nil)
		return
	}
	q := Question{Name: name, Type: A, WithAAAA: !c.NoAAAA}
	c.Lookup(q, ask, func(r *Response, err error) {
		if err != nil {
			done(nil, err)
			return
		}
		done(r.Addresses(), nil)
	})
}

// Lookup goes through the search list until a name has records of the question's type. done is called as by Resolve.
func (c ResolvConf) Lookup(q Question, ask Ask, done func(r *Response, err error)) {
	l := &lookup{conf: c, asked: q, ask: ask, done: done, names: c.candidates(strings.ToLower(q.Name))}
	if len(c.Servers) == 0 {
		done(nil, fmt.Errorf("%w: %s: resolv.conf names no server", ErrNoAnswer, q.Name))
		return
	}
	l.next()
}

// candidates lists the full names to try, in order.
func (c ResolvConf) candidates(name string) []string {
	if absolute, is := strings.CutSuffix(name, "."); is {
		return []string{absolute}
	}
	var all []string
	for _, domain := range c.Search {
		all = append(all, name+"."+strings.TrimSuffix(domain, "."))
	}
	if strings.Count(name, ".") >= c.Dots {
		return append([]string{name}, all...)
	}
	return append(all, name)
}

// lookup is the search for a name's records.
type lookup struct {
	conf  ResolvConf
	asked Question
	names []string // still to be tried
	ask   Ask
	done  func(*Response, error)

	// tries counts the questions about the first of names.
	tries int
	// failed is why a server could not answer one of the names. Another name may still be found.
	failed error
}

// next tries the next name.
func (l *lookup) next() {
	l.tries = 0
	switch {
	case len(l.names) > 0:
		l.question()
	case l.failed != nil:
		l.done(nil, l.failed)
	default:
		l.done(nil, fmt.Errorf("%w: %s", ErrNotFound, l.asked.Name))
	}
}

// question asks the next server about the first name. Each attempt asks all servers in turn.
func (l *lookup) question() {
	server := l.conf.Servers[l.tries%len(l.conf.Servers)]
	l.tries++
	l.ask(server, Question{Name: l.names[0], Type: l.asked.Type, WithAAAA: l.asked.WithAAAA}, l.conf.Timeout, l.answered)
}

// answered follows glibc's __res_context_search: a server that fails to answer is followed by the next attempt. If no attempt got any
// response, the rest of the search list is skipped, but the name as it is still gets its turn, and can fail without ending the search. If
// the servers responded with SERVFAIL, the next name is tried.
func (l *lookup) answered(r *Response, err error) {
	last := l.tries >= len(l.conf.Servers)*l.conf.Attempts
	switch {
	case err != nil && last:
		l.failed = fmt.Errorf("%w: %s: %w", ErrNoAnswer, l.asked.Name, err)
		searched := func(name string) bool { return !strings.EqualFold(name, l.asked.Name) }
		if searched(l.names[0]) {
			l.names = slices.DeleteFunc(l.names, searched)
		} else {
			l.names = l.names[1:]
		}
		l.next()
	case err != nil:
		l.question()
	case r.Code == ServerFailure || r.Code == Refused:
		l.failed = fmt.Errorf("%w: %s: it responded with %v", ErrNoAnswer, l.asked.Name, r.Code)
		if !last {
			l.question()
			return
		}
		l.names = l.names[1:]
		l.next()
	default:
		if slices.ContainsFunc(r.Records, func(x Record) bool { return x.Type == l.asked.Type }) {
			l.done(r, nil)
			return
		}
		l.names = l.names[1:]
		l.next()
	}
}
