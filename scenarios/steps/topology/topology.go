package topology

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/kubelet/stages"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/extender"
	schedulerruntime "github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/amounts"
	"github.com/fauxkube/fauxkube/scenarios/inputs/configs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
)

// Builder builds the cluster of one scenario.
type Builder struct {
	// Programs are the real programs of the control plane.
	Programs foreign.ControlPlane

	scenario  *format.Scenario
	read      func(path string) ([]byte, error)
	resources *api.Table
	stageSets map[string]*stages.Set
	// schedulerSettings are the schedulers' arguments, given what the scenario says of each component.
	schedulerSettings scheduler.Settings
	schedulerGates    map[string]bool
	given             given
	configs           *configs.Reader
	// file is what spec.cluster.clusterConfiguration says, and workers has the nodes of a kind file by the name of their pool.
	file    *configs.Cluster
	workers map[string]configs.Node
	// imported is nil unless the cluster begins with a dump. notes are those about it.
	imported *Imported
	notes    []reports.Note
	types    *karpenter.InstanceTypes
	// costTable is the name of spec.cluster.costTable, and tableRows are its rows.
	costTable string
	tableRows map[string]host.Cost
}

// NewBuilder returns a Builder that reads the scenario's files with read. It adds the kinds that are installed with the cluster
// to resources.
func NewBuilder(s *format.Scenario, read func(path string) ([]byte, error), resources *api.Table) *Builder {
	return &Builder{
		scenario: s, read: read, resources: resources, stageSets: map[string]*stages.Set{}, given: given{},
		configs: configs.NewReader(read), file: &configs.Cluster{}, workers: map[string]configs.Node{},
	}
}

// AddedPool returns a pool that a step adds to the cluster t.
func (b *Builder) AddedPool(t *cluster.Topology, n *format.NodePool) (cluster.NodePool, error) {
	pool, err := b.nodePool(n)
	if err == nil {
		err = b.blame(t.CheckPool(pool))
	}
	return pool, err
}

// Topology turns the file's description of a cluster into the cluster's own. traffic says whether steps send requests.
func (b *Builder) Topology(traffic bool) (cluster.Topology, error) {
	c := &b.scenario.Spec.Cluster
	traffic = traffic || answersHTTP(c.Images) || slices.ContainsFunc(c.Applications, ConnectsUnasked)
	t := cluster.Topology{
		ControlPlane: cluster.ControlPlane{
			APIServers: c.ControlPlane.APIServers, EtcdMembers: c.ControlPlane.Etcd, Zones: c.ControlPlane.Zones, Cores: c.ControlPlane.CPU,
		},
		DNS:     !c.DNS.Disabled && traffic,
		Network: network.Config{SameZone: latency(c.Network.SameZone), BetweenZones: latency(c.Network.CrossZone), BetweenRegions: latency(c.Network.CrossRegion)},
	}
	var problems []error
	note := func(field string, err error) {
		if err != nil {
			problems = append(problems, b.placed(field, err))
		}
	}
	var err error
	t.ControlPlane.Headless = c.ControlPlane.External
	refused := errors.Join(b.readClusterFile(&t), b.components(&t))
	note("spec.cluster.clusterConfiguration", refused)
	if t.APIServer != nil {
		t.APIServer.PodSecurity, err = podSecurity(c.ControlPlane.PodSecurity)
		note("spec.cluster.controlPlane.podSecurity", err)
	}
	t.AllowedSysctls = c.AllowedSysctls
	t.CSIDrivers, err = csiDrivers(c.CSIDrivers)
	note("spec.cluster.csiDrivers", err)
	note("spec.cluster.controlPlane.kubeletConfiguration", b.controlPlaneNodes(&c.ControlPlane, &t.ControlPlane))
	t.Images, err = images(c.Images)
	note("spec.cluster.images", err)
	b.network(&t, traffic, note)
	t.CostScale = cluster.CostScaleOf(c.CostScale)
	t.Costs, err = costs(c.Costs)
	note("spec.cluster.costs", err)
	note("spec.cluster.costTable", b.addCostTable(&t))
	if refused == nil {
		t.Scheduler, err = b.scheduler(c.Scheduler)
		note("spec.cluster.scheduler", err)
	}
	t.Autoscaler, err = b.autoscaler()
	note("spec.cluster.autoscaler", err)
	for i, e := range c.Scheduler.Extenders {
		service, err := extenderOf(e)
		note(fmt.Sprintf("spec.cluster.scheduler.extenders[%d]", i), err)
		t.Extenders = append(t.Extenders, service)
	}
	pools := c.NodePools
	if b.scenario.Spec.Store != nil {
		storeTopology(b.scenario.Spec.Store, &t)
	} else if b.imported == nil {
		pools, t.FromKind = b.initialPools(), b.file.FromKind
	}
	if len(t.ControlPlane.Zones) == 0 {
		t.ControlPlane.Zones = zonesOf(pools)
	}
	note("spec.cluster.nodePools", checkNodeCount(pools))
	for i := range pools {
		pool, err := b.nodePool(&pools[i])
		note(fmt.Sprintf("spec.cluster.nodePools[%d]", i), err)
		t.NodePools = append(t.NodePools, pool)
	}
	if b.imported != nil {
		note("spec.cluster.from", b.addImported(&t))
	}
	if b.sizeControlPlane(&t); len(problems) == 0 {
		note("spec.cluster", b.blame(t.Check()))
	}
	return t, errors.Join(problems...)
}

// checkNodeCount applies the limit to scenarios that do not come from a file.
func checkNodeCount(pools []format.NodePool) error {
	room := format.MaxNodes
	for i := range pools {
		if pools[i].Count > room {
			return fmt.Errorf("pool %s has %d nodes: want at most %d in all, which is Fauxkube's limit", pools[i].Name, pools[i].Count, format.MaxNodes)
		}
		room -= pools[i].Count
	}
	return nil
}

// placed gives an error the field that it is about, unless it says itself where it comes from.
func (b *Builder) placed(field string, err error) error {
	if at := new(format.Error); errors.As(err, &at) && at.Field != "" {
		return err
	}
	return &format.Error{File: b.scenario.File, Field: field, What: err.Error()}
}

// zonesOf are the zones that pools name. The control plane stands there too: a zone of its own would be one more in which
// spreading constraints want pods, and none can run.
func zonesOf(pools []format.NodePool) []string {
	var zones []string
	for i := range pools {
		for _, zone := range pools[i].Zones {
			if !slices.Contains(zones, zone) {
				zones = append(zones, zone)
			}
		}
	}
	return zones
}

func latency(l format.Latency) sim.Distribution {
	if l.P50 == 0 {
		return nil
	}
	return sim.LogNormal(l.P50.Duration(), max(l.P99, l.P50).Duration())
}

func csiDrivers(given []string) ([]string, error) {
	for i, name := range given {
		if problems := validation.IsDNS1123Subdomain(strings.ToLower(name)); len(problems) > 0 {
			return nil, fmt.Errorf("%q is not the name of a CSI driver: %s", name, problems[0])
		}
		if name == volume.DefaultDriver || slices.Contains(given[:i], name) {
			return nil, fmt.Errorf("the cluster has the driver %s already", name)
		}
	}
	return given, nil
}

func hookOf(h format.Hook) runtime.Hook {
	return runtime.Hook{Takes: h.Takes.Duration(), ExitCode: int32(h.ExitCode)}
}

func images(given map[string]format.Image) (map[string]runtime.Image, error) {
	all := map[string]runtime.Image{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		reference := runtime.Plain(strings.TrimSuffix(name, ":*"))
		if strings.Contains(reference, "*") {
			return nil, fmt.Errorf("%q: only a whole tag may be *, as in shop/web:*", name)
		}
		i := given[name]
		image := runtime.Image{
			Bytes: int64(i.Size), Startup: i.Startup.Duration(), ReadyIn: i.ReadyAfter.Duration(), StopAfter: i.Termination.Duration(),
			RunFor: i.RunFor.Duration(), ExitCode: int32(i.ExitCode), IgnoreSIGTERM: i.IgnoreSigterm, PullError: i.PullError,
			Writes: i.Writes, PostStart: hookOf(i.PostStart), PreStop: hookOf(i.PreStop), Exec: execAnswers(i.Exec), HTTP: httpAnswers(i.HTTP),
			CPU: amounts.Course(i.Usage.CPU), Memory: amounts.Course(i.Usage.Memory), Processes: amounts.Course(i.Usage.Processes),
			WritableLayer: amounts.Course(i.Usage.WritableLayer), Logs: amounts.Course(i.Usage.Logs), Files: amounts.Course(i.Usage.Files),
		}
		image.Work = workOf(i.CPUTime)
		for _, file := range slices.Sorted(maps.Keys(i.Writes)) {
			if !path.IsAbs(file) {
				return nil, fmt.Errorf("%s.writes: %q is not an absolute path", name, file)
			}
		}
		for _, folder := range slices.Sorted(maps.Keys(i.Usage.Volumes)) {
			if !path.IsAbs(folder) {
				return nil, fmt.Errorf("%s.usage.volumes: %q is not an absolute path", name, folder)
			}
			if image.Volumes == nil {
				image.Volumes = map[string]runtime.Course{}
			}
			image.Volumes[folder] = amounts.Course(i.Usage.Volumes[folder])
		}
		for _, probe := range i.FailProbes {
			switch probe {
			case "startup":
				image.FailStartup = true
			case "readiness":
				image.FailReadiness = true
			case "liveness":
				image.FailLiveness = true
			default:
				return nil, fmt.Errorf("%s.failProbes: %q is not one of startup, readiness, liveness", name, probe)
			}
		}
		all[reference] = image
	}
	return all, nil
}

func costs(given map[string]format.CostOverride) (map[string]host.Cost, error) {
	rows := map[string]host.Cost{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		row, err := costOf(given[name], "the scenario")
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		rows[name] = row
	}
	return rows, nil
}

func costOf(c format.CostOverride, source string) (host.Cost, error) {
	row := host.Cost{Fixed: c.Fixed.Duration(), PerUnit: c.PerUnit.Duration(), Source: source}
	switch {
	case c.P50 == 0 && c.P99 > 0:
		return row, errors.New("has a p99 without a p50")
	case c.P50 > 0:
		row.Dist = sim.LogNormal(c.P50.Duration(), c.P99.Duration())
	}
	return row, nil
}

func (b *Builder) nodePool(n *format.NodePool) (cluster.NodePool, error) {
	pool := cluster.NodePool{Name: n.Name, Count: n.Count, Zones: n.Zones, Region: n.Region, Labels: n.Labels, Capacity: corev1.ResourceList{}}
	for name, text := range n.Capacity { //sim:unordered builds another map
		pool.Capacity[corev1.ResourceName(name)] = resource.MustParse(text) // Checked when it was decoded.
	}
	if len(n.Names) > 0 {
		pool.Names = slices.Clone(n.Names[:min(len(n.Names), n.Count)])
		for i := len(pool.Names); i < n.Count; i++ {
			pool.Names = append(pool.Names, fmt.Sprint(n.Name, "-", i))
		}
	}
	for _, taint := range n.Taints {
		pool.Taints = append(pool.Taints, corev1.Taint{Key: taint.Key, Value: taint.Value, Effect: corev1.TaintEffect(taint.Effect)})
	}
	var err error
	if pool.Stages, err = b.stages(n.Kubelet.Stages); err != nil {
		return pool, err
	}
	if pool.DeviceDrivers, err = deviceDrivers(n); err != nil {
		return pool, err
	}
	if err = b.offer(n.Autoscaling, &pool); err != nil {
		return pool, err
	}
	return pool, b.nodeSettings(n, &pool)
}

// scheduler reads the scheduler's configuration; nil is the default.
func (b *Builder) scheduler(given format.Scheduler) (*config.Configuration, error) {
	options := config.Options{Gates: b.schedulerGates, Policy: given.Policy, Ties: given.Ties, Settings: &b.schedulerSettings}
	options.ForProgram, options.Minor = b.Programs.Scheduler != "", int(b.Minor().Simulated())
	arguments := b.given["kube-scheduler"]
	for i := range arguments {
		options.Given = append(options.Given, arguments[i].Name)
		if given.Config != "" && strings.HasPrefix(arguments[i].Name, "kube-api-") {
			return nil, arguments[i].Errorf("kube-scheduler ignores this beside a configuration file: set clientConnection in %s", given.Config)
		}
	}
	if given.Workload != "" {
		if given.Policy != "fgd" {
			return nil, errors.New("workload: only policy fgd keeps nodes fit for one")
		}
		data, err := b.read(given.Workload)
		if err != nil {
			return nil, err
		}
		pods, err := openb.ReadPods(given.Workload, bytes.NewReader(data))
		if err != nil {
			return nil, err
		}
		options.Workload = openb.Typical(pods)
	}
	switch {
	case given.Config != "" && given.Policy != "":
		return nil, fmt.Errorf("config %s and policy %s: want one of both; the file can enable the policy's plugin", given.Config, given.Policy)
	case given.Config != "":
		data, err := b.configs.Scheduler(given.Config)
		if err != nil {
			return nil, err
		}
		loaded, err := config.Load(given.Config, data, options)
		if errors.Is(err, schedulerruntime.ErrNoSuchPlugin) {
			err = fmt.Errorf("%w in the built-in scheduler; --control-plane scheduler=FILE runs a kube-scheduler with other plugins", err)
		}
		return loaded, err
	case given.Policy != "" || given.Ties != "" || len(b.schedulerGates) > 0 || len(arguments) > 0:
		return config.Default(options)
	}
	return nil, nil
}

// extenderOf builds a scheduler extender.
func extenderOf(e format.Extender) (extender.Config, error) {
	rules := extender.Rules{Message: e.Message, Unresolvable: e.Unresolvable, ScoreLabel: e.ScoreLabel}
	c := extender.Config{URLPrefix: e.URL, Latency: time.Duration(e.Latency)}
	if e.Nodes != "" {
		var err error
		if rules.Nodes, err = labels.Parse(e.Nodes); err != nil {
			return c, fmt.Errorf("nodes: %w", err)
		}
	}
	c.New = rules.New
	_, err := c.Machine()
	return c, err
}

// stages loads a file of KWOK stages; pools that name the same file share them.
func (b *Builder) stages(path string) (*stages.Set, error) {
	if path == "" {
		return nil, nil
	}
	if set := b.stageSets[path]; set != nil {
		return set, nil
	}
	data, err := b.read(path)
	if err != nil {
		return nil, err
	}
	set, err := stages.Load(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	b.stageSets[path] = set
	return set, nil
}

func storeTopology(s *format.Store, t *cluster.Topology) {
	t.NodePools = nil
	t.ControlPlane.StoreOnly, t.ControlPlane.APIServers = true, 0
	if n := uint64(s.SnapshotEntries); n > 0 {
		t.Etcd.SnapshotEntries, t.Etcd.CatchUpEntries = n, max(n/2, 1) // As etcd's defaults are to each other.
	}
}
