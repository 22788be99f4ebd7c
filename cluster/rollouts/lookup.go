package rollouts

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// recheckAfter is when a Rollout with a bad reference is checked again. It is assumed: the real controller retries with a back-off.
const recheckAfter = 2 * time.Second

// checkReferences returns errInvalid if an object that the Rollout names is missing or unsuitable. The object may still come.
func (p *pass) checkReferences() error {
	r := referrer{spec: &p.Spec, namespace: p.object.Namespace, find: p.find, assumes: p.Assumes, owner: p.ownerOf}
	found := r.check()
	if found == nil || p.err != nil {
		return p.err
	}
	p.blame(found.field)
	p.queue.AddAfter(api.KeyOf(p.object), recheckAfter)
	return fmt.Errorf("%w: %s: %s", errInvalid, found.field, found.text)
}

// find returns an object, or nil. It keeps the error of a failed request in p.err.
func (p *pass) find(what referenced, namespace, name string) api.Object {
	if what == services {
		o, exists := p.services.Get(namespace, name)
		if !exists {
			p.inputs = append(p.inputs, decision.Existence(decision.Named(api.Services, namespace, name)))
		}
		return o
	}
	r := api.TableOf(p.env.Process).ForName(what.resource)
	if r == nil || name == "" || p.err != nil {
		return nil
	}
	o, err := client.Get[api.Object](p.t, p.client, r, namespace, name)
	if err == nil {
		return o
	}
	if !apierrors.IsNotFound(err) {
		p.err = err
	}
	p.inputs = append(p.inputs, decision.Existence(decision.Named(r, namespace, name)))
	return nil
}

// ownerOf returns the name of an older Rollout that uses a Service, or "". The real controller marks a Service for the first that
// switches it.
func (p *pass) ownerOf(service Name) string {
	own := p.object
	for _, o := range p.rollouts.ByIndex("references", api.Key(own.Namespace, string(service))) {
		m := api.Meta(o)
		stable, next := View(o).Spec.roles()
		isOlder := cmp.Or(m.CreationTimestamp.Compare(own.CreationTimestamp.Time), cmp.Compare(m.Name, own.Name)) < 0
		if isOlder && m.Name != own.Name && m.DeletionTimestamp == nil && slices.Contains([]Name{stable.service, next.service}, service) {
			return m.Name
		}
	}
	return ""
}

// recordValidity records that the Rollout is held back by the result of a reconciliation, or no longer is.
func (p *pass) recordValidity(wasDegraded bool, err error) {
	if errors.Is(err, errInvalid) {
		p.env.Decide(p.object, decision.Refuses, errInvalid.Error(), "is rejected by its controller: "+err.Error(), p.inputs...)
	} else if wasDegraded {
		p.env.Decide(p.object, decision.Allows, "", "")
	}
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// blame adds a field of the Rollout to the inputs. Their paths have no indexes.
func (p *pass) blame(field string) {
	p.inputs = append(p.inputs, decision.Field(decision.Of(p.object), listIndex.ReplaceAllString(field, "")))
}
