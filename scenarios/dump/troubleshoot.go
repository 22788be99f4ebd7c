package dump

import (
	"encoding/json"
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// A support bundle of troubleshoot.sh has KIND.json or KIND/NAMESPACE.json in this folder, and KIND-errors.json where a list failed.
const troubleshootFolder = "cluster-resources/"

// troubleshootResource returns the resource for a KIND, or nil.
func troubleshootResource(name string) *api.Resource {
	name = strings.ReplaceAll(name, "-", "")
	if r := api.ForName(name); r != nil {
		return r
	}
	return api.ForName(strings.TrimSuffix(name, "s")) // pvs and pvcs
}

// prepareTroubleshoot takes the kind from a file's name, since older bundles leave it out.
func prepareTroubleshoot(f *fileReader, name string) {
	kind, _, _ := strings.Cut(strings.TrimPrefix(name, troubleshootFolder), "/")
	if r := troubleshootResource(strings.TrimSuffix(kind, ".json")); r != nil && strings.Count(name, "/") <= 2 {
		f.implied = metav1.TypeMeta{APIVersion: r.APIVersion(), Kind: r.Kind}
	}
}

func describeTroubleshoot(c *collection, name string) func([]byte) {
	if strings.HasSuffix(name, "/cluster-info/cluster_version.json") {
		return func(data []byte) {
			var version struct{ String string }
			if json.Unmarshal(data, &version) == nil {
				c.dump.ServerVersion = version.String
			}
		}
	}
	kind, ok := strings.CutSuffix(path.Base(name), "-errors.json")
	r := troubleshootResource(kind)
	if !ok || r == nil || path.Base(path.Dir(name))+"/" != troubleshootFolder {
		return nil
	}
	return func(data []byte) {
		// The file has a list of messages, or a message for each namespace.
		var all []string
		var byNamespace map[string]string
		if len(data) == 0 || json.Unmarshal(data, &all) == nil && len(all) == 0 {
			return
		}
		if json.Unmarshal(data, &byNamespace) != nil {
			c.addGap(Gap{Group: r.Group, Kind: r.Kind, Forbidden: saysForbidden(string(data))})
		}
		for _, namespace := range api.SortedKeys(byNamespace) {
			c.addGap(Gap{Group: r.Group, Kind: r.Kind, Namespace: namespace, Forbidden: saysForbidden(byNamespace[namespace])})
		}
	}
}

func saysForbidden(message string) bool {
	return strings.Contains(message, " is forbidden") //wording:allow Bundles keep only the text of the API server's error.
}
