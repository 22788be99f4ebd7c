package stages

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api/templates"
)

// countingEnv has a fixed time, and draws 0, 1, 2 and so on.
type countingEnv struct {
	Env
	next int
}

func (*countingEnv) Now() time.Time { return time.Date(2031, 5, 6, 7, 8, 9, 0, time.UTC) }

func (e *countingEnv) draw(n int) int {
	e.next++
	return (e.next - 1) % n
}

func TestSprigUsesTheSimulationsTimeAndRandomNumbers(t *testing.T) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"d": "1", "b": "2", "a": "3", "c": "4"}}}
	for source, want := range map[string]string{
		`len (or .metadata.annotations dict)`:                                "0",
		`default "none" (list)`:                                              "none",
		`keys .metadata.labels | join ""`:                                    "abcd",
		`values .metadata.labels | join ""`:                                  "3241",
		`now | dateModify "1h" | date "2006-01-02 15:04 MST"`:                "2031-05-06 08:08 UTC",
		`htmlDate "not a time"`:                                              "2031-05-06",
		`dateInZone "15:04" now "Asia/Tokyo"`:                                "16:08",
		`toDate "2006-01-02" "2031-05-06" | ago`:                             "7h8m9s",
		`toDate "2006-01-02" "2031-05-01" | durationRound`:                   "5d",
		`list (randInt 5 9) (randInt 5 9) (randAlpha 2) (randNumeric 2)`:     "[5 6 CD 45]",
		`list (randAlphaNum 12) (shuffle "abc") (randBytes 1) (uuidv4)`:      "[0123456789AB cba Dg== 0f101112-1314-4516-9718-191a1b1c1d1e]",
		`list (semverCompare ">1.2" "1.3.0") (sha1sum "" | trunc 4 | upper)`: "[true DA39]",
	} {
		parsed, err := parseTemplate(`"{{ ` + source + ` }}"`)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := NewRenderer(&countingEnv{}).execute(parsed, pod); string(got) != `"`+want+`"` {
			t.Errorf("%s: got %s, %v; want %s", source, got, err, want)
		}
	}
}

func TestFunctionsThatCannotRepeatAreRefusedByName(t *testing.T) {
	for _, name := range templates.Unrepeatable {
		if _, err := parseTemplate("{{ if false }}{{ " + name + " }}{{ end }}"); err == nil || !strings.Contains(err.Error(), "the function "+name+" ") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
