package codes

import (
	"testing"

	"golang.org/x/tools/go/analysis/analysistest"
)

func TestFixture(t *testing.T) { analysistest.Run(t, analysistest.TestData(), Analyzer, module+"bad") }
