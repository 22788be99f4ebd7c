package scenarios

import (
	"errors"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/keda"
)

// installKEDA runs KEDA if the manifests have ScaledObjects, and checks them.
func (p *plan) installKEDA() error {
	var problems []error
	for _, m := range p.addOnObjects(addons.KEDA) {
		if !keda.Is(m.Resource()) {
			continue
		}
		p.cluster.KEDA = true
		if err := keda.Validate(m.Object()); err != nil && !p.scenario.SkipUnknownKinds {
			field, what, _ := strings.Cut(err.Error(), ": ")
			problems = append(problems, p.objectProblem(m, field, errors.New(what)))
		}
	}
	return errors.Join(problems...)
}
