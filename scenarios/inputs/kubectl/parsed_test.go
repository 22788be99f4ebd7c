package kubectl

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestEachReaderOfADocumentGetsItsOwnObjectsAndLines(t *testing.T) {
	const list = "---\nkind: List\nitems:\n- {apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n"
	const repeated = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: b, name: c}}\n"
	for i, name := range []string{"first", "second"} {
		notes := ""
		files := Files{Noted: func(all ...reports.Note) { notes += fmt.Sprint(all) }}
		all, err := ParseManifests(name, []byte(strings.Repeat("\n", i)+list+repeated), name, true, files)
		if err != nil {
			t.Fatal(err)
		}
		m := all[0]
		if m.Place() != (reports.Place{File: name, Line: 4 + i}) || m.Object().GetNamespace() != name || !m.OmitsNamespace() {
			t.Errorf("%s: got %v at %v", name, m.Object(), m.Place())
		}
		if want := fmt.Sprintf("%s:%d", name, 6+i); !strings.Contains(notes, want) {
			t.Errorf("got the notes %q, want %s", notes, want)
		}
	}
}
