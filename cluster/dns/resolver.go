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
// after the time-out. An error whose method Rejected() returns true stands for an ICMP error.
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
	switch {
	case len(c.Servers) == 0:
		done(nil, fmt.Errorf("%w: %s: resolv.conf names no server", ErrNoAnswer, q.Name))
	case c.Attempts == 0:
		done(nil, fmt.Errorf("%w: %s: resolv.conf allows no attempts", ErrNoAnswer, q.Name))
	default:
		(&lookup{conf: c, asked: q, ask: ask, done: done, names: c.candidates(strings.ToLower(q.Name))}).next()
	}
}

// candidate is a full name to try.
type candidate struct {
	name string
	// searched is false for the name as it was given.
	searched bool
}

// candidates lists the full names to try, in order.
func (c ResolvConf) candidates(name string) (all []candidate) {
	if absolute, is := strings.CutSuffix(name, "."); is {
		return []candidate{{name: absolute}}
	}
	dots := strings.Count(name, ".")
	if dots >= c.Dots {
		all = append(all, candidate{name: name})
	}
	for _, domain := range c.Search {
		all = append(all, candidate{strings.TrimSuffix(name+"."+strings.Trim(domain, "."), "."), true})
	}
	if dots < c.Dots && (dots > 0 || len(c.Search) == 0 || !c.noTLDQuery) {
		all = append(all, candidate{name: name})
	}
	return all
}

// lookup is the search for a name's records (__res_context_search).
type lookup struct {
	conf  ResolvConf
	asked Question
	names []candidate // still to be tried
	ask   Ask
	done  func(*Response, error)

	// tries counts the questions about the first of names, and reached says whether one of them was not rejected.
	tries   int
	reached bool
	// lastCode is that of the last response to any question.
	lastCode Code
	// failed is why a server could not answer one of the names. Another name may still be found.
	failed error
}

// next tries the next name.
func (l *lookup) next() {
	l.tries, l.reached = 0, false
	switch {
	case len(l.names) > 0:
		l.question()
	case l.failed != nil:
		l.done(nil, l.failed)
	default:
		l.done(nil, fmt.Errorf("%w: %s", ErrNotFound, l.asked.Name))
	}
}

// question asks the next server about the first name. Each attempt asks all servers in turn (__res_context_send).
func (l *lookup) question() {
	at := l.tries
	if l.conf.rotate {
		at += l.conf.turn
	}
	at %= len(l.conf.Servers)
	l.tries++
	l.ask(l.conf.Servers[at], Question{Name: l.names[0].name, Type: l.asked.Type, WithAAAA: l.asked.WithAAAA}, l.conf.timeoutOf(at), l.answered)
}

// timeoutOf returns how long the resolver waits for the server at an index (send_dg).
func (c ResolvConf) timeoutOf(server int) time.Duration {
	if server == 0 {
		return c.Timeout
	}
	return max((c.Timeout << server / time.Duration(len(c.Servers))).Truncate(time.Second), time.Second)
}

// isRejection reports whether the network refused a question at once, which programs see as ECONNREFUSED.
func isRejection(err error) bool {
	var rejection interface{ Rejected() bool }
	return errors.As(err, &rejection) && rejection.Rejected()
}

// answered handles the result of a question. Errors, SERVFAIL and REFUSED are followed by the next server or attempt.
func (l *lookup) answered(r *Response, err error) {
	l.reached = l.reached || !isRejection(err)
	if err == nil {
		l.lastCode = r.Code
	}
	switch {
	case err == nil && slices.ContainsFunc(r.Records, func(x Record) bool { return x.Type == l.asked.Type }):
		l.done(r, nil)
	case err == nil && r.Code != ServerFailure && r.Code != Refused:
		l.dropName()
		l.next()
	case l.tries < len(l.conf.Servers)*l.conf.Attempts:
		l.question()
	case err != nil:
		l.giveUp(fmt.Errorf("%w: %s: %w", ErrNoAnswer, l.asked.Name, err))
	default:
		l.giveUp(fmt.Errorf("%w: %s: it responded with %v", ErrNoAnswer, l.asked.Name, r.Code))
	}
}

// giveUp goes on after all attempts for a name have failed. For a name from the search list, that ends the lookup if every question was
// rejected. It ends the search list unless the last response was SERVFAIL, but the name as it was given still gets its turn.
func (l *lookup) giveUp(err error) {
	l.failed = err
	switch searched := l.dropName().searched; {
	case searched && !l.reached:
		l.names = nil
	case searched && l.lastCode != ServerFailure:
		l.names = slices.DeleteFunc(l.names, func(c candidate) bool { return c.searched })
	}
	l.next()
}

// dropName removes the name that has been tried. If the root is on the search list, the name as it was given is not tried after it.
func (l *lookup) dropName() candidate {
	tried := l.names[0]
	l.names = l.names[1:]
	l.conf.turn++
	if tried.searched {
		l.names = slices.DeleteFunc(l.names, func(c candidate) bool { return c == candidate{name: tried.name} })
	}
	return tried
}
