package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// setting is a text that a program reads. That of a variable or a key begins with its name.
type setting struct {
	Where, Text string
	// Holder is the workload, or the object from which it reads the text.
	Holder reports.Ref
}

// settingsOf returns the arguments and variables of a workload, and the data that it needs of objects.
func settingsOf(workload api.Object, objects map[reports.Ref]api.Object) (all []setting) {
	spec := api.PodSpecOf(workload)
	beside := func(r *api.Resource, name string) reports.Ref {
		return refs.To(r, api.Key(workload.GetNamespace(), name))
	}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		arguments := strings.Join(slices.Concat(c.Command, c.Args), " ")
		all = append(all, setting{"the arguments of container " + c.Name, arguments, refs.Of(workload)})
		for _, v := range c.Env {
			holder := refs.Of(workload)
			if from := api.Deref(v.ValueFrom, corev1.EnvVarSource{}); from.ConfigMapKeyRef != nil {
				holder = beside(api.ConfigMaps, from.ConfigMapKeyRef.Name)
				v.Value = dataOf(objects[holder])[from.ConfigMapKeyRef.Key]
			} else if from.SecretKeyRef != nil {
				holder = beside(api.Secrets, from.SecretKeyRef.Name)
				v.Value = dataOf(objects[holder])[from.SecretKeyRef.Key]
			}
			all = append(all, setting{"the variable " + v.Name, v.Name + "=" + v.Value, holder})
		}
	}
	for _, needed := range refs.NeededData(spec) {
		holder := beside(needed.Resource, needed.Name)
		values := dataOf(objects[holder])
		for _, key := range api.SortedKeys(values) {
			if len(needed.Keys) == 0 || slices.Contains(needed.Keys, key) {
				where := fmt.Sprintf("the key %s of %s %s", key, needed.Resource.Kind, needed.Name)
				all = append(all, setting{where, key + "=" + values[key], holder})
			}
		}
	}
	return all
}

// dataOf returns the values of a ConfigMap or a Secret. o may be nil.
func dataOf(o api.Object) map[string]string {
	values := map[string]string{}
	switch o := o.(type) {
	case *corev1.ConfigMap:
		return o.Data
	case *corev1.Secret:
		for _, key := range api.SortedKeys(o.Data) {
			values[key] = string(o.Data[key])
		}
		maps.Copy(values, o.StringData)
	}
	return values
}
