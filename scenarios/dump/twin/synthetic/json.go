package synthetic

import (
	"bufio"
	"encoding/json"
	"io"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// WriteList writes the objects as `kubectl get -o json` does: as one List, indented, with sorted keys.
func (c *Cluster) WriteList(w io.Writer, showManagedFields bool) error {
	const indent = "        "
	out := bufio.NewWriter(w) // Flush returns the first error of any write.
	separator := "{\n    \"apiVersion\": \"v1\",\n    \"items\": [\n"
	for _, object := range c.Objects {
		item := fieldsOf(object)
		if !showManagedFields {
			unstructured.RemoveNestedField(item, "metadata", "managedFields")
		}
		text, err := json.MarshalIndent(item, indent, "    ")
		if err != nil {
			return err
		}
		_, _ = out.WriteString(separator + indent)
		_, _ = out.Write(text)
		separator = ",\n"
	}
	_, _ = out.WriteString("\n    ],\n    \"kind\": \"List\",\n    \"metadata\": {\n        \"resourceVersion\": \"\"\n    }\n}\n")
	return out.Flush()
}

// fields is a JSON object.
type fields = map[string]any

func fieldsOf[T any](pointer T) fields {
	result, err := runtime.DefaultUnstructuredConverter.ToUnstructured(pointer)
	must(err)
	return result
}

func encode(f fields) []byte {
	text, err := json.Marshal(f)
	must(err)
	return text
}

// must panics on an error in converting the package's own objects.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// templatePatch returns the data of a ControllerRevision.
func templatePatch(template corev1.PodTemplateSpec) []byte {
	patch := fieldsOf(&template)
	patch["$patch"] = "replace"
	return encode(fields{"spec": fields{"template": patch}})
}

// managedFields returns entries of the usual form and size: one for an object's spec and one for its status.
func managedFields(manager string, object Object) []metav1.ManagedFieldsEntry {
	all := fieldsOf(object)
	entry := func(subresource string, owned fields) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{
			Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: object.GetObjectKind().GroupVersionKind().GroupVersion().String(),
			Time: new(object.GetCreationTimestamp()), Subresource: subresource, FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(string(encode(fieldSet(owned)))),
		}
	}
	metadata := fieldsOf(&metav1.ObjectMeta{Labels: object.GetLabels(), Annotations: object.GetAnnotations()})
	return []metav1.ManagedFieldsEntry{entry("", fields{"metadata": metadata, "spec": all["spec"]}), entry("status", fields{"status": all["status"]})}
}

func fieldSet(object fields) fields {
	set := fields{}
	//sim:unordered each key sets its own entry
	for key, value := range object {
		members := fields{}
		switch value := value.(type) {
		case fields:
			members = fieldSet(value)
		case []any:
			for _, item := range value {
				item, _ := item.(fields)
				for _, listKey := range []string{"containerPort", "mountPath", "name", "type"} {
					if id, ok := item[listKey]; ok && key != "containerStatuses" {
						members["k:"+string(encode(fields{listKey: id}))] = fieldSet(item)
						break
					}
				}
			}
		}
		set["f:"+key] = members
	}
	return set
}
