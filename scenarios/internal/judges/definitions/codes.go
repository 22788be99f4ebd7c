package definitions

import (
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Codes lists the codes of the findings and notes of this package.
var Codes = []judges.Code{
	{Code: codeKindNeverDefined, Meaning: "an expression reads a kind whose definition was never established"},
}
