package reports

// Assertion is what became of a property that a program states with Antithesis' SDK.
type Assertion struct {
	// Kind is the SDK's name, such as Always or Sometimes.
	Kind    string `json:"kind"`
	Message string `json:"message"`
	// Place is relative to the program's module, or begins with the path of another one.
	Place Place `json:"place"`
	// Satisfied says that it was true at least once, and never violated. A false Sometimes is no violation.
	Satisfied bool `json:"satisfied"`
	Violated  bool `json:"violated"`
}

// PrintedLine is a line of a program's output.
type PrintedLine struct {
	// At is the time since the steps began.
	At float64 `json:"atSeconds"`
	// Pod is namespace/name.
	Pod       string `json:"pod"`
	Container string `json:"container"`
	Text      string `json:"text"`
}

// Codes of the notes about a client without a verdict. Their subject is its image.
const (
	CodeProgramUnfinished Code = "program-unfinished"
	CodeProgramMissing    Code = "program-missing"
)
