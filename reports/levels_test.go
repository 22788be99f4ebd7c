package reports

import "testing"

func TestCodesHaveLevelsAndTopics(t *testing.T) {
	for _, c := range []struct {
		code  Code
		level Level
		topic string
	}{
		{code: "a-new-code", level: Warning},
		{code: "", level: Warning},
		{code: codeExitsAssumed, level: Warning},
		{code: codeKindsSkipped, level: Warning, topic: "twin-broken"},
		{code: CodeHashedUnchanged, level: Warning},
		{code: CodeFaultIdle, level: Warning},
		{code: codeUsageAssumed, level: Warning, topic: "twin-custom-objects"},
		{code: CodeInactive, level: Warning, topic: "twin-broken"},
		{code: CodeAcceptAll, level: Advice},
		{code: CodeRequestsSent, level: Detail},
	} {
		if c.code.Level() != c.level || c.code.topic() != c.topic {
			t.Errorf("%q has the level %s and the topic %q, want %s and %q", c.code, c.code.Level(), c.code.topic(), c.level, c.topic)
		}
	}
}
