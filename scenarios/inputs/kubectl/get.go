package kubectl

import (
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
)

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
	wants, err := e.wanted(e.args)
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

// find reads what is wanted. What was found is returned beside the errors about the rest.
func (e *execution) find(wants []wanted) (found []shown, problems []error) {
	o := &e.options
	selector, field, err := o.selectors()
	if err != nil {
		return nil, []error{err}
	}
	for _, w := range wants {
		namespace := o.namespaceOf(w.resource)
		s := shown{resource: w.resource}
		if len(w.names) == 0 {
			if s.objects, err = e.reader.List(w.resource, namespace, selector, field); err != nil {
				problems = append(problems, o.listError(w.resource, err))
			}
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
