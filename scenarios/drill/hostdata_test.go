package drill

import (
	"cmp"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestWhichHostPathsCanHoldData(t *testing.T) {
	const pod = "{containers: [{name: c, volumeMounts: [{name: v, %s}]}], volumes: [{name: v, hostPath: {path: %s}}]}"
	for _, c := range []struct {
		source, mount string
		want          bool
	}{
		{source: "/mnt/db", want: true},
		{source: "/tmp/db", want: true},
		{source: "/var/lib/mysql", want: true},
		{source: "/library", want: true},
		{source: "/srv/example.com", mount: "mountPath: /www/example.com", want: true},
		{source: "/srv/events.json, type: Directory", want: true},
		{source: "/etc/pihole, type: DirectoryOrCreate", want: true},
		{source: "/var/lib", mount: "mountPath: /data, subPath: db", want: true},
		{source: "/mnt/db", mount: "mountPath: /data, mountPropagation: HostToContainer", want: true},
		{source: "/mnt/db", mount: "mountPath: /data, readOnly: true"},
		{source: "/mnt/db", mount: "mountPath: /data, mountPropagation: Bidirectional"},
		{source: "/mnt/db, type: File"},
		{source: "/mnt/db, type: FileOrCreate"},
		{source: "/mnt/db, type: Socket"},
		{source: "/mnt/db, type: BlockDevice"},
		{source: "/opt/agent", mount: "mountPath: /var/run/agent"},
		{source: "/opt/agent/api.sock"},
		{source: "/opt/trust", mount: "mountPath: /trust/ca.pem"},
		{source: "/opt/app, type: Directory", mount: "mountPath: /settings, subPath: app.yaml"},
		{source: "/etc/kubernetes/ca.crt"},
		{source: "/etc/localtime"},
		{source: "/etc/ssl/certs, type: DirectoryOrCreate"},
		{source: "/dev/dri"},
		{source: "/lib/modules"},
		{source: "/var/lib/docker/containers"},
		{source: "/var/log/"},
		{source: "/"},
	} {
		var spec corev1.PodSpec
		if err := yaml.UnmarshalStrict(fmt.Appendf(nil, pod, cmp.Or(c.mount, "mountPath: /data"), c.source), &spec); err != nil {
			t.Fatal(err)
		}
		if got := hostDataOf(&spec); (got != "") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
