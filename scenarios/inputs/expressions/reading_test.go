package expressions

import "testing"

func TestTheQuestionForAReadyEndpointIsRecognized(t *testing.T) {
	for condition, want := range map[string]bool{
		"exists(s, s.endpoints.exists(e, e.conditions.ready))":         true,
		"exists(slice,(slice.endpoints).exists(x,x.conditions.ready))": true,
		"exists(s, s.endpoints.exists(e, !e.conditions.ready))":        false,
		"exists(s, s.endpoints.exists(e, e.conditions.serving))":       false,
		"exists(s, s.endpoints.all(e, e.conditions.ready))":            false,
		"exists(s, s.endpoints.size() > 0)":                            false,
	} {
		p, err := Compile("list('EndpointSlice')."+condition, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.asksForReadyEndpoint(p.checked.NativeRep().Expr()); got != want {
			t.Errorf("%s: %t, want %t", condition, got, want)
		}
	}
}
