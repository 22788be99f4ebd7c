package reports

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
	// Subject is the ID of a step, an expectation or a measure, or the kind of the first object.
	Subject string
}

// Key returns the value by which findings are grouped. It does not depend on the wording of any message.
func (f *Finding) Key() Key {
	key := Key{Source: f.Source, Code: f.Code, Reason: f.Reason, Guarantee: f.Guarantee}
	switch {
	case f.Source == SourceStep, f.Source == SourceExpectation, f.Source == SourceMeasure:
		key.Subject = f.Object
	case len(f.Objects) > 0:
		key.Subject = f.Objects[0].Kind
	}
	return key
}
