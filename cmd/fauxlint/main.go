// Command fauxlint checks the rules that hold Fauxkube together: simulated code takes time, randomness and
// concurrency from the kernel only, imports point down, no code matches on a message, each code of a finding or note is
// in the manual, and code stays readable.
// `make lint` runs it over the whole module.
//
// In place of a message, code reads the code of a finding or note, and in place of a step's name, its Role. kubectl.Scan says what a line
// does. expressions.Program says what an expression reads, and syntax.Parse does so where there is no table of kinds. An exception has a
// comment wording:allow REASON. It may only change what is displayed, or read a stored file or another program's error that has nothing but
// the text.
//
// Node autoscalers and scenarios ask cluster/api/nodefit where a pod may run, and import no further helpers of upstream for that.
package main

import (
	"golang.org/x/tools/go/analysis/multichecker"

	"github.com/fauxkube/fauxkube/cmd/fauxlint/codes"
	"github.com/fauxkube/fauxkube/cmd/fauxlint/determinism"
	"github.com/fauxkube/fauxkube/cmd/fauxlint/layers"
	"github.com/fauxkube/fauxkube/cmd/fauxlint/tidy"
	"github.com/fauxkube/fauxkube/cmd/fauxlint/wording"
)

func main() {
	multichecker.Main(codes.Analyzer, determinism.Analyzer, layers.Analyzer, tidy.Analyzer, wording.Analyzer)
}
