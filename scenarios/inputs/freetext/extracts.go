package freetext

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// The simulation reads only a part of some texts. The functions of this file write that part anew, beside or in place of the hash.

var sleepCommand = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?:^|[\s;&|(/])(sleep(?: +(?:\d{1,6}(?:\.\d{1,6})?[smhd]?|infinity)\b)+)`)
})

// keepSleeps appends the sleep commands of a hook. They say how long a pod takes to stop.
func keepSleeps(original, scrubbed map[string]any) {
	line := strings.NewReplacer(`"`, " ", "'", " ").Replace(strings.Join(wordsOf(original["command"]), " "))
	for _, match := range sleepCommand().FindAllStringSubmatch(line, -1) {
		hashed, _ := scrubbed["command"].([]any)
		scrubbed["command"] = append(hashed, match[1])
	}
}

func wordsOf(list any) (words []string) {
	items, _ := list.([]any)
	for _, item := range items {
		words = append(words, fmt.Sprint(item))
	}
	return words
}

// keepPlainCommand gives a container, hook or probe that only pauses, sleeps or exits a command with the same effect, and reports that.
func keepPlainCommand(original, scrubbed map[string]any) bool {
	c := &corev1.Container{Command: wordsOf(original["command"]), Args: wordsOf(original["args"])}
	c.Image, _ = original["image"].(string)
	key := "command"
	if len(c.Command) == 0 {
		key = "args"
	}
	hashed, _ := scrubbed[key].([]any)
	switch effect := runtime.CommandOf(&corev1.PodSpec{}, c); {
	case effect == nil || len(hashed) == 0:
		return false
	case effect.TermExitCode == 0 && key == "args":
		scrubbed[key] = []any{"pause"}
	case effect.TermExitCode == 0:
		scrubbed[key] = []any{fmt.Sprint(hashed[0], "/pause")}
	default: // A shell ignores the hashes after its script. They keep different commands different.
		scrubbed[key] = append([]any{"sh", "-c", fmt.Sprintf("sleep %s; exit %d", sleepFor(effect.RunFor), effect.ExitCode)}, hashed...)
	}
	return true
}

// sleepFor returns the argument of sleep for a container that runs for the given time.
func sleepFor(runFor time.Duration) string {
	if runFor < 0 {
		return "infinity"
	}
	overhead := runtime.CommandOf(&corev1.PodSpec{}, &corev1.Container{Command: []string{"true"}}).RunFor
	return strconv.FormatFloat((runFor - overhead).Seconds(), 'f', -1, 64)
}

// keepSettings restores what the cluster autoscaler and the ingress controller read in their ConfigMaps.
func (s *scrubber) keepSettings(original, scrubbed *corev1.ConfigMap) {
	for key, text := range original.Data { //sim:unordered each key is set by itself
		var kept []byte
		switch {
		case original.Name == "cluster-autoscaler-status" && key == "status":
			kept = s.nodeGroups(text)
		case original.Name == "cluster-autoscaler-priority-expander" && key == "priorities":
			kept = s.priorities(text)
		case api.KeyOf(original) == ingress.Key && isKeptAnnotation(nginxPrefix+key, text):
			kept = []byte(s.name(text))
		}
		if kept != nil {
			scrubbed.Data[s.name(key)] = string(kept)
		}
	}
}

// nodeGroups returns the names and bounds in the status of the cluster autoscaler, or nil.
func (s *scrubber) nodeGroups(text string) []byte {
	var status struct {
		NodeGroups []struct {
			Name   string `json:"name"`
			Health struct {
				MinSize int `json:"minSize"`
				MaxSize int `json:"maxSize"`
			} `json:"health"`
		} `json:"nodeGroups"`
	}
	if yaml.Unmarshal([]byte(text), &status) != nil {
		return nil
	}
	for i, group := range status.NodeGroups { // On GKE, the name is the end of a URL.
		status.NodeGroups[i].Name = s.name(group.Name[strings.LastIndex(group.Name, "/")+1:])
	}
	kept, _ := json.Marshal(status)
	return kept
}

// priorities returns the patterns of the priority expander without comments, or nil.
func (s *scrubber) priorities(text string) []byte {
	var levels map[int][]string
	if yaml.Unmarshal([]byte(text), &levels) != nil || levels == nil {
		return nil
	}
	for _, patterns := range levels { //sim:unordered each is changed by itself
		for i, pattern := range patterns {
			patterns[i] = s.name(pattern)
		}
	}
	kept, _ := json.Marshal(levels)
	return kept
}

// keepRewriteTarget restores a target that equals a path of its Ingress. Any other target turns the paths into regular expressions.
func (s *scrubber) keepRewriteTarget(original, scrubbed *networkingv1.Ingress) {
	const key = nginxPrefix + "rewrite-target"
	target := original.Annotations[key]
	if target == "/" || target != "" && slices.ContainsFunc(original.Spec.Rules, func(rule networkingv1.IngressRule) bool {
		return rule.HTTP != nil && slices.ContainsFunc(rule.HTTP.Paths, func(p networkingv1.HTTPIngressPath) bool { return p.Path == target })
	}) {
		scrubbed.Annotations[key] = s.name(target)
	}
}
