package judges

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// plainImage matches names that need no quotes. Between quotes, a name is redacted if a Secret has it as a value, such as type: rabbitmq.
var plainImage = regexp.MustCompile(`^\w[\w./:@-]*$`)

// noteUnanswered warns of a controller's calls that have failed only because its pods are simulated.
func (j *ControllersJudge) noteUnanswered(found *Found, controller string, calls []containers.UnansweredCall) {
	note := func(code reports.Code, text string) {
		found.AddNote(reports.Note{Kind: reports.Skipped, Code: code, Subject: controller, Message: j.Name(controller) + " " + text})
	}
	var addresses []string
	byImage := map[string][]containers.UnansweredCall{}
	for _, c := range calls {
		if c.Address != "" {
			addresses = append(addresses, c.Address)
		} else {
			byImage[c.Image] = append(byImage[c.Image], c)
		}
	}
	if len(addresses) > 0 {
		note("controller-protocol", "got an error for a protocol other than HTTP, whose answers a scenario cannot describe, at: "+format.Abridge(addresses))
	}
	var lines strings.Builder
	for _, image := range api.SortedKeys(byImage) {
		key := cmp.Or(image, "IMAGE")
		if !plainImage.MatchString(key) {
			key = strconv.Quote(key)
		}
		fmt.Fprintf(&lines, "\n%s: {%s}", key, answersTo(byImage[image]))
	}
	if lines.Len() > 0 {
		note(reports.CodeUnansweredCall, "got errors for calls that its pods have no answer to. Add the answers below spec.cluster.images "+
			"of the scenario (for -f or -k, fauxkube init writes one):"+lines.String())
	}
}

// answersTo returns fields of an image in YAML's flow style, which stays valid in outputs that join lines.
func answersTo(calls []containers.UnansweredCall) string {
	entries := map[string][]string{}
	for _, c := range calls {
		if c.Method == "" {
			entries["exec"] = append(entries["exec"], fmt.Sprintf(`{command: %q, stdout: ""}`, c.Command))
		} else {
			entries["http"] = append(entries["http"], fmt.Sprintf(`{port: %d, method: %q, path: %q, body: ""}`, c.Port, c.Method, c.Path))
		}
	}
	var fields []string
	for _, field := range api.SortedKeys(entries) {
		slices.Sort(entries[field])
		fields = append(fields, field+": [\n  "+strings.Join(entries[field], ",\n  ")+"]")
	}
	return strings.Join(fields, ", ")
}
