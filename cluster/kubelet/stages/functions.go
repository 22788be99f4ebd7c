package stages

import (
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"
	text "text/template"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/kubelet/internal/typedjson"
)

// Version is the version of KWOK that this package simulates.
const Version = "0.9.0"

// Env provides the data for template functions.
type Env interface {
	Now() time.Time
	StartTime() time.Time // of the controller
	NodeName() string     // the controller's --node-name
	NodeIP() string
	NodePort() int
	NodeIPsWith(node string) []string
	PodIPsWith(node string, hostNetwork bool) []string
}

// nodeConditions contains KWOK's conditions of a healthy node.
var nodeConditions = []corev1.NodeCondition{
	{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady", Message: "kubelet is posting ready status"},
	{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionFalse, Reason: "KubeletHasSufficientMemory", Message: "kubelet has sufficient memory available"},
	{Type: corev1.NodeDiskPressure, Status: corev1.ConditionFalse, Reason: "KubeletHasNoDiskPressure", Message: "kubelet has no disk pressure"},
	{Type: corev1.NodePIDPressure, Status: corev1.ConditionFalse, Reason: "KubeletHasSufficientPID", Message: "kubelet has sufficient PID available"},
	{Type: corev1.NodeNetworkUnavailable, Status: corev1.ConditionFalse, Reason: "RouteCreated", Message: "RouteController created a route"},
}

// conditionsAsData returns the decoded JSON of nodeConditions. A template may modify it.
func conditionsAsData() any {
	data := make([]any, len(nodeConditions))
	for i, c := range nodeConditions {
		data[i] = map[string]any{
			"type": string(c.Type), "status": string(c.Status), "reason": c.Reason, "message": c.Message, "lastHeartbeatTime": nil, "lastTransitionTime": nil,
		}
	}
	return data
}

// functions returns KWOK's template functions, its own and sprig's. With a nil env,
// they can only be used for parsing.
func functions(env Env) text.FuncMap {
	m := sprigFunctions(env)
	maps.Copy(m, text.FuncMap{
		"Quote":          quote,
		"YAML":           recentYAML{}.format,
		"Version":        func() string { return Version },
		"NodeConditions": conditionsAsData,
		"Now":            func() string { return stamp(env.Now()) },

		"StartTime":   func() string { return stamp(env.StartTime()) },
		"NodeName":    func() string { return env.NodeName() },
		"NodeIP":      func() string { return env.NodeIP() },
		"NodePort":    func() int { return env.NodePort() },
		"NodeIPWith":  func(node string) string { return firstOf(env.NodeIPsWith(node)) },
		"NodeIPsWith": func(node string) []string { return env.NodeIPsWith(node) },
		"PodIP":       func() string { return firstOf(env.PodIPsWith("", false)) },
		"PodIPWith": func(node string, hostNetwork bool, uid, name, namespace string) string {
			return firstOf(env.PodIPsWith(node, hostNetwork))
		},
		"PodIPsWith": func(node string, hostNetwork bool, uid, name, namespace string) []string {
			return env.PodIPsWith(node, hostNetwork)
		},
	})
	return m
}

// stamp formats a time like KWOK's function Now.
func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

func firstOf(s []string) string {
	if len(s) == 0 {
		return ""
	}
	return s[0]
}

// quote formats a value as a JSON string. Values other than strings are converted to JSON first.
func quote(v any) string {
	if s, ok := v.(string); ok && !strings.ContainsFunc(s, typedjson.NeedsEscape) {
		return `"` + s + `"`
	}
	data, err := json.Marshal(v)
	switch {
	case err != nil:
		return strconv.Quote(fmt.Sprint(v))
	case len(data) == 0:
		return `""`
	case data[0] == '"':
		return string(data)
	}
	return strconv.Quote(string(data))
}

// recentYAML has the YAML of values by their JSON. Templates format the same values, such as a capacity, for many objects.
type recentYAML map[string]string

const maxRecentYAML = 256

// format formats a value as YAML. If indent is given, the result starts with a line break and is indented by that
// number of levels.
func (recent recentYAML) format(v any, indent ...int) (string, error) {
	encoded, err := json.Marshal(v)
	if err != nil {
		return "", err
	}
	formatted, known := recent[string(encoded)]
	if !known {
		data, err := yaml.JSONToYAML(encoded)
		if err != nil {
			return "", err
		}
		if len(recent) == maxRecentYAML {
			clear(recent)
		}
		formatted = string(data)
		recent[string(encoded)] = formatted
	}
	if len(indent) == 1 && indent[0] > 0 {
		pad := "\n" + strings.Repeat(" ", indent[0]*2)
		return strings.ReplaceAll("\n"+formatted, "\n", pad), nil
	}
	return formatted, nil
}
