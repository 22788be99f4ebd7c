package manual

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/docs"
)

const releasedTopics = `action autoscaling baselines bugs calibrate checks ci compare container controllers determinism drill expectations failpoints faults fields
	findings fit flags go gpu heartbeats hunt images import inspect install keda kube-burner kubernetes kueue latency library limits
	manifests measures operators perf permissions policies repeating reports scenarios serve settings shards simulated speed sweep
	terms traffic trend tune tutorial twin upgrading webhooks`

func TestReleasedTopicsAreFound(t *testing.T) {
	m, err := Read(docs.Pages)
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.FieldsSeq(releasedTopics) {
		if p, _ := m.Find(name); !strings.HasPrefix(p.ForTerminal(), "#") {
			t.Errorf("no page is called %s, and no heading follows a line <!-- topic: %[1]s -->", name)
		}
	}
}

func TestPagesAndSectionsWithEitherLineEnd(t *testing.T) {
	const page = "# Title\n\n<!-- topic: a -->\n## A\n\n## More\n\n<!-- topic: b -->\n\n## B\n"
	const origin = "\nThis is a section of the page \"Title\" (fauxkube help ci.md).\n"
	for _, end := range []string{"\n", "\r\n"} {
		m, err := Read(fstest.MapFS{"ci.md": {Data: []byte(strings.ReplaceAll(page, "\n", end))}, "added.md": {Data: []byte("# New" + end)}})
		if err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]string{
			"ci": "# Title\n\n## A\n\n## More\n\n## B\n", "a": "## A\n\n## More\n" + origin, "b.md": "## B\n" + origin, "c": "",
		} {
			if p, found := m.Find(name); p.ForTerminal() != want || found != (want != "") {
				t.Errorf("%s: got %q, want %q", name, p.ForTerminal(), want)
			}
		}
		if got := m.Contents(); got != "Suites in CI:\n  ci                     Title\nExact rules:\n  added                  New\n" {
			t.Errorf("the contents are %q", got)
		}
	}
}
