package importer

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestTheAdviceAboutSinceWorks(t *testing.T) {
	first, advised := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), regexp.MustCompile(`give --since (\S+)`)
	for _, length := range []time.Duration{0, 5 * time.Minute} {
		for _, offset := range []time.Duration{-time.Hour, -10 * time.Second, 0, time.Minute, time.Hour} {
			for _, since := range []string{"", "24h", "2026-03-01T12:00:01Z", "2026-03-02T00:00:00Z"} {
				place := func(since string) error {
					_, _, err := History{Since: since}.place(first.Add(offset), first, first.Add(length), 30*time.Second)
					return err
				}
				err := place(since)
				if err == nil || offset == -time.Hour && strings.Contains(err.Error(), "newer dump") {
					continue
				}
				next := ""
				if match := advised.FindStringSubmatch(err.Error()); match != nil {
					next = match[1]
				}
				if again := place(next); again != nil {
					t.Errorf("%v; and then: %v", err, again)
				}
			}
		}
	}
}
