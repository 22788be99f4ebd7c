package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// What commandLine prints, a shell takes apart into the words that went in: commands that repeat a run can be pasted.
func TestCommandLinesCanBePasted(t *testing.T) {
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Skip("needs sh")
	}
	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOfN(rapid.StringMatching(`[ -~é\n]{0,12}`), 1, 4).Draw(t, "words")
		out, err := exec.Command(shell, "-c", `show() { for word; do printf '%s\001' "$word"; done; }; show `+layout.Command(words...)).Output()
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Split(strings.TrimSuffix(string(out), "\x01"), "\x01")
		if !slices.Equal(got, words) {
			t.Fatalf("%q printed as %s came back as %q", words, layout.Command(words...), got)
		}
	})
}

func TestCommandLinesStayReadable(t *testing.T) {
	got := layout.Command("fauxkube", "run", "-f", "my app/it's.yaml", "--seed", "7")
	if want := `fauxkube run -f 'my app/it'\''s.yaml' --seed 7`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
