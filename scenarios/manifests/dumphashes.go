package manifests

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/hashed"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// matchHashes handles a dump in which import has replaced text with hashes. A pod template keeps its text, so its workload rolls out. The
// other fields of built-in objects get the stored hashes (freetext.TextHashPrefix), because they may be immutable. reports.HiddenValue
// reads the notes about both. kept are the manifests that were left out because their text cannot be compared.
func (in *Version) matchHashes(s *format.Scenario, c *Cluster, kept []kubectl.Manifest) error {
	if !c.Hashed {
		return nil
	}
	var rolling []kubectl.Manifest
	unchanged := kept
	rules, readers := admissionRules(in.All())
	assume(s, reports.CodeHashedCondition, readers, "these rules may read text that the dump has as hashes, so they may judge its workloads differently than in the cluster")
	for _, objects := range [][]kubectl.Manifest{in.Plain, in.Chart.Objects} {
		for i, m := range objects {
			stored := c.Object(RefOf(m.Object()))
			if stored == nil {
				continue
			}
			if m.Resource().HasPodTemplate() {
				unsure, err := mayBeUnchanged(m, stored)
				if err != nil {
					return err
				}
				if unsure {
					rolling = append(rolling, m)
				}
			}
			if m.Resource().Custom {
				continue
			}
			matched, differs, err := withHashes(m, stored, rules)
			if err != nil {
				return err
			}
			if differs {
				objects[i], in.rewritten, unchanged = matched, true, append(unchanged, m)
			}
		}
	}
	assume(s, reports.CodeHashedRollOut, rolling,
		"the dump has hashes of values such as variables and arguments, so these roll out even if their manifests are unchanged")
	assume(s, reports.CodeHashedUnchanged, unchanged, "text that the dump has as hashes, and that may be immutable, is assumed unchanged")
	return nil
}

// admissionRules returns the text of the policies and match conditions among some objects, and the objects whose rules may read hashes.
func admissionRules(objects []kubectl.Manifest) (text string, readers []kubectl.Manifest) {
	var all strings.Builder
	for _, m := range objects {
		rules := hashed.Rules(m.Object())
		all.WriteString(rules)
		if hashed.MayBeRead(rules) {
			readers = append(readers, m)
		}
	}
	return all.String(), readers
}

// withHashes returns a manifest with the hashes of the stored object, if that differs from the given one. Text stays if rules name its
// field, or if it must have changed: it is invalid, or another text meets the same hash.
func withHashes(m kubectl.Manifest, stored api.Object, rules string) (matched kubectl.Manifest, differs bool, err error) {
	var old Fields
	if err := json.Unmarshal(JsonOf(stored), &old); err != nil {
		return m, false, err
	}
	delete(old, "metadata") // Its annotations can change freely, and controllers read some.
	delete(old, "status")
	if spec, ok := old["spec"].(map[string]any); ok && m.Resource().HasPodTemplate() {
		delete(spec, "template")
		delete(spec, "jobTemplate")
	}
	matched, err = m.Edited(func(document map[string]any) {
		pairs := hashPairs("", document, map[string]any(old), nil)
		for _, p := range pairs {
			isRead := rules != "" && regexp.MustCompile(`[.?'"]`+regexp.QuoteMeta(p.key)+`\b([^"]|$)`).MatchString(rules) // Not a key of the JSON.
			if !isRead && !slices.ContainsFunc(pairs, func(other hashPair) bool { return other.hash == p.hash && other.text != p.text }) {
				p.set(p.hash)
				differs = true
			}
		}
	})
	if differs && err == nil {
		entry := registry.For(m.Resource())
		differs = len(entry.Problems(entry.Defaulted(m.Object()))) <= len(entry.Problems(entry.Defaulted(matched.Object())))
	}
	return matched, differs, err
}

// hashPair is a text of a manifest, and the hash that the stored object has in its place.
type hashPair struct {
	key, text, hash string
	// set replaces the text.
	set func(string)
}

// hashPairs walks a JSON value of a manifest together with that of the stored object.
func hashPairs(key string, value, stored any, set func(string)) (pairs []hashPair) {
	switch v := value.(type) {
	case map[string]any:
		old, _ := stored.(map[string]any)
		for _, key := range api.SortedKeys(old) {
			pairs = append(pairs, hashPairs(key, v[key], old[key], func(hash string) { v[key] = hash })...)
		}
	case []any:
		old, _ := stored.([]any)
		for i, item := range v { // It belongs to the first remaining item of its name, or without a name.
			if j := slices.IndexFunc(old, func(other any) bool { return itemName(other) == itemName(item) }); j >= 0 {
				pairs = append(pairs, hashPairs(key, item, old[j], func(hash string) { v[i] = hash })...)
				old = slices.Concat(old[:j], old[j+1:])
			}
		}
	case string:
		if hash, _ := stored.(string); strings.Contains(hash, freetext.TextHashPrefix) && !freetext.IsKeyword(v) {
			return []hashPair{{key, v, hash, set}}
		}
	}
	return pairs
}

func itemName(item any) string {
	object, _ := item.(map[string]any)
	name, _ := object["name"].(string)
	return name
}
