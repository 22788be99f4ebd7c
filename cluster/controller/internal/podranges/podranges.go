// Package podranges has the ranges from which nodes get their pod addresses if the settings name no other.
//
// Kubernetes divides its one range among at most 65,536 nodes, and Fauxkube simulates more. So the default range has a second part,
// which is used only while the first is full. A range that the user sets has no second part and can run out, as in Kubernetes.
package podranges

import "net/netip"

// NodeBits is the default prefix length of a node's range.
const NodeBits = 24

var (
	// Default has room for 16,384 nodes.
	Default = netip.MustParsePrefix("10.128.0.0/10")
	// Overflow has room for 262,144 more. The private ranges are too small for that; this one is reserved, so no public host has it.
	Overflow = netip.MustParsePrefix("240.0.0.0/6")
)
