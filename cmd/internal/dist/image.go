package main

import (
	"bytes"
	"io"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// writeImage writes a container image in the format of docker save. It has no base image, since the program is linked statically.
// The user 65532 is that of the distroless images. It is given as a number so that the kubelet can verify runAsNonRoot.
func writeImage(w io.Writer, p *program) error {
	var root bytes.Buffer
	err := writeTarGz(&root, []file{
		{"LICENSE", 0o644, p.license},
		{"etc/", 0o755, nil},
		{"etc/group", 0o644, []byte("root:x:0:\nnonroot:x:65532:\n")},
		{"etc/passwd", 0o644, []byte("root:x:0:0:root:/:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/tmp:/sbin/nologin\n")},
		{"tmp/", 0o1777, nil},
		{"usr/", 0o755, nil},
		{"usr/local/", 0o755, nil},
		{"usr/local/bin/", 0o755, nil},
		{"usr/local/bin/fauxkube", 0o755, p.data},
	}, p.time)
	if err != nil {
		return err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(root.Bytes())), nil })
	if err != nil {
		return err
	}
	created := v1.Time{Time: p.time}
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: p.os, Architecture: p.arch, Created: created, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Entrypoint: []string{"/usr/local/bin/fauxkube"}, User: "65532:65532", WorkingDir: "/tmp", Env: []string{"PATH=/usr/local/bin", "HOME=/tmp"},
			Labels: map[string]string{
				"org.opencontainers.image.title": "fauxkube", "org.opencontainers.image.licenses": "Apache-2.0",
				"org.opencontainers.image.version": p.version, "org.opencontainers.image.revision": p.commit,
			},
		},
	})
	if err != nil {
		return err
	}
	image, err = mutate.Append(image, mutate.Addendum{Layer: layer, History: v1.History{Created: created, CreatedBy: "make dist"}})
	if err != nil {
		return err
	}
	tag, err := name.NewTag("fauxkube:" + p.version)
	if err != nil {
		return err
	}
	return tarball.Write(tag, image, w)
}
