package cluster

import (
	"net/netip"
	"testing"
)

func TestTheLargestClusterHasAnAddressForEachNode(t *testing.T) {
	var c Cluster
	var last netip.Addr
	for i := range 250_000 {
		ip, err := netip.ParseAddr(c.ipOf(""))
		if err != nil || !ip.IsPrivate() || !last.Less(ip) {
			t.Fatalf("node %d got %s after %s: %v", i, ip, last, err)
		}
		last = ip
	}
}
