package trails

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// Suspect is a field that may have had a part in a failure. An empty field stands for the object.
type Suspect struct {
	Object decision.Object
	Field  string
}

// mostSuspects keeps a trail short if its decisions have inputs for each node.
const mostSuspects = 40

// Suspecting returns the trail with further suspects. Nodes are left out, since no manifest has them.
func (tr *Trail) Suspecting(more ...Suspect) *Trail {
	if tr == nil {
		return nil
	}
	next := tr.Clone()
	next.Suspects = slices.Clone(tr.Suspects)
	for _, s := range more {
		counts := s.Object.Key != "" && s.Object.Resource != api.Nodes
		if counts && len(next.Suspects) < mostSuspects && !slices.Contains(next.Suspects, s) {
			next.Suspects = append(next.Suspects, s)
		}
	}
	return next
}

// SuspectingFields is Suspecting for fields of one object.
func (tr *Trail) SuspectingFields(o decision.Object, fields ...string) *Trail {
	for _, field := range fields {
		tr = tr.Suspecting(Suspect{Object: o, Field: field})
	}
	return tr
}

// AboutRequests returns the trail as one that ends with lost or slow requests.
func (tr *Trail) AboutRequests() *Trail {
	if tr == nil {
		return nil
	}
	next := tr.Clone()
	next.OfRequests = true
	return next
}
