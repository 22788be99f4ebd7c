package judges_test

import (
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

func TestKindMustHaveBeenEstablishedOnce(t *testing.T) {
	read := []*api.Resource{{Name: "wikis", Group: "example.com"}}
	j := &judges.DefinitionsJudge{Run: judges.EndedRun(t), Read: func() []*api.Resource { return read }}
	d := &apiextensionsv1.CustomResourceDefinition{}
	deletion := &cluster.Commit{Changes: []cluster.Change{{Resource: api.CustomResourceDefinitions, Key: "wikis.example.com", Old: d}}}
	j.Observe(deletion)
	judgetest.Want(t, j, "kind-never-defined", "")
	d.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{{Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue}}
	j.Observe(deletion)
	judgetest.Want(t, j, "", "")
}
