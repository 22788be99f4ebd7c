package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// wanted is one resource of which the arguments ask for some objects, or all that the selectors match.
type wanted struct {
	resource *api.Resource
	names    []string // none asks for all
}

// wanted reads TYPE[,TYPE...] [NAME...] and TYPE/NAME..., with the refusals of k8s.io/cli-runtime/pkg/resource.
func (c *Command) wanted(args []string) (all []wanted, err error) {
	if strings.Contains(args[0], "/") {
		all, err = c.wantedPairs(args)
	} else {
		all, err = c.wantedTypes(strings.Split(args[0], ","), args[1:])
	}
	if err != nil || len(all[0].names) == 0 {
		return all, err
	}
	selects := c.options.hasSelector() || c.options.all && c.verb.name == "delete" // Other verbs ignore --all beside a name.
	switch {
	case selects && strings.ContainsAny(args[0], "/,"):
		return nil, errors.New("selectors and the all flag cannot be used when passing resource/name arguments")
	case selects:
		return nil, errors.New("name cannot be provided when a selector is specified")
	case c.options.allNamespaces && slices.ContainsFunc(all, func(w wanted) bool { return w.resource.Namespaced }):
		return nil, errors.New("a resource cannot be retrieved by name across all namespaces")
	}
	return all, nil
}

func (c *Command) wantedPairs(args []string) (all []wanted, err error) {
	for _, arg := range args {
		kind, name, ok := strings.Cut(arg, "/")
		r := c.resources.ForName(kind)
		if ok && r == nil {
			return nil, errNoSuchType(kind)
		}
		if !ok || name == "" {
			return nil, fmt.Errorf("there is no need to specify a resource type as a separate argument when passing arguments in "+
				"resource/name form: %q", arg)
		}
		if last := len(all) - 1; last >= 0 && all[last].resource == r {
			all[last].names = append(all[last].names, name)
			continue
		}
		all = append(all, wanted{r, []string{name}})
	}
	return all, nil
}

func (c *Command) wantedTypes(kinds, names []string) (all []wanted, err error) {
	for _, kind := range kinds {
		resources := c.resourcesOf(kind)
		switch {
		case len(resources) == 0:
			return nil, errNoSuchType(kind)
		case len(resources) > 1 && len(names) > 0:
			return nil, errors.New("you must specify only one resource")
		}
		for _, r := range resources {
			if !slices.ContainsFunc(all, func(w wanted) bool { return w.resource == r }) {
				all = append(all, wanted{r, names})
			}
		}
	}
	return all, nil
}

// resourcesOf returns the resources of a category, such as all, in the order of discovery. For a type, it returns its resource.
func (c *Command) resourcesOf(name string) (all []*api.Resource) {
	for _, r := range c.resources.Resources() {
		if (r.InAll && name == "all" || slices.Contains(r.Categories, name)) && r.Served(nil) && !r.Secondary {
			all = append(all, r)
		}
	}
	if r := c.resources.ForName(name); r != nil && len(all) == 0 {
		return []*api.Resource{r}
	}
	slices.SortFunc(all, func(a, b *api.Resource) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// checkSelection refuses malformed selectors, and those that contradict another argument.
func (c *Command) checkSelection() error {
	if !c.options.takesAll {
		return nil
	}
	if _, _, err := c.options.selectors(); err != nil {
		return err
	}
	if err := c.checkAll(); err != nil {
		return err
	}
	names, _ := c.splitArguments()
	switch {
	case len(names) == 0 || c.verb.name == "taint":
	case c.verb.usage != nodesUsage:
		_, err := c.wanted(names)
		return err
	case c.options.hasSelector():
		return errors.New("cannot specify both a node name and a --selector option")
	}
	return nil
}

// checkAll refuses --all beside a selector, for the verbs of kubectl that do.
func (c *Command) checkAll() error {
	switch o, verb := &c.options, c.verb.name; {
	case !o.all || !o.hasSelector() || verb == "wait" || verb == "scale":
		return nil
	case verb == "delete":
		return errors.New("setting 'all' parameter but found a non empty selector")
	case verb == "taint":
		return errors.New("setting 'all' parameter with a non empty selector is prohibited")
	case o.selector != "":
		return errors.New("cannot set --all and --selector at the same time")
	}
	return errors.New("cannot set --all and --field-selector at the same time")
}

func (o *options) hasSelector() bool { return strings.TrimSpace(o.selector+o.fieldSelector) != "" }

// selectors parses -l and --field-selector.
func (o *options) selectors() (labels.Selector, fields.Selector, error) {
	selector, err := labels.Parse(o.selector)
	if err != nil {
		return nil, nil, err
	}
	field, err := fields.ParseSelector(strings.TrimSpace(o.fieldSelector))
	return selector, field, err
}

// matching removes the manifests that -l does not select. As in kubectl, --field-selector does not apply to files.
func (o *options) matching(all []Manifest) []Manifest {
	selector, err := labels.Parse(o.selector)
	if err != nil || selector.Empty() { // checkSelection reports the error.
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(m Manifest) bool { return !selector.Matches(labels.Set(m.object.GetLabels())) })
}

// namespaceOf returns the namespace in which to look for objects of a resource, or "" for all.
func (o *options) namespaceOf(r *api.Resource) string {
	if o.allNamespaces || !r.Namespaced {
		return ""
	}
	return o.namespace
}

// listError names the resource in the error for a selector that the API server refuses.
func (o *options) listError(r *api.Resource, err error) error {
	if !apierrors.IsBadRequest(err) || !o.hasSelector() {
		return err
	}
	return apierrors.NewBadRequest(fmt.Sprintf("Unable to find %q that match label selector %q, field selector %q: %v",
		r.GroupResource().WithVersion(r.Version), o.selector, o.fieldSelector, err))
}
