package trials

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
)

func TestAnEmptyDirBesideAClaimHoldsNoData(t *testing.T) {
	volumes := []corev1.Volume{
		{Name: "tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
		{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}},
	}
	tmp := corev1.VolumeMount{Name: "tmp", MountPath: "/scratch"}
	sync := containers.ProgramSync{Path: "/scratch/file"}
	for name, c := range map[string]struct {
		mounts []corev1.VolumeMount
		sync   containers.ProgramSync
		want   bool
	}{
		"alone":        {[]corev1.VolumeMount{tmp}, sync, true},
		"only renamed": {[]corev1.VolumeMount{tmp}, containers.ProgramSync{Path: "/scratch/file", Rename: true}, false},
		"a temporary folder": {
			[]corev1.VolumeMount{{Name: "tmp", MountPath: "/run/"}}, containers.ProgramSync{Path: "/run/pid"}, false,
		},
		"beside a claim":           {[]corev1.VolumeMount{tmp, {Name: "data", MountPath: "/data"}}, sync, false},
		"beside a read-only claim": {[]corev1.VolumeMount{tmp, {Name: "data", MountPath: "/data", ReadOnly: true}}, sync, true},
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{Volumes: volumes, Containers: []corev1.Container{{VolumeMounts: c.mounts}}}}
		if got := keepsDataInEmptyDir(&containers.ProgramStart{Object: pod, Syncs: []containers.ProgramSync{c.sync}}); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
