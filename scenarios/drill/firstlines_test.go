package drill

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestTheSentenceOfAFailedNextDeploymentNamesItsObjectOnce(t *testing.T) {
	const want = "the next deployment leaves service/web without endpoints"
	f := reports.Finding{Source: reports.SourceObject, Code: codeNextFails, Object: "service/web", Message: want + "; it selects no pod"}
	if got := sentenceOf(&reports.Tallied{Finding: f}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
