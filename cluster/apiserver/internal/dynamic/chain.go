package dynamic

import (
	"errors"

	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// ErrPending ends a decision that needs an answer which has not arrived yet.
var ErrPending = errors.New("admission is waiting for an answer")

// Plugin is a kind of dynamic admission.
type Plugin interface {
	// Mutate may change the object with Request.Replace.
	Mutate(r *Request) error
	Validate(r *Request) error
}

// Chain is the dynamic admission of one write.
type Chain struct {
	// Plugins are called in this order.
	Plugins []Plugin
	// Resources is the simulation's table of resources.
	Resources *api.Table
	// Authorizer answers the questions that expressions ask.
	Authorizer authorizer.Authorizer
	// OfCollection says that the write is part of a deletecollection, whose requests have no name.
	OfCollection bool
	// OfBindings says that the write is a request to the resource bindings, and not to the subresource of a pod.
	OfBindings bool
	// OnObjectCondition is called if the result of match conditions may depend on the content of the object. It may be nil.
	OnObjectCondition func(*api.Resource)
}

// invocations records which policies or webhooks of a plugin are to be called again.
type invocations struct {
	// invoked have been called since the last change of the object, and due before it.
	invoked []string
	due     map[string]bool
	// output is the object as the plugin left it.
	output api.Object
}

func (i *invocations) objectChanged() {
	for _, key := range i.invoked {
		if i.due == nil {
			i.due = map[string]bool{}
		}
		i.due[key] = true
	}
	i.invoked = nil
}

// Mutate calls the plugins. If one of them has changed the object, it calls builtIn with a copy that it may modify, and
// then the plugins again (k8s.io/apiserver, admission/reinvocation.go).
func (c *Chain) Mutate(r *Request, builtIn func(obj api.Object) error) error {
	r.chain = c
	all := make([]invocations, len(c.Plugins))
	if err := c.mutateOnce(r, all); err != nil || !r.reinvoke {
		return err
	}
	if r.Object != nil {
		r.setObject(r.Object.DeepCopyObject().(api.Object))
		if err := builtIn(r.Object); err != nil {
			return err
		}
	}
	r.Reinvoked = true
	return c.mutateOnce(r, all)
}

func (c *Chain) mutateOnce(r *Request, all []invocations) error {
	for i, p := range c.Plugins {
		r.invocations = &all[i]
		if r.Reinvoked && len(all[i].invoked) > 0 && !same(all[i].output, r.Object) {
			all[i].objectChanged()
		}
		if err := p.Mutate(r); err != nil {
			return err
		}
		all[i].output = r.Object
	}
	return nil
}

// Validate calls the plugins until one refuses the request.
func (c *Chain) Validate(r *Request) error {
	r.chain = c
	for _, p := range c.Plugins {
		if err := p.Validate(r); err != nil {
			return err
		}
	}
	return nil
}

// Due reports whether the policy or webhook with this key is called in this round. In the first round all are.
func (r *Request) Due(key string) bool { return !r.Reinvoked || r.invocations.due[key] }

// Changed records that the object has been changed. There will be a second round, for those that were Invoked before.
func (r *Request) Changed() {
	r.reinvoke = true
	r.invocations.objectChanged()
}

// Invoked records the call of a policy or webhook that wants to be called again if the object changes afterwards.
func (r *Request) Invoked(key string) { r.invocations.invoked = append(r.invocations.invoked, key) }
