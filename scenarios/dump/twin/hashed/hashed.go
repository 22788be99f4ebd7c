// Package hashed finds the rules of admission whose result may depend on text that an imported cluster has only as a hash.
package hashed

import (
	"encoding/json"
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

// Rules returns JSON with all expressions of an admission policy or a webhook configuration. It is empty for other objects.
func Rules(o api.Object) string {
	var text []byte
	if r := api.ResourceOf(o); r == api.ValidatingAdmissionPolicies || r == api.MutatingAdmissionPolicies {
		text, _ = json.Marshal(o) // The types of the API can be encoded.
	}
	for _, h := range webhook.In(o) {
		conditions, _ := json.Marshal(h.MatchConditions)
		text = append(text, conditions...)
	}
	return string(text)
}

// use matches a use of the object. Its group is a field that is never hashed. An escape of JSON, such as \n, may come before it.
var use = regexp.MustCompile(`(?:object|oldObject)\b(\.(?:kind|apiVersion|metadata\.\??(?:name|namespace|generateName|labels|ownerReferences))\b)?`)

// MayBeRead reports whether rules use more of an object than some fields that are never hashed.
func MayBeRead(rules string) bool {
	return slices.ContainsFunc(use.FindAllStringSubmatch(rules, -1), func(match []string) bool { return match[1] == "" })
}
