package chartfiles

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Most charts copy some values into their objects as they are, and leave them empty by default. The name of such a value says what it is.

const (
	sampleMapping = `{example.com/a: b, example.com/c: d}`
	sampleTerms   = `{nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}`
	sampleSpread  = `{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}`
)

// samples has a valid value for each such name, as YAML.
var samples = map[string]string{
	"affinity":                  `{nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: ` + sampleTerms + `}}`,
	"annotations":               sampleMapping,
	"commonLabels":              sampleMapping,
	"hostAliases":               `[{ip: 192.0.2.1, hostnames: [a.example.com]}]`,
	"labels":                    sampleMapping,
	"nodeSelector":              `{kubernetes.io/arch: amd64, kubernetes.io/os: linux}`,
	"podAnnotations":            sampleMapping,
	"podLabels":                 sampleMapping,
	"resources":                 `{requests: {cpu: 10m, memory: 10Mi}, limits: {memory: 1Gi}}`,
	"tolerations":               `[{key: a, operator: Exists, effect: NoSchedule}]`,
	"topologySpreadConstraints": `[` + sampleSpread + `]`,
}

var valuePath = regexp.MustCompile(`\.Values\.(\w+(?:\.\w+)*)`)

// Sample sets one value that is empty or false in a chart's own values.
type Sample struct {
	// Values is one line of YAML.
	Values string
	// IsGuessed says that the chart may need another form, or further values.
	IsGuessed bool
}

// Samples returns the values that turn on edited parts of a template. values is the text of the chart's values.yaml.
func Samples(old, present string, values []byte) (all []Sample) {
	var defaults yaml.Node
	if yaml.Unmarshal(values, &defaults) != nil || len(defaults.Content) == 0 {
		return nil
	}
	for _, match := range valuePath.FindAllStringSubmatch(strings.Join(search(old, present).conditions, "\n"), -1) {
		path := strings.Split(match[1], ".")
		sample, found := sampleFor(path[len(path)-1], nodeAt(defaults.Content[0], path))
		for _, key := range slices.Backward(path) {
			sample.Values = "{" + key + ": " + sample.Values + "}"
		}
		if found && !slices.Contains(all, sample) {
			all = append(all, sample)
		}
	}
	return all
}

// sampleFor finds none unless the default is empty or false. It may be nil.
func sampleFor(name string, byDefault *yaml.Node) (_ Sample, found bool) {
	var guess string
	switch {
	case byDefault == nil || len(byDefault.Content) > 0:
		return Sample{}, false
	case byDefault.Kind == yaml.MappingNode:
		guess = "{a: {b: c}}"
	case byDefault.Kind == yaml.SequenceNode:
		guess = "[{a: b}]"
	case byDefault.Tag == "!!bool" && byDefault.Value == "false":
		guess = "true"
	default:
		return Sample{}, false
	}
	if known := samples[name]; known != "" && known[0] == guess[0] {
		return Sample{Values: known}, true
	}
	return Sample{Values: guess, IsGuessed: true}, true
}

// wrongScope matches the errors of a template that reads a built-in object of Helm from the element of a range or a with.
var wrongScope = regexp.MustCompile(`at <\.(Values|Release|Chart|Capabilities)\.(\w+)[\w.]*>:\s+` +
	`(?:can't evaluate field (\w+) in type|nil pointer evaluating interface \{\}\.(\w+))`)

// IsWrongScope reports whether an error of helm is about that. No values and no dependency avoid it. err may be nil.
func IsWrongScope(err error) bool {
	match := wrongScope.FindStringSubmatch(fmt.Sprint(err)) //wording:allow helm has its errors only as text.
	return match != nil && (match[1] == match[3] || match[2] == match[4])
}

// nodeAt returns nil if the path leads nowhere.
func nodeAt(node *yaml.Node, path []string) *yaml.Node {
	if len(path) == 0 {
		return node
	}
	for i := 0; node.Kind == yaml.MappingNode && i+1 < len(node.Content); i += 2 {
		if node.Content[i].Value == path[0] {
			return nodeAt(node.Content[i+1], path[1:])
		}
	}
	return nil
}
