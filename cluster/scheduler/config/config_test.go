package config_test

import (
	"strings"
	"testing"
	"time"

	apiruntime "k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

const header = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"

// built loads a file and creates its first profile.
func built(t *testing.T, file string, o config.Options) (scheduler.Config, *runtime.Framework) {
	t.Helper()
	c, err := config.Load("scheduler.yaml", []byte(header+file), o)
	if err != nil {
		t.Fatal(err)
	}
	s := scheduler.Config{Identity: "me"}
	c.Apply(&s)
	h := framework.NewHandle(s.Profiles[0].SchedulerName, framework.NewSymbols())
	plugins, err := s.Profiles[0].Plugins(h)
	if err != nil {
		t.Fatal(err)
	}
	p := s.Profiles[0]
	f, err := runtime.New(runtime.Config{SchedulerName: p.SchedulerName, Plugins: plugins, Enabled: p.Enabled, Disabled: p.Disabled}, framework.NewPluginNames(), h)
	if err != nil {
		t.Fatal(err)
	}
	return s, f
}

// TestDefault checks that an empty configuration has kube-scheduler's defaults for every extension point.
func TestDefault(t *testing.T) {
	s, f := built(t, "", config.Options{})
	if s.InitialBackoff != time.Second || s.MaxBackoff != 10*time.Second || s.Settings != scheduler.DefaultSettings() || s.Identity != "me" {
		t.Errorf("%+v", s)
	}
	// pkg/scheduler/apis/config/testing/defaults: ExpandedPluginsV1.
	want := map[string]string{
		"PreEnqueue": "SchedulingGates DynamicResources DefaultPreemption",
		"QueueSort":  "PrioritySort",
		"Filter": "NodeName NodeUnschedulable TaintToleration NodeAffinity NodePorts NodeResourcesFit VolumeRestrictions " +
			"NodeVolumeLimits VolumeBinding VolumeZone PodTopologySpread InterPodAffinity DynamicResources NodeDeclaredFeatures",
		"PostFilter": "DynamicResources DefaultPreemption",
		"Score": "TaintToleration*3 NodeAffinity*2 NodeResourcesFit*1 VolumeBinding*1 PodTopologySpread*2 " +
			"InterPodAffinity*2 DynamicResources*2 NodeResourcesBalancedAllocation*1 ImageLocality*1",
		"Reserve": "VolumeBinding DynamicResources",
		"PreBind": "VolumeBinding DynamicResources",
		"Bind":    "DefaultBinder",
	}
	for point, plugins := range want {
		if got := strings.Join(f.At(point), " "); got != plugins {
			t.Errorf("%s: %s\nwant %s", point, got, plugins)
		}
	}
}

// TestProfiles compares the plugins at one extension point with the profile's configuration.
func TestProfiles(t *testing.T) {
	for _, test := range []struct{ name, plugins, point, want string }{
		{"nothing but one", "multiPoint: {disabled: [{name: '*'}], enabled: [{name: PrioritySort}, {name: DefaultBinder}, {name: NodeName}]}", "Filter", "NodeName"},
		{"disabled at Score", "score: {disabled: [{name: NodeResourcesFit}, {name: PodTopologySpread}]}", "Score",
			"TaintToleration*3 NodeAffinity*2 VolumeBinding*1 " +
				"InterPodAffinity*2 DynamicResources*2 NodeResourcesBalancedAllocation*1 ImageLocality*1"},
		{"another weight, first in order", "score: {enabled: [{name: ImageLocality, weight: 9}]}", "Score",
			"ImageLocality*9 TaintToleration*3 NodeAffinity*2 NodeResourcesFit*1 VolumeBinding*1 PodTopologySpread*2 " +
				"InterPodAffinity*2 DynamicResources*2 NodeResourcesBalancedAllocation*1"},
		{"another weight everywhere, in its place", "multiPoint: {enabled: [{name: NodeAffinity, weight: 7}]}", "Score",
			"TaintToleration*3 NodeAffinity*7 NodeResourcesFit*1 VolumeBinding*1 PodTopologySpread*2 " +
				"InterPodAffinity*2 DynamicResources*2 NodeResourcesBalancedAllocation*1 ImageLocality*1"},
		{"all disabled at Filter but one", "filter: {disabled: [{name: '*'}], enabled: [{name: NodePorts}]}", "Filter", "NodePorts"},
		{"no preemption", "postFilter: {disabled: [{name: DefaultPreemption}]}", "PostFilter", "DynamicResources"},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, f := built(t, "profiles: [{plugins: {"+test.plugins+"}}]", config.Options{})
			if got := strings.Join(f.At(test.point), " "); got != test.want {
				t.Errorf("%s\nwant %s", got, test.want)
			}
		})
	}
}

func TestGates(t *testing.T) {
	_, f := built(t, "", config.Options{Gates: map[string]bool{"DynamicResourceAllocation": false, "NodeDeclaredFeatures": false, "OpportunisticBatching": false}})
	if all := strings.Join(f.Plugins(), " "); strings.Contains(all, "DynamicResources") || strings.Contains(all, "NodeDeclaredFeatures") {
		t.Error(all)
	}
}

func TestEverythingElse(t *testing.T) {
	s, _ := built(t, `
parallelism: 8
percentageOfNodesToScore: 30
podInitialBackoffSeconds: 2
podMaxBackoffSeconds: 20
clientConnection: {qps: 5000, burst: 6000, kubeconfig: /etc/kubernetes/scheduler.conf}
leaderElection: {leaderElect: false, resourceName: other}
enableProfiling: false
profiles:
- schedulerName: one
  percentageOfNodesToScore: 70
  pluginConfig:
  - name: NodeResourcesFit
    args:
      scoringStrategy: {type: RequestedToCapacityRatio, resources: [{name: cpu, weight: 3}], requestedToCapacityRatio: {shape: [{utilization: 0, score: 0}, {utilization: 100, score: 10}]}}
  - {name: PodTopologySpread, args: {defaultingType: List, defaultConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]}}
  - {name: InterPodAffinity, args: {hardPodAffinityWeight: 10, ignorePreferredTermsOfExistingPods: true}}
  - {name: NodeAffinity, args: {addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}}}
  - {name: DefaultPreemption, args: {minCandidateNodesPercentage: 20}}
  - {name: VolumeBinding, args: {bindTimeoutSeconds: 5}}
  - {name: NodeResourcesBalancedAllocation, args: {resources: [{name: cpu, weight: 1}]}}
- schedulerName: two
  plugins: {preScore: {disabled: [{name: '*'}]}, score: {disabled: [{name: '*'}]}}
`, config.Options{})
	if s.PercentageOfNodesToScore != 30 || *s.Profiles[0].PercentageOfNodesToScore != 70 || s.InitialBackoff != 2*time.Second || s.MaxBackoff != 20*time.Second ||
		s.Settings.Client != (settings.ClientRate{QPSMilli: 5_000_000, Burst: 6000}) || s.Identity != "" || s.LeaseName != "other" || len(s.Profiles) != 2 {
		t.Errorf("%+v", s)
	}
}

// TestComplaints checks that every error contains the file name and the problem.
func TestComplaints(t *testing.T) {
	for _, test := range []struct{ file, want string }{
		{"profilez: []", `unknown field "profilez"`},
		{"profiles: [{plugins: {scoring: {}}}]", `unknown field "profiles[0].plugins.scoring"`},
		{"profiles: [{pluginConfig: [{name: VolumeBinding, args: {timeout: 1}}]}]", `decoding .profiles[0].pluginConfig[0]: strict decoding error: decoding args for plugin VolumeBinding: strict decoding error: unknown field "timeout"`},
		{"percentageOfNodesToScore: 101", "percentageOfNodesToScore: Invalid value: 101: not in valid range [0-100]"},
		{"podInitialBackoffSeconds: 11", "podMaxBackoffSeconds: Invalid value: 10: must be greater than or equal to PodInitialBackoffSeconds"},
		{"profiles: [{schedulerName: a}, {schedulerName: a}]", "profiles[1].schedulerName: Duplicate value"},
		{"profiles: [{schedulerName: a}, {}]", "profiles[1].schedulerName: Required value"},
		{"profiles: [{plugins: {filter: {enabled: [{name: Nonsense}]}}}]", `plugin "Nonsense" does not exist`},
		{"profiles: [{plugins: {filter: {enabled: [{name: ImageLocality}]}}}]", `plugin "ImageLocality" does not extend FilterPlugin plugin`},
		{"profiles: [{plugins: {bind: {disabled: [{name: '*'}]}}}]", "at least one bind plugin is needed"},
		{"profiles: [{plugins: {queueSort: {disabled: [{name: PrioritySort}]}}}]", "only one queue sort plugin required"},
		{"profiles: [{pluginConfig: [{name: InterPodAffinity, args: {hardPodAffinityWeight: 200}}]}]", "hardPodAffinityWeight: Invalid value: 200: not in valid range [0, 100]"},
		{"profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: Best}}}]}]", `scoringStrategy.type: Unsupported value: "Best"`},
		{"extenders: [{urlPrefix: 'http://x', prioritizeVerb: p}]", "extenders[0].weight: Invalid value: 0: must have a positive weight"},
		{"delayCacheUntilActive: true", "delayCacheUntilActive: Forbidden: is not modelled"},
		{"leaderElection: {leaseDuration: 1s}", "leaderElection.leaseDuration: Invalid value"},
	} {
		_, err := config.Load("scheduler.yaml", []byte(header+test.file), config.Options{})
		if err == nil || !strings.HasPrefix(err.Error(), "scheduler.yaml: ") || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s\n got %v\nwant %s", test.file, err, test.want)
		}
	}
	for gate, want := range map[string]string{
		"DRAListTypeAttributes": "only the default, false, is", "Nonsense": "does not affect the scheduler",
	} {
		if _, err := config.Load("f", []byte(header), config.Options{Gates: map[string]bool{gate: true}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", gate, err)
		}
	}
	// The allocator's features are fixed, so another value would have no effect.
	for gate, value := range map[string]bool{"DRAPrioritizedList": false, "DRADeviceTaints": false, "DRADerivedAttributes": true} {
		_, err := config.Default(config.Options{Gates: map[string]bool{gate: value}})
		if err == nil || !strings.Contains(err.Error(), "is not supported") {
			t.Errorf("%s=%v: %v", gate, value, err)
		}
		if _, err := config.Default(config.Options{Gates: map[string]bool{gate: !value}}); err != nil {
			t.Error(err)
		}
	}
	if _, err := config.Load("f", []byte("apiVersion: kubescheduler.config.k8s.io/v1beta3\nkind: KubeSchedulerConfiguration\n"), config.Options{}); err == nil {
		t.Error("an older version is read")
	}
}

type nothing struct{}

func (nothing) Name() string { return "Nothing" }

func (nothing) Filter(*framework.Cycle, *framework.NodeInfo) *framework.Status { return nil }

func TestOutOfTree(t *testing.T) {
	var got string
	o := config.Options{OutOfTree: map[string]config.Factory{"Nothing": func(args *apiruntime.Unknown, _ *framework.Handle) (framework.Plugin, error) {
		got = string(args.Raw)
		return nothing{}, nil
	}}}
	_, f := built(t, "profiles: [{plugins: {filter: {enabled: [{name: Nothing}]}}, pluginConfig: [{name: Nothing, args: {a: 1}}]}]", o)
	if at := f.At("Filter"); at[len(at)-1] != "Nothing" || got != `{"a":1}` {
		t.Error(at, got)
	}
}

func TestBatchingByVersion(t *testing.T) {
	for _, c := range []struct {
		options config.Options
		want    bool
	}{{config.Options{Minor: 34}, false}, {config.Options{Minor: 35}, true}, {config.Options{Minor: 34, Gates: map[string]bool{"OpportunisticBatching": true}}, true}} {
		if s, _ := built(t, "", c.options); s.WithoutBatching == c.want {
			t.Errorf("%+v: want batching %v", c.options, c.want)
		}
	}
}

func TestAnArgumentAtItsDefaultGoesBeforeTheFile(t *testing.T) {
	const file = "podMaxBackoffSeconds: 60\nleaderElection: {retryPeriod: 3s}"
	s, _ := built(t, file, config.Options{Settings: new(scheduler.DefaultSettings()), Given: []string{"podMaxBackoffSeconds"}})
	if s.MaxBackoff != 10*time.Second || s.Settings.LeaderElection.RetryPeriod != 3*time.Second {
		t.Errorf("got the back-off %v and the election %+v", s.MaxBackoff, s.Settings.LeaderElection)
	}
}

func TestGatesPluginsAndFieldsFollowTheVersion(t *testing.T) {
	type gates = map[string]bool
	const resize = "InPlacePodVerticalScalingSchedulerPreemption"
	plugins := func(text string) string { return "profiles: [{plugins: {" + text + "}}]" }
	const shape = "profiles: [{pluginConfig: [{name: VolumeBinding, args: {shape: [{utilization: 0, score: 0}]}}]}]"
	for _, c := range []struct {
		minor      int
		gates      gates
		file, want string // want is a part of the error
	}{
		{38, gates{resize: false, "SchedulerPreQueueingHints": false, "DRAListTypeAttributes": true}, "", ""},
		{37, gates{resize: true}, "", "only the default, false, is"},
		{36, gates{resize: false}, "", "no feature gate " + resize + " in Kubernetes v1.36"},
		{36, gates{"GenericWorkload": true, "GangScheduling": true, "SchedulerQueueingHints": false}, "", ""},
		{36, gates{"GangScheduling": true}, "", "requires GenericWorkload=true"},
		{0, gates{"GenericWorkload": true, "GangScheduling": true}, "", "no feature gate GangScheduling in Kubernetes v1.37"},
		{38, nil, plugins("multiPoint: {enabled: [{name: DeferredPodScheduling}]}"), ""},
		{36, nil, plugins("multiPoint: {enabled: [{name: DeferredPodScheduling}]}"), "does not exist"},
		{37, nil, plugins("preFilter: {enabled: [{name: TaintToleration}]}"), ""},
		{36, nil, plugins("preFilter: {enabled: [{name: TaintToleration}]}"), "does not extend"},
		{37, nil, plugins("podGroupPostFilter: {enabled: [{name: DefaultPreemption}]}"), "is not simulated"},
		{38, nil, plugins("placementFeasible: {}"), ""},
		{38, nil, plugins("placementFeasible: {enabled: [{name: GangScheduling}]}"), "are not simulated"},
		{38, nil, plugins("placementFeasible: {}, scoring: {}"), `unknown field "profiles[0].plugins.scoring"`},
		{37, nil, plugins("placementFeasible: {}"), "unknown field"},
		{38, nil, "percentageOfPlacementsToScore: 50", "needs the feature gate TopologyAwareWorkloadScheduling"},
		{37, nil, "percentageOfPlacementsToScore: 50", "unknown field"},
		{37, nil, shape, ""},
		{36, nil, shape, "unexpected field `shape`"},
	} {
		_, err := config.Load("f", []byte(header+c.file), config.Options{Minor: c.minor, Gates: c.gates})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestGangsGetTheGatesOfTheirVersion(t *testing.T) {
	c, err := config.Default(config.Options{})
	if err == nil {
		c, err = c.Over(config.Base{Gangs: true})
	}
	if err != nil {
		t.Fatal(err)
	}
	for minor, gates := range map[int]int{36: 2, 37: 1, 38: 1} {
		if other, err := c.ForVersion(minor); err != nil || !other.SchedulesGangs() || len(other.Gates()) != gates {
			t.Errorf("v1.%d: %+v, %v", minor, other, err)
		}
	}
}
