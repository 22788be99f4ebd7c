// Package webhooks answers for webhooks as spec.cluster.webhooks describes, and reports what a run has assumed about them.
package webhooks

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Answers are the described answers of one run.
type Answers struct{ entries []*entry }

type entry struct {
	*format.Webhook
	field    string
	when     *webhook.Condition // nil if there is none
	decision admissionv1.AdmissionResponse
	used     bool
	// broken is the first error of when.
	broken error
}

// Compile checks the descriptions of a scenario. known are the webhooks that it configures; they are ignored unless complete is true.
func Compile(s *format.Scenario, known []webhook.Configured, complete bool) (*Answers, error) {
	a := &Answers{}
	var problems []error
	for i := range s.Spec.Cluster.Webhooks {
		e := &entry{Webhook: &s.Spec.Cluster.Webhooks[i], field: fmt.Sprintf("spec.cluster.webhooks[%d]", i)}
		report := func(line int, field, text string, args ...any) {
			problems = append(problems, &format.Error{File: s.File, Line: cmp.Or(line, e.Line), Field: e.field + "." + field, What: fmt.Sprintf(text, args...)})
		}
		if e.compile(report); e.Name == "" {
			report(0, "name", "is missing: want the name of a webhook")
		} else if e.Convert != nil {
			e.checkConversion(report)
		} else if complete {
			e.checkName(known, report)
		}
		a.entries = append(a.entries, e)
	}
	return a, errors.Join(problems...)
}

// reporter reports what is wrong with a field of an entry. Line 0 is that of the entry.
type reporter func(line int, field, text string, args ...any)

func (e *entry) compile(report reporter) {
	var err error
	if e.When != "" {
		if e.when, err = webhook.CompileCondition(e.When); err != nil {
			report(0, "when", "%v", err)
		}
	}
	e.decision = admissionv1.AdmissionResponse{Allowed: e.Deny == "", Warnings: e.Warnings}
	if e.Deny != "" { // The code and the reason are those of controller-runtime's admission.Denied.
		e.decision.Result = &metav1.Status{Code: http.StatusForbidden, Reason: metav1.StatusReasonForbidden, Message: e.Deny}
	}
	if len(e.Patch) == 0 {
		return
	}
	if e.Deny != "" {
		report(0, "patch", "has no effect with deny")
	}
	e.decision.Patch, e.decision.PatchType = patchOf(e.Patch, report), new(admissionv1.PatchTypeJSONPatch)
}

func patchOf(given []format.PatchOperation, report reporter) []byte {
	type operation struct {
		Op    string          `json:"op"`
		Path  string          `json:"path"`
		Value json.RawMessage `json:"value,omitempty"`
	}
	var all []operation
	for i, op := range given {
		field := fmt.Sprintf("patch[%d].", i)
		value, err := jsonOf(op.Value.Node)
		switch {
		case op.Op == "":
			report(op.Line, field+"op", "is missing: want add, replace or remove")
		case !strings.HasPrefix(op.Path, "/"):
			report(op.Line, field+"path", "%q is not a JSON pointer: write it as /metadata/labels/team", op.Path)
		case err != nil:
			report(op.Line, field+"value", "cannot be written as JSON: %v", err)
		case value == nil && op.Op != "remove":
			report(op.Line, field+"value", "is missing")
		case value != nil && op.Op == "remove":
			report(op.Line, field+"value", "has no effect with op: remove")
		}
		all = append(all, operation{op.Op, op.Path, value})
	}
	patch, err := json.Marshal(all)
	if err != nil {
		report(0, "patch", "%v", err)
	}
	return patch
}

func jsonOf(n *yaml.Node) ([]byte, error) {
	if n == nil {
		return nil, nil
	}
	text, err := yaml.Marshal(n)
	if err != nil {
		return nil, err
	}
	return sigsyaml.YAMLToJSON(text)
}

func (e *entry) checkName(known []webhook.Configured, report reporter) {
	var names []string
	for i := range known {
		names = append(names, known[i].Name)
	}
	slices.Sort(names)
	switch names = slices.Compact(names); {
	case len(names) == 0:
		report(0, "name", "there is no webhook %q: the scenario has no webhook configuration with webhooks", e.Name)
	case !slices.Contains(names, e.Name):
		report(0, "name", "there is no webhook %q: the scenario has %s", e.Name, cmp.Or(format.Nearest(e.Name, names), format.Abridge(names)))
	case len(e.Patch) > 0 && !slices.ContainsFunc(known, func(w webhook.Configured) bool { return w.Name == e.Name && w.Kind == webhook.Mutating }):
		report(0, "patch", "%s is a validating webhook, which cannot change objects", e.Name)
	}
}

// Answer is cluster.Webhooks.Answer. A call gets the first entry that applies to it. If none of a webhook's entries does, it is allowed.
func (a *Answers) Answer(c *webhook.Call) (r webhook.Response, described bool) {
	if c.Kind == webhook.Conversion {
		return a.convert(c)
	}
	for _, e := range a.entries {
		if e.Name != c.Name || e.Convert != nil || len(e.Patch) > 0 && c.Kind != webhook.Mutating {
			continue
		}
		if described = true; e.when != nil {
			holds, err := e.when.Holds(c)
			if err != nil {
				e.used, e.broken = true, cmp.Or(e.broken, err)
				return webhook.Response{Code: http.StatusInternalServerError, Body: fmt.Appendf(nil, "%s.when: %v", e.field, err)}, true
			}
			if !holds {
				continue
			}
		}
		r = c.Answer(e.decision)
		e.used, r.Delay = true, e.Delay.Duration()
		return r, true
	}
	if described {
		r = webhook.Default(c)
	}
	return r, described
}
