package nodeipam

import (
	"errors"
	"net/netip"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/controller/internal/podranges"
)

func TestRangesAreHandedOutInOrderAndUsedAgainLast(t *testing.T) {
	s := newCIDRSet(netip.MustParsePrefix("10.128.0.0/22"), 24)
	next := func() string {
		p, err := s.allocate()
		if err != nil {
			return err.Error()
		}
		return p.String()
	}
	for _, want := range []string{"10.128.0.0/24", "10.128.1.0/24"} {
		if got := next(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	s.release(netip.MustParsePrefix("10.128.0.0/24"))
	for _, want := range []string{"10.128.2.0/24", "10.128.3.0/24", "10.128.0.0/24", errFull.Error()} {
		if got := next(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestNoRangeIsHandedOutTwice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newCIDRSet(netip.MustParsePrefix("10.0.0.0/27"), 30)
		taken := map[netip.Prefix]bool{}
		for range 60 {
			switch p := s.at(rapid.IntRange(0, 7).Draw(t, "which")); rapid.IntRange(0, 2).Draw(t, "what") {
			case 0:
				got, err := s.allocate()
				if err != nil {
					if !errors.Is(err, errFull) || len(taken) != 8 {
						t.Fatalf("%d of 8 are taken: %v", len(taken), err)
					}
					continue
				}
				if taken[got] {
					t.Fatalf("%s is taken", got)
				}
				taken[got] = true
			case 1:
				s.release(p)
				delete(taken, p)
			case 2:
				s.occupy(p)
				taken[p] = true
			}
			if s.used != len(taken) {
				t.Fatalf("%d are used, %d are taken", s.used, len(taken))
			}
		}
	})
}

func TestForeignRangesAreIgnored(t *testing.T) {
	s := newCIDRSet(netip.MustParsePrefix("10.0.0.0/27"), 30)
	s.occupy(netip.MustParsePrefix("192.168.0.0/24"))
	s.occupy(netip.MustParsePrefix("fd00::/64"))
	if s.used != 0 {
		t.Errorf("%d are used", s.used)
	}
	s.occupy(netip.MustParsePrefix("10.0.0.8/29"))
	if s.used != 2 {
		t.Errorf("a larger range takes %d", s.used)
	}
	s.occupy(netip.MustParsePrefix("10.0.0.0/8"))
	if s.used != 8 {
		t.Errorf("one around the cluster's takes %d", s.used)
	}
}

func TestTheDefaultRangeSufficesForTheLargestCluster(t *testing.T) {
	const first, nodes = 16_384, 250_000
	s, restarted := newCIDRSet(podranges.Default, podranges.NodeBits), newCIDRSet(podranges.Default, podranges.NodeBits)
	var last netip.Prefix
	for i := range nodes {
		p, err := s.allocate()
		if err != nil || !last.Addr().Less(p.Addr()) || podranges.Default.Overlaps(p) != (i < first) {
			t.Fatalf("node %d got %s after %s: %v", i, p, last, err)
		}
		restarted.occupy(p)
		last = p
	}
	if p, _ := restarted.allocate(); !last.Addr().Less(p.Addr()) {
		t.Errorf("%s was handed out again after a restart", p)
	}
	freed := netip.MustParsePrefix("10.128.7.0/24")
	s.release(freed)
	if p, _ := s.allocate(); p != freed {
		t.Errorf("got %s, want %s, which is free", p, freed)
	}
}

func TestARangeWithOtherSettingsRunsOut(t *testing.T) {
	s := newCIDRSet(podranges.Default, podranges.Default.Bits())
	s.occupy(podranges.Default)
	if p, err := s.allocate(); !errors.Is(err, errFull) {
		t.Errorf("got %s, %v", p, err)
	}
}
