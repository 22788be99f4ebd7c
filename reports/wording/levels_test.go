package wording

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestCodesHaveLevelsAndTopics(t *testing.T) {
	for _, c := range []struct {
		code  reports.Code
		level reports.Level
		topic string
	}{
		{code: "a-new-code", level: reports.Warning},
		{code: "", level: reports.Warning},
		{code: "exits-assumed", level: reports.Warning},
		{code: "kinds-skipped", level: reports.Warning, topic: "twin-broken"},
		{code: reports.CodeHashedUnchanged, level: reports.Warning},
		{code: reports.CodeFaultIdle, level: reports.Warning},
		{code: "usage-assumed", level: reports.Warning, topic: "twin-custom-objects"},
		{code: reports.CodeInactive, level: reports.Warning, topic: "twin-broken"},
		{code: reports.CodeAcceptAll, level: reports.Advice},
		{code: reports.CodeRequestsSent, level: reports.Detail},
	} {
		if c.code.Level() != c.level || topicOf(c.code) != c.topic {
			t.Errorf("%q has the level %s and the topic %q, want %s and %q", c.code, c.code.Level(), topicOf(c.code), c.level, c.topic)
		}
	}
}
