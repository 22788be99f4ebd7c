package openmetrics

import (
	"cmp"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/metrics"
)

// Job names of the control plane.
const (
	APIServer         = "apiserver"
	Etcd              = "etcd"
	Scheduler         = "kube-scheduler"
	ControllerManager = "kube-controller-manager"
)

// Kubelets and kube-proxies share their series, so each of these jobs has one instance, allNodes.
const (
	kubelet   = "kubelet"
	kubeProxy = "kube-proxy"
	allNodes  = "all-nodes"
)

// jobs maps the first word of a metric's name to the job that exports it.
var jobs = map[string]string{
	"apiserver": APIServer, "etcd": Etcd, "scheduler": Scheduler, "kubelet": kubelet, "kubeproxy": kubeProxy,
	"rest": ControllerManager, "leader": ControllerManager,
}

func jobOf(s *metrics.Series) string {
	word, _, _ := strings.Cut(s.Name, "_")
	if word == "leader" && s.Label("name") == Scheduler {
		return Scheduler
	}
	return cmp.Or(s.Label("job"), jobs[word], "fauxkube")
}

// labelsOf formats the labels of a series, including those of its target.
func (r *Recorder) labelsOf(s *metrics.Series) string {
	text := r.targetLabels(jobOf(s), cmp.Or(s.Label("instance"), s.Label("apiserver"), s.Label("member"), allNodes))
	for _, l := range s.Labels {
		switch {
		case l.Value == "": // Prometheus drops empty labels.
		case l.Name == "job", l.Name == "instance": // They are the target's.
		case l.Name == "cluster", l.Name == "metrics_path" && jobOf(s) == kubelet, l.Name == "le" && s.Histogram != nil:
			text += "," + label("exported_"+l.Name, l.Value) // Prometheus resolves conflicts in this way.
		default:
			text += "," + label(l.Name, l.Value)
		}
	}
	return text
}

func (r *Recorder) targetLabels(job, instance string) string {
	text := label("cluster", r.cluster) + "," + label("job", job) + "," + label("instance", instance)
	if job == kubelet {
		text += "," + label("metrics_path", "/metrics")
	}
	return text
}

var escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

func label(name, value string) string { return name + `="` + escaper.Replace(value) + `"` }
