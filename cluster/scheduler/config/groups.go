package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	configv1 "k8s.io/kube-scheduler/config/v1"
	"sigs.k8s.io/yaml"
)

// checkGroupPoints refuses plugins at the extension points for whole pod groups.
func checkGroupPoints(p *configv1.Plugins, o Options) error {
	if s := p.PodGroupPostFilter; o.minor() < 37 && len(s.Enabled)+len(s.Disabled) > 0 {
		return fmt.Errorf("there is no extension point podGroupPostFilter in Kubernetes v1.%d", o.minor())
	}
	return errors.Join(
		checkUnused(set{"placementGenerate", p.PlacementGenerate}, "placements of pod groups are"),
		checkUnused(set{"placementScore", p.PlacementScore}, "placements of pod groups are"),
		checkUnused(set{"podGroupPostFilter", p.PodGroupPostFilter}, "preemption for pod groups is"),
	)
}

func checkUnused(s set, feature string) error {
	if len(s.Enabled) == 0 {
		return nil
	}
	return fmt.Errorf("%s plugin %q: %s not simulated", s.point, s.Enabled[0].Name, feature)
}

// checkFieldsOfVersion38 takes the error of decoding a file, and judges the fields that v1.38 adds, which the Go types lack.
func checkFieldsOfVersion38(data []byte, decoding error) error {
	strict, ok := runtime.AsStrictDecodingError(decoding)
	if !ok {
		return decoding
	}
	if strings.Contains(decoding.Error(), `percentageOfPlacementsToScore"`) {
		return errors.New("percentageOfPlacementsToScore needs the feature gate TopologyAwareWorkloadScheduling, which is not simulated")
	}
	isKnown := func(err error) bool { return strings.HasSuffix(err.Error(), `.plugins.placementFeasible"`) }
	if others := slices.DeleteFunc(slices.Clone(strict.Errors()), isKnown); len(others) > 0 {
		return runtime.NewStrictDecodingError(others)
	}
	var file struct {
		Profiles []struct {
			Plugins struct{ PlacementFeasible configv1.PluginSet }
		}
	}
	errs := []error{yaml.Unmarshal(data, &file)}
	for _, p := range file.Profiles {
		errs = append(errs, checkUnused(set{"placementFeasible", p.Plugins.PlacementFeasible}, "placements of pod groups are"))
	}
	return errors.Join(errs...)
}
