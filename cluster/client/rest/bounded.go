package rest

import (
	"bytes"
	"encoding/json"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
)

// maxSelectorTerms limits a selector, which is evaluated for every object of a list, and for every change while it is watched.
const maxSelectorTerms = 100

// protobufPrefix begins every body in that encoding.
var protobufPrefix = []byte("k8s\x00")

func checkSelectors(r *api.Request) error {
	terms := 0
	if r.LabelSelector != nil {
		requirements, _ := r.LabelSelector.Requirements()
		terms = len(requirements)
	}
	if r.FieldSelector != nil {
		terms += len(r.FieldSelector.Requirements())
	}
	if terms > maxSelectorTerms {
		return bounds.Exceeded("selectors may have %d terms, not %d", maxSelectorTerms, terms)
	}
	return nil
}

// checkBody refuses a body that would take too long to decode or to process. Most malformed ones are left to their decoder.
func checkBody(r *api.Request, contentType string, body []byte) error {
	if !r.Verb.Writes() || len(body) == 0 {
		return nil
	}
	if bytes.HasPrefix(body, protobufPrefix) && r.Verb != api.VerbPatch {
		return checkProtobuf(r, body)
	}
	if !json.Valid(body) {
		if err := bounds.Aliases(body); err != nil {
			return err
		}
		body, _ = yaml.YAMLToJSON(body)
	}
	entries := int64(bounds.MaxEntries)
	if strings.Contains(strings.ToLower(contentType), string(types.StrategicMergePatchType)) {
		entries = bounds.MaxMergedEntries
	}
	if err := bounds.ShapeOf(body).Check(entries); err != nil || r.Verb == api.VerbPatch {
		return err // The API server checks the quantities of a patch, when it knows in which fields they are.
	}
	return checkQuantities(r, body)
}

func checkQuantities(r *api.Request, body []byte) error {
	return bounds.Quantities(body, func(probe []byte) error {
		kind := r.Resource.GroupVersionKind()
		if _, _, err := lenient.UniversalDeserializer().Decode(probe, &kind, nil); !runtime.IsNotRegisteredError(err) {
			return err
		}
		return nil
	})
}

func checkProtobuf(r *api.Request, body []byte) error {
	var envelope runtime.Unknown
	if _, _, err := protobuf.NewSerializer(api.Scheme, api.Scheme).Decode(body, nil, &envelope); err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	kind, own := envelope.GroupVersionKind(), r.Resource.GroupVersionKind()
	if kind.Kind == "" {
		kind.Kind = own.Kind
	}
	if kind.Version == "" && (kind.Group == "" || kind.Group == own.Group) {
		kind.Group, kind.Version = own.Group, own.Version
	}
	object, err := api.Scheme.New(kind)
	if err != nil {
		return nil // Its decoder will say so.
	}
	return bounds.Protobuf(envelope.Raw, object)
}
