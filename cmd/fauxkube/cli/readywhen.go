package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const readyWhenUsage = "`KIND=CEL` that says when a real controller's custom object self is ready; can be repeated"

// readyRule matches a value of --ready-when. It does not take the first sign of == for the separator.
var readyRule = regexp.MustCompile(`(?s)^([\w./-]+)=([^=].*)$`)

// addReadyRules adds the values of --ready-when to a scenario. Each replaces the scenario's own rule for that kind.
func addReadyRules(s *scenarios.Scenario, values []string) error {
	var added []format.ReadyRule
	for _, value := range values {
		parts := readyRule.FindStringSubmatch(value)
		if parts == nil {
			return fmt.Errorf(`--ready-when: want KIND=CEL, such as 'Widget=self.status.phase == "Running"', got %q`, value)
		}
		added = append(added, format.ReadyRule{Kind: parts[1], Expression: parts[2]})
	}
	kept := slices.DeleteFunc(slices.Clone(s.Spec.ReadyWhen), func(own format.ReadyRule) bool {
		return slices.ContainsFunc(added, func(r format.ReadyRule) bool { return strings.EqualFold(r.Kind, own.Kind) })
	})
	s.Spec.ReadyWhen = slices.Concat(kept, added)
	return nil
}
