package change_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

func TestAChartIsNotAssumedToBeInstalledAlready(t *testing.T) {
	own := object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "name: issuers.cert-manager.io",
		"spec: {group: cert-manager.io, scope: Namespaced, names: {kind: Issuer, plural: issuers}, "+
			"versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}")
	for text, refused := range map[string]bool{template(own, web): false, template(web): true} {
		_, err := scenarios.FromManifests(nil, options{Chart: "shop", RenderChart: func(apiVersions []string) ([]byte, error) {
			if slices.Contains(apiVersions, "cert-manager.io/v1") {
				return nil, errors.New("cert-manager is installed already")
			}
			return []byte(text), nil
		}})
		if refused != (err != nil) {
			t.Errorf("%s: the error is %v", text, err)
		}
	}
}

func TestInitSaysThatItFollowsNoUnits(t *testing.T) {
	for _, text := range []string{application("a", ""), kustomization("a", ""), web} {
		read := func(string) ([]byte, error) { return []byte(text), nil }
		_, err := compose.Starters([]string{"app.yaml"}, options{Read: read}, ".")
		if text == web && err != nil || text != web && (err == nil || !strings.Contains(err.Error(), "init does not follow")) {
			t.Errorf("%s: the error is %v", text, err)
		}
	}
}
