package plans

import (
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
)

// ServiceFaultKinds are the faults of built servers and clients. Seeds take them in this order.
var ServiceFaultKinds = []FaultKind{
	{"power loss at a sync", OneNode, onService, second, 8 * second, atSync(fault.ProgramPowerLoss, oneServer), nil},
	{"kill of all servers", AllServers, onService, 0, 0, atOnce(fault.ProgramKill, allReplicas), nil},
	{"server pause", OneNode, onService, second / 2, 16 * second, atOnce(fault.ProgramPause, oneServer), nil},
	{"server kill at a sync", OneNode, onService, 0, 0, atSync(fault.ProgramKill, oneServer), nil},
	{"server partition", OneNode, onService, 2 * second, 32 * second, serverPartition, nil},
	lockDelays,
	{"power loss of all servers", AllServers, onService, second, 8 * second, atOnce(fault.ProgramPowerLoss, allReplicas), nil},
	{ProgramFailpoint, OneNode, onService, 2 * second, 32 * second, programFailpoint, nil},
	{slowSyncs, OneNode, onService, 2 * second, 32 * second, slowSync, nil},
	{"kill of all servers at a sync", AllServers, onService, 0, 0, atSync(fault.ProgramKill, allReplicas), nil},
	{serverKill, OneNode, onService, 0, 0, atOnce(fault.ProgramKill, oneServer), nil},
	{"power loss of all servers at a sync", AllServers, onService, second, 8 * second, atSync(fault.ProgramPowerLoss, allReplicas), nil},
	{powerLoss, OneNode, onService, second, 8 * second, atOnce(fault.ProgramPowerLoss, oneServer), nil},
}

// ProgramFailpoint is the kind that arms a failpoint of a built program.
const ProgramFailpoint = "program failpoint"

const serverKill, powerLoss, slowSyncs = "server kill", "power loss", "slow sync"

var lockDelays = FaultKind{"delays at locks", Nothing, onService, 4 * second, 8 * second, delayLocks, nil}

// IsOfService reports whether a kind is one of ServiceFaultKinds.
func IsOfService(kind string) bool {
	return slices.ContainsFunc(ServiceFaultKinds, func(k FaultKind) bool { return k.Name == kind })
}

// victims returns the programs that a fault hits. There are none if it does not apply.
type victims func(*DrawnFault) []surveys.Program

func oneServer(f *DrawnFault) []surveys.Program {
	if f.program == nil || f.program.IsClient {
		return nil
	}
	return []surveys.Program{*f.program}
}

// allReplicas returns the servers with the image and the namespace of the fault's program, if there are several.
func allReplicas(f *DrawnFault) []surveys.Program {
	if oneServer(f) == nil {
		return nil
	}
	all := slices.DeleteFunc(f.Ground.Services.ServersAt(f.at), func(p surveys.Program) bool {
		return p.Image != f.program.Image || p.Pod.Namespace != f.program.Pod.Namespace
	})
	if len(all) < 2 {
		return nil
	}
	return all
}

// selectorOf selects the pods of some programs of one namespace. It avoids generated names, which change with the seed.
func selectorOf(programs []surveys.Program) fault.Selector {
	first := programs[0].Pod
	shared := maps.Clone(first.Labels)
	delete(shared, appsv1.DefaultDeploymentUniqueLabelKey)
	var names, nodes []string
	for _, p := range programs {
		names = append(names, p.Pod.Name)
		nodes = append(nodes, p.Node)
		maps.DeleteFunc(shared, func(key, value string) bool { return p.Pod.Labels[key] != value })
	}
	slices.Sort(names)
	slices.Sort(nodes)
	if first.GenerateName == "" || first.Labels[appsv1.StatefulSetPodNameLabel] != "" || len(shared) == 0 {
		return fault.Selector{Pods: map[string][]string{first.Namespace: names}}
	}
	return fault.Selector{Namespaces: []string{first.Namespace}, LabelSelectors: shared, Nodes: slices.Compact(nodes)}
}

// syncHorizon is how long a fault waits for a sync at most.
const syncHorizon = 20 * second

// programChaos returns nil if there is no victim. A loss of power spares the nodes of clients, whose verdicts would be lost.
func programChaos(f *DrawnFault, action string, hit []surveys.Program) *fault.ProgramChaos {
	soon := timeline.Span{From: f.at, To: f.at + syncHorizon}
	hit = slices.DeleteFunc(hit, func(p surveys.Program) bool {
		return action == fault.ProgramPowerLoss && f.Ground.Services.HasClientOn(p.Node, soon)
	})
	if len(hit) == 0 {
		return nil
	}
	return &fault.ProgramChaos{Action: action, Mode: "all", Selector: selectorOf(hit), Duration: f.Lasts}
}

func atOnce(action string, of victims) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		if c := programChaos(f, action, of(f)); c != nil {
			return c
		}
		return nil
	}
}

func atSync(action string, of victims) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		c := programChaos(f, action, of(f))
		if c == nil {
			return nil
		}
		if c.At = drawTrigger(f); c.At == nil {
			return nil
		}
		return c
	}
}

// nearSyncs is among how many of the next syncs of a site one is hit.
const nearSyncs = 8

// drawTrigger chooses one of the program's next syncs and renames, or returns nil. In half of the draws, all sites are equally likely.
// So the rare ones are hit too, such as those of a snapshot.
func drawTrigger(f *DrawnFault) *fault.Trigger {
	within := min(syncHorizon, max(f.Ground.Services.End()-f.at, 0).Truncate(second)+second)
	var sites []surveys.SyncSite
	counts := map[surveys.SyncSite]int{}
	byFrequency := f.Chance("by frequency", 50)
	for _, s := range f.program.Syncs {
		if s.At < f.at || s.At >= f.at+within {
			continue
		}
		if byFrequency || counts[s.SyncSite] == 0 {
			sites = append(sites, s.SyncSite)
		}
		counts[s.SyncSite]++
	}
	if len(sites) == 0 {
		return nil
	}
	site := Pick(f.Draws, "site", sites...)
	t := &fault.Trigger{
		Moment: Pick(f.Draws, "moment", fault.DuringSync, fault.DuringSync, fault.AfterSync), Path: site.Pattern,
		Count: 1 + f.Below("count", min(counts[site], nearSyncs)), Within: format.Duration(syncHorizon),
	}
	if site.Rename {
		t.Moment = fault.AfterRename
	}
	return t
}

// serverPartition cuts a server off from all pods, or only from its peers. Clients then still reach it.
func serverPartition(f *DrawnFault) fault.Spec {
	server := oneServer(f)
	if server == nil {
		return nil
	}
	c := &fault.NetworkChaos{Action: "partition", Direction: "both", Mode: "all", Selector: selectorOf(server), Duration: f.Lasts}
	peers := slices.DeleteFunc(allReplicas(f), func(p surveys.Program) bool { return p.Pod.UID == f.program.Pod.UID })
	if len(peers) > 0 && f.Chance("only peers", 75) {
		if f.Chance("one peer", 20) {
			peers = []surveys.Program{Pick(f.Draws, "peer", peers...)}
		}
		c.Target = &fault.Target{Mode: "all", Selector: selectorOf(peers)}
	}
	return c
}

// slowSync delays the syncs of a server, or stalls them for as long as it lasts.
func slowSync(f *DrawnFault) fault.Spec {
	server := oneServer(f)
	if server == nil || len(f.program.Syncs) == 0 || len(f.program.Mounts) == 0 {
		return nil
	}
	delay := format.Duration(f.doubling("delay", 20*time.Millisecond, 2*second))
	return &fault.IOChaos{
		Action: "latency", Methods: []string{"fsync"}, Mode: "all", Selector: selectorOf(server), Duration: f.Lasts,
		ContainerNames: []string{f.program.Container}, VolumePath: Pick(f.Draws, "volume", f.program.Mounts...),
		Delay: Pick(f.Draws, "stalls", delay, f.Lasts),
	}
}

// delayLocks draws many short delays, or few long ones. So the program is slowed down by about as much.
func delayLocks(f *DrawnFault) fault.Spec {
	if f.program == nil {
		return nil
	}
	percent := Pick(f.Draws, "percent", 25, 25, 5)
	delay := 400 * time.Millisecond / time.Duration(percent)
	return &fault.ControllerChaos{
		Action: "delay-locks", Image: f.program.Image, Percent: percent, Delay: format.Duration(delay), Duration: f.Lasts,
	}
}

func programFailpoint(f *DrawnFault) fault.Spec {
	if f.program == nil {
		return nil
	}
	sites := slices.DeleteFunc(slices.Clone(f.program.Failpoints), func(s containers.ProgramFailpoint) bool {
		return s.Name == "" || s.Ends && f.program.IsClient
	})
	reached := slices.DeleteFunc(slices.Clone(sites), func(s containers.ProgramFailpoint) bool { return s.Evaluations == 0 })
	if len(reached) > 0 && f.Chance("reached", 80) { // Other faults may lead to the other sites.
		sites = reached
	}
	if len(sites) == 0 {
		return nil
	}
	site := Pick(f.Draws, "site", sites...)
	c := programChaos(f, fault.ProgramFailpoint, []surveys.Program{*f.program})
	c.Failpoint = site.Name
	c.Terms = drawTerms(f, &site)
	return c
}

// drawTerms returns a value only if the site's source shows which type it expects.
func drawTerms(f *DrawnFault, site *containers.ProgramFailpoint) string {
	terms := []string{fmt.Sprintf("3*sleep(%d)", f.doubling("sleep", 10*time.Millisecond, 2*second).Milliseconds())}
	if !f.program.IsClient {
		terms = append(terms, "1*panic")
	}
	isChecker := f.program.IsClient && len(f.Ground.Services.Servers) > 0 // Its own error would say nothing about the servers.
	if value, known := exampleValues[string(site.Value)]; known && !isChecker {
		terms = append(terms, "1*return("+value+")", "return("+value+")", "return("+value+")")
	}
	return Pick(f.Draws, "terms", terms...)
}

// exampleValues has a value for each type that a failpoint can expect.
var exampleValues = map[string]string{"none": "true", "bool": "true", "int": "1", "string": `"injected"`}
