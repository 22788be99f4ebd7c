package manager

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

var rateLimitWait = sim.RateWait("the rate limit of a controller", "controllerManager.kube-api-qps")

const (
	// UserAgent is how the process calls itself.
	UserAgent = "kube-controller-manager/" + api.KubernetesVersion
	// restartDelay is how long an exited process stays down: the kubelet sees it at its next relist, after a second at
	// most, and starts it at once the first time.
	restartDelay = time.Second
)

// Config describes a kube-controller-manager.
type Config struct {
	Network *network.Network
	// Server is the API server's address, or that of the load balancer before several.
	Server  network.Address
	Metrics *metrics.Registry
	// Identity tells replicas apart; "" is the machine's name with a suffix for the incarnation.
	Identity string
	// Cloud is the cloud that the cluster runs in. It must be given if the settings name one.
	Cloud *cloud.Cloud
	// Settings are the process's arguments.
	Settings Settings
	// Gates are the API servers' feature gates that are not at their default.
	Gates map[string]bool
	// NoLeaderElection starts the controllers at once, for clusters and tests with one replica.
	NoLeaderElection bool
	// BesideProgram runs only the controllers that need a cloud or the cluster's keys, which a real controller manager lacks. There is no
	// election.
	BesideProgram bool
}

// Manager is one running kube-controller-manager.
type Manager struct {
	process  *host.Process
	config   Config
	election *client.LeaderElection
	started  bool
	// timed are the running controllers that have an outlook.
	timed []outlook.Component
}

// Start runs a kube-controller-manager in the current incarnation of p. Call it from the function that p was spawned with,
// so that it runs again after a restart.
func Start(p *host.Process, c Config) *Manager {
	m := &Manager{process: p, config: c.withDefaults(p)}
	if c.NoLeaderElection || c.BesideProgram {
		m.startControllers()
		return m
	}
	election := c.Settings.LeaderElection
	elector := m.newClient(client.Config{Timeout: election.RenewDeadline / 2, UserAgent: UserAgent + " leader-election"})
	m.election = client.RunLeaderElection(p, elector, client.LeaderConfig{
		Namespace: "kube-system", Name: "kube-controller-manager", Identity: m.config.Identity, Component: "controllerManager",
		LeaseDuration: election.LeaseDuration, RenewDeadline: election.RenewDeadline, RetryPeriod: election.RetryPeriod,
		OnStartedLeading: m.startControllers,
		OnStoppedLeading: func() { p.Restart(restartDelay) },
		Recorder:         client.NewRecorder(m.newClient(client.Config{}), p, "kube-controller-manager", ""),
		Metrics:          c.Metrics,
	})
	return m
}

func (c Config) withDefaults(p *host.Process) Config {
	if c.Identity == "" && !c.BesideProgram {
		// Upstream appends a random UUID, so that a restarted process does not take its predecessor's Lease for its own.
		draws := p.Stream(p.Name() + "/identity")
		c.Identity = fmt.Sprintf("%s_%016x-%d", p.Machine().Name(), draws.Uint64(purposeIdentity), p.Incarnation())
	}
	return c
}

// purposeIdentity draws what tells incarnations apart.
const purposeIdentity sim.Purpose = 0

// startControllers builds and starts every controller that is not disabled.
func (m *Manager) startControllers() {
	m.started = true
	env := &controller.Env{
		Process: m.process,
		NewClient: func(account string) *client.Client {
			return m.controllerClient(account, 1, 1)
		},
		NewScaledClient: m.controllerClient,
		Informers:       client.NewInformers(m.newClient(client.Config{})),
		Metrics:         m.config.Metrics,
		Gates:           m.config.Gates,
		Pools:           m.config.Settings.Pools,
	}
	if m.config.Settings.Cloud.External() {
		env.Cloud = &cloud.Client{Cloud: m.config.Cloud, Process: m.process}
	}
	for _, row := range Table() {
		if m.config.BesideProgram && !IsOfCloud(row.Name) && !needsKeys(row.Name) {
			continue
		}
		if m.config.Settings.Runs(row.Name) && !slices.Contains(m.config.Settings.Replaced, row.Name) {
			c := row.New(&m.config.Settings)
			c.Start(env)
			if timed, ok := c.(outlook.Component); ok {
				m.timed = append(m.timed, timed)
			}
		}
	}
	env.Informers.Start()
}

// IsLeading reports whether the controllers run. Ask only the Manager of the process's latest incarnation.
func (m *Manager) IsLeading() bool { return m.started && m.process.IsUp() && !m.process.Paused() }

// Outlook implements outlook.Component.
func (m *Manager) Outlook(visit func(outlook.Due)) {
	for _, c := range m.timed {
		c.Outlook(visit)
	}
}

// controllerClient is a clientset with a token bucket of its own: of a service account, or for "" of the process's user.
func (m *Manager) controllerClient(account string, qpsFactor int64, burstFactor int) *client.Client {
	rate := m.config.Settings.Client
	var user *api.User
	if account != "" {
		named := controller.User(account)
		user = api.NewComponent(named.Name, named.Groups...)
	}
	return m.newClient(client.Config{
		User:    user,
		Limiter: client.NewTokenBucket(m.process, rate.QPSMilli*qpsFactor, rate.Burst*burstFactor).Named(rateLimitWait),
	})
}

// newClient fills in what all clients of the process have in common.
func (m *Manager) newClient(c client.Config) *client.Client {
	c.Network, c.Server, c.Metrics = m.config.Network, m.config.Server, m.config.Metrics
	if c.UserAgent == "" {
		c.UserAgent = UserAgent
	}
	if c.User == nil {
		c.User = api.NewComponent("system:kube-controller-manager", "system:authenticated")
	}
	c.User.Candidate = m.config.Identity
	return client.New(m.process, c)
}
