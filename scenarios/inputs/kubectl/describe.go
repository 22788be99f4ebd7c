package kubectl

import (
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
)

func runDescribe(e *execution) error {
	wants, err := e.wanted(e.args)
	if err != nil {
		return err
	}
	found, problems := e.find(wants)
	if len(problems) == 1 && apierrors.IsNotFound(problems[0]) && len(wants) == 1 && len(wants[0].names) == 1 {
		return e.describeMatching(wants[0], problems[0])
	}
	var all []api.Object
	for _, f := range found {
		all = append(all, f.objects...)
	}
	events := e.options.showEvents && (e.options.eventsAsked() || len(all) == 1 && len(problems) == 0)
	for i, o := range all {
		if i > 0 {
			e.out.WriteString("\n\n")
		}
		if err := e.describe(o, events); err != nil {
			problems = append(problems, err)
		}
	}
	switch {
	case len(all) > 0 || len(problems) > 0:
	case e.options.allNamespaces:
		e.printUnmatched("")
	default:
		e.printUnmatched(e.options.namespace)
	}
	return errors.Join(problems...)
}

// describe prints an object. A report shows that without the object's free text.
func (e *execution) describe(o api.Object, events bool) error {
	from := e.out.Len()
	err := show.Describe(&e.out, e.reader, o, events)
	if e.task != nil {
		freetext.QuotesOf(e.task.Process()).AddPrinted(e.out.String()[from:], o)
	}
	return err
}

// describeMatching describes the objects whose names begin with what is no object's whole name.
func (e *execution) describeMatching(w wanted, notFound error) error {
	prefix := w.names[0]
	w.names = nil
	all, problems := e.find([]wanted{w})
	if len(problems) > 0 {
		return errors.Join(problems...)
	}
	matched := false
	for _, o := range all[0].objects {
		if !strings.HasPrefix(o.GetName(), prefix) {
			continue
		}
		if err := e.describe(o, e.options.showEvents); err != nil {
			return err
		}
		e.printf("")
		matched = true
	}
	if !matched {
		return notFound
	}
	return nil
}
