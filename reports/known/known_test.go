package known

import "testing"

func TestOnlyWhatAllValuesAgreeOnIsDecided(t *testing.T) {
	for name, c := range map[string]struct{ got, want Answer }{
		"equal values":                     {Exactly(1).AtMost(Exactly(1)), Yes},
		"neither is below the other":       {Exactly(1).Below(Exactly(1)), No},
		"a lower bound within a limit":     {AtLeast(1).AtMost(Exactly(2)), Undecided},
		"a lower bound beyond a limit":     {AtLeast(3).AtMost(Exactly(2)), No},
		"a value below a lower bound":      {Exactly(1).Below(AtLeast(2)), Yes},
		"two lower bounds":                 {AtLeast(141).Below(AtLeast(172)), Undecided},
		"one condition fails, one is open": {No.And(Undecided), No},
		"one condition holds, one is open": {Yes.And(Undecided), Undecided},
	} {
		if c.got != c.want {
			t.Errorf("%s: answer %d, want %d", name, c.got, c.want)
		}
	}
}
