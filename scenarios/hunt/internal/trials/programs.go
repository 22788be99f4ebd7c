package trials

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
)

// Programs is what has happened to the built servers and clients of a run.
type Programs struct {
	// Satisfied and Unsatisfied name the assertions that need to be true only sometimes.
	Satisfied   []string `json:"satisfied,omitempty"`
	Unsatisfied []string `json:"unsatisfied,omitempty"`
	// Down are the nodes whose servers had ended, and had not sent anything again, when the first client failed.
	Down []string `json:"down,omitempty"`
	// LostClient says that a client of a server was ended, and that no later one took its place.
	LostClient bool `json:"lostClient,omitempty"`
	// Unfinished says that a client gave no verdict, for any reason.
	Unfinished bool `json:"unfinished,omitempty"`
	// LostSyncedData says that a pod was deleted with an emptyDir that had synced files.
	LostSyncedData bool `json:"lostSyncedData,omitempty"`
}

func programsOf(run *scenarios.Execution, report *reports.Report) (p Programs) {
	var servers, clients []cluster.ProgramStart
	for _, s := range cluster.ProgramStarts(run.Cluster()) {
		if s.IsClient && !s.IsController {
			clients = append(clients, s)
		} else if !s.IsController {
			servers = append(servers, s)
		}
	}
	p.readAssertions(report)
	p.Unfinished = slices.ContainsFunc(report.NoteValues, func(n reports.Note) bool { return n.Code == reports.CodeProgramUnfinished })
	p.LostSyncedData = slices.ContainsFunc(servers, func(s cluster.ProgramStart) bool { return hasLostSyncedData(run.Cluster(), &s) })
	wasEnded := func(s cluster.ProgramStart) bool { return !s.Running && (s.Exit == nil || s.Terminated) }
	p.LostClient = p.Unfinished && len(servers) > 0 && slices.ContainsFunc(clients, wasEnded)
	failed := slices.DeleteFunc(clients, func(s cluster.ProgramStart) bool { return s.ExitCode == 0 || wasEnded(s) })
	if len(failed) > 0 {
		first := slices.MinFunc(failed, func(a, b cluster.ProgramStart) int { return cmp.Compare(a.Ended, b.Ended) })
		p.Down = nodesDownAt(run, servers, surveys.LifeOf(&first, run).To)
	}
	return p
}

func (p *Programs) readAssertions(report *reports.Report) {
	for i := range report.Controllers {
		c := &report.Controllers[i]
		for _, a := range c.Assertions {
			switch name := c.Image + ": " + a.Message; {
			case a.Kind != "Sometimes" && a.Kind != "Reachable":
			case a.Satisfied:
				p.Satisfied = append(p.Satisfied, name)
			default:
				p.Unsatisfied = append(p.Unsatisfied, name)
			}
		}
	}
}

// nodesDownAt returns the value of Programs.Down.
func nodesDownAt(run *scenarios.Execution, servers []cluster.ProgramStart, at time.Duration) (nodes []string) {
	var down []*cluster.ProgramStart
	for i := range servers {
		s := &servers[i]
		life := surveys.LifeOf(s, run)
		if life.From > at {
			break
		}
		before := slices.IndexFunc(down, func(other *cluster.ProgramStart) bool { return replaces(s, other) })
		if before >= 0 {
			down = slices.Delete(down, before, before+1)
		}
		if life.To <= at || before >= 0 && !hasSentWithin(s, at-life.From) {
			down = append(down, s)
		}
	}
	for _, s := range down {
		nodes = append(nodes, s.Node)
	}
	return nodes
}

// replaces reports whether a start is in the pod of an earlier one, or in a pod that was created after that had begun.
func replaces(s, earlier *cluster.ProgramStart) bool {
	isSuccessor := earlier.Terminated && s.Object.CreationTimestamp.After(earlier.Object.CreationTimestamp.Time)
	return s.Container == earlier.Container && (s.Pod == earlier.Pod || isSuccessor)
}

func hasSentWithin(s *cluster.ProgramStart, age time.Duration) bool {
	return slices.ContainsFunc(s.Sent, func(t cluster.ProgramTraffic) bool {
		first := slices.IndexFunc(t.BySecond, func(messages int32) bool { return messages > 0 })
		return time.Duration(first)*time.Second <= age
	})
}

func hasLostSyncedData(c *cluster.Cluster, s *cluster.ProgramStart) bool {
	if pod, exists := c.Store().Get(api.Pods, s.Pod); exists && pod.GetUID() == s.Object.UID {
		return false
	}
	spec := &s.Object.Spec
	for _, container := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, m := range container.VolumeMounts {
			isEmptyDir := func(v corev1.Volume) bool { return v.Name == m.Name && v.EmptyDir != nil }
			isInside := func(sync cluster.ProgramSync) bool {
				return strings.HasPrefix(sync.Path, strings.TrimSuffix(m.MountPath, "/")+"/")
			}
			if container.Name == s.Container && slices.ContainsFunc(spec.Volumes, isEmptyDir) && slices.ContainsFunc(s.Syncs, isInside) {
				return true
			}
		}
	}
	return false
}
