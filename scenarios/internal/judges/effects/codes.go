package effects

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Codes lists the codes of the findings and notes of this package.
var Codes = []judges.Code{
	{Code: reports.CodeCutShort, Meaning: "the run ended before the requests or the load of a step did"},
	{Code: reports.CodeFaultIdle, Meaning: "a fault had no effect"},
}
