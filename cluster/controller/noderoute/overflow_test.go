package noderoute

import (
	"net/netip"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/controller/internal/podranges"
)

func TestUnusedRoutesInTheOverflowOfTheDefaultRangeAreRemoved(t *testing.T) {
	routes := []cloud.Route{{CIDR: "240.0.1.0/24"}}
	for cluster, want := range map[netip.Prefix]int{podranges.Default: 1, netip.MustParsePrefix("10.244.0.0/16"): 0} {
		if got := planFor(nil, routes, cluster).remove; len(got) != want {
			t.Errorf("%s: %v is removed, want %d routes", cluster, got, want)
		}
	}
}
