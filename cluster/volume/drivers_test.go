package volume

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestDisksThatSeveralNodesRead(t *testing.T) {
	pv := &corev1.PersistentVolumeSpec{AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadOnlyMany}}
	for _, c := range []struct {
		driver string
		shared bool
	}{{"diskplugin.csi.alibabacloud.com", true}, {"pd.csi.storage.gke.io", true}, {"disk.csi.azure.com", false}} {
		if got := NewDisks(c.driver).IsShared(pv); got != c.shared {
			t.Errorf("%s: shared is %v, want %v", c.driver, got, c.shared)
		}
	}
}
