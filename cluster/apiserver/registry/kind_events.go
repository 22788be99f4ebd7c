package registry

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func eventEntries() []*Entry {
	return []*Entry{{
		Resource:       api.Events,
		CreateOnUpdate: true,
		Expires:        true,
		uncollected:    true,
		name:           subdomainName,
		validate:       with(validateEvent),
		selectable:     eventFields,
		value:          eventField,
	}, {
		Resource:       api.EventsV1,
		CreateOnUpdate: true,
		Storage:        api.Events,
		Expires:        true,
		uncollected:    true,
		name:           subdomainName,
		toStorage:      func(o api.Object) api.Object { return api.CoreEvent(o.(*eventsv1.Event)) },
		fromStorage:    func(o api.Object) api.Object { return api.EventFromCore(o.(*corev1.Event)) },
		validate:       with(validateEventV1),
		update:         both(validateEventV1Update),
		selectable:     eventV1Fields,
		value:          eventV1Field,
	}}
}

var eventV1Fields = []string{"regarding.kind", "regarding.namespace", "regarding.name", "regarding.uid",
	"regarding.apiVersion", "regarding.resourceVersion", "regarding.fieldPath", "reason", "reportingController", "type"}

// eventV1Field returns a field of a stored event by its name in events.k8s.io/v1 (AddFieldLabelConversionsForEvent).
func eventV1Field(obj api.Object, name string) string {
	if part, ok := strings.CutPrefix(name, "regarding."); ok {
		name = "involvedObject." + part
	} else if name == "reportingController" {
		name = "reportingComponent"
	}
	return eventField(obj, name)
}

var eventFields = []string{"involvedObject.kind", "involvedObject.namespace", "involvedObject.name", "involvedObject.uid",
	"involvedObject.apiVersion", "involvedObject.resourceVersion", "involvedObject.fieldPath", "reason",
	"reportingComponent", "source", "type"}

// eventField returns a field of a stored (core/v1) event.
func eventField(obj api.Object, name string) string {
	e := obj.(*corev1.Event)
	switch name {
	case "involvedObject.kind":
		return e.InvolvedObject.Kind
	case "involvedObject.namespace":
		return e.InvolvedObject.Namespace
	case "involvedObject.name":
		return e.InvolvedObject.Name
	case "involvedObject.uid":
		return string(e.InvolvedObject.UID)
	case "involvedObject.apiVersion":
		return e.InvolvedObject.APIVersion
	case "involvedObject.resourceVersion":
		return e.InvolvedObject.ResourceVersion
	case "involvedObject.fieldPath":
		return e.InvolvedObject.FieldPath
	case "reason":
		return e.Reason
	case "reportingComponent":
		return e.ReportingController
	case "source":
		if e.Source.Component != "" {
			return e.Source.Component
		}
		return e.ReportingController
	}
	return e.Type
}

// validateEvent performs the validation of core/v1: the event must be in its object's namespace, or in default.
func validateEvent(e *corev1.Event) field.ErrorList {
	return eventNamespace(e.Namespace, e.InvolvedObject.Namespace)
}

func eventNamespace(namespace, involved string) field.ErrorList {
	if involved == namespace || involved == "" && (namespace == metav1.NamespaceDefault || namespace == metav1.NamespaceSystem) {
		return nil
	}
	return field.ErrorList{field.Invalid(field.NewPath("involvedObject", "namespace"), involved, "does not match event.namespace")}
}

// Limits of events.k8s.io/v1 (k8s.io/kubernetes pkg/apis/core/validation/events.go).
const (
	maxEventWord     = 128
	maxEventNote     = 1024
	eventTypeMessage = "has invalid value: "
)

// validateEventV1 performs the stricter validation of events.k8s.io/v1.
func validateEventV1(e *eventsv1.Event) field.ErrorList {
	var errs field.ErrorList
	require := func(name, value string, limit int) {
		switch {
		case value == "":
			errs = append(errs, field.Required(field.NewPath(name), ""))
		case len(value) > limit:
			errs = append(errs, field.Invalid(field.NewPath(name), "", "can have at most "+itoa(limit)+" characters"))
		}
	}
	if e.EventTime.IsZero() {
		errs = append(errs, field.Required(field.NewPath("eventTime"), ""))
	}
	if e.Type != corev1.EventTypeNormal && e.Type != corev1.EventTypeWarning {
		errs = append(errs, field.Invalid(field.NewPath("type"), "", eventTypeMessage+e.Type))
	}
	if !isQualified(e.ReportingController) {
		errs = append(errs, checkQualified(e.ReportingController, field.NewPath("reportingController"))...)
	}
	require("reportingInstance", e.ReportingInstance, maxEventWord)
	require("action", e.Action, maxEventWord)
	require("reason", e.Reason, maxEventWord)
	if len(e.Note) > maxEventNote {
		errs = append(errs, field.Invalid(field.NewPath("message"), "", "can have at most "+itoa(maxEventNote)+" characters"))
	}
	if e.Series != nil && e.Series.Count < 2 {
		errs = append(errs, field.Invalid(field.NewPath("").Child("series", "count"), "", "should be at least 2"))
	}
	return append(errs, eventNamespace(e.Namespace, e.Regarding.Namespace)...)
}

// validateEventV1Update rejects changes of anything except series and metadata.
func validateEventV1Update(e, old *eventsv1.Event) field.ErrorList {
	a := api.Shallow(e)
	a.ObjectMeta, a.Series = old.ObjectMeta, old.Series
	if api.Equal(a, old) {
		return nil
	}
	return field.ErrorList{field.Invalid(field.NewPath(""), "", fieldImmutable)}
}
