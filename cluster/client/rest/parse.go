package rest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

// parse translates an HTTP request to the API request that it means, with warnings for the client. An error is what the API
// server answers to it.
func parse(resources *api.Table, r *http.Request, body []byte) (*api.Request, []string, error) {
	request, ok := locate(resources, r.URL.Path)
	if !ok {
		return nil, nil, notFound()
	}
	query := r.URL.Query()
	var err error
	if request.Verb, err = verbOf(r.Method, request, query); err != nil {
		return nil, nil, err
	}
	if err := checkSubresource(request, resources.Minor()); err != nil {
		return nil, nil, err
	}
	if err := checkVerb(request); err != nil {
		return nil, nil, err
	}
	if err := checkContentType(request, r.Header.Get("Content-Type")); err != nil {
		return nil, nil, err
	}
	request.UserAgent = r.UserAgent()
	if request.DryRun, err = dryRunOf(query["dryRun"]); err != nil {
		return nil, nil, err
	}
	if err := readOptions(request, query); err != nil {
		return nil, nil, err
	}
	request.Bounded, request.WantsWarnings = true, true
	if err := checkSelectors(request); err != nil {
		return nil, nil, err
	}
	if request.Object = readPlain(request, body); request.Object == nil {
		if err := checkBody(request, r.Header.Get("Content-Type"), body); err != nil {
			return nil, nil, err
		}
	}
	warnings, err := readBody(request, r, query, body)
	return request, warnings, err
}

// dryRunOf reads the stages that a dry run is to go through. There is only one answer but none.
func dryRunOf(stages []string) (bool, error) {
	for _, stage := range stages {
		if stage != metav1.DryRunAll {
			return false, apierrors.NewBadRequest(fmt.Sprintf("dryRun: Unsupported value: %q: supported values: %q", stage, metav1.DryRunAll))
		}
	}
	return len(stages) > 0, nil
}

// notFound is the answer to a path that leads nowhere.
func notFound() error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusNotFound, Reason: metav1.StatusReasonNotFound,
		Message: "the server could not find the requested resource", Details: &metav1.StatusDetails{},
	}}
}

// locate finds resource, namespace, name and subresource in a path such as /apis/apps/v1/namespaces/demo/deployments/web/scale.
func locate(resources *api.Table, path string) (*api.Request, bool) {
	parts := strings.Split(strings.Trim(path, "/"), "/")
	version, parts, ok := groupVersion(parts)
	if !ok {
		return nil, false
	}
	request := &api.Request{}
	// Namespaces are objects, too: /api/v1/namespaces/demo/status is not a collection in a namespace.
	if len(parts) > 2 && parts[0] == "namespaces" && !(version.Group == "" && (parts[2] == "status" || parts[2] == "finalize")) {
		request.Namespace, parts = parts[1], parts[2:]
	}
	if len(parts) == 0 || len(parts) > 3 || slices.Contains(parts, "") {
		return nil, false
	}
	if strings.HasSuffix(version.Group, "metrics.k8s.io") {
		return locateMetrics(resources, version, request.Namespace, parts)
	}
	r := api.UnlistedResource(version, parts[0])
	if r == nil {
		r = servedAt(resources, version, parts[0])
	}
	if r == nil || r.Name != parts[0] || !r.Namespaced && request.Namespace != "" {
		return nil, false
	}
	request.Resource = r
	if len(parts) > 1 {
		request.Name = parts[1]
	}
	if len(parts) > 2 {
		request.Subresource = parts[2]
	}
	return request, true
}

// servedAt returns the resource that a path names, or nil. It avoids ForName for custom resources, because that spells out all their names.
func servedAt(resources *api.Table, version schema.GroupVersion, name string) *api.Resource {
	full := name + "." + version.Version + "." + version.Group
	if r := api.ForName(full); r != nil {
		return r
	}
	for _, r := range resources.Resources() {
		if r.Name == name && r.GroupVersion() == version && resources.ForKind(r.APIVersion(), r.Kind) == r {
			return r
		}
	}
	return resources.ForName(full)
}

// groupVersion splits /api/VERSION or /apis/GROUP/VERSION from the rest of a path.
func groupVersion(parts []string) (schema.GroupVersion, []string, bool) {
	switch {
	case len(parts) > 2 && parts[0] == "api":
		return schema.GroupVersion{Version: parts[1]}, parts[2:], true
	case len(parts) > 3 && parts[0] == "apis":
		return schema.GroupVersion{Group: parts[1], Version: parts[2]}, parts[3:], true
	}
	return schema.GroupVersion{}, nil, false
}

func verbOf(method string, r *api.Request, query url.Values) (api.Verb, error) {
	watch := query.Has("watch") && query.Get("watch") != "0" && !strings.EqualFold(query.Get("watch"), "false") // Python sends True.
	switch method {
	case http.MethodGet:
		switch {
		case watch:
			return api.VerbWatch, nil
		case r.Name == "" || namesMetric(r):
			return api.VerbList, nil
		}
		return api.VerbGet, nil
	case http.MethodPost:
		return api.VerbCreate, nil
	case http.MethodPut:
		return api.VerbUpdate, nil
	case http.MethodPatch:
		return api.VerbPatch, nil
	case http.MethodDelete:
		if r.Name == "" {
			return api.VerbDeleteCollection, nil
		}
		return api.VerbDelete, nil
	}
	return 0, apierrors.NewMethodNotSupported(r.Resource.GroupResource(), strings.ToLower(method))
}

// readOptions reads the query parameters that select objects and versions.
func readOptions(r *api.Request, query url.Values) error {
	if len(query) == 0 {
		return nil
	}
	var o metav1.ListOptions
	if err := metav1.Convert_url_Values_To_v1_ListOptions(&query, &o, nil); err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	r.ResourceVersion, r.Match = o.ResourceVersion, o.ResourceVersionMatch
	r.Limit, r.Continue, r.AllowBookmarks = o.Limit, o.Continue, o.AllowWatchBookmarks
	r.SendInitialEvents = api.Deref(o.SendInitialEvents, false)
	r.TimeoutSeconds = min(max(api.Deref(o.TimeoutSeconds, 0), 0), math.MaxInt32) // More would overflow the clock.
	var err error
	if o.LabelSelector != "" {
		if r.LabelSelector, err = labels.Parse(o.LabelSelector); err != nil {
			return apierrors.NewBadRequest(err.Error())
		}
	}
	if o.FieldSelector != "" {
		if r.FieldSelector, err = fields.ParseSelector(o.FieldSelector); err != nil {
			return apierrors.NewBadRequest(err.Error())
		}
	}
	return nil
}

func readBody(r *api.Request, from *http.Request, query url.Values, body []byte) (warnings []string, err error) {
	switch r.Verb {
	case api.VerbCreate, api.VerbUpdate:
		if err := readFieldManager(r, query); err != nil {
			return nil, err
		}
		return readObject(r, query.Get("fieldValidation"), body)
	case api.VerbPatch:
		return nil, readPatch(r, from.Header.Get("Content-Type"), query, body)
	case api.VerbDelete, api.VerbDeleteCollection:
		return nil, readDeleteOptions(r, query, body)
	}
	return nil, nil
}

// lenient ignores unknown fields, which is for the options of a deletion.
var lenient = serializer.NewCodecFactory(api.Scheme)

// readObject reads the body of a create or an update. Unknown and repeated fields are errors, warnings (which is the default) or
// nothing, as the client asks.
func readObject(r *api.Request, validation string, body []byte) (warnings []string, err error) {
	switch validation {
	case "", metav1.FieldValidationIgnore, metav1.FieldValidationWarn, metav1.FieldValidationStrict:
	default:
		return nil, apierrors.NewBadRequest(fmt.Sprintf("fieldValidation: Unsupported value: %q: supported values: %q, %q, %q",
			validation, metav1.FieldValidationIgnore, metav1.FieldValidationWarn, metav1.FieldValidationStrict))
	}
	if r.Resource.Custom && r.Subresource != "scale" {
		r.FieldValidation = validation
	}
	if r.Object == nil { // readPlain has not read it.
		if r.Object, warnings, err = decodeObject(r, validation, body); err != nil {
			return nil, err
		}
	}
	// Objects in the simulation have no apiVersion and kind, and times in UTC.
	r.Object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	api.NormaliseTimes(r.Object)
	return warnings, nil
}

func decodeObject(r *api.Request, validation string, body []byte) (obj api.Object, warnings []string, err error) {
	if r.Resource.Custom && r.Subresource != "scale" {
		if warnings, err = checkEnvelope(r.Resource, validation, body); err != nil {
			return nil, nil, err
		}
		obj = r.Resource.New()
		if body, err = yaml.ToJSON(body); err == nil {
			err = obj.(*api.Custom).UnmarshalJSON(body)
		}
		if err != nil {
			return nil, nil, apierrors.NewBadRequest(err.Error())
		}
	} else {
		kind := r.Resource.GroupVersionKind()
		for _, s := range r.Resource.Subresources() {
			if s.Name == r.Subresource {
				kind = s.Kind
			}
		}
		decoded, found, err := api.Codecs.UniversalDeserializer().Decode(body, &kind, nil)
		unknown, strict := runtime.AsStrictDecodingError(err)
		switch {
		case err == nil || strict && validation == metav1.FieldValidationIgnore:
		case strict && validation != metav1.FieldValidationStrict:
			for _, e := range unknown.Errors() {
				warnings = append(warnings, e.Error())
			}
		default:
			if found == nil {
				found = &kind
			}
			return nil, nil, apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %s: %v", found.Kind, found.Version, kind.Kind, err))
		}
		var ok bool
		if obj, ok = decoded.(api.Object); !ok {
			return nil, nil, apierrors.NewBadRequest(fmt.Sprintf("the object provided is unrecognized: %T", decoded))
		}
	}
	if bytes.HasPrefix(body, protobufPrefix) { // Protobuf can carry raw fields that are not JSON, which no other client could read.
		data, err := json.Marshal(obj)
		if err != nil {
			return nil, nil, apierrors.NewBadRequest(err.Error())
		}
		if err := bounds.ShapeOf(data).Check(bounds.MaxEntries); err != nil {
			return nil, nil, err
		}
	}
	return obj, warnings, nil
}

// readDeleteOptions reads them from the body, or from the query if there is none.
func readDeleteOptions(r *api.Request, query url.Values, body []byte) error {
	r.Delete = &metav1.DeleteOptions{}
	if len(body) == 0 {
		if err := metav1.Convert_url_Values_To_v1_DeleteOptions(&query, r.Delete, nil); err != nil {
			return apierrors.NewBadRequest(err.Error())
		}
		return nil
	}
	kind := metav1.SchemeGroupVersion.WithKind("DeleteOptions")
	kind.Group = ""
	decoded, found, err := lenient.UniversalDeserializer().Decode(body, &kind, nil)
	if runtime.IsNotRegisteredError(err) && found != nil && found.Kind == kind.Kind {
		// Typed clients of a custom resource send the options in its API version.
		decoded = r.Delete
		err = stablejson.Unmarshal(body, decoded)
	}
	if err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	options, ok := decoded.(*metav1.DeleteOptions)
	if !ok {
		return apierrors.NewBadRequest(fmt.Sprintf("the body of a deletion is a %T, not DeleteOptions", decoded))
	}
	options.TypeMeta = metav1.TypeMeta{}
	r.Delete = options
	dry, err := dryRunOf(options.DryRun)
	r.DryRun = r.DryRun || dry
	return err
}
