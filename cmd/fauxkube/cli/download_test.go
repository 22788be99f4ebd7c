package cli

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/rogpeppe/go-internal/testscript"
)

// servedTemplate has a selector that changes with the major version, so that such an upgrade is refused.
const servedTemplate = `apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}}
spec:
  selector: {matchLabels: {app: {{ .Release.Name }}-{{ trunc 1 .Chart.Version }}}}
  template:
    metadata: {labels: {app: {{ .Release.Name }}-{{ trunc 1 .Chart.Version }}}}
    spec: {containers: [{name: web, image: "web:{{ .Chart.AppVersion }}"}]}
`

// chartServer has the files of the repositories /charts, /other and /private, and of a registry, by their paths.
type chartServer map[string]string

func ociDigest(data string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(data))) }

func newChartServer(t *testing.T) chartServer {
	s := chartServer{"/v2/charts/web/tags/list": `{"tags": ["1.0.0", "1.1.0", "2.0.0"]}`}
	index := "apiVersion: v1\nentries:\n  web:\n"
	for _, version := range []string{"1.0.0", "1.1.0", "2.0.0"} {
		metadata := fmt.Sprintf(`{"apiVersion": "v2", "name": "web", "version": %q, "appVersion": %[1]q}`, version)
		archive := servedArchive(t, metadata)
		index += fmt.Sprintf("  - {apiVersion: v2, name: web, version: %s, urls: [web-%[1]s.tgz]}\n", version)
		for _, folder := range []string{"/charts", "/other", "/private"} {
			s[folder+"/index.yaml"] = index
			s[folder+"/web-"+version+".tgz"] = archive
		}
		config, layer := s.addBlob("config.v1+json", metadata), s.addBlob("chart.content.v1.tar+gzip", archive)
		manifest := fmt.Sprintf(`{"schemaVersion": 2, "config": %s, "layers": [%s]}`, config, layer)
		s["/v2/charts/web/manifests/"+version] = manifest
		s["/v2/charts/web/manifests/"+ociDigest(manifest)] = manifest
	}
	return s
}

func servedArchive(t *testing.T, metadata string) string {
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressed)
	files := fstest.MapFS{"web/Chart.yaml": {Data: []byte(metadata)}, "web/templates/web.yaml": {Data: []byte(servedTemplate)}}
	if err := errors.Join(archive.AddFS(files), archive.Close(), compressed.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

func (s chartServer) addBlob(kind, data string) (descriptor string) {
	s["/v2/charts/web/blobs/"+ociDigest(data)] = data
	return fmt.Sprintf(`{"mediaType": "application/vnd.cncf.helm.%s", "digest": %q, "size": %d}`, kind, ociDigest(data), len(data))
}

func (s chartServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	data, found := s[r.URL.Path]
	if _, password, _ := r.BasicAuth(); !found || strings.HasPrefix(r.URL.Path, "/private") && password != "hunter2" {
		http.NotFound(w, r)
		return
	}
	if strings.Contains(r.URL.Path, "/manifests/") {
		w.Header().Set("Content-Type", "application/vnd.oci.image.manifest.v1+json")
	}
	w.Header().Set("Docker-Content-Digest", ociDigest(data))
	w.Header().Set("Content-Length", strconv.Itoa(len(data)))
	fmt.Fprint(w, data)
}

// serveSources serves the charts, and a script's git repositories below /git. The file requests gets a line for each request.
func serveSources(e *testscript.Env, charts chartServer, git string) error {
	requests, err := os.Create(filepath.Join(e.WorkDir, "requests"))
	if err != nil {
		return err
	}
	routes := http.NewServeMux()
	routes.Handle("/", charts)
	variables := []string{"GIT_PROJECT_ROOT=" + e.WorkDir, "GIT_HTTP_EXPORT_ALL=1"}
	routes.Handle("/git/", &cgi.Handler{Path: git, Args: []string{"http-backend"}, Env: variables})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(requests, r.URL.Path)
		routes.ServeHTTP(w, r)
	}))
	e.Defer(func() { _ = requests.Close() })
	e.Defer(server.Close)
	e.Vars = append(e.Vars, "SERVER="+server.Listener.Addr().String(), "DIGEST="+ociDigest(charts["/v2/charts/web/manifests/1.0.0"]),
		"HOME="+e.WorkDir, "GIT_AUTHOR_NAME=a", "GIT_COMMITTER_NAME=a", "EMAIL=a@example.com")
	return nil
}

// fillFile is the command "fill TEMPLATE FILE", which replaces variables.
func fillFile(s *testscript.TestScript, _ bool, args []string) {
	s.Check(os.WriteFile(s.MkAbs(args[1]), []byte(os.Expand(s.ReadFile(args[0]), s.Getenv)), 0o600))
}

func TestDownloads(t *testing.T) {
	git, noGit := exec.LookPath("git")
	_, noHelm := exec.LookPath("helm")
	if err := errors.Join(noGit, noHelm); err != nil {
		t.Skip(err)
	}
	charts := newChartServer(t)
	testscript.Run(t, testscript.Params{
		Dir:   "testdata/download",
		Setup: func(e *testscript.Env) error { return serveSources(e, charts, git) },
		Cmds:  map[string]func(*testscript.TestScript, bool, []string){"fill": fillFile},
	})
}
