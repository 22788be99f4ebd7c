package manifests

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

var anyHash = regexp.MustCompile("(" + freetext.ValueHashPrefix + "|" + freetext.TextHashPrefix + ")[0-9a-f]{16}")

// mayBeUnchanged reports whether only hashed text can tell a manifest's pod template from that of the stored object.
func mayBeUnchanged(m kubectl.Manifest, stored api.Object) (bool, error) {
	applied := m.Object()
	if !m.Resource().Custom {
		applied = registry.For(m.Resource()).Defaulted(applied)
	}
	var template, old map[string]any
	if err := json.Unmarshal(JsonOf(api.PodTemplate(applied)), &template); err != nil {
		return false, err
	}
	if err := json.Unmarshal(JsonOf(api.PodTemplate(stored)), &old); err != nil {
		return false, err
	}
	c := templateComparison{texts: map[string]string{}}
	c.compare("", template, old)
	return c.meetsHash && !c.differs, nil
}

// templateComparison compares the fields of a manifest with those of a hashed template. It ignores fields that the manifest lacks.
type templateComparison struct {
	meetsHash, differs bool
	// texts has the manifest's text for each hash.
	texts map[string]string
}

func (c *templateComparison) compare(key string, value, stored any) {
	if (key == "command" || key == "args") && anyHash.Match(JsonOf(stored)) { // import may have added words.
		c.meetsHash = true
		return
	}
	switch v := value.(type) {
	case map[string]any:
		old, _ := stored.(map[string]any)
		for _, key := range api.SortedKeys(v) {
			c.compare(key, v[key], old[key])
		}
	case []any:
		old, _ := stored.([]any)
		for _, item := range v {
			i := slices.IndexFunc(old, func(other any) bool { return itemName(other) == itemName(item) })
			if i < 0 {
				c.differs = true
				return
			}
			c.compare(key, item, old[i])
			old = slices.Concat(old[:i], old[i+1:])
		}
	case string:
		old, _ := stored.(string)
		if !anyHash.MatchString(old) {
			c.differs = c.differs || v != old
			return
		}
		other, seen := c.texts[old]
		c.differs = c.differs || seen && other != v || strings.Contains(old, freetext.TextHashPrefix) && freetext.IsKeyword(v)
		c.meetsHash, c.texts[old] = true, v
	default:
		c.differs = c.differs || value != nil && value != stored
	}
}
