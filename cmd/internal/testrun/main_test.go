package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// goTest runs a package's tests, and returns what testrun printed, the skipped tests, and its error.
func goTest(t *testing.T, tests string) (printed, skipped string, failure error) {
	t.Helper()
	folder := t.TempDir()
	for file, text := range map[string]string{"go.mod": "module m\ngo 1.26\n", "m_test.go": `package m; import "testing"; ` + tests} {
		if err := os.WriteFile(filepath.Join(folder, file), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	c := exec.CommandContext(t.Context(), "go", "test", "-json", "-vet=off")
	c.Dir = folder
	var out strings.Builder
	failure = run(c, &out, filepath.Join(folder, "skipped"))
	data, err := os.ReadFile(filepath.Join(folder, "skipped"))
	if err != nil {
		t.Fatal(err)
	}
	return out.String(), string(data), failure
}

func TestSkippedTestsAreListed(t *testing.T) {
	printed, skipped, err := goTest(t, `
		func TestPasses(t *testing.T) { t.Log("noise"); t.Run("part", func(t *testing.T) { t.Skip("needs a tool") }) }
		func TestSilent(t *testing.T) { t.SkipNow() }`)
	if err != nil || !strings.HasPrefix(printed, "ok  \tm\t") || strings.Count(printed, "\n") != 1 {
		t.Errorf("printed %q with error %v, want one line that says ok", printed, err)
	}
	if want := "m TestPasses/part: m_test.go:2: needs a tool\nm TestSilent: the test gives no reason\n"; skipped != want {
		t.Errorf("got %q, want %q", skipped, want)
	}
}

func TestFailuresAreShownAndReturned(t *testing.T) {
	const passes = `func TestPasses(t *testing.T) { t.Log("noise") }; `
	for want, tests := range map[string]string{
		"wrong value":        passes + `func TestFails(t *testing.T) { t.Run("part", func(t *testing.T) { t.Error("wrong value") }) }`,
		"panic: elsewhere":   passes + `func TestCrashes(t *testing.T) { go func() { panic("elsewhere") }(); select {} }`,
		"undefined: missing": passes + `var _ = missing`,
	} {
		printed, _, err := goTest(t, tests)
		if err == nil || !strings.Contains(printed, want) || !strings.Contains(printed, "FAIL\tm") || strings.Contains(printed, "noise") {
			t.Errorf("error %v, want one, and %q in:\n%s", err, want, printed)
		}
	}
}
