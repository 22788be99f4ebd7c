package kubectl

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/inputs/permission"
)

func impersonationFlags(f *pflag.FlagSet, o *options) {
	f.StringVar(&o.as, "as", "", "")
	f.StringArrayVar(&o.asGroups, "as-group", nil, "")
}

// impersonating returns a client that acts as the user of --as.
func (c *Command) impersonating(k *client.Client) *client.Client {
	if c.options.as == "" {
		return k
	}
	config := k.Config()
	config.User = new(api.Deref(config.User, api.User{}))
	config.User.As = api.NewUser(c.options.as, c.options.asGroups...)
	return client.New(k.Process(), config)
}

func canIFlags(f *pflag.FlagSet, o *options) {
	f.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "")
	f.BoolVarP(&o.quiet, "quiet", "q", false, "")
	f.StringVar(&o.subresource, "subresource", "", "")
}

// checkAuth refuses what kubectl does, and also a misspelt verb or resource, for which kubectl only warns.
func (c *Command) checkAuth() error {
	if c.options.as == "" && len(c.options.asGroups) > 0 {
		return errors.New("--as-group needs --as")
	}
	if c.verb.name != canI || len(c.args) < c.verb.least {
		return nil
	}
	_, err := c.accessReview()
	return err
}

const canI = "auth can-i"

func (c *Command) accessReview() (*authorizationv1.SelfSubjectAccessReview, error) {
	if len(c.args) != 2 {
		return nil, fmt.Errorf("want kubectl %s %s", canI, c.verb.usage)
	}
	verb, what, name := c.args[0], c.args[1], ""
	if !strings.HasPrefix(what, "/") {
		if what, name, _ = strings.Cut(what, "/"); c.options.subresource != "" {
			what += "/" + c.options.subresource
		}
	}
	target, err := permission.Find(what, c.resources.ForName)
	if err == nil {
		err = target.CheckVerb(verb)
	}
	review := &authorizationv1.SelfSubjectAccessReview{}
	if target.Path != "" {
		review.Spec.NonResourceAttributes = &authorizationv1.NonResourceAttributes{Verb: verb, Path: target.Path}
		return review, err
	}
	review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{
		Verb: verb, Group: target.Group, Resource: target.Resource, Subresource: target.Subresource, Name: name,
	}
	if !c.options.allNamespaces {
		review.Spec.ResourceAttributes.Namespace = c.options.namespace // kubectl sends it for resources outside of namespaces too.
	}
	return review, err
}

// errNotAllowed ends auth can-i, whose status is 1 if the answer is no.
var errNotAllowed = errors.New("the answer is no")

func runCanI(e *execution) error {
	review, err := e.accessReview()
	if err != nil {
		return err
	}
	answer, err := client.Create(e.task, e.client, api.ResourceOf(review), review)
	if err != nil {
		return err
	}
	text := "yes"
	if !answer.Status.Allowed {
		if text, err = "no", errNotAllowed; answer.Status.Reason != "" {
			text += " - " + answer.Status.Reason
		}
	}
	if !e.options.quiet {
		e.printf("%s", text)
	}
	return err
}
