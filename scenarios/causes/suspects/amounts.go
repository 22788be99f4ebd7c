package suspects

import (
	"fmt"
	"strings"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// ceilings are the fields whose value is the most that is allowed.
var ceilings = []string{"resources.limits", "hard", "maxReplicas", "activeDeadlineSeconds", "volumes.emptyDir.sizeLimit"}

// milder returns changes that keep a field, the smallest first.
func milder(d *document, f variation.Field) []*Suspect {
	budget, isBudget := d.stored().(*policyv1.PodDisruptionBudget)
	switch field := shortKeys(f.Path); {
	case strings.HasPrefix(field, "resources.limits") && strings.Contains(field, "/"): // The limit of a device is its request.
	case isAmong(ceilings, field):
		return scaled(d, f, 200, 400)
	case field == "resources.requests.cpu", field == "resources.requests.memory":
		return scaled(d, f, 50)
	case field == "metrics.resource.target.averageUtilization":
		return scaled(d, f, 50, 25)
	case isBudget && (field == "minAvailable" || field == "maxUnavailable"):
		return ofPatches(d, patches.AllowEviction(budget))
	case field == "topologySpreadConstraints":
		return ofPatches(d, patches.HonorTaints(d.stored()))
	case field == "livenessProbe":
		return startupProbe(d, f)
	case field == "startupProbe":
		return scaled(d, f.At("failureThreshold"), 1000)
	}
	return nil
}

// scaled returns the changes that set a number or a quantity to some percentages of its value.
func scaled(d *document, f variation.Field, percents ...int64) (all []*Suspect) {
	const largest = 1 << 42 // Larger amounts could overflow.
	amount, err := resource.ParseQuantity(scalar(f.Value))
	if err != nil || amount.Sign() <= 0 || amount.CmpInt64(largest) > 0 {
		return nil
	}
	_, isText := f.Value.(string)
	isQuantity := isText || overlap("resources", f.Path.Keys())
	for _, percent := range percents {
		other := resource.NewMilliQuantity(amount.MilliValue()*percent/100, amount.Format)
		if isQuantity {
			all = append(all, setting(d, f, other.String()))
		} else {
			all = append(all, setting(d, f, float64(other.Value())))
		}
	}
	return all
}

// setting returns the change that gives a field another value.
func setting(d *document, f variation.Field, to variation.Value) *Suspect {
	s, name := editing(d, f.Set(to)), d.nameOf(f.Path)
	s.Without = fmt.Sprintf("with %s: %s", name, scalar(to))
	s.Advice = fmt.Sprintf("set %s of %s to %s", name, refs.Title(d.ref), scalar(to))
	return s
}

// startupProbe returns the change that gives a container five minutes before its livenessProbe begins.
func startupProbe(d *document, liveness variation.Field) []*Suspect {
	startup := variation.Field{Path: liveness.Path[:len(liveness.Path)-1].Below("startupProbe")}
	if variation.Get(d.root().Value, startup.Path) != nil {
		return nil
	}
	probe := variation.Tree{"periodSeconds": 5.0, "failureThreshold": 60.0}
	for _, handler := range []string{"httpGet", "tcpSocket", "exec", "grpc"} {
		if value := liveness.At(handler).Value; value != nil {
			probe[handler] = value
		}
	}
	s := editing(d, startup.Set(probe))
	s.Without = "with a startupProbe"
	s.Advice = fmt.Sprintf("copy the %s of %s to a startupProbe with periodSeconds: 5 and failureThreshold: 60",
		d.nameOf(liveness.Path), refs.Title(d.ref))
	return []*Suspect{s}
}

// ofPatches returns changes from the drill's catalogue.
func ofPatches(d *document, proposed []patches.Patch) (all []*Suspect) {
	for _, p := range proposed {
		all = append(all, &Suspect{
			Variation: variation.Variation{Rewrites: []variation.Rewrite{{Apply: p.Rewrite}}},
			Step:      d.step, Object: d.ref, Field: shortKeys(variation.Path{}.Below(strings.Split(p.Field, ".")...)),
			Without: "if you " + p.Text, Advice: fmt.Sprintf("for %s, %s", refs.Title(d.ref), p.Text), Caveat: p.Caveat, ID: p.YAML(),
		})
	}
	return all
}
