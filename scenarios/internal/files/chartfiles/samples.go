package chartfiles

import (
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

// Samples returns values that turn on edited parts of a template. Each is one line of YAML, and sets one value that is empty in the
// chart's own values.
func Samples(old, present string, values []byte) (all []string) {
	var defaults yaml.Node
	if yaml.Unmarshal(values, &defaults) != nil || len(defaults.Content) == 0 {
		return nil
	}
	for _, match := range valuePath.FindAllStringSubmatch(strings.Join(search(old, present).conditions, "\n"), -1) {
		path := strings.Split(match[1], ".")
		sample, isKnown := samples[path[len(path)-1]]
		if !isKnown || !isEmptyLike(nodeAt(defaults.Content[0], path), sample) {
			continue
		}
		for _, key := range slices.Backward(path) {
			sample = "{" + key + ": " + sample + "}"
		}
		if !slices.Contains(all, sample) {
			all = append(all, sample)
		}
	}
	return all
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

// isEmptyLike reports whether a node is an empty list or mapping, whichever the sample is. The node may be nil.
func isEmptyLike(node *yaml.Node, sample string) bool {
	kind := yaml.MappingNode
	if strings.HasPrefix(sample, "[") {
		kind = yaml.SequenceNode
	}
	return node != nil && node.Kind == kind && len(node.Content) == 0
}
