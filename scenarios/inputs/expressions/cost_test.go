package expressions

import (
	"errors"
	"testing"
)

func TestHiddenLoopsHaveALimit(t *testing.T) {
	for _, text := range []string{
		"[list('Pod')].all(l, l.all(p, l.all(q, q.spec.nodeName == p.spec.nodeName)))",
		"list('Pod').all(p, p in list('Pod'))",
		"list('Pod').map(p, p.metadata).distinct().size() > 0",
	} {
		p, err := Compile(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Eval(manyPods(1100)); !errors.As(err, new(*CostError)) {
			t.Errorf("%s: got %v, want a cost error", text, err)
		}
	}
}

func TestTimeAloneDoesNotExceedTheLimit(t *testing.T) {
	p, err := Compile("list('Pod').all(p, list('Pod').all(q, now == now))", nil)
	if err != nil {
		t.Fatal(err)
	}
	p.program.spent = totalLimit
	view := &CountingView{View: manyPods(10)}
	for range 100 {
		if _, err := p.Eval(view); err != nil {
			t.Fatal(err)
		}
	}
}
