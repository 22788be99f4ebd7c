package rest

import (
	"fmt"
	"mime"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// form is how an answer shows objects: what of them, and in which encoding.
type form struct {
	shape shape
	media media
	// rows is what a table has of each object beside its cells.
	rows metav1.IncludeObjectPolicy
	// now is the time from which a table's ages count.
	now func() time.Time
	// withoutStatus hides the empty status of a kind that has none in the cluster's version.
	withoutStatus bool
	// present, if not nil, replaces each object before it is shown.
	present func(api.Object) api.Object
}

// presented returns a response with the objects that are to be shown.
func (f form) presented(r *api.Response) *api.Response {
	if f.present == nil {
		return r
	}
	shown := *r
	if r.Object != nil {
		shown.Object = f.present(r.Object)
	}
	if r.List != nil {
		shown.List = api.Shallow(r.List)
		shown.List.Items = make([]api.Object, len(r.List.Items))
		for i, o := range r.List.Items {
			shown.List.Items[i] = f.present(o)
		}
	}
	return &shown
}

// shape is what an answer shows of objects.
type shape uint8

const (
	whole        shape = iota
	metadataOnly       // PartialObjectMetadata
	asTable            // a row of a Table
)

// media is an encoding.
type media string

const (
	mediaJSON     media = "application/json"
	mediaYAML     media = "application/yaml"
	mediaProtobuf media = "application/vnd.kubernetes.protobuf"
)

// shapes are those that clients ask for with as=.
var shapes = map[string]shape{
	"": whole, "PartialObjectMetadata": metadataOnly, "PartialObjectMetadataList": metadataOnly, "Table": asTable,
}

// formOf returns the first form that a client accepts and that is spoken here.
func formOf(r *http.Request, of *api.Resource) (form, error) {
	f := form{media: mediaJSON}
	accept := strings.Join(r.Header.Values("Accept"), ",")
	if accept == "" {
		return f, nil
	}
	for one := range strings.SplitSeq(accept, ",") {
		kind, parameters, err := mime.ParseMediaType(one)
		if err != nil {
			continue
		}
		shape, known := shapes[parameters["as"]]
		hasTable := !of.IsReview && of != api.Bindings && (parameters["v"] == "v1" || parameters["v"] == "")
		if !known || shape == asTable && !hasTable {
			continue
		}
		switch kind {
		case "application/json", "application/*", "*/*":
			f.media = mediaJSON
		case string(mediaYAML):
			f.media = mediaYAML
		case string(mediaProtobuf):
			if f.media = mediaProtobuf; shape == asTable {
				continue // Tables have no such encoding.
			}
		default:
			continue
		}
		f.shape = shape
		return f, f.readRows(r)
	}
	return form{}, notAcceptable(accept)
}

// readRows reads what a table is to have of each object.
func (f *form) readRows(r *http.Request) error {
	if f.shape != asTable {
		return nil
	}
	f.rows = metav1.IncludeMetadata
	switch asked := metav1.IncludeObjectPolicy(r.URL.Query().Get("includeObject")); asked {
	case "":
	case metav1.IncludeMetadata, metav1.IncludeObject, metav1.IncludeNone:
		f.rows = asked
	default:
		return apierrors.NewBadRequest(fmt.Sprintf("includeObject is %q: want Metadata, Object or None", asked))
	}
	return nil
}

// inScheme reports whether a resource's objects can be encoded in protobuf.
func inScheme(r *api.Resource) bool { return !r.Custom && !r.Aggregated }

// withoutProtobuf is the form for objects that have no such encoding: JSON, if the client accepts it.
func (f form) withoutProtobuf(r *http.Request) (form, error) {
	if f.media == mediaProtobuf {
		accept := strings.Join(r.Header.Values("Accept"), ",")
		if !strings.Contains(accept, string(mediaJSON)) && !strings.Contains(accept, "*/*") {
			return form{}, notAcceptable(accept)
		}
		f.media = mediaJSON
	}
	return f, nil
}

func notAcceptable(accept string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusNotAcceptable, Reason: metav1.StatusReasonNotAcceptable,
		Message: fmt.Sprintf("only the following media types are accepted: %s, %s, %s; asked for: %s", mediaJSON, mediaYAML, mediaProtobuf, accept),
	}}
}

// object is a copy of an object with its apiVersion and kind.
func (f form) object(o api.Object) api.Object {
	if f.shape == metadataOnly {
		return partial(o)
	}
	shown := api.ShallowCopy(o)
	if r := api.ResourceOf(o); r != nil {
		shown.GetObjectKind().SetGroupVersionKind(r.GroupVersionKind())
		return shown
	}
	kinds, _, err := api.Scheme.ObjectKinds(o)
	if err != nil {
		panic(fmt.Sprintf("rest: %v", err))
	}
	shown.GetObjectKind().SetGroupVersionKind(kinds[0])
	return shown
}

// partial is an object's metadata.
func partial(o api.Object) *metav1.PartialObjectMetadata {
	return &metav1.PartialObjectMetadata{
		TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "PartialObjectMetadata"}, ObjectMeta: *api.Meta(o),
	}
}

// collection shows a list of objects. Whole items have no apiVersion and kind.
func (f form) collection(r *api.Resource, l *api.List) any {
	metadata := metav1.ListMeta{ResourceVersion: l.ResourceVersion, Continue: l.Continue, RemainingItemCount: l.RemainingItemCount}
	if f.shape == asTable {
		return f.table(r, metadata, l.Items, true)
	}
	shown := list{TypeMeta: metav1.TypeMeta{APIVersion: r.APIVersion(), Kind: r.Kind + "List"}, Metadata: metadata, Items: l.Items}
	if f.shape == metadataOnly {
		shown.TypeMeta = metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "PartialObjectMetadataList"}
		shown.Items = make([]api.Object, len(l.Items))
		for i, o := range l.Items {
			shown.Items[i] = partial(o)
		}
	}
	if shown.Items == nil {
		shown.Items = []api.Object{}
	}
	return shown
}
