package api

import (
	"encoding/json"

	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ToMap converts an object to the tree of maps that its JSON is, with apiVersion and kind: what expressions and
// printers read. It costs tens of microseconds.
func ToMap(obj Object) (map[string]any, error) {
	if c, ok := obj.(*Custom); ok {
		return c.Tree()
	}
	u, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	if err != nil {
		return nil, err
	}
	if r := ResourceOf(obj); r != nil {
		u["apiVersion"], u["kind"] = r.APIVersion(), r.Kind
	}
	if n, ok := obj.(*storagev1.CSINode); ok && len(n.Status.StorageHealth) == 0 {
		delete(u, "status") // Versions before v1.37 have no such field.
	}
	return u, nil
}

func marshalMap(u map[string]any) ([]byte, error) { return json.Marshal(u) }
