package batch

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// The versions that ReadJournal gives to the journals of releases in which each command had its own format.
const (
	// HuntJournalV0 begins with two comments: "# journal of fauxkube hunt: SUBJECT" and "# INPUTS CHECKSUM".
	HuntJournalV0 = "fauxkube.dev/hunt-journal/v0"
	// ComparisonJournalV0 begins with the header of the comparison, which becomes Head.Inputs. Its records are runs.
	ComparisonJournalV0 = "fauxkube.dev/comparison/v1alpha1"
)

var errNoJournal = errors.New("is not a journal of finished runs: move it away")

// parseHead reads the head of a journal of any version, and returns how many lines it has.
func parseHead(lines []json.RawMessage) (head Head, count int, err error) {
	if len(lines) == 0 {
		return Head{}, 0, errNoJournal
	}
	if subject, ok := strings.CutPrefix(string(lines[0]), "# journal of fauxkube hunt: "); ok && len(lines) > 1 {
		identity := strings.TrimPrefix(string(lines[1]), "# ")
		last := strings.LastIndexByte(identity, ' ')
		return Head{Version: HuntJournalV0, Command: "hunt", Subject: subject, Inputs: identity[:max(last, 0)], Build: "checksum " + identity[last+1:]}, 2, nil
	}
	var first struct{ Version, Binary string }
	if json.Unmarshal(lines[0], &first) != nil {
		return Head{}, 0, errNoJournal
	}
	switch {
	case first.Version == ComparisonJournalV0:
		return Head{Version: ComparisonJournalV0, Command: "compare", Inputs: string(lines[0]), Build: first.Binary}, 1, nil
	case first.Version == JournalVersion && json.Unmarshal(lines[0], &head) == nil:
		return head, 1, nil
	case strings.HasPrefix(first.Version, "fauxkube.dev/journal/"):
		return Head{}, 0, fmt.Errorf("has the unknown version %q: want %s", first.Version, JournalVersion)
	}
	return Head{}, 0, errNoJournal
}
