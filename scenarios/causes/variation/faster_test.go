package variation

import (
	"fmt"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestFasterValues(t *testing.T) {
	changed := []reports.Setting{{Component: "kube-scheduler", Name: "kube-api-qps", Value: "5", Default: "50"}}
	for name, want := range map[string]string{
		"scheduler.kube-api-qps": "[[scheduler.kube-api-qps=10 scheduler.kube-api-burst=200] " +
			"[scheduler.kube-api-qps=50 scheduler.kube-api-burst=1000]]",
		"controllerManager.node-eviction-rate": "[[controllerManager.node-eviction-rate=0.2] " +
			"[controllerManager.node-eviction-rate=1]]",
		"controllerManager.node-monitor-grace-period": "[[controllerManager.node-monitor-grace-period=25s]]",
		"kubelet.serializeImagePulls": "[[kubelet.serializeImagePulls=false kubelet.registryPullQPS=10 kubelet.registryBurst=20] " +
			"[kubelet.serializeImagePulls=false kubelet.registryPullQPS=50 kubelet.registryBurst=100]]",
		"etcd.election-timeout": "[[etcd.election-timeout=500]]",
		"images.*.readyAfter":   "[]",
		"etcd.fsync":            "[]",
	} {
		var got [][]string
		for _, v := range Faster(name, nil, changed) {
			got = append(got, v.Sets)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", name, got, want)
		}
	}
}
