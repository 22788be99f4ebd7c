package trials

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/podsockets"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
)

// Services is what has happened to the built servers and clients of a run.
type Services struct {
	// Satisfied and Unsatisfied name the assertions that need to be true only sometimes.
	Satisfied   []string `json:"satisfied,omitempty"`
	Unsatisfied []string `json:"unsatisfied,omitempty"`
	// Nodes are those of the servers.
	Nodes []string `json:"nodes,omitempty"`
	// Failures are those of clients.
	Failures []ClientFailure `json:"failures,omitempty"`
	// ClientLostAt is when a client of a server was ended without a later one taking its place, or 0.
	ClientLostAt time.Duration `json:"clientLostAt,omitempty"`
	// Crashing describes a server that keeps exiting at the end of the run, or is empty.
	Crashing string `json:"crashing,omitempty"`
	// Unfinished says that a client gave no verdict, for any reason.
	Unfinished bool `json:"unfinished,omitempty"`
	// Waiting is the last part of the run, in which a client and all servers were running. It is zero if the run ended otherwise.
	Waiting timeline.Span `json:"waiting,omitzero"`
	// LostSyncedData says that the pod of a server that keeps its data in an emptyDir was deleted before the first finding.
	LostSyncedData bool `json:"lostSyncedData,omitempty"`
}

// ClientFailure is an exit of a client with a code other than 0.
type ClientFailure struct {
	At time.Duration `json:"at"`
	// Down are the nodes whose servers had ended then, or had just restarted and not sent anything yet.
	Down []string `json:"down,omitempty"`
}

// LeastDown returns the lowest number of servers that were down at a client's failure, or 0 if no client has failed.
func (p *Services) LeastDown() int {
	if len(p.Failures) == 0 {
		return 0
	}
	return len(slices.MinFunc(p.Failures, func(a, b ClientFailure) int { return cmp.Compare(len(a.Down), len(b.Down)) }).Down)
}

// longestStart is for how long a server that is silent after its restart counts as down.
const longestStart = 30 * time.Second

func servicesOf(run *scenarios.Execution, report *reports.Report) (p Services) {
	var servers, clients []containers.ProgramStart
	for _, s := range run.Cluster().Containers().ProgramStarts() {
		if s.IsClient && !s.IsController {
			clients = append(clients, s)
		} else if !s.IsController {
			servers = append(servers, s)
			p.Nodes = append(p.Nodes, s.Node)
		}
	}
	p.readAssertions(report)
	p.Unfinished = surveys.HasUnfinishedClient(report)
	if lead := report.Lead(); lead != nil {
		p.LostSyncedData = slices.ContainsFunc(servers, func(s containers.ProgramStart) bool {
			endedBefore := surveys.LifeOf(&s, run).To.Seconds() < api.Deref(lead.At, run.Now().Seconds())
			return endedBefore && currentPod(run.Cluster(), &s) == nil && keepsDataInEmptyDir(&s)
		})
	}
	wasEnded := func(s containers.ProgramStart) bool { return !s.Running && (s.Exit == nil || s.Terminated) }
	isLost := func(s containers.ProgramStart) bool { // The end of the run ends all programs, but leaves their pods as they are.
		pod := currentPod(run.Cluster(), &s)
		return wasEnded(s) && (pod == nil || pod.Status.Phase == corev1.PodFailed)
	}
	for _, s := range latestStarts(clients) {
		if p.Unfinished && len(servers) > 0 && isLost(s) {
			p.ClientLostAt = min(cmp.Or(p.ClientLostAt, timeline.Never), surveys.LifeOf(&s, run).To)
		}
	}
	p.Crashing = crashingServer(run.Cluster(), servers)
	p.Waiting = lastWait(run, servers, clients)
	for _, s := range clients {
		if at := surveys.LifeOf(&s, run).To; s.ExitCode != 0 && !wasEnded(s) {
			p.Failures = append(p.Failures, ClientFailure{At: at, Down: nodesDownAt(run, servers, at)})
		}
	}
	return p
}

func (p *Services) readAssertions(report *reports.Report) {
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

// nodesDownAt returns the value of ClientFailure.Down.
func nodesDownAt(run *scenarios.Execution, servers []containers.ProgramStart, at time.Duration) (nodes []string) {
	var down []*containers.ProgramStart
	for i := range servers {
		s := &servers[i]
		life := surveys.LifeOf(s, run)
		if life.From > at {
			break
		}
		before := slices.IndexFunc(down, func(other *containers.ProgramStart) bool { return replaces(s, other) })
		if before >= 0 {
			down = slices.Delete(down, before, before+1)
		}
		if life.To <= at || before >= 0 && at-life.From < longestStart && !hasSentWithin(s, at-life.From) {
			down = append(down, s)
		}
	}
	for _, s := range down {
		nodes = append(nodes, s.Node)
	}
	return nodes
}

// replaces reports whether a start is in the pod of an earlier one, or in a pod that was created after that had begun.
func replaces(s, earlier *containers.ProgramStart) bool {
	isSuccessor := earlier.Terminated && s.Object.CreationTimestamp.After(earlier.Object.CreationTimestamp.Time)
	return s.Container == earlier.Container && (s.Pod == earlier.Pod || isSuccessor)
}

func hasSentWithin(s *containers.ProgramStart, age time.Duration) bool {
	return slices.ContainsFunc(s.Sent, func(t podsockets.Traffic) bool {
		first := slices.IndexFunc(t.BySecond, func(messages int32) bool { return messages > 0 })
		return time.Duration(first)*time.Second <= age
	})
}

// temporaryFolders are those whose files a program must not expect to find again.
var temporaryFolders = []string{"/tmp", "/var/tmp", "/run", "/var/run", "/var/cache"}

// keepsDataInEmptyDir reports whether a start has synced files in an emptyDir, and cannot write to a claim.
// Beside a claim, or as a temporary folder, an emptyDir is for temporary files, whose loss a server must survive.
func keepsDataInEmptyDir(s *containers.ProgramStart) (hasSynced bool) {
	spec := &s.Object.Spec
	volumes := map[string]corev1.Volume{}
	for _, v := range spec.Volumes {
		volumes[v.Name] = v
	}
	for _, container := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, m := range container.VolumeMounts {
			isInside := func(sync containers.ProgramSync) bool {
				return !sync.Rename && strings.HasPrefix(sync.Path, strings.TrimSuffix(m.MountPath, "/")+"/")
			}
			switch v := volumes[m.Name]; {
			case container.Name != s.Container || m.ReadOnly:
			case v.PersistentVolumeClaim != nil:
				return false
			case slices.Contains(temporaryFolders, path.Clean(m.MountPath)):
			case v.EmptyDir != nil && slices.ContainsFunc(s.Syncs, isInside):
				hasSynced = true
			}
		}
	}
	return hasSynced
}

// lastWait returns the value of Services.Waiting.
func lastWait(run *scenarios.Execution, servers, clients []containers.ProgramStart) timeline.Span {
	end := run.Now() - time.Second // The end of the run ends all programs.
	i := slices.IndexFunc(clients, func(s containers.ProgramStart) bool { return surveys.LifeOf(&s, run).To > end })
	if i < 0 || len(servers) == 0 || len(nodesDownAt(run, servers, end)) > 0 {
		return timeline.Span{}
	}
	client := surveys.LifeOf(&clients[i], run)
	lastServer := surveys.LifeOf(&servers[len(servers)-1], run)
	return timeline.Span{From: max(client.From, lastServer.From), To: end}
}

// currentPod returns nil if the pod of a start has been deleted.
func currentPod(c *cluster.Cluster, s *containers.ProgramStart) *corev1.Pod {
	if pod, exists := c.Store().Get(api.Pods, s.Pod); exists && pod.GetUID() == s.Object.UID {
		return pod.(*corev1.Pod)
	}
	return nil
}

// latestStarts leaves out the clients that their pod or their Job has started again.
func latestStarts(clients []containers.ProgramStart) (latest []containers.ProgramStart) {
	seen := map[[3]string]bool{}
	for _, s := range slices.Backward(clients) {
		key := [3]string{s.Object.Namespace, cmp.Or(s.Object.GenerateName, s.Object.Name), s.Container}
		if !seen[key] {
			seen[key] = true
			latest = append(latest, s)
		}
	}
	return latest
}

// crashLoop is the number of exits in a row after which the kubelet has waited for five minutes, which is longer than faults last.
const crashLoop = 7

// crashingServer returns the value of Services.Crashing.
func crashingServer(c *cluster.Cluster, servers []containers.ProgramStart) string {
	exits := map[[2]string]int{}
	for _, s := range servers {
		key := [2]string{s.Pod, s.Container}
		exits[key]++
		if s.Exit == nil || s.Terminated {
			exits[key] = 0
		}
	}
	for _, s := range slices.Backward(servers) {
		if exits[[2]string{s.Pod, s.Container}] >= crashLoop && s.Exit != nil && currentPod(c, &s) != nil {
			return fmt.Sprintf("program %s in pod %s keeps exiting with code %d: %s", s.Controller, s.Pod, s.Exit.Code, s.Exit.Message)
		}
	}
	return ""
}
