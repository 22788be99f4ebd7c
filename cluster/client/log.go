package client

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Because tells the run's log that the process goes on because of an object's last change. A loop that looks at objects
// without having been told of them calls it for the one that it found to need work.
func Because(p *host.Process, o api.Object) {
	if log := p.Log(); log != nil {
		if c := log.Marked(api.RevisionMark(api.Meta(o).ResourceVersion)); c != 0 {
			p.Because(c)
		}
	}
}

// log writes the request into the run's log. What it leads to is caused by that entry; what the client does next is not.
func (s *call) log() {
	p := s.client.process
	log := p.Log()
	if log == nil {
		return
	}
	r := s.request
	e := sim.LogEntry{
		Component: componentOf(p, r.User), Verb: r.Verb.String(),
		Background: !r.Verb.Writes() || r.Resource == api.Leases || r.Resource == api.Events || r.Resource == api.EventsV1,
	}
	if log.WantsTexts() {
		e.Object, e.Verb = objectOf(r), verbOf(r)
	}
	r.Cause = log.Add(e)
	p.Because(s.cause)
}

// logOutcome completes the request's entry, and goes back to why the client made the request.
func (s *call) logOutcome(response *api.Response, err error) {
	p := s.client.process
	p.Because(s.cause)
	log := p.Log()
	if log == nil || s.request.Cause == 0 {
		return
	}
	e := log.Entry(s.request.Cause)
	e.Status, e.Outcome = outcomeOf(s.request, err)
	if apierrors.IsConflict(err) || err == nil && s.request.Subresource == "status" && e.Revision == 0 {
		e.Background = true // It was based on an old version, and is tried again; or it changed nothing.
	}
	if log.WantsTexts() && response != nil && response.Object != nil && s.request.Name == "" && s.request.Verb == api.VerbCreate {
		m := api.Meta(response.Object) // The server has chosen the name.
		e.Object = s.request.Resource.ObjectName(m.Namespace, m.Name)
	}
}

// outcomeOf returns the status code, and a text with what kubectl would show of it or with why there was none.
func outcomeOf(r *api.Request, err error) (code int, text string) {
	var status *apierrors.StatusError
	switch {
	case err == nil && r.Verb == api.VerbCreate:
		return http.StatusCreated, "201"
	case err == nil:
		return http.StatusOK, "200"
	case errors.As(err, &status):
		return int(status.ErrStatus.Code), fmt.Sprintf("%d %s", status.ErrStatus.Code, status.ErrStatus.Reason)
	}
	return 0, "no answer: " + err.Error()
}

func objectOf(r *api.Request) string {
	name := r.Name
	if name == "" && r.Object != nil {
		m := api.Meta(r.Object)
		if name = m.Name; name == "" {
			name = m.GenerateName + "?"
		}
	}
	return r.Resource.ObjectName(r.Namespace, name)
}

// verbOf is what the client does to the object whose name follows.
func verbOf(r *api.Request) string {
	switch {
	case r.Subresource == "binding":
		return "binds"
	case r.Subresource == "eviction":
		return "evicts"
	case r.Subresource == "token":
		return "requests a token of"
	}
	verb := r.Verb.String() + "s"
	if r.Verb == api.VerbPatch {
		verb = "patches"
	}
	if r.Subresource != "" {
		verb += " the " + r.Subresource + " of"
	}
	return verb
}

// Log writes into the run's log what the client's process has done, or found, about an object.
func (c *Client) Log(about api.Object, what string) {
	if log := c.process.Log(); log.WantsTexts() {
		m := api.Meta(about)
		log.Add(sim.LogEntry{
			Component: componentOf(c.process, c.config.User), Text: what,
			Object: api.ResourceOf(about).ObjectName(m.Namespace, m.Name),
		})
	}
}

// logEvent writes an Event into the run's log, where it happens: the Event itself may reach the API later or never.
func logEvent(p *host.Process, c *Client, about *corev1.ObjectReference, message string) {
	log := p.Log()
	if !log.WantsTexts() {
		return
	}
	log.Add(sim.LogEntry{
		Component: componentOf(p, c.config.User), Text: message,
		Object: api.ObjectName(about.Kind, about.Namespace, about.Name),
	})
}

// componentOf is who speaks: controllers go by the names of their service accounts, others by process and machine.
func componentOf(p *host.Process, u *api.User) string {
	if u != nil {
		if account, ok := strings.CutPrefix(u.Name, "system:serviceaccount:kube-system:"); ok {
			return account
		}
	}
	return p.Component()
}
