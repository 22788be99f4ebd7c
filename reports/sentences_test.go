package reports

import "testing"

func TestNamesOfStepsAreQuoted(t *testing.T) {
	r := &Report{Timeline: []Step{{ID: "up"}, {ID: "up again"}, {ID: "step-1a2b", Unnamed: true, What: "kubectl drain a"}}}
	for text, want := range map[string]string{
		"step up, and step up again":           "step “up”, and step “up again”",
		"step upgrade set up a node":           "step upgrade set up a node",
		"step “up” failed":                     "step “up” failed",
		"step step-1a2b ran “kubectl drain a”": "a step ran “kubectl drain a”",
	} {
		if got := r.NameSteps(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestMeasuresAreNamedInWords(t *testing.T) {
	for metric, want := range map[string]string{
		"unavailability_seconds":   "the unavailability",
		"create_to_schedule p50":   "the p50 scheduling latency",
		"nodes_launched_total":     "the number of launched nodes",
		"density: elapsed_seconds": "the duration of “density”",
	} {
		if got := (&Measure{Metric: metric}).Title(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestKubeletsAreNotCalledTheControlPlane(t *testing.T) {
	kubelet := Saturation{Resource: RateLimit, Component: "kubelet", From: 5, To: 30}
	duringBoot := Saturation{Resource: RateLimit, Component: "kube-scheduler", From: -5, To: 1}
	limited := &Report{Saturation: []Saturation{duringBoot, kubelet}}
	if got := SaturationSummary(limited); got != "kubelets reached their rate limit for API requests" {
		t.Errorf("kubelets alone: %s", got)
	}
	if got := SaturationSummary(&Report{Saturation: []Saturation{duringBoot}}); got != "" {
		t.Errorf("the boot alone: %s", got)
	}
	sidecar := &Report{Saturation: []Saturation{{Resource: RateLimit, Component: "csi-provisioner", To: 30}}}
	if got := SaturationSummary(sidecar); got != "csi-provisioner reached its rate limit for API requests" {
		t.Errorf("one client: %s", got)
	}
	slow := &Report{Saturation: []Saturation{{Resource: Disk, Component: "etcd", To: 30}}}
	if got := SaturationSummary(limited, slow); got != wasSaturated {
		t.Errorf("with a slow disk in another run: %s", got)
	}
}
