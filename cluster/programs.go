package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/built"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/launch"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Programs says which models of the control plane real programs replace.
type Programs struct {
	// Files, if nil, are those of foreign.RegisterControlPlane.
	Files *foreign.ControlPlane
	// Arguments follow those that the settings of a component lead to. Each has the form --name=value.
	Arguments map[foreign.Component][]string
}

// ErrOnlyModel is in each error about something that a real program of the control plane lacks.
var ErrOnlyModel = errors.New("needs the model")

// OnlyModel returns the error for something that only the model of a component has.
func OnlyModel(what string, c foreign.Component) error {
	return fmt.Errorf("%s %w of %s, which a real program replaces: leave it out, or run without --control-plane %s",
		what, ErrOnlyModel, c.Program(), c)
}

// programs returns the real programs of the control plane. The topology has its defaults, but not yet the gates of its version.
func (t *Topology) programs() ([]*containers.Program, error) {
	if t.ControlPlane.StoreOnly || t.ControlPlane.WithoutControllers {
		return nil, nil
	}
	all, err := t.findPrograms()
	minor := cmp.Or(t.Minor, api.DefaultMinor)
	for _, p := range all {
		emulation := launch.Emulation(p.Release, minor)
		p.Version, p.Emulates, p.Activity.Controller = p.Release, emulation != nil, p.Component.Program()
		given := slices.Concat(emulation, t.Programs.Arguments[p.Component])
		if p.Component == foreign.ControllerManager {
			p.Command = t.managerCommand(given)
		} else if p.Command, err = t.schedulerCommand(given); err != nil {
			break
		}
	}
	return all, err
}

func (t *Topology) findPrograms() (all []*containers.Program, _ error) {
	if t.Replay != nil {
		for _, p := range t.Replay.ControlPlane {
			all = append(all, &containers.Program{Component: foreign.Component(p.Component), Release: p.Version})
		}
		return all, nil
	}
	files, err := api.Deref(t.Programs.Files, foreign.RegisteredControlPlane()).Checked()
	for _, c := range foreign.Components() {
		if file := files.File(c); file != "" {
			all = append(all, &containers.Program{Component: c, File: file, Release: built.KubernetesVersion(file)})
		}
	}
	return all, err
}

// RecordedControlPlane returns the components whose programs a recording stands in for. Their files are only names.
func RecordedControlPlane(r *recording.Reader) (files foreign.ControlPlane) {
	for _, p := range r.ControlPlane {
		files = files.With(foreign.Component(p.Component), p.Component)
	}
	return files
}

func (t *Topology) managerCommand(given []string) launch.Command {
	s, defaults := *t.ControllerManager, manager.DefaultSettings()
	s.Controllers = slices.DeleteFunc(slices.Clone(s.Controllers), func(name string) bool {
		return manager.IsOfCloud(strings.TrimPrefix(name, "-"))
	})
	for _, name := range s.Replaced {
		s.Controllers = append(s.Controllers, "-"+name)
	}
	kubeadm := []string{
		"--use-service-account-credentials=true", "--allocate-node-cidrs=true", "--cluster-cidr=" + defaults.ClusterCIDR.String(),
	}
	controllers := []string{"--controllers=" + strings.Join(s.Controllers, ",")} // Later values are added to this one.
	arguments := slices.Concat(kubeadm, controllers, launch.Changed(&s, &defaults, "controllers"), launch.Gates(t.Gates), given)
	return launch.New(foreign.ControllerManager.Program(), slices.DeleteFunc(arguments, isForCloud))
}

// isForCloud reports whether an argument is only for the controllers that run beside a real controller manager.
func isForCloud(argument string) bool {
	name, _, _ := strings.Cut(argument, "=")
	return slices.Contains([]string{
		"--concurrent-node-syncs", "--concurrent-service-syncs", "--configure-cloud-routes", "--route-reconciliation-period",
	}, name)
}

// isSwitchedOff reports whether the last value of a boolean argument is false.
func isSwitchedOff(p *containers.Program, flag string) (off bool) {
	for _, argument := range p.Command.Args {
		if value, is := strings.CutPrefix(argument, flag+"="); is {
			off = slices.Contains([]string{"false", "f", "0"}, strings.ToLower(value))
		}
	}
	return off
}

// judgedManagerSettings returns the settings on which the checks rely. An argument of a real program may switch off a controller.
func judgedManagerSettings(c *Cluster) *manager.Settings {
	p := c.containers.Program(foreign.ControllerManager.Program())
	if p == nil || !isSwitchedOff(p, "--enable-garbage-collector") {
		return c.topology.ControllerManager
	}
	s := *c.topology.ControllerManager
	s.Controllers = append(slices.Clip(s.Controllers), "-garbage-collector-controller")
	return &s
}

func (t *Topology) schedulerCommand(given []string) (_ launch.Command, err error) {
	c := t.Scheduler
	if c == nil {
		if c, err = config.Default(config.Options{}); err != nil {
			return launch.Command{}, err
		}
	}
	switch what := c.OnlyModel(); {
	case what != "":
		return launch.Command{}, OnlyModel(what, foreign.Scheduler)
	case len(t.Extenders) > 0:
		return launch.Command{}, OnlyModel("an extender", foreign.Scheduler)
	}
	file, err := c.File(launch.Kubeconfig)
	changed := launch.Changed(c.Settings(), new(scheduler.DefaultSettings()),
		"kube-api-qps", "kube-api-burst", "podInitialBackoffSeconds", "podMaxBackoffSeconds")
	ofFile := []string{"--config=" + launch.SchedulerConfig}
	command := launch.New(foreign.Scheduler.Program(), changed, launch.Gates(c.Gates()), given, ofFile)
	command.Files = append(command.Files, turns.File{Path: launch.SchedulerConfig, Data: file})
	return command, err
}

// ManagerLease is the key of the Lease for which the controller managers compete, or "" if each of them works.
func ManagerLease(c *Cluster) string {
	return leaseOf(c, foreign.ControllerManager, "kube-system/kube-controller-manager")
}

// leaseOf returns the Lease of a component, given that of its model. The arguments of a real program may change it.
func leaseOf(c *Cluster, component foreign.Component, key string) string {
	p := c.containers.Program(component.Program())
	if p == nil || key == "" {
		return key
	}
	namespace, name, _ := strings.Cut(key, "/")
	for _, argument := range p.Command.Args {
		switch flag, value, _ := strings.Cut(argument, "="); flag {
		case "--leader-elect-resource-name":
			name = value
		case "--leader-elect-resource-namespace":
			namespace = value
		}
	}
	if isSwitchedOff(p, "--leader-elect") {
		return ""
	}
	return api.Key(namespace, name)
}

// startBesideManager runs the models of the controllers that a real controller manager cannot run here. Faults do not reach them.
func startBesideManager(c *Cluster) {
	const program = "cloud-controller-manager"
	if c.containers.Program(foreign.ControllerManager.Program()) == nil {
		return
	}
	c.besideControlPlane(program, c.topology.ControlPlane.Cores).Spawn(program, func(p *host.Process) {
		manager.Start(p, manager.Config{
			Network: c.network, Server: apiAddress, Metrics: c.metrics.With("instance", program), Gates: c.topology.Gates,
			Settings: *c.topology.ControllerManager, Cloud: c.cloud, BesideProgram: true,
		})
	})
}
