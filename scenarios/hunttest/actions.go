package hunttest

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Apply applies objects as `kubectl apply` does. Each is YAML in a string or []byte, or an object such as a *appsv1.Deployment.
// An error fails the case.
func (c *Cluster) Apply(objects ...any) {
	c.t.Helper()
	manifest, err := manifestOf(objects)
	if err != nil {
		c.t.Fatalf("hunttest: Apply: %v", err)
	}
	c.perform("apply", format.Step{Name: "apply", Do: command("apply -f -"), Manifest: manifest, Retry: true})
}

// Kubectl runs a command, such as "scale deployment/web --replicas=3", and returns its output. The line is formatted as by fmt.Sprintf,
// so write %% for a percent sign.
//
// While the control plane does not answer, the command is repeated if that is safe. An error fails the case.
func (c *Cluster) Kubectl(line string, args ...any) string {
	c.t.Helper()
	text := fmt.Sprintf(line, args...)
	return c.perform("kubectl "+text, format.Step{Name: "kubectl", Do: command(text), Retry: true}).Output
}

// TryKubectl is Kubectl for a command that may fail. Only an invalid line fails the case.
func (c *Cluster) TryKubectl(line string, args ...any) (string, error) {
	c.t.Helper()
	text := fmt.Sprintf(line, args...)
	row := c.perform("kubectl "+text, format.Step{Name: "kubectl", Do: command(text), MayFail: true})
	if row.Tolerated != "" {
		return row.Output, errors.New(c.source.run.Redactor()(row.Tolerated))
	}
	return row.Output, nil
}

func command(line string) steps.Kubectl {
	return steps.Kubectl{Commands: format.Commands{line}}
}

// victimChoices is the number of ways in which a fault can choose among its targets with one seed.
const victimChoices = 16

// Inject injects a fault, such as a *fault.NodeChaos, and returns when it is in place. A fault without a duration never ends.
// An invalid fault fails the case. See [Property] for those that have no effect.
func (c *Cluster) Inject(spec fault.Spec) {
	c.t.Helper()
	document := fault.Document(spec)
	if _, err := fault.Parse(document.Kind, "", &document); err != nil {
		c.t.Fatalf("hunttest: %v", err)
	}
	// The step's name decides the victims. It is drawn, so that they stay the same when rapid removes other actions.
	name := fmt.Sprintf("%s-%d", strings.ToLower(document.Kind), rapid.IntRange(1, victimChoices).Draw(c.t, "choice of victims"))
	c.perform(describe(document), format.Step{Name: name, Do: steps.Chaos(document), MayFail: true, Disturbance: true})
}

// Advance runs the cluster for a time.
func (c *Cluster) Advance(d time.Duration) {
	c.t.Helper()
	c.requireStart()
	if d < 0 {
		c.t.Fatalf("hunttest: Advance: %v is negative", d)
	}
	list := c.scenario.Spec.Steps
	after := format.After{Step: list[len(list)-1].Name, Pause: format.Duration(d)}
	c.perform("advance "+d.String(), format.Step{Name: "advance", After: after, Do: steps.Wait("true")})
}

// Settle runs the cluster until the faults with a duration have ended, and all objects are in their desired state. That takes at least
// a minute. The case fails if the cluster does not get there, or if a check of [Cluster.AfterRecovery] then fails.
func (c *Cluster) Settle() {
	c.t.Helper()
	c.perform("settle", format.Step{Name: "settle", Do: steps.Wait("true"), GoTest: format.GoTestSettle})
	c.verify(c.afterRecovery)
}

// InjectAction returns an action for t.Repeat that injects a drawn fault.
func (c *Cluster) InjectAction(faults *rapid.Generator[fault.Spec]) func(*rapid.T) {
	drawn := rapid.Map(faults, func(s fault.Spec) drawnFault { return drawnFault{s} })
	return func(t *rapid.T) {
		t.Helper()
		c.Inject(drawn.Draw(t, "fault").spec)
	}
}

// drawnFault keeps a fault's empty fields out of rapid's log.
type drawnFault struct{ spec fault.Spec }

// GoString implements fmt.GoStringer.
func (f drawnFault) GoString() string { return describe(fault.Document(f.spec)) }

// AdvanceAction returns an action for t.Repeat that runs the cluster for a time from [Durations].
func (c *Cluster) AdvanceAction(longest time.Duration) func(*rapid.T) {
	return func(t *rapid.T) { c.Advance(Durations(longest).Draw(t, "nanoseconds").Duration()) }
}

// perform adds a step to the scenario, and runs the cluster until the step has ended.
func (c *Cluster) perform(text string, step format.Step) reports.Step {
	c.t.Helper()
	c.requireTurn()
	step.Name = c.freeName(step.Name)
	step.GoTest = cmp.Or(step.GoTest, format.GoTestAction)
	alone := &scenarios.Scenario{File: c.scenario.File, Read: c.scenario.Read, Folders: c.scenario.Folders}
	alone.Spec.Steps = []format.Step{step}
	alone = compose.Embed(alone) // The test may change the file later.
	return c.move(move{key: string(format.Encode(alone)), step: &alone.Spec.Steps[0], text: text}).row
}
