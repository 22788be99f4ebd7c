package surveys

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/sim"
)

// Services is what the run without faults shows of built servers and their clients.
type Services struct {
	// Seed is that of the run. If the run has failed, the other fields are those of the first run.
	Seed   uint64
	Failed bool
	// Unfinished says that a client gave no verdict even without faults.
	Unfinished bool
	// Servers are sorted by the messages that they sent to their peers. The first is probably a leader.
	Servers []Program
	// Clients are meant to finish.
	Clients []Program
	// Work has the times in which clients ran or steps sent requests. It is never empty.
	Work []timeline.Span
	// HasAssertions says that a program uses Antithesis' SDK.
	HasAssertions bool
}

// Program is one start of a built program.
type Program struct {
	Image, Container, Node string
	Pod                    *corev1.Pod
	IsClient               bool
	Ran                    timeline.Span
	Mounts                 []string
	Syncs                  []Sync
	Failpoints             []containers.ProgramFailpoint
	toPeers                int64
}

// Sync is a sync or a rename on a volume.
type Sync struct {
	SyncSite
	At time.Duration
}

// SyncSite is equal for operations that probably come from one line of code.
type SyncSite struct {
	// Pattern is the path, with * in place of each word that has a digit.
	Pattern string
	Rename  bool
}

var wordWithDigit = regexp.MustCompile(`\w*\d\w*`)

// shortestWork is the time in which servers get faults if nothing calls them.
const shortestWork = 30 * time.Second

// findBuiltServices sets Services if the run has built servers or clients. A controller counts as a server only if it has failpoints.
func (g *Facts) findBuiltServices(run *scenarios.Execution, report *reports.Report) {
	s := &Services{Seed: report.Seed, Unfinished: HasUnfinishedClient(report), Work: timesOfRequests(report)}
	starts := run.Cluster().Containers().ProgramStarts()
	for i := range starts {
		switch start := &starts[i]; {
		case start.IsController && len(start.Failpoints) == 0:
		case start.IsClient:
			client := programOf(start, starts, run)
			s.Clients = append(s.Clients, client)
			s.Work = append(s.Work, timeline.Span{From: client.Ran.From, To: min(client.Ran.To, run.Now())})
		default:
			s.Servers = append(s.Servers, programOf(start, starts, run))
		}
	}
	if len(s.Servers)+len(s.Clients) == 0 {
		return
	}
	if len(s.Work) == 0 {
		began := s.Servers[0].Ran.From
		s.Work = []timeline.Span{{From: began, To: max(g.Steps, began+shortestWork)}}
	}
	slices.SortStableFunc(s.Servers, func(a, b Program) int { return cmp.Compare(b.toPeers, a.toPeers) })
	s.HasAssertions = slices.ContainsFunc(report.Controllers, func(c reports.Controller) bool { return len(c.Assertions) > 0 })
	g.Services = s
}

func programOf(start *containers.ProgramStart, all []containers.ProgramStart, run *scenarios.Execution) Program {
	p := Program{
		Image: start.Controller, Container: start.Container, Node: start.Node, Pod: start.Object, Ran: LifeOf(start, run),
		IsClient: start.IsClient, Mounts: start.Mounts, Failpoints: start.Failpoints,
	}
	for _, s := range start.Syncs {
		site := SyncSite{Pattern: wordWithDigit.ReplaceAllString(s.Path, "*"), Rename: s.Rename}
		p.Syncs = append(p.Syncs, Sync{SyncSite: site, At: sinceFirstStep(run, s.At)})
	}
	for _, sent := range start.Sent {
		isPeer := func(other containers.ProgramStart) bool {
			return other.Pod == sent.To && other.Controller == start.Controller
		}
		if slices.ContainsFunc(all, isPeer) {
			p.toPeers += sent.Messages
		}
	}
	return p
}

// LifeOf returns when a start ran. It has no end if the program still runs.
func LifeOf(start *containers.ProgramStart, run *scenarios.Execution) timeline.Span {
	life := timeline.Span{From: sinceFirstStep(run, start.Began), To: timeline.Never}
	if !start.Running {
		life.To = sinceFirstStep(run, start.Ended)
	}
	return life
}

func sinceFirstStep(run *scenarios.Execution, at sim.Time) time.Duration {
	return max(run.Now()-run.Simulation().Now().Sub(at), 0)
}

func timesOfRequests(report *reports.Report) (all []timeline.Span) {
	for _, t := range report.Traffic {
		for i := range report.Timeline {
			if step := &report.Timeline[i]; step.ID == t.Step && step.Started != nil {
				all = append(all, timeline.Span{From: timeline.Seconds(*step.Started), To: timeline.Seconds(*step.Started + t.Lasted)})
			}
		}
	}
	return all
}

// IsAboutServices reports whether built servers or clients run, but no real controller.
func (g *Facts) IsAboutServices() bool {
	return g.Services != nil && g.Controllers.Plain && len(g.Replaced) == 0 && len(g.Scenario.Spec.Bugs) == 0
}

// End returns when the last work ends.
func (s *Services) End() (end time.Duration) {
	for _, w := range s.Work {
		end = max(end, w.To)
	}
	return end
}

// ServersAt returns the servers that ran at a time.
func (s *Services) ServersAt(at time.Duration) []Program {
	return slices.DeleteFunc(slices.Clone(s.Servers), func(p Program) bool { return !p.Ran.Contains(at) })
}

// Nodes returns those of the servers.
func (s *Services) Nodes() (nodes []string) {
	for i := range s.Servers {
		nodes = append(nodes, s.Servers[i].Node)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// HasClientOn reports whether a client ran on a node at some moment of a span.
func (s *Services) HasClientOn(node string, during timeline.Span) bool {
	return slices.ContainsFunc(s.Clients, func(p Program) bool { return p.Node == node && p.Ran.Overlaps(during) })
}

// Has reports whether an image is that of a server or a client. s may be nil.
func (s *Services) Has(image string) bool {
	return s != nil && slices.ContainsFunc(slices.Concat(s.Servers, s.Clients), func(p Program) bool { return p.Image == image })
}

// HasUnfinishedClient reports whether a client was stopped, or still ran at the end.
func HasUnfinishedClient(report *reports.Report) bool {
	return slices.ContainsFunc(report.NoteValues, func(n reports.Note) bool { return n.Code == reports.CodeProgramUnfinished })
}

// LongestWork returns the length of the longest span of Work.
func (s *Services) LongestWork() (longest time.Duration) {
	for _, w := range s.Work {
		longest = max(longest, w.To-w.From)
	}
	return longest
}
