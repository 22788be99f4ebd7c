package judges

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Programs returns the figures of the control plane's real programs. version is that of the cluster.
func (j *ControllersJudge) Programs(version string) (all []reports.Program) {
	for _, p := range j.Cluster.Containers().Programs() {
		row := reports.Program{Component: p.Component.Program(), Version: p.Version, Starts: len(p.Starts), Requests: p.Activity.Requests}
		row.Work = reports.Work(p.Activity.Work)
		if p.File != "" {
			row.File = filepath.Base(p.File)
		}
		if p.Emulates {
			row.Emulates = version
		}
		if own, ofCluster := minorOf(p.Version), minorOf(version); own > 0 && own < ofCluster {
			row.OlderThan = version
		}
		all = append(all, row)
	}
	return all
}

// minorOf returns 36 for v1.36 or v1.36.8, and 0 for what is no version.
func minorOf(version string) (minor int) {
	if _, err := fmt.Sscanf(version, "v1.%d", &minor); err != nil {
		return 0
	}
	return minor
}

// CheckPrograms reports the exits of the control plane's real programs, and what they have lacked.
func (j *ControllersJudge) CheckPrograms(found *Found) {
	for _, p := range j.Cluster.Containers().Programs() {
		name := p.Component.Program()
		note := func(code reports.Code, text string) {
			found.AddNote(reports.Note{Kind: reports.Skipped, Code: code, Subject: name, Message: name + " " + text})
		}
		if p.MissedStep() {
			note("controller-clock", "has not noticed that the clock of its host has jumped: its own clock cannot")
		}
		if outside := p.Outside(); len(outside) > 0 {
			note("controller-network", "reaches only the API, and got an error for: "+format.Abridge(outside))
		}
		j.findExits(found, p)
	}
}

// findExits finds a program that exits again and again without a fault. One that has lost its Lease in a fault is meant to exit.
func (j *ControllersJudge) findExits(found *Found, p *containers.Program) {
	exits := slices.DeleteFunc(slices.Clone(p.Starts), func(s *containers.ControllerStart) bool { return !hasQuit(*s) })
	if len(exits) == 0 {
		return
	}
	last := exits[len(exits)-1]
	describe := func(times int) string {
		return fmt.Sprintf("%s, last with code %d: %s", units.Count(times, "time"), last.Exit.Code, last.Exit.Message)
	}
	found.AddNote(reports.Note{
		Kind: reports.Remark, Code: codeControllerExited, Subject: last.Controller,
		Message: last.Controller + " exited " + describe(len(exits)),
	})
	exits = slices.DeleteFunc(exits, func(s *containers.ControllerStart) bool { return s.Began < j.LastFault() || s.Pod != last.Pod })
	if len(exits) >= leastExits && !j.Broken() && !j.AwaitsLift() && j.Simulation.Now().Sub(last.Ended) <= j.Quiet() {
		found.Add(reports.Finding{
			Code: reports.CodeControllerExits, Subject: last.Controller, Object: last.Controller,
			Objects: []reports.Ref{refs.To(api.Pods, last.Pod)}, Message: "keeps exiting: " + describe(len(exits)),
		})
	}
}

// activities returns those of the real controllers, and then those of the control plane's programs.
func (j *ControllersJudge) activities() []*containers.ControllerActivity {
	all := slices.Clip(j.Cluster.Containers().ControllerActivities())
	for _, p := range j.Cluster.Containers().Programs() {
		all = append(all, &p.Activity)
	}
	return all
}
