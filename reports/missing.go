package reports

// Missing is something that manifests need, and that neither they nor the cluster have.
type Missing struct {
	// Object does not exist, or is a stub that lacks Keys. For nodes with certain labels or resources, it is the first Node of Stubs.
	Object   Ref      `json:"object"`
	Keys     []string `json:"keys,omitempty"`
	NeededBy []Ref    `json:"neededBy,omitempty"`
	Stubs    Stubs    `json:"stubs"`
}

// Stubs are YAML documents with minimal objects that can stand for missing ones. They have no values, so Redact leaves them as they are.
type Stubs string
