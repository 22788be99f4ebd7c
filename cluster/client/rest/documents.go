package rest

import (
	"net/http"
	"runtime"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/version"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// document answers a request for what the API server says about itself, and not about objects. It returns nil for other paths.
func (f *Front) document(r *http.Request) *Reply {
	path := strings.TrimSuffix(r.URL.Path, "/")
	switch path {
	case "/version":
		return f.json(versionOf(f.resources.Minor()))
	case "/openapi/v2":
		return f.openAPIV2(r)
	case "/healthz", "/livez", "/readyz":
		return &Reply{http.StatusOK, http.Header{"Content-Type": {"text/plain; charset=utf-8"}}, []byte("ok")}
	}
	if found := f.openAPI(path); found != nil {
		return found
	}
	return f.discovery(r, path)
}

func (f *Front) json(shown any) *Reply {
	return &Reply{http.StatusOK, http.Header{"Content-Type": {string(mediaJSON)}}, encode(shown)}
}

// versionOf is the version that all simulated components have. There is no commit behind it.
func versionOf(minor int) *version.Info {
	text := strconv.Itoa(minor)
	return &version.Info{
		Major: "1", Minor: text, EmulationMajor: "1", EmulationMinor: text, MinCompatibilityMajor: "1", MinCompatibilityMinor: strconv.Itoa(minor - 1),
		GitVersion: api.VersionOf(minor) + "+fauxkube", GitTreeState: "clean", GoVersion: runtime.Version(), Compiler: runtime.Compiler,
		Platform: "linux/amd64",
	}
}
