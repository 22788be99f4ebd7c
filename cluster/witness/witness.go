// Package witness has the former names of what Cluster.Watched returns.
//
// Deprecated: Use package watchcheck.
package witness

import "github.com/fauxkube/fauxkube/cluster/watchcheck"

// Stats counts what has been checked at one level.
type Stats = watchcheck.Stats

// Level says where in the cluster a watch is.
type Level = watchcheck.Level

// The levels.
const (
	AtStore    = watchcheck.AtStore
	AtCache    = watchcheck.AtCache
	AtInformer = watchcheck.AtInformer
)
