package reports

import (
	"strings"
)

// Code identifies a kind of finding or note. Codes are lower-case words with hyphens, and do not change between releases.
type Code string

// Reason is a cause in one CamelCase word, like the reasons of Kubernetes' conditions and Events.
type Reason string

// Guarantee identifies a property that is checked in every run. It does not change when the description is reworded.
type Guarantee string

// Ref identifies an object of the API.
type Ref struct {
	// Group is empty for the core group.
	Group     string `json:"group,omitempty"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String returns kind/namespace/name or kind/name, with the kind in lower case.
func (r Ref) String() string {
	if r.Namespace == "" {
		return strings.ToLower(r.Kind) + "/" + r.Name
	}
	return strings.ToLower(r.Kind) + "/" + r.Namespace + "/" + r.Name
}

// Problem says why the verdict of a step, an expectation or a measure is not Held. The row's Finding has the same fields.
type Problem struct {
	Code     Code       `json:"code"`
	Reason   Reason     `json:"reason,omitempty"`
	Objects  []Ref      `json:"objects,omitempty"`
	Revision int64      `json:"revision,omitempty"`
	At       *float64   `json:"atSeconds,omitempty"`
	Value    *Value     `json:"value,omitempty"`
	Cause    *RootCause `json:"cause,omitempty"`

	Place   Place          `json:"place,omitzero"`
	Related []RelatedPlace `json:"relatedPlaces,omitempty"`
}

// Value is an observed value and the bound that it was compared with: "Seen Operator Bound" had to be true.
type Value struct {
	// Seen and Bound are CEL literals, such as 0.913 or "Running".
	Seen     string `json:"seen"`
	Operator string `json:"operator"`
	Bound    string `json:"bound"`
}

// Key is equal for findings that have the same cause, even if they come from different seeds.
type Key struct {
	Source    Source
	Code      Code
	Reason    Reason
	Guarantee Guarantee
	// Subject is Finding.Subject, or the kind of the first object if that is empty.
	Subject   string
	Undecided bool
}

// Key returns the value by which findings are grouped. It does not depend on the wording of any message, except for findings without a
// code, which reports of older versions contain: nothing else distinguishes those.
func (f *Finding) Key() Key {
	key := Key{Source: f.Source, Code: f.Code, Reason: f.Reason, Guarantee: f.Guarantee, Subject: f.Subject, Undecided: f.Undecided}
	switch {
	case f.Subject != "":
	case f.Source == SourceStep, f.Source == SourceExpectation, f.Source == SourceMeasure:
		key.Subject = f.Object
	case f.Code == "":
		key.Subject = f.Object + ": " + f.Message
	case len(f.Objects) > 0:
		key.Subject = f.Objects[0].Kind
	}
	return key
}
