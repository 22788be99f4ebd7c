package versions

import (
	"encoding/json"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Convert changes the fields of an object that an API server returned in another version of the resource. It returns false if it
// does not know how.
func Convert(r *api.Resource, apiVersion string, fields map[string]any) bool {
	_, version, _ := strings.Cut(apiVersion, "/")
	spec, _ := fields["spec"].(map[string]any)
	switch {
	case r == api.HorizontalPodAutoscalers && version == "v2beta1":
		// Its metrics have the form that autoscaling/v1 keeps in an annotation.
		metrics, err := json.Marshal(spec["metrics"])
		annotations := child(child(fields, "metadata"), "annotations")
		annotations["autoscaling.alpha.kubernetes.io/metrics"] = string(metrics)
		delete(child(fields, "status"), "currentMetrics")
		return err == nil && Convert(r, "autoscaling/v1", fields)
	case r == api.HorizontalPodAutoscalers && version == "v1":
		fields["apiVersion"], fields["kind"] = apiVersion, r.Kind
		ConvertAutoscaler(fields)
		for _, name := range []string{"metrics", "current-metrics", "conditions", "behavior"} {
			delete(child(child(fields, "metadata"), "annotations"), "autoscaling.alpha.kubernetes.io/"+name)
		}
		return true
	case r == api.PodMetrics && version == "v1": // Since v1.37, with the same fields.
	case !strings.Contains(version, "beta"), r == api.CustomResourceDefinitions:
		return false
	case r == api.PodGroups:
		dropBetaFields(spec)
	case r == api.PodDisruptionBudgets:
		// An empty selector matched no pod in policy/v1beta1, and matches all in policy/v1.
		if selector, ok := spec["selector"].(map[string]any); ok && len(selector) == 0 {
			delete(spec, "selector")
		}
	case r == api.PriorityLevelConfigurations:
		if limited, ok := spec["limited"].(map[string]any); ok && limited["assuredConcurrencyShares"] != nil { // before v1beta3
			limited["nominalConcurrencyShares"] = limited["assuredConcurrencyShares"]
		}
	case r == api.Ingresses && spec != nil:
		convertIngress(spec)
	case r.Group == api.ResourceSlices.Group && version == "v1beta1":
		convertDevices(r, spec)
	}
	return true
}

// child returns the object in a field, which it adds if there is none.
func child(fields map[string]any, name string) map[string]any {
	object, ok := fields[name].(map[string]any)
	if !ok {
		object = map[string]any{}
		fields[name] = object
	}
	return object
}

// objects returns the objects in an array.
func objects(array any) (all []map[string]any) {
	items, _ := array.([]any)
	for _, item := range items {
		if object, ok := item.(map[string]any); ok {
			all = append(all, object)
		}
	}
	return all
}

func convertIngress(spec map[string]any) {
	convert := func(backend map[string]any) {
		if backend["serviceName"] == nil {
			return
		}
		port := map[string]any{"number": backend["servicePort"]}
		if name, ok := backend["servicePort"].(string); ok {
			port = map[string]any{"name": name}
		}
		backend["service"] = map[string]any{"name": backend["serviceName"], "port": port}
	}
	if backend, ok := spec["backend"].(map[string]any); ok {
		convert(backend)
		spec["defaultBackend"] = backend
	}
	for _, rule := range objects(spec["rules"]) {
		http, _ := rule["http"].(map[string]any)
		for _, path := range objects(http["paths"]) {
			convert(child(path, "backend"))
			if path["pathType"] == nil {
				path["pathType"] = "ImplementationSpecific"
			}
		}
	}
}

// convertDevices converts from resource.k8s.io/v1beta1, where a device has its fields in basic, and a request has no field exactly.
func convertDevices(r *api.Resource, spec map[string]any) {
	if r == api.ResourceSlices {
		for _, device := range objects(spec["devices"]) {
			for name, value := range child(device, "basic") { //sim:unordered each field is copied by itself
				device[name] = value
			}
		}
		return
	}
	if r == api.ResourceClaimTemplates {
		spec, _ = spec["spec"].(map[string]any)
	}
	devices, _ := spec["devices"].(map[string]any)
	for _, request := range objects(devices["requests"]) {
		if request["firstAvailable"] != nil {
			continue
		}
		exactly := map[string]any{}
		for _, name := range []string{"deviceClassName", "selectors", "allocationMode", "count", "adminAccess", "tolerations", "capacity"} {
			exactly[name] = request[name]
		}
		request["exactly"] = exactly
	}
}
