package manual

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/docs"
)

func TestOneCodeIsExplained(t *testing.T) {
	m, err := Read(docs.Pages)
	if err != nil {
		t.Fatal(err)
	}
	page, found := m.Explain("image-user")
	const want = "image-user: an image is assumed not to run as root\n\nIt is a warning"
	if text := page.ForTerminal(); !found || !strings.HasPrefix(text, want) || strings.Count(text, "\n") > 10 {
		t.Error(text)
	}
	for _, word := range []string{"image", "source", ""} { // The page also has a table of keys, such as source.
		if _, found := m.Explain(word); found {
			t.Errorf("%q is taken for a code", word)
		}
	}
}
