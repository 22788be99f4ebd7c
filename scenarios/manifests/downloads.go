package manifests

import (
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Downloads reports whether remote sources may be downloaded.
func (o Options) Downloads() bool { return o.GitOps != nil && o.GitOps.Downloader != nil }

func (r *reader) newGiven(path string, o Options) *gitops.Given {
	return gitops.NewGiven(path, gitops.Environment{
		Options: *o.GitOps, Read: r.scenario.Read, Capabilities: r.capabilities(), KubeVersion: r.chartVersion(), Note: r.scenario.AddNote,
	})
}

// buildDownloading builds a kustomization of -k with its remote parts.
func (r *reader) buildDownloading(folder string, o Options, w *kustomize.Warnings) ([]byte, error) {
	g := r.newGiven(folder, o)
	data, err := g.Build(w)
	if err == nil && len(data) == 0 && !g.IsPartial() && !o.MayBeEmpty() {
		err = &format.Error{File: folder, What: "kustomize: the result has no objects"}
	}
	r.recordGiven(g)
	return data, err
}

// downloadDependencies adds the dependencies of the given chart to the request: those that are downloaded, and those that are
// skipped.
func (r *reader) downloadDependencies(request *ChartRequest, o Options) (err error) {
	if !o.Downloads() && !o.SkipsRemote() {
		return nil
	}
	g := r.newGiven(o.Chart, o)
	request.Subcharts, request.Without, err = g.Dependencies()
	for _, path := range request.Subcharts {
		r.Given.Files.Add(path)
	}
	r.recordGiven(g)
	return err
}

func (r *reader) recordGiven(g *gitops.Given) {
	r.Completed = append(r.Completed, g)
	r.partial = r.partial || g.IsPartial()
	for _, w := range g.Withheld() {
		r.Unapplied = append(r.Unapplied, UnappliedObject{Object: g.StandIn(w), Reason: w.Reason})
	}
}

// doubtWithheld adds a doubt for each source of a unit that was not downloaded.
func (r *reader) doubtWithheld(u *gitops.Unit) {
	for _, w := range u.Withheld {
		r.Doubts = append(r.Doubts, Doubt{Ref: UnitRef(u), Reason: w.Reason})
		if w.NamedBy.Name != "" {
			r.Doubts = append(r.Doubts, Doubt{Ref: w.NamedBy, Reason: w.Reason})
		}
	}
}
