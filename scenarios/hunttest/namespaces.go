package hunttest

import (
	"maps"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// namespaces finds the misspelt namespaces of Get and List. It covers all cases, because only some of them may create a namespace.
type namespaces struct{ read, existed map[string]bool }

func (n namespaces) observe(changes []cluster.Change) {
	for _, change := range changes {
		if change.Resource == api.Namespaces {
			n.existed[change.Key] = true
		}
	}
}

func (n namespaces) judge(t testing.TB) {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(n.read)) {
		if !n.existed[name] {
			t.Errorf("hunttest: the test reads objects in the namespace %q, which never existed", name)
		}
	}
}
