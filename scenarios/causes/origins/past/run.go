package past

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// Run is a run at one moment. It is only valid until the run continues.
type Run struct {
	*Record
	Cluster *cluster.Cluster
	// Began is when the steps began.
	Began, Now   sim.Time
	Steps        []*Step
	Disturbances []Disturbance

	// present has the objects that exist now, by the UID of their controller. It is filled on demand.
	present map[types.UID][]decision.Object
}
