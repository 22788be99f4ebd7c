package webhooks

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// checkConversion checks an entry with convert.
func (e *entry) checkConversion(report reporter) {
	c := e.Convert
	if e.When != "" || e.Deny != "" || len(e.Patch)+len(e.Warnings) > 0 {
		report(0, "convert", "does not go with when, deny, patch or warnings, which are for admission webhooks")
	}
	if c.From == "" || c.To == "" || c.From == c.To {
		report(0, "convert", "want two different versions in from and to, such as v1 and v2")
	}
	var targets []string
	for _, from := range api.SortedKeys(c.Rename) {
		to := c.Rename[from]
		for _, path := range []string{from, to} {
			if names := api.FieldPath(path); slices.Contains(names, "") || strings.ContainsAny(path, "[]/") || slices.Contains([]string{"apiVersion", "kind", "metadata"}, names[0]) {
				report(0, "convert.rename", "%q is not a path such as spec.size: lists, metadata, kind and apiVersion cannot be entered", path)
			}
		}
		if slices.Contains(targets, to) {
			report(0, "convert.rename", "two fields become %q, which cannot be converted back", to)
		}
		targets = append(targets, to)
	}
}

// CheckDefinitions checks that each described conversion is between two versions of a definition with a conversion webhook.
func (a *Answers) CheckDefinitions(s *format.Scenario, definitions []*apiextensionsv1.CustomResourceDefinition) (problems []error) {
	for _, e := range a.entries {
		if e.Convert == nil || slices.ContainsFunc(definitions, e.converts) {
			continue
		}
		problems = append(problems, &format.Error{File: s.File, Line: e.Line, Field: e.field + ".convert", What: fmt.Sprintf(
			"the scenario has no CustomResourceDefinition %q with a conversion webhook and the versions %q and %q", e.Name, e.Convert.From, e.Convert.To)})
	}
	return problems
}

func (e *entry) converts(d *apiextensionsv1.CustomResourceDefinition) bool {
	return d.Name == e.Name && d.Spec.Conversion != nil && d.Spec.Conversion.Strategy == apiextensionsv1.WebhookConverter &&
		api.DefinitionVersion(d, e.Convert.From) != nil && api.DefinitionVersion(d, e.Convert.To) != nil
}

// convert answers a conversion review with the first entry for its two versions.
func (a *Answers) convert(c *webhook.Call) (r webhook.Response, described bool) {
	var review apiextensionsv1.ConversionReview
	var u unstructured.Unstructured
	if json.Unmarshal(c.Body, &review) != nil || len(review.Request.Objects) != 1 || u.UnmarshalJSON(review.Request.Objects[0].Raw) != nil {
		return r, false
	}
	from, to := u.GroupVersionKind().Version, schema.FromAPIVersionAndKind(review.Request.DesiredAPIVersion, "").Version
	i := slices.IndexFunc(a.entries, func(e *entry) bool {
		v := e.Convert
		return v != nil && e.Name == c.Name && (v.From == from && v.To == to || v.From == to && v.To == from)
	})
	if i < 0 {
		return r, false
	}
	e := a.entries[i]
	e.used, r.Delay, r.ContentType = true, e.Delay.Duration(), runtime.ContentTypeJSON
	if err := rename(u.Object, e.Convert.Rename, e.Convert.From == to); err != nil {
		return webhook.Response{Code: http.StatusInternalServerError, Body: fmt.Appendf(nil, "%s.convert.rename: %v", e.field, err)}, true
	}
	u.SetAPIVersion(review.Request.DesiredAPIVersion)
	review.Request, review.Response = nil, &apiextensionsv1.ConversionResponse{
		UID: review.Request.UID, ConvertedObjects: []runtime.RawExtension{{Object: &u}}, Result: metav1.Status{Status: metav1.StatusSuccess},
	}
	r.Body, r.Err = json.Marshal(review)
	return r, true
}

// rename takes all fields out before it puts any back, so that two can trade places. An object that this leaves empty goes too.
func rename(object map[string]any, paths map[string]string, backwards bool) error {
	if backwards {
		inverse := map[string]string{}
		for _, from := range api.SortedKeys(paths) {
			inverse[paths[from]] = from
		}
		paths = inverse
	}
	values := map[string]any{}
	for _, from := range slices.Backward(api.SortedKeys(paths)) { // A field comes before the object that it is in.
		if value, found := take(object, api.FieldPath(from)); found {
			values[paths[from]] = value
		}
	}
	for _, to := range api.SortedKeys(values) {
		if err := unstructured.SetNestedField(object, values[to], api.FieldPath(to)...); err != nil {
			return err
		}
	}
	return nil
}

func take(object map[string]any, path []string) (value any, found bool) {
	value, found = object[path[0]]
	if len(path) > 1 {
		inner, _ := value.(map[string]any)
		if value, found = take(inner, path[1:]); !found || len(inner) > 0 {
			return value, found
		}
	}
	delete(object, path[0])
	return value, found
}

// Undescribed returns a finding for each conversion webhook that was asked for a conversion which nothing describes. The request has
// failed, but would not in a real cluster.
func Undescribed(c *cluster.Cluster) (all []reports.Finding) {
	for _, use := range c.WebhookUses() {
		if use.Kind == webhook.Conversion && use.Assumed > 0 {
			all = append(all, reports.Finding{
				Code: reports.CodeConversionUnknown, Subject: use.Name, Object: "CustomResourceDefinition " + use.Name,
				Message: "its conversion webhook was called, and nothing says how it converts between these versions; describe that in spec.cluster.webhooks",
			})
		}
	}
	return all
}
