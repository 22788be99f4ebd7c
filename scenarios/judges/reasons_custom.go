package judges

import (
	"cmp"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// ReadyRule is a compiled entry of spec.readyWhen.
type ReadyRule struct {
	Resource *api.Resource
	// WhyFalse returns nothing for an object that is ready.
	WhyFalse func(*api.Custom) string
}

// IsFor reports whether the rule is for any version of a kind.
func (r ReadyRule) IsFor(kind *api.Resource) bool {
	return r.Resource.Name == kind.Name && r.Resource.Group == kind.Group
}

// Readiness judges the custom objects that real controllers handle. Kinds without a rule are judged by convention.
//
// The conventions are those that kstatus of sigs.k8s.io/cli-utils applies to kinds that it does not know: status.observedGeneration, and
// the conditions Stalled, Reconciling and Ready. Two things differ, because kstatus takes an object without these for ready. A phase that
// names a failure counts, and an object without any of the conditions is reported as not judged.
type Readiness []ReadyRule

// RuleFor returns the rule for a kind, or nil.
func (rules Readiness) RuleFor(kind *api.Resource) *ReadyRule {
	if i := slices.IndexFunc(rules, func(r ReadyRule) bool { return r.IsFor(kind) }); i >= 0 {
		return &rules[i]
	}
	return nil
}

// State says why a custom object is not ready, and whether its status says anything about that.
func (rules Readiness) State(o *api.Custom) (why Cause, judged bool) {
	observed, hasObserved, _ := unstructured.NestedInt64(o.Fields, "status", "observedGeneration")
	// Without the subresource, each write of the status is a new generation.
	if hasObserved && api.ResourceOf(o).HasStatus && observed != o.Generation {
		const text = "its controller has not acted on the last change: status.observedGeneration is %d, and its generation %d"
		return NewCausef("GenerationNotObserved", text, observed, o.Generation), true
	}
	rule := rules.RuleFor(api.ResourceOf(o))
	if rule == nil {
		return byConvention(o)
	}
	if text := rule.WhyFalse(o); text != "" {
		return NewCause(NotReady, "it is not ready: "+text), true
	}
	return Cause{}, true
}

func byConvention(o *api.Custom) (why Cause, judged bool) {
	for _, name := range []string{"Stalled", "Reconciling", "Ready"} {
		c, exists := conditionOf(o, name)
		if isTrue := c.status == corev1.ConditionTrue; exists && isTrue != (name == "Ready") {
			return c.cause(name), true
		}
		judged = judged || exists
	}
	for _, field := range phaseFields {
		if value := statusText(o, field); failedPhase.MatchString(value) {
			const text = "its status.%s is %q; if that is no failure, say with --ready-when or spec.readyWhen when it is ready"
			return NewCausef("Failed", text, field, value), true
		}
	}
	return Cause{}, judged
}

// condition is an entry of status.conditions.
type condition struct {
	status          corev1.ConditionStatus
	reason, message string
}

func conditionOf(o *api.Custom, name string) (c condition, exists bool) {
	value, _, _ := unstructured.NestedFieldNoCopy(o.Fields, "status", "conditions")
	conditions, _ := value.([]any)
	for _, item := range conditions {
		fields, _ := item.(map[string]any)
		text := func(field string) string {
			s, _ := fields[field].(string)
			return s
		}
		if text("type") == name {
			return condition{corev1.ConditionStatus(text("status")), text("reason"), text("message")}, true
		}
	}
	return c, false
}

func (c condition) cause(name string) Cause {
	why := NewCause(cmp.Or(reports.Reason(c.reason), NotReady), "its condition "+name+" is "+cmp.Or(string(c.status), "empty"))
	for _, detail := range []string{c.reason, c.message} {
		if detail != "" {
			why.Text += ": " + detail
		}
	}
	return why
}

// phaseFields are the fields of a status that usually sum up the whole object in one word.
var phaseFields = []string{"phase", "state", "status"}

var (
	// failedPhase matches words such as failed, CreateFailed and Error.
	failedPhase = regexp.MustCompile(`^(?i:failed|failure|error|errored)$|^[A-Za-z]+Failed$`)
	// likePhase matches fields that may say the same, or may be about a part: PostgresClusterStatus, but also lastBackupStatus.
	likePhase = regexp.MustCompile(`(Phase|State|Status)$`)
)

// phaseOf returns a field of the status that may say whether the object is ready, and its value. The field is empty if there is none.
func phaseOf(o *api.Custom) (field, value string) {
	status, _ := o.Fields["status"].(map[string]any)
	others := slices.DeleteFunc(api.SortedKeys(status), func(field string) bool { return !likePhase.MatchString(field) })
	for _, field := range slices.Concat(phaseFields, others) {
		if value := statusText(o, field); value != "" {
			return field, value
		}
	}
	return "", ""
}

func statusText(o *api.Custom, field string) string {
	text, _, _ := unstructured.NestedString(o.Fields, "status", field)
	return text
}
