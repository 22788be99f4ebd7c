package annotations

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// The types have the names of the objects in SARIF 2.1.0. They have the properties that GitHub's page "SARIF support for code
// scanning" requires.

const sarifSchema = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"

type sarifLog struct {
	Schema  string `json:"$schema"`
	Version string `json:"version"`
	Runs    []run  `json:"runs"`
}

type run struct {
	Tool        tool         `json:"tool"`
	Invocations []invocation `json:"invocations"`
	Results     []result     `json:"results"`
}

type tool struct {
	Driver toolComponent `json:"driver"`
}

type toolComponent struct {
	Name    string                `json:"name"`
	Version string                `json:"version,omitempty"`
	Rules   []reportingDescriptor `json:"rules"`
}

type reportingDescriptor struct {
	ID               reports.Code `json:"id"`
	ShortDescription message      `json:"shortDescription"`
	FullDescription  message      `json:"fullDescription"`
	Help             message      `json:"help"`
}

type message struct {
	Text string `json:"text"`
}

type invocation struct {
	ExecutionSuccessful bool           `json:"executionSuccessful"`
	Notifications       []notification `json:"toolExecutionNotifications,omitempty"`
}

type notification struct {
	Level   level   `json:"level"`
	Message message `json:"message"`
}

type result struct {
	RuleID              reports.Code `json:"ruleId"`
	Level               level        `json:"level"`
	Message             message      `json:"message"`
	Locations           []location   `json:"locations"`
	RelatedLocations    []location   `json:"relatedLocations,omitempty"`
	PartialFingerprints fingerprints `json:"partialFingerprints"`
}

type fingerprints struct {
	Own string `json:"fauxkube/v1"`
	// Line is the only one that code scanning reads.
	Line string `json:"primaryLocationLineHash,omitempty"`
}

type location struct {
	ID               int              `json:"id,omitempty"`
	PhysicalLocation physicalLocation `json:"physicalLocation"`
	Message          message          `json:"message,omitzero"`
}

type physicalLocation struct {
	ArtifactLocation artifactLocation `json:"artifactLocation"`
	Region           region           `json:"region"`
}

type artifactLocation struct {
	URI string `json:"uri"`
}

type region struct {
	StartLine int `json:"startLine"`
}

// WriteSARIF writes a result for each annotation that has a place. The others are notifications, because GitHub requires a location.
// Findings with an excuse are left out, because code scanning opens an alert even for a suppressed result.
func (l *List) WriteSARIF(w io.Writer) error {
	r := run{
		Tool:        tool{Driver: toolComponent{Name: "Fauxkube", Version: l.build, Rules: []reportingDescriptor{}}},
		Invocations: []invocation{{ExecutionSuccessful: !slices.ContainsFunc(l.all, func(a annotation) bool { return a.endedEarly })}},
		Results:     []result{},
	}
	occurrences := map[string]int{}
	for _, a := range l.distinct() {
		r.add(a, l.checkout.lineHash(a.place), occurrences)
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(sarifLog{Schema: sarifSchema, Version: "2.1.0", Runs: []run{r}})
}

// add numbers the results that have one fingerprint.
func (r *run) add(a annotation, lineHash string, occurrences map[string]int) {
	call, driver := &r.Invocations[0], &r.Tool.Driver
	if a.place.File == "" {
		call.Notifications = append(call.Notifications, notification{Level: a.level, Message: messageOf(a.text)})
		return
	}
	if !slices.ContainsFunc(driver.Rules, func(rule reportingDescriptor) bool { return rule.ID == a.code }) {
		driver.Rules = append(driver.Rules, ruleOf(a.code))
	}
	hash := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", a.code, a.place.File, a.identity))
	fingerprint := fmt.Sprintf("%x", hash[:16])
	occurrences[fingerprint]++
	own := fmt.Sprintf("%s:%d", fingerprint, occurrences[fingerprint])
	r.Results = append(r.Results, a.result(fingerprints{Own: own, Line: lineHash}))
}

func (a annotation) result(prints fingerprints) result {
	r := result{
		RuleID: a.code, Level: a.level, Message: messageOf(a.wholeText()),
		Locations: []location{{PhysicalLocation: locationOf(a.place)}}, PartialFingerprints: prints,
	}
	for i, related := range a.related {
		other := location{ID: i + 1, PhysicalLocation: locationOf(related.Place), Message: messageOf(related.Text)}
		r.RelatedLocations = append(r.RelatedLocations, other)
	}
	return r
}

// messageOf escapes the brackets with which a text could become a link (section 3.11.6 of the standard).
func messageOf(text string) message {
	return message{Text: strings.ReplaceAll(layout.Printable(text), "](", `\](`)}
}

func locationOf(place reports.Place) physicalLocation {
	uri := url.URL{Path: place.File}
	if filepath.IsAbs(place.File) {
		uri = url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(place.File, "/")}
	}
	return physicalLocation{ArtifactLocation: artifactLocation{URI: uri.String()}, Region: region{StartLine: place.Line}}
}

// ruleOf describes a code as the manual does, without the links to its other pages.
func ruleOf(code reports.Code) reportingDescriptor {
	link := regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`)
	meaning := message{Text: cmp.Or(link.ReplaceAllString(code.Meaning(), "$1"), string(code))}
	help := message{Text: fmt.Sprintf("%s: %s. `fauxkube help codes` lists all codes.", code, strings.TrimSuffix(meaning.Text, "."))}
	return reportingDescriptor{ID: code, ShortDescription: meaning, FullDescription: meaning, Help: help}
}
