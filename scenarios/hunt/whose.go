package hunt

import "github.com/fauxkube/fauxkube/reports"

// whoseTexts completes "whose bug:".
var whoseTexts = map[reports.Whose]string{
	reports.OfApplication:         "the application's",
	reports.OfController:          "a controller's",
	reports.OfControlPlane:        "the control plane's, which no manifest can make up for",
	reports.OfKubernetesKnown:     "Kubernetes' (known)",
	reports.OfKubernetesPlanted:   "Kubernetes' (planted)",
	reports.OfKubernetesGuarantee: "Kubernetes' (a violated guarantee)",
	reports.OfSimulator:           "Fauxkube's",
}

// whoseText calls no server or client a controller.
func (f *Found) whoseText() string {
	if f.Whose == reports.OfController && f.Object == (&reports.Controller{Image: f.Subject, Plain: true}).Name() {
		return "a program's"
	}
	return whoseTexts[f.Whose]
}
