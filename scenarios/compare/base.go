package compare

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
)

// over returns the candidate with everything that it does not name taken from a base. Its hash stays the same.
func (r *resolved) over(base config.Base) (*resolved, error) {
	merged := *r
	var err error
	if merged.config, err = r.config.Over(base); err != nil {
		return nil, fmt.Errorf("scheduler %s, together with the cluster's own settings: %w", r.name, err)
	}
	return &merged, nil
}

// base returns what the candidates inherit from a scenario.
func (s *Clusters) base(scenario *scenarios.Scenario) config.Base {
	b := config.Base{Configuration: s.scheduling[scenario.Metadata.Name].Scheduler}
	if s.options.defaultTies {
		b.Ties = scenario.Spec.Cluster.Scheduler.Ties
	}
	return b
}

// ties describes the rules for nodes with equal scores.
func (s *Clusters) ties() string {
	text := clusterTies[s.options.Ties]
	for _, scenario := range s.scenarios {
		if own := s.base(scenario).Ties; text != "" && own != "" && own != s.options.Ties {
			text += ", but in " + scenario.Metadata.Name + " " + clusterTies[own]
		}
	}
	return text
}

// The codes of the notes about what a candidate has without naming it.
const (
	codeInherited     reports.Code = "configuration-inherited"
	codeGPUShareAdded reports.Code = "gpushare-added"
)

var errUnseenGPUs = errors.New("a pod asks for GPUs that the scheduler does not see")

// measure runs a cell with a candidate over the scenario's scheduler. It also returns the profiles for which pods asked.
// Controllers and webhooks can annotate pods, so only the run shows whether GPUShare is needed. It then begins again.
func (s *Clusters) measure(ctx context.Context, c Cell, candidate *resolved, watch *scheduler.Stopwatch) (comparison.Run, map[string]bool, error) {
	scenario := s.scenario(c.Scenario)
	for base := s.base(scenario); ; base.SharedGPUs = true {
		merged, err := candidate.over(base)
		if err != nil {
			return comparison.Run{}, nil, err
		}
		run, used, err := s.simulate(ctx, c, merged, watch)
		if errors.Is(err, errUnseenGPUs) && candidate.isReal() {
			return comparison.Run{}, nil, fmt.Errorf("%s: %w", c, cluster.OnlyModel("sharing GPUs", foreign.Scheduler))
		}
		if errors.Is(err, errUnseenGPUs) && !base.SharedGPUs {
			continue
		}
		if file := scenario.Spec.Cluster.Scheduler.Config; file != "" {
			run.Notes = append(run.Notes, reports.Note{Kind: reports.Remark, Code: codeInherited,
				Message: "each candidate keeps the settings of " + file + " that it does not name, so default stands for that file"})
		}
		if base.SharedGPUs {
			run.Notes = append(run.Notes, reports.Note{Kind: reports.Assumed, Code: codeGPUShareAdded,
				Message: "pods ask for GPUs in annotations or sizes, which kube-scheduler does not see, so the filter GPUShare was added"})
		}
		return run, used, err
	}
}

// onAnnotatedGPUs calls found whenever a pod without a node asks for GPUs with annotations.
func onAnnotatedGPUs(c *cluster.Cluster, found func()) {
	c.Store().OnCommit(func(commit cluster.Commit) {
		for i := range commit.Changes {
			if pod, ok := commit.Changes[i].New.(*corev1.Pod); ok && pod.Spec.NodeName == "" {
				if a := pod.Annotations; a[gpu.AnnotationCount] != "" || a[gpu.AnnotationMilli] != "" || a[gpu.AnnotationModel] != "" {
					found()
				}
			}
		}
	})
}
