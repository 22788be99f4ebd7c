package judges

import (
	"fmt"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// DefinitionsJudge finds custom kinds that expressions read, but that the cluster never served.
// It follows the CustomResourceDefinitions.
type DefinitionsJudge struct {
	Passive
	Run
	// Read returns the custom kinds that expressions read.
	Read func() []*api.Resource
	// established are the names of the definitions that have been established.
	established map[string]bool
}

// Report implements Judge.
func (j *DefinitionsJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.findUndefinedKinds)
}

// codeKindNeverDefined is the code of the finding that an expression read a kind that the cluster never served.
const codeKindNeverDefined reports.Code = "kind-never-defined"

// DefinitionName returns the name of the definition of a kind.
func DefinitionName(r *api.Resource) string { return r.Name + "." + r.Group }

func isEstablished(o api.Object) bool {
	d, ok := o.(*apiextensionsv1.CustomResourceDefinition)
	return ok && api.IsDefinitionTrue(d, apiextensionsv1.Established)
}

// Observe remembers the definitions that have been established.
func (j *DefinitionsJudge) Observe(c *cluster.Commit) {
	for i := range c.Changes {
		if change := &c.Changes[i]; change.Resource == api.CustomResourceDefinitions && (isEstablished(change.New) || isEstablished(change.Old)) {
			if j.established == nil {
				j.established = map[string]bool{}
			}
			j.established[change.Key] = true
		}
	}
}

// IsDefined reports whether the definition of a kind is established now.
func (j *DefinitionsJudge) IsDefined(kind *api.Resource) bool {
	d, _ := j.Cluster.Store().Get(api.CustomResourceDefinitions, DefinitionName(kind))
	return isEstablished(d)
}

// findUndefinedKinds fails a run in which an expression read a kind that was never served. To the expression, it looked like a kind
// without objects.
func (j *DefinitionsJudge) findUndefinedKinds(found *Found) {
	if j.Broken() {
		return // The step that defines the kind may not have run.
	}
	for _, kind := range j.Read() {
		if name := DefinitionName(kind); !j.established[name] && !j.IsDefined(kind) {
			found.Add(reports.Finding{
				Code: codeKindNeverDefined, Object: "customresourcedefinition " + name,
				Objects: []reports.Ref{{Group: api.CustomResourceDefinitions.Group, Kind: api.CustomResourceDefinitions.Kind, Name: name}},
				Message: fmt.Sprintf("an expression reads the kind %s, but its definition was never established", kind.Kind),
			})
		}
	}
}
