package manifests

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

const codeAssumedActive reports.Code = "assumed-active"

// activateScaledObjects adds loads that keep KEDA from scaling workloads to zero. Without pods, any workload would be ready.
func activateScaledObjects(s *format.Scenario, objects []kubectl.Manifest, run Runner) {
	var keys []string
	var all []reports.Ref
	for _, m := range objects {
		if !keda.Is(m.Resource()) || AcceptsInactive(s, m.Resource()) || run.previous.has(RefOf(m.Object())) {
			continue
		}
		o := m.Object()
		metrics, mayRest := keda.Metrics(o, nil)
		if !mayRest {
			continue
		}
		load := run.Metrics(o.GetNamespace(), map[string]string{keda.NameLabel: o.GetName()}, map[string]int64{metrics[0].Name: metrics[0].Activating})
		s.Spec.Steps = append(s.Spec.Steps, format.Step{Name: "work for " + api.KeyOf(o), Do: load})
		keys, all = append(keys, api.KeyOf(o)), append(all, Refs(m.Resource(), o.GetNamespace(), o.GetName())...)
	}
	if len(keys) > 0 {
		s.AddNote(reports.Note{
			Kind: reports.Assumed, Code: codeAssumedActive, Objects: all,
			Message: fmt.Sprintf("assumed that the first trigger of these ScaledObjects is just active, since their pods would not start otherwise: %s", strings.Join(keys, ", ")),
		})
	}
}
