package rest

import (
	"bytes"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/cluster/internal/plainjson"
)

// readPlain decodes the bodies that controllers send most often, in one pass. It returns nil for any other, and for all that checkBody or
// readObject might refuse or warn of.
func readPlain(r *api.Request, body []byte) api.Object {
	switch {
	case r.Verb != api.VerbCreate && r.Verb != api.VerbUpdate:
	case r.Resource.Custom && r.Subresource != "scale":
		return readPlainCustom(r.Resource, body)
	case r.Resource == api.Leases, r.Resource == api.Events, r.Resource == api.EventsV1:
		return readPlainProtobuf(r.Resource, body)
	}
	return nil
}

// Bodies of at most these sizes cannot reach the limits of package bounds, except for those of depth and of quantities.
const smallJSONBytes, smallProtobufBytes = 12 << 10, 2 << 10

// smallDepth is far more than the depth of usual metadata.
const smallDepth = 32

func readPlainCustom(r *api.Resource, body []byte) api.Object {
	if len(body) > smallJSONBytes {
		return nil
	}
	fields, metadata := plainjson.DecodeExcept(body, "metadata")
	if metadata == "" || fields["apiVersion"] != r.APIVersion() || fields["kind"] != r.Kind {
		return nil
	}
	c, raw := r.New().(*api.Custom), []byte(metadata)
	if unknown, err := kjson.UnmarshalStrict(raw, &c.ObjectMeta); err != nil || len(unknown) > 0 || bounds.ShapeOf(raw).Depth > smallDepth {
		return nil
	}
	delete(fields, "apiVersion")
	delete(fields, "kind")
	c.Fields = fields
	return c
}

// readPlainProtobuf is for kinds that have no quantities, and no raw fields except in managedFields.
func readPlainProtobuf(r *api.Resource, body []byte) api.Object {
	var envelope runtime.Unknown
	data, isProtobuf := bytes.CutPrefix(body, protobufPrefix)
	if !isProtobuf || len(body) > smallProtobufBytes || envelope.Unmarshal(data) != nil || envelope.APIVersion != r.APIVersion() || envelope.Kind != r.Kind {
		return nil
	}
	obj := r.New()
	if obj.(interface{ Unmarshal([]byte) error }).Unmarshal(envelope.Raw) != nil || !havePlainSets(obj.GetManagedFields()) {
		return nil
	}
	return obj
}

func havePlainSets(entries []metav1.ManagedFieldsEntry) bool {
	for _, e := range entries {
		if raw := e.FieldsV1.GetRawBytes(); !json.Valid(raw) || bounds.ShapeOf(raw).Depth > smallDepth {
			return false
		}
	}
	return true
}
