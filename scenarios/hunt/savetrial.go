package hunt

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/inputs/secrets"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// writeTrial writes the scenario of a trial, and beside it the manifests that it does not contain. Their names have a hash of the content,
// so that findings share them, and those of earlier hunts keep theirs. It returns a trial that runs what was written.
//
// The files have stand-ins for the values of Secrets, unless the run can read these.
func (o *Outcome) writeTrial(path, title string, t *trials.Trial) (*trials.Trial, error) {
	keepsValues, hide := o.canReadSecrets(t), secrets.StandIns{}.Replace
	if keepsValues {
		hide = func(text string) string { return text }
	}
	written := *t
	if s, err := trials.Decode(t); err == nil { // Otherwise that is the trial's finding.
		copied := false
		s, err = compose.WithCopies(s, func(text string) (string, error) {
			text, copied = hide(text), true
			hash := sha256.Sum256([]byte(text))
			name := fmt.Sprintf("manifest-%x.yaml", hash[:6])
			return name, o.writeScenario(o.folder.in(name), text, keepsValues)
		})
		if err != nil {
			return nil, err
		}
		// One that reads files of other kinds too runs only beside the original.
		if text := format.Encode(s); copied && runsAt(path, text) {
			written.Scenario, written.File = string(text), path
		}
	}
	if keepsValues {
		return &written, o.writeScenario(path, shrink.FileOf(title, written.Scenario), true)
	}
	written.Scenario = hide(written.Scenario)
	return &written, o.writeScenario(path, shrink.FileWithStandIns(title, written.Scenario), false)
}

func runsAt(path string, scenario []byte) bool {
	all, err := scenarios.Decode(path, scenario)
	return err == nil && planning.Check(all[0]) == nil
}

// readsSecret matches a call with which an expression reads Secrets, and an admission policy beside a rule that may match them.
var readsSecret = regexp.MustCompile(`(?is)(get|list)\(\s*[\\'"]+secrets?[\\'"]|AdmissionPolicy.*(\bsecrets\b|\*)`)

// canReadSecrets reports whether a real program or an expression can tell the value of a Secret from its stand-in.
func (o *Outcome) canReadSecrets(t *trials.Trial) bool {
	hasPrograms := o.Survey != nil && len(o.Survey.Controllers)+len(o.Survey.ControlPlane) > 0
	return hasPrograms || readsSecret.MatchString(t.Scenario)
}

const codeContainsSecrets reports.Code = "contains-secrets"

// writeScenario writes a scenario or a manifest. If it has the real values of Secrets, it gets a note, and only its owner can read it.
func (o *Outcome) writeScenario(path, text string, hasValues bool) error {
	o.Notes = slices.DeleteFunc(o.Notes, func(n reports.Note) bool { return n.Code == codeContainsSecrets && n.Subject == path })
	if !hasValues || trials.SecretsOf(text).Empty() {
		return writeFile(path, []byte(text), 0o666)
	}
	err := writeFile(path, []byte(text), 0o600)
	if err == nil {
		o.Notes = append(o.Notes, reports.Note{
			Kind: reports.Remark, Code: codeContainsSecrets, Subject: path,
			Message: path + " contains the values of Secrets; only you can read it (mode 0600)",
		})
	}
	return err
}
