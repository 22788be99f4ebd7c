package wording

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/codes"
)

// basis is what a verdict rests on. It decides which assumptions are shown in full. The zero value is that of a success.
type basis struct {
	// objects are those of the findings and of their causes.
	objects map[reports.Ref]bool
	// everything is true if the result has a figure, or a finding that leads to no object. Any assumption may have changed that.
	everything bool
}

func basisOf(findings []reports.Finding) basis {
	b := basis{objects: map[reports.Ref]bool{}}
	for i := range findings {
		objects := involvedObjects(&findings[i])
		b.everything = b.everything || len(objects) == 0
		for _, o := range objects {
			b.objects[o] = true
		}
	}
	return b
}

// involvedObjects returns the objects of a finding and of its cause.
func involvedObjects(f *reports.Finding) []reports.Ref {
	all := slices.Clone(f.Objects)
	if c := f.Cause; c != nil {
		all = append(all, c.Object, c.Witness)
		if c.Origin != nil {
			all = append(all, c.Origin.Object)
		}
	}
	return slices.DeleteFunc(all, func(o reports.Ref) bool { return o == reports.Ref{} })
}

// basis returns what the verdict of a scenario's runs rests on.
func (g *group) basis() basis {
	var findings []reports.Finding
	hasFigures := false
	for _, r := range g.runs {
		findings = append(findings, r.Findings()...)
		hasFigures = hasFigures || len(r.Measures)+len(r.Jobs)+len(r.Traffic) > 0 || r.Replay != nil
	}
	b := basisOf(findings)
	b.everything = b.everything || hasFigures
	return b
}

// includes reports whether the verdict depends on an assumption.
func (b basis) includes(n *reports.Note) bool {
	switch {
	case b.everything, topicOf(n.Code) == string(codes.Unjudged), n.IsAboutHashes():
		return true
	case len(n.Objects) == 0: // It is about the whole run, so it cannot be ruled out as the cause of a finding.
		return len(b.objects) > 0
	}
	return slices.ContainsFunc(n.Objects, func(o reports.Ref) bool { return b.objects[o] })
}
