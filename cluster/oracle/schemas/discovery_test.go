package schemas

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	_ "github.com/fauxkube/fauxkube/cluster/apiserver/registry" // It says which resources have a status.
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// stable matches the versions that a default server serves. Upstream's documents were made with all alpha and beta versions enabled.
var stable = regexp.MustCompile(`(^|/)v\d+$`)

func TestDiscoveryMatchesUpstream(t *testing.T) {
	folder, front := filepath.Join(upstreamFolder(t), "api/discovery"), newFront(t)
	theirs := func(path string) []byte {
		data, err := os.ReadFile(filepath.Join(folder, strings.ReplaceAll(path, "/", "__")+".json"))
		check(t, err)
		return data
	}
	ours := func(path string) []byte {
		_, reply := front.Read(httptest.NewRequest(http.MethodGet, "/"+path, nil), nil, nil)
		if reply == nil || reply.Status != http.StatusOK {
			t.Fatalf("%s is not served", path)
		}
		return reply.Body
	}
	// simulated leaves out the kinds of which users are told that they are not simulated.
	simulated := func(path string) map[string]metav1.APIResource {
		all := resourcesIn(t, theirs(path))
		maps.DeleteFunc(all, func(_ string, r metav1.APIResource) bool {
			return versions.KindAddedIn(strings.TrimPrefix(path, "apis/"), r.Kind) == versions.Default
		})
		return all
	}
	want := slices.DeleteFunc(versionsIn(t, theirs("apis")), func(path string) bool { return !stable.MatchString(path) })
	want = slices.DeleteFunc(want, func(path string) bool { return len(simulated(path)) == 0 })
	if diff := gocmp.Diff(want, versionsIn(t, ours("apis"))); diff != "" {
		t.Fatalf("versions (-upstream +ours):\n%s", diff)
	}
	for _, path := range append(want, "api/v1") {
		resources := simulated(path)
		if namespaces, ok := resources["namespaces"]; ok { // The only difference: a route that was released stays.
			namespaces.Verbs = slices.Sorted(slices.Values(append(namespaces.Verbs, "deletecollection")))
			resources["namespaces"] = namespaces
		}
		if diff := gocmp.Diff(resources, resourcesIn(t, ours(path))); diff != "" {
			t.Errorf("%s (-upstream +ours):\n%s", path, diff)
		}
	}
}

func newFront(t *testing.T) (front *rest.Front) {
	s := sim.New(sim.Config{Seed: 1})
	t.Cleanup(s.Close)
	n := network.New(s, network.Config{})
	host.NewMachine(s, host.Config{Name: "laptop", Cores: 1}).Spawn("front", func(p *host.Process) { front = rest.New(p, n, "api:6443") })
	check(t, s.Run(1))
	return front
}

// versionsIn returns the paths of the versions, by group, and those of a group in the order of preference.
func versionsIn(t *testing.T, document []byte) (paths []string) {
	var list metav1.APIGroupList
	check(t, json.Unmarshal(document, &list))
	slices.SortFunc(list.Groups, func(a, b metav1.APIGroup) int { return cmp.Compare(a.Name, b.Name) })
	for _, g := range list.Groups {
		for _, v := range g.Versions {
			paths = append(paths, "apis/"+v.GroupVersion)
		}
	}
	return paths
}

func resourcesIn(t *testing.T, document []byte) map[string]metav1.APIResource {
	var list metav1.APIResourceList
	check(t, json.Unmarshal(document, &list))
	all := map[string]metav1.APIResource{}
	for _, r := range list.APIResources {
		slices.Sort(r.Verbs)
		all[r.Name] = r
	}
	return all
}
