package expressions

import (
	"slices"
	"strings"
	"testing"
)

func TestProgramsOfAPreparedExpressionShareOnlyTheirSyntax(t *testing.T) {
	const short = "size(list('Pod')) > 0"
	long := strings.Repeat("'"+strings.Repeat("a", partLength)+"' != '' && ", 3) + short
	for _, text := range []string{short, long} {
		prepared := Prepare(text)
		got, err := prepared.Compile(nil)
		if err != nil {
			t.Fatal(err)
		}
		want := prepared.original
		if got.Text != want.Text || !slices.Equal(got.Reads, want.Reads) || got.checked != want.checked {
			t.Errorf("%.30s: the programs differ", text)
		}
		if got.program == want.program || text == long && got.conjunction.parts[0] == want.conjunction.parts[0] {
			t.Errorf("%.30s: the programs share an evaluator", text)
		}
	}
	if _, err := Prepare("1 +").Compile(nil); err == nil {
		t.Error("a mistake was not reported")
	}
}
