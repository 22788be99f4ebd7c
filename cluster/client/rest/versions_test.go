package rest

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// shownIn returns what a front of a minor version shows for a request, if an API server sends the response.
func shownIn(minor int, method, path string, response *api.Response) string {
	f := &Front{Metrics: true, resources: api.NewTable(), encodings: encodings{}}
	f.resources.SetMinor(minor)
	call, reply := f.Read(httptest.NewRequest(method, path, nil), nil, nil)
	if reply == nil {
		reply = call.reply(response)
	}
	return string(reply.Body)
}

func TestWhatVersion37Adds(t *testing.T) {
	defer func(had bool) { api.CSINodes.HasStatus = had }(api.CSINodes.HasStatus)
	api.CSINodes.HasStatus = true // Package registry sets it.
	csiNode := &api.Response{Object: &storagev1.CSINode{}}
	for _, c := range []struct {
		path     string
		response *api.Response
		added    string
	}{
		{"/apis", nil, `"metrics.k8s.io/v1"`},
		{"/apis/metrics.k8s.io/v1/nodes", &api.Response{List: &api.List{}}, `"kind":"NodeMetricsList","apiVersion":"metrics.k8s.io/v1"`},
		{"/apis/metrics.k8s.io/v1/namespaces/a/pods/b", &api.Response{Object: api.PodMetrics.New()}, `"apiVersion":"metrics.k8s.io/v1"`},
		{"/apis/storage.k8s.io/v1", nil, `"csinodes/status"`},
		{"/apis/storage.k8s.io/v1/csinodes/a", csiNode, `"status":{}`},
		{"/apis/storage.k8s.io/v1/csinodes", &api.Response{List: &api.List{Items: []api.Object{csiNode.Object}}}, `"status":{}`},
		{"/apis/storage.k8s.io/v1/csinodes/a/status", csiNode, `"kind":"CSINode"`},
	} {
		for _, minor := range []int{36, 37} {
			if got := shownIn(minor, http.MethodGet, c.path, c.response); strings.Contains(got, c.added) != (minor == 37) {
				t.Errorf("%s in v1.%d gives %s; only v1.37 has %s", c.path, minor, got, c.added)
			}
		}
	}
}

func TestAStatusShowsTheResourceVersionOfADeletion(t *testing.T) {
	got := shownIn(38, http.MethodDelete, "/api/v1/namespaces/a/configmaps/b", &api.Response{ResourceVersion: "7"})
	if !strings.Contains(got, `"metadata":{"resourceVersion":"7"},"status":"Success"`) {
		t.Errorf("got %s", got)
	}
}
