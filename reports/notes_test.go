package reports

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestJSONHasTheClassOfEachNote(t *testing.T) {
	const stored = `[{"code":"unknown-port"},{"code":"image-user","known":true},{"code":"one-seed"},
		{"code":"unknown-port","class":"remark"}]`
	var notes []Note
	if err := json.Unmarshal([]byte(stored), &notes); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{`"class":"defect"}`, `"class":"assumption","known":true}`, `"class":"remark"}`, `"class":"remark"}`} {
		got, err := json.Marshal(notes[i])
		if err != nil || !strings.HasSuffix(string(got), want) {
			t.Errorf("got %s and %v, want the end %s", got, err, want)
		}
	}
}
