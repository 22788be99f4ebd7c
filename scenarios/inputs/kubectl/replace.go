package kubectl

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// runReplace overwrites objects whole. A manifest without a resource version replaces whatever is there.
func runReplace(e *execution) error {
	return e.forEach(func(m Manifest) error {
		next := m.object.DeepCopyObject().(api.Object)
		if next.GetResourceVersion() == "" {
			current, err := client.Get[api.Object](e.task, e.client, m.resource, next.GetNamespace(), next.GetName())
			if err != nil {
				return m.failed("replacing", err)
			}
			next.SetResourceVersion(current.GetResourceVersion())
		}
		if _, err := client.Update(e.task, e.client, m.resource, next); err != nil {
			return m.failed("replacing", err)
		}
		e.printf("%s replaced", title(m.resource, next.GetName()))
		return nil
	})
}
