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
	"github.com/fauxkube/fauxkube/scenarios/internal/files/freetext"
	"github.com/fauxkube/fauxkube/scenarios/kubectl/show"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// wanted is one resource of which the arguments ask for some objects, or all that the selectors match.
type wanted struct {
	resource *api.Resource
	names    []string // nil asks for all
}

// shown are the objects of one resource that were found.
type shown struct {
	resource *api.Resource
	objects  []api.Object
}

func runGet(e *execution) error {
	o := &e.options
	format, err := show.ParseFormat(o.output)
	if err != nil {
		return err
	}
	wants, err := e.wanted()
	if err != nil {
		return err
	}
	found, problems := e.find(wants)
	if o.ignoreNotFound {
		problems = slices.DeleteFunc(problems, apierrors.IsNotFound)
	}
	if o.sortBy != "" {
		for _, f := range found {
			if err := show.SortBy(f.objects, o.sortBy); err != nil {
				return err
			}
		}
	}
	if format != nil {
		err = e.writeFormat(format, wants, found)
	} else {
		err = e.writeTables(wants, found, len(problems) > 0)
	}
	return errors.Join(append(problems, err)...)
}

// writeFormat prints everything as one document. A single object that is not there prints nothing.
func (e *execution) writeFormat(f *show.Format, wants []wanted, found []shown) error {
	single := len(wants) == 1 && len(wants[0].names) == 1
	var all []api.Object
	for _, s := range found {
		all = append(all, s.objects...)
	}
	if single && len(all) == 0 {
		return nil
	}
	isManifest := e.options.output == "yaml" || e.options.output == "json"
	if isManifest && !e.options.showManagedFields {
		for i := range all {
			all[i] = api.ShallowCopy(all[i])
			all[i].SetManagedFields(nil)
		}
	}
	from := e.out.Len()
	err := f.Write(&e.out, all, single, e.options.noHeaders)
	if e.task != nil && !isManifest && e.options.output != "name" {
		freetext.QuotesOf(e.task.Process()).AddPrinted(e.out.String()[from:], all...)
	}
	return err
}

// writeTables prints a table for each resource of which there are objects.
func (e *execution) writeTables(wants []wanted, found []shown, failed bool) error {
	o := &e.options
	table := show.Table{
		Wide: o.output == "wide", Namespaces: o.allNamespaces, Labels: o.showLabels, LabelKeys: o.labelColumns, NoHeaders: o.noHeaders,
		Kinds: slices.ContainsFunc(wants, func(w wanted) bool { return w.resource != wants[0].resource }),
	}
	namespaced, written := !o.allNamespaces, false
	for _, s := range found {
		namespaced = namespaced && s.resource.Namespaced
		if len(s.objects) == 0 {
			continue
		}
		if written && !o.noHeaders {
			e.printf("")
		}
		if err := table.Write(&e.out, s.resource, s.objects, e.reader.Now()); err != nil {
			return err
		}
		written = true
	}
	switch {
	case written || failed || o.ignoreNotFound:
	case namespaced:
		e.printUnmatched(o.namespace)
	default:
		e.printUnmatched("")
	}
	return nil
}

// wanted reads TYPE[,TYPE...] [NAME...] and TYPE/NAME...; the type all stands for many.
func (e *execution) wanted() ([]wanted, error) {
	var all []wanted
	if strings.Contains(e.args[0], "/") {
		for _, arg := range e.args {
			kind, name, ok := strings.Cut(arg, "/")
			r := e.resources.ForName(kind)
			if ok && r == nil {
				return nil, errNoSuchType(kind)
			}
			if !ok || name == "" {
				return nil, fmt.Errorf("there is no need to specify a resource type as a separate argument when passing arguments in resource/name form: %q", arg)
			}
			if last := len(all) - 1; last >= 0 && all[last].resource == r {
				all[last].names = append(all[last].names, name)
				continue
			}
			all = append(all, wanted{r, []string{name}})
		}
		return all, nil
	}
	for kind := range strings.SplitSeq(e.args[0], ",") {
		if kind == "all" {
			all = append(all, e.inAll()...)
			continue
		}
		r := e.resources.ForName(kind)
		if r == nil {
			return nil, errNoSuchType(kind)
		}
		all = append(all, wanted{r, nil})
	}
	for i := range all {
		all[i].names = e.args[1:]
	}
	return all, nil
}

// inAll are the resources of "kubectl get all", in the order of discovery.
func (e *execution) inAll() []wanted {
	var all []wanted
	for _, r := range e.resources.Resources() {
		if r.InAll && r.Served(nil) && !r.Secondary {
			all = append(all, wanted{r, nil})
		}
	}
	sorting.Sort(all, func(a, b wanted) int {
		return cmp.Or(cmp.Compare(a.resource.Group, b.resource.Group), cmp.Compare(a.resource.Name, b.resource.Name))
	})
	return all
}

// find reads what is wanted. What was found is returned beside the errors about the rest.
func (e *execution) find(wants []wanted) (found []shown, problems []error) {
	o := &e.options
	selector, err := labels.Parse(o.selector)
	if err != nil {
		return nil, []error{err}
	}
	field, err := fields.ParseSelector(o.fieldSelector)
	if err != nil {
		return nil, []error{err}
	}
	for _, w := range wants {
		namespace := o.namespace
		if o.allNamespaces || !w.resource.Namespaced {
			namespace = ""
		}
		s := shown{resource: w.resource}
		switch {
		case len(w.names) == 0:
			if s.objects, err = e.reader.List(w.resource, namespace, selector, field); err != nil {
				problems = append(problems, err)
			}
		case !selector.Empty() || !field.Empty():
			return nil, []error{errors.New("name cannot be provided when a selector is specified")}
		case o.allNamespaces && w.resource.Namespaced:
			return nil, []error{errors.New("a resource cannot be retrieved by name across all namespaces")}
		}
		for _, name := range w.names {
			object, err := e.reader.Get(w.resource, namespace, name)
			if err != nil {
				problems = append(problems, err)
				continue
			}
			s.objects = append(s.objects, object)
		}
		found = append(found, s)
	}
	return found, problems
}
