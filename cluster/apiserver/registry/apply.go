package registry

import (
	"encoding/json"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/trees"
	"github.com/fauxkube/fauxkube/cluster/internal/plainjson"
)

// CreateByApply handles a server-side apply to an object that does not exist.
func (e *Entry) CreateByApply(ctx *Context, namespace, name string, body *api.PatchBody) (Outcome, error) {
	obj, err := e.applyToNothing(ctx, body)
	if err != nil {
		return Outcome{}, err
	}
	m := api.Meta(obj)
	switch {
	case m.UID != "":
		return Outcome{}, conflict(e.Resource, name, fmt.Errorf("uid mismatch: the provided object specified uid %s, and no existing object was found", m.UID))
	case m.Name != name:
		return Outcome{}, errOtherName(m.Name, name)
	}
	m.ResourceVersion = ""
	return e.create(ctx, namespace, obj, keepManagers)
}

// apply merges the body of a server-side apply into live, which may be nil. The result has its managedFields.
func (e *Entry) apply(ctx *Context, subresource string, live api.Object, body *api.PatchBody) (api.Object, error) {
	patch, err := decodeApplied(ctx, body.Data)
	if err != nil {
		return nil, err
	}
	merged, entries, err := e.fieldManager(ctx, subresource, live).Apply(live, patch, ctx.writer(), body.Force)
	if err != nil {
		return nil, err
	}
	if live == nil {
		live = e.Resource.New()
	}
	obj, err := e.decodeMerged(ctx, merged, live)
	if err != nil {
		return nil, err
	}
	obj.SetManagedFields(entries)
	return obj, nil
}

// decodeMerged returns the object that a tree stands for. A custom object shares its fields with the tree.
func (e *Entry) decodeMerged(ctx *Context, merged map[string]any, live api.Object) (api.Object, error) {
	var fields map[string]any
	if _, isCustom := live.(*api.Custom); isCustom && trees.Plain(merged) {
		fields, merged = maps.Clone(merged), map[string]any{"metadata": merged["metadata"]}
		for _, name := range []string{"apiVersion", "kind", "metadata"} {
			delete(fields, name)
		}
	}
	obj, err := e.decodeTree(ctx, merged, live)
	if err != nil || fields == nil {
		return obj, err
	}
	c := obj.(*api.Custom)
	if c.Fields = fields; !ctx.Bounded {
		return c, nil
	}
	data, err := c.MarshalJSON()
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	if bounds.ShapeOf(data).Check(bounds.MaxEntries) == nil { // Plain fields have no enormous numbers.
		return c, nil
	}
	return c, checkPatched(ctx, data, live)
}

// decodeTree is decodePatched for a tree. It need not decode the unchanged metadata of a custom object.
func (e *Entry) decodeTree(ctx *Context, tree map[string]any, live api.Object) (api.Object, error) {
	if was, isCustom := live.(*api.Custom); isCustom && len(tree) == 1 && trees.Equal(tree["metadata"], validated(was)["metadata"]) {
		c := newLike(live).(*api.Custom)
		c.ObjectMeta = was.ObjectMeta
		c.ManagedFields = nil
		return c, nil
	}
	data, err := json.Marshal(tree)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return e.decodePatched(ctx, data, live)
}

// decodeApplied reads YAML or JSON. Field validation concerns only repeated keys: unknown fields are always errors.
func decodeApplied(ctx *Context, data []byte) (map[string]any, error) {
	if patch := plainjson.Decode(data); patch != nil {
		return patch, nil
	}
	patch := map[string]any{}
	strict := yaml.UnmarshalStrict(data, &patch)
	if strict == nil {
		return patch, nil
	}
	if err := yaml.Unmarshal(data, &patch); err != nil {
		return nil, apierrors.NewBadRequest("error decoding YAML: " + err.Error())
	}
	switch ctx.FieldValidation {
	case metav1.FieldValidationIgnore:
	case metav1.FieldValidationWarn:
		ctx.Warnings = append(ctx.Warnings, strict.Error())
	default:
		return nil, apierrors.NewBadRequest("error strict decoding YAML: " + strict.Error())
	}
	return patch, nil
}
