package judges

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestScriptsInMountedFilesAreNoted(t *testing.T) {
	for command, want := range map[string]bool{
		"/conf/run": true, "bash -e /conf/run": true, "sh run": true, "./run": true, "python3 /conf/run.py": true,
		"tini -- /conf/run.sh": true, "redis-server /conf/redis.conf": false, "sh /config/run.sh": false, "sh /data/run.sh": false,
		"sleep 5": false, "server": false,
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{
			Containers: []corev1.Container{{
				Image: "app", Command: strings.Fields(command), WorkingDir: "/conf",
				VolumeMounts: []corev1.VolumeMount{{Name: "conf", MountPath: "/conf/"}, {Name: "data", MountPath: "/data"}},
			}},
			Volumes: []corev1.Volume{
				{Name: "data"}, {Name: "conf", VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{}}},
			},
		}}
		var j ScriptsJudge
		j.read(pod)
		if noted := len(j.scripted) > 0; noted != want {
			t.Errorf("%s: noted is %t, want %t", command, noted, want)
		}
	}
}
