//go:build long

package bothways

import (
	"regexp"
	"slices"
	"strings"
)

// reason says why some differences are no bugs of the model. Both expressions must match a whole text.
type reason struct {
	// test matches the end of a test's name, and fact its resource, object and field, with spaces between them.
	test, fact string
	why        string
}

var reasons = []reason{
	{
		".*", `(apiservices|flowschemas|prioritylevelconfigurations|ipaddresses|servicecidrs) \S+ exists`,
		"the API server makes these objects only once a client asks for their kind, as the real garbage collector does",
	},
	{".*", `serviceaccounts kube-system/\S+ exists`, "the model's controllers act as their service accounts without creating them"},
	{
		".*", `configmaps \S+/kube-root-ca.crt .data.ca.crt`,
		"the model publishes a placeholder, and a program needs a certificate that it can parse",
	},
	{
		".*", `nodes \S+ .metadata.annotations.node.alpha.kubernetes.io/ttl`,
		"ttl-controller has no model, since no simulated kubelet reads this",
	},
	{".*", `nodes \S+ .status.allocatable.ephemeral-storage`, "the same amount: a client that writes the status back abbreviates it"},
	{
		".*", `nodes \S+ .status.images\[\].*`,
		"it lists the images of all pods that a node has ever had, which depends on ties between nodes",
	},
	{
		".*",
		`endpointslices \S+ .metadata.generation|endpoints \S+ .metadata.annotations.endpoints.kubernetes.io/last-change-trigger-time`,
		"these say how many changes of pods each write has covered, which depends on milliseconds",
	},
	{
		"costly-consolidation", `pods default/red-tests-\* exists`,
		"its node has just gone, and the run can end before the next pass of the pod collector",
	},
	{
		"ready-on-dead-node", ".*",
		"the bug is a race between goroutines of the new controller manager; here, the one that prevents it always wins",
	},
}

func hasReason(test string, d Difference) bool {
	if d.Resource == Verdict && !strings.HasSuffix(d.Field, " ") && d.Field != "held" { // A violated guarantee never has one.
		return false
	}
	return slices.ContainsFunc(reasons, func(r reason) bool {
		return regexp.MustCompile("/("+r.test+")$").MatchString(test) &&
			regexp.MustCompile("^("+r.fact+")$").MatchString(d.Resource+" "+d.Object+" "+d.Field)
	})
}
