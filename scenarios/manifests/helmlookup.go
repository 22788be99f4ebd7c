package manifests

import (
	"context"
	"errors"
	"regexp"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

const codeHashLookedUp reports.Code = "lookup-read-hash"

// Lookup returns the objects that Helm's template function lookup can see. This may be slow, so it is called only for charts that
// use it.
type Lookup = func(context.Context) ([]api.Object, error)

// lookup returns nil if there is no dump.
func (c *Cluster) lookup() Lookup {
	if c == nil {
		return nil
	}
	return func(context.Context) ([]api.Object, error) { return c.Baseline.Objects(), nil }
}

var valueHash = regexp.MustCompile(freetext.ValueHashPrefix + `[0-9a-f]{16}\b`)

// noteHashes warns if templates have copied a hash of the dump. If the result has errors, it names that as a possible cause.
func (r *reader) noteHashes(path string, rendered []byte) {
	if r.target == nil || !r.target.Hashed || !valueHash.Match(rendered) {
		return
	}
	const text = "the chart uses a value of the cluster that import has replaced with a hash; set it in the values, or use a dump from kubectl get"
	r.scenario.AddNote(reports.Note{Kind: reports.Assumed, Code: codeHashLookedUp, Subject: path, Message: path + ": " + text})
	if errors.Join(r.problems...) != nil {
		r.problems = append(r.problems, &format.Error{File: path, What: text})
	}
}
