package api

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// metadataTree gives the same tree as apimachinery's converter does, without reflection for the usual fields.
func metadataTree(m *metav1.ObjectMeta) (map[string]any, error) {
	if len(m.ManagedFields) > 0 || m.DeletionTimestamp != nil || m.DeletionGracePeriodSeconds != nil {
		return runtime.DefaultUnstructuredConverter.ToUnstructured(m)
	}
	tree := map[string]any{}
	for _, field := range [...]struct{ name, text string }{
		{"name", m.Name}, {"generateName", m.GenerateName}, {"namespace", m.Namespace}, {"uid", string(m.UID)},
		{"resourceVersion", m.ResourceVersion}, {"selfLink", m.SelfLink},
	} {
		if field.text != "" {
			tree[field.name] = field.text
		}
	}
	if m.Generation != 0 {
		tree["generation"] = m.Generation
	}
	if !m.CreationTimestamp.IsZero() {
		tree["creationTimestamp"] = m.CreationTimestamp.UTC().Format(time.RFC3339)
	}
	addTexts(tree, "labels", m.Labels)
	addTexts(tree, "annotations", m.Annotations)
	addItems(tree, "finalizers", m.Finalizers, func(name string) any { return name })
	addItems(tree, "ownerReferences", m.OwnerReferences, ownerTree)
	return tree, nil
}

func ownerTree(o metav1.OwnerReference) any {
	tree := map[string]any{"apiVersion": o.APIVersion, "kind": o.Kind, "name": o.Name, "uid": string(o.UID)}
	if o.Controller != nil {
		tree["controller"] = *o.Controller
	}
	if o.BlockOwnerDeletion != nil {
		tree["blockOwnerDeletion"] = *o.BlockOwnerDeletion
	}
	return tree
}

func addTexts(tree map[string]any, name string, texts map[string]string) {
	if len(texts) == 0 {
		return
	}
	fields := make(map[string]any, len(texts))
	for key, text := range texts { //sim:unordered it fills a map
		fields[key] = text
	}
	tree[name] = fields
}

func addItems[T any](tree map[string]any, name string, items []T, convert func(T) any) {
	if len(items) == 0 {
		return
	}
	list := make([]any, len(items))
	for i, item := range items {
		list[i] = convert(item)
	}
	tree[name] = list
}
