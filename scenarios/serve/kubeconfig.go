package serve

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// mark begins every kubeconfig of this program: it overwrites no other files.
const mark = "# Written by fauxkube serve, which replaces and removes it.\n"

// WriteKubeconfig writes a configuration for kubectl that only its owner can read, and returns a function that removes it. The
// current context is the present, and each of Moments is another context. It replaces no files but those that it has written.
func (s *Server) WriteKubeconfig(path string) (remove func(), err error) {
	places := []kubeContext{{Name: "fauxkube"}}
	for _, name := range s.Moments() {
		places = append(places, kubeContext{Name: name, Path: "/at/" + url.PathEscape(name)})
	}
	data, err := s.kubeconfig(places)
	if err != nil {
		return nil, err
	}
	return func() { removeKubeconfig(path, data) }, writeKubeconfig(path, data)
}

// kubeContext is what a context of the kubeconfig leads to: a moment of the cluster, at a path of the server. The path of the present is empty.
type kubeContext struct{ Name, Path string }

// kubeconfig is a configuration for kubectl with a context for each place, of which the first is the current one.
func (s *Server) kubeconfig(places []kubeContext) ([]byte, error) {
	type named map[string]any
	var clusters, contexts []named
	for _, p := range places {
		clusters = append(clusters, named{"name": p.Name, "cluster": named{
			"server": s.URL() + p.Path, "certificate-authority-data": base64.StdEncoding.EncodeToString(s.Authority),
		}})
		contexts = append(contexts, named{"name": p.Name, "context": named{"cluster": p.Name, "user": admin}})
	}
	data, err := yaml.Marshal(named{
		"apiVersion": "v1", "kind": "Config", "current-context": places[0].Name, "clusters": clusters, "contexts": contexts,
		"users": []named{{"name": admin, "user": named{"token": s.Token}}},
	})
	return append([]byte(mark), data...), err
}

const admin = "fauxkube-admin"

// writeKubeconfig writes a kubeconfig that only its owner can read. It replaces a file of its own kind only.
func writeKubeconfig(path string, data []byte) error {
	old, err := os.ReadFile(path)
	if err == nil && !bytes.HasPrefix(old, []byte(mark)) {
		return fmt.Errorf("%s is not a file that fauxkube serve has written: name another one, and use it as KUBECONFIG", path)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return outfile.ReplaceFile(path, 0o600, data)
}

// removeKubeconfig removes the file, unless another server has replaced it.
func removeKubeconfig(path string, data []byte) {
	if now, err := os.ReadFile(path); err == nil && bytes.Equal(now, data) {
		os.Remove(path)
	}
}
