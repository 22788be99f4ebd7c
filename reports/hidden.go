package reports

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/internal/codes"
)

// CodeHiddenValue is the code of an undecided finding: the verdict depends on text that an imported cluster has only as a hash.
const CodeHiddenValue Code = "hidden-value"

// HiddenValue returns the finding that replaces a verdict which depends on hashed text. failures are the decided findings.
//
// A workload whose text may have changed is rolled out, so only a failure can depend on that text. Other text is assumed to be unchanged,
// so only a success can depend on it.
func HiddenValue(notes []Note, failures []Finding) (_ Finding, depends bool) {
	code, text := CodeHashedUnchanged, "the manifest may change text that is immutable or affects the run"
	if len(failures) > 0 {
		code, text = CodeHashedRollOut, "the result depends on whether the manifest changes the pod template"
	}
	i := slices.IndexFunc(notes, func(n Note) bool { return n.Code == code && len(n.Objects) > 0 })
	if i < 0 || slices.ContainsFunc(failures, func(f Finding) bool { return f.occursWithoutRollOut(notes[i].Objects) }) {
		return Finding{}, false
	}
	objects := notes[i].Objects
	hidden := Finding{
		Source: SourceObject, Code: CodeHiddenValue, Object: objects[0].String(), Objects: objects, Place: notes[i].Place, Undecided: true,
		Message: text + "; the imported file has only hashes to compare with, so give --cluster a dump from kubectl get",
	}
	for _, f := range failures {
		hidden.Details = append(hidden.Details, "with a roll-out: "+f.String())
	}
	return hidden, true
}

// occursWithoutRollOut reports whether a failure is certain, whether or not some workloads roll out.
func (f *Finding) occursWithoutRollOut(workloads []Ref) bool {
	switch {
	case f.Source == SourcePromise, f.Source == SourceController, codes.NeedsNoRun(string(f.Code)):
		return true
	case f.Code == CodeStepFailed:
		return f.Reason == "Invalid" || f.Reason == "BadRequest"
	}
	// A roll-out can take room from the pods of other workloads, but does not break their containers.
	ownFaults := []Reason{"CrashLoopBackOff", "ImagePullBackOff", "ErrImagePull", "CreateContainerConfigError"}
	return slices.Contains(ownFaults, f.Reason) && len(f.Objects) > 0 && !slices.ContainsFunc(workloads, func(w Ref) bool {
		return w.Namespace == f.Objects[0].Namespace && strings.HasPrefix(f.Objects[0].Name, w.Name)
	})
}

// Withhold replaces the verdict by an undecided finding, such as that of [HiddenValue].
func (r *Report) Withhold(why Finding) {
	r.added = []Finding{why}
	withhold := func(v *Verdict, p *Problem) {
		if *v == Failed {
			*v = NotSeen
		}
		if p != nil {
			p.Cause = nil
		}
	}
	for i := range r.Timeline {
		withhold(&r.Timeline[i].Verdict, r.Timeline[i].Problem)
	}
	for i := range r.Expectations {
		withhold(&r.Expectations[i].Verdict, r.Expectations[i].Problem)
	}
	for i := range r.Measures {
		withhold(&r.Measures[i].Verdict, r.Measures[i].Problem)
	}
}
