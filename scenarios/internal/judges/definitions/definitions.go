// Package definitions finds custom kinds that expressions read, but that the cluster never served.
package definitions

import (
	"fmt"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Judge follows the CustomResourceDefinitions.
type Judge struct {
	judges.Passive
	judges.Run
	// Read returns the custom kinds that expressions read.
	Read func() []*api.Resource
	// established are the names of the definitions that have been established.
	established map[string]bool
}

// Report implements judges.Judge.
func (j *Judge) Report() ([]reports.Finding, []reports.Note) {
	return judges.Collect(j.findUndefinedKinds)
}

// codeKindNeverDefined is the code of the finding that an expression read a kind that the cluster never served.
const codeKindNeverDefined reports.Code = "kind-never-defined"

// Name returns the name of the definition of a kind.
func Name(r *api.Resource) string { return r.Name + "." + r.Group }

func isEstablished(o api.Object) bool {
	d, ok := o.(*apiextensionsv1.CustomResourceDefinition)
	return ok && api.IsDefinitionTrue(d, apiextensionsv1.Established)
}

// Observe remembers the definitions that have been established.
func (j *Judge) Observe(c *cluster.Commit) {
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
func (j *Judge) IsDefined(kind *api.Resource) bool {
	d, _ := j.Cluster.Store().Get(api.CustomResourceDefinitions, Name(kind))
	return isEstablished(d)
}

// findUndefinedKinds fails a run in which an expression read a kind that was never served. To the expression, it looked like a kind
// without objects.
func (j *Judge) findUndefinedKinds(found *judges.Found) {
	if j.Broken() {
		return // The step that defines the kind may not have run.
	}
	for _, kind := range j.Read() {
		if name := Name(kind); !j.established[name] && !j.IsDefined(kind) {
			found.Add(reports.Finding{
				Code: codeKindNeverDefined, Object: "customresourcedefinition " + name,
				Objects: []reports.Ref{{Group: api.CustomResourceDefinitions.Group, Kind: api.CustomResourceDefinitions.Kind, Name: name}},
				Message: fmt.Sprintf("an expression reads the kind %s, but its definition was never established", kind.Kind),
			})
		}
	}
}
