package manifests

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Refusal describes an object of the old version that can be decoded, but that the simulated API server rejects. The old version
// is then installed without it.
type Refusal struct {
	// Ref is a result of StableRef.
	Ref reports.Ref
	// Answer is the API server's error, in the form that flaws.Signature returns.
	Answer string
	// Lasts says that the present version of the object is set aside too: it is the same, or is refused for no other reason.
	Lasts bool
	// IsOfStandIns says that the answer is only about placeholders for encrypted or unknown values.
	IsOfStandIns bool
}

// errRefused takes the place of the answer in notes, because that may quote a secret.
var errRefused = errors.New("refused when it is applied")

// reason names the invalid fields without their values.
func (r Refusal) reason() error {
	if fields := flaws.InvalidFields(r.Answer); len(fields) > 0 {
		return fmt.Errorf("%w, because of %s", errRefused, format.Abridge(fields))
	}
	return errRefused
}

// withoutRefused sets aside the objects in Variant.Refused, and returns the others.
func (r *reader) withoutRefused(objects []kubectl.Manifest) []kubectl.Manifest {
	return slices.DeleteFunc(objects, func(m kubectl.Manifest) bool {
		if m.Object() == nil || references.IsStub(m.Object()) {
			return false
		}
		ref := StableRef(m.Object())
		i := slices.IndexFunc(r.variant.Refused, func(one Refusal) bool { return one.Ref == ref })
		if i < 0 {
			return false
		}
		o := gitops.Object{Unstructured: &unstructured.Unstructured{Object: m.Document()}, File: m.Source(), Place: m.Place()}
		r.setAside(o, ref)
		if slices.Contains(r.variant.MadeUp, ref) {
			r.Unapplied[len(r.Unapplied)-1].Reason = "it needs the real values of encrypted or unknown variables to be valid"
			return true
		}
		r.Refused = append(r.Refused, flaws.Flaw{Ref: ref, Err: r.variant.Refused[i].reason(), LeftOut: JsonOf(m.Object())})
		return true
	})
}

// setAsideIfStuck sets aside all objects of a unit that is in Allowances.Stuck.
func (r *reader) setAsideIfStuck(u *gitops.Unit) {
	if !slices.Contains(r.variant.Stuck, UnitRef(u)) {
		return
	}
	r.Refused = append(r.Refused, flaws.Flaw{Ref: UnitRef(u), Err: errRefused, LeftOut: textOf(u)})
	r.Doubts = append(r.Doubts, Doubt{Ref: UnitRef(u), Reason: ReasonSetAside})
	for _, o := range u.Objects {
		r.setAside(o, r.refOfDocument(o))
	}
	u.Skipped, u.SetAside = true, true
	u.Objects, u.Configures, u.NewNamespace = nil, nil, nil
}

// beforeAnswer matches what precedes the API server's answer in a line of a step's error.
var beforeAnswer = regexp.MustCompile(`^(.*?\bkubectl [^:]*: )?(error when \w+ "[^"]*": )?`)

// RefusalIn reads the line of a step's error that is about an object.
//
//wording:allow The answer is only compared with that for the other version, whatever its words are.
func RefusalIn(line string, ref reports.Ref) Refusal {
	answer := strings.ReplaceAll(beforeAnswer.ReplaceAllString(line, ""), ref.Name, "")
	return Refusal{Ref: ref, Answer: flaws.Signature(errors.New(answer)), IsOfStandIns: gitops.RefusesOnlyStandIns(answer)}
}
