package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// The kubelet replaces $(NAME) only with a variable that is defined earlier, and otherwise leaves the text as it is. Such a text may be
// meant for a shell. It is therefore only a mistake if the variable is defined later, or if the old version has replaced it.

// variableUse is $(name) in a setting of a container.
type variableUse struct{ name, where string }

type definition int

const (
	definedUnknown definition = iota
	definedEarlier
	definedLater
	definedNowhere
)

type resolvedUse struct {
	variableUse
	definition
}

// variablePattern also matches the escape $$, so that the text after that is no reference.
var variablePattern = regexp.MustCompile(`\$\$|\$\(([\w.-]+)\)`)

// unexpandedVariables returns the references that the kubelet newly leaves as they are.
func (c *container) unexpandedVariables(old *container) (all []Mistake) {
	before := old.variableUses()
	for _, use := range c.variableUses() {
		var why string
		switch {
		case slices.Contains(before, use):
			continue
		case use.definition == definedLater:
			why = "is defined later"
		case use.definition == definedNowhere && slices.Contains(before, resolvedUse{use.variableUse, definedEarlier}):
			why = "is no longer defined"
		default:
			continue
		}
		text := fmt.Sprintf("has the text $(%s) in %s of container %s, because that variable %s", use.name, use.where, c.Name, why)
		all = append(all, Mistake{Object: c.workload, Part: c.Name + "/" + use.name, Others: c.sourcesOfVariables(), Text: text})
	}
	return all
}

func (c *container) variableUses() (all []resolvedUse) {
	add := func(text, where string, position int) {
		for _, match := range variablePattern.FindAllStringSubmatch(text, -1) {
			if name := match[1]; name != "" {
				all = append(all, resolvedUse{variableUse{name, where}, c.definitionOf(name, position)})
			}
		}
	}
	for i, v := range c.Env {
		add(v.Value, "the variable "+v.Name, i)
	}
	add(strings.Join(slices.Concat(c.Command, c.Args), " "), "the arguments", len(c.Env))
	return all
}

// definitionOf says where a variable is defined, as seen from a position in the list env.
func (c *container) definitionOf(name string, position int) definition {
	first := slices.IndexFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == name })
	if first >= 0 && first < position {
		return definedEarlier
	}
	found := definedNowhere
	if first > position {
		found = definedLater
	}
	for i, ref := range c.sourcesOfVariables() {
		source := c.objects[ref]
		key, hasPrefix := strings.CutPrefix(name, c.EnvFrom[i].Prefix)
		if _, has := dataOf(source)[key]; has && hasPrefix {
			return definedEarlier
		}
		if !hasKnownKeys(source) {
			found = definedUnknown
		}
	}
	return found
}

// sourcesOfVariables returns an object for each entry of envFrom.
func (c *container) sourcesOfVariables() (all []reports.Ref) {
	for _, from := range c.EnvFrom {
		ref := c.beside(api.Secrets, api.Deref(from.SecretRef, corev1.SecretEnvSource{}).Name)
		if from.ConfigMapRef != nil {
			ref = c.beside(api.ConfigMaps, from.ConfigMapRef.Name)
		}
		all = append(all, ref)
	}
	return all
}

// hasKnownKeys is false for Secrets and empty ConfigMaps, because add-ons may give them further keys. o may be nil.
func hasKnownKeys(o api.Object) bool {
	configMap, isConfigMap := o.(*corev1.ConfigMap)
	return isConfigMap && !refs.IsStub(o) && len(configMap.Data)+len(configMap.BinaryData) > 0
}
