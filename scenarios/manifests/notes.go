package manifests

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// CodeAssumedSecrets is the code of notes about Secrets that a program in the manifests is assumed to create.
const CodeAssumedSecrets reports.Code = "assumed-secrets"

// Codes of the other notes that this package adds to a scenario.
const (
	codeMissingNamespace  reports.Code = "missing-namespace"
	codeAssumedNamespace  reports.Code = "assumed-namespace"
	codeDefinitionFirst   reports.Code = "assumed-definition"
	codeOrderIgnored      reports.Code = "hooks-ignored"
	codeHooksNotRun       reports.Code = "hooks-not-run"
	codeKindsSkipped      reports.Code = "kinds-skipped"
	codeTooLongToApply    reports.Code = "too-long-to-apply"
	codeMissingSecrets    reports.Code = "missing-secrets"
	codeAssumedReferences reports.Code = "assumed-references"
	codeNodesApplied      reports.Code = "nodes-without-machines"
	codeImmutableKept     reports.Code = "immutable-kept"
	codeAnonymized        reports.Code = "dump-anonymized"
	codeNamesake          reports.Code = "name-in-other-namespace"
	codeMatched           reports.Code = "objects-matched"
	codeAdopted           reports.Code = "assumed-last-applied"
	codeStubs             reports.Code = "stubs"
	codeNodesAdded        reports.Code = "nodes-added"
	codeSourceAssumed     reports.Code = "source-assumed"
	codeCronJobRun        reports.Code = "cronjob-run-once"
)

// assume adds a note that states an assumption about some objects, unless there are none.
func assume(s *format.Scenario, code reports.Code, objects []kubectl.Manifest, text string) {
	if len(objects) == 0 {
		return
	}
	note := reports.Note{Kind: reports.Assumed, Code: code}
	var names []string
	for _, m := range objects {
		note.Objects, names = append(note.Objects, RefOf(m.Object())), append(names, Identity(m))
	}
	note.Message = text + ": " + format.Abridge(names)
	s.AddNote(note)
}
