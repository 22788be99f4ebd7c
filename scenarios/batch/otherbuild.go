package batch

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
)

// CodeOtherBuild is the code of the note that says that the parts of a merge are of another build.
const CodeOtherBuild reports.Code = "parts-of-other-build"

// Build returns the build whose results the command reports: that of the parts in a merge, and otherwise this one.
func (s *Split) Build() string {
	if s.Merged() == 0 || s.problem != nil {
		return Build()
	}
	return s.parts[0].Build
}

// OfOtherBuild reports whether this is a merge of parts that another build wrote. This build may simulate differently, so none of its
// runs may replace or explain a result of the parts.
func (s *Split) OfOtherBuild() bool { return s.Build() != Build() }

// BuildNotes returns a note if the parts are of another build.
func (s *Split) BuildNotes() []reports.Note {
	if !s.OfOtherBuild() {
		return nil
	}
	return []reports.Note{{Kind: reports.Remark, Code: CodeOtherBuild, Message: fmt.Sprintf(
		"the parts are of another build (%s; this is %s): use that build to repeat or explain their runs", s.Build(), Build())}}
}

// Inputs returns those of the first part of a merge.
func (s *Split) Inputs() []Input {
	if s.Merged() == 0 {
		return nil
	}
	return s.parts[0].Inputs
}

// Has reports whether this is a merge whose parts have a batch.
func (s *Split) Has(name string) bool { return s.Merged() > 0 && s.parts[0].Batches[name] != nil }

// AsPlanned is Open for a merge that takes the jobs as the shards planned them.
func AsPlanned[R any](s *Split, name string) (*Results[R], error) {
	if !s.Has(name) {
		return nil, fmt.Errorf("the parts have no runs of %s; to see why, merge them with the build that wrote them (%s)", name, s.Build())
	}
	return Open[R](s, name, s.parts[0].Batches[name].Plan)
}

// Listed returns the results that the shards of a merge got from Run, in the order of their jobs. It is for jobs that depend on a
// simulation, so that another build cannot list them again. A job without a result is an error.
func Listed[R any](s *Split, name string) (all []R, err error) {
	results, err := AsPlanned[R](s, name)
	if err != nil {
		return nil, err
	}
	var jobs int
	if _, err := fmt.Sscanf(results.batch.Plan, listPlan, &jobs); err != nil || jobs < max(len(results.from), 1) {
		return nil, fmt.Errorf("%s %w", s.parts[0], errDamaged)
	}
	if err := results.checkComplete(jobs); err != nil {
		return nil, err
	}
	for i := range jobs {
		result, found, err := results.Get(keyOf(i))
		if err != nil {
			return nil, err
		}
		if !found {
			return nil, results.errorOfOtherBuild(keyOf(i))
		}
		all = append(all, result)
	}
	return all, nil
}

// errorOfOtherBuild stands for the error of a job, whose text is not in its part.
func (r *Results[R]) errorOfOtherBuild(key string) error {
	const text = "run %s ended with %s in %s; to see it, merge the parts with the build that wrote them (%s)"
	if code := r.batch.Errors[key]; code != "" {
		return &Bug{Code: code, What: fmt.Sprintf(text, key, "a "+code, r.from[key], r.split.Build())}
	}
	return fmt.Errorf(text, key, "an error", r.from[key], r.split.Build())
}
